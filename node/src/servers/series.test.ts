// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { status } from '@grpc/grpc-js';
import { connect } from '@shortlink/client';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import * as proto from '@shortlink/proto/series.ts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runCli } from '../cli/testing/fake-io.ts';
import { asApp, startGrpc } from './grpc/testing/grpc-fixture.ts';
import { adminToken, apiToken, startApi } from './testing/api-fixture.ts';
import type { ApiFixture } from './testing/api-fixture.ts';

let api: ApiFixture;
beforeEach(async () => void (api = await startApi()));
afterEach(async () => {
  vi.unstubAllGlobals();
  await api.counts.close(0);
  await api.server.close();
});

const path = '/api/v1/series/shop/orders';
const cli = async (line: string) =>
  runCli(line.split(' '), {
    SHORTLINK_API: `${api.origin},${api.origin.replace('127.0.0.1', 'localhost')}`,
    SHORTLINK_TOKEN: apiToken,
  });

it('adds to, reads and configures a series over HTTP', async () => {
  const body = { sums: { items: 3, constructor: -1 }, time: '2029-12-31T23:30:00-01:00' };
  expect((await api.request('POST', path, { body })).body).toEqual({ state: 'buffered' });
  expect((await api.request('POST', path, { body: { ...body, wait: true } })).body).toEqual({ state: 'committed' });
  expect((await api.request('PATCH', path, { body: { keepSeconds: 60 } })).body).toEqual({ keepSeconds: 60 });
  const sums = { items: 6, constructor: -2 };
  expect((await api.request('GET', `${path}?resolution=hour`)).body).toEqual({
    name: 'shop/orders',
    totals: sums,
    buckets: [{ start: '2030-01-01T00:00:00.000Z', sums }],
    keepSeconds: 60,
    partial: false,
  });
});

it.each([
  ['POST', path, { sums: {} }, '1 to 100 entries'],
  ['POST', path, { sums: 5 }, 'must be an object'],
  ['POST', path, { sums: { a: 1.5 } }, 'integer'],
  ['POST', path, { sums: { 'a ': 1 } }, 'whitespace'],
  ['POST', path, '{"sums":{"__proto__":1,"a":1}}', 'reserved'],
  ['POST', path, '{"sums":{"\\ud800":1}}', 'Unicode'],
  ['POST', path, { sums: { a: 1 }, time: '1969-01-01T00:00:00Z' }, '1970'],
  ['POST', '/api/v1/series/hello%00c1', { sums: { a: 1 } }, 'control characters'],
  ['GET', '/api/v1/series/hello%00c1', undefined, 'control characters'],
  ['GET', `${path}?from=2020-01-01T00:00:00Z`, undefined, 'requires a resolution'],
  ['GET', `${path}?resolution=minute&from=2020-01-01T00:00:00Z`, undefined, 'coarser resolution'],
  ['PATCH', path, { keepSeconds: 1e10 }, '100 years'],
])('%s %s rejects %j', async (method, target, body, cause) => {
  const response = await api.request(method, target, { body });
  expect([response.status < 500, JSON.stringify(response.body)]).toEqual([true, expect.stringContaining(cause)]);
});

it('series grants match name patterns, and an append grant does not allow reading or configuring', async () => {
  const body = { name: 'app', grants: ['append series=app.*', 'read series=public.>', 'write stream=>'] };
  const { token } = (await api.request('POST', '/api/v1/api-keys', { body, token: adminToken })).body as {
    token: string;
  };
  const statusOf = async (method: string, name: string, sent?: object) =>
    (await api.request(method, `/api/v1/series/${name}`, { body: sent, token })).status;
  const sums = { sums: { a: 1 } };
  expect([await statusOf('POST', 'app.a', sums), await statusOf('GET', 'public.a.b')]).toEqual([200, 200]);
  expect([
    await statusOf('POST', 'public.a', sums),
    await statusOf('GET', 'app.a'),
    await statusOf('PATCH', 'app.a', { keepSeconds: 1 }),
  ]).toEqual([403, 403, 403]);
});

it('after a lost response, the client and the CLI retry an add request only if it has an idempotency key', async () => {
  const realFetch = fetch;
  let losses = 0;
  vi.stubGlobal('fetch', async (...call: Parameters<typeof fetch>) => {
    const response = await realFetch(...call);
    if (losses-- > 0) throw new TypeError('fetch failed');
    return response;
  });
  const client = connect({ nodes: [api.origin], token: apiToken }).api;
  losses = 1;
  await expect(client.addToSeries({ series: 's', body: { sums: { count: 1 } } })).rejects.toThrow('fetch failed');
  losses = 1;
  await client.addToSeries({ series: 's', body: { sums: { count: 10 } }, idempotencyKey: 'k' });
  losses = 1;
  expect((await cli('series add s 100')).err).toContain('may have been executed');
  expect((await client.getSeries({ series: 's' })).totals).toEqual({ count: 111 });
});

it('adds to, reads and configures a series with the CLI', async () => {
  expect((await cli('series add s')).out).toBe('buffered');
  expect((await cli('series add s -5 a=2 a=+3 --time 2029-12-31 --wait')).out).toBe('committed');
  expect((await cli('series get s')).out).toMatch(/^a +5\ncount +-4$/m);
  expect((await cli('series get s --resolution day --from 2029-12-01')).out).toMatch(/^2029-12-31T\S+ +a +5$/m);
  expect((await cli('series configure s --keep-for 1d')).out).toContain('86400 seconds');
  for (const line of ['series add s a=1.5', 'series add s views', 'series get s --resolution week'])
    expect((await cli(line)).exitCode).toBe(exitCodes.usage.code);
});

it('adds to, reads and configures a series over gRPC', async () => {
  const fixture = await startGrpc();
  await using _ = { [Symbol.asyncDispose]: async () => fixture.close() };
  const client = serviceClient(proto.SeriesService, fixture.client);
  const add = async (amount: bigint) =>
    client.add(create(proto.AddRequestSchema, { series: 's', sums: [{ name: 'n', amount }], wait: true }), asApp);
  expect(await add(-7n)).toMatchObject({ committed: true });
  await expect(add(2n ** 53n)).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
  await client.setRetention(create(proto.SetRetentionRequestSchema, { series: 's', keepSeconds: 60n }), asApp);
  const request = create(proto.GetSeriesRequestSchema, { series: 's', resolution: proto.Resolution.DAY });
  const sums = [{ name: 'n', amount: -7n }];
  expect(await client.getSeries(request, asApp)).toMatchObject({
    totals: sums,
    buckets: [{ start: timestampFromMs(Date.UTC(2030, 0, 1)), sums }],
    keepSeconds: 60n,
    partial: false,
  });
});
