// SPDX-License-Identifier: Apache-2.0
import type { Revision } from '@shortlink/common/ids.ts';
import type { IgnoreReason } from '../../lifecycle/transitions.ts';
import type { DeadReason, Link } from '../../links/rows/link.ts';
import type { StreamResult } from './stream-result.ts';

/** The result of `createLinks`, without the fields that are already in the command. */
export interface CreatedLinks {
  /** The code of each requested link, including links that were not created because their code was taken. */
  readonly codes: Uint8Array;
  readonly codeLength: number;
  readonly createdAtMs: number;
  /** The revision of the first created link. The following links have consecutive revisions. */
  readonly firstRevision: Revision;
  /** The links that were not created, in request order. */
  readonly notCreated: readonly LinkNotCreated[];
}

export const notCreatedReasons = ['redraw', 'exhausted', 'keyUsed'] as const;

export interface LinkNotCreated {
  readonly row: number;
  /**
   * `redraw`: the code was taken after the leader generated it, but another code may be free. `exhausted`: the leader
   * found no free code. `keyUsed`: the shard already stores a result under the link's own idempotency key.
   */
  readonly reason: (typeof notCreatedReasons)[number];
}

/**
 * - `refused`: the key's revision did not match the write's condition.
 * - `lookAgain`: the key needs a cold check, so the gateway retries this write as a separate command.
 */
export const kvWriteVerdicts = ['done', 'refused', 'lookAgain'] as const;

/** The outcome of one operation in `kvWrites`. */
export interface KvWriteOutcome {
  readonly verdict: (typeof kvWriteVerdicts)[number];
  readonly existed: boolean;
  /** The revision after the write. For a rejected write, the key's current revision, or 0 if the key does not exist. */
  readonly revision: Revision;
}

/** The result of applying one command, such as the new link, or the reason why nothing was changed. */
export type CommandResult =
  | SingleResult
  /** `results` has the result of each part, in order. */
  | { readonly kind: 'atomicChange'; readonly revision: Revision; readonly results: readonly SingleResult[] }
  /** The transaction was rolled back, because the part at index `part` was rejected. */
  | { readonly kind: 'atomicChangeRefused'; readonly part: number; readonly reason: SingleResult };

/** The result of any command other than a transaction. */
export type SingleResult =
  | { readonly kind: 'link'; readonly link: Link }
  | { readonly kind: 'linksCreated'; readonly created: CreatedLinks }
  | { readonly kind: 'deleted'; readonly revision: Revision }
  /** A purge erased a link whose click series has `seriesRevision`. If the series is unknown, the result is `deleted`. */
  | { readonly kind: 'purged'; readonly revision: Revision; readonly seriesRevision: Revision }
  | { readonly kind: 'taken'; readonly dead: boolean }
  /**
   * The code was taken after the leader generated it, so the leader must generate another code. Not stored for retries.
   */
  | { readonly kind: 'redraw' }
  /** The cold check is missing or stale, so the leader must repeat it. Not stored for retries. */
  | { readonly kind: 'lookAgain' }
  /**
   * The command had no effect, because the shard is closed for resharding or is still being filled. Not stored for
   * retries.
   */
  | { readonly kind: 'moved' }
  | { readonly kind: 'notFound' }
  | { readonly kind: 'versionNotFound' }
  | { readonly kind: 'blocked' }
  /** The update would combine a redirect status with this option. */
  | { readonly kind: 'statusConflict'; readonly option: string }
  | { readonly kind: 'gone'; readonly reason: DeadReason }
  | { readonly kind: 'revisionMismatch'; readonly actual: Revision }
  | { readonly kind: 'idempotencyMismatch' }
  | { readonly kind: 'kv'; readonly revision: Revision; readonly existed: boolean }
  | { readonly kind: 'kvBatch'; readonly revision: Revision }
  | { readonly kind: 'kvBatchMismatch'; readonly operation: number; readonly actual: Revision }
  | { readonly kind: 'kvWrites'; readonly outcomes: readonly KvWriteOutcome[] }
  | StreamResult
  | { readonly kind: 'collected' }
  | { readonly kind: 'lifecycle'; readonly verdict: 'done' | IgnoreReason }
  | { readonly kind: 'holdings'; readonly kept: readonly string[] }
  | { readonly kind: 'nothing' }
  | { readonly kind: 'stateHash'; readonly verdict: 'equal' | 'different' | 'unknown' };
