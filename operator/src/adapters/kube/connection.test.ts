// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import type { Agent } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { afterAll, expect, test } from 'vitest';
import { KubeConnection } from './connection.ts';
import { json, startServer } from './testing/scripted-server.ts';

const directory = mkdtempSync(join(tmpdir(), 'kube-connection-'));
afterAll(() => rmSync(directory, { recursive: true }));

const base = { name: 'c', server: 'https://api.example:6443/' };

function connect(cluster: object, user: object): KubeConnection {
  const config = new KubeConfig();
  config.loadFromClusterAndUser({ ...base, skipTLSVerify: false, ...cluster }, { name: 'u', ...user });
  return new KubeConnection(config);
}

test('connections are reused until the credentials change', async () => {
  const caFile = join(directory, 'ca.crt');
  writeFileSync(caFile, 'one');
  const connection = connect({ caFile }, { token: 't' });
  const first = await connection.target();
  expect((await connection.target()).callAgent).toBe(first.callAgent);
  writeFileSync(caFile, 'two');
  const second = await connection.target();
  expect(second.callAgent).not.toBe(first.callAgent);
  expect(second.callAgent).toMatchObject({ options: { ca: Buffer.from('two') }, keepAlive: true });
  connection.close();
});

test('when credentials change, in-flight requests finish and idle connections are closed', async () => {
  const { promise: slow, resolve: finish } = Promise.withResolvers<void>();
  const server = await startServer(async ({ url }, response) => {
    if (url.pathname === '/slow') await slow;
    json(response, 200, {});
  });
  const keyFile = join(directory, 'some.key');
  writeFileSync(keyFile, 'one');
  const connection = connect({ server: server.url, skipTLSVerify: true }, { keyFile });
  const get = async (path: string, agent: Agent) =>
    new Promise<number | undefined>((resolve, reject) => {
      request(`${server.url}${path}`, { agent }, (response) => {
        response.resume().on('end', () => resolve(response.statusCode));
      })
        .on('error', reject)
        .end();
    });
  const { callAgent, watchAgent } = await connection.target();
  await get('/fast', watchAgent);
  const result = get('/slow', callAgent);
  await expect.poll(() => server.received.length).toBe(2);
  writeFileSync(keyFile, 'two');
  expect((await connection.target()).callAgent).not.toBe(callAgent);
  await expect.poll(server.connections).toBe(1);
  finish();
  expect(await result).toBe(200);
  await expect.poll(server.connections).toBe(0);
  await server.close();
});

test('watches do not share connections with other requests', async () => {
  const target = await connect({}, { token: 't' }).target();
  expect(target.watchAgent).not.toBe(target.callAgent);
});

test('sends a username and password as Basic authorization', async () => {
  const target = await connect({}, { username: 'me', password: 'secret' }).target();
  expect(target.headers['Authorization']).toBe(`Basic ${btoa('me:secret')}`);
});

test('strips the trailing slash from the server URL', async () => {
  const connection = connect({}, { token: 't' });
  expect([connection.host, (await connection.target()).server]).toEqual([
    'api.example:6443',
    'https://api.example:6443',
  ]);
});

test("uses the kubeconfig's proxy", async () => {
  const target = await connect({ proxyUrl: 'http://proxy.example:3128' }, { token: 't' }).target();
  expect(target.callAgent.constructor.name).toBe('HttpsProxyAgent');
});

test('rejects a kubeconfig without a cluster and suggests a fix', () => {
  const config = new KubeConfig();
  config.loadFromString('apiVersion: v1\nkind: Config\nclusters: []\nusers: []\ncontexts: []\n');
  expect(() => new KubeConnection(config)).toThrow(/set current-context/);
});
