// SPDX-License-Identifier: Apache-2.0
import type { Revision } from '@shortlink/common/ids.ts';
import type { IgnoreReason } from '../../lifecycle/transitions.ts';
import type { DeadReason, Link } from '../rows/link.ts';
import type { StreamResult } from './stream-result.ts';

/** The result of `createLinks`, without the fields that the command has itself. */
export interface CreatedLinks {
  /** The codes of all rows, also of those whose code was taken. */
  readonly codes: Uint8Array;
  readonly codeLength: number;
  readonly createdAtMs: number;
  /** Revision of the first link that was created; each further link has the next one. */
  readonly firstRevision: Revision;
  /** In the order of the rows. */
  readonly notCreated: readonly LinkNotCreated[];
}

export const notCreatedReasons = ['redraw', 'exhausted'] as const;

export interface LinkNotCreated {
  readonly row: number;
  /** `redraw`: the code has been taken meanwhile, another one may be free. `exhausted`: the leader found no free code. */
  readonly reason: (typeof notCreatedReasons)[number];
}

/**
 * `refused`: the key had another revision than the write asked for. `lookAgain`: only chunks know the key, and nobody has
 * looked there; the gateway asks for this write again by itself.
 */
export const kvWriteVerdicts = ['done', 'refused', 'lookAgain'] as const;

/** What happened to one of `kvWrites`. */
export interface KvWriteOutcome {
  readonly verdict: (typeof kvWriteVerdicts)[number];
  readonly existed: boolean;
  /** After the write; where it was refused, that of the key, 0 for none. */
  readonly revision: Revision;
}

/** The result of applying one command, such as the new link, or the reason why nothing was changed. */
export type CommandResult =
  | SingleResult
  /** `results` are those of the parts, in their order. */
  | { readonly kind: 'atomicChange'; readonly revision: Revision; readonly results: readonly SingleResult[] }
  /** Nothing was done, because the part at this place was refused. */
  | { readonly kind: 'atomicChangeRefused'; readonly part: number; readonly reason: SingleResult };

/** The result of a command that has no other commands as its parts. */
export type SingleResult =
  | { readonly kind: 'link'; readonly link: Link }
  | { readonly kind: 'linksCreated'; readonly created: CreatedLinks }
  | { readonly kind: 'deleted'; readonly revision: Revision }
  | { readonly kind: 'taken'; readonly dead: boolean }
  /** A generated code has been taken meanwhile: the leader must draw again. Not remembered. */
  | { readonly kind: 'redraw' }
  /** The leader has not checked the cold tier, or it has changed since: the leader must check again. Not remembered. */
  | { readonly kind: 'lookAgain' }
  /** Nothing was done, because the shard is closed or still filling. Not remembered. */
  | { readonly kind: 'moved' }
  | { readonly kind: 'notFound' }
  | { readonly kind: 'versionNotFound' }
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
