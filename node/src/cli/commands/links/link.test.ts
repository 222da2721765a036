// SPDX-License-Identifier: Apache-2.0
import { describe, expect, onTestFinished, test } from 'vitest';
import { apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';
import { apiWith } from '../../testing/test-api.ts';

const link = { code: 'abc', url: 'https://example.com/', revision: 7 };

describe('link create', () => {
  test('sends the given fields and prints the link', async () => {
    const api = await apiWith({ status: 201, body: link });
    const result = await runCli(['link', 'create', link.url, '--code', 'abc', '--creator-id', 'me', '--api', api.url]);
    expect(result).toMatchObject({ exitCode: 0, err: '' });
    expect(result.out).toMatch(/^code +abc$/m);
    expect(api.seen[0]).toMatchObject({ method: 'POST', url: '/api/v1/links' });
    expect(api.seen[0]?.body).toEqual({ url: link.url, code: 'abc', creatorId: 'me' });
  });

  test.each([
    ['https://go.example/s/', 'docs/café', 'https://go.example/s/docs/caf%C3%A9'],
    [':7400', 'abc', undefined],
  ])('prints the short URL if the node knows its address (%s)', async (shortUrlBase, code, shortUrl) => {
    const api = await startApi({ shortUrlBase });
    onTestFinished(async () => api.server.close());
    const env = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: apiToken };
    const create = ['link', 'create', link.url, '--code', code, '--idempotency-key', 'once'];
    const printed = JSON.parse((await runCli([...create, '--output', 'json'], env)).out) as Record<string, unknown>;
    expect([printed['code'], printed['shortUrl']]).toEqual([code, shortUrl]);
    expect(/^shortUrl +(.*)$/m.exec((await runCli(create, env)).out)?.[1]).toBe(shortUrl);
  });

  test('retries with the same idempotency key after a broken connection or a 503', async () => {
    const api = await apiWith('drop', { status: 503, body: { title: 'busy' } }, { status: 201, body: link });
    const result = await runCli(['link', 'create', link.url, '--api', api.url, '--output', 'json']);
    expect(JSON.parse(result.out)).toEqual(link);
    const keys = api.seen.map((one) => one.headers['idempotency-key']);
    expect(keys).toHaveLength(3);
    expect(new Set(keys).size).toBe(1);
  });

  const committed = { status: 503, body: { committed: true, detail: 'the write is committed' } };
  const hintOffer = { status: 412, headers: { 'x-shortlink-near': '0123abcd' } };

  test.each([[[committed]], [[hintOffer, committed]]])(
    'if creating a link fails, prints the flags that make a retry safe (case %#)',
    async (replies) => {
      const api = await apiWith(...replies);
      const argv = ['link', 'create', link.url, '--ack', 'all', '--api', api.url];
      const { exitCode, err } = await runCli(argv);
      expect(exitCode).toBe(5);
      const again = await runCli([...argv, ...(/add: (.*)/.exec(err)?.[1]?.split(' ') ?? [])]);
      expect(again.err).toBe('shortlink: the write is committed');
      const [first, second] = api.seen.slice(-2).map(({ headers }) => headers);
      expect(second?.['idempotency-key']).toBe(first?.['idempotency-key']);
      expect(second?.['x-shortlink-near']).toBe(replies.length === 1 ? undefined : '0123abcd');
    },
  );

  test('tries the next node if a node is down', async () => {
    const down = await apiWith('drop');
    down.close();
    const api = await apiWith({ status: 201, body: link });
    expect(await runCli(['link', 'create', link.url, '--api', `${down.url},${api.url}`])).toMatchObject({
      exitCode: 0,
    });
  });

  test(
    'retries on the next node with the same idempotency key if the first node hangs',
    { tags: ['slow'] },
    async () => {
      const hung = await apiWith('hang');
      const api = await apiWith({ status: 201, body: link });
      const argv = ['link', 'create', link.url, '--api', `${hung.url},${api.url}`, '--timeout', '1h'];
      expect(await runCli(argv)).toMatchObject({ exitCode: 0, err: '' });
      const keys = [hung, api].map(({ seen }) => seen.map((one) => one.headers['idempotency-key']));
      expect(keys[0]).toEqual(keys[1]);
    },
  );

  test('waits for a slow node while the others are unavailable', { tags: ['slow'] }, async () => {
    const busy = await apiWith({ status: 201, body: link, afterMs: 4000 });
    const other = await apiWith({ status: 503, body: { title: 'no leader' } });
    const argv = ['link', 'create', link.url, '--api', `${busy.url},${other.url}`, '--timeout', '1h'];
    expect(await runCli(argv)).toMatchObject({ exitCode: 0, err: '' });
    expect(busy.seen).toHaveLength(1);
  });

  test("reports a timeout with the node's address if the only node hangs", async () => {
    const hung = await apiWith('hang');
    const result = await runCli(['link', 'get', 'a', '--api', hung.url, '--timeout', '50ms']);
    expect(result).toMatchObject({ exitCode: 5, out: '' });
    expect(result.err).toBe(`shortlink: cannot reach the cluster: ${hung.url}: request timed out`);
  });

  test('sends the token from the environment, unless a flag overrides it', async () => {
    const api = await apiWith({ status: 201, body: link });
    const env = { SHORTLINK_API: api.url, SHORTLINK_TOKEN: 'secret' };
    await runCli(['link', 'create', link.url], env);
    await runCli(['link', 'create', link.url, '--token', 'other'], env);
    expect(api.seen.map((one) => one.headers['authorization'])).toEqual(['Bearer secret', 'Bearer other']);
  });

  test.each(['two words', 'a\tb', 'gehüim'])(
    'sends the unusual token %j unchanged, because a proxy may require it',
    async (token) => {
      const api = await apiWith({ status: 201, body: link });
      const result = await runCli(['link', 'create', link.url], { SHORTLINK_API: api.url, SHORTLINK_TOKEN: token });
      expect(result).toMatchObject({ exitCode: 0, err: '' });
      expect(api.seen[0]?.headers['authorization']).toBe(`Bearer ${token}`);
    },
  );
});

test('read commands send the consistency level that --consistency specifies', async () => {
  const api = await apiWith({ status: 200, body: { ...link, links: [link] } });
  await runCli(['link', 'get', 'abc', '--api', api.url]);
  await runCli(['link', 'get', 'abc', '--consistency', 'stale', '--api', api.url]);
  await runCli(['link', 'list', '--creator-id', 'me', '--consistency', 'lease', '--api', api.url]);
  const chosen = api.seen.map(({ headers }) => headers['x-shortlink-consistency']);
  expect(chosen).toEqual([undefined, 'stale', 'lease', 'lease']);
});

test('stale reads report their age on stderr, even for a missing link', async () => {
  const missing = { status: 404, body: { title: 'No' }, headers: { age: '40' } };
  const pages = [
    { status: 200, body: { links: [link], cursor: 'c1' }, headers: { age: '7200' } },
    { status: 200, body: { links: [], cursor: null }, headers: { age: '1' } },
  ];
  const api = await apiWith({ status: 200, body: link, headers: { age: '3600' } }, missing, ...pages);
  const stale = ['--consistency', 'stale', '--api', api.url];
  const got = await runCli(['link', 'get', 'abc', '--output', 'json', ...stale]);
  expect(JSON.parse(got.out)).toEqual(link);
  expect(got.err).toMatch(/^shortlink: changes from the last 36\d\d s may be missing$/);
  expect((await runCli(['link', 'get', 'abc', ...stale])).err).toMatch(
    /^shortlink: changes from the last \d+ s .*\nshortlink: No$/,
  );
  // The command reports the maximum age across all pages.
  const listed = await runCli(['link', 'list', '--creator-id', 'me', '--all', ...stale]);
  expect(listed.err).toMatch(/changes from the last 72\d\d s may be missing$/);
});

test('strips Windows line endings from codes, flags and variables', async () => {
  const api = await apiWith({ status: 200, body: link });
  await runCli(['link', 'get', 'abc\r', '--output', 'json\r'], { SHORTLINK_API: `${api.url}\r` });
  expect(api.seen[0]).toMatchObject({ url: '/api/v1/links/abc' });
});

test('a creator ID is used verbatim, including a byte-order mark and line ending', async () => {
  const api = await apiWith({ status: 200, body: { ...link, links: [link] } });
  const creatorId = '\uFEFFme\r';
  await runCli(['link', 'create', link.url, '--creator-id', creatorId, '--api', api.url]);
  await runCli(['link', 'list', '--creator-id', creatorId, '--api', api.url]);
  expect(api.seen[0]?.body).toMatchObject({ creatorId });
  expect(api.seen[1]?.url).toBe('/api/v1/links?creatorId=%EF%BB%BFme%0D&limit=100');
});

test.each([
  ['date --rfc-3339=seconds', '2031-01-31 00:00:00+01:00', '2031-01-31T00:00:00+01:00'],
  ['date -Ins', '2031-01-31T00:00:00,5+01:00', '2031-01-31T00:00:00.5+01:00'],
])('accepts an expiry time in the output format of %s', async (_, text, expiresAt) => {
  const api = await apiWith({ status: 201, body: link });
  const at = ['--expires-at', text];
  await runCli(['link', 'create', link.url, '--api', api.url, ...at]);
  await runCli(['link', 'update', 'abc', '--api', api.url, ...at]);
  for (const { body } of api.seen) expect(body).toMatchObject({ expiresAt });
});

describe('exit codes', () => {
  test.each([
    [404, 3],
    [410, 3],
    [409, 4],
    [412, 4],
    [422, 2],
    [401, 1],
    [500, 1],
    [429, 5],
  ])('HTTP status %i maps to exit code %i, and the problem details are printed', async (status, exitCode) => {
    const api = await apiWith({ status, body: { title: 'No', detail: 'because', field: 'url' } });
    const result = await runCli(['link', 'get', 'abc', '--api', api.url]);
    expect(result).toMatchObject({ exitCode, out: '', err: 'shortlink: No: because (url)' });
  });

  test('exits with 5 and prints the last error if the cluster stays unavailable', { tags: ['slow'] }, async () => {
    const api = await apiWith({ status: 503, body: { title: 'No leader' } });
    const result = await runCli(['link', 'get', 'abc', '--api', api.url, '--timeout', '2000']);
    expect(result.exitCode).toBe(5);
    expect(result.err).toContain('No leader');
  });

  test('exits with 5 without waiting for the deadline if the cluster refuses connections', async () => {
    const down = await apiWith('drop');
    down.close();
    const result = await runCli(['link', 'get', 'abc', '--api', down.url, '--timeout', '1h']);
    expect(result.exitCode).toBe(5);
    expect(result.err).toContain('ECONNREFUSED');
  });
});

test('escapes special URL characters in codes', async () => {
  const api = await apiWith({ status: 200, body: link });
  for (const code of ['a/b', 'a?b#c', 'ü']) await runCli(['link', 'get', code, '--api', api.url]);
  const paths = api.seen.map((one) => one.url.slice('/api/v1/links/'.length));
  expect(paths).toEqual(['a/b', 'a%3Fb%23c', '%C3%BC']);
  expect(await runCli(['link', 'get', '..', '--api', api.url])).toMatchObject({ exitCode: 3 });
  expect(api.seen).toHaveLength(3);
});

test('link update sends --no-expiry as a null expiry time, and --if-revision as an If-Match header', async () => {
  const api = await apiWith({ status: 200, body: link });
  await runCli(['link', 'update', 'abc', '--no-expiry', '--disabled', 'true', '--if-revision', '7', '--api', api.url]);
  expect(api.seen[0]?.body).toEqual({ expiresAt: null, disabled: true });
  expect(api.seen[0]?.headers['if-match']).toBe('"7"');
});

test('link list --all follows the cursors', async () => {
  const api = await apiWith(
    { status: 200, body: { links: [link], cursor: 'c1' } },
    { status: 200, body: { links: [{ ...link, code: 'def' }], cursor: null } },
    { status: 403, body: { title: 'The grant does not cover expired links' } },
  );
  const result = await runCli(['link', 'list', '--creator-id', 'me', '--all', '--limit', '1', '--api', api.url]);
  expect(result.out.split('\n').map((line) => line.split(' ')[0])).toEqual(['CODE', 'abc', 'def']);
  expect(api.seen.map((one) => one.url)).toEqual([
    '/api/v1/links?creatorId=me&limit=1',
    '/api/v1/links?creatorId=me&limit=1&cursor=c1',
    '/api/v1/links:trash?creatorId=me&limit=1&reason=expired',
  ]);
});
