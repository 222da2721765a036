// SPDX-License-Identifier: Apache-2.0
// Simulates the loss of two of three disks and follows the salvage procedure in docs/operations/restore.md.
// SALVAGE_LINKS sets the number of links.
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { cli, withoutAuthentication } from '../harness/command-line.ts';
import { createLink, follow } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { freeBasePort } from '../harness/ports.ts';
import { startS3Server, whyNoS3Servers } from '../harness/s3-server.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const linkCount = Number(process.env['SALVAGE_LINKS'] ?? 2000);
const batchSize = 500;
const json = { 'content-type': 'application/json' };
const urlOf = (i: number): string => `https://example.com/${i}`;

/**
 * Starts a cluster and fills it with links. Node 2 is killed before the last link is created, so node 0 must be in the
 * quorum that stores that link.
 */
async function startWithLinks(set: readonly string[]): Promise<TestCluster> {
  const cluster = await TestCluster.start({ nodes: 3, shards: 2, set: ['chunks.checkpointEveryMs=600000', ...set] });
  for (let from = 0; from < linkCount; from += batchSize) {
    const links = Array.from({ length: batchSize }, (_, i) => ({ url: urlOf(from + i), creatorId: 'loader' }));
    const request = {
      method: 'POST',
      headers: { ...json, 'idempotency-key': `b${from}` },
      body: JSON.stringify({ links }),
    };
    await eventually(
      'a batch of links to be created',
      async () => (await fetch(`${cluster.node(0).api}/api/v1/links:batch`, request)).ok,
    );
  }
  await cluster.node(2).kill();
  const last = { url: urlOf(-1), code: 'last' };
  await eventually(
    'the last link to be created',
    async () => (await createLink(cluster.node(1), last, { 'idempotency-key': 'l' })).ok,
  );
  return cluster;
}

/** Runs the command that `cluster salvage` printed, and starts the new cluster. */
async function rebuild(old: TestCluster, printed: string, flags = withoutAuthentication): Promise<TestCluster> {
  const data = join(old.data, 'new');
  const basePort = await freeBasePort(1);
  const words = (/^shortlink (.*)$/m.exec(printed)?.[1] ?? '').replace('DIR', data).split(' ');
  expect(await cli(old, ...words, ...flags, '--nodes', '1', '--base-port', String(basePort))).toMatchObject({
    exitCode: 0,
  });
  return TestCluster.open({ data, basePort, nodes: 1 });
}

async function expectAllLinks(node: TestNode): Promise<void> {
  expect(await follow(node, 'last')).toMatchObject({ location: urlOf(-1), isStale: false });
  const urls = new Set<string>();
  for (let cursor = ''; ;) {
    const response = await fetch(`${node.api}/api/v1/links?creatorId=loader&limit=500${cursor}`);
    const page = (await response.json()) as { links: { url: string }[]; cursor: string | null };
    for (const { url } of page.links) urls.add(url);
    if (page.cursor === null) break;
    cursor = `&cursor=${encodeURIComponent(page.cursor)}`;
  }
  expect(urls.size).toBe(linkCount);
  expect((await createLink(node, { url: urlOf(-2) })).status).toBe(201);
}

async function waitingFor({ ops }: TestNode): Promise<string> {
  return fetch(`${ops}/readyz`).then(
    async (response) => response.text(),
    () => '',
  );
}

describe('shortlink cluster salvage', { timeout: 300_000 }, () => {
  it.each([
    ['with a bucket', ['chunks.sealAfterBytes=100000']],
    ['without a bucket', ['objectStore.url=']],
  ])('recovers every link from the only surviving node %s', async (title, set) => {
    await using old = await startWithLinks(set);
    const [survivor, lost] = [old.node(0), [old.node(1), old.node(2)]];
    const salvage = async (...args: readonly string[]) => cli(old, 'cluster', 'salvage', '--lost', ...args);
    expect((await salvage('node1', 'node2')).err).toContain('node1 is still running');
    await old.node(1).kill();
    expect((await salvage('node1,node2', '--dry-run')).out).toMatch(/^1 +node0 .* later writes$/m);
    expect(await waitingFor(survivor)).not.toContain('salvaged');

    const startedMs = performance.now();
    const [first, second] = await Promise.all([salvage('node1', 'node2'), salvage('node1', 'node2')]);
    expect([first, second]).toMatchObject([{ exitCode: 0 }, first]);
    await using rebuilt = await rebuild(old, first.out);
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    process.stderr.write(`${linkCount} links ${title}: ${seconds} s from the salvage until the new cluster is ready\n`);
    await expectAllLinks(rebuilt.node(0));
    await rebuilt.kill();

    await survivor.kill();
    survivor.start();
    await eventually(
      'a stale redirect',
      async () => (await follow(survivor, 'last').catch(() => {}))?.isStale === true,
    );
    expect(await salvage('node1', 'node2')).toEqual(first);
    // If the cluster has a bucket, the lost nodes detect the salvage when they restart, even if the surviving node is
    // down.
    if (title === 'with a bucket') await survivor.kill();
    for (const node of lost) node.start();
    for (const node of lost) {
      await eventually('the node to report the salvage', async () =>
        (await waitingFor(node)).includes('salvaged without this node'),
      );
      await eventually(
        'the node to reject redirect requests',
        async () => (await follow(node, 'last').catch(() => {}))?.status === 503,
      );
      expect(await (await createLink(node, { url: urlOf(-3) })).json()).toMatchObject({
        reason: 'salvaged',
        detail: expect.stringContaining('salvaged without this node'),
      });
    }
  });

  it('keeps authentication, backup settings and cache definitions in the salvaged cluster', async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-token-'));
    const token = 'admin-test-token';
    writeFileSync(join(directory.path, 'token'), token);
    await using backups = directoryStore();
    const set = [`auth.adminTokenFile=${directory.path}/token`, `backup.url=${backups.url}`];
    await using old = await TestCluster.start({ nodes: 3, set });
    const apiOf = (cluster: TestCluster, as = token) =>
      connect({ nodes: [cluster.node(0).api], token: as, timeoutMs: 60_000 }).api;
    const viewer = await apiOf(old).createApiKey({ body: { name: 'ann', role: 'viewer' } });
    expect(await cli(old, 'cache', 'create', 'sessions', '--token', token)).toMatchObject({ exitCode: 0 });
    await apiOf(old).createBackup({ body: {} });
    for (const node of [old.node(1), old.node(2)]) await node.kill();

    const { out } = await cli(old, 'cluster', 'salvage', '--lost', 'node1,node2', '--token', token);
    await using rebuilt = await rebuild(old, out, []);
    expect((await fetch(`${rebuilt.node(0).api}/api/v1/api-keys`)).status).toBe(401);
    const forbidden = apiOf(rebuilt, viewer.token).createLink({ body: { url: urlOf(0) } });
    await expect(forbidden).rejects.toMatchObject({ kind: 'forbidden' });
    await eventually('a backup', async () => (await apiOf(rebuilt).getBackupStatus()).last !== undefined, 60_000);
    const inCache = ['--cache', 'sessions', '--token', token];
    await eventually(
      'the cache to accept a write',
      async () => (await cli(rebuilt, 'set', 'a', 'b', ...inCache)).exitCode === 0,
    );
  });

  it.skipIf(whyNoS3Servers() !== undefined)(
    'with --to, writes to the given bucket; a stream consumer that has read lost messages is rewound',
    async () => {
      const server = await startS3Server('versitygw');
      await using cleanup = new AsyncDisposableStack();
      cleanup.defer(async () => server.stop());
      cleanup.defer(() => void vi.unstubAllEnvs());
      await using old = await TestCluster.start({ nodes: 3, set: ['objectStore.url='] });
      const stream = (node: TestNode): string => `${node.live}/streams/news`;
      const messages = async (node: TestNode, query = ''): Promise<{ position: string }> =>
        (await fetch(`${node.api}/api/v1/streams/news/messages${query}`)).json() as Promise<{ position: string }>;
      await fetch(stream(old.node(0)), { method: 'PUT', headers: json, body: '"kept"' });
      await messages(old.node(2));
      await old.node(2).terminate();
      expect((await fetch(stream(old.node(0)), { method: 'POST', headers: json, body: '"lost"' })).ok).toBe(true);
      const { position } = await messages(old.node(0));
      for (const node of [old.node(0), old.node(1)]) await node.kill();
      old.node(2).start();
      await eventually('the surviving node to report that it has no leader', async () =>
        (await waitingFor(old.node(2))).includes('leader'),
      );

      const { bucket, prefix, endpoint } = server.place('salvaged');
      const salvage = async (secret: string) => {
        vi.stubEnv('AWS_ACCESS_KEY_ID', server.credentials.AWS_ACCESS_KEY_ID);
        vi.stubEnv('AWS_SECRET_ACCESS_KEY', secret);
        const to = ['--to', `s3://${bucket}/${prefix}`, '--endpoint', endpoint];
        return cli(old, 'cluster', 'salvage', '--lost', 'node0', 'node1', ...to);
      };
      expect((await salvage('wrong')).err).toMatch(/cannot use s3:.*This command has changed nothing/s);
      expect(await waitingFor(old.node(2))).not.toContain('salvaged');
      await using rebuilt = await rebuild(old, (await salvage(server.credentials.AWS_SECRET_ACCESS_KEY)).out);
      expect(await (await fetch(stream(rebuilt.node(0)))).json()).toEqual(['kept']);
      expect(await messages(rebuilt.node(0), `?position=${encodeURIComponent(position)}`)).toMatchObject({
        gone: { rewoundTo: expect.any(Number) as number },
      });
    },
  );
});
