// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:net';
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { CreateLinkRequestSchema, LinksService } from '@shortlink/proto/links.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { asApp, startGrpc } from '../grpc/testing/grpc-fixture.ts';
import { adminToken, apiToken, startApi } from '../testing/api-fixture.ts';
import { RequestMemory } from './request-memory.ts';
import type { Release } from './request-memory.ts';

const mib = 2 ** 20;
const plenty = (): number => Infinity;

/** Reserves memory until a request is rejected. */
function fill(memory: RequestMemory, kind: string, bodyBytes = 0): Release[] {
  const admitted: Release[] = [];
  expect(() => {
    for (;;) admitted.push(memory.reserve(kind, bodyBytes));
  }).toThrow(expect.objectContaining({ kind: 'overloaded' }));
  return admitted;
}

function knowing(kinds: Readonly<Record<string, number>>, spareBytes = plenty): RequestMemory {
  const memory = new RequestMemory(16 * mib, spareBytes);
  for (const [kind, bytes] of Object.entries(kinds)) memory.reserve(kind)(bytes);
  return memory;
}

test('large requests leave memory for small ones, and a release makes room', () => {
  const memory = knowing({ write: 0 });
  const large = fill(memory, 'write', mib / 2);
  expect(large).toHaveLength(2);
  const small = fill(memory, 'write');
  expect(small.length).toBeGreaterThanOrEqual(256);
  for (const release of [...large, ...small]) release(0);
  expect(fill(memory, 'write')).toHaveLength(1024);
});

test('a request that exceeds the whole limit is admitted alone, unless the process has no memory for it', () => {
  const memory = knowing({ write: 0 }, () => 32 * mib);
  const [release, ...others] = fill(memory, 'write', 3 * mib);
  expect(others).toEqual([]);
  expect(fill(memory, 'write')).toHaveLength(1024);
  release?.(0);
  expect(fill(memory, 'write', 4 * mib)).toHaveLength(0);
  expect(fill(memory, 'write', 3 * mib)).toHaveLength(1);
});

test('without spare memory, only some small requests are admitted', () => {
  const memory = knowing({ write: 0 }, () => 0);
  expect(fill(memory, 'write', mib)).toHaveLength(0);
  expect(fill(memory, 'write')).toHaveLength(128);
});

test('one large response does not block its kind of request for good', () => {
  expect(
    fill(
      knowing({ read: 16 * mib }, () => mib),
      'read',
    ),
  ).toHaveLength(1);
});

test('a kind of request reserves what recent ones needed', () => {
  const memory = knowing({ read: 2 * mib });
  const reads = fill(memory, 'read');
  expect(reads).toHaveLength(5);
  for (const release of reads) release(0);
  for (let i = 0; i < 200; i++) memory.reserve('read')(0);
  expect(fill(memory, 'read')).toHaveLength(1024);
});

test('an unknown kind is tried once under overload, and otherwise assumed to be large', () => {
  expect(fill(knowing({}), 'read').length).toBeLessThan(8);
  const memory = knowing({ write: 0 });
  fill(memory, 'write', 40_000);
  expect(fill(memory, 'status')).toHaveLength(1);
});

test('subscriptions are rejected only while the process is short of memory', () => {
  expect(() => knowing({}).checkSpare()).not.toThrow();
  expect(() => knowing({}, () => 0).checkSpare()).toThrow('short of memory');
});

test('the HTTP API returns overloaded, and releases the memory of completed and abandoned requests', async () => {
  const memory = knowing({ other: 0 });
  const api = await startApi({ memory });
  onTestFinished(async () => api.server.close());
  const post = async () => api.request('POST', '/api/v1/links', { body: { url: 'https://example.org/' } });
  const isUnused = (): boolean => {
    const releases = fill(memory, 'other');
    for (const release of releases) release(0);
    return releases.length === 1024;
  };
  const others = fill(memory, 'other');
  expect(await post()).toMatchObject({ status: 503, body: { title: 'Node overloaded' } });
  for (const release of others) release(0);
  expect((await post()).status).toBe(201);
  await expect.poll(isUnused).toBe(true);

  // The second request is pipelined behind a response that never comes.
  vi.spyOn(api.links, 'get').mockReturnValue(new Promise(() => {}));
  const reserve = vi.spyOn(memory, 'reserveHttp');
  const socket = connect(Number(new URL(api.origin).port), '127.0.0.1');
  socket.write(`GET /api/v1/links/a HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${apiToken}\r\n\r\n`.repeat(2));
  await expect.poll(() => reserve.mock.calls).toHaveLength(2);
  expect(isUnused()).toBe(false);
  socket.destroy();
  await expect.poll(isUnused).toBe(true);
});

test('the gRPC API returns RESOURCE_EXHAUSTED, and releases the memory of completed calls', async () => {
  const memory = knowing({ other: 0 });
  const grpc = await startGrpc({ memory });
  onTestFinished(async () => grpc.close());
  const request = create(CreateLinkRequestSchema, { link: { url: 'https://example.org/' } });
  const call = async () => serviceClient(LinksService, grpc.client).createLink(request, asApp);
  const others = fill(memory, 'other');
  await expect(call()).rejects.toMatchObject({ code: status.RESOURCE_EXHAUSTED });
  for (const release of others.splice(1)) release(0);
  await call();
  others[0]?.(0);
  await vi.waitFor(() => {
    const releases = fill(memory, 'other');
    for (const release of releases) release(0);
    expect(releases).toHaveLength(1024);
  });
});

test('an anonymous request holds no memory while its body is incomplete', async () => {
  const memory = knowing({ other: 0 });
  const api = await startApi({ memory });
  onTestFinished(async () => api.server.close());
  const socket = connect(Number(new URL(api.origin).port), '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  const reserve = vi.spyOn(memory, 'reserveHttp');
  const headers = 'Host: a\r\nContent-Type: application/json\r\nContent-Length: 2\r\nExpect: 100-continue';
  socket.write(`POST /api/v1/session HTTP/1.1\r\n${headers}\r\n\r\n`);
  await once(socket, 'data');
  expect(reserve).not.toHaveBeenCalled();
  socket.write('{}');
  await expect.poll(() => reserve.mock.calls).toHaveLength(1);
});

test('the admin routes work under overload', async () => {
  const memory = knowing({ other: 0 });
  const api = await startApi({ memory });
  onTestFinished(async () => api.server.close());
  const reserve = vi.spyOn(memory, 'reserveHttp');
  await api.request('GET', '/api/v1/admin/backups:status', { token: adminToken });
  expect(reserve).not.toHaveBeenCalled();
  await api.request('GET', '/api/v1/links/a', { token: adminToken });
  expect(reserve).toHaveBeenCalledOnce();
});
