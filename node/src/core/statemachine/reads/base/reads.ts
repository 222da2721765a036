// SPDX-License-Identifier: Apache-2.0
// Defines the read operations that a shard serves, and their results, with the encodings that are lists of fields.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { readLifecycleView, writeLifecycleView } from '../../../lifecycle/view-codec.ts';
import { decodeVersion, encodeVersion } from '../../../links/rows/link-history.ts';
import { deadReasons, linkField } from '../../../links/rows/link.ts';
import type { DeadReason, Link } from '../../../links/rows/link.ts';
import type { CopiedRow, RowName } from '../../rows/copied-row.ts';
import type { RunPlace } from '../../rows/event-run.ts';
import { field, variantCodecs } from '../../rows/fields.ts';
import type { Field, ValueOf, VariantOf } from '../../rows/fields.ts';
import type { RecordRow } from '../../rows/record-row.ts';
import { decodeStreamHead, encodeStreamHead } from '../../rows/stream-head.ts';
import type { ShardState } from '../../state/shard-state.ts';
import type { ChangedPoint, Changes } from './change-log.ts';
import { sieveField } from './cold-overlay.ts';
import type { EventsRead, EventsResult } from './event-page.ts';

/** The stream messages of one append. `number` is the number of the first message. */
export interface BatchRow extends ValueOf<typeof batchField> {}
const batchField = field.struct({
  number: field.varint,
  /** The encoded batch, as accepted by `decodeBatch`. */
  batch: field.bytes,
});

/**
 * A read of one shard. Any replica can execute it once it has applied the log up to the read index, which a read
 * barrier provides.
 */
export type ReadOp =
  | { readonly type: 'link'; readonly code: string }
  /** Like `link`, but the result for a removed link also has the fields that aliases depend on. */
  | { readonly type: 'linkVisit'; readonly code: string }
  | { readonly type: 'linkRedirect'; readonly code: string }
  | EventsRead
  /** The event of a link's creation, if it is in a run. Requires `eventRunLevel`. */
  | { readonly type: 'runEvent'; readonly code: string }
  | { readonly type: 'copyRows'; readonly wanted: readonly WantedRows[] }
  | VariantOf<typeof readCodecs>;

const { varint, text, flag, bytes, optional, list } = field;
const positive = field.checked(varint, (value, name) => (value === 0 ? `${name} is 0` : undefined));
const afterRevision = field.checked(varint, (revision) =>
  revision === Number.MAX_SAFE_INTEGER ? 'there is no revision after 2^53 - 1' : undefined,
);
/** A longer ID does not fit in a key of the creator index. */
const creatorId = field.checked(text, (id) =>
  fitsUtf8(id, limits.creatorIdMaxBytes) ? undefined : `creatorId must have at most ${limits.creatorIdMaxBytes} bytes`,
);

/** The reads whose encoding is a list of fields. The others are encoded by their `ReadSpec`. */
export const readCodecs = variantCodecs('type', {
  links: { number: 2, fields: { creatorId, afterRevision, limit: positive } },
  /**
   * Used instead of the `links` read in shards created by a split or merge. `after` is a `creationPosition`, or empty
   * to start at the first link.
   */
  linksByTime: { number: 52, fields: { creatorId, after: bytes, limit: positive } },
  /**
   * A creator's links, newest first, in either form of the index. `before` is the `next` of the previous `linksByTime`
   * result, or empty to start at the newest link. Requires feature level 13.
   */
  newestLinks: { number: 74, fields: { creatorId, before: bytes, limit: positive } },
  /** Links in code order, starting after the code `after`; '' starts at the first. */
  linkRange: { number: 10, fields: { after: text, limit: positive } },
  /**
   * Like `linkRange`, but returns only the rows that pass the sieve. It examines a bounded number of rows, so a page
   * before the last may be empty. Requires feature level 13.
   */
  sievedLinks: { number: 83, fields: { after: text, limit: positive, sieve: sieveField } },
  linkHistory: { number: 13, fields: { code: text } },
  /** Whether a link is blocked, even if only its tombstone remains. */
  linkBlock: { number: 66, fields: { code: text } },
  /**
   * The links removed at or after `sinceMs`, latest first. `before` is the position at which the previous page ended.
   */
  trash: {
    number: 14,
    fields: { creatorId: optional(text), before: optional(bytes), sinceMs: varint, limit: positive },
  },
  /** The expired links that are not collected yet, from the position `gte` in the expiry index on. Some may be stale. */
  uncollected: { number: 72, fields: { gte: bytes } },
  record: { number: 11, fields: { key: bytes } },
  /** Records of the same kind as `gte`, in key order. */
  records: { number: 12, fields: { gte: bytes, limit: positive } },
  /** One page of the records in [gte, lt). */
  recordRange: { number: 34, fields: { gte: bytes, lt: bytes } },
  /** Like `recordRange`, but includes the expired records that have not been removed yet. */
  storedRecords: { number: 35, fields: { gte: bytes, lt: bytes } },
  kvGet: { number: 3, fields: { key: bytes } },
  kvRange: {
    number: 4,
    fields: {
      gte: bytes,
      /** If undefined, the range extends to the end of the shard. */
      lt: optional(bytes),
      reverse: flag,
      limit: positive,
      maxBytes: positive,
      keysOnly: flag,
    },
  },
  stream: {
    number: 7,
    fields: {
      name: text,
      maxBytes: varint,
      /** The first message number to read. If undefined, only the head is read. */
      from: optional(varint),
      /**
       * Evaluates expiry by shard time only, ignoring the reader's clock. Anything expired by shard time is also
       * expired for every later command.
       */
      byShardTime: field.omissible(field.converted<boolean | undefined, boolean>(flag, Boolean, Boolean)),
    },
  },
  /** The stream names that start with `prefix` and sort after `after`, in order. */
  streams: { number: 8, fields: { prefix: text, after: text, limit: positive } },
  /** The shard's state and, if `after` is given, the rows that the log has touched after that index. */
  copyState: { number: 50, fields: { after: optional(varint) } },
  /** Reads the shard's generations and chunks. Used by nodes, not by clients. */
  lifecycle: { number: 5, fields: { knownVersion: varint } },
  /**
   * The links and keys that changed after log index `after`. Without `after`, only the latest index is returned. The
   * returned index is never older than the state seen by earlier operations in the same request.
   */
  changes: { number: 6, fields: { after: optional(varint), withOwners: flag } },
  /** Identifies the log's history up to this index. */
  entryChecksum: { number: 90, fields: { index: varint } },
  /** Like `changes`, but also returns the rows, all as of one index. */
  changedRows: { number: 9, fields: { after: varint, withOwners: flag } },
});

/** The rows to copy: either the single row with this suffix, or the range from this suffix up to `lt`. */
export interface WantedRows extends RowName {
  /** A `tail` is read backwards, and ends at the first row that is not newer than `afterRevision`. */
  readonly kind: 'row' | 'range' | 'tail';
  readonly lt?: Uint8Array | undefined;
  readonly afterRevision?: Revision | undefined;
  /** Omits the rows that are only in chunks. */
  readonly isHot?: boolean | undefined;
}

/** The rows that the log entries up to `index` may have written. */
export interface TouchedByLog {
  readonly index: number;
  readonly rows: readonly RowName[];
  /**
   * The streams that have new messages. Their batch rows cannot be listed in `rows`, because the log does not record
   * message numbers.
   */
  readonly streams: readonly string[];
  /** Set if there may be new event runs, which are then at this place or after it. */
  readonly runsFrom?: RunPlace | undefined;
}

export interface KvRow extends ValueOf<typeof kvRowField> {}
export const kvRowField = field.struct({
  key: field.bytes,
  value: field.bytes,
  createRevision: field.varint,
  revision: field.varint,
  /** Starts at 1 and is incremented by every put. */
  version: field.varint,
});

export interface RangePage {
  readonly rows: readonly KvRow[];
  /** True if a limit ended the page. Continue after its last key. */
  readonly more: boolean;
  /** The key to continue after, if the page contained only deleted keys. */
  readonly skippedTo?: Uint8Array;
}

export interface RecordEntry extends RecordRow {
  readonly id: string;
}

export interface ChangedRow {
  readonly point: ChangedPoint;
  /** The result of reading this row from the hot tier only. */
  readonly result: ReadResult;
}

export type ReadResult =
  /** `isEarly`: the link's `validFromMs` is after the time of the read. */
  | { readonly kind: 'link'; readonly link: Link; readonly isEarly?: true }
  | EventsResult
  /** `touched` is undefined if it was not requested, or if the log has been compacted. */
  | { readonly kind: 'copyState'; readonly state: ShardState; readonly touched: TouchedByLog | undefined }
  /** `rest` lists the rows that did not fit into this response. `revision` is the shard's revision. */
  | {
      readonly kind: 'copyRows';
      readonly rows: readonly CopiedRow[];
      readonly rest: readonly WantedRows[];
      readonly revision: Revision;
    }
  | ({ readonly kind: 'changes' } & Changes)
  /** `rows`: undefined when too much has changed. */
  | { readonly kind: 'changedRows'; readonly index: number; readonly rows: readonly ChangedRow[] | undefined }
  /** Only `linkVisit` sets `aliasUrl`, only `linkRedirect` sets `link`, and only these two reads set `isBlocked`. */
  | {
      readonly kind: 'gone';
      readonly reason: DeadReason;
      readonly expiredUrl?: string;
      /** The URL of an expired alias that has an `expiredUrl`. */
      readonly aliasUrl?: string;
      /** An expired link that has an `expiredUrl`. */
      readonly link?: Link;
      readonly isBlocked?: true;
    }
  | ({ readonly kind: 'kvRange'; readonly shardRevision: Revision } & RangePage)
  | VariantOf<typeof readResultCodecs>;

/** A code whose link was deleted or has expired. */
export interface RemovedCode extends ValueOf<typeof removedField> {}
const removedField = field.struct({
  code: text,
  reason: field.oneOf(deadReasons),
  timeMs: varint,
  expiredUrl: field.omissible(optional(text)),
});

const recordField: Field<RecordEntry> = field.struct({
  id: text,
  value: bytes,
  revision: varint,
  expiresAtMs: optional(varint),
});
const versionField = field.converted(bytes, encodeVersion, decodeVersion);
const headField = field.converted(bytes, encodeStreamHead, decodeStreamHead);

/** The results whose encoding is a list of fields. Each of the others has a `ResultSpec`. */
export const readResultCodecs = variantCodecs('kind', {
  notFound: { number: 2, fields: {} },
  /** The result depends on chunks, and the caller chose not to wait for them. */
  cold: { number: 11, fields: {} },
  /**
   * The shard is closed for resharding or is still being filled. `ShardsClient` never passes this result on to its
   * callers.
   */
  moved: { number: 50, fields: {} },
  linkBlock: { number: 66, fields: { isBlocked: flag } },
  linkHistory: { number: 15, fields: { versions: list(versionField) } },
  /** `nextRevision`: pass it as `afterRevision` for the next page; undefined at the end. */
  links: { number: 4, fields: { links: list(linkField), nextRevision: optional(varint) } },
  /** `next`: pass it as `after` for the next page, even if this one is empty; undefined at the end. */
  linksByTime: { number: 53, fields: { links: list(linkField), next: optional(bytes) } },
  /** `next`: pass it as `after` for the next page, even if this one is empty; undefined at the end. */
  linkRange: { number: 13, fields: { links: list(linkField), removed: list(removedField), next: optional(text) } },
  /** `next`: the position at which to continue; undefined at the end. */
  uncollected: { number: 72, fields: { codes: list(text), next: optional(bytes) } },
  /** `next`: the last position that was examined; undefined at the end. */
  trash: { number: 16, fields: { removals: list(versionField), next: optional(bytes) } },
  /** `next`: the last ID that was examined; undefined at the end. */
  records: { number: 14, fields: { records: list(recordField), next: optional(text) } },
  kv: { number: 5, fields: { row: optional(kvRowField), shardRevision: varint } },
  streamRead: { number: 9, fields: { head: headField, batches: list(batchField), more: flag } },
  /** `next`: pass it as `after` for the next page; undefined at the end. */
  streams: { number: 10, fields: { names: list(text), next: optional(text) } },
  lifecycle: { number: 7, fields: { view: { write: writeLifecycleView, read: readLifecycleView } } },
  entryChecksum: { number: 90, fields: { checksum: optional(varint) } },
});

export type ReadOpOf<Type extends ReadOp['type']> = Extract<ReadOp, { readonly type: Type }>;
export type ReadResultOf<Kind extends ReadResult['kind']> = Extract<ReadResult, { readonly kind: Kind }>;
