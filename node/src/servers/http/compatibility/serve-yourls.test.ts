// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { apiToken } from '../../testing/api-fixture.ts';
import { startCompatibleApi } from '../../testing/compatible-api-fixture.ts';

const url = 'https://example.org/?a=1&b=2';
const base = 'https://go.example.com';
const action = 'shorturl';

test('shorturl creates a link, and reports a duplicate with the existing link', async () => {
  const { yourls } = await startCompatibleApi();
  const link = { shorturl: `${base}/a`, title: 'A b', url: { keyword: 'a', url, date: '2030-03-10 12:00:00', ip: '' } };
  expect(await yourls({ action, url, keyword: 'a', title: ' A\n b' })).toMatchObject({
    status: 200,
    body: { status: 'success', statusCode: '200', ...link },
  });
  for (const keyword of ['', 'a'])
    expect(await yourls({ action, url, keyword })).toMatchObject({
      status: 400,
      body: { status: 'fail', code: 'error:url', ...link },
    });
  expect((await yourls({ action, url, keyword: 'b', title: 'é'.repeat(600) })).status).toBe(200);
});

test('errors have the statuses and codes of YOURLS, and name their cause', async () => {
  const { yourls, seed } = await startCompatibleApi();
  await seed('taken');
  for (const [fields, status, code, cause] of [
    [{ action }, 400, 'nourl', 'url is required'],
    [{ action, url: 'example' }, 400, 'nourl', 'absolute URL'],
    [{ action, url: `${base}/taken` }, 400, 'noloop', 'itself'],
    [{ action, url, keyword: 'taken' }, 400, 'keyword', 'in use'],
    [{ action, url, keyword: '? ?' }, 400, 'keyword', 'U+003F'],
    [{ action: 'constructor' }, 400, 'request', 'db-stats'],
    [{ action, url: 'tel:123' }, 400, 'nourl', 'links.schemes'],
    [{ action: 'expand', shorturl: 'missing' }, 404, 'notfound', 'not found'],
    [{ action: 'url-stats', shorturl: 'https://other.example/taken' }, 404, 'notfound', 'not found'],
    [{ signature: 'wrong' }, 403, 'auth', 'API key'],
    [{ action, url, timestamp: '1900000000' }, 403, 'auth', 'time-limited'],
  ] as const) {
    const body = {
      code: `error:${code}`,
      errorCode: String(status),
      message: expect.stringContaining(cause) as string,
    };
    expect.soft(await yourls(fields)).toMatchObject({ status, body });
  }
  expect(await yourls({ action, url, format: 'jsonp', callback: 'f' })).toMatchObject({
    status: 400,
    body: 'Error: JSONP is not supported; use format=json',
  });
  expect((await yourls({ action: 'db-stats' })).body).toMatchObject({ 'db-stats': { total_links: 1 } });
});

test('forms and multipart bodies carry the key as the signature or the password', async () => {
  const { send } = await startCompatibleApi();
  const post = async (body: URLSearchParams | FormData | string, query = '') =>
    send(`//yourls-api.php${query}`, { method: 'POST', body });
  const fields = { action, url, format: 'simple' };
  const multipart = new FormData();
  for (const [name, value] of Object.entries({ ...fields, keyword: 'a', signature: apiToken }))
    multipart.set(name, value);
  expect((await post(multipart)).body).toBe(`${base}/a`);
  expect((await post(new URLSearchParams({ ...fields, keyword: 'b', username: 'x', password: apiToken }))).body).toBe(
    `${base}/b`,
  );
  expect((await post(new URLSearchParams({ ...fields, keyword: 'c' }), `?signature=${apiToken}`)).body).toBe(
    `${base}/c`,
  );
  expect((await post('', `?signature=${apiToken}&action=version`)).body).toMatch(/<version>1\.10\.0<\/version>/);
  expect((await post(new URLSearchParams(fields))).status).toBe(403);
});

test('an error in the encoding of a query or form has the requested format', async () => {
  const { send } = await startCompatibleApi();
  const body = 'title=caf%E9&format=json';
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  const expected = { status: 400, body: { code: 'error:request' } };
  expect.soft(await send(`/yourls-api.php?${body}`)).toMatchObject(expected);
  expect(await send('/yourls-api.php', { method: 'POST', headers, body })).toMatchObject(expected);
});

test('accepts the unquoted part names that .NET sends', async () => {
  const { send } = await startCompatibleApi();
  const parts = Object.entries({ signature: apiToken, action: 'version' }).map(
    ([name, value]) =>
      `--b\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Disposition: form-data; name=${name}\r\n\r\n${value}\r\n`,
  );
  const headers = { 'content-type': 'multipart/form-data; boundary="b"' };
  expect((await send('/yourls-api.php', { method: 'POST', headers, body: `${parts.join('')}--b--\r\n` })).status).toBe(
    200,
  );
});

test.each([
  ['multipart/form-data; boundary=b', '--b\r\nContent-Disposition: form-data; name="url"\r\n\r\nhttps://cut', 400],
  ['application/x-www-form-urlencoded', 'title=caf%E9', 400],
  ['application/x-www-form-urlencoded', 'a&'.repeat(101), 413],
])('rejects an unusable body of %s', async (type, body, status) => {
  const { send } = await startCompatibleApi();
  expect((await send('/yourls-api.php', { method: 'POST', headers: { 'content-type': type }, body })).status).toBe(
    status,
  );
});

test('expand and url-stats take a code or a short URL of any domain, and XML keeps text as text', async () => {
  const { yourls, seed, admin } = await startCompatibleApi();
  await admin('PUT', 'domains/brand.example', { aliases: ['www.brand.example'] });
  await seed('a/b', 3, { url, title: '</title>\uFFFF' });
  await seed('a/b@brand.example', 5);
  for (const [shorturl, clicks] of [
    ['a/b', 3],
    ['http://GO.example.com/a/%62?x', 3],
    ['https://www.brand.example/a/b', 5],
  ] as const)
    expect((await yourls({ action: 'url-stats', shorturl })).body).toMatchObject({
      message: 'success',
      link: { clicks },
    });
  expect((await yourls({ action: 'expand', shorturl: 'a/b', format: 'simple' })).body).toBe(url);
  expect((await yourls({ action: 'expand', shorturl: 'a/b', format: '' })).body).toBe(url);
  expect((await yourls({ action: 'expand', shorturl: 'a/b', format: 'xml' })).body).toContain(
    '<longurl>https://example.org/?a=1&amp;b=2</longurl><title>&lt;/title&gt;\uFFFD</title>',
  );
});

test('stats lists links in each order, with the totals', async () => {
  const { yourls, seed } = await startCompatibleApi();
  for (const [code, clicks] of Object.entries({ a: 2, b: 7, c: 1, d: 3 })) await seed(code, clicks);
  const clicksOf = async (filter: string, start = '0', limit = '2') => {
    const { body } = await yourls({ action: 'stats', filter, start, limit });
    return Object.values((body as { links: Record<string, { clicks: number }> }).links).map(({ clicks }) => clicks);
  };
  expect(await clicksOf('top')).toEqual([7, 3]);
  expect(await clicksOf('bottom', '1')).toEqual([2, 3]);
  expect(await clicksOf('last', '1')).toEqual([1, 7]);
  expect(new Set(await clicksOf('rand', '0', '9'))).toEqual(new Set([1, 2, 3, 7]));
  expect((await yourls({ action: 'stats' })).body).toEqual({
    stats: { total_links: 4, total_clicks: 13 },
    message: 'success',
    statusCode: '200',
  });
});
