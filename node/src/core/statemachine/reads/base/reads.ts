// SPDX-License-Identifier: Apache-2.0
// Defines the read operations that a shard serves, and their results.
import type { Revision } from '@shortlink/common/ids.ts';
import type { LifecycleView } from '../../../lifecycle/view.ts';
import type { LinkVersion } from '../../../links/rows/link-history.ts';
import type { DeadLink } from '../../../links/rows/link-row.ts';
import type { DeadReason, Link } from '../../../links/rows/link.ts';
import type { CopiedRow, RowName } from '../../rows/copied-row.ts';
import type { RunPlace } from '../../rows/event-run.ts';
import type { RecordRow } from '../../rows/record-row.ts';
import type { StreamHead } from '../../rows/stream-head.ts';
import type { ShardState } from '../../state/shard-state.ts';
import type { ChangedPoint, Changes } from './change-log.ts';
import type { LinkSieve } from './cold-overlay.ts';
import type { EventsRead, EventsResult } from './event-page.ts';

/** The stream messages of one append. `number` is the number of the first message. */
export interface BatchRow {
  readonly number: number;
  /** The encoded batch, as accepted by `decodeBatch`. */
  readonly batch: Uint8Array;
}

/**
 * A read of one shard. Any replica can execute it once it has applied the log up to the read index, which a read
 * barrier provides.
 */
export type ReadOp =
  | { readonly type: 'link'; readonly code: string }
  | { readonly type: 'links'; readonly creatorId: string; readonly afterRevision: Revision; readonly limit: number }
  /**
   * Used instead of the `links` read in shards created by a split or merge. `after` is a `creationPosition`, or empty
   * to start at the first link.
   */
  | { readonly type: 'linksByTime'; readonly creatorId: string; readonly after: Uint8Array; readonly limit: number }
  /**
   * A creator's links, newest first, in either form of the index. `before` is the `next` of the previous `linksByTime`
   * result, or empty to start at the newest link. Requires feature level 13.
   */
  | { readonly type: 'newestLinks'; readonly creatorId: string; readonly before: Uint8Array; readonly limit: number }
  /** Links in code order, starting after the code `after`; '' starts at the first. */
  | { readonly type: 'linkRange'; readonly after: string; readonly limit: number }
  /**
   * Like `linkRange`, but returns only the rows that pass the sieve. It examines a bounded number of rows, so a page
   * before the last may be empty. Requires feature level 13.
   */
  | { readonly type: 'sievedLinks'; readonly after: string; readonly limit: number; readonly sieve: LinkSieve }
  | { readonly type: 'linkHistory'; readonly code: string }
  /** Like `link`, but the result for a removed link also has the fields that aliases depend on. */
  | { readonly type: 'linkVisit'; readonly code: string }
  | { readonly type: 'linkRedirect'; readonly code: string }
  /** Whether a link is blocked, even if only its tombstone remains. */
  | { readonly type: 'linkBlock'; readonly code: string }
  /**
   * The links removed at or after `sinceMs`, latest first. `before` is the position at which the previous page ended.
   */
  | {
      readonly type: 'trash';
      readonly creatorId: string | undefined;
      readonly sinceMs: number;
      readonly before: Uint8Array | undefined;
      readonly limit: number;
    }
  /** The expired links that are not collected yet, from the position `gte` in the expiry index on. Some may be stale. */
  | { readonly type: 'uncollected'; readonly gte: Uint8Array }
  | EventsRead
  /** The event of a link's creation, if it is in a run. Requires `eventRunLevel`. */
  | { readonly type: 'runEvent'; readonly code: string }
  | { readonly type: 'record'; readonly key: Uint8Array }
  /** Records of the same kind as `gte`, in key order. */
  | { readonly type: 'records'; readonly gte: Uint8Array; readonly limit: number }
  /** One page of the records in [gte, lt). */
  | { readonly type: 'recordRange'; readonly gte: Uint8Array; readonly lt: Uint8Array }
  /** Like `recordRange`, but includes the expired records that have not been removed yet. */
  | { readonly type: 'storedRecords'; readonly gte: Uint8Array; readonly lt: Uint8Array }
  | { readonly type: 'kvGet'; readonly key: Uint8Array }
  | {
      readonly type: 'stream';
      readonly name: string;
      /** The first message number to read. If undefined, only the head is read. */
      readonly from: number | undefined;
      readonly maxBytes: number;
      /**
       * Evaluates expiry by shard time only, ignoring the reader's clock. Anything expired by shard time is also
       * expired for every later command.
       */
      readonly byShardTime?: boolean | undefined;
    }
  /** The stream names that start with `prefix` and sort after `after`, in order. */
  | { readonly type: 'streams'; readonly prefix: string; readonly after: string; readonly limit: number }
  /** The shard's state and, if `after` is given, the rows that the log has touched after that index. */
  | { readonly type: 'copyState'; readonly after: number | undefined }
  | { readonly type: 'copyRows'; readonly wanted: readonly WantedRows[] }
  /** Reads the shard's generations and chunks. Used by nodes, not by clients. */
  | { readonly type: 'lifecycle'; readonly knownVersion: number }
  /**
   * The links and keys that changed after log index `after`. Without `after`, only the latest index is returned. The
   * returned index is never older than the state seen by earlier operations in the same request.
   */
  | { readonly type: 'changes'; readonly after: number | undefined; readonly withOwners: boolean }
  /** Identifies the log's history up to this index. */
  | { readonly type: 'entryChecksum'; readonly index: number }
  /** Like `changes`, but also returns the rows, all as of one index. */
  | { readonly type: 'changedRows'; readonly after: number; readonly withOwners: boolean }
  | {
      readonly type: 'kvRange';
      readonly gte: Uint8Array;
      /** If undefined, the range extends to the end of the shard. */
      readonly lt: Uint8Array | undefined;
      readonly reverse: boolean;
      readonly limit: number;
      readonly maxBytes: number;
      readonly keysOnly: boolean;
    };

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

export interface KvRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: Revision;
  readonly revision: Revision;
  /** Starts at 1 and is incremented by every put. */
  readonly version: number;
}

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
  | { readonly kind: 'notFound' }
  | { readonly kind: 'linkBlock'; readonly isBlocked: boolean }
  | EventsResult
  | { readonly kind: 'linkHistory'; readonly versions: readonly LinkVersion[] }
  /** `next`: the position at which to continue; undefined at the end. */
  | { readonly kind: 'uncollected'; readonly codes: readonly string[]; readonly next: Uint8Array | undefined }
  /** `next`: the last position that was examined; undefined at the end. */
  | { readonly kind: 'trash'; readonly removals: readonly LinkVersion[]; readonly next: Uint8Array | undefined }
  /** `next`: the last ID that was examined; undefined at the end. */
  | { readonly kind: 'records'; readonly records: readonly RecordEntry[]; readonly next: string | undefined }
  /** The result depends on chunks, and the caller chose not to wait for them. */
  | { readonly kind: 'cold' }
  | {
      readonly kind: 'streamRead';
      readonly head: StreamHead;
      readonly batches: readonly BatchRow[];
      readonly more: boolean;
    }
  /** `next`: pass it as `after` for the next page; undefined at the end. */
  | { readonly kind: 'streams'; readonly names: readonly string[]; readonly next: string | undefined }
  /**
   * The shard is closed for resharding or is still being filled. `ShardsClient` never passes this result on to its
   * callers.
   */
  | { readonly kind: 'moved' }
  /** `touched` is undefined if it was not requested, or if the log has been compacted. */
  | { readonly kind: 'copyState'; readonly state: ShardState; readonly touched: TouchedByLog | undefined }
  /** `rest` lists the rows that did not fit into this response. `revision` is the shard's revision. */
  | {
      readonly kind: 'copyRows';
      readonly rows: readonly CopiedRow[];
      readonly rest: readonly WantedRows[];
      readonly revision: Revision;
    }
  /** `next`: pass it as `after` for the next page, even if this one is empty; undefined at the end. */
  | { readonly kind: 'linksByTime'; readonly links: readonly Link[]; readonly next: Uint8Array | undefined }
  | { readonly kind: 'lifecycle'; readonly view: LifecycleView }
  | ({ readonly kind: 'changes' } & Changes)
  | { readonly kind: 'entryChecksum'; readonly checksum: number | undefined }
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
  /** `nextRevision`: pass it as `afterRevision` for the next page; undefined at the end. */
  | { readonly kind: 'links'; readonly links: readonly Link[]; readonly nextRevision: Revision | undefined }
  /** `next`: pass it as `after` for the next page, even if this one is empty; undefined at the end. */
  | {
      readonly kind: 'linkRange';
      readonly links: readonly Link[];
      readonly removed: readonly RemovedCode[];
      readonly next: string | undefined;
    }
  | { readonly kind: 'kv'; readonly row: KvRow | undefined; readonly shardRevision: Revision }
  | ({ readonly kind: 'kvRange'; readonly shardRevision: Revision } & RangePage);

export type ReadOpOf<Type extends ReadOp['type']> = Extract<ReadOp, { readonly type: Type }>;
export type ReadResultOf<Kind extends ReadResult['kind']> = Extract<ReadResult, { readonly kind: Kind }>;

/** A code whose link was deleted or has expired. */
export interface RemovedCode extends Omit<DeadLink, 'revision' | 'link'> {
  readonly code: string;
}
