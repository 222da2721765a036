// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { connect } from '@shortlink/client';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import type { RecordKind } from '../../../core/statemachine/rows/record-row.ts';
import { sweepOldClicks } from '../../../services/analytics/clicks/fold/sweep-old-clicks.ts';
import { listRecords } from '../../../services/records/records.ts';
import type { ServiceDependencies } from '../../../services/shared/dependencies.ts';
import { pageToken } from '../../testing/api-fixture.ts';
import { startAttention } from '../../testing/attention-fixture.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const person = { kind: 'person' } as const;
const code = 'flyer';

const stored = async (tools: ServiceDependencies, kind: RecordKind) =>
  listRecords(tools, kind, { limit: 100 }, options);

async function withDisabledLink() {
  const fixture = await startAttention();
  await fixture.api.createLink({ body: { code, url, creatorId: 'ann' } });
  await fixture.api.updateLink({ code, body: { disabled: true } });
  await fixture.visit(code, 2);
  return fixture;
}

test('links count the people that they turn away, apart from clicks, until they are fixed', async () => {
  const { node, api, visit, listed, expiryIn } = await withDisabledLink();
  await api.createLink({ body: { code: 'old', url, expiresAt: expiryIn(1000) } });
  await api.createLink({ body: { code: 'fallback', url, expiresAt: expiryIn(1000), expiredUrl: url } });
  await api.createLink({ body: { code: 'once', url, maxVisits: 1, confirmVisit: false } });
  await api.createLink({ body: { code: 'soon', url, validFrom: '2031-01-01T00:00:00Z' } });
  for (const one of ['gone', 'blocked']) await api.createLink({ body: { code: one, url } });
  await api.deleteLink({ code: 'gone' });
  await api.blockLink({ body: { code: 'blocked' } });
  node.shards.nowMs += dayMs;
  for (const [path, times] of Object.entries({ old: 5, gone: 4, flyer: 1, once: 3, soon: 1, blocked: 3, fallback: 3 }))
    await visit(path, times);
  await visit('old', 3, 'Googlebot/2.1');
  expect(await listed()).toEqual([
    '5 old changeExpiry',
    '4 gone restore',
    '3 flyer edit',
    '2 once edit',
    '1 soon edit',
  ]);
  expect(await api.listAttention({ view: 'all', limit: 4 })).toMatchObject({ hasMore: true, complete: true });
  expect(await api.getLinkActivity({ code })).toEqual({
    turnedAway: [
      { date: '2030-03-15', reason: 'disabled', visitors: 2 },
      { date: '2030-03-16', reason: 'disabled', visitors: 1 },
    ],
  });
  for (const one of ['blocked', 'fallback']) expect((await api.getLinkActivity({ code: one })).turnedAway).toEqual([]);
  expect(await api.getClicks({ top: 5 })).toMatchObject({ total: 0, bots: 0, topLinks: [] });
  expect((await api.exportClicks({ code, rows: 'combinations' })).combinations).toEqual([]);

  await api.updateLink({ code: 'old', body: { expiresAt: null } });
  await api.restoreLink({ body: { code: 'gone' } });
  await api.updateLink({ code: 'once', body: { expiredUrl: url } });
  await api.deleteLink({ code });
  expect(await listed()).toEqual(['1 soon edit']);
  node.shards.nowMs += 30 * dayMs;
  expect(await listed()).toEqual([]);
});

test('a path below a removed link counts for that link, and not as an unknown code', async () => {
  const { api, visit, listed } = await startAttention();
  await api.createLink({ body: { code: 'docs', url, forwardPath: true } });
  await api.deleteLink({ code: 'docs' });
  await visit('docs/api', 3);
  expect(await listed()).toEqual(['3 docs restore']);
});

test('a reset, the retention and a purge erase the counts', async () => {
  const { node, api, tools, visit, listed } = await withDisabledLink();
  await api.resetClicks({ body: { code } });
  expect([await listed(), await stored(tools, 'seriesBucket')]).toEqual([[], []]);
  await visit(code);
  expect(await listed()).toEqual(['1 flyer edit']);
  node.shards.nowMs += 3 * dayMs;
  await sweepOldClicks({ ...tools, keepDays: 1 }, 1, async () => {});
  expect(await stored(tools, 'seriesBucket')).toEqual([]);
  await visit(code);
  await api.dismissAttention({ body: { kind: 'turnedAway', code } });
  await api.purgeLink({ body: { code } });
  await visit(code, 3);
  for (const kind of ['seriesBucket', 'linkFlag', 'dismissal', 'unknownCodes'] as const)
    expect(await stored(tools, kind), kind).toEqual([]);
});

test('misses wait for an unavailable shard', async () => {
  const { node, visit, recorder, listed } = await withDisabledLink();
  node.shards.nowMs += dayMs;
  const write = vi.spyOn(node.shards, 'write').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  await visit(code, 2);
  await visit('nothing', 3);
  write.mockRestore();
  await recorder.flush();
  expect(await listed()).toEqual(['4 flyer edit', '3 nothing createLink']);
});

test('only repeated paths that could be misprints are stored, for 30 days', async () => {
  const { node, tools, visit, listed, serviceWith } = await startAttention();
  await visit('secret', 2);
  await visit('crawled', 3, 'Googlebot/2.1');
  for (const path of [
    '',
    'wp-login.php',
    '.env',
    'blog/wp-admin',
    'apple-touch-icon.png',
    'a=b',
    'ann@example.com',
    'x'.repeat(65),
  ])
    await visit(path, 3);
  expect(await stored(tools, 'unknownCodes')).toEqual([]);
  await visit('menü.pdf?token=1', 3);
  node.shards.nowMs += 29 * dayMs;
  await visit('secret');
  expect(await listed()).toEqual(['3 menü.pdf createLink']);
  for (const off of [{ unknownCodes: false }, { enabled: 'false' }, { keepDays: 7 }] as const)
    expect((await serviceWith(off).list({ limit: 10 }, options)).entries).toEqual([]);
  node.shards.nowMs += dayMs;
  expect(await stored(tools, 'unknownCodes')).toEqual([]);
});

test('an unknown code gets a suggestion, and disappears once it leads somewhere', async () => {
  const { api, visit, listed } = await startAttention();
  for (const one of ['menu', 'phish']) await api.createLink({ body: { code: one, url } });
  await api.createLink({ body: { code: 'lunch', url: 'alias-of:menu' } });
  await api.blockLink({ body: { code: 'phish' } });
  for (const path of ['MENU', 'lnuch', 'phisch', 'docs/api']) await visit(path, 3);
  expect((await api.listAttention({ view: 'all' })).entries.map(({ suggestion }) => suggestion?.code)).toEqual([
    'menu',
    'menu',
    undefined,
    undefined,
  ]);
  await api.createLink({ body: { code: 'lnuch', url: 'alias-of:menu' } });
  await api.createLink({ body: { code: 'docs', url, forwardPath: true } });
  expect(await listed()).toEqual(['3 MENU addAlias', '3 phisch createLink']);
});

test('a misprint is counted without the punctuation that was pasted with it', async () => {
  const { api, visit, listed } = await startAttention();
  await api.createLink({ body: { code: 'summer', url } });
  for (const ending of ['', ')', ',', '.', '/', ').', '%20', '%22%3E']) await visit(`sumer${ending}`, 1);
  await visit('/sumer');
  for (const path of ['.env)', 'c++']) await visit(path, 3);
  expect(await listed()).toEqual(['9 sumer addAlias']);
});

test('the list is marked as incomplete if either of its searches fails', async () => {
  const { node, api, visit } = await withDisabledLink();
  await visit('flyre', 3);
  for (const method of ['links', 'similarCodes'] as const) {
    using _ = vi.spyOn(node.search, method).mockRejectedValue(new ServiceError('unavailable', 'no index'));
    expect(await api.listAttention({ view: 'all' }), method).toMatchObject({ entries: { length: 2 }, complete: false });
  }
});

test('an unknown code is not hidden because its lookup fails', async () => {
  const { node, visit, serviceWith } = await startAttention();
  await visit('flyre', 3);
  using _ = vi.spyOn(node.shards, 'resolve').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  await expect(serviceWith({}).list({ limit: 10 }, options)).rejects.toMatchObject({ kind: 'unavailable' });
});

test('a round counts the misses of at most 10,000 links', async () => {
  const { tools, recorder, visit, listed } = await withDisabledLink();
  using add = vi.spyOn(tools.metrics, 'add');
  recorder.add(code, 'disabled', person);
  for (let i = 0; i < 10_000; i++) recorder.add(`link-${i}`, 'disabled', person);
  await visit(code);
  const dropped = add.mock.calls.filter(([name]) => name === 'shortlink_node_visits_dropped_total');
  expect([dropped.length, await listed()]).toEqual([1, ['4 flyer edit']]);
});

test('a misprint with 1% of a flood of a million codes appears, with one write per round', async () => {
  const { node, recorder, listed } = await startAttention();
  const write = vi.spyOn(node.shards, 'write');
  for (let i = 1; i <= 1_000_000; i++) {
    recorder.add(`flood-${i}`, 'sampled', person);
    if (i % 100 === 0) recorder.add('mneu', 'unknown', person);
    if (i % 100_000 === 0) await recorder.flush();
  }
  // The node has forgotten its first request, so this is not the third.
  for (let i = 0; i < 2; i++) recorder.add('flood-1', 'unknown', person);
  await recorder.flush();
  expect([await listed(), write.mock.calls.length]).toEqual([['10000 mneu createLink'], 10]);
});

test('a day keeps 100 codes, and a later one can overtake them', async () => {
  const { api, recorder, visit } = await startAttention();
  for (let i = 0; i < 600; i++) recorder.add(`probe-${i % 150}`, 'unknown', person);
  for (let i = 0; i < 5; i++) await visit('mneu');
  const { entries } = await api.listAttention({ view: 'all', limit: 200 });
  expect([entries.length, entries[0]]).toMatchObject([100, { code: 'mneu', visitors: 5 }]);
});

test('dead destinations and visited links that expire within a week are ranked by their recent clicks', async () => {
  const { api, listed, expiryIn } = await startAttention();
  for (const [one, days] of Object.entries({ week: 6, later: 8, unvisited: 1 }))
    await api.createLink({ body: { code: one, url, expiresAt: expiryIn(days * dayMs) } });
  for (const [one, count] of Object.entries({ week: 2, later: 7 }))
    await api.importClicks({ body: { code: one, visits: [{ at: '2030-03-01', count }, { at: '2030-01-01' }] } });
  expect(await listed()).toEqual(['2 week changeExpiry']);
  const links = ['later', 'unvisited', 'missing'].map((one) => ({ code: one, deadUrls: [url] }));
  expect(await api.reportLinkChecks({ body: { links } })).toEqual({ skipped: 1 });
  expect(await listed()).toEqual(['7 later edit', '2 week changeExpiry', '0 unvisited edit']);
  await api.updateLink({ code: 'later', body: { url: `${url}new` } });
  await api.reportLinkChecks({ body: { links: [{ code: 'unvisited', deadUrls: [] }] } });
  expect(await listed()).toEqual(['2 week changeExpiry']);
});

test('a dismissal lasts until it is undone, the problem changes or 30 days pass', async () => {
  const { node, api, visit, listed } = await withDisabledLink();
  await visit('nothing', 3);
  const entry = { kind: 'turnedAway', code } as const;
  await api.dismissAttention({ body: { kind: 'unknownCode', code: 'nothing' } });
  await api.dismissAttention({ body: entry });
  await visit(code);
  expect(await listed()).toEqual([]);
  await api.dismissAttention({ body: { ...entry, dismissed: false } });
  expect(await listed()).toEqual(['3 flyer edit']);
  await api.dismissAttention({ body: entry });
  await api.deleteLink({ code });
  await visit(code);
  expect(await listed()).toEqual(['1 flyer restore']);
  node.shards.nowMs += 31 * dayMs;
  await visit('nothing', 3);
  expect(await listed()).toEqual(['3 nothing createLink']);
});

test('callers see and change only the entries of the links that they may see and change', async () => {
  const { node, api, visit, listed } = await withDisabledLink();
  await visit('flyre', 3);
  const clientOf = (token: string) => connect({ nodes: [node.origin], token }).api;
  const keyOf = async (name: string, role: 'member' | 'contributor') =>
    clientOf((await api.createApiKey({ body: { name, role, creatorId: name } })).token);
  const ann = await keyOf('ann', 'member');
  const bob = await keyOf('bob', 'member');
  const cat = await keyOf('cat', 'contributor');
  expect([await listed(ann), await listed(bob), await listed(cat)]).toEqual([
    ['2 flyer edit'],
    [],
    ['3 flyre addAlias', '2 flyer edit'],
  ]);
  await expect(listed(clientOf(pageToken))).rejects.toMatchObject({ status: 403 });
  for (const [client, status] of [
    [bob, 404],
    [cat, 403],
  ] as const) {
    await expect(client.dismissAttention({ body: { kind: 'turnedAway', code } })).rejects.toMatchObject({ status });
    await expect(client.dismissAttention({ body: { kind: 'unknownCode', code: 'flyre' } })).rejects.toThrow(
      'all links',
    );
    expect(await client.reportLinkChecks({ body: { links: [{ code, deadUrls: [url] }] } })).toEqual({ skipped: 1 });
  }
  await api.putBan({ kind: 'owner', value: 'ann' });
  await expect(ann.dismissAttention({ body: { kind: 'turnedAway', code } })).rejects.toThrow('banned');
  await expect(ann.reportLinkChecks({ body: { links: [{ code, deadUrls: [url] }] } })).rejects.toThrow('banned');
  await api.transferLink({ body: { code, creatorId: 'bob' } });
  expect([await listed(ann), await listed(bob)]).toEqual([[], ['2 flyer edit']]);
  await api.updateLink({ code, body: { disabled: false } });
  expect(await listed(bob)).toEqual([]);
});
