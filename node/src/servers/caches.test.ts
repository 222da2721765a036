// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { CacheAdminService, CacheService } from '@shortlink/proto/caches.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { describe, expect, it, onTestFinished } from 'vitest';
import { newAuthenticator } from './auth/authenticator.ts';
import { asAdmin, asApp, startGrpc, withToken } from './grpc/testing/grpc-fixture.ts';
import { adminToken, pageEntry, pageToken, startApi, testTokens } from './testing/api-fixture.ts';

const authenticator = newAuthenticator(() => [...testTokens.slice(0, 2), pageEntry('read cache=c')]);
const path = '/api/v1/caches/c';

describe('caches over HTTP', () => {
  async function start() {
    const api = await startApi({ authenticator });
    onTestFinished(async () => api.server.close());
    await api.request('PUT', path, { token: adminToken, body: { database: 0 } });
    return api;
  }

  it('stores, increments, scans and deletes values', async () => {
    const { request } = await start();
    await request('PUT', `${path}/keys/é/1`, { body: { valueBase64: '/w==', ttlMs: 500 } });
    expect((await request('PUT', `${path}/keys/é/1`, { body: { value: '', ifAbsent: true } })).body).toEqual({
      stored: false,
    });
    for (const key of ['a', 'é/2', 'é/2'])
      await request('POST', `${path}:increment`, { body: { key, by: 2, ttlMs: 900 } });
    const first = (await request('GET', `${path}/keys?prefix=é&limit=1`)).body as { readonly cursor: string };
    expect(first).toMatchObject({ entries: [{ key: 'é/1', valueBase64: '/w==', ttlMs: 500 }] });
    expect((await request('GET', `${path}/keys?prefix=é&cursor=${first.cursor}`)).body).toEqual({
      entries: [{ key: 'é/2', value: '4', ttlMs: 900 }],
      cursor: null,
    });
    expect((await request('DELETE', `${path}/keys/a`)).body).toEqual({ existed: true });
    expect((await request('GET', `${path}/keys/a`)).status).toBe(404);
    for (const attempt of ['first', 'repeated'])
      expect((await request('DELETE', path, { token: adminToken })).status, attempt).toBe(204);
    expect((await request('GET', `${path}/keys/a`)).body).toMatchObject({ status: 404, field: 'cache' });
  });

  it('rejects invalid requests, and names the cause', async () => {
    const { request } = await start();
    await request('PUT', `${path}/keys/a`, { body: { value: 'text' } });
    const large = 'x'.repeat(cacheLimits.valueMaxBytes + 1);
    const cases = [
      ['PUT', '/api/v1/caches/Big', { token: adminToken, body: {} }, 422, /lowercase/],
      ['PUT', '/api/v1/caches/d', { token: adminToken, body: { sizeBytes: 1 } }, 422, /sizeBytes must be between/],
      ['PUT', '/api/v1/caches/d', { token: adminToken, body: { database: 0 } }, 409, /assigned to cache c/],
      ['PUT', '/api/v1/caches/d', { body: {} }, 403, /admin scope/],
      ['PUT', `${path}/keys/a`, { body: { value: large } }, 413, /limit is 1048576/],
      ['PUT', `${path}/keys/a`, { body: { value: '', ttlMs: 0 } }, 422, /ttlMs must be between/],
      ['DELETE', `${path}/keys/a`, { headers: { 'idempotency-key': 'k' } }, 422, /Idempotency-Key/],
      ['POST', `${path}:increment`, { body: { key: 'a' } }, 422, /not an integer/],
      ['DELETE', `${path}/keys/a`, { token: pageToken }, 403, /"write cache=c"/],
      ['GET', '/api/v1/caches/d/keys', { token: pageToken }, 403, /"read cache=d"/],
    ] as const;
    for (const [method, target, init, code, detail] of cases)
      expect((await request(method, target, init)).body).toMatchObject({
        status: code,
        detail: expect.stringMatching(detail) as unknown,
      });
    expect((await request('GET', `${path}/keys/a`, { token: pageToken })).body).toEqual({ key: 'a', value: 'text' });
  });
});

it('the gRPC cache API stores binary values and enforces scopes and grants', async () => {
  const grpc = await startGrpc({ authenticator });
  onTestFinished(async () => grpc.close());
  const [admin, caches] = [serviceClient(CacheAdminService, grpc.client), serviceClient(CacheService, grpc.client)];
  const { get, set, increment, scan } = CacheService.method;
  const definition = create(CacheAdminService.method.putCache.input, { name: 'c' });
  const denied = { code: status.PERMISSION_DENIED };
  await expect(admin.putCache(definition, asApp)).rejects.toMatchObject(denied);
  expect((await admin.putCache(definition, asAdmin)).cache).toMatchObject({ sizeBytes: 2n ** 26n, ownerName: 'n0' });
  const binary = { cache: 'c', key: Buffer.of(0xff, 0), value: Buffer.of(0x80), ttlMs: 70n };
  await caches.set(create(set.input, binary), asApp);
  const sum = create(increment.input, { cache: 'c', key: utf8('n'), by: 2n ** 62n });
  expect((await caches.increment(sum, asApp)).value).toBe(2n ** 62n);
  const reader = withToken(pageToken);
  const { entry } = await caches.get(create(get.input, binary), reader);
  expect([[...(entry?.value ?? [])], entry?.ttlMs]).toEqual([[0x80], 70n]);
  const { next = [] } = await caches.scan(create(scan.input, { cache: 'c', limit: 1 }), reader);
  expect([...next]).toEqual([0xff, 0]);
  await expect(caches.set(create(set.input, binary), reader)).rejects.toMatchObject(denied);
  await expect(caches.increment(sum, reader)).rejects.toMatchObject(denied);
});
