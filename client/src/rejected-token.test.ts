// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { connect, renewedToken } from './index.ts';
import type { ConnectOptions, Shortlink, SignedToken } from './index.ts';

const [first, second] = ['http://first.invalid', 'http://second.invalid'];
const page = JSON.stringify({ messages: [{ value: 1 }], position: 'p', isAtEnd: true, isJson: true });
const calls: Record<string, (shortlink: Shortlink) => Promise<unknown>> = {
  get: async (shortlink) => shortlink.keys.get('a'),
  watch: async (shortlink) => {
    const watching = shortlink.watch({ keys: ['a'] });
    try {
      return await watching.next();
    } finally {
      await watching.return(undefined);
    }
  },
  follow: async (shortlink) => shortlink.stream('a').follow().next(),
};

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/**
 * Stubs two nodes and a token backend. `statusFor` determines the status of each node's response. The backend issues
 * the tokens 1, 2, 3 and so on.
 */
function start(statusFor: (token: string, node: string) => number, options: Partial<ConnectOptions> = {}) {
  const sent: string[] = [];
  vi.stubGlobal('fetch', async (url: string, { headers }: RequestInit) => {
    const { origin, pathname } = new URL(url);
    const token = new Headers(headers).get('authorization')?.replace('Bearer ', '') ?? '';
    sent.push(token);
    const body = pathname === '/api/v1/watch' ? 'event: mark\nid: 1\ndata: {}\n\n' : page;
    return new Response(body, { status: statusFor(token, origin) });
  });
  let issued = 0;
  const getToken = vi.fn<() => Promise<SignedToken>>(async () => ({
    id: '',
    token: `${++issued}`,
    expiresAt: '',
    ttlSeconds: 900,
  }));
  const nodes = [first, second];
  return { sent, getToken, shortlink: connect({ nodes, live: nodes, token: renewedToken(getToken), ...options }) };
}

/**
 * Advances the fake clock by a minute. Returns `done` if the call succeeded, the error's status if it failed, or
 * `waits` if it is still pending.
 */
async function outcomeOf(call: Promise<unknown>): Promise<unknown> {
  let outcome: unknown = 'waits';
  call.then(
    () => (outcome = 'done'),
    (error: { readonly status?: number }) => (outcome = error.status),
  );
  await vi.advanceTimersByTimeAsync(60_000);
  return outcome;
}

for (const [name, call] of Object.entries(calls)) {
  it(`${name}: if concurrent calls use the same rejected token, the token is renewed only once`, async () => {
    const { shortlink, getToken } = start((token) => (token === '1' ? 401 : 200));
    expect(await outcomeOf(Promise.all([call(shortlink), call(shortlink)]))).toBe('done');
    expect(getToken).toHaveBeenCalledTimes(2);
  });

  it(`${name}: fails over from a node that has not loaded its tokens yet`, async () => {
    const { shortlink } = start((_, node) => (node === first ? 401 : 200), { token: () => 'same' });
    expect(await outcomeOf(call(shortlink))).toBe('done');
  });

  it(`${name}: fails after five renewed tokens are rejected`, async () => {
    const { shortlink, sent } = start(() => 401);
    expect(await outcomeOf(call(shortlink))).toBe(401);
    expect(sent).toEqual(['1', '2', '3', '4', '5', '6']);
  });

  it(`${name}: fails if a rejected token cannot be renewed`, async () => {
    const { shortlink, getToken } = start(() => {
      getToken.mockRejectedValue(new Error('signed out'));
      return 401;
    });
    expect(await outcomeOf(call(shortlink))).toBe(401);
  });

  it(`${name}: does not retry if the status is 403, or if a fixed token is rejected with 401`, async () => {
    const forbidden = start(() => 403);
    expect([await outcomeOf(call(forbidden.shortlink)), forbidden.sent]).toEqual([403, ['1']]);
    const fixed = start(() => 401, { token: 'fixed' });
    expect([await outcomeOf(call(fixed.shortlink)), fixed.sent]).toEqual([401, ['fixed']]);
  });
}

it('a watch resets its count of rejected tokens when a connection delivers events', async () => {
  const { shortlink, sent } = start(() => (sent.length % 2 === 1 ? 401 : 200));
  const watching = shortlink.watch({ keys: ['a'] });
  for (let round = 0; round < 10; round++) expect(await outcomeOf(watching.next())).toBe('done');
  await watching.return(undefined);
});
