// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { allPartitions } from '../../../core/links/clicks/rows/click-records.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { nowMs, options, person, recordVisits } from '../../../services/analytics/clicks/testing/click-cluster.ts';
import { storeDailySums } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { listRecords } from '../../../services/records/records.ts';
import { linearizable } from '../../../services/shared/dependencies.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const code = 'flyer';
const row = { code, url: 'https://example.com/?utm_campaign=spring', tags: ['print'], creatorId: 'ann', clicks: 100 };
const reading = linearizable(options);
let node: ApiFixture;
let api: Api.Methods;

beforeEach(async () => {
  node = await startApi({ eventsKeepMs: 86_400_000 });
  node.shards.nowMs = nowMs;
  ({ api } = connect({ nodes: [node.origin], token: adminToken }));
  await api.importLinks({ body: { links: [row] } });
});
afterEach(async () => node.server.close());

const reset = async (idempotencyKey?: string) => api.resetClicks({ body: { code }, idempotencyKey });
const click = async (count: number, idempotencyKey?: string) =>
  api.importClicks({ body: { code, visits: [{ at: new Date(nowMs).toISOString(), count }] }, idempotencyKey });
const total = async () => (await api.getClicks({ code })).total;
const fold = async () =>
  foldPartitions({ ...fakeDependencies(node.shards), keepDays: 0, pace: async () => {} }, 1, allPartitions);

async function storedRows(kind: 'clickRow' | 'seriesBucket'): Promise<number> {
  const records = await listRecords(fakeDependencies(node.shards), kind, { limit: 100 }, reading);
  return records.filter(({ id }) => id.startsWith(code)).length;
}

async function exported(): Promise<unknown[]> {
  const rows = [];
  let cursor: string | undefined;
  do {
    const { links = [], nextCursor } = await api.exportClicks({ cursor });
    rows.push(...links.map((link) => [link.code, link.total]));
    cursor = nextCursor;
  } while (cursor !== undefined);
  return rows;
}

test('a reset erases daily sums and folded, unfolded, buffered and imported clicks, and later visits count', async () => {
  await storeDailySums(node.shards, await node.links.get(code, reading), { '2030-03-12': { n: 1, 'h:0': 1 } });
  await click(2);
  await fold();
  await click(4);
  const before = await node.links.get(code, reading);
  expect([await total(), await storedRows('clickRow'), await storedRows('seriesBucket')]).toEqual([107, 1, 1]);
  await reset();
  expect([await total(), await storedRows('clickRow'), await storedRows('seriesBucket')]).toEqual([0, 0, 0]);

  const after = await node.links.get(code, reading);
  await recordVisits(
    fakeDependencies(node.shards),
    [before, after, before].map((link) => ({ link, visitor: person, atMs: nowMs })),
  );
  for (const state of ['unfolded', 'folded']) {
    for (const selector of [{ code }, { tag: 'print' }, { utmCampaign: 'spring' }, { currentLinks: true }])
      expect(await api.getClicks(selector), state).toMatchObject({ total: 1, period: { clicks: 1 } });
    for (const selector of [{}, { creatorId: 'ann', currentLinks: false }])
      expect(await api.getClicks({ ...selector, top: 5 }), state).toMatchObject({
        total: 10,
        topLinks: [{ code, clicks: 1 }],
        caveats: [],
      });
    expect(await exported(), state).toEqual([[code, 1]]);
    expect((await api.exportClicks({ code, rows: 'combinations' })).combinations).toMatchObject([{ count: 1 }]);
    await fold();
  }
  await api.purgeLink({ body: { code } });
  expect([await storedRows('clickRow'), await exported()]).toEqual([0, []]);
});

test('the rankings of the search index follow every reset', async () => {
  const ranked = async () => (await api.listTags({ sort: 'clicks' })).tags[0]?.clicks;
  await click(9);
  await expect.poll(ranked, { timeout: 20_000 }).toBe(109);
  for (const count of [5, 2]) {
    await reset();
    await click(count);
    await expect.poll(ranked, { timeout: 20_000 }).toBe(count);
  }
});

test('no restore, transfer or repeated import undoes a reset', async () => {
  await click(5, 'visits');
  await reset();
  await click(1);
  const importRow = async (changes: object) =>
    (await api.importLinks({ body: { links: [{ ...row, ...changes }], onConflict: 'update', keepEdits: true } }))
      .results;
  const message = expect.stringContaining('the clicks of the link were reset');
  expect(await importRow({})).toMatchObject([{ status: 'exists', message }]);
  expect(await importRow({ title: 'Flyer', clicks: 120 })).toMatchObject([{ status: 'updated', message }]);
  await click(5, 'visits');
  expect(await total()).toBe(1);
  const { revision } = (await api.linkHistory({ code })).versions.at(-1) ?? {};
  await api.deleteLink({ code });
  await api.restoreLink({ body: { code, revision } });
  await api.transferLink({ body: { code, creatorId: 'bob' } });
  expect(await total()).toBe(1);
});

test('an interrupted reset has taken effect, and its retry erases only the earlier clicks', async () => {
  await click(5);
  await fold();
  const write = node.shards.write.bind(node.shards);
  const failing = vi.spyOn(node.shards, 'write').mockImplementation(async (shard, commands, ...rest) => {
    if (commands[0]?.type !== 'resetClicks') throw new ServiceError('unavailable', 'no quorum');
    return write(shard, commands, ...rest);
  });
  const request = { body: { code }, headers: { 'idempotency-key': 'once' }, token: adminToken };
  expect((await node.request('POST', '/api/v1/clicks:reset', request)).status).toBe(503);
  failing.mockRestore();
  await click(2);
  expect([await total(), await exported(), await storedRows('clickRow')]).toEqual([2, [[code, 2]], 1]);
  await reset('once');
  expect([await total(), await storedRows('clickRow')]).toEqual([2, 0]);
  const { events } = await api.listEvents({ type: ['link.updated'] });
  expect(events).toMatchObject([{ subject: code, fields: ['clicksReset'], actor: expect.any(String) }]);
});

test('concurrent resets leave a series that counts', async () => {
  await click(5);
  await Promise.all([1, 2, 3].map(async () => node.links.resetClicks(code, options)));
  await click(1);
  expect(await exported()).toEqual([[code, 1]]);
});

test('a reset erases the buffered clicks of a series that a concurrent reset has just started', async () => {
  const write = node.shards.write.bind(node.shards);
  let link = await node.links.get(code, reading);
  vi.spyOn(node.shards, 'write').mockImplementationOnce(async (...given) => {
    link = await node.links.resetClicks(code, options);
    return write(...given);
  });
  await node.links.resetClicks(code, options);
  await recordVisits(fakeDependencies(node.shards), [{ link, visitor: person, atMs: nowMs }]);
  await fold();
  expect(await storedRows('clickRow')).toBe(0);
});

test.each(['live', 'deleted'])(
  'a purge erases the clicks that follow a concurrent reset of a %s link',
  async (state) => {
    const write = node.shards.write.bind(node.shards);
    let link = await node.links.get(code, reading);
    vi.spyOn(node.shards, 'write').mockImplementation(async (shard, commands, ...rest) => {
      if (commands[0]?.type === 'purgeLink') {
        link = await node.links.resetClicks(code, options);
        if (state === 'deleted') await api.deleteLink({ code });
        else await click(2).then(fold);
      }
      return write(shard, commands, ...rest);
    });
    await api.purgeLink({ body: { code } });
    expect(link.resetRevision).toBeDefined();
    await recordVisits(fakeDependencies(node.shards), [{ link, visitor: person, atMs: nowMs }]);
    await fold();
    expect([await storedRows('clickRow'), await exported()]).toEqual([0, []]);
  },
);

test('an expired link can be reset, and stays expired', async () => {
  await node.links.update(code, { expiresAtMs: nowMs + 1 }, options);
  node.shards.nowMs += 2;
  await reset();
  expect(await total()).toBe(0);
  await expect(api.getLink({ code })).rejects.toMatchObject({ status: 410 });
});

test('a rejected reset erases nothing', async () => {
  await click(1);
  await api.createLink({ body: { code: 'flier', url: `alias-of:${code}` } });
  await expect(api.resetClicks({ body: { code: 'flier' } })).rejects.toThrow('reset those of its target, flyer');
  await expect(api.resetClicks({ body: { code: 'missing' } })).rejects.toMatchObject({ status: 404 });
  await expect(api.resetClicks({ body: { code }, ifRevision: 99 })).rejects.toMatchObject({ status: 412 });
  await api.blockLink({ body: { code } });
  await expect(reset()).rejects.toThrow('blocked');
  await api.unblockLink({ body: { code } });
  await api.deleteLink({ code });
  await expect(reset()).rejects.toMatchObject({ status: 410 });
  await api.restoreLink({ body: { code } });
  expect(await total()).toBe(101);
});
