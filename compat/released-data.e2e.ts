// SPDX-License-Identifier: Apache-2.0
import { rmSync } from 'node:fs';
import { connect } from '@shortlink/client';
import { minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { expect, it, onTestFinished } from 'vitest';
import { startOidcProvider } from '../e2e/harness/oidc-provider.ts';
import { freeBasePort } from '../e2e/harness/ports.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { tailOf } from '../e2e/harness/test-cluster.ts';
import type { TestCluster } from '../e2e/harness/test-cluster.ts';
import { TestNode } from '../e2e/harness/test-node.ts';
import { eventually } from '../e2e/harness/wait.ts';
import { adminToken } from './tools/admin-token.ts';
import { restoreBackup } from './tools/backup.ts';
import { raiseLevel, waitForLevel } from './tools/levels.ts';
import { openVolumes, prepareVolumes } from './tools/open-volumes.ts';
import { runQueries, send } from './tools/questions.ts';
import type { QueryResult } from './tools/questions.ts';
import { defaultChunkRate, unpackVolumes } from './tools/recorded-volumes.ts';
import { isSince, releasedVersions } from './tools/releases.ts';
import type { ReleasedVersion } from './tools/releases.ts';
import { scimGroupName } from './tools/write-attribution.ts';
import { scimAccounts } from './tools/write-campaigns.ts';
import { accounts, signInEnv } from './tools/write-ownership.ts';

const timeout = 10 * 60_000;
const startTimeoutMs = 120_000;

/** Checks that the cluster returns the recorded responses. Additional fields are allowed at any depth. */
async function expectResponses(nodes: readonly TestNode[], answers: readonly QueryResult[]): Promise<void> {
  const questions = answers.map(({ question }) => question);
  const responses = await runQueries({ nodes, program: shortlink }, questions).catch((cause: unknown) => {
    throw new Error(['a query failed', ...nodes.map(tailOf)].join('\n'), { cause });
  });
  for (const [i, response] of responses.entries()) expect.soft(response).toMatchObject({ ...answers[i] });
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

/** Each release takes up to half a minute, so only the first and the last of `versions` run in CI. */
function optionsOf(
  version: ReleasedVersion,
  versions: readonly ReleasedVersion[],
): { timeout: number; tags: string[] } {
  return { timeout, tags: version === versions[0] || version === versions.at(-1) ? [] : ['slow'] };
}

for (const version of releasedVersions) {
  it(
    `the volumes of release ${version} return the recorded responses at the minimum level, and at the newest`,
    optionsOf(version, releasedVersions),
    async () => {
      const { data, nodes, env, clockMs, answers } = unpackVolumes(version);
      const basePort = await freeBasePort(nodes);
      const startedAtMs = Date.now();
      const start = async (more: Readonly<Record<string, string>> = {}): Promise<TestCluster> =>
        openVolumes({ data, nodes, basePort, env: { ...env, ...more } }, clockMs + Date.now() - startedAtMs);
      await using upgraded = await start();
      await waitForLevel(upgraded.nodes, minimumLevel);
      await expectResponses(upgraded.nodes, answers);
      await raiseLevel(upgraded.nodes);
      await upgraded.kill();
      await using restarted = await start(defaultChunkRate);
      await expectResponses(restarted.nodes, answers);
      await waitForLevel(restarted.nodes, newestLevel);
      const hasDailySums = version === '0.3.0' || version === '0.4.0';
      if (hasDailySums) await expectMixedClicks(restarted, clockMs);
    },
  );
}

/**
 * The volumes were recorded while a fourth node was being replaced, so not every two nodes are a quorum. Without the
 * `absent` node, the meta group has one. `servesAll` is true if all shards have one too.
 */
const quorums = [
  { version: '0.1.0', absent: 2, servesAll: true },
  { version: '0.2.0', absent: 0, servesAll: true },
  { version: '0.3.0', absent: 0, servesAll: false },
  { version: '0.4.0', absent: 2, servesAll: false },
  { version: '0.5.0', absent: 2, servesAll: false },
  { version: '0.6.0', absent: 1, servesAll: false },
  { version: '0.7.0', absent: 0, servesAll: true },
  { version: '0.8.0', absent: 2, servesAll: false },
  { version: '0.9.0', absent: 1, servesAll: true },
  { version: '0.10.0', absent: 1, servesAll: false },
] as const;

it.for(quorums)(
  'a quorum of release $version reaches the minimum level although it is killed meanwhile, and the third node joins',
  { timeout, tags: ['slow'] },
  async ({ version, absent, servesAll }) => {
    const { data, nodes: count, env, clockMs, answers } = unpackVolumes(version);
    const basePort = await freeBasePort(count);
    const launch = prepareVolumes({ data, nodes: count, basePort, env: { ...env, ...defaultChunkRate } }, clockMs);
    const nodes = Array.from({ length: count }, (_, i) => new TestNode(data, i, basePort, launch));
    const quorum = nodes.filter(({ index }) => index !== absent);
    const kill = async (started: readonly TestNode[]): Promise<void> => {
      for (const node of started) node.stopIfRunning();
      await eventually('the nodes to exit', () => !started.some((node) => node.isRunning()));
    };
    const writable = async (started: readonly TestNode[]): Promise<void> => {
      for (const node of started)
        await eventually(`${node.name} to accept writes`, async () => node.isReady(), startTimeoutMs);
    };
    onTestFinished(async () => {
      await kill(nodes);
      rmSync(data, { recursive: true });
    });

    for (const node of quorum) node.start();
    // The meta group is raised first, and each shard follows.
    const isRaising = (): boolean => quorum.some(({ log }) => log.includes('cluster feature level raised'));
    await eventually('the raise to begin', isRaising, startTimeoutMs);
    await kill(quorum);

    for (const node of quorum) node.start();
    await waitForLevel(quorum, minimumLevel);
    if (servesAll) {
      await writable(quorum);
      // The recorded view has an entry for each of the three nodes.
      await expectResponses(
        quorum,
        answers.filter(({ question }) => !('view' in question)),
      );
    }
    nodes[absent]?.start();
    await writable(nodes);
    await waitForLevel(nodes, minimumLevel);
    await expectResponses(nodes, answers);
    await raiseLevel(nodes);
  },
);

const releasesWithBackups = releasedVersions.filter((version) => isSince(version, '0.3.0'));

for (const version of releasesWithBackups) {
  it(
    `the restored backup of release ${version} returns the recorded responses at the minimum level, and at the newest`,
    optionsOf(version, releasesWithBackups),
    async () => {
      const { data, clockMs, answers, restored = [], restoredEnv } = unpackVolumes(version);
      onTestFinished(() => rmSync(data, { recursive: true }));
      // Before 0.11, the responses were recorded with the audit log off, which was the default.
      const env = { ...(!isSince(version, '0.11.0') && { SHORTLINK_EVENTS_KEEP_DAYS: '0' }), ...restoredEnv };
      await using cluster = await restoreBackup(data, clockMs, { env });
      expect(restored).not.toEqual([]);
      // When release 0.3 restores a backup, it omits the cache definitions. The cache list that was recorded after that
      // restore is therefore wrong, so compare with the source cluster's list instead.
      const isCacheList = ({ question }: QueryResult): boolean =>
        'path' in question && question.path === '/api/v1/caches';
      const expected = [...restored.filter((one) => !isCacheList(one)), ...answers.filter(isCacheList)];
      await waitForLevel(cluster.nodes, minimumLevel);
      await expectResponses(cluster.nodes, expected);
      await raiseLevel(cluster.nodes);
      await expectResponses(cluster.nodes, expected);
      if (isSince(version, '0.5.0')) await expectScimAccounts(cluster, data);
      if (!isSince(version, '0.6.0')) return;
      const groups = await send(cluster.node(0), { method: 'GET', path: '/scim/v2/Groups' });
      expect(groups).toMatchObject({ Resources: [{ displayName: scimGroupName }] });
    },
  );
}
