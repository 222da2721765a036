// SPDX-License-Identifier: Apache-2.0
// The statuses and bodies in the tables are those that YOURLS 1.10.2 returns for the same requests.
import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import { apiToken } from '../../testing/api-fixture.ts';
import { startCompatibleApi } from '../../testing/compatible-api-fixture.ts';
import { parseSignatures } from './yourls-signatures.ts';

const base = 'https://go.example.com';
const shorten = 'action=shorturl&url=https://example.org';

test('accepts the parameters that YOURLS accepts, and returns its results', async () => {
  const { send, seed } = await startCompatibleApi();
  await seed('taken');
  const generated: unknown = expect.stringMatching(/\.com\/(?!0$)\w+$/);
  for (const [query, status, body] of [
    [`${shorten}/1&keyword=0&format=simple`, 200, generated],
    [`${shorten}/2&keyword=0&format=simple`, 200, generated],
    [`${shorten}/3&keyword=a&format=JSON`, 200, `${base}/a`],
    [`${shorten}/4&keyword=b&format=txt`, 200, `${base}/b`],
    [`${shorten}/5&keyword=taken&format=simple`, 400, ''],
    [`${shorten}/6&keyword=my+post!`, 200, { shorturl: `${base}/mypost` }],
    [`${shorten}/7&keyword=%3F%3F`, 400, { code: 'error:keyword' }],
    [`${shorten}/8&keyword=e&title=100%`, 200, { shorturl: `${base}/e` }],
    [`${shorten}/taken&format=simple`, 400, `${base}/taken`],
    [`${shorten}/taken&keyword=taken`, 400, { code: 'error:url', shorturl: `${base}/taken` }],
    ['action=shorturl&format=simple', 400, ''],
    [`action=shorturl&url=${base}/taken`, 400, { code: 'error:noloop' }],
    ['action=shorturl&url=http://https://example.org/z&keyword=z', 200, {}],
    ['action=expand&shorturl=z&format=XML', 200, 'https://example.org/z'],
    ['action=expand&shorturl=no&format=simple', 404, 'not found'],
    ['action=stats&limit=ten', 200, { stats: {} }],
    ['action=stats&limit=-1', 200, { stats: {} }],
    ['action=stats&limit=1.9', 200, { links: { link_1: {} } }],
    ['action=stats&limit=1&start=x&filter=other', 200, { links: { link_1: {} } }],
  ] as const) {
    const response = await send(`/yourls-api.php?signature=${apiToken}&format=json&${query}`);
    expect.soft(response, query).toMatchObject({ status, body });
  }
  for (const [type, body] of Object.entries({ 'application/json': '{}', 'text/plain': 'action=x' })) {
    const request = { method: 'POST', headers: { 'content-type': type }, body };
    expect((await send(`/yourls-api.php?signature=${apiToken}&action=version`, request)).status).toBe(200);
  }
});

test('verifies time-limited signatures as YOURLS does', async () => {
  const { api, yourls } = await startCompatibleApi({ yourlsSignatures: { value: ['other', apiToken] } });
  const now = api.shards.nowMs / 1000;
  const signed = (time: number, algorithm = 'md5') => ({
    timestamp: String(time),
    signature: hash(algorithm, `${time}${apiToken}`),
  });
  for (const [fields, status] of [
    [signed(now), 200],
    [{ ...signed(now), signature: hash('md5', `${apiToken}${now}`) }, 200],
    [{ ...signed(now), signature: apiToken }, 403],
    [{ ...signed(now, 'sha1'), hash: 'sha1' }, 200],
    [{ ...signed(now, 'sha512'), hash: 'sha512' }, 200],
    [signed(now + 0.25), 200],
    [signed(now * 1000), 403],
    [signed(now - 43_100), 200],
    [signed(now + 43_100), 200],
    [signed(now - 43_300), 403],
  ] as const)
    expect.soft((await yourls({ action: 'version', ...fields })).status, JSON.stringify(fields)).toBe(status);
});

test('a time-limited signature needs a listed key that is also valid, and has its permissions', async () => {
  const value = ['not-a-token'];
  const { api, yourls, newKey } = await startCompatibleApi({ yourlsSignatures: { value } });
  const timestamp = String(api.shards.nowMs / 1000);
  const statusOf = async (key: string, action = 'version') =>
    (await yourls({ action, url: 'https://example.org/', timestamp }, hash('md5', timestamp + key))).status;
  const viewer = await newKey({ role: 'viewer' });
  expect(await statusOf('not-a-token')).toBe(403);
  expect(await statusOf(viewer)).toBe(403);
  value.push(viewer);
  expect(await statusOf(viewer)).toBe(200);
  expect(await statusOf(viewer, 'shorturl')).toBe(403);
  expect((await yourls({ action: 'version', timestamp }, 'é'.repeat(32))).status).toBe(403);
});

test('the signatures file may have comments and any line endings, and its errors quote no key', () => {
  expect(parseSignatures('# blogs\r\n abc # first\r\n\rdef\t\n')).toEqual(['abc', 'def']);
  expect(() => parseSignatures('abc\n"secret"')).toThrow(/^line 2 (?!.*secret)/);
  expect(() => parseSignatures('a\n'.repeat(101))).toThrow('the limit is 100');
});
