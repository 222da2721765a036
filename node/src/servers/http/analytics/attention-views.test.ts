// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { utf8 } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { unknownCodesId, utcDayOf } from '../../../services/analytics/attention/storage/attention-records.ts';
import { changeRecords } from '../../../services/records/record-batches.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { startAttention } from '../../testing/attention-fixture.ts';

const url = 'https://example.com/';
const permanently = (code: string, dismissed = true) =>
  ({ body: { kind: 'unknownCode', code, permanent: true, dismissed } }) as const;

/** Ann and the team have a misprint each, Bob has a disabled link, and a scanner outnumbers them. */
async function withOwners() {
  const fixture = await startAttention();
  const { api, visit } = fixture;
  await api.setTeam({ name: 'shop', body: { members: ['ann', 'eve'] } });
  for (const [code, creatorId] of Object.entries({ promo10: 'ann', menu: 'team:shop', off: 'bob' }))
    await api.createLink({ body: { code, url, creatorId } });
  await api.updateLink({ code: 'off', body: { disabled: true } });
  for (const [path, times] of Object.entries({ admin: 9, promo1O: 5, mneu: 4, off: 3 })) await visit(path, times);
  return fixture;
}

test('a task reaches the owner of its link or suggestion, and their team, unless another is selected', async () => {
  const { api, listed, clientOf } = await withOwners();
  const [promo, menu, off] = ['5 promo1O addAlias', '4 mneu addAlias', '3 off edit'];
  for (const [name, role, team, mine, fixable] of [
    ['ann', 'member', undefined, [promo, menu], [promo, menu]],
    ['ann', 'member', 'shop', [menu], [menu]],
    ['bob', 'contributor', undefined, [off], [off]],
    ['cat', 'contributor', undefined, [], []],
    ['ann', 'viewer', undefined, [], []],
    ['eve', 'editor', undefined, [menu], [promo, menu, off]],
  ] as const) {
    const client = await clientOf(name, role, team);
    expect([await listed(client, 'mine'), await listed(client, 'fixable')], `${role} ${name}`).toEqual([mine, fixable]);
    expect((await client.listAttention({ view: 'mine' })).otherOwners).toBe(role === 'editor' ? 2 : undefined);
    const unknown = await listed(client, 'unknownCodes').catch(({ status }) => status);
    expect(unknown).toEqual(role === 'editor' ? ['9 admin createLink'] : 403);
  }
  expect(await listed(api, 'mine')).toEqual([promo, menu, off]);
  expect(await api.listAttention({ view: 'mine', limit: 2 })).toMatchObject({ hasMore: true, complete: true });

  const ann = await clientOf('ann', 'member');
  expect(await listed(ann)).toEqual([]);
  await api.transferLink({ body: { code: 'promo10', creatorId: 'bob' } });
  await api.setTeam({ name: 'shop', body: { members: [] } });
  expect(await listed(ann, 'mine')).toEqual([]);
});

test('a task of a link without an owner reaches everyone who may change all links', async () => {
  const { api, visit, listed, clientOf } = await startAttention();
  await api.createLink({ body: { code: 'poster', url } });
  await visit('psoter', 3);
  const editor = await clientOf('eve', 'editor');
  expect(await editor.listAttention({ view: 'mine' })).toMatchObject({ entries: [{ code: 'psoter' }], otherOwners: 0 });
  expect(await listed(await clientOf('cat', 'contributor'), 'mine')).toEqual([]);
});

test('links that end as intended, and those with few visits, are no tasks', async () => {
  const { node, api, visit, listed, expiryIn } = await startAttention();
  const day = { expiresAt: expiryIn(dayMs) };
  const month = { expiresAt: expiryIn(30 * dayMs) };
  const ending = { expiresAt: expiryIn(33 * dayMs) };
  const scheduled = { validFrom: expiryIn(60 * dayMs) };
  const links = {
    event: [day, 10],
    download: [day, 9],
    flyer: [month, 3],
    survey: [month, 2],
    early: [scheduled, 10],
    proof: [scheduled, 9],
    once: [{ maxVisits: 1, confirmVisit: false }, 12],
    webinar: [ending, 3],
    quiet: [ending, 2],
    tickets: [{ ...ending, expiredUrl: url }, 5],
    voucher: [{ ...ending, maxVisits: 99, confirmVisit: false }, 5],
    weekend: [{ ...ending, validFrom: expiryIn(30 * dayMs) }, 5],
  } as const;
  for (const [code, [fields]] of Object.entries(links)) await api.createLink({ body: { code, url, ...fields } });
  await api.createLink({ body: { code: 'dead', url } });
  node.shards.nowMs += 31 * dayMs;
  await api.reportLinkChecks({ body: { links: [{ code: 'dead', deadUrls: [url] }] } });
  for (const [code, [fields, count]] of Object.entries(links))
    if ('expiresAt' in fields && fields.expiresAt === ending.expiresAt)
      await api.importClicks({ body: { code, visits: [{ at: '2030-04-14', count }] } });
    else await visit(code, count);
  expect(await listed()).toHaveLength(13);
  expect((await listed(api, 'mine')).toSorted()).toEqual([
    '0 dead edit',
    '10 early edit',
    '10 event changeExpiry',
    '3 flyer changeExpiry',
    '3 webinar changeExpiry',
  ]);
});

test('the requests of scripts count only in the view all, which is the default for those who can change no link', async () => {
  const { clientOf, node, api, visit, listed } = await startAttention();
  await api.createLink({ body: { code: 'text', url } });
  // This recorded row does not count scripts apart.
  const row = {
    id: unknownCodesId('default', utcDayOf(node.shards.nowMs)),
    value: utf8('[{"path":"before","requests":3}]'),
  };
  await changeRecords(fakeDependencies(node.shards), 'unknownCodes', [row], { deadlineMs: Infinity });
  for (const userAgent of ['python-requests/2.31.0', 'okhttp/4.12.0', ''])
    for (const path of ['test', 'login', 'txet']) await visit(path, 2, userAgent);
  await visit('txet', 3);
  await visit('test', 2);
  expect(await listed()).toEqual(['9 txet addAlias', '8 test addAlias', '6 login createLink', '3 before createLink']);
  expect(await listed(api, 'mine')).toEqual(['3 txet addAlias']);
  expect(await listed(api, 'unknownCodes')).toEqual(['3 before createLink']);
  expect(await api.listAttention({})).toMatchObject({ view: 'mine', entries: { length: 1 } });
  expect(await (await clientOf('vi', 'viewer')).listAttention({})).toMatchObject({
    view: 'all',
    entries: { length: 4 },
  });
});

test('unknown codes are listed by domain, and all are listed while there are no suggestions', async () => {
  const { node, api, recorder, listed } = await withOwners();
  await api.putDomain({ domain: 'brand.example', body: { aliases: ['www.brand.example'] } });
  for (let i = 0; i < 3; i++) recorder.add('wine@brand.example', 'unknown', { kind: 'person', browser: 'Firefox' });
  await recorder.flush();
  const codesOn = async (domain: string) =>
    (await api.listAttention({ view: 'unknownCodes', domain })).entries.map(({ code }) => code);
  expect([await codesOn('default'), await codesOn('WWW.brand.example')]).toEqual([['admin'], ['wine@brand.example']]);
  node.shards.nowMs += 60_000;
  using _ = vi.spyOn(node.search, 'similarCodes').mockRejectedValue(new ServiceError('unavailable', 'no index'));
  expect(await listed(api, 'unknownCodes')).toHaveLength(4);
  expect(await api.listAttention({ view: 'mine' })).toMatchObject({ entries: { length: 1 }, complete: false });
});

test('the index is asked about a code once a minute, but a suggestion follows the state of its link', async () => {
  const { node, api, listed } = await withOwners();
  using similarCodes = vi.spyOn(node.search, 'similarCodes');
  expect(await listed(api, 'unknownCodes')).toEqual(['9 admin createLink']);
  await api.deleteLink({ code: 'menu' });
  await api.createLink({ body: { code: 'admins', url } });
  expect(await listed(api, 'unknownCodes')).toEqual(['9 admin createLink', '4 mneu createLink']);
  expect(similarCodes).toHaveBeenCalledTimes(1);
  node.shards.nowMs += 60_000;
  expect(await listed(api, 'unknownCodes')).toEqual(['4 mneu createLink']);
});

test('a permanent dismissal lasts until it is undone', async () => {
  const { node, api, visit, listed } = await withOwners();
  await api.dismissAttention(permanently('admin'));
  node.shards.nowMs += 4000 * dayMs;
  await visit('admin', 3);
  expect([await listed(), await listed(api, 'unknownCodes')]).toEqual([[], []]);
  await api.dismissAttention({ body: { kind: 'unknownCode', code: 'admin', dismissed: false } });
  expect(await listed(api, 'unknownCodes')).toEqual(['3 admin createLink']);
  const link = { kind: 'turnedAway', code: 'off', permanent: true } as const;
  await expect(api.dismissAttention({ body: link })).rejects.toMatchObject({ status: 422, field: 'permanent' });
});

test('a member can dismiss the misprints of their own links, and no other unknown code', async () => {
  const { listed, clientOf } = await withOwners();
  const ann = await clientOf('ann', 'member');
  // Nobody has requested promo11, which may later be the misprint of someone else's link.
  for (const code of ['admin', 'mneu', 'promo11'])
    await expect(ann.dismissAttention(permanently(code))).rejects.toMatchObject({ status: 403 });
  const forMonth = { body: { kind: 'unknownCode', code: 'promo1O' } } as const;
  await expect(ann.dismissAttention(forMonth)).rejects.toMatchObject({ status: 403 });
  await ann.dismissAttention(permanently('promo1O'));
  await (await clientOf('ann', 'member', 'shop')).dismissAttention(permanently('mneu'));
  expect(await listed(ann, 'mine')).toEqual([]);
  await ann.dismissAttention(permanently('promo1O', false));
  expect(await listed(ann, 'mine')).toEqual(['5 promo1O addAlias']);
});

test('a member can undo the dismissal of their own misprint without repeating that it was permanent', async () => {
  const { api, listed, clientOf } = await withOwners();
  const ann = await clientOf('ann', 'member');
  const undo = async (code: string) => ann.dismissAttention({ body: { kind: 'unknownCode', code, dismissed: false } });
  for (const code of ['promo1O', 'admin']) await api.dismissAttention(permanently(code));
  await undo('promo1O');
  await expect(undo('admin')).rejects.toMatchObject({ status: 403 });
  expect(await listed(ann, 'mine')).toContain('5 promo1O addAlias');
});

test('creatorId limits a view to one owner, and reveals no other', async () => {
  const { clientOf } = await withOwners();
  for (const [name, role, view, creatorId, codes] of [
    ['ann', 'member', 'fixable', 'ann', ['promo1O']],
    ['eve', 'editor', 'fixable', 'bob', ['off']],
    ['vi', 'viewer', 'all', 'bob', ['off']],
  ] as const) {
    const { entries } = await (await clientOf(name, role)).listAttention({ view, creatorId });
    expect(
      entries.map(({ code }) => code),
      `${role} ${view} ${creatorId}`,
    ).toEqual(codes);
  }
  for (const view of ['fixable', 'all'] as const)
    await expect((await clientOf('ann', 'member')).listAttention({ view, creatorId: 'bob' })).rejects.toMatchObject({
      status: 403,
    });
  const unknown = (await clientOf('eve', 'editor')).listAttention({ view: 'unknownCodes', creatorId: 'bob' });
  await expect(unknown).rejects.toMatchObject({ status: 422, field: 'creatorId' });
});

test('a misprint offers every similar link that the caller may see', async () => {
  const { api, visit, clientOf } = await startAttention();
  const own = Array.from('acdfghjkmnp', (letter) => `room-${letter}`);
  for (const code of own) await api.createLink({ body: { code, url, creatorId: 'ann' } });
  await api.createLink({ body: { code: 'room-z', url, creatorId: 'bob' } });
  await api.createLink({ body: { code: 'room-y', url: 'alias-of:room-c', creatorId: 'ann' } });
  await visit('room-', 3);
  const offered = async (client: typeof api) =>
    (await client.listAttention({})).entries
      .flatMap(({ suggestion, alternatives = [] }) => [suggestion, ...alternatives])
      .map((link) => link?.code);
  expect(await offered(await clientOf('ann', 'member'))).toEqual(own);
  expect(await offered(api)).toEqual([...own, 'room-z']);
});
