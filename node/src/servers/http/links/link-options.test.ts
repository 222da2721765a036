// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, expect, it } from 'vitest';
import { takeVisit } from '../../../services/links/visit/visit-limits.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const url = 'https://example.org/';
const shown = {
  validFrom: '2030-01-01T00:00:00.000Z',
  expiredUrl: 'https://example.org/over',
  maxVisits: 2,
  forwardQuery: true,
  confirmVisit: true,
  forwardPath: true,
  urlTemplate: 'https://example.com/{1}?q={path}',
  rules: [
    { countries: ['GB'], url },
    { percent: 30, url },
  ],
};
const all = { ...shown, url, password: 'hunter2' };
let api: ApiFixture;
let dependencies: ReturnType<typeof fakeDependencies>;

beforeAll(async () => {
  api = await startApi();
  dependencies = fakeDependencies(api.shards);
});
afterAll(async () => api.server.close());

it("a link's options are stored and survive an update, and no response contains the password or its hash", async () => {
  const body = {
    ...all,
    code: 'a',
    creatorId: 'ann',
    rules: [
      { countries: [' uk', 'GB'], devices: [], url },
      { percent: 30, url },
    ],
  };
  const responses = [
    await api.request('POST', '/api/v1/links', { body }),
    await api.request('PATCH', '/api/v1/links/a', { body: { title: 'A' } }),
    await api.request('GET', '/api/v1/links/a', { token: adminToken }),
  ];
  for (const response of responses) expect(response.body).toMatchObject({ ...shown, hasPassword: true });
  const nulls = Object.fromEntries([...Object.keys(shown), 'password'].map((name) => [name, null]));
  const cleared = await api.request('PATCH', '/api/v1/links/a', { body: nulls });
  for (const name of [...Object.keys(shown), 'hasPassword']) expect(cleared.body).not.toHaveProperty(name);
  await api.request('PATCH', '/api/v1/links/a', { body: { password: 'hunter2' } });
  for (const path of ['links:history?code=a', 'links?creatorId=ann', 'links:export', 'links:search'])
    responses.push(await api.request('GET', `/api/v1/${path}`));
  expect(responses.map(({ status }) => status)).toEqual([201, 200, 200, 200, 200, 200, 200]);
  expect(responses[3]?.body).toMatchObject({ versions: [{ changed: ['password'] }, {}, {}, {}] });
  expect(JSON.stringify(responses.map((response) => response.body))).not.toMatch(/hunter2|scrypt|passwordHash/);
});

it.each([
  ['POST', 'links', (password: string) => ({ url, password, code: 'retried' })],
  ['PATCH', 'links/retried', (password: string) => ({ password })],
  ['POST', 'changes', (password: string) => [{ updateLink: { code: 'retried', password } }]],
])(
  '%s %s with a password is idempotent, and a retry with a different password is rejected',
  async (method, path, bodyOf) => {
    const request = async (password: string) =>
      api.request(method, `/api/v1/${path}`, { body: bodyOf(password), headers: { 'idempotency-key': path } });
    const first = await request('one');
    expect(first.status).toBeLessThan(300);
    expect((await request('one')).body).toEqual(first.body);
    expect((await request('two')).body).toMatchObject({ type: expect.stringContaining('idempotency') });
  },
);

it.each([
  [{ password: ' ' }, 'password'],
  [{ password: 'é'.repeat(65) }, 'password'],
  [{ passwordHash: 'x' }, 'passwordHash'],
  [{ maxVisits: 0 }, 'maxVisits'],
  [{ maxVisits: -1 }, 'maxVisits'],
  [{ validFrom: 'tomorrow' }, 'validFrom'],
  [{ validFrom: '2040-01-01T00:00:00Z', expiresAt: '2040-01-01T00:00:00Z' }, 'validFrom'],
  [{ expiredUrl: 'ftp://example.org/' }, 'expiredUrl'],
  [{ rules: [{ devices: ['ios'], url: 'https://go.example.com/loop' }] }, 'rules[0].url'],
  [{ rules: [{ url }] }, 'rules'],
  [{ rules: [{ devices: ['phone'], url }] }, 'rules'],
  [{ rules: [{ countries: ['Germany'], url }] }, 'rules'],
  [{ rules: Array.from({ length: 21 }, () => ({ devices: ['ios'], url })) }, 'rules'],
  [{ rules: ['ios', 'linux'].map((name) => ({ devices: [name], url: url + 'x'.repeat(5000) })) }, 'rules'],
])('rejects invalid options (%#)', async (fields, field) => {
  const response = await api.request('POST', '/api/v1/links', { body: { url, ...fields } });
  expect(response).toMatchObject({ status: 422, body: { field } });
});

it('limits the number of passwords in a batch, and uses a different salt for each password', async () => {
  const request = async (count: number) =>
    api.request('POST', '/api/v1/links:batch', {
      body: { links: [{ url }, ...Array.from({ length: count }, () => ({ url, password: 'p', creatorId: 'batch' }))] },
      headers: { 'idempotency-key': 'batch' },
    });
  expect(await request(21)).toMatchObject({ status: 422, body: { field: 'links' } });
  await request(20);
  const page = await api.links.list(
    { creatorId: 'batch', limit: 99 },
    { deadlineMs: Infinity, consistency: 'linearizable' },
  );
  expect(new Set(page.links.map(({ passwordHash }) => passwordHash)).size).toBe(20);
});

it('only admin exports include password hashes; a protected link imported without its hash is disabled', async () => {
  const link = await api.links.create({ url, code: 'moved', password: 'p', maxVisits: 2 }, { deadlineMs: Infinity });
  await takeVisit(dependencies, link, { deadlineMs: Infinity });
  const exported = async (code: string, token?: string) => {
    const { body } = await api.request('GET', '/api/v1/links:export?cursor=l', token === undefined ? {} : { token });
    return (body as { links: { code: string }[] }).links.find((one) => one.code === code);
  };
  const rows = [
    { ...(await exported('moved', adminToken)), code: 'with-hash' },
    { ...(await exported('moved')), code: 'without-hash' },
    { url, passwordHash: 'scrypt$30$8$1$00$00' },
  ];
  expect((await api.request('POST', '/api/v1/links:import', { body: { links: rows } })).body).toMatchObject({
    results: [{ status: 'created' }, { message: expect.stringContaining('disabled') }, { status: 'invalid' }],
  });
  const { passwordHash } = link;
  expect(await exported('with-hash', adminToken)).toMatchObject({ passwordHash, usedVisits: 1, disabled: false });
  expect(await exported('without-hash')).toMatchObject({ usedVisits: 1, disabled: true });
});

it('returns usedVisits for a link with a visit limit, except in a stale read', async () => {
  const link = await api.links.create({ url, code: 'limited', maxVisits: 5 }, { deadlineMs: Infinity });
  const get = async (headers = {}) => (await api.request('GET', '/api/v1/links/limited', { headers })).body;
  expect(await get()).not.toHaveProperty('usedVisits');
  await takeVisit(dependencies, link, { deadlineMs: Infinity });
  expect(await get()).toHaveProperty('usedVisits', 1);
  expect(await get({ 'x-shortlink-consistency': 'stale' })).not.toHaveProperty('usedVisits');
});

it.each([0, 101, 33.3, '50'])('rejects a rule with the percent %j', async (percent) => {
  const { status, body } = await api.request('POST', '/api/v1/links', { body: { url, rules: [{ percent, url }] } });
  expect([status, JSON.stringify(body)]).toEqual([422, expect.stringContaining('percent')]);
});

it('a change of only a percentage is a version in the history', async () => {
  await api.request('POST', '/api/v1/links', { body: { url, code: 'split', rules: [{ percent: 30, url }] } });
  await api.request('PATCH', '/api/v1/links/split', { body: { rules: [{ percent: 60, url }] } });
  expect((await api.request('GET', '/api/v1/links:history?code=split')).body).toMatchObject({
    versions: [{ changed: ['rules'], link: { rules: [{ percent: 60 }] } }, { link: { rules: [{ percent: 30 }] } }],
  });
});
