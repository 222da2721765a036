// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { ignoreReasons } from '../../lifecycle/transitions.ts';
import type { Link } from '../../links/rows/link.ts';
import { actorsOf } from '../commands/base/actors.ts';
import type { Command } from '../commands/table.ts';
import type { KvRow, ReadOp, ReadResult } from '../reads/base/reads.ts';
import { kvWriteVerdicts } from '../results/command-result.ts';
import type { CommandResult, SingleResult } from '../results/command-result.ts';
import { pointNamespaces } from '../rows/keys.ts';
import type { PointRow } from '../rows/keys.ts';
import { newLinkRows, packCodes } from './commands.ts';
import { attributes, extension, recordCommand, recordRead, recordResult } from './record-arbitraries.ts';
import { seriesCommand } from './series-arbitraries.ts';
import {
  appendStream,
  changeStream,
  freeParts,
  freeRows,
  streamHead,
  streamName,
  streamResult,
} from './stream-arbitraries.ts';

// Generates values of every shape that the codecs accept.

const number = fc.oneof(fc.nat(), fc.maxSafeNat());
const bytes = (minLength: number, maxLength: number) => fc.uint8Array({ minLength, maxLength });
const code = fc.stringMatching(/^[0-9A-Za-z._-](?:[0-9A-Za-z._/-]{0,20}[0-9A-Za-z._-])?$/);
const text = fc.string({ minLength: 1, maxLength: 30, unit: 'grapheme' });
const orUndefined = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });
const dedup = fc.record({ key: bytes(16, 16), fingerprint: bytes(8, 8) });
const hash = fc.stringMatching(/^[0-9a-f]{16}$/);
const condition = orUndefined(number);

const create = {
  type: fc.constant('createLink' as const),
  dedup,
  codeLength: fc.integer({ min: 4, max: 64 }),
  url: text,
  creatorId: text,
  expiresAtMs: orUndefined(number),
  reuseDeadCodes: fc.boolean(),
  attributes: extension.attributes,
};

export const newLink = fc.record({
  url: text,
  creatorId: text,
  expiresAtMs: orUndefined(number),
  disabled: fc.boolean(),
  attributes: extension.attributes,
});

const creates = fc
  .record({
    dedup,
    codeLength: fc.integer({ min: 4, max: 64 }),
    links: fc.array(newLink, { minLength: 1, maxLength: 4 }),
    drawn: fc.array(fc.boolean(), { minLength: 4, maxLength: 4 }),
    coldVersion: orUndefined(number),
    linkDedups: orUndefined(fc.array(dedup, { minLength: 4, maxLength: 4 })),
  })
  .map(({ dedup: requestDedup, codeLength, links, drawn, coldVersion, linkDedups }) => ({
    type: 'createLinks' as const,
    dedup: requestDedup,
    codeLength,
    count: links.length,
    rows: newLinkRows(links),
    codes: packCodes(
      links.map((_, i) => (drawn[i] === true ? `z${i}`.repeat(codeLength).slice(0, codeLength) : undefined)),
      codeLength,
    ),
    coldVersion,
    ...(linkDedups && { linkDedups: linkDedups.slice(0, links.length) }),
  }));

const chosenCreates = fc.tuple(creates, code, fc.boolean()).map(([command, prefix, isImport]) => ({
  ...command,
  codeLength: 0,
  codes: undefined,
  chosen: { isImport, codes: Array.from({ length: command.count }, (_, i) => utf8(`${prefix}${i}`)) },
}));

const sender = fc.record({ name: text, credential: orUndefined(fc.constant('key:1')), writeOwner: orUndefined(text) });
const actors = fc
  .array(fc.oneof({ weight: 9, arbitrary: sender }, { weight: 1, arbitrary: fc.constant(undefined) }), { maxLength: 5 })
  .map(actorsOf);

const plainCommand: fc.Arbitrary<Command> = fc.oneof(
  creates,
  chosenCreates,
  fc.record({ ...create, code, generated: fc.boolean() }),
  fc.record({ ...create, code, generated: fc.constant(true), domain: fc.constant('go.example') }),
  fc.record({ ...create, code, generated: fc.constant(true), declined: fc.constant(true as const) }),
  fc.record({
    type: fc.constant('updateLink' as const),
    dedup,
    code,
    url: orUndefined(text),
    expiresAtMs: fc.oneof(fc.constant(null), orUndefined(number)),
    disabled: orUndefined(fc.boolean()),
    ...extension,
    ifRevision: condition,
  }),
  fc.record({ type: fc.constant('deleteLink' as const), dedup, code, ifRevision: condition }),
  fc.record({
    type: fc.constant('noteOwners' as const),
    seenIndex: number,
    owners: fc.array(fc.record({ code, creatorId: text }), { maxLength: 3 }),
  }),
  fc.record({
    type: fc.constant('collectExpired' as const),
    code,
    revision: number,
    expiresAtMs: number,
    history: extension.history,
  }),
  fc.record({
    type: fc.constant('kvPut' as const),
    dedup,
    key: bytes(1, 30),
    value: bytes(0, 30),
    ifRevision: condition,
  }),
  fc.record({ type: fc.constant('kvDelete' as const), dedup, key: bytes(1, 30), ifRevision: condition }),
  fc.record({
    type: fc.constant('kvBatch' as const),
    dedup,
    operations: fc.array(fc.record({ key: bytes(1, 30), value: orUndefined(bytes(0, 30)), ifRevision: condition }), {
      minLength: 1,
      maxLength: 5,
    }),
  }),
  fc.record({
    type: fc.constant('kvWrites' as const),
    dedup,
    operations: fc.array(fc.record({ key: bytes(1, 30), value: orUndefined(bytes(0, 30)), ifRevision: condition }), {
      minLength: 1,
      maxLength: 5,
    }),
  }),
  appendStream,
  changeStream,
  fc.record({
    type: fc.constant('atomicChange' as const),
    dedup,
    parts: fc.array(
      fc.oneof(
        fc.record({ ...create, code: fc.constant('x'), generated: fc.constant(false) }),
        fc.record({
          type: fc.constant('deleteLink' as const),
          dedup,
          code: fc.constant('x'),
          ifRevision: condition,
          history: extension.history,
        }),
        fc.record({
          type: fc.constant('kvPut' as const),
          dedup,
          key: fc.constant(Uint8Array.of(120)),
          value: bytes(0, 30),
          ifRevision: condition,
        }),
        appendStream.map((append) => ({ ...append, name: '{x}.log' })),
        changeStream.map((changed) => ({ ...changed, name: '{x}.log' })),
      ),
      { minLength: 1, maxLength: 4 },
    ),
  }),
  freeParts,
  freeRows,
  recordCommand,
  seriesCommand,
  fc.record({ type: fc.constant('collectStream' as const), name: streamName, dueMs: number }),
  fc.record({ type: fc.constant('stateHashCheck' as const), index: number, hash }),
  fc.record({ type: fc.constant('raiseLevel' as const), to: fc.integer({ min: 2, max: 100 }) }),
);

/** Commands that may enter the log. */
export const loggedCommand: fc.Arbitrary<Command> = fc
  .tuple(plainCommand, actors)
  .map(([plain, by]) => (by === undefined ? plain : { ...plain, actors: by }));

export const command: fc.Arbitrary<Command> = fc.oneof(
  { weight: 8, arbitrary: loggedCommand },
  { weight: 1, arbitrary: fc.record({ ...create, code: fc.constant(undefined), generated: fc.constant(true) }) },
  { weight: 1, arbitrary: creates.map((drawn) => ({ ...drawn, codes: undefined })) },
);

const plainLink = fc.record({
  code,
  url: text,
  creatorId: text,
  createdAtMs: number,
  updatedAtMs: number,
  expiresAtMs: orUndefined(number),
  disabled: fc.boolean(),
  createRevision: number,
  revision: number,
});

export const link: fc.Arbitrary<Link> = fc.tuple(plainLink, attributes).map(([plain, set]) => ({ ...plain, ...set }));

const deadReason = fc.constantFrom('deleted' as const, 'expired' as const);

const singleResult: fc.Arbitrary<SingleResult> = fc.oneof(
  fc.record({ kind: fc.constant('link' as const), link }),
  fc.record({
    kind: fc.constant('linksCreated' as const),
    created: fc.record({
      codes: bytes(0, 40),
      codeLength: number,
      createdAtMs: number,
      firstRevision: number,
      notCreated: fc.array(
        fc.record({ row: number, reason: fc.constantFrom('redraw' as const, 'exhausted' as const) }),
        { maxLength: 3 },
      ),
    }),
  }),
  fc.record({ kind: fc.constant('deleted' as const), revision: number }),
  fc.record({ kind: fc.constant('taken' as const), dead: fc.boolean() }),
  fc.record({ kind: fc.constant('gone' as const), reason: deadReason }),
  fc.record({ kind: fc.constant('revisionMismatch' as const), actual: number }),
  fc.record({ kind: fc.constant('kv' as const), revision: number, existed: fc.boolean() }),
  fc.record({ kind: fc.constant('kvBatch' as const), revision: number }),
  fc.record({ kind: fc.constant('kvBatchMismatch' as const), operation: number, actual: number }),
  fc.record({
    kind: fc.constant('kvWrites' as const),
    outcomes: fc.array(
      fc.record({ verdict: fc.constantFrom(...kvWriteVerdicts), existed: fc.boolean(), revision: number }),
      { maxLength: 3 },
    ),
  }),
  streamResult,
  fc.record({
    kind: fc.constant('lifecycle' as const),
    verdict: fc.constantFrom('done' as const, ...ignoreReasons),
  }),
  fc.record({
    kind: fc.constant('stateHash' as const),
    verdict: fc.constantFrom('equal' as const, 'different' as const, 'unknown' as const),
  }),
  fc.constantFrom<SingleResult>(
    { kind: 'redraw' },
    { kind: 'versionNotFound' },
    { kind: 'blocked' },
    { kind: 'purged', revision: 7, seriesRevision: 5 },
    { kind: 'statusConflict', option: 'password' },
    { kind: 'notFound' },
    { kind: 'idempotencyMismatch' },
    { kind: 'collected' },
    { kind: 'nothing' },
  ),
);

export const commandResult: fc.Arbitrary<CommandResult> = fc.oneof(
  { weight: 8, arbitrary: singleResult },
  fc.record({
    kind: fc.constant('atomicChange' as const),
    revision: number,
    results: fc.array(singleResult, { maxLength: 3 }),
  }),
  fc.record({ kind: fc.constant('atomicChangeRefused' as const), part: number, reason: singleResult }),
);

const positive = fc.integer({ min: 1, max: 1_000_000 });
/** Generates revisions small enough that the next revision is still a safe integer. */
const revision = number.map((any) => Math.min(any, Number.MAX_SAFE_INTEGER - 1));

export const readOp: fc.Arbitrary<ReadOp> = fc.oneof(
  recordRead,
  fc.record({ type: fc.constant('link' as const), code }),
  fc.record({ type: fc.constant('linkVisit' as const), code }),
  fc.record({ type: fc.constant('linkRedirect' as const), code }),
  fc.record({ type: fc.constant('linkBlock' as const), code }),
  fc.record({ type: fc.constant('links' as const), creatorId: text, afterRevision: revision, limit: positive }),
  fc.record({ type: fc.constant('newestLinks' as const), creatorId: text, before: bytes(0, 30), limit: positive }),
  fc.record({ type: fc.constant('linkRange' as const), after: code, limit: positive }),
  fc.record({
    type: fc.constant('sievedLinks' as const),
    after: code,
    limit: positive,
    sieve: fc.record({ kind: fc.constantFrom('host', 'domain', 'tag', 'recorded'), values: fc.array(text) }),
  }),
  fc.record({ type: fc.constant('kvGet' as const), key: bytes(0, 30) }),
  fc.record({ type: fc.constant('lifecycle' as const), knownVersion: number }),
  fc.record({ type: fc.constant('changes' as const), after: orUndefined(number), withOwners: fc.boolean() }),
  fc.record({ type: fc.constant('changedRows' as const), after: number, withOwners: fc.boolean() }),
  fc.record({
    type: fc.constant('stream' as const),
    name: streamName,
    from: orUndefined(number),
    maxBytes: number,
    byShardTime: fc.boolean(),
  }),
  fc.record({ type: fc.constant('streams' as const), prefix: text, after: text, limit: positive }),
  fc.record({
    type: fc.constant('kvRange' as const),
    gte: bytes(0, 30),
    lt: orUndefined(bytes(0, 30)),
    reverse: fc.boolean(),
    limit: positive,
    maxBytes: positive,
    keysOnly: fc.boolean(),
  }),
);

const point: fc.Arbitrary<PointRow> = fc.record({
  namespace: fc.constantFrom(...pointNamespaces),
  suffix: bytes(0, 30),
});

const kvRow: fc.Arbitrary<KvRow> = fc.record({
  key: bytes(0, 30),
  value: bytes(0, 30),
  createRevision: number,
  revision: number,
  version: number,
});

export const readResult: fc.Arbitrary<ReadResult> = fc.oneof(
  recordResult(link),
  fc.record({
    kind: fc.constant('changes' as const),
    index: number,
    revision: number,
    isWhole: fc.boolean(),
    points: orUndefined(fc.array(point, { maxLength: 3 })),
  }),
  fc.record({
    kind: fc.constant('changedRows' as const),
    index: number,
    rows: orUndefined(
      fc.array(fc.record({ point, result: fc.record({ kind: fc.constant('link' as const), link }) }), { maxLength: 3 }),
    ),
  }),
  fc.record({ kind: fc.constant('link' as const), link }),
  fc.constant<ReadResult>({ kind: 'notFound' }),
  fc.record({ kind: fc.constant('gone' as const), reason: deadReason }),
  fc.record({ kind: fc.constant('gone' as const), reason: deadReason, isBlocked: fc.constant(true as const) }),
  fc.record({ kind: fc.constant('gone' as const), reason: fc.constant('expired' as const), expiredUrl: text, link }),
  fc.record({
    kind: fc.constant('gone' as const),
    reason: fc.constant('expired' as const),
    expiredUrl: text,
    aliasUrl: text,
  }),
  fc.record({
    kind: fc.constant('streamRead' as const),
    head: streamHead,
    batches: fc.array(fc.record({ number, batch: bytes(0, 20) }), { maxLength: 3 }),
    more: fc.boolean(),
  }),
  fc.record({
    kind: fc.constant('streams' as const),
    names: fc.array(streamName, { maxLength: 3 }),
    next: orUndefined(streamName),
  }),
  fc.record({ kind: fc.constant('linkBlock' as const), isBlocked: fc.boolean() }),
  fc.record({
    kind: fc.constant('linkRange' as const),
    removed: fc.array(
      fc.record({ code, reason: fc.constant('expired' as const), timeMs: number, expiredUrl: orUndefined(text) }),
      { maxLength: 2 },
    ),
    links: fc.array(link, { maxLength: 3 }),
    next: orUndefined(code),
  }),
  fc.record({
    kind: fc.constant('links' as const),
    links: fc.array(link, { maxLength: 3 }),
    nextRevision: orUndefined(number),
  }),
  fc.record({ kind: fc.constant('kv' as const), row: orUndefined(kvRow), shardRevision: number }),
  fc.record({
    kind: fc.constant('kvRange' as const),
    rows: fc.array(kvRow, { maxLength: 3 }),
    more: fc.constant(false),
    shardRevision: number,
  }),
  fc.record({
    kind: fc.constant('kvRange' as const),
    rows: fc.array(kvRow, { minLength: 1, maxLength: 3 }),
    more: fc.constant(true),
    shardRevision: number,
  }),
  fc.record({
    kind: fc.constant('kvRange' as const),
    rows: fc.constant([]),
    more: fc.constant(true),
    shardRevision: number,
    skippedTo: kvRow.map(({ key }) => key),
  }),
);
