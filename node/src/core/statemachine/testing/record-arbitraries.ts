// SPDX-License-Identifier: Apache-2.0
// Generates link attributes, as well as commands and read operations for records and link history.
import { eventTypes } from '@shortlink/common/admin/audit-events.ts';
import { attributesOf, mapBooleanOptions } from '@shortlink/common/links/link-attributes.ts';
import type { LinkAttributes } from '@shortlink/common/links/link-attributes.ts';
import fc from 'fast-check';
import type { Link } from '../../links/rows/link.ts';
import type { Command } from '../commands/table.ts';
import type { ReadOp, ReadResult } from '../reads/base/reads.ts';
import { recordSuffix } from '../rows/record-row.ts';

const number = fc.oneof(fc.nat(), fc.maxSafeNat());
const orUndefined = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });
const name = fc.stringMatching(/^[a-z]{1,8}$/);
const text = name.map((word) => `${word} é😀`);
const bytes = fc.uint8Array({ maxLength: 20 });
const limit = fc.integer({ min: 1, max: 100_000 });
const dedup = fc.record({
  key: fc.uint8Array({ minLength: 16, maxLength: 16 }),
  fingerprint: fc.uint8Array({ minLength: 8, maxLength: 8 }),
});
const key = text.map((id) => recordSuffix('session', id));
const cold = orUndefined(fc.record({ version: number, prior: orUndefined(bytes) }));

const rule = fc.record(
  { countries: fc.constant(['DE', 'AT']), percent: fc.integer({ min: 1, max: 100 }), url: text },
  { requiredKeys: ['countries', 'url'] },
);

export const attributes: fc.Arbitrary<LinkAttributes> = fc.record(
  {
    title: text,
    tags: fc.array(text, { minLength: 1, maxLength: 3 }),
    notes: text,
    externalId: text,
    cardTitle: text,
    cardDescription: text,
    cardImageUrl: text,
    validFromMs: limit,
    expiredUrl: text,
    passwordHash: name,
    maxVisits: limit,
    ...mapBooleanOptions(() => fc.constant(true)),
    rules: fc.array(rule, { minLength: 1, maxLength: 2 }),
    importedVisits: limit,
    importMark: fc.constantFrom(1, 2, 3),
    confirmChoice: fc.constantFrom(1, 2),
    resetRevision: fc.constantFrom(2, 2 ** 50),
    blockCause: name,
    urlTemplate: text,
    redirectStatus: fc.constantFrom(301, 307),
  },
  { requiredKeys: [] },
);

export const extension = {
  attributes: attributes.map(attributesOf),
  ifCreator: orUndefined(text),
  history: orUndefined(fc.record({ keepMs: fc.nat(), actor: orUndefined(text) })),
};

const eventId = fc.stringMatching(/^[0-9a-f]{20}$/);
const eventType = fc.constantFrom(...eventTypes);

export const recordCommand: fc.Arbitrary<Command> = fc.oneof(
  fc.record(
    {
      type: fc.constant('recordEvents'),
      id: eventId,
      keepMs: limit,
      codes: fc.array(text, { maxLength: 3 }),
      hasDestinations: fc.constant(true),
    },
    { requiredKeys: ['type', 'id', 'keepMs', 'codes'] },
  ),
  fc.record({
    type: fc.constant('recordRuns'),
    id: eventId,
    keepMs: limit,
    codes: fc.array(text, { maxLength: 3 }),
    from: fc.record({ positionMs: fc.nat(), revision: fc.nat() }),
  }),
  fc.record({
    type: fc.constant('appendEvent'),
    dedup,
    keepMs: limit,
    event: fc.record({
      id: eventId,
      type: fc.constant('admin.request'),
      actor: orUndefined(text),
      subject: text,
      outcome: name,
      credential: orUndefined(name),
      target: orUndefined(name),
      details: orUndefined(fc.constant('{"role":"admin"}')),
    }),
  }),
  fc.record({
    type: fc.constant('writeRecord'),
    dedup,
    key,
    value: orUndefined(bytes),
    expiresAtMs: orUndefined(number),
    ifRevision: orUndefined(number),
  }),
  fc.record({
    type: fc.constant('countVisit'),
    dedup,
    code: name,
    createRevision: number,
    coldLookups: fc.array(cold, { maxLength: 2 }),
  }),
  fc.record({
    type: fc.constant('importLink'),
    code: name,
    link: fc.constant(undefined),
    removal: fc.record({ reason: fc.constant('expired'), timeMs: number, expiredUrl: orUndefined(text) }),
    versions: fc.constant([]),
    keepMs: fc.nat(),
    cold,
  }),
  fc.record({ type: fc.constant('purgeLink'), dedup, code: name, erasesDestinations: fc.constant(true) }),
  fc.record({ type: fc.constant('purgeLink'), dedup, code: name, cold, coldHistory: cold }),
  fc.record({
    type: fc.constant('transferLink'),
    dedup,
    code: name,
    creatorId: text,
    ifRevision: orUndefined(number),
    cold,
  }),
  fc.record({
    type: fc.constant('replaceLink'),
    dedup,
    code: name,
    link: fc.record({
      code: name,
      url: text,
      creatorId: text,
      createdAtMs: number,
      updatedAtMs: number,
      expiresAtMs: orUndefined(number),
      disabled: fc.boolean(),
      createRevision: number,
      revision: number,
    }),
    restores: fc.boolean(),
    ifCreator: text,
    cold,
  }),
  fc.record({ type: fc.constant('resetClicks'), dedup, code: name, ifRevision: orUndefined(number), cold }),
  fc.record({ type: fc.constant('blockLink'), dedup, code: name, blocked: fc.boolean(), cold }),
  fc.record({ type: fc.constant('useReserve') }),
  fc.record({ type: fc.constant('correctTime'), offsetMs: fc.nat() }),
  fc.record({ type: fc.constant('expireLink'), code: name, cold }),
  fc.record({ type: fc.constant('retainExpired'), code: name, keepMs: orUndefined(number), cold }),
  fc.record({ type: fc.constant('collectRecords'), keys: fc.array(key, { maxLength: 3 }) }),
  fc.record({
    type: fc.constant('restoreLink'),
    dedup,
    code: name,
    revision: orUndefined(number),
    ifRevision: orUndefined(number),
    ifCreator: text,
    history: extension.history,
    coldHistory: cold,
    destinations: orUndefined(fc.record({ cold })),
  }),
);

export const recordRead: fc.Arbitrary<ReadOp> = fc.oneof(
  fc.record({
    type: fc.constant('events'),
    gte: bytes,
    lt: orUndefined(bytes),
    reverse: fc.boolean(),
    limit,
    actor: orUndefined(text),
    types: fc.array(eventType, { maxLength: 2 }),
  }),
  fc.record({ type: fc.constant('runEvent'), code: text }),
  fc.record({ type: fc.constant('record'), key }),
  fc.record({ type: fc.constant('records'), gte: bytes, limit }),
  fc.record({ type: fc.constant('recordRange'), gte: bytes, lt: bytes }),
  fc.record({ type: fc.constant('storedRecords'), gte: bytes, lt: bytes }),
  fc.record({ type: fc.constant('entryChecksum'), index: fc.nat() }),
  fc.record({ type: fc.constant('uncollected'), gte: bytes }),
  fc.record({ type: fc.constant('linkHistory'), code: name }),
  fc.record({
    type: fc.constant('trash'),
    creatorId: orUndefined(text),
    sinceMs: number,
    before: orUndefined(bytes),
    limit,
  }),
);

export function recordResult(link: fc.Arbitrary<Link>): fc.Arbitrary<ReadResult> {
  const action = fc.constantFrom('created', 'updated', 'deleted', 'expired', 'restored');
  const versions = fc.array(fc.record({ timeMs: number, revision: number, action, actor: orUndefined(text), link }), {
    maxLength: 2,
  });
  const record = fc.record({ id: text, value: bytes, revision: number, expiresAtMs: orUndefined(number) });
  const [optional, position] = [orUndefined(text), orUndefined(bytes)];
  const event = fc.record({
    id: eventId,
    type: eventType,
    timeMs: number,
    revision: number,
    subject: text,
    fields: fc.array(name),
    actor: optional,
    url: optional,
    creatorId: optional,
    outcome: optional,
    credential: orUndefined(name),
    target: orUndefined(name),
    details: orUndefined(name),
    otherDestinations: orUndefined(fc.array(fc.record({ field: name, url: text }), { maxLength: 2 })),
  });
  return fc.oneof(
    fc.record({
      kind: fc.constant('events'),
      events: fc.array(event, { maxLength: 2 }),
      first: position,
      last: position,
      more: fc.boolean(),
    }),
    fc.record({ kind: fc.constant('records'), records: fc.array(record, { maxLength: 3 }), next: orUndefined(text) }),
    fc.record({ kind: fc.constant('linkHistory'), versions }),
    fc.record({ kind: fc.constant('entryChecksum'), checksum: orUndefined(fc.nat()) }),
    fc.record({ kind: fc.constant('uncollected'), codes: fc.array(name), next: orUndefined(bytes) }),
    fc.record({ kind: fc.constant('trash'), removals: versions, next: orUndefined(bytes) }),
  );
}
