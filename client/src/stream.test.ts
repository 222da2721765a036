// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { serveStreams } from '../../node/src/servers/live/streams/testing/stream-server.ts';
import { connect } from './index.ts';
import type { Messages } from './index.ts';

const options = { timeoutMs: 1000, consistency: 'linearizable' } as const;
const realFetch = fetch;
afterEach(() => void vi.unstubAllGlobals());

async function start(...messages: string[]) {
  const server = await serveStreams();
  onTestFinished(async () => server[Symbol.asyncDispose]());
  const nodes = [new URL(server.url).origin];
  const shortlink = connect({ nodes, live: nodes });
  const stream = shortlink.stream<string>('a');
  await stream.appendAll(messages);
  return { ...server, shortlink, stream };
}

async function take(following: AsyncGenerator<Messages<string>>): Promise<Messages<string>> {
  return (await following.next()).value as Messages<string>;
}

it('a consumer receives numbered messages and deletion notices until the stream is closed', async () => {
  const { stream, streams } = await start('a', 'b');
  expect(await stream.append('c')).toEqual({ firstNumber: 3, nextNumber: 4 });
  const following = stream.follow();
  const { messages, next } = await take(following);
  expect(messages.map(({ number, value }) => `${number} ${value}`)).toEqual(['1 a', '2 b', '3 c']);
  const waiting = take(following);
  await streams.change('a', { action: 'erase', number: 3 }, options);
  expect((await waiting).gone?.deleted).toEqual([3]);
  await streams.change('a', { action: 'trim', number: 2 }, options);
  await stream.close();
  expect(await Array.fromAsync(stream.follow({ from: next }))).toMatchObject([
    { messages: [], gone: { deleted: [3], deletedBefore: 2, areSomeMissed: false } },
  ]);
});

it('when the maxWaiting limit on long polls is reached, a consumer uses short polling until a long poll ends', async () => {
  const { url, stream } = await start('a');
  const nodes = [new URL(url).origin];
  const limited = connect({ nodes, live: nodes, maxWaiting: 1 }).stream<string>('a');
  const stop = new AbortController();
  const [first, second] = [limited.follow({ signal: stop.signal }), limited.follow()];
  await Promise.all([take(first), take(second)]);
  const waits: boolean[] = [];
  vi.stubGlobal('fetch', async (address: string, init: RequestInit) => {
    if (init.method === 'GET') waits.push(address.includes('long-poll'));
    return realFetch(address, init);
  });
  const [ended, received] = [first.next(), take(second)];
  await expect.poll(() => waits.slice(0, 3), { timeout: 10_000 }).toEqual([true, false, false]);
  stop.abort();
  await ended;
  await expect.poll(() => waits.at(-1), { timeout: 10_000 }).toBe(true);
  await stream.append('b');
  expect((await received).messages).toMatchObject([{ value: 'b' }]);
});

it.each([0, Infinity])(
  'if a consumer starts past the end of the stream, it is rewound to the end (maxWaiting %s)',
  async (maxWaiting) => {
    const nodes = [new URL((await start('a')).url).origin];
    const stream = connect({ nodes, live: nodes, maxWaiting }).stream<string>('a');
    expect((await take(stream.follow({ from: 100 }))).gone?.rewoundTo).toBe(2);
  },
);

it('when a consumer resumes, it is notified of every message that was deleted while it was offline', async () => {
  const deleted = Array.from({ length: 40 }, (_, i) => i + 2);
  const { stream, streams } = await start('stays', ...deleted.map(String));
  const { next } = await take(stream.follow());
  for (const number of deleted) await streams.change('a', { action: 'erase', number }, options);
  await stream.close();
  expect(await Array.fromAsync(stream.follow({ from: next }))).toMatchObject([{ messages: [], gone: { deleted } }]);
});

it('a read fails with 410 if the messages at its position have been trimmed', async () => {
  const { stream, streams } = await start('a');
  const { next } = await take(stream.follow());
  await stream.appendAll(['b', 'c']);
  await streams.change('a', { action: 'trim', number: 3 }, options);
  await expect(stream.read({ from: next }).next()).rejects.toMatchObject({ status: 410, kind: 'gone' });
  expect(await Array.fromAsync(stream.read())).toEqual(['c']);
});

it('if a position was issued before the cluster was rebuilt, follow() reports a rewind and read() fails with 410', async () => {
  const { next } = await take((await start('a', 'lost')).stream.follow());
  const { stream, shards } = await start('a');
  shards.clusterId = 'rebuilt';
  await stream.append('new');
  const following = stream.follow({ from: next });
  expect((await take(following)).gone?.rewoundTo).toBe(2);
  expect((await take(following)).messages).toMatchObject([{ value: 'new' }]);
  await expect(stream.read({ from: next }).next()).rejects.toMatchObject({ status: 410, kind: 'rewound' });
});

it('a stream name is not interpreted as a relative path', async () => {
  const { shortlink, streams } = await start('a');
  await shortlink.stream('x/../a').append('other');
  expect((await streams.list({ prefix: '' }, options)).names).toEqual(['a', 'x/../a']);
  expect(() => shortlink.stream('..')).toThrow('cannot be used in a URL');
});

it('a non-JSON stream cannot be followed', async () => {
  const { shortlink, request } = await start('a');
  await request('PUT', 'text', { headers: { 'content-type': 'text/plain' }, body: 'x' });
  await expect(shortlink.stream('text').follow().next()).rejects.toThrow('not JSON');
});

it('if a deletion is retried after a lost response, the retry does not delete a new stream with the same name', async () => {
  const { stream } = await start('old');
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    vi.unstubAllGlobals();
    await realFetch(url, init);
    await stream.append('new');
    throw new TypeError('fetch failed');
  });
  await stream.delete();
  expect(await Array.fromAsync(stream.read())).toEqual(['new']);
});

it('a consumer that starts at the tail misses no message, even if its first long-poll response is lost', async () => {
  const { stream, tails } = await start('old');
  const open = tails.open.bind(tails);
  const waiting = Promise.withResolvers<void>();
  vi.spyOn(tails, 'open').mockImplementation(async (name) => {
    const followed = await open(name);
    const changed = followed.changed.bind(followed);
    followed.changed = async (timeoutMs) => {
      waiting.resolve();
      return changed(timeoutMs);
    };
    return followed;
  });
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    const response = await realFetch(url, init);
    if (!(await response.clone().text()).includes('"new"')) return response;
    vi.unstubAllGlobals();
    throw new TypeError('fetch failed');
  });
  const received = take(stream.follow({ from: 'now' }));
  await waiting.promise;
  await stream.append('new');
  expect((await received).messages).toMatchObject([{ value: 'new' }]);
});

it('appending and deleting work without crypto.randomUUID, which is unavailable on plain HTTP pages', async () => {
  const { shortlink } = await start('a');
  vi.stubGlobal('crypto', { getRandomValues: crypto.getRandomValues.bind(crypto) });
  const stream = shortlink.stream('b');
  expect(await stream.append('b')).toEqual({ firstNumber: 1, nextNumber: 2 });
  await stream.delete();
});

it('a client uses one producer ID for all its streams, and writes appends in the order of the calls', async () => {
  const { shortlink, stream } = await start('first');
  const producers = new Set<string | null>();
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    if (init.method === 'POST') producers.add(new Headers(init.headers).get('producer-id'));
    return realFetch(url, init);
  });
  const values = ['a', 'b', 'c', 'd'];
  await Promise.all(values.flatMap((value) => ['a', 'b'].map(async (name) => shortlink.stream(name).append(value))));
  await stream.append('last');
  expect(producers.size).toBe(1);
  expect(await Array.fromAsync(stream.read())).toEqual(['first', ...values, 'last']);
  expect(await Array.fromAsync(shortlink.stream('b').read())).toEqual(values);
});

it('if an append is retried after a lost response, it is written only once', async () => {
  const { stream } = await start('a');
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    vi.unstubAllGlobals();
    await realFetch(url, init);
    throw new TypeError('fetch failed');
  });
  expect(await stream.append('b')).toEqual({ firstNumber: 2, nextNumber: 3 });
  await stream.append('c');
  expect(await Array.fromAsync(stream.read())).toEqual(['a', 'b', 'c']);
});

it('the server rejects a delayed append request if a later append has already succeeded', async () => {
  const { stream } = await start('a');
  const late = Promise.withResolvers<Parameters<typeof fetch>>();
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    vi.unstubAllGlobals();
    late.resolve([url, init]);
    return new Response('', { status: 400 });
  });
  await Promise.all([expect(stream.append('late')).rejects.toMatchObject({ status: 400 }), stream.append('b')]);
  expect((await realFetch(...(await late.promise))).status).toBe(403);
  expect(await Array.fromAsync(stream.read())).toEqual(['a', 'b']);
});

it('with waitForCreation, a consumer waits until the stream exists, but fails if the stream is later deleted', async () => {
  const stream = (await start('a')).shortlink.stream<string>('later');
  await expect(stream.follow().next()).rejects.toMatchObject({ status: 404 });
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    vi.unstubAllGlobals();
    const notFound = await realFetch(url, init);
    await stream.append('first');
    return notFound;
  });
  const following = stream.follow({ from: 'now', waitForCreation: true });
  expect((await take(following)).messages).toMatchObject([{ value: 'first' }]);
  await stream.delete();
  await expect(following.next()).rejects.toMatchObject({ status: 404 });
});
