// SPDX-License-Identifier: Apache-2.0
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { expect, it } from 'vitest';
import { RetainedRows } from '../../chunk/rows/retained-rows.ts';
import type { Command } from '../../statemachine/commands/table.ts';
import { withHistory } from '../../statemachine/prepare.ts';
import type { AuditEvent } from '../../statemachine/rows/event-row.ts';
import { keySuffix, namespaces } from '../../statemachine/rows/keys.ts';
import { decodeRecordRow } from '../../statemachine/rows/record-row.ts';
import {
  createLink,
  createLinks,
  dedup,
  deleteLink,
  kvPut,
  linkOf,
  updateLink,
} from '../../statemachine/testing/commands.ts';
import { TestShard } from '../../statemachine/testing/test-shard.ts';
import { annotateCommands } from '../annotate-commands.ts';
import { withEvents } from './link-events.ts';

const keepMs = 5000;
let entries = 0;
const random = { bytes: (length: number) => new Uint8Array(length).fill(++entries) };

/** Applies the commands as one log entry with audit events enabled, and returns the new events. */
function audit(shard: TestShard, ...commands: readonly Command[]): readonly AuditEvent[] {
  const before = eventsOf(shard).length;
  shard.applyAll(...withEvents(commands, { keepMs, hasDestinations: true }, random));
  return eventsOf(shard).slice(before);
}

function eventsOf(shard: TestShard): readonly AuditEvent[] {
  const page = shard.read({ type: 'events', gte: emptyBytes, lt: undefined, reverse: false, limit: 100 });
  return page.kind === 'events' ? page.events : [];
}

const summary = (events: readonly AuditEvent[]): string[] => events.map(({ type, subject }) => `${type} ${subject}`);
const block = (code: string, blocked: boolean): Command => ({ type: 'blockLink', dedup: dedup(), code, blocked });

it('records one event for each kind of change (EV-I1)', () => {
  const shard = new TestShard();
  const link = linkOf(new TestShard().apply(createLink('x')));
  const events = audit(
    shard,
    createLink('a'),
    { type: 'transferLink', dedup: dedup(), code: 'a', creatorId: 'bob', ifRevision: undefined },
    block('a', true),
    block('a', false),
    withHistory(deleteLink('a'), keepMs),
    block('a', true),
    { type: 'purgeLink', dedup: dedup(), code: 'a' },
    { type: 'importLink', code: 'b', link: { ...link, expiresAtMs: 1500 }, removal: undefined, versions: [], keepMs },
  );
  const types = ['created', 'transferred', 'blocked', 'unblocked', 'deleted', 'blocked', 'purged'];
  expect(summary(events)).toEqual([...types.map((type) => `link.${type} a`), 'link.imported b']);
  expect(events[1]).toMatchObject({ fields: ['creatorId'], creatorId: 'bob' });
  shard.timeMs = 2000;
  expect(audit(shard, ...shard.findExpired(2000))).toMatchObject([{ type: 'link.expired', actor: undefined }]);
});

it.each([
  [12, [undefined, undefined, 'bob', undefined, undefined, undefined, undefined, undefined, undefined, undefined]],
  [13, ['ann', 'ann', 'bob', 'bob', 'bob', 'bob', undefined, undefined, 'cy', 'cy']],
])('at level %i, the events of a link name these owners until it is purged: %j', (level, owners) => {
  const shard = new TestShard();
  shard.state.level = level;
  const link = { ...linkOf(new TestShard().apply(createLink('x'))), creatorId: 'cy', expiresAtMs: 1500 };
  const events = audit(
    shard,
    createLink('a', { creatorId: 'ann' }),
    updateLink('a', { disabled: true }),
    { type: 'transferLink', dedup: dedup(), code: 'a', creatorId: 'bob', ifRevision: undefined },
    withHistory(deleteLink('a'), keepMs),
    withHistory(block('a', true), keepMs),
    withHistory(block('a', false), keepMs),
    { type: 'purgeLink', dedup: dedup(), code: 'a' },
    block('a', true),
    { type: 'importLink', code: 'b', link, removal: undefined, versions: [], keepMs },
  );
  shard.timeMs = 2000;
  const expiry = audit(shard, ...shard.findExpired(2000));
  expect([...events, ...expiry].map(({ creatorId }) => creatorId)).toEqual(owners);
});

it("an import's change is a transfer only if it changes nothing else", () => {
  const shard = new TestShard();
  let link = linkOf(shard.apply(createLink('a')));
  const replace = (changes: Partial<typeof link>, restores = false): string[] => {
    const conditions = { code: 'a', restores, ifCreator: link.creatorId };
    const events = audit(shard, { type: 'replaceLink', dedup: dedup(), link: { ...link, ...changes }, ...conditions });
    link = { ...link, ...changes, revision: events[0]?.revision ?? link.revision };
    return summary(events);
  };
  expect(replace({ creatorId: 'bob' })).toEqual(['link.transferred a']);
  expect(replace({ creatorId: 'cy', url: 'https://example.com/new' })).toEqual(['link.updated a']);
  shard.apply(withHistory(deleteLink('a'), keepMs));
  expect([replace({}), replace({}, true)]).toEqual([[], ['link.restored a']]);
});

it('records no event for a retry, a rejected command, a no-op change or a visit', () => {
  const shard = new TestShard();
  const create = createLink('a', { attributes: { maxVisits: 5 } });
  const update = updateLink('a', { disabled: true });
  expect(audit(shard, create, create, update)).toHaveLength(2);
  const visit = { type: 'countVisit', dedup: dedup(), code: 'a', createRevision: 1, coldLookups: [] } as const;
  const rejected = [createLink('a'), deleteLink('a', { ifRevision: 9 }), deleteLink('none')];
  expect(audit(shard, create, update, ...rejected, block('a', false), visit)).toEqual([]);
});

it("records an event for each link that a batch creates, attributed to that link's actor", () => {
  const shard = new TestShard();
  shard.apply(createLink('taken'));
  const actors = [
    { name: 'ann', from: 0 },
    { name: 'bob', from: 3 },
  ];
  const batch = { ...createLinks(['first', undefined, 'taken', 'other']), actors };
  expect(audit(shard, batch, batch, createLink('after'))).toMatchObject([
    { subject: 'first', actor: 'ann', revision: 2, url: 'https://example.com/first' },
    { subject: 'other', actor: 'bob', revision: 3, url: 'https://example.com/other' },
    { subject: 'after', actor: undefined },
  ]);
});

it("records a transaction's net effect, and records nothing for a transaction that is rolled back", () => {
  const shard = new TestShard();
  shard.apply(createLink('a'));
  const updates = () => [updateLink('a', { disabled: true }), updateLink('a', { url: 'https://example.com/new' })];
  const rejected = [...updates(), kvPut('a', 'v', { ifRevision: 9 })];
  expect(audit(shard, { type: 'atomicChange', dedup: dedup(), parts: rejected })).toEqual([]);
  expect(audit(shard, { type: 'atomicChange', dedup: dedup(), parts: [kvPut('a', 'v'), ...updates()] })).toMatchObject([
    { type: 'link.updated', revision: 2, fields: ['url', 'disabled'] },
  ]);
});

it('records an event for a change even if the same log entry then closes the shard', () => {
  const commands = [createLink('a'), { type: 'close', resharding: 2 } as const, createLink('b')];
  expect(summary(audit(new TestShard(), ...commands))).toEqual(['link.created a']);
});

it('requests no events for a log entry if events are disabled or no link changes', () => {
  const { memory: reader, scope, state } = new TestShard();
  const tier = { reader, scope, generations: state.generations };
  const context = { tier, state, seenIndex: 0, eventsKeepMs: keepMs, random };
  const links = [createLink('a')];
  const keys = [kvPut('a', 'v')];
  expect(annotateCommands(links, context)).toHaveLength(2);
  expect(annotateCommands(links, { ...context, eventsKeepMs: 0 })).toBe(links);
  expect(annotateCommands(keys, context)).toBe(keys);
});

it('the largest log entry still fits in a peer frame after events are added', () => {
  const shard = new TestShard();
  const command = deleteLink('x'.repeat(limits.codeMaxBytes));
  const sizeOf = (commands: readonly Command[]): number => shard.entry(...commands).data.length;
  const commands = Array.from({ length: 100 }, () => command);
  const growth = sizeOf(withEvents(commands, { keepMs }, random)) / sizeOf(commands);
  expect(growth * limits.proposalMaxBytes).toBeLessThan(limits.peerFrameMaxBytes);
});

it("an expired event's record and time index row are both removed, whether they are hot or in a chunk", () => {
  const shard = new TestShard();
  audit(shard, createLink('a'));
  const eventRows = () =>
    shard.memory.rows().filter(({ key }) => key[0] === namespaces.record || key[0] === namespaces.eventByTime);
  const rows = eventRows();
  const keptAt = (timeMs: number) =>
    rows.filter((row) => decodeRecordRow(new RetainedRows(timeMs).remainderOf(row)?.value) !== undefined);
  shard.timeMs += keepMs;
  expect([keptAt(shard.timeMs - 1).length, keptAt(shard.timeMs).length]).toEqual([2, 0]);
  shard.apply({ type: 'collectRecords', keys: rows.slice(0, 1).map(({ key }) => keySuffix(key)) });
  expect(eventRows()).toEqual([]);
});
