// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runCli } from '../cli/testing/fake-io.ts';
import { retentionOf } from '../services/links/fields/link-retention.ts';
import { ColdExpiry } from '../services/links/retention/cold-expiry.ts';
import { ExpiryJanitor } from '../services/links/retention/expiry-janitor.ts';
import { currentMap, shardOfCode } from '../services/shared/find-shard.ts';
import { JobScheduler } from '../services/shared/leader-jobs.ts';
import { fakeDependencies } from '../services/testing/fake-shards.ts';
import { createAtLevel } from '../services/testing/recorded-links.ts';
import { adminToken, startApi } from './testing/api-fixture.ts';
import type { ApiFixture } from './testing/api-fixture.ts';

const url = 'https://example.com/';
const expiredUrl = 'https://example.com/over';
const dayMs = 86_400_000;
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
let api: ApiFixture;
let admin: Api.Methods;

beforeEach(async () => {
  api = await startApi();
  admin = as(adminToken);
});
afterEach(async () => api.server.close());

const as = (token: string): Api.Methods => connect({ nodes: [api.origin], token }).api;
const member = async (name: string) => as((await admin.createApiKey({ body: { name, role: 'member' } })).token);
const inDays = (days: number): string => new Date(api.shards.nowMs + days * dayMs).toISOString();
const run = async (line: string) => runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });

/** Creates a link of ann, and lets it expire and be collected. */
async function expire(code: string, fields: Partial<Api.NewLink> = {}): Promise<void> {
  const expiresAtMs = api.shards.nowMs + dayMs;
  const { revision } = await admin.createLink({
    body: { code, url, creatorId: 'ann', expiresAt: inDays(1), ...fields },
  });
  api.shards.nowMs = expiresAtMs;
  const shard = shardOfCode(currentMap(api.shards), code);
  await api.shards.write(shard, [{ type: 'collectExpired', code, revision, expiresAtMs }], options);
}

/** Like `expire`, at a feature level that keeps only a tombstone and the history. */
async function expireToTombstone(code: string, attributes?: { readonly expiredUrl: string }): Promise<void> {
  const expiresAtMs = api.shards.nowMs + dayMs;
  await createAtLevel(api.shards, 5, { code, url, creatorId: 'ann', expiresAtMs, attributes });
  const { revision } = await admin.getLink({ code });
  api.shards.nowMs = expiresAtMs;
  const shard = shardOfCode(currentMap(api.shards), code);
  await api.shards.writeAtLevel(5, { type: 'collectExpired', code, revision, expiresAtMs }, shard);
}

async function expiredLinks(client = admin): Promise<readonly Api.FoundLink[]> {
  return (await client.searchLinks({ status: ['expired'] })).links.toSorted((a, b) => a.code.localeCompare(b.code));
}

async function runJanitor(keepExpiredDays = 0): Promise<void> {
  const retention = retentionOf({ historyDays: 30, keepExpiredDays });
  const tools = { ...fakeDependencies(api.shards), timers: new ManualClock(), retention, onError: () => expect.fail() };
  await new ExpiryJanitor(tools).round();
}

async function keptCodes(): Promise<readonly string[]> {
  return (await admin.listTrash({ includeRetained: true })).links.map(({ code }) => code).toSorted();
}

describe('a link that expired before the history period', () => {
  beforeEach(async () => {
    await expire('sale', { tags: ['spring'], expiredUrl });
    api.shards.nowMs += 32 * dayMs;
  });

  it('is absent from reads and lists, but is in the trash and in searches', async () => {
    await expect(admin.getLink({ code: 'sale' })).rejects.toMatchObject({ status: 410 });
    const pages = [await admin.listLinks({ creatorId: 'ann' }), await admin.listTrash({ includeRetained: false })];
    expect(pages.flatMap(({ links }) => links)).toEqual([]);
    for (const { links } of [await admin.listTrash({}), await admin.searchLinks({})])
      expect(links).toMatchObject([{ code: 'sale' }]);
    const [found] = await expiredLinks(await member('ann'));
    expect(found).toMatchObject({ code: 'sale', tags: ['spring'] });
    expect(found).not.toHaveProperty('keptUntil');
    expect(await expiredLinks(await member('bob'))).toEqual([]);
  });

  it('keeps its clicks when its tag is renamed', async () => {
    const { revision } = await admin.updateLink({ code: 'sale', body: { expiresAt: inDays(1) } });
    await admin.importClicks({ body: { code: 'sale', visits: [{ at: inDays(0), count: 7 }] } });
    api.counts.beginShutdown();
    api.shards.nowMs += 40 * dayMs;
    await admin.updateLink({ code: 'sale', ifRevision: revision, body: { tags: ['fair'] } });
    const clicks = async () =>
      (await api.request('GET', `/api/v1/clicks?tag=fair&from=${inDays(-50).slice(0, 10)}`)).body;
    await expect.poll(clicks).toMatchObject({ total: 7 });
  });

  it('can be changed, transferred and deleted by its owner, but by no other member', async () => {
    const ann = await member('ann');
    const bob = await member('bob');
    await admin.setTeam({ name: 'ops', body: { members: ['ann'] } });
    const change = { code: 'sale', body: { expiredUrl: url } };
    const attempts = [
      async () => bob.updateLink(change),
      async () => bob.deleteLink({ code: 'sale' }),
      async () => bob.transferLink({ body: { code: 'sale', creatorId: 'bob' } }),
      async () => bob.restoreLink({ body: { code: 'sale' } }),
    ];
    for (const attempt of attempts) await expect(attempt()).rejects.toMatchObject({ status: 404 });
    await ann.updateLink(change);
    await ann.transferLink({ body: { code: 'sale', creatorId: 'team:ops' } });
    expect(await expiredLinks()).toMatchObject([{ creatorId: 'team:ops', expiredUrl: url }]);
    await admin.deleteLink({ code: 'sale' });
    expect(await expiredLinks()).toEqual([]);
  });

  it('can be changed and revived in a transaction, which is rolled back as a whole', async () => {
    const change = async (...body: object[]) => (await api.request('POST', '/api/v1/changes', { body })).status;
    const rename = { updateLink: { code: 'sale', title: 'Sale' } };
    expect(await change(rename, { putKey: { key: 'sale', value: '', ifRevision: 99 } })).toBe(412);
    expect((await expiredLinks())[0]).not.toHaveProperty('title');
    expect(await change(rename, { updateLink: { code: 'sale', expiresAt: null } })).toBe(200);
    expect(await admin.getLink({ code: 'sale' })).toMatchObject({ title: 'Sale', expiresAt: null });
  });

  it('keeps its fields, owner and block through an export and an import', async () => {
    expect((await (await member('ann')).exportLinks({ cursor: 'trash.' })).links).toMatchObject([{ code: 'sale' }]);
    await admin.blockLink({ body: { code: 'sale' } });
    const [original] = await expiredLinks();
    const links = (await admin.exportLinks({})).links.map((link) => ({ ...link, code: 'copy' }));
    for (const status of ['created', 'exists'])
      expect(await admin.importLinks({ body: { links } })).toMatchObject({ results: [{ status }] });
    const kept = { url, expiredUrl, creatorId: 'ann', tags: ['spring'], blocked: true, expiresAt: original?.expiresAt };
    expect(await expiredLinks()).toMatchObject([kept, kept]);
  });

  it('moves with all links of its owner, while deleted links are reported', async () => {
    await admin.createLink({ body: { code: 'old', url, creatorId: 'ann' } });
    await admin.deleteLink({ code: 'old' });
    const { out, err, exitCode } = await run('link transfer --from ann --to bob');
    expect([out, err, exitCode]).toEqual(['transferred 1 link to bob', expect.stringMatching(/trash.*: old$/), 0]);
    expect(await expiredLinks()).toMatchObject([{ creatorId: 'bob' }]);
  });
});

it('fails if --from matches no person', async () => {
  const { err } = await run('link transfer --from leo@example.com --to bob');
  expect(err).toMatch(/"leo@example.com" matches no person/);
});

describe.each<Api.ImportedLink>([
  { code: 'payroll', removalReason: 'expired', expiredUrl },
  { code: 'payroll', url, expiresAt: '2020-01-01T00:00:00Z', expiredUrl },
])("a member's import of the expired redirect %j", (row) => {
  const body = { links: [row] };

  it('belongs to the member', async () => {
    const bob = await member('bob');
    await bob.importLinks({ body });
    api.shards.nowMs += 1000;
    expect(await expiredLinks(bob)).toMatchObject([{ code: 'payroll', creatorId: 'bob', expiredUrl }]);
    await expect(bob.importLinks({ body: { links: [{ ...row, code: 'x', creatorId: 'ann' }] } })).rejects.toMatchObject(
      { status: 403 },
    );
  });
});

it.each([
  { isNew: true, days: undefined, kept: ['fallback', 'plain'] },
  { isNew: true, days: 20, kept: ['fallback'] },
  { isNew: false, days: undefined, kept: ['fallback', 'plain'] },
  { isNew: false, days: 40, kept: ['fallback', 'plain'] },
  { isNew: false, days: 0, kept: ['fallback', 'plain'] },
])(
  'with links.keepExpiredDays=$days (new cluster: $isNew), keeps $kept after a month',
  async ({ isNew, days, kept }) => {
    api.shards.keepsExpiredLinks = isNew;
    await expire('fallback', { expiredUrl });
    await expire('plain');
    api.shards.nowMs += 19 * dayMs;
    await runJanitor(days);
    expect(await keptCodes()).toEqual(['fallback', 'plain']);
    api.shards.nowMs += 12 * dayMs;
    await runJanitor(days);
    expect(await keptCodes()).toEqual(kept);
  },
);

it('after an upgrade, recovers the expired links that have a history or still redirect, in one scan', async () => {
  api.shards.keepsExpiredLinks = false;
  await expireToTombstone('ancient', { expiredUrl });
  await expireToTombstone('forgotten');
  api.shards.nowMs += 31 * dayMs;
  await expireToTombstone('recent');
  expect(await expiredLinks()).toMatchObject([{ code: 'recent' }]);
  await runJanitor();
  expect(await expiredLinks()).toMatchObject([
    { code: 'ancient', creatorId: 'unowned', expiredUrl },
    { code: 'recent', creatorId: 'ann' },
  ]);
  expect((await run('link transfer --from unowned --to bob')).out).toBe('transferred 1 link to bob');
  api.shards.calls.length = 0;
  await runJanitor();
  expect(api.shards.calls.filter(({ type }) => type === 'write')).toEqual([]);
});

it('collects the expired links that the engine has not', async () => {
  const tools = { ...fakeDependencies(api.shards), timers: new ManualClock(), onError: () => expect.fail() };
  const job = new ColdExpiry(tools, new JobScheduler(tools));
  const writesOfRound = async (): Promise<number> => {
    api.shards.calls.length = 0;
    await job.round();
    return api.shards.calls.filter(({ type }) => type === 'write').length;
  };
  await admin.createLink({ body: { code: 'first', url, expiresAt: inDays(1) } });
  await admin.createLink({ body: { code: 'second', url, expiresAt: inDays(3) } });
  api.shards.nowMs += 2 * dayMs;
  expect([await writesOfRound(), await writesOfRound()]).toEqual([1, 0]);
  api.shards.nowMs += 2 * dayMs;
  expect([await writesOfRound(), await writesOfRound()]).toEqual([1, 0]);
});

it.each([
  { gapDays: 3, collects: true },
  { gapDays: 8, collects: false },
])('after $gapDays days off, links in chunks are collected: $collects', async ({ gapDays, collects }) => {
  const tools = { ...fakeDependencies(api.shards), timers: new ManualClock(), onError: () => expect.fail() };
  await admin.createLink({ body: { code: 'first', url, expiresAt: inDays(1) } });
  const map = { ...currentMap(api.shards), clock: { recordedMs: api.shards.nowMs } };
  api.shards.map = () => map;
  api.shards.nowMs += gapDays * dayMs;
  api.shards.calls.length = 0;
  await new ColdExpiry(tools, new JobScheduler(tools), 7 * dayMs).round();
  expect(api.shards.calls.some(({ type }) => type === 'write')).toBe(collects);
});

it('lists the deleted links of the trash without the expired ones, across pages', async () => {
  for (const code of ['a', 'b']) {
    await admin.createLink({ body: { code, url } });
    await admin.deleteLink({ code });
    await expire(`${code}-over`);
  }
  const first = await admin.listTrash({ reason: 'deleted', limit: 1 });
  const second = await admin.listTrash({ reason: 'deleted', limit: 1, cursor: first.nextCursor });
  expect([first, second]).toMatchObject([{ links: [{ code: 'b' }] }, { links: [{ code: 'a' }] }]);
  expect(second).not.toHaveProperty('nextCursor');
  expect((await admin.listTrash({ reason: 'expired' })).links).toMatchObject([{ code: 'b-over' }, { code: 'a-over' }]);
});

it('expired links are kept indefinitely by default, in an upgraded cluster too', async () => {
  const ann = await member('ann');
  expect(await ann.getExpiryPolicy()).toEqual({});
  api.shards.keepsExpiredLinks = false;
  expect(await ann.getExpiryPolicy()).toEqual({});
});
