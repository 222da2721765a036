// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { once } from 'node:events';
import { connect } from 'node:net';
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import type { Operations } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { CreateLinkRequestSchema, LinksService } from '@shortlink/proto/links.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { asApp, startGrpc } from '../grpc/testing/grpc-fixture.ts';
import { adminToken, apiToken, startApi } from '../testing/api-fixture.ts';
import { recordedRequests } from '../testing/recorded-requests.ts';
import { bodyCost } from './body-cost.ts';
import { RequestMemory } from './request-memory.ts';
import type { Reservation } from './request-memory.ts';

const mib = 2 ** 20;
const plenty = (): number => 24 * mib;

function admit(memory: RequestMemory, kind: string, bodyBytes: number): Reservation {
  const reservation = memory.reserve(kind, { timeoutMs: 0, hasBody: bodyBytes > 0 });
  reservation.checkSize(bodyCost(bodyBytes));
  reservation.resize(bodyCost(bodyBytes));
  return reservation;
}

/** Reserves memory until a request would have to wait. */
function fill(memory: RequestMemory, kind: string, bodyBytes = 0): Reservation[] {
  const admitted: Reservation[] = [];
  expect(() => {
    for (;;) admitted.push(admit(memory, kind, bodyBytes));
  }).toThrow(expect.objectContaining({ kind: 'overloaded' }));
  return admitted;
}

function knowing(kinds: Readonly<Record<string, number>>, spareBytes = plenty): RequestMemory {
  const memory = new RequestMemory(16 * mib, spareBytes);
  for (const [kind, bytes] of Object.entries(kinds)) admit(memory, kind, 0).release(bytes);
  return memory;
}

test('large requests leave memory for small ones, and a release makes room', () => {
  const memory = knowing({ write: 0 });
  const large = fill(memory, 'write', mib / 2);
  // Two fit their share, and one more may exceed it.
  expect(large).toHaveLength(3);
  const small = fill(memory, 'write');
  expect(small).toHaveLength(1024);
  for (const one of [...large, ...small]) one.release();
  expect(fill(memory, 'write')).toHaveLength(1024);
});

test('a request that exceeds the whole limit is admitted alone, unless the process has no memory for it', () => {
  const memory = knowing({ write: 0 }, () => 32 * mib);
  const [alone, ...others] = fill(memory, 'write', 3 * mib);
  expect(others).toEqual([]);
  const small = fill(memory, 'write');
  expect(small).toHaveLength(1024);
  for (const one of [alone, ...small]) one?.release();
  expect(fill(memory, 'write', 4 * mib)).toHaveLength(0);
  expect(fill(memory, 'write', 3 * mib)).toHaveLength(1);
});

test('the large requests of all threads share the spare memory of the process', () => {
  const largeBytes = new BigInt64Array(1);
  const newThread = (): RequestMemory => new RequestMemory(16 * mib, () => 50 * mib, { largeBytes });
  const first = admit(newThread(), 'write', 3 * mib);
  expect(fill(newThread(), 'write', 3 * mib)).toHaveLength(0);
  first.release();
  expect(fill(newThread(), 'write', 3 * mib)).toHaveLength(1);
});

test('a request that can never fit is too large, even under overload', () => {
  const memory = new RequestMemory(16 * mib, () => 0, { largestRequestBytes: 48 * mib });
  expect(() => admit(memory, 'write', 5 * mib)).toThrow(expect.objectContaining({ kind: 'tooLarge' }));
});

test('a request waits for a release, or for garbage to be collected', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let spareBytes = 12 * mib;
  const memory = new RequestMemory(16 * mib, () => spareBytes, { reclaim: () => (spareBytes = 100 * mib) });
  const first = admit(memory, 'write', mib);
  const admitted: number[] = [];
  for (const size of [30, 10])
    void memory
      .reserve('write', { timeoutMs: 5000 })
      .acquire(size * mib)
      ?.then(() => admitted.push(size));
  await vi.advanceTimersByTimeAsync(500);
  expect(admitted).toEqual([]);
  first.release();
  await vi.advanceTimersByTimeAsync(1);
  expect(admitted).toEqual([10]);
  await vi.advanceTimersByTimeAsync(1000);
  expect(admitted).toEqual([10, 30]);
});

test('two half-read requests do not wait for each other if they fit one after the other', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const memory = new RequestMemory(64 * mib, () => 300 * mib);
  const upload = async (arrivedMib: number, parsedMib: number): Promise<void> => {
    const reservation = memory.reserve('write', { timeoutMs: 5000, hasBody: true });
    await reservation.acquire(arrivedMib * mib);
    await reservation.acquire(parsedMib * mib);
    reservation.release();
  };
  const results = Promise.allSettled([upload(120, 130), upload(40, 200)]);
  await vi.advanceTimersByTimeAsync(5000);
  expect(await results).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }]);
});

test('the queue is bounded, and a lasting shortage is reported as overloaded before the deadline', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { metrics, counts } = recordedRequests();
  const memory = new RequestMemory(16 * mib, () => 0, { metrics });
  const results = Promise.allSettled(
    Array.from({ length: 65 }, async () => memory.reserve('write', { timeoutMs: 30_000 }).acquire(10 * mib)),
  );
  expect(counts).toEqual(['memory_rejections_total queueFull']);
  await vi.advanceTimersByTimeAsync(25_000);
  for (const result of await results) expect(result).toMatchObject({ reason: { kind: 'overloaded' } });
  expect(counts.filter((one) => one.endsWith('deadline'))).toHaveLength(64);
  expect(vi.getTimerCount()).toBe(0);
});

test("one caller's large responses do not keep out another caller's requests of the same kind", async () => {
  const memory = knowing({ 'listLinks app': mib });
  const api = await startApi({ memory });
  onTestFinished(async () => api.server.close());
  const held = fill(memory, 'listLinks app');
  const list = async (token: string) =>
    (await api.request('GET', '/api/v1/links?creatorId=a&limit=1', { token })).status;
  const own = list(apiToken);
  const others = Promise.all(Array.from({ length: 20 }, async () => list(adminToken)));
  expect(await Promise.race([own, others])).toEqual(Array.from({ length: 20 }, () => 200));
  for (const one of held) one.release();
  expect(await own).toBe(200);
});

test('large bodies take turns if only one fits', async () => {
  const api = await startApi({ memory: knowing({}, () => 8 * mib) });
  onTestFinished(async () => api.server.close());
  const body = JSON.stringify({ url: 'https://example.org/' }).padEnd(300_000);
  const responses = await Promise.all(
    Array.from({ length: 16 }, async () => api.request('POST', '/api/v1/links', { body })),
  );
  expect(new Set(responses.map((response) => response.status))).toEqual(new Set([201]));
});

test('without spare memory, only some small requests are admitted', () => {
  const memory = knowing({ write: 0 }, () => 0);
  expect(fill(memory, 'write', mib)).toHaveLength(0);
  expect(fill(memory, 'write')).toHaveLength(128);
});

test('one large response does not permanently block its kind of request', () => {
  expect(
    fill(
      knowing({ read: 16 * mib }, () => mib),
      'read',
    ),
  ).toHaveLength(1);
});

test('a kind of request reserves what recent ones needed', () => {
  const memory = knowing({ read: mib / 2 });
  const reads = fill(memory, 'read');
  expect(reads).toHaveLength(6);
  for (const one of reads) one.release();
  for (let i = 0; i < 200; i++) admit(memory, 'read', 0).release();
  expect(fill(memory, 'read')).toHaveLength(1024);
});

test('an unknown kind is tried once under overload, and otherwise assumed to be large', () => {
  expect(fill(knowing({}), 'read').length).toBeLessThan(8);
  const memory = knowing({ write: 0 });
  fill(memory, 'write', 40_000);
  expect(fill(memory, 'status')).toHaveLength(1);
});

test('subscriptions are rejected only while the process is short of memory', () => {
  expect(() => knowing({}).reserveStream()).not.toThrow();
  expect(() => knowing({}, () => 0).reserveStream()).toThrow('short of memory');
});

test('the HTTP API returns overloaded, and releases the memory of completed and abandoned requests', async () => {
  const memory = knowing({ other: 0 });
  const api = await startApi({ memory, timeoutMs: 200 });
  onTestFinished(async () => api.server.close());
  const post = async () => api.request('POST', '/api/v1/links', { body: { url: 'https://example.org/' } });
  const isUnused = (): boolean => {
    const reservations = fill(memory, 'other');
    for (const one of reservations) one.release();
    return reservations.length === 1024;
  };
  const others = fill(memory, 'other');
  expect(await post()).toMatchObject({ status: 503, body: { title: 'Node overloaded' } });
  for (const one of others) one.release();
  expect((await post()).status).toBe(201);
  await expect.poll(isUnused).toBe(true);

  // The second request is pipelined behind a response that never comes.
  vi.spyOn(api.links, 'get').mockReturnValue(new Promise(() => {}));
  const reserve = vi.spyOn(memory, 'reserve');
  const socket = connect(Number(new URL(api.origin).port), '127.0.0.1');
  socket.write(`GET /api/v1/links/a HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${apiToken}\r\n\r\n`.repeat(2));
  await expect.poll(() => reserve.mock.calls).toHaveLength(2);
  expect(isUnused()).toBe(false);
  socket.destroy();
  await expect.poll(isUnused).toBe(true);
});

test('the gRPC API returns RESOURCE_EXHAUSTED, and releases the memory of completed calls', async () => {
  const memory = knowing({ other: 0 });
  const grpc = await startGrpc({ memory, timeoutMs: 200 });
  onTestFinished(async () => grpc.close());
  const request = create(CreateLinkRequestSchema, { link: { url: 'https://example.org/' } });
  const call = async () => serviceClient(LinksService, grpc.client).createLink(request, asApp);
  const others = fill(memory, 'other');
  await expect(call()).rejects.toMatchObject({ code: status.RESOURCE_EXHAUSTED });
  for (const one of others.splice(1)) one.release();
  await call();
  others[0]?.release();
  await vi.waitFor(() => {
    const reservations = fill(memory, 'other');
    for (const one of reservations) one.release();
    expect(reservations).toHaveLength(1024);
  });
});

test('an anonymous request holds no memory while its body is incomplete', async () => {
  const memory = knowing({ other: 0 });
  const api = await startApi({ memory });
  onTestFinished(async () => api.server.close());
  const socket = connect(Number(new URL(api.origin).port), '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  const reserve = vi.spyOn(memory, 'reserve');
  const headers = 'Host: a\r\nContent-Type: application/json\r\nContent-Length: 2\r\nExpect: 100-continue';
  socket.write(`POST /api/v1/session HTTP/1.1\r\n${headers}\r\n\r\n`);
  await once(socket, 'data');
  expect(reserve).not.toHaveBeenCalled();
  socket.write('{}');
  await expect.poll(() => reserve.mock.calls).toHaveLength(1);
});

test('an anonymous client that does not read holds no reservation, and is disconnected if memory is short', async () => {
  let spareBytes = Infinity;
  const memory = knowing({ other: 0 }, () => spareBytes);
  const api = await startApi({ memory });
  onTestFinished(async () => api.server.close());
  const socket = connect(Number(new URL(api.origin).port), '127.0.0.1').on('error', () => {});
  socket.write('GET /openapi.json HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(100));
  await once(socket, 'readable');
  expect(fill(memory, 'other')).toHaveLength(1024);
  spareBytes = 0;
  memory.output.charge(mib);
  await new Promise((resolve) => socket.resume().on('close', resolve));
});

test.for(['Content-Length: 2000000', 'Transfer-Encoding: chunked'])(
  'a body with %s holds memory only for the bytes that have arrived',
  async (framing) => {
    const memory = knowing({});
    const api = await startApi({ memory });
    onTestFinished(async () => api.server.close());
    const socket = connect(Number(new URL(api.origin).port), '127.0.0.1');
    const headers = `Host: a\r\nAuthorization: Bearer ${apiToken}\r\nContent-Type: application/json\r\n${framing}`;
    socket.write(`POST /api/v1/links HTTP/1.1\r\n${headers}\r\nExpect: 100-continue\r\n\r\n`);
    await once(socket, 'data');
    expect(memory.isBusy).toBe(false);
    socket.write(`1fffff\r\n${' '.repeat(1.5 * mib)}`);
    await expect.poll(() => memory.isBusy).toBe(true);
    socket.destroy();
    await expect.poll(() => memory.isBusy).toBe(false);
  },
);

test('the oldest anonymous connections are closed beyond the spare memory, but no admitted upload is', async () => {
  const dropped: string[] = [];
  const api = await startApi({
    memory: new RequestMemory(16 * mib, () => 0, { onDropped: (reason) => dropped.push(reason) }),
  });
  onTestFinished(async () => api.server.close());
  const open = () =>
    connect(Number(new URL(api.origin).port), '127.0.0.1')
      .on('error', () => {})
      .resume();
  const upload = open();
  const headers = `Host: a\r\nAuthorization: Bearer ${apiToken}\r\nContent-Type: application/json\r\nContent-Length: 2`;
  upload.write(`POST /api/v1/links HTTP/1.1\r\n${headers}\r\nExpect: 100-continue\r\n\r\n`);
  await once(upload, 'data');
  const sockets = Array.from({ length: 162 }, open);
  await expect.poll(() => sockets.findIndex(({ closed }) => !closed)).toBe(2);
  expect(dropped).toEqual(['memory', 'memory']);
  upload.write('{}');
  expect(String(await once(upload, 'data'))).toContain('HTTP/1.1 422');
});

test('the admin operations are essential, and work under overload unless their body is large', async () => {
  const all = Object.values(operations as Operations);
  expect(all.filter(({ path, isEssential = false }) => isEssential !== path.startsWith('/api/v1/admin/'))).toEqual([]);
  const memory = knowing({ other: 0 }, () => 0);
  const api = await startApi({ memory, timeoutMs: 200 });
  onTestFinished(async () => api.server.close());
  fill(memory, 'other');
  const hold = async (body: string) => api.request('POST', '/api/v1/admin/nodes/a:hold', { token: adminToken, body });
  expect((await hold('[]')).status).toBe(422);
  expect((await hold(`[]${' '.repeat(300_000)}`)).status).toBe(503);
  expect((await api.request('GET', '/api/v1/links/a', { token: adminToken })).status).toBe(503);
});

test.each(['input', 'output'] as const)('a connection that is closed for its buffered %s is counted', (direction) => {
  const dropped: string[] = [];
  const budget = new RequestMemory(mib, () => 0, { onDropped: (reason) => dropped.push(reason) })[direction];
  budget.cover(() => [{ bytes: 1024 * mib, close: () => {} }]);
  budget.charge(1024 * mib);
  expect(dropped).toEqual(['buffers']);
});
