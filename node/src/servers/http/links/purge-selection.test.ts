// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { allPartitions } from '../../../core/links/clicks/rows/click-records.ts';
import type { RecordKind } from '../../../core/statemachine/rows/record-row.ts';
import { overviewSeries } from '../../../services/analytics/click-storage/click-series.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { person, recordVisits } from '../../../services/analytics/clicks/testing/click-cluster.ts';
import { dateOf, storeDailySums } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { retentionOf } from '../../../services/links/fields/link-retention.ts';
import { newLinksService } from '../../../services/links/links.ts';
import type { LinksService } from '../../../services/links/links.ts';
import { ExpiryJanitor } from '../../../services/links/retention/expiry-janitor.ts';
import { listRecords } from '../../../services/records/records.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { memorySearch } from '../../../services/testing/memory-search.ts';
import { apiToken } from '../../testing/api-fixture.ts';
import { dayMs, email, startPeople, statusOf } from '../../testing/people-fixture.ts';
import type { People } from '../../testing/people-fixture.ts';

const url = 'https://example.com/';
const tag = 'customer:7';
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
let people: People;
let admin: Api.Methods;

beforeEach(async () => {
  people = await startPeople();
  ({ admin } = people);
});

type Selection = Parameters<Api.Methods['purgeLinks']>[0]['body'];

const dependencies = () => ({ ...fakeDependencies(people.api.shards), random: new SystemRandom() });
const create = async (code: string, creatorId = 'app', more: Partial<Api.NewLink> = {}) =>
  admin.createLink({ body: { url: `${url}secret-${code}`, code, creatorId, tags: [tag], ...more } });
const purged = async (body: Selection, client = admin) => (await client.purgeLinks({ body })).codes.toSorted();
const records = async (kind: RecordKind) =>
  (await listRecords(dependencies(), kind, { limit: 1000 }, options)).map(({ id }) => id);
const applicationKey = async (role: Api.NewApiKey['role'] = 'member') =>
  admin.createApiKey({ body: { name: 'app', creatorId: 'app', role, application: true } });

async function visit(code: string): Promise<void> {
  const { shards, links } = people.api;
  const visits = [{ link: await links.get(code, options), visitor: person, atMs: shards.nowMs }];
  await recordVisits({ ...dependencies(), eventsKeepMs: shards.eventsKeepMs }, visits);
}

async function eventsOf(code: string): Promise<string> {
  const lists = [await admin.listEvents({ code }), await admin.listEvents({ code, type: ['link.clicked'] })];
  return JSON.stringify(lists.flatMap(({ events }) => events));
}

/** Half of a request's remaining time passes whenever it reads the clock, so it handles only one page. */
function purgeSlowly(): LinksService['purgeMatching'] {
  return async (query, call) => {
    const deadlineMs = 2 ** 50;
    let leftMs = deadlineMs;
    const clock = { ...dependencies().clock, monotonicMs: () => deadlineMs - (leftMs *= 0.49) };
    return newLinksService({ ...dependencies(), clock }, policy).purgeMatching(query, { ...call, deadlineMs });
  };
}

async function purgeInPages(
  page: (cursor?: string) => Promise<{ readonly codes: readonly string[]; readonly nextCursor?: string | undefined }>,
): Promise<readonly string[]> {
  const all: string[] = [];
  for (let cursor: string | undefined, pages = 0; pages < 50; pages++) {
    const { codes, nextCursor } = await page(cursor);
    all.push(...codes);
    if (nextCursor === undefined) return all;
    cursor = nextCursor;
  }
  return expect.fail('the purge makes no progress');
}

describe('an administrator', () => {
  test.each<Selection>([
    { tag },
    { externalId: 'order' },
    { tag, creatorId: 'ap' },
    { externalId: 'order', creatorId: 'ap', dryRun: true },
    { everything: true, creatorId: 'ap' },
    { tag: 'Customer:7', creatorId: 'app' },
    { tag, creatorId: 'app', allOwners: true },
    { creatorId: 'app' },
    { everything: true },
    { everything: true, allOwners: true },
    { everything: true, creatorId: 'app', tag },
    { tag, creatorId: 'app', cursor: 'YXBw/statistics.' },
    { everything: true, creatorId: 'bob', cursor: 'YXBw/statistics.' },
    { everything: true, creatorId: 'app', dryRun: true, cursor: 'YXBw/statistics.' },
  ])('cannot purge %j', async (body) => {
    await create('a', 'app', { externalId: 'order' });
    expect(await statusOf(admin.purgeLinks({ body }))).toBe(422);
    expect(await statusOf(admin.getLink({ code: 'a' }))).toBe(200);
  });

  test('can repeat a purge that took the last link of an application', async () => {
    await applicationKey();
    await create('a');
    expect([await purged({ tag, creatorId: 'app' }), await purged({ tag, creatorId: 'app' })]).toEqual([['a'], []]);
  });

  test('cannot purge a user ID that nobody has, even with the key of an application', async () => {
    const app = people.using(await applicationKey('admin'));
    const { userId } = await people.invite();
    const customer = `user:${'1'.repeat(24)}`;
    await app.createLink({ body: { url, code: 'a', creatorId: customer } });
    await expect(purged({ everything: true, creatorId: `user:${'0'.repeat(24)}` }, app)).rejects.toThrow('spelling');
    expect(await purged({ everything: true, creatorId: customer }, app)).toEqual(['a']);
    await admin.setTeam({ name: 'ops', body: {} });
    for (const creatorId of [`user:${userId}`, 'team:ops']) expect(await purged({ tag, creatorId }, app)).toEqual([]);
  });

  test('purges the links of a selected team by default, but names the owner that is erased', async () => {
    const key = await applicationKey('admin');
    await admin.setTeam({ name: 'ops', body: { members: ['app'] } });
    await Promise.all([create('a'), create('b', 'team:ops')]);
    const inTeam = people.browser({ authorization: `Bearer ${key.token}`, 'x-shortlink-team': 'ops' });
    expect(await statusOf(purged({ tag }, people.using(key)))).toBe(422);
    expect(await statusOf(purged({ everything: true }, inTeam))).toBe(422);
    expect(await statusOf(purged({ tag, allOwners: true }, inTeam))).toBe(422);
    expect(await purged({ tag }, inTeam)).toEqual(['b']);
  });
});

test("besides administrators, only an application's own key can purge, and only its own links", async () => {
  const key = await applicationKey('editor');
  const app = people.using(key);
  const session = await people.accept(await people.invite('editor'));
  const keySession = people.browser();
  await keySession.createSession({ body: { token: key.token } });
  const others = {
    session,
    keySession,
    personalKey: people.using(await session.createPersonalKey({ body: { name: 'own' } })),
    heldKey: people.using(await admin.createApiKey({ body: { name: 'held', creatorId: email, role: 'editor' } })),
    signedToken: people.using(await app.issueToken({ body: { grants: ['read owner=app', 'write owner=app'] } })),
    sharedToken: people.using({ token: apiToken }),
  };
  await Promise.all([create('a'), create('b', 'bob'), session.createLink({ body: { url, code: 'c', tags: [tag] } })]);
  for (const [name, client] of Object.entries(others)) expect(await statusOf(purged({ tag }, client)), name).toBe(403);
  for (const body of [
    { tag, creatorId: 'bob' },
    { tag, allOwners: true },
    { everything: true, creatorId: 'app' },
  ])
    expect(await statusOf(purged(body, app))).toBe(403);
  expect(await purged({ tag, creatorId: 'app' }, app)).toEqual(['a']);
});

test.each<Selection>([{ tag }, { externalId: 'order' }])(
  "an editor's purge of %j without an owner fails if it leaves a match of another owner",
  async (body) => {
    const app = people.using(await applicationKey('editor'));
    await create('own', 'app', { externalId: 'order' });
    await create('unrelated', 'bob', { tags: [] });
    expect([await purged(body, app), await purged(body, app)]).toEqual([['own'], []]);
    await app.createLink({ body: { url, code: 'theirs', creatorId: 'acme', tags: [tag], externalId: 'order' } });
    await expect(purged(body, app)).rejects.toThrow('"acme"');
    await admin.deleteLink({ code: 'theirs' });
    await expect(purged({ ...body, dryRun: true }, app)).rejects.toThrow('"acme"');
    expect(await purged({ ...body, creatorId: 'app' }, app)).toEqual([]);
    expect(await purged(body, people.using(await applicationKey('member')))).toEqual([]);
  },
);

describe.each([
  ['a complete', 1000],
  ['a full', 2],
  ['no', 0],
])('with %s search index', (_, maxLinks) => {
  const ofApp = ['a-live', 'b-expired', 'x-deleted', 'y-blocked'];
  test.each<[Selection, string[]]>([
    [{ tag, creatorId: 'app' }, ofApp],
    [{ tag, allOwners: true }, [...ofApp, 'z-bob']],
    [{ externalId: 'order', allOwners: true }, ['x-deleted', 'z-bob']],
    [{ everything: true, creatorId: 'app' }, ['a-live', 'b-expired', 'c-untagged', 'x-deleted', 'y-blocked']],
  ])('a purge of %j erases its links in every state', async (query, expected) => {
    const { shards } = people.api;
    await create('a-live');
    await create('b-expired', 'app', { expiresAt: new Date(shards.nowMs + 1000).toISOString() });
    await create('c-untagged', 'app', { tags: [] });
    await create('x-deleted', 'app', { externalId: 'order' });
    await create('y-blocked');
    await create('z-bob', 'bob', { externalId: 'order' });
    await admin.deleteLink({ code: 'x-deleted' });
    await people.api.links.setBlocked('y-blocked', true, options);
    shards.nowMs += 1000;
    const search = maxLinks === 0 ? undefined : memorySearch(dependencies(), maxLinks);
    const links = newLinksService({ ...dependencies(), search }, policy);
    for (const dryRun of [true, false]) {
      const { codes, nextCursor } = await links.purgeMatching({ ...query, dryRun }, options);
      expect([codes.toSorted(), nextCursor]).toEqual([expected, undefined]);
    }
    expect((await records('linkPurge')).filter((id) => !id.includes('\0'))).toEqual(expected);
    for (const code of expected) expect(await eventsOf(code)).not.toMatch(/secret|order/);
  });

  test("an editor's purge by tag erases its own links before it names the other owners", async () => {
    await Promise.all([create('a'), create('b', 'app', { tags: [] }), create('z', 'bob')]);
    const search = maxLinks === 0 ? undefined : memorySearch(dependencies(), maxLinks);
    const links = newLinksService({ ...dependencies(), search }, policy);
    const actor = { name: 'app', creatorId: 'app', isApplication: true };
    await expect(links.purgeMatching({ tag }, { ...options, actor })).rejects.toThrow('"bob"');
    expect(await records('linkPurge')).toEqual(['a']);
  });
});

describe('erasing an owner', () => {
  const total = async (creatorId: string) => (await admin.getClicks({ creatorId, currentLinks: false })).total;
  const everything = { everything: true, creatorId: 'app' };

  async function fold(): Promise<void> {
    const tools = { ...dependencies(), keepDays: 0, pace: async () => {} };
    for (const shard of [1, 2]) await foldPartitions(tools, shard, allPartitions);
  }

  test('erases their statistics and reports, keeps their codes reserved, and lets later clicks count', async () => {
    const { shards, links } = people.api;
    await Promise.all([create('a'), create('b', 'bob')]);
    await storeDailySums(shards, await links.get('a', options), { [dateOf(shards.nowMs)]: { n: 1, 'h:0': 1 } });
    await Promise.all([visit('a'), visit('b')]);
    await fold();
    await visit('a');
    for (const creatorId of ['app', 'bob']) await admin.createSharedReport({ body: { tag, creatorId } });
    expect([await purged({ ...everything, dryRun: true }), await total('app')]).toEqual([['a'], 3]);

    expect([await purged(everything), await total('app'), await total('bob')]).toEqual([['a'], 0, 1]);
    await fold();
    const stored = [...(await records('clickRow')), ...(await records('seriesBucket'))];
    expect([stored.filter((id) => /^(?:a|app)\0/.test(id)), await total('app')]).toEqual([[], 0]);
    expect((await admin.listSharedReports({})).reports).toMatchObject([{ creatorId: 'bob' }]);
    expect([await statusOf(create('a')), await purged(everything)]).toEqual([409, []]);

    await create('c');
    await visit('c');
    expect(await total('app')).toBe(1);
    await fold();
    expect(await total('app')).toBe(1);
  });

  test.each(['listed', 'deleted'])('covers the former creator IDs of a merged person who is %s', async (state) => {
    const { userId: id } = await people.invite();
    const { userId: from } = await admin.inviteUser({ body: { email: 'lee@example.com', role: 'member' } });
    const [creatorId, formerId] = [`user:${id}`, `user:${from}`];
    await Promise.all([create('moved', formerId), create('gone', formerId), create('bobs', 'bob')]);
    await create('untagged', formerId, { tags: [] });
    await visit('gone');
    for (const code of ['gone', 'untagged']) await admin.deleteLink({ code });
    await admin.mergeUser({ id, body: { from } });
    if (state === 'deleted') await admin.deleteUser({ id });
    expect(await purged({ tag, creatorId })).toEqual(['gone', 'moved']);
    expect(await admin.purgeLinks({ body: { everything: true, creatorId } })).toMatchObject({
      codes: ['untagged'],
      creatorIds: [creatorId, formerId],
    });
    await fold();
    expect((await records('clickRow')).filter((row) => row.startsWith(formerId))).toEqual([]);
    expect(await records('linkPurge')).toContain(overviewSeries(formerId));
  });

  test('leaves a former creator ID alone while an application has a key for it', async () => {
    const { userId: id } = await people.invite();
    const from = 'news@example.com';
    const key = await admin.createApiKey({
      body: { name: 'news', creatorId: from, role: 'member', application: true },
    });
    await admin.mergeUser({ id, body: { from } });
    await people.using(key).createLink({ body: { url } });
    expect(await admin.purgeLinks({ body: { everything: true, creatorId: `user:${id}` } })).toMatchObject({
      codes: [],
      warnings: [expect.stringContaining(from)],
    });
  });

  test('keeps its owner after it has erased the last link of an address that also names a person', async () => {
    const { links } = people.api;
    await links.create({ url, code: 'imported', creatorId: email }, options);
    vi.spyOn(links, 'purgeMatching').mockImplementation(purgeSlowly());
    const body = { everything: true, creatorId: email };
    const first = await admin.purgeLinks({ body });
    const { userId } = await people.invite();
    await admin.createSharedReport({ body: { tag, creatorId: `user:${userId}` } });
    const rest = await purgeInPages(async (cursor = first.nextCursor) =>
      admin.purgeLinks({ body: { ...body, cursor } }),
    );
    expect([...first.codes, ...rest]).toEqual(['imported']);
    expect((await admin.listSharedReports({})).reports).toHaveLength(1);
  });

  test.each(['links', 'trash', 'clicks'])('rejects an address of a person that has %s of its own', async (state) => {
    const { userId } = await people.invite();
    await create('own', email);
    await people.api.links.create({ url, code: 'imported', creatorId: email }, options);
    if (state === 'clicks') await visit('imported');
    if (state === 'clicks') await admin.purgeLink({ body: { code: 'imported' } });
    if (state === 'trash') await admin.deleteLink({ code: 'imported' });
    const body = { everything: true, creatorId: email };
    for (const selection of [body, { tag, creatorId: email }, { ...body, creatorId: 'Ann@example.com' }]) {
      expect(await statusOf(purged(selection))).toBe(409);
      await expect(purged(selection)).rejects.toThrow(new RegExp(`person:${userId}.*--literal`));
    }
    expect(await admin.purgeLinks({ body: { ...body, literal: true } })).toMatchObject({
      codes: state === 'clicks' ? [] : ['imported'],
      creatorIds: [email],
    });
    expect([await statusOf(purged(body)), await purged({ ...body, literal: true })]).toEqual([409, []]);
    expect(await purged({ ...body, creatorId: `person:${email}` })).toEqual(['own']);
  });

  test('names only the creator IDs whose links a purge by tag has erased', async () => {
    const { userId: id } = await people.invite();
    await create('own', email);
    await people.api.links.create({ url, code: 'gone', creatorId: email }, options);
    await admin.deleteLink({ code: 'gone' });
    await admin.mergeUser({ id, body: { from: email } });
    expect((await admin.purgeLinks({ body: { tag, creatorId: `person:${id}` } })).creatorIds).toEqual([`user:${id}`]);
  });

  test.each([false, true])('can be repeated when only clicks remain (folded: %s)', async (isFolded) => {
    const creatorId = 'customer@example.com';
    await people.api.links.create({ url, code: 'a', creatorId }, options);
    await visit('a');
    if (isFolded) await fold();
    await admin.purgeLink({ body: { code: 'a' } });
    expect(await total(creatorId)).toBe(1);
    expect([await purged({ everything: true, creatorId }), await total(creatorId)]).toEqual([[], 0]);
  });

  test('waits for the clicks that nodes have not committed yet', async () => {
    await create('a');
    const { shards } = people.api;
    const visits = [{ link: await people.api.links.get('a', options), visitor: person, atMs: shards.nowMs }];
    const timers = new ManualClock();
    const links = newLinksService({ ...dependencies(), clickDelay: { maxMs: 3000, timers } }, policy);
    const erasing = links.purgeMatching(everything, options);
    await expect.poll(async () => records('linkPurge')).toContain('a');
    await timers.advance(2000);
    await recordVisits(dependencies(), visits);
    expect(await total('app')).toBe(1);
    await timers.advance(3000);
    expect([(await erasing).nextCursor, await total('app')]).toEqual([undefined, 0]);
  });

  test('requires the feature level of its marker', async () => {
    await create('a');
    people.api.shards.level = 12;
    await expect(purged(everything)).rejects.toThrow('feature level 13');
  });
});

describe('a discarded link', () => {
  const janitor = (keepExpiredDays = 0) => {
    const retention = retentionOf({ historyDays: 30, keepExpiredDays });
    return new ExpiryJanitor({ ...dependencies(), timers: new ManualClock(), retention, onError: () => expect.fail() });
  };

  async function createUsed(code: string, more: Partial<Api.NewLink> = {}): Promise<void> {
    await create(code, 'app', { externalId: `order-${code}`, reportClicks: true, ...more });
    await admin.updateLink({ code, body: { url: `${url}secret-edited` } });
    await visit(code);
  }

  function pass(days: number): void {
    people.api.shards.nowMs += days * dayMs;
  }

  test.each([
    ['a purge by tag', async () => purged({ tag, creatorId: 'app' })],
    ['a purge by ID', async () => purged({ externalId: 'order-old', creatorId: 'app' })],
    ['the background job', async () => janitor().eraseDiscarded()],
  ])('has no personal field in its events after %s, unlike links that can still be found', async (_, erase) => {
    await applicationKey();
    const old = Array.from({ length: 7 }, (__, i) => `old${i}`);
    for (const code of [...old, 'restored', 'again', 'recent'])
      await createUsed(code, code.startsWith('old') ? {} : { tags: [] });
    for (const code of ['restored', 'again', ...old]) await admin.deleteLink({ code });
    for (const code of ['restored', 'again']) await admin.restoreLink({ body: { code } });
    pass(20);
    for (const code of ['again', 'recent']) await admin.deleteLink({ code });
    pass(13);
    await erase();
    for (const code of old) expect(await eventsOf(code)).not.toMatch(/secret|order|link.clicked/);
    expect(await eventsOf('old0')).toContain('link.deleted');
    for (const code of ['restored', 'again', 'recent'])
      expect(await eventsOf(code)).toMatch(/secret.*order.*link.clicked/);
    pass(20);
    await erase();
    for (const code of ['again', 'recent']) expect(await eventsOf(code)).not.toMatch(/secret|order/);
  });

  test.each(['at level 12', 'while retention is held'])(
    'is erased by a purge %s, which stores no position',
    async (when) => {
      const { shards } = people.api;
      const old = Array.from({ length: 7 }, (_, i) => `old${i}`);
      for (const code of [...old, 'live']) await createUsed(code);
      await createUsed('recent', { tags: [] });
      for (const code of old) await admin.deleteLink({ code });
      pass(33);
      await admin.deleteLink({ code: 'recent' });
      if (when === 'at level 12') shards.level = 12;
      else {
        const clock = { recordedMs: shards.nowMs };
        vi.spyOn(shards, 'map').mockReturnValue({ ...defined(shards.map(), 'map'), clock });
        pass(2);
      }
      const purge = purgeSlowly();
      expect(await purgeInPages(async (cursor) => purge({ tag, creatorId: 'app', cursor }, options))).toEqual(['live']);
      for (const code of old) expect(await eventsOf(code)).not.toMatch(/secret|order/);
      expect(await eventsOf('recent')).toContain('secret');
      expect(await records('expiredLinkScan')).toEqual([]);
    },
  );

  test('leaves the events of the next link with its code alone', async () => {
    const { shards } = people.api;
    const map = defined(shards.map(), 'map');
    vi.spyOn(shards, 'map').mockReturnValue({ ...map, policy: { ...map.policy, reuseDeadCodes: true } });
    await createUsed('a');
    await admin.deleteLink({ code: 'a' });
    await create('a', 'bob', { url: `${url}next`, externalId: 'next-id', reportClicks: true });
    await visit('a');
    await applicationKey();
    await purged({ tag, creatorId: 'app' });
    expect(await eventsOf('a')).not.toMatch(/secret|order/);
    expect(await eventsOf('a')).toMatch(/next-id.*link.clicked/);
  });

  test('loses its former destinations, even without an audit log', async () => {
    people.api.shards.eventsKeepMs = 0;
    for (const code of ['old', 'recent', 'live']) await createUsed(code);
    await admin.deleteLink({ code: 'old' });
    pass(31);
    await admin.deleteLink({ code: 'recent' });
    await janitor().eraseDiscarded();
    expect(await records('formerDestinations')).toEqual(['live', 'recent']);
  });

  test('has no personal field in its events once its retention after an expiry has ended', async () => {
    const expiresAt = new Date(people.api.shards.nowMs + dayMs).toISOString();
    await createUsed('old', { expiresAt });
    await createUsed('kept', { expiresAt, expiredUrl: url });
    pass(4);
    await janitor(2).round();
    expect(await eventsOf('old')).not.toMatch(/secret|order/);
    expect(await eventsOf('kept')).toContain('secret');
  });
});
