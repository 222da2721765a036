// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { FakeShards, fakeDependencies } from '../../services/testing/fake-shards.ts';
import { apiToken, servicesOver, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture } from '../testing/api-fixture.ts';

const body = { url: 'https://example.com/' };
const apis = new Map<string, ApiFixture>();
const apiIn = (region: string): ApiFixture => defined(apis.get(region), 'API');
const homeOf = (link: unknown): string => ((link as { code: string }).code < 'i' ? 'eu' : 'us');
const hintOf = async (region: string) =>
  (await apiIn(region).ask('GET', '/api/v1/cluster')).headers.get('x-shortlink-near');
const create = async (region: string, headers: Record<string, string>, more = {}) =>
  apiIn(region).ask('POST', '/api/v1/links', { body: { ...body, ...more }, headers });

beforeAll(async () => {
  const shards = new FakeShards(['i']);
  const usual = defined(shards.map(), 'map');
  const homed = usual.shards.map((shard, i) => ({ ...shard, home: [undefined, 'us'][i] }));
  vi.spyOn(shards, 'map').mockReturnValue({ ...usual, shards: homed, regions: { homes: ['eu', 'us'], readers: 2 } });
  const dependencies = fakeDependencies(shards);
  for (const region of ['eu', 'us', 'ap']) apis.set(region, await startApi(servicesOver({ ...dependencies, region })));
});
afterAll(async () => {
  await Promise.all([...apis.values()].map(async ({ server }) => server.close()));
});

it.each(['eu', 'us'])('a create in %s gets a code of that home', async (region) => {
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
});

it('a retry through another region returns the first result (RG-I4)', async () => {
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

it('a request for a hint creates nothing, unless the node has none', async () => {
  const asked = await create('eu', { 'x-shortlink-near': 'ask' }, { code: 'asked' });
  expect([asked.status, asked.headers.get('x-shortlink-near')]).toEqual([412, expect.stringMatching(/^[0-9a-f]{8}$/)]);
  expect(await hintOf('ap')).toBeNull();
  expect((await create('ap', { 'x-shortlink-near': 'ask' }, { code: 'asked' })).status).toBe(201);
});

it('a malformed hint is rejected', async () => {
  expect(await create('eu', { 'x-shortlink-near': 'eu' })).toMatchObject({
    status: 422,
    body: { field: 'X-Shortlink-Near' },
  });
});
