// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { checkpointed } from '../harness/checkpointed.ts';
import { cli } from '../harness/command-line.ts';
import { visit } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { root, shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const token = 'admin-token-of-the-team-tests';
const url = 'https://example.com/';
const team = 'team:marketing';

async function runManualExample(cluster: TestCluster): Promise<string> {
  const example = /```sh\n(.*?)```/s.exec(readFileSync(join(root, 'docs/teams.md'), 'utf8'))?.[1] ?? '';
  const env = { ...process.env, PROGRAM: shortlink, SHORTLINK_API: cluster.node(0).api, SHORTLINK_TOKEN: token };
  const script = `shortlink() { "$PROGRAM" "$@"; }\n${example}`;
  return (await promisify(execFile)('bash', ['-e', '-c', script], { env })).stdout;
}

it(
  'teams, link transfers and link blocks survive uploads, a shard split and a cluster rebuild',
  { tags: ['smoke'], timeout: 300_000 },
  async () => {
    await using store = directoryStore();
    using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-teams-'));
    writeFileSync(join(folder.path, 'token'), token);
    const set = [
      `objectStore.url=${store.url}`,
      `auth.adminTokenFile=${folder.path}/token`,
      'chunks.checkpointEveryMs=1000',
      'events.keepDays=1',
    ];
    await using lost = await TestCluster.start({ nodes: 1, shards: 1, set });
    const run = async (...args: string[]) => expect(await cli(lost, ...args)).toMatchObject({ exitCode: 0 });
    const { api, links } = connect({ nodes: [lost.node(0).api], token, timeoutMs: 60_000 });
    await expect.poll(async () => (await api.getCluster()).audit.state, { timeout: 60_000 }).toBe('on');
    await links.create({ url, code: 'zoo', creatorId: 'cy' });
    await api.importClicks({ body: { code: 'zoo', visits: [{ at: new Date().toISOString() }] } });
    expect(await runManualExample(lost)).toMatch(/\nsale .*\nplan .*\nlogo .*\n$/);
    await links.create({ url, code: 'scam' });
    await api.setUtmPreset({ name: 'Podcast', body: { source: 'podcast' } });
    await run('shard', 'split', '1', '--at', 'm', '--force', '--wait', '--token', token);
    await run('shard', 'upload', '--all', '--wait', '--token', token);

    // The former owner's index entry is now in a chunk. The transfer hides that entry with a tombstone, and the
    // tombstone exists only in the hot tier.
    for (let i = 0; i < 2; i++) {
      await links.transfer('zoo', team);
      await links.block('scam');
    }
    await links.unblock('scam');
    await links.block('scam');
    const typesOf = async (code: string) =>
      (await api.listEvents({ code })).events.map(({ type }) => type).filter((type) => type.startsWith('link.'));
    expect((await typesOf('zoo')).toSorted()).toEqual(['link.created', 'link.transferred']);
    expect((await typesOf('scam')).toSorted()).toEqual([
      'link.blocked',
      'link.blocked',
      'link.created',
      'link.unblocked',
    ]);
    await checkpointed(lost, 2);
    await lost.node(0).kill();

    const { basePort } = lost;
    const data = join(folder.path, 'new');
    const settings = set.flatMap((one) => ['--set', one]);
    await run(
      'cluster',
      'rebuild',
      '--from',
      store.url,
      '--data',
      data,
      '--nodes',
      '1',
      '--base-port',
      `${basePort}`,
      ...settings,
    );
    await using cluster = await TestCluster.open({ data, basePort, nodes: 1 });
    const codesOf = async (creatorId: string) => (await api.listLinks({ creatorId })).links.map(({ code }) => code);
    expect(await codesOf('cy')).toEqual([]);
    expect((await codesOf(team)).toSorted()).toEqual(['logo', 'plan', 'sale', 'zoo']);
    expect((await api.listTeams()).teams).toMatchObject([{ name: 'marketing', members: ['ann'] }]);
    expect((await api.listUtmPresets()).presets).toMatchObject([{ name: 'Podcast', source: 'podcast' }]);
    expect((await api.getClicks({ code: 'zoo' })).total).toBe(1);
    expect((await links.restore('zoo')).creatorId).toBe(team);
    expect((await visit(cluster.node(0), 'scam')).status).toBe(404);
    await expect(links.update('scam', { disabled: false })).rejects.toMatchObject({ kind: 'link-blocked' });
  },
);
