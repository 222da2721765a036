// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { connect } from './index.ts';
import type { ConnectOptions, Shortlink } from './index.ts';

const [silent, stalling, slow, up] = [
  'http://silent.invalid',
  'http://stalling.invalid',
  'http://slow.invalid',
  'http://up.invalid',
];
const page = JSON.stringify({ messages: [{ value: 1 }], position: 'p', isAtEnd: true, isJson: true });
const calls: Record<string, (shortlink: Shortlink) => Promise<unknown>> = {
  get: async (shortlink) => shortlink.keys.get('a'),
  read: async (shortlink) => Array.fromAsync(shortlink.stream('a').read()),
  append: async (shortlink) => shortlink.stream('a').append(1),
};
let requests: string[];

beforeEach(() => {
  requests = [];
  vi.useFakeTimers();
  vi.stubGlobal('fetch', async (url: string, { signal }: { readonly signal: AbortSignal }) => {
    const { origin, pathname } = new URL(url);
    requests.push(origin);
    if (origin === up) return new Response(pathname === '/api/v1/watch' ? 'event: mark\nid: 1\ndata: {}\n\n' : page);
    if (origin === silent)
      await new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
    const start = (body: ReadableStreamDefaultController): void => {
      signal.addEventListener('abort', () => body.error(signal.reason));
      if (origin !== slow) return;
      setTimeout(() => body.enqueue(Buffer.from(page.slice(0, 9))), 3000);
      setTimeout(() => body.enqueue(Buffer.from(page.slice(9))), 6000);
      setTimeout(() => body.close(), 9000);
    };
    return new Response(new ReadableStream({ start }));
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

function connectTo(first: string, options: Partial<ConnectOptions> = {}): Shortlink {
  return connect({ nodes: [first, up], live: [first, up], ...options });
}

/** Advances the fake clock and returns the state of the call. */
async function after(ms: number, call: Promise<unknown>): Promise<string> {
  let outcome = 'waits';
  call.then(
    () => (outcome = 'done'),
    (error: Error) => (outcome = error.name),
  );
  await vi.advanceTimersByTimeAsync(ms);
  return outcome;
}

for (const [name, call] of Object.entries(calls)) {
  it.each([silent, stalling])(
    `${name}: with the default timeout, a call fails over if its node hangs (%s)`,
    async (node) => {
      const shortlink = connectTo(node);
      expect(await after(10_000, call(shortlink))).toBe('done');
      expect(await after(0, call(shortlink))).toBe('done');
      expect(requests).toEqual([node, up, up]);
    },
  );

  it.each([silent, stalling])(
    `${name}: after a call to a hanging node times out, the next call uses another node (%s)`,
    async (node) => {
      const shortlink = connectTo(node, { timeoutMs: 1000 });
      expect(await after(1000, call(shortlink))).toBe('TimeoutError');
      expect(await after(0, call(shortlink))).toBe('done');
    },
  );

  it(`${name}: a call continues when the wall clock jumps forward`, async () => {
    const called = call(connectTo(silent));
    expect(await after(1000, called)).toBe('waits');
    vi.setSystemTime(Date.now() + 3_600_000);
    expect(await after(9000, called)).toBe('done');
  });

  it(`${name}: a call times out at its deadline even if the wall clock jumps back`, async () => {
    const called = call(connectTo(silent, { timeoutMs: 1000 }));
    expect(await after(500, called)).toBe('waits');
    vi.setSystemTime(Date.now() - 3_600_000);
    expect(await after(500, called)).toBe('TimeoutError');
  });

  it(`${name}: a call times out at its deadline if the token request hangs`, async () => {
    const shortlink = connectTo(up, { timeoutMs: 1000, token: async () => new Promise(() => {}) });
    expect(await after(1000, call(shortlink))).toBe('TimeoutError');
  });
}

it('a call does not time out while its response is still arriving', async () => {
  expect(await after(9000, connectTo(slow).stream('a').read().next())).toBe('done');
  expect(requests).toEqual([slow]);
});

it('if the caller aborts a read while a node hangs, the next call uses another node', async () => {
  const shortlink = connectTo(silent);
  const stop = new AbortController();
  setTimeout(() => stop.abort(), 1000);
  expect(await after(1000, shortlink.stream('a').read({ signal: stop.signal }).next())).toBe('done');
  expect(await after(0, shortlink.stream('a').read().next())).toBe('done');
});

it("if a call's deadline timer fires slightly early, the call does not start another attempt", async () => {
  vi.spyOn(Math, 'random').mockReturnValueOnce(0);
  const call = connectTo(silent, { timeoutMs: 1000 }).keys.get('a');
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() - 1);
  expect(await after(1001, call)).toBe('TimeoutError');
  expect(requests).toEqual([silent]);
});

it('a watch connects first to the node that most recently responded', async () => {
  const shortlink = connectTo(silent);
  await after(10_000, shortlink.keys.get('a'));
  const watching = shortlink.watch({ keys: ['a'] });
  expect(await after(0, watching.next())).toBe('done');
  await watching.return(undefined);
});

it('if a call times out during a retry, it reports the error of the previous attempt', async () => {
  const hanging = fetch;
  vi.stubGlobal('fetch', vi.fn<typeof fetch>(hanging).mockResolvedValueOnce(new Response('', { status: 503 })));
  const shortlink = connect({ nodes: [silent], timeoutMs: 1000 });
  expect(await after(1000, shortlink.keys.get('a'))).toBe('ShortlinkError');
});
