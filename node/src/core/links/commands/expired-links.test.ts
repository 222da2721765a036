// SPDX-License-Identifier: Apache-2.0
import { emptyBytes, fromHex, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Command } from '../../statemachine/commands/table.ts';
import { withHistory } from '../../statemachine/prepare.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { createLink, dedup, deleteLink, linkOf, updateLink } from '../../statemachine/testing/commands.ts';
import { retireOldest } from '../../statemachine/testing/lifecycle.ts';
import { mergeChunks, newestChunks } from '../../statemachine/testing/merges.ts';
import { TestShard } from '../../statemachine/testing/test-shard.ts';
import { coldExpiryLevel, expiredLinkLevel } from '../../stored-levels.ts';
import { withEvents } from '../events/link-events.ts';
import { ownersNote } from '../reads/link-owners.ts';
import { decodeLinkRow, encodeLinkRow, keptRow } from '../rows/link-row.ts';
import { freshLink } from '../rows/link.ts';

const expiredUrl = 'https://example.com/fallback';
const gone = { kind: 'gone', reason: 'expired' };
const plain = freshLink({ code: 'a', url: 'u', creatorId: 'c', createdAtMs: 1, expiresAtMs: 2, revision: 3 });
let shard: TestShard;
let historyMs: number;
let entries = 0;

beforeEach(() => {
  shard = new TestShard();
  historyMs = 5000;
  Object.assign(shard.state, { level: expiredLinkLevel, confState: { ...shard.state.confState, voters: [1, 2, 3] } });
});

function apply(command: Command) {
  const checked = shard.coldChecked(historyMs === 0 ? command : withHistory(command, historyMs));
  const random = { bytes: (length: number) => new Uint8Array(length).fill(++entries) };
  return shard.applyAll(...withEvents([checked], { keepMs: 1e9, hasDestinations: true }, random))[0] ?? expect.fail();
}

function moveToChunk(): void {
  shard.seal();
  expect(retireOldest(shard)).toMatchObject({ verdict: 'done' });
}

const collect = () => shard.findExpired(shard.timeMs).map(apply);
const read = () => shard.read({ type: 'link', code: 'a' }, shard.timeMs);
const block = (blocked: boolean) => apply({ type: 'blockLink', dedup: dedup(), code: 'a', blocked });
const retain = (keepMs?: number) => apply({ type: 'retainExpired', code: 'a', keepMs });
const restore = (ifCreator = 'ada') =>
  apply({ type: 'restoreLink', dedup: dedup(), code: 'a', revision: undefined, ifRevision: 0, ifCreator });

function removed(creatorId?: string) {
  const page = shard.read({ type: 'trash', creatorId, sinceMs: 0, before: undefined, limit: 9 }, shard.timeMs);
  return page.kind === 'trash' ? page.removals : expect.fail();
}

function actions(): readonly string[] {
  const result = shard.read({ type: 'linkHistory', code: 'a' }, shard.timeMs);
  return result.kind === 'linkHistory' ? result.versions.map(({ action }) => action) : [];
}

function eventTypes(): readonly string[] {
  const page = shard.read({ type: 'events', gte: emptyBytes, lt: undefined, reverse: false, limit: 100 });
  return page.kind === 'events' ? page.events.map(({ type }) => type) : [];
}

describe.each([
  { place: 'uncollected', keepMs: 5000 },
  { place: 'collected', keepMs: 5000 },
  { place: 'collected', keepMs: 0 },
  { place: 'collected and uploaded', keepMs: 5000 },
  { place: 'uploaded before its expiry', keepMs: 5000 },
  { place: 'uploaded before its expiry', keepMs: 0 },
])('an expired link that is $place, with $keepMs ms of history', ({ place, keepMs }) => {
  function expire(attributes: { expiredUrl?: string } = { expiredUrl }): void {
    historyMs = keepMs;
    apply(createLink('a', { expiresAtMs: 2000, attributes: { tags: ['fair'], ...attributes } }));
    if (place === 'uploaded before its expiry') moveToChunk();
    shard.timeMs = 100_000;
    if (place !== 'uncollected') collect();
    if (place === 'collected and uploaded') moveToChunk();
  }

  it('stays expired when it is changed and transferred, and has at most one expiry event', () => {
    expire();
    const attributes = { expiredUrl: `${expiredUrl}2`, tags: ['show'] };
    expect(apply(updateLink('a', { attributes, ifCreator: 'bob' }))).toEqual({ kind: 'notFound' });
    const { revision } = linkOf(apply(updateLink('a', { attributes, ifCreator: 'ada', ifRevision: 1 })));
    expect(apply(updateLink('a', { ifRevision: 1 }))).toEqual({ kind: 'revisionMismatch', actual: revision });
    apply({ type: 'transferLink', dedup: dedup(), code: 'a', creatorId: 'bob', ifRevision: revision });
    collect();
    expect(collect()).toEqual([]);
    expect(read()).toEqual({ ...gone, expiredUrl: attributes.expiredUrl });
    expect(removed('ada')).toEqual([]);
    expect(removed('bob')).toMatchObject([{ action: 'expired', timeMs: 2000, link: attributes }]);
    expect(shard.read({ type: 'links', creatorId: 'bob', afterRevision: 0, limit: 9 })).toMatchObject({ links: [] });
    expect(actions()).toEqual(keepMs === 0 ? ['expired', 'updated'] : ['expired', 'updated', 'updated', 'created']);
    const expiries = place === 'uploaded before its expiry' ? [] : ['link.expired'];
    expect(eventTypes().toSorted()).toEqual(['link.created', ...expiries, 'link.transferred', 'link.updated']);
  });

  it.each([
    ['a restore', () => restore()],
    ['a new expiry', () => apply(updateLink('a', { expiresAtMs: 200_000 }))],
    ['removing the expiry', () => apply(updateLink('a', { expiresAtMs: null }))],
  ])('is revived by %s', (_, revive) => {
    expire();
    const link = linkOf(revive());
    expect(link).toMatchObject({ tags: ['fair'], createRevision: 1 });
    expect([read(), removed()]).toEqual([{ kind: 'link', link }, []]);
    expect(shard.read({ type: 'links', creatorId: 'ada', afterRevision: 0, limit: 9 })).toMatchObject({
      links: [link],
    });
  });

  it('stops redirecting while it is blocked, and when it is deleted', () => {
    expire();
    block(true);
    expect([read(), apply(deleteLink('a')), restore()]).toEqual([gone, { kind: 'blocked' }, { kind: 'blocked' }]);
    block(false);
    expect(read()).toEqual({ ...gone, expiredUrl });
    expect(apply(deleteLink('a', { ifCreator: 'ada' }))).toMatchObject({ kind: 'deleted' });
    expect(read()).toEqual({ kind: 'gone', reason: 'deleted' });
    expect(removed().map(({ action }) => action)).toEqual(keepMs === 0 ? [] : ['deleted']);
  });

  it.each<[string, Command]>([
    ['a create that may reuse its code', createLink('a', { creatorId: 'bob', reuseDeadCodes: true })],
    ['a purge', { type: 'purgeLink', dedup: dedup(), code: 'a' }],
  ])('is replaced by %s', (_, command) => {
    expire();
    expect(apply(createLink('a'))).toEqual({ kind: 'taken', dead: true });
    apply(command);
    expect([removed(), restore()]).toEqual([[], { kind: 'notFound' }]);
  });

  it('loses its fields when its retention ends, without a further event', () => {
    expire({});
    retain(98_001);
    collect();
    expect(removed()).toHaveLength(1);
    const events = eventTypes();
    retain(98_000);
    expect([read(), removed(), apply(deleteLink('a')), eventTypes()]).toEqual([gone, [], gone, events]);
  });

  it('outlasts its retention if it has a fallback URL', () => {
    expire();
    retain(50_000);
    expect(removed()).toMatchObject([{ link: { tags: ['fair'], expiredUrl } }]);
  });
});

it('keeps an expired link and its history when its generations are uploaded and merged', async () => {
  apply(createLink('a', { expiresAtMs: 2000 }));
  apply(updateLink('a', { attributes: { title: 'A' } }));
  shard.seal();
  shard.timeMs = 3000;
  collect();
  retireOldest(shard);
  expect(actions()).toEqual(['expired', 'updated', 'created']);
  moveToChunk();
  expect(await mergeChunks(shard, newestChunks(shard, 2))).toMatchObject({ verdict: 'done' });
  shard.timeMs = 100_000;
  expect(removed('ada')).toMatchObject([{ link: { title: 'A' } }]);
});

describe('a link that expires in a chunk', () => {
  const uncollected = () => shard.read({ type: 'uncollected', gte: emptyBytes }, shard.timeMs);
  const expire = () => apply({ type: 'expireLink', code: 'a' });

  beforeEach(() => {
    shard.state.level = coldExpiryLevel;
    apply(createLink('a', { expiresAtMs: 2000, attributes: { title: 'A' } }));
    apply(createLink('later', { expiresAtMs: 9000 }));
    moveToChunk();
  });

  it('is found in the expiry index once it has expired, and gets one event', () => {
    expect([uncollected(), expire()]).toMatchObject([{ codes: [] }, { kind: 'nothing' }]);
    shard.timeMs = 3000;
    expect(uncollected()).toMatchObject({ codes: ['a'] });
    expect([expire(), expire()]).toEqual([{ kind: 'collected' }, { kind: 'nothing' }]);
    expect([uncollected(), read()]).toMatchObject([{ codes: [] }, gone]);
    expect(eventTypes()).toEqual(['link.created', 'link.created', 'link.expired']);
    expect(removed('ada')).toMatchObject([{ action: 'expired', timeMs: 2000, link: { title: 'A' } }]);
    expect(actions()).toEqual(['expired', 'created']);
  });

  it.each([
    ['its retention', () => retain(0)],
    ['an update', () => apply(updateLink('a', { attributes: { title: 'B' } }))],
  ])('does not lose its event to %s', (_, change) => {
    shard.timeMs = 3000;
    change();
    collect();
    expire();
    expect(eventTypes().filter((type) => type === 'link.expired')).toHaveLength(1);
  });
});

it('notes the owner of an expired link, so that the watches of that owner see its revival', () => {
  apply(createLink('a', { expiresAtMs: 2000 }));
  shard.timeMs = 3000;
  collect();
  const tier = { reader: shard.memory, scope: shard.scope, generations: shard.state.generations };
  expect(ownersNote([updateLink('a', { expiresAtMs: null })], tier, 2)?.owners).toEqual([
    { code: 'a', creatorId: 'ada' },
  ]);
});

it('imports an expired link without an expiry event', () => {
  apply({ type: 'importLink', code: 'a', link: plain, removal: undefined, versions: [], keepMs: 0 });
  expect([collect(), eventTypes(), removed('c').length]).toEqual([[], ['link.imported'], 1]);
});

it('indexes an expired link that a split copies', () => {
  shard.state.fill = [];
  const row = { namespace: namespaces.link, suffix: utf8('a'), value: encodeLinkRow(keptRow(plain, 4)) };
  const progress = { from: 2, sequence: 1, index: 1, revision: 4, place: emptyBytes, rows: 1, bytes: 1, timeMs: 1000 };
  shard.apply({ type: 'inherit', progress, revision: 4, batchSpan: undefined, rows: [row] });
  expect(removed('c')).toMatchObject([{ link: plain }]);
});

it('has a stable encoding for the tombstone of an expired link', () => {
  const hex = '0113040104030001000201630175';
  expect(toHex(encodeLinkRow(keptRow(plain, 4)))).toBe(hex);
  expect(decodeLinkRow('a', fromHex(hex))).toEqual(keptRow(plain, 4));
  expect(() => decodeLinkRow('a', fromHex(hex.replace('0113', '0111')))).toThrow('invalid flags');
});

it('rejects changes to an expired link below feature level 6', () => {
  shard.state.level = expiredLinkLevel - 1;
  apply(createLink('a', { expiresAtMs: 2000 }));
  shard.timeMs = 3000;
  expect([apply(updateLink('a', { disabled: true })), apply(deleteLink('a'))]).toEqual([gone, gone]);
});

describe('a link that was collected below feature level 6', () => {
  beforeEach(() => {
    shard.state.level = expiredLinkLevel - 1;
    apply(createLink('a', { expiresAtMs: 2000, attributes: { title: 'A', expiredUrl } }));
    shard.timeMs = 3000;
    collect();
    moveToChunk();
    shard.state.level = expiredLinkLevel;
  });

  it('recovers its fields from its history, and then outlasts that history', () => {
    retain();
    expect([actions(), removed().length]).toEqual([['expired', 'created'], 1]);
    shard.timeMs = 100_000;
    expect(linkOf(restore())).toMatchObject({ title: 'A', createRevision: 1 });
  });

  it.each([false, true])('is listed as unowned if its history is gone (blocked: %s)', (isBlocked) => {
    shard.timeMs = 100_000;
    block(isBlocked);
    const before = read();
    retain(50_000);
    expect(read()).toEqual(before);
    expect(removed('unowned')).toMatchObject([{ link: { url: expiredUrl, expiredUrl, disabled: isBlocked } }]);
    block(false);
    expect(read()).toEqual({ ...gone, expiredUrl });
    expect(apply(deleteLink('a'))).toMatchObject({ kind: 'deleted' });
  });
});
