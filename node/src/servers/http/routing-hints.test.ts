// SPDX-License-Identifier: Apache-2.0
import { create as message } from '@bufbuild/protobuf';
import { connect } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import {
  BatchCreateLinksRequestSchema,
  CreateLinkRequestSchema,
  GetRoutingHintRequestSchema,
  LinksService,
} from '@shortlink/proto/links.ts';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { FakeShards, fakeDependencies } from '../../services/testing/fake-shards.ts';
import { asApp, startGrpc } from '../grpc/testing/grpc-fixture.ts';
import { apiToken, servicesOver, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture } from '../testing/api-fixture.ts';

const body = { url: 'https://example.com/' };
const apis = new Map<string, ApiFixture>();
const apiIn = (region: string): ApiFixture => defined(apis.get(region), 'API');
const homeOf = (link: unknown): string => ((link as { code: string }).code < 'i' ? 'eu' : 'us');
const hintOf = async (region: string) =>
  (await apiIn(region).request('GET', '/api/v1/cluster')).headers.get('x-shortlink-near');
const create = async (region: string, headers: Record<string, string>, more = {}) =>
  apiIn(region).request('POST', '/api/v1/links', { body: { ...body, ...more }, headers });

const shards = new FakeShards(['i']);
const dependencies = fakeDependencies(shards);
const servicesIn = (region: string) => servicesOver({ ...dependencies, region });

beforeAll(async () => {
  const usual = defined(shards.map(), 'map');
  const homed = usual.shards.map((shard, i) => ({ ...shard, home: [undefined, 'us'][i], replicas: [] }));
  vi.spyOn(shards, 'map').mockReturnValue({ ...usual, shards: homed, regions: { homes: ['eu', 'us'], readers: 2 } });
  for (const region of ['eu', 'us', 'ap']) apis.set(region, await startApi(servicesIn(region)));
});
afterAll(async () => {
  await Promise.all([...apis.values()].map(async ({ server }) => server.close()));
});

it.each(['eu', 'us'])(
  'a create request in region %s gets a code from a shard whose home is that region',
  async (region) => {
    for (let i = 0; i < 5; i++) {
      const hinted = { 'idempotency-key': `${region}${i}`, 'x-shortlink-near': (await hintOf(region)) ?? '' };
      const client = connect({ nodes: [apiIn(region).origin], token: apiToken });
      const links = [
        (await create(region, {})).body,
        (await create(region, {}, { title: 'with an attribute' })).body,
        (await create(region, hinted)).body,
        await client.links.create(body),
        await client.links.create(body),
      ];
      expect(links.map(homeOf)).toEqual(links.map(() => region));
    }
  },
);

it('if a request is retried in another region, the retry returns the original result (RG-I4)', async () => {
  const near = (await hintOf('us')) ?? '';
  for (const headers of [{ 'idempotency-key': 'hinted', 'x-shortlink-near': near }, { 'idempotency-key': 'plain' }]) {
    const first = await create('us', headers);
    expect(first.status).toBe(201);
    for (const region of ['eu', 'ap']) expect((await create(region, headers)).body).toEqual(first.body);
  }
  const own = { body, idempotencyKey: 'own' };
  const [first, retry] = await Promise.all(
    ['eu', 'us'].map(async (region) => connect({ nodes: [apiIn(region).origin], token: apiToken }).api.createLink(own)),
  );
  expect(retry).toEqual(first);
});

it('if the node has a routing hint, "X-Shortlink-Near: ask" returns the hint instead of creating a link', async () => {
  const response = await create('eu', { 'x-shortlink-near': 'ask' }, { code: 'asked' });
  expect([response.status, response.headers.get('x-shortlink-near')]).toEqual([
    412,
    expect.stringMatching(/^[0-9a-f]{8}$/),
  ]);
  expect(await hintOf('ap')).toBeNull();
  expect((await create('ap', { 'x-shortlink-near': 'ask' }, { code: 'asked' })).status).toBe(201);
});

it('a malformed hint is rejected', async () => {
  expect(await create('eu', { 'x-shortlink-near': 'eu' })).toMatchObject({
    status: 422,
    body: { field: 'X-Shortlink-Near' },
  });
});

it('gRPC returns and accepts the same routing hints as HTTP', async () => {
  const grpc = await startGrpc(servicesIn('us'));
  onTestFinished(async () => grpc.close());
  const links = serviceClient(LinksService, grpc.client);
  const { routingHint } = await links.getRoutingHint(message(GetRoutingHintRequestSchema), asApp);
  const batch = { links: Array.from({ length: 20 }, () => body), idempotencyKey: 'batch', routingHint };
  const { results } = await links.batchCreateLinks(message(BatchCreateLinksRequestSchema, batch), asApp);
  expect(results.map(({ outcome }) => homeOf(outcome.value))).toEqual(batch.links.map(() => 'us'));

  const request = message(CreateLinkRequestSchema, { link: body, idempotencyKey: 'grpc', routingHint });
  const { link } = await links.createLink(request, asApp);
  const retry = await create('eu', { 'idempotency-key': 'grpc', 'x-shortlink-near': routingHint });
  expect([homeOf(link), retry.body]).toMatchObject(['us', { code: link?.code }]);
  await expect(links.createLink({ ...request, routingHint: 'us' }, asApp)).rejects.toThrow('routing_hint must be');
});
