// SPDX-License-Identifier: Apache-2.0
import { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as settle } from 'node:timers/promises';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../../adapters/system/system-clock.ts';
import { systemTimers } from '../../../adapters/system/system-timers.ts';
import { bodyOf } from '../../testing/body-of.ts';
import { manualRechecks } from '../../testing/manual-rechecks.ts';
import { serveStreams } from './testing/stream-server.ts';
import type { StreamFixture } from './testing/stream-server.ts';

const text = { 'content-type': 'text/plain' };
const closing = { 'stream-closed': 'true' };
let fixture: StreamFixture;

beforeEach(async () => {
  fixture = await serveStreams();
  await fixture.request('PUT', 'a', { headers: text, body: 'one' });
});

afterEach(async () => {
  await fixture[Symbol.asyncDispose]();
});

/** Reads the response until it contains `wanted`. */
async function readUntil(response: Response, wanted: string): Promise<string> {
  let got = '';
  for await (const part of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    got += part;
    if (got.includes(wanted)) break;
  }
  return got;
}

function eventsIn(received: string): readonly [type: string, data: string, id: string][] {
  return received.split('\n\n').flatMap((block): [string, string, string][] => {
    const fields = block.split('\n').map((line) => line.split(/: ?(.*)/s));
    const of = (name: string): string => fields.flatMap(([key, value]) => (key === name ? [value] : [])).join('\n');
    return of('event') === '' ? [] : [[of('event'), of('data'), of('id')]];
  });
}

it('SSE delivers existing and new messages, and ends when the stream is closed', async () => {
  const response = await fixture.request('GET', 'a?offset=-1&live=sse');
  await fixture.request('POST', 'a', { headers: { ...text, ...closing }, body: ' two\r\n\r\nevent: control' });
  const events = eventsIn(await response.text());
  const data = events.flatMap(([type, content]) => (type === 'data' ? [content] : []));
  expect(data.join('|')).toMatch(/^one\|? two\n\nevent: control$/);
  const [type, content, id] = events.at(-1) ?? [];
  expect(type).toBe('control');
  expect(JSON.parse(content ?? '')).toEqual({ streamNextOffset: id, streamClosed: true, upToDate: true });
});

it('a browser that reconnects resumes after the last event', async () => {
  const first = await readUntil(await fixture.request('GET', 'a?offset=-1&live=sse'), 'upToDate');
  const id = eventsIn(first).at(-1)?.[2] ?? '';
  await fixture.request('POST', 'a', { headers: { ...text, ...closing }, body: 'two' });
  const again = await fixture.request('GET', 'a?offset=-1&live=sse', { headers: { 'last-event-id': id } });
  expect(eventsIn(await again.text()).map(([, data]) => data)[0]).toBe('two');
});

it("a live read ends when the stream is deleted, the reader's access is revoked, or the node stops", async () => {
  const recheck = manualRechecks();
  const deleted = await fixture.request('GET', 'a?offset=-1&live=sse');
  await fixture.request('DELETE', 'a');
  expect(await deleted.text()).toContain('one');
  await fixture.request('PUT', 'a', { headers: text });
  const forbidden = await fixture.request('GET', 'a?offset=now&live=sse');
  fixture.forbid();
  await fixture.request('POST', 'a', { headers: text, body: 'secret' });
  recheck();
  expect(await forbidden.text()).not.toContain('secret');
  const poll = fixture.request('GET', 'a?offset=now&live=long-poll');
  fixture.route.drain();
  expect((await poll).status).toBe(204);
  expect(fixture.tails.size).toBe(0);
});

it('a long-poll request returns when a message arrives, or returns 204 on timeout', async () => {
  const poll = fixture.request('GET', 'a?offset=now&live=long-poll');
  // The poll may not have reached the server yet, so keep appending until it sees a message.
  let isDone = false;
  const done = poll.then(() => (isDone = true));
  while (!isDone) await fixture.request('POST', 'a', { headers: text, body: 'new' });
  await done;
  expect(await (await poll).text()).toMatch(/^(new)+$/);
  await using quick = await serveStreams({ pollMs: 1 });
  await quick.request('PUT', 'a', { headers: text });
  const { status, headers } = await quick.request('GET', 'a?offset=-1&live=long-poll');
  expect([status, headers.get('stream-up-to-date')]).toEqual([204, 'true']);
});

it('a client that stops reading causes no further shard reads', async () => {
  await fixture.request('PUT', 'big', { headers: text });
  for (let i = 0; i < 4; i++)
    await fixture.request('POST', 'big', { headers: text, body: new Uint8Array(1024 * 1024) });
  const taken: (() => void)[] = [];
  const socket = new Duplex({ read: () => {}, write: (_chunk, _encoding, done) => void taken.push(done) }) as Socket;
  const message = Object.assign(new IncomingMessage(socket), { method: 'GET', complete: true });
  const response = new ServerResponse(message);
  response.assignSocket(socket);
  // Forwards the drain event, as the Node.js HTTP server does.
  socket.on('drain', () => response.emit('drain'));
  const readsBefore = fixture.shards.calls.length;
  const reads = (): number => fixture.shards.calls.length - readsBefore;
  const query = 'offset=-1&live=sse';
  const served = fixture.route.handle({
    message,
    body: bodyOf(message, response),
    onFailure: () => {},
    response,
    path: '/streams/big',
    query,
    demand: () => ({ name: 'app' }),
    isAllowed: () => true,
  });
  while (!response.writableNeedDrain) await settle();
  const first = reads();
  for (let i = 0; i < 100; i++) await settle();
  expect(reads()).toBe(first);
  while (reads() === first) {
    taken.shift()?.();
    await settle();
  }
  socket.destroy();
  response.destroy();
  await served;
});

it('asks an EventSource to reconnect while a stream is unavailable, and returns 503 to other clients', async () => {
  for (const { id } of fixture.shards.map()?.shards ?? [])
    fixture.shards.failures.set(id, new ServiceError('unavailable', 'no leader'));
  const read = 'a?offset=-1&live=sse';
  const accept = { accept: 'text/event-stream' };
  const response = await fixture.request('GET', read, { headers: accept });
  expect([response.status, response.headers.get('content-type')]).toEqual([200, 'text/event-stream']);
  expect(await response.text()).toMatch(/^: no leader\nretry: \d+\n\n$/);
  expect((await fixture.request('GET', read)).status).toBe(503);
  expect((await fixture.request('GET', read, { headers: { ...accept, authorization: 'Bearer x' } })).status).toBe(200);
  expect((await fixture.request('GET', 'a?offset=-1&live=long-poll')).status).toBe(503);
  expect((await fixture.request('POST', 'a', { headers: { ...text, ...accept }, body: 'x' })).status).toBe(503);
});

function textIn(received: string): string {
  return eventsIn(received)
    .flatMap(([type, data]) => (type === 'data' ? [data] : []))
    .join('');
}

it('returns 503 for new SSE requests during a graceful shutdown', async () => {
  fixture.route.drain();
  expect((await fixture.request('GET', 'a?offset=-1&live=sse')).status).toBe(503);
});

it('returns 204 at the end of a closed stream, so that an EventSource stops reconnecting', async () => {
  const id = (await fixture.request('POST', 'a', { headers: closing })).headers.get('stream-next-offset') ?? '';
  expect((await fixture.request('GET', 'a?offset=-1&live=sse', { headers: { 'last-event-id': id } })).status).toBe(204);
  expect((await fixture.request('GET', `a?offset=-1&live=sse&lastEventId=${id}`)).status).toBe(204);
  expect(await (await fixture.request('GET', `a?offset=${id}&live=sse`)).text()).toContain('streamClosed');
});

it.each([true, false])(
  'preserves multi-byte text that is appended one byte at a time (client reconnects: %s)',
  async (reconnects) => {
    const open = async (offset: string) =>
      (await fixture.request('GET', `a?offset=${offset}&live=sse`)).body
        ?.pipeThrough(new TextDecoderStream())
        .getReader();
    let reader = await open('now');
    let received = '';
    for (const byte of Buffer.from('a€😀\r\nü\n\nb')) {
      const { headers } = await fixture.request('POST', 'a', { headers: text, body: Uint8Array.of(byte) });
      const offset = headers.get('stream-next-offset') ?? '';
      while (!received.endsWith(`}\nid: ${offset}\n\n`))
        received += (await reader?.read())?.value ?? expect.unreachable();
      if (reconnects) reader = await open(offset);
    }
    expect(textIn(received)).toBe('a€😀\nü\n\nb');
  },
);

it('decodes events with the charset of the stream', async () => {
  const headers = { 'content-type': 'text/plain; charset=iso-8859-1', ...closing };
  await fixture.request('PUT', 'latin', { headers, body: Buffer.from('Müller', 'latin1') });
  expect(textIn(await (await fixture.request('GET', 'latin?offset=-1&live=sse')).text())).toBe('Müller');
});

it('disables proxy buffering and sends heartbeats on an idle connection', async () => {
  const due: (() => void)[] = [];
  const after = (ms: number, run: () => void) => {
    if (ms === 15_000) due.push(run);
    return ms === 15_000 ? () => {} : systemTimers.after(ms, run);
  };
  await using idle = await serveStreams({}, { ...systemClock, after });
  await idle.request('PUT', 'a', { headers: text });
  due.length = 0;
  const response = await idle.request('GET', 'a?offset=now&live=sse');
  expect(response.headers.get('x-accel-buffering')).toBe('no');
  // The first timer that the request set is the heartbeat timer. It sends a heartbeat and schedules the next one.
  due[0]?.();
  due.at(-1)?.();
  expect(await readUntil(response, ':\n\n:\n\n')).toMatch(/\n\n:\n\n:\n\n$/);
});
