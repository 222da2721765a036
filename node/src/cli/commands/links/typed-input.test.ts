// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.org/';
let api: ApiFixture;
const run = async (line: string, ...more: string[]) =>
  runCli([...line.split(' '), ...more], { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
const json = async (line: string, ...more: string[]) =>
  JSON.parse((await run(line, ...more, '--output=json')).out) as Record<string, unknown>;

beforeEach(async () => {
  api = await startApi({ shortUrlBase: 'https://go.example.com/s', eventsKeepMs: 86_400_000 });
  await run('domain add brand.example --alias www.brand.example');
  for (const code of ['sale', 'sale@brand.example', 'a/ü']) await run(`link create ${url} --code ${code}`);
});
afterEach(async () => api.server.close());

test.each([
  ['https://go.example.com/s/sale', 'sale'],
  [' HTTP://GO.example.com/s/sale/?qr#top ', 'sale'],
  ['https://go.example.com/s/a/%C3%BC+', 'a/ü'],
  ['https://www.brand.example/sale', 'sale@brand.example'],
])('%j is the link %s', async (text, code) => {
  expect(await json('link get', text)).toMatchObject({ code });
});

test.each([
  'https://other.example/sale',
  'https://go.example.com/sale',
  'https://go.example.com/s/sale@brand.example',
  'https://brand.example/',
  'https://',
])('%s selects no link', async (text) => {
  expect(await run('link delete', text)).toMatchObject({ exitCode: 3, err: expect.stringContaining(text) });
});

test('the commands that take a code accept a short URL', async () => {
  const short = 'https://brand.example/new';
  for (const line of [`link create ${url} --code`, 'report share', 'link stats', 'link qr', 'link history'])
    expect(await run(line, short), line).toMatchObject({ exitCode: 0 });
  const reads = ['report list', 'events --code', 'link stats --top 1 --output csv --codes', 'link export-clicks'];
  const writes = ['update --title a', 'transfer --to ann', 'block', 'unblock'].map((name) => `link ${name}`);
  for (const line of [...reads, ...writes]) {
    const { out, outBytes } = await run(line, short);
    expect(out + Buffer.from(outBytes).toString(), line).toContain('new@brand.example');
  }
  for (const name of ['delete', 'restore', 'purge'])
    expect(await run(`link ${name}`, short), name).toMatchObject({ exitCode: 0 });
});

test.each([
  ['2040-03-01', '2040-03-01T22:59:00.000Z'],
  ['2040-07-01 9:30', '2040-07-01T07:30:00.000Z'],
  ['2040-07-01T09:30Z', '2040-07-01T09:30:00.000Z'],
  ['2040-07-01 09:30:05 -0400', '2040-07-01T13:30:05.000Z'],
])('in Berlin, the expiry %s is %s', async (text, expiresAt) => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  const link = await json('link update sale --valid-from 2040-03-01 --expires-at', text);
  expect(link).toMatchObject({ validFrom: '2040-02-29T23:00:00.000Z', expiresAt });
});

test.each(['2040-02-30', '01/03/2040', '2040-03-01 24:00', ''])('rejects the expiry %j', async (text) => {
  expect((await run('link update sale --expires-at', text)).err).toContain('--expires-at must be a valid date');
});

test('link list shows the links that the caller can see', async () => {
  const token = `--token=${String((await json('api-key create ann --role member'))['token'])}`;
  await run(`link create ${url} --code own`, token);
  expect(await json('link list', token)).toMatchObject({ links: [{ code: 'own' }] });
  expect((await json('link list --all --limit 3'))['links']).toHaveLength(4);
});
