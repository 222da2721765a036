// SPDX-License-Identifier: Apache-2.0
import { connect } from 'node:net';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { newQueuedScrypt } from '../../adapters/system/queued-scrypt.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { TrustedProxies } from '../../adapters/visitors/trusted-proxies.ts';
import { fallbackRevision } from '../../services/analytics/click-storage/click-series.ts';
import { VisitorClassifier } from '../../services/analytics/visitors/visitors.ts';
import type { NewLink } from '../../services/links/fields/link-fields.ts';
import { isPassword } from '../../services/links/fields/passwords.ts';
import { newLinksService } from '../../services/links/links.ts';
import type { LinksService } from '../../services/links/links.ts';
import { LinkGate } from '../../services/links/visit/link-gate.ts';
import { newRedirectService } from '../../services/links/visit/redirect.ts';
import { FakeShards, fakeDependencies } from '../../services/testing/fake-shards.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { MissLimiter } from './miss-limiter.ts';
import { RedirectServer } from './redirect-server.ts';

const url = 'https://example.org/secret';
const expiredUrl = 'https://example.org/over';
const options = { deadlineMs: Infinity };
const iPhone =
  'Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X) AppleWebKit/605.1.15 Version/17.0 Mobile/15E148 Safari/604.1';
const windows = 'Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:120.0) Gecko/20100101 Firefox/120.0';

let shards: FakeShards;
let links: LinksService;
let server: RedirectServer;
let port: number;
let counted: string[];
let gate: LinkGate;
/** Password checks wait until this promise resolves. */
let hashing: Promise<unknown> | undefined;
/** If true, scrypt is skipped to save time, and every password check fails. */
let isHashFake: boolean;

beforeEach(async () => {
  shards = new FakeShards();
  counted = [];
  isHashFake = false;
  const dependencies = fakeDependencies(shards);
  const { clock, scrypt = newQueuedScrypt() } = dependencies;
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  links = newLinksService(dependencies, { destinations, codeLength: 8 });
  const visitors = new VisitorClassifier({ countryOf: (_, forwarded) => (forwarded === '' ? undefined : 'CH') });
  const proxies = new TrustedProxies(['127.0.0.1']);
  gate = new LinkGate({
    ...dependencies,
    timeoutMs: 1000,
    visitors,
    clientAddress: (...client) => proxies.clientAddress(...client),
    scrypt: async (...input) => {
      await hashing;
      return isHashFake ? new Uint8Array(32) : scrypt(...input);
    },
  });
  server = new RedirectServer({
    resolver: newRedirectService(shards, { consistency: 'linearizable', clock: systemClock, timeoutMs: 1000 }),
    gate,
    misses: new MissLimiter({
      perMinute: 6,
      clientAddress: (...client) => proxies.clientAddress(...client),
      monotonicMs: () => shards.nowMs,
    }),
    clock,
    metrics: noMetrics,
    status: 307,
    maxAgeSeconds: 30,
    maxConnections: 200,
    onVisit: (code, link) => counted.push(link.createRevision === fallbackRevision ? 'fallback' : code),
    onError: (error) => expect.fail(String(error)),
  });
  ({ port } = await server.listen({ host: '127.0.0.1', port: 0 }));
});
afterEach(async () => server.close());

async function send(text: string): Promise<string> {
  const socket = connect({ port, host: '127.0.0.1' }).end(text);
  return Buffer.concat(await socket.toArray()).toString();
}

const head = (line: string, ...fields: string[]): string =>
  [`${line} HTTP/1.1`, 'Host: a', ...fields, '', ''].join('\r\n');
const get = async (target = '/a', ...fields: string[]): Promise<string> => send(head(`GET ${target}`, ...fields));
const post = async (body: string, target = '/a', ...fields: string[]): Promise<string> =>
  send(head(`POST ${target}`, `Content-Length: ${Buffer.byteLength(body)}`, ...fields) + body);
const create = async (link: Partial<NewLink>): Promise<unknown> => links.create({ code: 'a', url, ...link }, options);

/** Returns the response's status code, followed by its Location header if there is one. */
function outcome(response: string): string {
  return [response.slice(9, 12), ...(/^Location: (.*)$/m.exec(response)?.slice(1) ?? [])].join(' ');
}

it('a link redirects to its URL from validFrom until it expires, and to expiredUrl afterwards', async () => {
  await create({ validFromMs: shards.nowMs + 1000, expiresAtMs: shards.nowMs + 2000, expiredUrl });
  shards.nowMs += 999;
  expect(await get()).toBe(await get('/unknown'));
  shards.nowMs += 1;
  expect(await get()).toMatch(/^HTTP\/1.1 302 Found\r\nLocation: \S+secret\r\nCache-Control: private, no-store/);
  shards.nowMs += 1000;
  expect(outcome(await get())).toBe(`302 ${expiredUrl}`);
  expect(counted).toEqual(['a', 'fallback']);
});

it('does not use expiredUrl for a disabled or deleted link', async () => {
  for (const code of ['a', 'b']) await create({ code, expiresAtMs: shards.nowMs + 1, expiredUrl });
  await links.update('a', { disabled: true }, options);
  await links.delete('b', options);
  shards.nowMs += 1;
  expect([outcome(await get('/a')), outcome(await get('/b'))]).toEqual(['410', '410']);
});

it('still redirects to expiredUrl after the expired link is garbage collected', async () => {
  const expiresAtMs = shards.nowMs + 1;
  await create({ expiresAtMs, expiredUrl });
  shards.nowMs += 1;
  const [shard = 0] = shards.map()?.shards.map(({ id }) => id) ?? [];
  const command = { type: 'collectExpired', code: 'a', revision: 1, expiresAtMs } as const;
  expect(await shards.write(shard, [command], options)).toEqual([{ kind: 'collected' }]);
  expect(outcome(await get())).toBe(`302 ${expiredUrl}`);
});

describe('password protection', () => {
  it('redirects with 303 for the correct password, and never reveals the destination otherwise', async () => {
    await create({ password: 'é +&1', forwardQuery: true });
    const rejected = [await get(), await send(head('HEAD /a')), await get('/a?password=%C3%A9+%2B%261')];
    rejected.push(await post(''), await post('password=wrong'), await get('/a).'));
    expect(rejected.map(outcome)).toEqual(['200', '200', '200', '200', '403', '200']);
    expect(rejected.join('')).not.toContain('secret');
    expect(counted).toEqual([]);
    // The submitted password has a trailing space and a decomposed accent that is not percent-encoded.
    expect(outcome(await post('password=e\u0301+%2B%261+', '/a?x=1'))).toBe(`303 ${url}?x=1`);
    expect(counted).toEqual(['a']);
  });

  it('still applies after the URL changes, and ends when the password is removed', async () => {
    await create({ password: 'p' });
    await links.update('a', { url: expiredUrl }, options);
    expect(outcome(await get())).toBe('200');
    await links.update('a', { password: null }, options);
    expect(outcome(await get())).toBe(`307 ${expiredUrl}`);
    expect(outcome(await post('password=p'))).toBe('405');
  });

  it('rate-limits wrong passwords, even in concurrent requests; correct passwords do not count toward the limit', async () => {
    await create({ password: 'p' });
    for (let i = 0; i < 12; i++) expect(outcome(await post('password=p'))).toBe(`303 ${url}`);
    const guesses = await Promise.all(Array.from({ length: 15 }, async (_, i) => outcome(await post(`password=${i}`))));
    expect(guesses.filter((status) => status === '403')).toHaveLength(10);
    expect(await post('password=p')).toMatch(/^HTTP\/1.1 429 .*Retry-After: 6\r/s);
    shards.nowMs += 6001;
    expect(outcome(await post('password=p'))).toBe(`303 ${url}`);
  });

  const from = async (address: string, password: string): Promise<string> =>
    outcome(await post(`password=${password}`, '/a', `X-Forwarded-For: ${address}`));

  it('blocks a network that keeps submitting wrong passwords, but still admits visitors from other networks', async () => {
    await create({ password: 'p' });
    for (let i = 0; i < 120; i++) expect(await from(`192.0.2.${i}`, `${i}`)).toBe(i < 10 ? '403' : '429');
    expect(await from('198.51.100.1', 'p')).toBe(`303 ${url}`);

    const release = Promise.withResolvers<void>();
    hashing = release.promise;
    const decide = vi.spyOn(gate, 'decide');
    const running = from('198.51.100.1', 'p');
    await vi.waitUntil(() => decide.mock.calls.length === 1);
    expect(await from('192.0.2.1', 'p')).toBe('429');
    release.resolve();
    expect(await running).toBe(`303 ${url}`);
  });

  it('limits the total number of wrong passwords for a link across all networks', async () => {
    await create({ password: 'p' });
    isHashFake = true;
    for (let i = 0; i < 102; i++) expect(await from(`10.0.${i}.1`, `${i}`)).toBe(i < 100 ? '403' : '429');
  });

  it('accepts 50 visitors who submit the correct password concurrently', async () => {
    await create({ password: 'p' });
    const passwords = [...Array<string>(50).fill('p'), 'q'];
    const decide = vi.spyOn(gate, 'decide');
    hashing = vi.waitUntil(() => decide.mock.calls.length === passwords.length, { timeout: 20_000, interval: 5 });
    const outcomes = await Promise.all(passwords.map(async (password) => outcome(await post(`password=${password}`))));
    expect(outcomes).toEqual([...Array(50).fill(`303 ${url}`), '403']);
  });

  it('hashes passwords with the documented scrypt parameters', async () => {
    // From Python's hashlib.scrypt(b'p', salt=bytes(16), n=16384, r=8, p=1, dklen=32).
    const hash = `scrypt$14$8$1$${'0'.repeat(32)}$1813daa5a478a7997c574bfdb3a00581a8f73ee8196c00ef5d2950b5977f1465`;
    expect(await isPassword(newQueuedScrypt(), hash, 'p')).toBe(true);
  });
});

describe('maxVisits without confirmVisit', () => {
  it('admits exactly maxVisits of many concurrent visitors, and admits more after the limit is raised', async () => {
    await create({ maxVisits: 3, confirmVisit: false });
    const outcomes = await Promise.all(Array.from({ length: 30 }, async () => outcome(await get())));
    expect(outcomes.toSorted()).toEqual([...Array(3).fill(`302 ${url}`), ...Array(27).fill('410')]);
    await links.update('a', { maxVisits: 4, expiredUrl }, options);
    expect([outcome(await get()), outcome(await get())]).toEqual([`302 ${url}`, `302 ${expiredUrl}`]);
  });

  it('does not reset the visit count when a deleted link is restored', async () => {
    await create({ maxVisits: 1, confirmVisit: false });
    await get();
    await links.delete('a', options);
    await links.restore('a', options);
    expect(outcome(await get())).toBe('410');
  });

  it('does not count previews, bots, prefetches, HEAD requests or wrong passwords as visits', async () => {
    await create({ maxVisits: 1, confirmVisit: false });
    await create({ code: 'b', maxVisits: 1, password: 'p' });
    const fields = ['User-Agent: Slackbot 1.0', 'User-Agent: Googlebot/2.1', 'Purpose: prefetch'];
    fields.push('User-Agent: Mozilla/4.0 (compatible; ms-office; MSOffice 16)');
    const pages = await Promise.all([...fields.map(async (field) => get('/a', field)), send(head('HEAD /a'))]);
    expect([...pages, await post('password=q', '/b')].map(outcome)).toEqual([...Array(5).fill('200'), '403']);
    expect(pages.join('')).not.toContain('secret');
    expect([await post(''), await post('password=p', '/b')].map(outcome)).toEqual([`303 ${url}`, `303 ${url}`]);
    expect([await post(''), await get('/b')].map(outcome)).toEqual(['410', '410']);
  });

  it.each(['curl/8.5.0', 'okhttp/4.12.0', 'Daily%20News/42 CFNetwork/1498.700.2 Darwin/23.6.0'])(
    'admits %s',
    async (agent) => {
      await create({ maxVisits: 1, confirmVisit: false });
      expect([await get('/a', `User-Agent: ${agent}`), await get()].map(outcome)).toEqual([`302 ${url}`, '410']);
    },
  );

  it('returns 503 if the visit cannot be committed', async () => {
    await create({ maxVisits: 1, confirmVisit: false });
    shards.write = async () => Promise.reject(new ServiceError('unavailable', 'no quorum'));
    expect(outcome(await get())).toBe('503');
  });
});

describe('confirmVisit', () => {
  it('a one-time link is not used up until a visitor submits the confirmation form', async () => {
    await create({ maxVisits: 1, forwardQuery: true });
    const agents = [
      windows,
      'Go-http-client/1.1',
      'python-requests/2.32.3',
      '',
      'VLC/3.0.20 LibVLC/3.0.20',
      'Shop/1 CFNetwork/1498.700.2 Darwin/23.6.0',
    ];
    const pages = await Promise.all(agents.map(async (agent) => get('/a', `User-Agent: ${agent}`)));
    for (const page of pages) expect(page).toMatch(/^HTTP\/1.1 200 .*<form method="post">/s);
    expect(pages.join('')).not.toContain('secret');
    expect([await post('', '/a?x=1'), await get()].map(outcome)).toEqual([`303 ${url}?x=1`, '410']);
    expect(counted).toEqual(['a']);
  });

  it('works without maxVisits, and shows no separate confirmation page for a link with a password', async () => {
    await create({ confirmVisit: true });
    await create({ code: 'b', confirmVisit: true, password: 'p' });
    expect([await get(), await post(''), await post('', '/b')].map(outcome)).toEqual(['200', `303 ${url}`, '200']);
    expect(outcome(await post('password=p', '/b'))).toBe(`303 ${url}`);
    await links.update('a', { confirmVisit: false }, options);
    expect(outcome(await get())).toBe(`307 ${url}`);
  });
});

it.each([
  ['ios-de', [`User-Agent: ${iPhone}`, 'Accept-Language: de-AT,en;q=0.8']],
  ['mobile', [`User-Agent: ${iPhone}`, 'Accept-Language: en-US,de;q=0.8']],
  ['pt-br', [`User-Agent: ${windows}`, 'accept-language: en;q=0.5, PT-br']],
  ['secret', [`User-Agent: ${windows}`, 'Accept-Language: pt']],
  ['secret', ['Accept-Language: pt-BR;q=0, *']],
  ['swiss', ['X-Forwarded-For: 192.0.2.1']],
  ['secret', []],
])(
  "redirects according to the first matching rule, or to the link's URL if no rule matches (%s)",
  async (path, fields) => {
    const rules = [
      { devices: ['iOS'], languages: ['de', 'fr'], url: 'https://example.org/ios-de' },
      { devices: ['mobile'], url: 'https://example.org/mobile' },
      { languages: ['pt_BR'], url: 'https://example.org/pt-br' },
      { countries: ['ch'], url: 'https://example.org/swiss' },
    ];
    await create({ rules });
    expect(outcome(await get('/a', ...fields))).toBe(`302 https://example.org/${path}`);
  },
);

it.each([
  ['', '?id=1%202#top'],
  ['?a=1&&a=2&b', '?id=1%202&a=1&a=2&b#top'],
  ['?id=9&%69d=9&x=%0d%0aSet-Cookie:a', '?id=1%202&x=%0d%0aSet-Cookie:a#top'],
  ['?q=é"#/../x', '?id=1%202&q=%C3%A9%22%23/../x#top'],
])('forwards the query "%s"', async (query, expected) => {
  await create({ url: `${url}?id=1%202#top`, forwardQuery: true });
  expect(outcome(await get(`/a${query}`))).toBe(`302 ${url}${expected}`);
});

describe('the rate limit for unknown codes', () => {
  const from = async (address: string, target: string): Promise<string> =>
    outcome(await get(target, `X-Forwarded-For: ${address}`));

  it.each([
    ['192.0.2.1', '198.51.100.9, 192.0.2.200', '192.0.3.1'],
    ['2001:db8:0:100::1', '2001:0DB8:0:1ff:1:2:3:4', '2001:db8::100:0:0:1'],
  ])(
    'blocks the whole network of a client (%s) that exceeds it, until the token bucket refills',
    async (one, near, far) => {
      await create({});
      for (const target of ['/', '/favicon.ico', '/a', '/a.']) await from(one, target);
      for (let i = 0; i < 6; i++) expect(await from(one, `/x${i}`)).toBe('404');
      expect([await from(near, '/x'), await from(near, '/a'), await from(far, '/a')]).toEqual([
        '429',
        '429',
        `307 ${url}`,
      ]);
      shards.nowMs += 10_001;
      expect(await from(one, '/a')).toBe(`307 ${url}`);
    },
  );

  it('is also enforced for pipelined requests', async () => {
    await create({});
    const responses = await send([...'bcdefghia'].map((code) => head(`GET /${code}`)).join(''));
    expect(responses.match(/(?<=^HTTP\/1.1 )\d+/gm)).toEqual([...Array(6).fill('404'), '429', '429', '429']);
    expect(responses).toContain('Retry-After: 10\r');
  });
});
