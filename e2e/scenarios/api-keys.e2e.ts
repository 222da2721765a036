// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { Api } from '../../client/src/index.ts';
import { startBrowser } from '../harness/browser.ts';
import { cli } from '../harness/command-line.ts';
import { findNginx, startNginx } from '../harness/nginx.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const adminToken = 'admin-test-token';
const url = 'https://example.com/';
const pollOptions = { timeout: 60_000 };
let directory: string;
let cluster: TestCluster;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-api-keys-'));
  writeFileSync(join(directory, 'token'), adminToken);
  cluster = await TestCluster.start({ nodes: 3, shards: 2, set: [`auth.adminTokenFile=${directory}/token`] });
}, 120_000);
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

function as(token: string, node = 0): Api.Methods {
  return connect({ nodes: [cluster.node(node).api], token, timeoutMs: 60_000 }).api;
}

async function newMember(name: string): Promise<Api.CreatedApiKey> {
  return as(adminToken).createApiKey({ body: { name, role: 'member' } });
}

it('hides a member’s links from other members in search, tags, history and the trash', async () => {
  const [ann, bob] = [as((await newMember('ann')).token), as((await newMember('bob')).token)];
  await ann.createLink({ body: { url, code: 'ann', tags: ['shared'] } });
  for (const code of ['bob', 'bob-deleted']) await bob.createLink({ body: { url, code, tags: ['shared', 'secret'] } });
  await bob.deleteLink({ code: 'bob-deleted' });
  await expect
    .poll(async () => bob.searchLinks(), pollOptions)
    .toMatchObject({ complete: true, links: [{ code: 'bob' }] });

  expect((await ann.searchLinks({ q: 'example' })).links).toMatchObject([{ code: 'ann' }]);
  expect((await ann.listTags()).tags).toEqual([{ tag: 'shared', count: 1 }]);
  await expect(ann.searchLinks({ creatorId: 'bob' })).rejects.toMatchObject({ status: 403 });
  await expect(ann.listTags({ creatorId: 'bob' })).rejects.toMatchObject({ status: 403 });
  expect((await ann.listTrash()).links).toEqual([]);
  await expect(ann.listTrash({ creatorId: 'bob' })).rejects.toMatchObject({ status: 403 });
  for (const code of ['bob', 'bob-deleted']) {
    await expect(ann.linkHistory({ code })).rejects.toMatchObject({ status: 404 });
    await expect(ann.restoreLink({ body: { code } })).rejects.toMatchObject({ status: 404 });
  }
  expect((await bob.listTrash()).links).toMatchObject([{ code: 'bob-deleted', removedBy: 'bob' }]);
});

it('behind nginx with TLS and a path prefix, a browser can sign in, but other origins cannot use its session', async ({
  skip,
}) => {
  const nginx = await findNginx();
  if ('why' in nginx || !hasOpenssl()) return skip('nginx and openssl are required');
  makePair(directory, 'shortlink');
  const settings = { folder: directory, basePort: cluster.basePort, prefix: '/apps/links' };
  await using proxy = await startNginx(nginx.path, settings);
  await using otherPort = await startNginx(nginx.path, settings);
  await using browser = await startBrowser(skip);
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  const headers = { 'x-shortlink-session': '1', 'content-type': 'application/json' };
  /** Returns the status, or 0 if the browser blocks the request. */
  const send = async (method: string, path: string, body?: object): Promise<number> =>
    page.evaluate(
      async ({ target, ...init }) =>
        fetch(target, { ...init, credentials: 'include' }).then(
          ({ status }) => status,
          () => 0,
        ),
      { target: `${proxy.url}/api/v1${path}`, method, headers, body: body === undefined ? null : JSON.stringify(body) },
    );

  await page.goto(`${proxy.url}/openapi.json`);
  expect(await send('POST', '/session', { token: (await newMember('cy')).token })).toBe(200);
  expect(await page.context().cookies()).toMatchObject([{ path: '/apps/links/api/v1', secure: true, httpOnly: true }]);
  // nginx sends each request to the next node.
  for (const code of ['cy1', 'cy2', 'cy3']) expect(await send('POST', '/links', { url, code })).toBe(201);

  await page.goto(`${otherPort.url}/openapi.json`);
  expect(await send('DELETE', '/links/cy1')).toBe(0);
  await page.goto(`${proxy.url}/openapi.json`);
  expect(await send('GET', '/links/cy1')).toBe(200);
  expect(await send('DELETE', '/session')).toBe(204);
  expect(await send('GET', '/session')).toBe(401);
});

it(
  'revoking an API key closes its watches, and the key stays revoked after all nodes are killed',
  { tags: ['smoke', 'prerequisite'] },
  async () => {
    const kept = await newMember('dee');
    const grants = ['read prefix=', 'write prefix='];
    const { id, token } = await as(adminToken).createApiKey({ body: { name: 'app', grants } });
    const signed = await as(token).issueToken({ body: { grants } });
    const grpc = ['--grpc', cluster.node(1).grpc, '--token', token];
    expect(await cli(cluster, 'set', 'k', 'v', ...grpc)).toMatchObject({ exitCode: 0 });
    const watch = async (one = '', node = 0): Promise<Response> =>
      fetch(`${cluster.node(node).live}/api/v1/watch?key=k&access_token=${one}`);
    const watches = [await watch(token, 1), await watch(signed.token, 2)];
    expect(watches.map(({ status }) => status)).toEqual([200, 200]);

    expect(await cli(cluster, 'api-key', 'revoke', id, '--token', adminToken)).toMatchObject({ exitCode: 0 });
    await Promise.allSettled(watches.map(async (response) => response.text()));
    expect((await watch(signed.token, 2)).status).toBe(401);

    await Promise.all(cluster.nodes.map(async (node) => node.kill()));
    for (const node of cluster.nodes) node.start();
    await cluster.ready();
    await expect(as(token, 2).getSession()).rejects.toMatchObject({ status: 401 });
    expect(await as(kept.token, 2).getSession()).toMatchObject({ name: 'dee', role: 'member' });
  },
);

it('restores API keys and their revocations from the object store', async () => {
  await using store = directoryStore();
  const set = [
    `auth.adminTokenFile=${directory}/token`,
    `objectStore.url=${store.url}`,
    ...store.set,
    'chunks.checkpointEveryMs=1000',
  ];
  await using lost = await TestCluster.start({ nodes: 1, shards: 1, set });
  const client = (token: string): Api.Methods => connect({ nodes: [lost.node(0).api], token, timeoutMs: 60_000 }).api;
  const create = async (name: string) => client(adminToken).createApiKey({ body: { name, role: 'viewer' } });
  const [kept, revoked] = [await create('kept'), await create('revoked')];
  // Move both keys into a chunk, so that the revocation must override a row in the cold tier.
  expect(await cli(lost, 'shard', 'upload', '--all', '--wait', '--token', adminToken)).toMatchObject({ exitCode: 0 });
  await client(adminToken).revokeApiKey({ id: revoked.id });
  const revokedAtMs = performance.now();
  await eventually('a checkpoint after the revocation', async () => {
    const metrics = await (await fetch(`${lost.node(0).ops}/metrics`)).text();
    const ageSeconds = Number(/^shortlink_node_checkpoint_age_seconds\S* (\S+)/m.exec(metrics)?.[1]);
    // Metrics lag by up to two seconds.
    return ageSeconds * 1000 < performance.now() - revokedAtMs - 3000;
  });
  await lost.kill();

  const { basePort } = lost;
  const data = join(directory, 'restored');
  const flags = [
    '--from',
    store.url,
    '--data',
    data,
    '--nodes',
    '1',
    '--base-port',
    String(basePort),
    ...set.flatMap((one) => ['--set', one]),
  ];
  expect(await cli(lost, 'cluster', 'rebuild', ...flags)).toMatchObject({
    exitCode: 0,
    err: expect.stringMatching(/^(?:seconds waited .*\n)*.*no backups.*$/),
  });
  await using restored = await TestCluster.open({ data, basePort, nodes: 1 });
  expect((await cli(restored, 'whoami', '--token', kept.token)).out).toContain('viewer');
  await expect(client(revoked.token).getSession()).rejects.toMatchObject({ status: 401 });
});
