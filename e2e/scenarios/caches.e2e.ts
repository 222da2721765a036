// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { cacheRoles } from '../harness/cache-owner.ts';
import { cli } from '../harness/command-line.ts';
import { metric } from '../harness/metric.ts';
import { freePort } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { RespClient } from '../harness/resp-client.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';

const timeout = 300_000;
const run = promisify(execFile);

describe('caches in a three-node cluster', { timeout }, () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start({ nodes: 3, shards: 1, hasResp: true });
    await cacheRoles(cluster);
  }, timeout);
  afterAll(async () => cluster[Symbol.asyncDispose](), timeout);

  it('the examples in docs/caches.md work', { tags: ['smoke', 'prerequisite'] }, async () => {
    const page = readFileSync(join(root, 'docs/caches.md'), 'utf8');
    const [, commands = '', program = ''] = /```sh\n([^]*?)```[^]*?```js\n([^]*?)```/.exec(page) ?? [];
    const outputs: string[] = [];
    for (const [line] of commands.matchAll(/(?<=^shortlink )[^#\n]+/gm)) {
      const { exitCode, out, err } = await cli(cluster, ...line.trim().split(' '));
      expect([exitCode, err]).toEqual([0, '']);
      outputs.push(out);
    }
    expect(outputs.slice(2)).toEqual(['ann', expect.stringMatching(/^session:42 +\d+s +ann$/m)]);
    const source = program
      .replace('@shortlink/client', join(root, 'client/src/index.ts'))
      .replace('http://127.0.0.1:7500', cluster.node(1).api);
    const { stdout } = await run(process.execPath, ['--input-type=module', '--eval', source]);
    expect(stdout).toBe('bob\n1\nsession:42\nsession:43\n');
    expect((await cli(cluster, 'cache', 'delete', 'sessions')).exitCode).toBe(0);
    expect((await cli(cluster, 'get', 'session:42', '--cache', 'sessions')).err).toContain('cache sessions not found');
  });

  it('a rolling restart preserves values and TTLs, and each increment is counted once', async () => {
    const { epoch } = await cacheRoles(cluster);
    const cache = connect({ nodes: cluster.nodes.map(({ api }) => api), timeoutMs: 60_000 }).cache('default');
    await cache.set('lasting', 'value', { ttlMs: 600_000 });
    let { ttlMs: lastTtlMs = 0 } = (await cache.get('lasting')) ?? {};
    let count = 0;
    for (const node of cluster.nodes) {
      using client = await RespClient.connect(cluster.node((node.index + 1) % 3).respPort);
      const state = { isRestarted: false };
      const restart = node
        .terminate()
        .then(async () => node.startUntilReady())
        .finally(() => (state.isRestarted = true));
      while (!state.isRestarted) {
        const reply = await client.call('INCR count');
        if (!String(reply).startsWith('-TRYAGAIN')) expect(reply).toBe(`:${++count}`);
      }
      await restart;
      const { value, ttlMs = Infinity } = (await cache.get('lasting')) ?? {};
      expect([value, ttlMs < lastTtlMs]).toEqual(['value', true]);
      lastTtlMs = ttlMs;
    }
    expect((await cacheRoles(cluster)).epoch).toBe(epoch);
  });

  it('metrics report the numbers of keys, lookups and connections', async () => {
    const { owner } = await cacheRoles(cluster);
    const names = [
      'cache_keys',
      'cache_events_total{cache="default",event="miss"',
      'resp_commands_total{outcome="error"',
      'resp_connections ',
      'cache_limit_bytes',
    ];
    const read = async () => Promise.all(names.map(async (name) => metric(owner, `shortlink_node_${name}`)));
    using client = await RespClient.connect(owner.respPort);
    await client.pipeline(['FLUSHDB', 'MSET a 1 b 2 c 3', 'GET d', 'GET e', 'HSET h f v']);
    await expect.poll(read, { timeout: 30_000 }).toEqual([3, 2, 1, 1, 64 * 2 ** 20]);
  });

  it('if a cache owner is replaced while it is paused, it returns no stale value after it resumes', async () => {
    const { owner, other } = await cacheRoles(cluster);
    using atOwner = await RespClient.connect(owner.respPort);
    using elsewhere = await RespClient.connect(other.respPort);
    expect(await atOwner.call('SET session secret')).toBe('+OK');
    owner.signal('SIGSTOP');
    await eventually('a new owner', async () => (await elsewhere.call('DEL session')) === ':0', 60_000);
    const reply = atOwner.call('GET session');
    owner.signal('SIGCONT');
    expect(await reply).not.toBe('secret');
  });

  it('after a cache’s owner is killed, the cache is empty and has a new epoch', async () => {
    const { owner, other, epoch } = await cacheRoles(cluster);
    using client = await RespClient.connect(other.respPort);
    expect(await client.call('SET a 1')).toBe('+OK');
    await owner.kill();
    expect((await cacheRoles(cluster)).epoch).toBeGreaterThan(epoch);
    expect(await client.pipeline(['DBSIZE', 'INCR a'])).toEqual([':0', ':1']);
  });
});

it('a node does not start its cache thread until the first cache is created', { timeout }, async () => {
  await using cluster = await TestCluster.start({ nodes: 1, replicas: 1, shards: 1 });
  const shortlink = connect({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
  const heapBytes = async (): Promise<number> => metric(cluster.node(0), 'shortlink_node_heap_bytes{thread="cache"}');
  await expect(shortlink.cache('c').get('a')).rejects.toThrow('cache c not found');
  await staysTrueFor(2000, 'there is no cache thread', async () => (await heapBytes()) === 0);
  await expect(RespClient.connect(cluster.node(0).respPort)).rejects.toThrow('ECONNREFUSED');
  await shortlink.api.putCache({ cache: 'c', body: {} });
  expect(await shortlink.cache('c').increment('a')).toBe(1);
  await eventually('the metrics of the cache thread', async () => (await heapBytes()) > 0);
});

it(
  'a Redis client authenticates over TLS with an API key, and is disconnected when the key is revoked',
  { timeout },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'shortlink-resp-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const [token, port] = ['an-admin-token-for-this-test-only', await freePort()];
    const [tokenFile, certFile, keyFile] = [join(directory, 'token'), join(directory, 'cert'), join(directory, 'key')];
    writeFileSync(tokenFile, token);
    const subject = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=IP:127.0.0.1'];
    await run('openssl', [
      'req',
      '-x509',
      '-newkey',
      'rsa:2048',
      '-nodes',
      '-keyout',
      keyFile,
      '-out',
      certFile,
      ...subject,
    ]);
    const tls = [`resp.tlsAddress=127.0.0.1:${port}`, `tls.api.certFile=${certFile}`, `tls.api.keyFile=${keyFile}`];
    await using cluster = await TestCluster.start({
      nodes: 1,
      replicas: 1,
      shards: 1,
      set: [...tls, `auth.adminTokenFile=${tokenFile}`],
    });
    const { api } = connect({ nodes: [cluster.node(0).api], token, timeoutMs: 60_000 });
    await api.putCache({ cache: 'c', body: {} });
    const key = await api.createApiKey({ body: { name: 'app', grants: ['read cache=c'] } });
    const socket = connectTls({ host: '127.0.0.1', port, ca: readFileSync(certFile) });
    await once(socket, 'secureConnect');
    using client = new RespClient(socket);
    expect(await client.pipeline(['PING', `AUTH ${key.token}`, 'SELECT c', 'GET a', 'SET a 1'])).toEqual([
      '-NOAUTH Authentication required.',
      '+OK',
      '+OK',
      null,
      '-NOPERM the token lacks the grant "write cache=c"',
    ]);
    await api.revokeApiKey({ id: key.id });
    await client.closed;
  },
);
