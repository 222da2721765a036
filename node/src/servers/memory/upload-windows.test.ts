// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import type { ClientHttp2Session } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { StreamService } from '@shortlink/proto/streams.ts';
import { expect, onTestFinished, test } from 'vitest';
import { callHeaders } from '../testing/costly-protobuf.ts';
import { widenUploadWindows } from './upload-windows.ts';

const wide = 2 ** 22;
const narrow = 65_535;
const upload = callHeaders(StreamService.method.appendLarge);
const append = callHeaders(StreamService.method.append);

/** Starts a server that has a budget of two windows, and responds with the size of each request. */
async function start() {
  onTestFinished(widenUploadWindows(wide, 2 * wide));
  const server = createServer().on('stream', (stream, { subscription }) => {
    let bytes = 0;
    stream.respond();
    stream.on('data', ({ length }) => (bytes += length)).on('error', () => {});
    if (subscription === undefined) stream.on('end', () => stream.end(String(bytes)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return async () => {
    const session = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    onTestFinished(() => session.destroy());
    await once(session, 'remoteSettings');
    return session;
  };
}

/** The round trips let the server finish any change. */
async function windowOf(session: ClientHttp2Session) {
  for (let i = 0; i < 5; i++) await new Promise((resolve) => session.ping(resolve));
  return session.remoteSettings.initialWindowSize;
}

test('a connection has the large window only during an upload', async () => {
  const session = await (await start())();
  session.request(append);
  expect(await windowOf(session)).toBe(narrow);
  const call = session.request(upload);
  expect(await windowOf(session)).toBe(wide);
  await text(call.end());
  expect(await windowOf(session)).toBe(narrow);
});

test('connections share the budget, and return their part when they close', async () => {
  const open = await start();
  const [first, second, third] = await Promise.all([open(), open(), open()]);
  const windowOfUpload = async (session: ClientHttp2Session) => {
    session.request(upload);
    return windowOf(session);
  };
  expect(await windowOfUpload(first)).toBe(wide);
  expect(await windowOfUpload(second)).toBe(wide);
  expect(await windowOfUpload(third)).toBe(narrow);
  first.destroy();
  expect(await windowOf(third)).toBe(wide);
});

test('a call whose window has shrunk counts until it has been read, because it may hold its earlier window', async () => {
  const open = await start();
  const [first, second] = await Promise.all([open(), open()]);
  const calls = [first.request(upload), first.request(upload)];
  expect(await windowOf(first)).toBe(wide);
  calls.push(first.request(append));
  expect(await windowOf(first)).toBe(narrow);
  second.request(upload);
  expect(await windowOf(second)).toBe(narrow);
  await Promise.all(calls.map(async (call) => text(call.end())));
  expect(await windowOf(second)).toBe(wide);
});

test('subscriptions do not count once their request has been read', async () => {
  const session = await (await start())();
  for (let i = 0; i < 3; i++) session.request({ ...append, subscription: 'true' }).end();
  session.request(upload);
  expect(await windowOf(session)).toBe(wide);
});

test('an upload completes although other calls shrink its window below what it has sent', async () => {
  const session = await (await start())();
  const call = session.request(upload);
  expect(await windowOf(session)).toBe(wide);
  await new Promise((resolve) => call.write(Buffer.alloc(1_000_000), resolve));
  session.request(append);
  session.request(append);
  await expect.poll(async () => windowOf(session)).toBe(narrow);
  expect(await text(call.end(Buffer.alloc(5_000_000)))).toBe('6000000');
});

test('many short uploads do not break their connection', async () => {
  const session = await (await start())();
  const send = async () => text(session.request(upload).end(Buffer.alloc(200_000)));
  for (let i = 0; i < 30; i++)
    expect(new Set(await Promise.all(Array.from({ length: 1 + (i % 4) }, send)))).toEqual(new Set(['200000']));
});
