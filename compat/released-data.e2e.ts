// SPDX-License-Identifier: Apache-2.0
import { rmSync } from 'node:fs';
import { connect } from '@shortlink/client';
import { backupLevel, clickLevel, recordLevel, scimGroupLevel, scimLevel } from '@shortlink/common/levels.ts';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startOidcProvider } from '../e2e/harness/oidc-provider.ts';
import { freeBasePort } from '../e2e/harness/ports.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { tailOf } from '../e2e/harness/test-cluster.ts';
import type { TestCluster } from '../e2e/harness/test-cluster.ts';
import { adminToken } from './tools/admin-token.ts';
import { restoreBackup } from './tools/backup.ts';
import { waitForNewestLevel, raiseLevel } from './tools/levels.ts';
import { openVolumes } from './tools/open-volumes.ts';
import { runQueries, send } from './tools/questions.ts';
import type { QueryResult } from './tools/questions.ts';
import { defaultChunkRate, unpackVolumes } from './tools/recorded-volumes.ts';
import { levelOf, releasedVersions } from './tools/releases.ts';
import { scimGroupName } from './tools/write-attribution.ts';
import { scimAccounts } from './tools/write-campaigns.ts';
import { accounts, signInEnv } from './tools/write-ownership.ts';

const options = { timeout: 10 * 60_000 };

/** Checks that the cluster returns the recorded responses. Additional fields are allowed at any depth. */
async function expectResponses({ nodes }: TestCluster, answers: readonly QueryResult[]): Promise<void> {
  const questions = answers.map(({ question }) => question);
  const responses = await runQueries({ nodes, program: shortlink }, questions).catch((cause: unknown) => {
    throw new Error(['a query failed', ...nodes.map(tailOf)].join('\n'), { cause });
  });
  expect(responses).toMatchObject(answers);
}

/** The recorded link has two clicks from Germany and a bot's visit, which cannot be filtered. A new click can. */
async function expectMixedClicks(cluster: TestCluster, clockMs: number): Promise<void> {
  const { api } = connect({ nodes: [cluster.node(0).api], token: adminToken });
  const code = 'v1-clicked';
  await api.importClicks({ body: { code, visits: [{ at: new Date(clockMs).toISOString(), country: 'DE' }] } });
  expect(await api.getClicks({ code })).toMatchObject({
    total: 3,
    countries: [{ name: 'DE', clicks: 3 }],
    caveats: [],
  });
  expect(await api.getClicks({ code, country: ['DE'] })).toMatchObject({
    period: { clicks: 1 },
    caveats: expect.arrayContaining(['filterIncomplete']),
  });
  const { combinations = [] } = await api.exportClicks({ code, rows: 'combinations' });
  expect(combinations.map(({ kind, minutes, count }) => `${kind} ${minutes} ${count}`).sort()).toEqual([
    'bot 1440 1',
    'click 15 1',
    'click 60 2',
  ]);
}

/**
 * Restarts the first node with single sign-on, which SCIM requires, and looks up the recorded accounts. `active` is not
 * compared, because a deactivation belongs to the issuer, whose port differs from that of the recording.
 */
async function expectScimAccounts(cluster: TestCluster, data: string): Promise<void> {
  const node = cluster.node(0);
  await using provider = await startOidcProvider({ redirectUri: `${node.api}/api/v1/session:callback`, accounts });
  await node.terminate();
  node.start(signInEnv(data, { publicUrl: node.api, issuer: provider.issuer }));
  await cluster.ready();
  for (const externalId of Object.keys(scimAccounts))
    for (const filter of [`userName eq "${externalId}@example.com"`, `externalId eq "${externalId}"`]) {
      const path = `/scim/v2/Users?filter=${encodeURIComponent(filter)}`;
      expect(await send(node, { method: 'GET', path })).toMatchObject({ Resources: [{ externalId }] });
    }
}

/** Each release takes half a minute, so CI opens only the first and the last. It restores the backups of all. */
const openedInCi = new Set([releasedVersions[0], releasedVersions.at(-1)]);

describe.each(releasedVersions)('release %s', (version) => {
  it(
    'nodes serve its data unchanged, both before and after the feature level is raised',
    { ...options, tags: openedInCi.has(version) ? [] : ['slow'] },
    async () => {
      const { data, nodes, env, clockMs, answers } = unpackVolumes(version);
      const basePort = await freeBasePort(nodes);
      const startedAtMs = Date.now();
      const start = async (more: Readonly<Record<string, string>> = {}): Promise<TestCluster> =>
        openVolumes({ data, nodes, basePort, env: { ...env, ...more } }, clockMs + Date.now() - startedAtMs);
      await using upgraded = await start();
      await expectResponses(upgraded, answers);
      await raiseLevel(upgraded.nodes);
      await upgraded.kill();
      await using restarted = await start(defaultChunkRate);
      await expectResponses(restarted, answers);
      await waitForNewestLevel(restarted.nodes);
      const hasDailySums = levelOf(version) >= recordLevel && levelOf(version) < clickLevel;
      if (hasDailySums) await expectMixedClicks(restarted, clockMs);
    },
  );
});

it.each(releasedVersions.filter((version) => levelOf(version) >= backupLevel))(
  'after a backup of release %s is restored, the cluster returns the recorded responses',
  options,
  async (version) => {
    const { data, clockMs, answers, restored = [], restoredEnv } = unpackVolumes(version);
    onTestFinished(() => rmSync(data, { recursive: true }));
    await using cluster = await restoreBackup(data, clockMs, { env: restoredEnv });
    expect(restored).not.toEqual([]);
    // When release 0.3 restores a backup, it omits the cache definitions. The cache list that was recorded after that
    // restore is therefore wrong, so compare with the source cluster's list instead.
    const isCacheList = ({ question }: QueryResult): boolean =>
      'path' in question && question.path === '/api/v1/caches';
    await expectResponses(cluster, [...restored.filter((one) => !isCacheList(one)), ...answers.filter(isCacheList)]);
    if (levelOf(version) >= scimLevel) await expectScimAccounts(cluster, data);
    if (levelOf(version) < scimGroupLevel) return;
    const groups = await send(cluster.node(0), { method: 'GET', path: '/scim/v2/Groups' });
    expect(groups).toMatchObject({ Resources: [{ displayName: scimGroupName }] });
  },
);
