// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { connect } from './index.ts';
import type { Changes } from './index.ts';

const [one, two] = ['http://one.invalid', 'http://two.invalid'];
const change = (id: string): string => `event: change\nid: ${id}\ndata: {"id":"${id}"}\n\n`;
const mark = (id: string): string => `event: mark\nid: ${id}\ndata: {}\n\n`;
const part = (ids: readonly string[], id?: string) => ({
  isReset: false,
  changes: ids.map((key) => ({ id: key })),
  mark: id,
});

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/**
 * Starts a watch on stub nodes. The nodes first return `responses`, and then return an event stream. The test writes to
 * that stream with `send`.
 */
async function watching(nodes: readonly string[], ...responses: Response[]) {
  const requests: { node: string; from: string | null }[] = [];
  let body: ReadableStreamDefaultController<Uint8Array> | undefined;
  vi.stubGlobal('fetch', async (url: string, { headers, signal }: RequestInit) => {
    requests.push({ node: new URL(url).origin, from: new Headers(headers).get('last-event-id') });
    const start = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
      body = controller;
      signal?.addEventListener('abort', () => controller.error(signal.reason));
    };
    return responses.shift() ?? new Response(new ReadableStream({ start }));
  });
  const stop = new AbortController();
  const received: Changes[] = [];
  const ended = (async () => {
    for await (const changes of connect({ nodes, live: nodes }).watch({ keys: ['a'], signal: stop.signal }))
      received.push(changes);
  })();
  await vi.advanceTimersByTimeAsync(0);
  const send = async (text: string): Promise<void> => {
    body?.enqueue(new TextEncoder().encode(text));
    await vi.advanceTimersByTimeAsync(0);
  };
  const end = async (): Promise<void> => {
    stop.abort();
    await ended;
  };
  onTestFinished(end);
  return {
    requests,
    received,
    send,
    end,
    close: () => body?.close(),
    fail: () => body?.error(new TypeError('terminated')),
  };
}

it('if no bookmark follows a change, a watch delivers the change after a delay and keeps its connection open', async () => {
  const watch = await watching([one]);
  await watch.send(change('a'));
  await vi.advanceTimersByTimeAsync(1000);
  expect(watch.received).toEqual([part(['a'])]);
  await watch.send(change('b') + mark('1'));
  expect(watch.received).toEqual([part(['a']), part(['b'], '1')]);
  expect(watch.requests).toHaveLength(1);
});

it('after an idle period, a watch delivers changes together with their bookmark', async () => {
  const watch = await watching([one]);
  await vi.advanceTimersByTimeAsync(1000);
  await watch.send(change('a') + change('b') + mark('1'));
  expect(watch.received).toEqual([part(['a', 'b'], '1')]);
});

it.each(['close', 'fail'] as const)(
  'when its connection ends (%s), a watch delivers the buffered changes and resumes after the last of them',
  async (how) => {
    const watch = await watching([one]);
    await watch.send(change('a'));
    watch[how]();
    await vi.advanceTimersByTimeAsync(1000);
    expect(watch.received).toEqual([part(['a'])]);
    expect(watch.requests.map(({ from }) => from)).toEqual([null, 'a']);
  },
);

it('a watch discards buffered changes when it receives a reset event', async () => {
  const watch = await watching([one]);
  await watch.send(`${change('a')}event: reset\ndata: {}\n\n${change('b')}${mark('1')}`);
  expect(watch.received).toEqual([{ ...part(['b'], '1'), isReset: true }]);
});

it('an aborted watch delivers no more changes and leaves no timer running', async () => {
  const watch = await watching([one]);
  await watch.send(change('a'));
  await watch.end();
  expect([watch.received, vi.getTimerCount()]).toEqual([[], 0]);
});

it('a watch fails over if its node sends a change and then becomes unresponsive', async () => {
  const watch = await watching([one, two]);
  await watch.send(change('a'));
  await vi.advanceTimersByTimeAsync(30_000);
  expect(watch.requests.at(-1)).toEqual({ node: two, from: 'a' });
});

it.each([408, 429])('a watch reconnects after a proxy responds with status %i', async (status) => {
  const watch = await watching([one], new Response('later', { status }), new Response(mark('1')));
  await vi.advanceTimersByTimeAsync(1000);
  expect(watch.received).toEqual([part([], '1')]);
});

it.each([
  ['retry:', new Response(': full\nretry: 10000\n\n')],
  ['Retry-After', new Response('', { status: 503, headers: { 'retry-after': '10' } })],
])(
  'if a node uses "%s" to request a delay, a watch waits that long before it reconnects to the node',
  async (_, response) => {
    const watch = await watching([one], response);
    await vi.advanceTimersByTimeAsync(9000);
    expect(watch.requests).toHaveLength(1);
    await vi.advanceTimersByTimeAsync(2000);
    expect(watch.requests).toHaveLength(2);
  },
);

it("a watch connects to other nodes while it waits for one node's retry delay to expire", async () => {
  const watch = await watching([one, two], new Response('retry: 10000\n\n'), new Response('retry: soon\n\n'));
  await vi.advanceTimersByTimeAsync(1000);
  expect(watch.requests.map(({ node }) => node)).toEqual([one, two, two]);
});

it('both the `deleted` property and the `in` operator narrow the TypeScript type of a change', () => {
  const changes: Changes['changes'] = [{ kind: 'link', id: 'a', deleted: true, revision: 1 }];
  const byProperty: string[] = changes.map((item) =>
    item.deleted ? item.id : item.kind === 'link' ? item.value.url : '',
  );
  const byIn: string[] = changes.map((item) =>
    'deleted' in item ? item.id : item.kind === 'link' ? item.value.url : '',
  );
  expect([byProperty, byIn]).toEqual([['a'], ['a']]);
});
