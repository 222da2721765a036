// SPDX-License-Identifier: Apache-2.0
// Compares a shard that records creates in runs with one that writes a row for every event.
import { assert } from '@shortlink/common/assert.ts';
import { emptyBytes, fromUtf8, keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Command } from '../../statemachine/commands/table.ts';
import { withHistory } from '../../statemachine/prepare.ts';
import type { EventsRead } from '../../statemachine/reads/base/event-page.ts';
import { afterPurge, decodeEvent } from '../../statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../statemachine/rows/event-row.ts';
import { encodeRun, eventRunLevel, runKey } from '../../statemachine/rows/event-run.ts';
import { generationKey, keySuffix, namespaces } from '../../statemachine/rows/keys.ts';
import { decodeRecordRow, encodeRecordRow, recordKinds, recordTombstone } from '../../statemachine/rows/record-row.ts';
import type { RecordKind } from '../../statemachine/rows/record-row.ts';
import { createLink, createLinks, dedup, deleteLink, linkOf, updateLink } from '../../statemachine/testing/commands.ts';
import { retireOldest } from '../../statemachine/testing/lifecycle.ts';
import { TestShard } from '../../statemachine/testing/test-shard.ts';
import { annotateCommands } from '../annotate-commands.ts';

const keepMs = 5000;
let entries = 0;
const random = { bytes: (length: number) => new Uint8Array(length).map((_, i) => (++entries >> i) & 0xff) };

function newShard(): TestShard {
  const shard = new TestShard();
  shard.state.level = eventRunLevel;
  return shard;
}

/** A leader at an earlier `level` requests a row for every event. */
function write(shard: TestShard, commands: readonly Command[], eventsKeepMs = keepMs, level = eventRunLevel): void {
  const { memory: reader, scope, state } = shard;
  const context = { tier: { reader, scope, generations: state.generations }, seenIndex: 0, eventsKeepMs, random };
  const checked = commands.map((command) => shard.coldChecked(withHistory(command, keepMs)));
  shard.applyAll(...annotateCommands(checked, { ...context, state: { ...state, level } }));
}

type Query = Partial<Pick<EventsRead, 'reverse' | 'limit' | 'actor' | 'types'>>;

function eventsOf(shard: TestShard, { reverse = false, limit = 1000, ...filter }: Query = {}): AuditEvent[] {
  const events: AuditEvent[] = [];
  for (let range: Pick<EventsRead, 'gte' | 'lt'> = { gte: emptyBytes, lt: undefined }; ;) {
    const page = shard.read({ type: 'events', ...range, reverse, limit, ...filter });
    assert(page.kind === 'events', 'an events read returns events');
    events.push(...page.events);
    if (!page.more) return events;
    assert(page.last !== undefined, 'a page that has more makes progress');
    range = reverse ? { gte: emptyBytes, lt: page.last } : { gte: keyAfter(page.last), lt: undefined };
  }
}

function recordsOf(shard: TestShard, kind: RecordKind) {
  const rows = shard.memory.rows().filter(({ key }) => key[0] === namespaces.record);
  return rows.filter(({ key }) => keySuffix(key)[0] === recordKinds[kind]);
}

const codes = ['aaaa', 'bbbb', 'cccc', 'dddd', 'eeee', 'ffff'];
const imported = linkOf(new TestShard().apply(createLink('x', { attributes: { externalId: 'order 1' } })));
const code = fc.constantFrom(...codes);
const expiry = fc.constantFrom(undefined, undefined, 500, 2500, 9000);
const attributes = fc.constantFrom(undefined, { externalId: 'order 2', expiredUrl: 'https://example.com/ended' });
const actor = fc.constantFrom(
  { name: '' },
  { name: 'ann' },
  { name: 'bob', credential: 'key:1', isRestricted: false },
  { name: 'bob', credential: 'key:2', isRestricted: true },
);

const ofOneLink = fc.oneof(
  fc
    .record({ code, expiresAtMs: expiry, attributes, reuseDeadCodes: fc.boolean() })
    .map((fields): Command => createLink(fields.code, fields)),
  fc.tuple(code, expiry).map(([one, expiresAtMs]): Command => {
    return {
      type: 'importLink',
      code: one,
      link: { ...imported, expiresAtMs },
      removal: undefined,
      versions: [],
      keepMs,
    };
  }),
  code.chain((one) =>
    fc
      .constantFrom<(() => Command)[]>(
        () => updateLink(one, { url: 'https://example.com/changed', attributes: { externalId: 'order 3' } }),
        () => deleteLink(one),
        () => ({ type: 'transferLink', dedup: dedup(), code: one, creatorId: 'cy', ifRevision: undefined }),
        () => ({ type: 'blockLink', dedup: dedup(), code: one, blocked: true }),
        () => ({ type: 'resetClicks', dedup: dedup(), code: one, ifRevision: undefined }),
        () => ({ type: 'purgeLink', dedup: dedup(), code: one }),
        () => ({ type: 'expireLink', code: one }),
        () => ({ type: 'atomicChange', dedup: dedup(), parts: [createLink(one), updateLink(one, { disabled: true })] }),
        () => ({
          type: 'atomicChange',
          dedup: dedup(),
          parts: [updateLink(one, { url: 'https://example.com/atomic' })],
        }),
      )
      .map((make) => make()),
  ),
);

const command = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.tuple(ofOneLink, actor).map(([one, sender]) => ({ ...one, actors: [{ ...sender, from: 0 }] })),
  },
  fc.tuple(fc.uniqueArray(code, { minLength: 2, maxLength: 3 }), actor).map(([some, sender]) => ({
    ...createLinks(some),
    actors: [
      { name: 'ann', from: 0 },
      { ...sender, from: 1 },
    ],
  })),
  fc
    .tuple(fc.uniqueArray(code, { minLength: 1, maxLength: 3 }), actor, fc.boolean())
    .map(([some, sender, isImport]) => ({
      ...createLinks(some),
      codeLength: 0,
      codes: undefined,
      chosen: { codes: some.map(utf8), isImport },
      actors: [{ ...sender, from: 0 }],
    })),
  fc.nat(20_000).map((offsetMs): Command => ({ type: 'correctTime', offsetMs })),
);

const step = fc.record({
  commands: fc.array(command, { minLength: 1, maxLength: 4 }),
  eventsKeepMs: fc.constantFrom(keepMs, keepMs, keepMs, 1000, 0),
  waitMs: fc.constantFrom(0, 0, 300, 1500),
  tier: fc.constantFrom('hot', 'hot', 'sealed', 'cold'),
});

const withoutId = (event: AuditEvent): AuditEvent => ({ ...event, id: '' });

it('readers see the same events as if each had its own row, and their IDs never change (EV-I3)', () => {
  const history = fc.tuple(fc.constantFrom(0, 250), fc.array(step, { maxLength: 10 }), fc.integer({ min: 1, max: 5 }));
  fc.assert(
    fc.property(history, ([revision, steps, limit]) => {
      const [runs, rows] = [newShard(), newShard()];
      const ids = new Map<number, string>();
      for (const shard of [runs, rows]) shard.state.revision = revision;
      for (const { commands, eventsKeepMs, waitMs, tier } of steps) {
        for (const shard of [runs, rows]) {
          shard.timeMs += waitMs;
          write(shard, commands, eventsKeepMs, shard === runs ? eventRunLevel : eventRunLevel - 1);
          if (tier !== 'hot') shard.seal();
          if (tier === 'cold') retireOldest(shard);
        }
        for (const event of eventsOf(runs)) {
          expect(event.id).toBe(ids.get(event.revision) ?? event.id);
          ids.set(event.revision, event.id);
        }
      }
      // The purge service redacts events afterwards. The command does so only for an origin that it writes itself.
      const purged = steps.flatMap(({ commands }) =>
        commands.flatMap((one) => (one.type === 'purgeLink' ? one.code : [])),
      );
      const comparable = (event: AuditEvent) =>
        withoutId((purged.includes(event.subject) && afterPurge(event)) || event);
      const queries: Query[] = [{}, { reverse: true }, { actor: 'bob' }, { types: ['link.imported', 'link.deleted'] }];
      for (const query of queries)
        expect(eventsOf(runs, { ...query, limit }).map(comparable)).toEqual(eventsOf(rows, query).map(comparable));
      expect(new Set(ids.values()).size).toBe(ids.size);
      const all = eventsOf(runs);
      for (const one of codes) {
        const page = runs.read({ type: 'runEvent', code: one });
        const expected = all.filter(({ subject, id }) => subject === one && id.length === 27);
        expect(page).toMatchObject({ events: expected });
      }
    }),
    { numRuns: 150 },
  );
});

it('the creates of an entry write one event row for each span of revisions, and the log names no event row', () => {
  const shard = newShard();
  const batch = createLinks(Array.from({ length: 300 }, (_, i) => `link${1000 + i}`));
  write(shard, [createLink('a'), batch, createLink('b')]);
  expect([recordsOf(shard, 'eventRun').length, recordsOf(shard, 'event').length]).toEqual([2, 0]);
  expect(shard.memory.rows().filter(({ key }) => key[0] === namespaces.eventByTime)).toEqual([]);
  const revisions = Array.from({ length: 302 }, (_, i) => i + 1);
  expect(eventsOf(shard, { limit: 40 }).map(({ revision }) => revision)).toEqual(revisions);
  expect(eventsOf(shard, { limit: 40, reverse: true }).map(({ revision }) => revision)).toEqual(revisions.toReversed());
});

it('an origin expires with its run, whatever the retention is at the change, and a later change writes none', () => {
  const shard = newShard();
  write(shard, [createLink('early'), createLink('late')]);
  write(shard, [createLink('unaudited')], 0);
  const expiresAtMs = shard.timeMs + keepMs;
  shard.timeMs += 10;
  write(shard, [deleteLink('early'), deleteLink('unaudited')], 100 * keepMs);
  shard.timeMs = expiresAtMs;
  write(shard, [deleteLink('late')]);
  const origins = recordsOf(shard, 'linkOrigin').flatMap(({ value }) => decodeRecordRow(value) ?? []);
  expect(origins.map((one) => [decodeEvent(one.value).subject, one.expiresAtMs])).toEqual([['early', expiresAtMs]]);
});

it("a purge that is a link's first change stores none of its fields, even if the audit log is off", () => {
  const shard = newShard();
  const fields = { url: 'https://example.com/secret', creatorId: 'secret', attributes: { externalId: 'secret' } };
  write(shard, [createLink('a', fields)]);
  const [created] = eventsOf(shard);
  write(shard, [{ type: 'purgeLink', dedup: dedup(), code: 'a' }], 0);
  expect(eventsOf(shard)).toEqual([created && afterPurge(created)]);
  const stored = shard.memory.rows().filter(({ key }) => key[0] !== namespaces.idempotency);
  expect(stored.filter(({ key, value }) => Buffer.concat([key, value]).includes('secret'))).toEqual([]);
});

it('pages stay in order if the runs of merged shards interleave, and pass runs that a merge has deleted', () => {
  const shard = newShard();
  const names = Array.from({ length: 40 }, (_, i) => `link${100 + i}`);
  write(shard, [createLinks(names)]);
  const expected = eventsOf(shard);
  const put = (positionMs: number, revision: number, value: Uint8Array): void =>
    shard.memory.put(generationKey(namespaces.record, shard.scope, 1, runKey({ positionMs, revision })), value);
  // The run with the highest key also has the first event.
  for (const revisions of [[40, 1], ...Array.from({ length: 38 }, (_, i) => [i + 2])]) {
    const sender = { type: 'link.created', actor: undefined, credential: undefined } as const;
    const members = revisions.map((revision) => ({ ...sender, revision, code: Buffer.from(`link${99 + revision}`) }));
    const revision = Math.max(...revisions);
    put(
      shard.timeMs,
      revision,
      encodeRecordRow({ value: encodeRun(members, revision), revision, expiresAtMs: undefined }),
    );
  }
  for (let timeMs = 1; timeMs < 30; timeMs++) put(timeMs, 0, recordTombstone(0));
  expect(eventsOf(shard, { limit: 3 })).toEqual(expected);
  expect(eventsOf(shard, { limit: 3, reverse: true })).toEqual(expected.toReversed());
  expect(fromUtf8(runKey({ positionMs: 0x1234, revision: 0xab }))).toBe('*00000000001234000000000000ab');
});

it('a page of links with long URLs stays within the size limit', () => {
  const shard = newShard();
  const url = `https://example.com/${'x'.repeat(limits.urlMaxBytes - 20)}`;
  const count = Math.ceil(limits.rangePageMaxBytes / url.length) + 5;
  write(
    shard,
    Array.from({ length: count }, (_, i) => createLink(`link${i}`, { url })),
  );
  const page = shard.read({ type: 'events', gte: emptyBytes, lt: undefined, reverse: false, limit: 4 * count });
  expect(page).toMatchObject({ more: true, events: { length: Math.floor(limits.rangePageMaxBytes / url.length) + 1 } });
  expect(eventsOf(shard)).toHaveLength(count);
});
