// SPDX-License-Identifier: Apache-2.0
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { adminToken, apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../../servers/testing/api-fixture.ts';
import { clientFlags } from '../../client/client-flags.ts';
import { loginPath } from '../../client/saved-login.ts';
import { runCli } from '../../testing/fake-io.ts';
import { apiWith, apiWithBodies } from '../../testing/test-api.ts';

const session = { authentication: true, name: 'ann', role: 'admin' };
let api: ApiFixture;
let home: string;
let file: string;
const run = async (line: string, env = {}) => runCli(line.split(' '), { HOME: home, ...env });

beforeEach(async () => {
  api = await startApi();
  home = mkdtempSync(join(tmpdir(), 'shortlink-login-'));
  file = join(home, '.config/shortlink/login.json');
  // If the login were ignored, commands would reach a development cluster on this machine.
  const send = fetch;
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    if (clientFlags.api.default.some((one) => url.startsWith(`${one}/`))) throw new Error('used the default address');
    return send(url, init);
  });
  await run(`login ${api.origin}/console/#/links --token ${adminToken}`);
});
afterEach(async () => {
  rmSync(home, { recursive: true });
  await api.server.close();
});

test('the tests cannot find the login of the developer', () => {
  expect(loginPath(process.env)).toBeUndefined();
});

test('the path follows the XDG specification', () => {
  expect(loginPath({ HOME: '/h', XDG_CONFIG_HOME: '/c' })).toBe('/c/shortlink/login.json');
  expect(loginPath({ HOME: '/h', XDG_CONFIG_HOME: 'c' })).toBe('/h/.config/shortlink/login.json');
});

test('commands use the saved login, unless a variable or flag overrides it', async () => {
  expect((await run('whoami')).out).toMatch(/name:? +root/);
  expect((await run(`whoami --api ${api.origin}/`)).out).toMatch(/name:? +root/);
  expect((await run('whoami', { SHORTLINK_TOKEN: apiToken })).out).toMatch(/name:? +app/);
  expect((await run(`whoami --token ${apiToken}`)).out).toMatch(/name:? +app/);
});

test('the file is private, also if it replaces one that was not', async () => {
  chmodSync(file, 0o644);
  expect((await run('whoami')).err).toContain('chmod 600');
  await run(`login ${new URL(api.origin).host} --token ${apiToken}`);
  expect([file, dirname(file)].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o700]);
  expect(readdirSync(dirname(file))).toEqual(['login.json']);
});

test('the saved key is not sent to another address, path or gRPC port', async () => {
  const other = await apiWithBodies(session);
  await run(`whoami --api ${other.url}`);
  await run('whoami', { SHORTLINK_API: `${other.url},${api.origin}` });
  for (const line of ['key get a', `key get a --grpc ${new URL(other.url).host}`])
    expect((await run(line)).err).toContain('only to saved addresses');
  await run(`login ${other.url}/a --token key`);
  await run(`whoami --api ${other.url}/b`);
  expect(other.seen.map(({ headers }) => headers['authorization'])).toEqual([
    undefined,
    undefined,
    'Bearer key',
    undefined,
  ]);
});

test('the saved key is not sent to the addresses that nodes advertise', async () => {
  const other = await apiWith({ status: 401 });
  const addresses = { api: new URL(other.url).host };
  const nodes = ['1', '2'].map((id) => ({ id, name: id, addresses }));
  const saved = await apiWithBodies(session, {
    clusterId: 'c',
    self: { nodeId: '1' },
    nodes,
    meta: [],
    shards: [],
    ring: null,
  });
  await run(`login ${saved.url} --token key --grpc ${new URL(saved.url).host}`);
  expect(await run('ping')).toMatchObject({ exitCode: 0, err: '' });
  expect((await run('remove-node 1 --timeout 200ms')).exitCode).toBe(5);
  expect((await run('check-stop 1')).exitCode).not.toBe(0);
  expect((await run('cluster salvage --lost 1')).err).toContain('only to saved addresses');
  expect(other.seen.map(({ headers }) => headers['authorization'])).toEqual([undefined, undefined]);
});

test.each([
  ['login ORIGIN --token wrong', 'was not saved'],
  ['login ORIGIN', 'requires a key'],
  ['login', 'specify the address'],
  ['login slk_secret', 'must be a URL'],
])('`%s` fails, and keeps the earlier login', async (line, message) => {
  const before = readFileSync(file, 'utf8');
  expect((await run(line.replace('ORIGIN', api.origin))).err).toContain(message);
  expect(readFileSync(file, 'utf8')).toBe(before);
});

test('a damaged file is reported without its content, and stops no command that names its address', async () => {
  writeFileSync(file, 'slk_secret');
  expect((await run('whoami')).err).toBe(
    `shortlink: cannot read the saved login in ${file}; run shortlink login or shortlink logout`,
  );
  expect((await run(`whoami --api ${api.origin} --token ${apiToken}`)).exitCode).toBe(0);
});

test('logout deletes the key, and can be repeated', async () => {
  expect((await run('logout', { SHORTLINK_TOKEN: 'a' })).err).toContain('SHORTLINK_TOKEN is set');
  expect(existsSync(file)).toBe(false);
  expect((await run(`whoami --api ${api.origin}`)).err).toMatch(/run shortlink login .* SHORTLINK_TOKEN$/);
  expect(await run('logout')).toMatchObject({ exitCode: 0, out: 'no login is saved' });
});
