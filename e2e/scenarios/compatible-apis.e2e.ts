// SPDX-License-Identifier: Apache-2.0
// Runs public clients of YOURLS and Shlink against a node. The last test kills that node.
import { execFile } from 'node:child_process';
import { hash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { defined } from '@shortlink/common/assert.ts';
import { makePair } from '@shortlink/common/testing/certificates.ts';
import { beforeAll, expect, test, vi } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { findNginx, startNginx } from '../harness/nginx.ts';
import { fetchTarball } from '../harness/npm-tarball.ts';
import { freeBasePort } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { PythonPackage } from '../harness/python-package.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { userAgents } from '../harness/user-agents.ts';

type SdkClient = Readonly<Record<string, (...args: readonly object[]) => Promise<unknown>>>;

const sdk = {
  name: '@shlinkio/shlink-js-sdk',
  version: '3.2.1',
  integrity: 'sha512-XtgiOsJfpGhGN2MyZJ4gy2zqgzHS70z/36M+ceKpVgNzhevHXU0QVIcpE7JGixnqHBqRVn8dI5O3L1DMgSnIIQ==',
  file: 'package/dist',
};
const pythonClients = new PythonPackage('mcp-shlink', '0.1.6', ['mcp==1.30.0', 'yourls==1.2.3', 'pyourls3==1.0.1']);
const run = promisify(execFile);
const data = mkdtempSync(join(tmpdir(), 'shortlink-compatible-'));
const adminToken = 'admin-test-token';
/** A key of the previous shortener, kept as a static token. */
const oldKey = randomUUID();
let cluster: TestCluster;
let node: TestNode;

async function memberKey(name: string): Promise<string> {
  const { out } = await cli(cluster, 'api-key', 'create', name, '--role', 'member', '--token', adminToken);
  return defined(/slk_\w+/.exec(out)?.[0], 'the new key');
}

vi.setConfig({ testTimeout: 300_000 });
beforeAll(async () => {
  const tokens = [
    `admin ${hash('sha256', adminToken)} root`,
    `limited ${hash('sha256', oldKey)} old | read links=all, write links=all`,
  ];
  writeFileSync(join(data, 'tokens'), tokens.join('\n'));
  writeFileSync(join(data, 'signatures'), `${oldKey} # blog\n`);
  const set = [
    `auth.yourlsSignaturesFile=${data}/signatures`,
    `auth.tokensFile=${data}/tokens`,
    'api.compatibility=yourls,shlink',
    'links.publicUrl=https://go.example.com',
    'log.level=debug',
  ];
  // The documented nginx configuration has three upstream nodes.
  cluster = await TestCluster.start({ nodes: 1, shards: 2, set, data, basePort: await freeBasePort(3) });
  node = defined(cluster.nodes[0], 'the node');
  return async () => cluster[Symbol.asyncDispose]();
}, 120_000);

test('yourls, pyourls3 and mcp-shlink work unmodified', async ({ skip }) => {
  const problem = await pythonClients.install();
  if (problem !== undefined) return skip(problem);
  const args = [join(import.meta.dirname, 'compatible_clients.py'), node.api, await memberKey('ann')];
  const env = { PATH: process.env['PATH'], PYTHONPATH: pythonClients.folder };
  await expect(run('python3', args, { env, cwd: data })).resolves.toMatchObject({ stdout: '' });
});

test("Shlink's JavaScript SDK works unmodified", async () => {
  await run('tar', ['-xzf', await fetchTarball(sdk, join(root, 'node_modules', '.cache')), '-C', data]);
  const { ShlinkApiClient } = (await import(join(data, sdk.file, 'index.js'))) as {
    ShlinkApiClient: new (http: object, server: object) => SdkClient;
  };
  const { FetchHttpClient } = (await import(join(data, sdk.file, 'fetch.js'))) as { FetchHttpClient: new () => object };
  const client = new ShlinkApiClient(new FetchHttpClient(), { baseUrl: node.api, apiKey: await memberKey('bob') });
  const call = async (method: string, ...args: readonly object[]) =>
    defined(client[method], method).apply(client, [...args]);
  expect(await call('health')).toMatchObject({ status: 'pass' });
  const fields = { longUrl: 'https://example.org/sdk', tags: ['a'], findIfExists: true };
  const [first, second] = await Promise.all([call('createShortUrl', fields), call('createShortUrl', fields)]);
  expect(second).toEqual(first);
  const link = first as { readonly shortCode: string };
  await call('updateShortUrl', link, { longUrl: 'https://example.org/edited' });
  const visit = await fetch(`${node.redirect}/${link.shortCode}?a=1`, {
    redirect: 'manual',
    headers: { 'user-agent': userAgents.iPhone },
  });
  expect(visit.headers.get('location')).toBe('https://example.org/edited?a=1');
  const visited = { visitsSummary: { total: 1 } };
  const list = async () => call('listShortUrls', { tags: ['a', 'b'], orderBy: { field: 'title', dir: 'ASC' } });
  await expect.poll(list, { timeout: 90_000, interval: 500 }).toMatchObject({ data: [visited] });
  expect(await call('getShortUrl', link)).toMatchObject(visited);
  expect(await call('getVisitsOverview')).toMatchObject({ orphanVisits: { total: 0 } });
  expect(await call('listTags')).toMatchObject({ data: ['a'] });
  expect(await call('tagsStats')).toMatchObject({ data: [{ tag: 'a', shortUrlsCount: 1 }] });
  expect(await call('listDomains')).toMatchObject({ data: [{ domain: 'go.example.com', isDefault: true }] });
  await expect(call('getShortUrlVisits', link)).rejects.toMatchObject({ status: 501 });
  await call('deleteShortUrl', link);
  await expect(call('getShortUrl', link)).rejects.toMatchObject({
    type: 'https://shlink.io/api/error/short-url-not-found',
  });
});

test('nginx serves both APIs on both hosts, and no log has the key, even if the node is down', async ({ skip }) => {
  const nginx = await findNginx();
  if ('why' in nginx) return skip(nginx.why);
  const { cert: ca } = makePair(data, 'shortlink');
  await using proxy = await startNginx(nginx.path, {
    folder: data,
    basePort: cluster.basePort,
    prefix: '/apps',
    hasCompatibility: true,
  });
  const statusOf = async (host: string, path: string): Promise<number | undefined> => {
    const request = get(new URL(proxy.url).origin + path, {
      ca,
      servername: '',
      checkServerIdentity: () => undefined,
      headers: { host },
      agent: false,
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return response.resume().statusCode;
  };
  const timestamp = Math.floor(Date.now() / 1000);
  const paths = [
    `/yourls-api.php?action=version&timestamp=${timestamp}&signature=${hash('md5', `${timestamp}${oldKey}`)}`,
    `/rest/v1/short-urls/shorten?longUrl=https://example.org/&apiKey=${oldKey}`,
    `/yourls-api.php?action=db-stats&signature=${oldKey}`,
    `/rest/v3/short-urls/shorten?longUrl=https://example.org/&apiKey=${oldKey}`,
  ];
  const statuses = async () =>
    new Set(
      await Promise.all(
        paths.flatMap((path) => [statusOf('api.example.com', `/apps${path}`), statusOf('go.example.com', path)]),
      ),
    );
  expect(await statuses()).toEqual(new Set([200]));
  expect(await statusOf('go.example.com', '/api/v1/cluster')).toBe(404);
  await node.kill();
  expect(await statuses()).toEqual(new Set([502]));
  await statusOf('go.example.com', '/last');
  await expect.poll(() => [proxy.errorLog(), proxy.accessLog()].every((log) => log.includes('/last'))).toBe(true);
  expect(proxy.errorLog() + proxy.accessLog() + node.log).not.toContain(oldKey);
});
