// SPDX-License-Identifier: Apache-2.0
import type { ShardSize } from '../../core/cluster/shard-load.ts';
import type { ConfState, Entry } from '../../core/raft/model/types.ts';
import type { ColdFound, ColdOverlay } from '../../core/statemachine/reads/base/cold-overlay.ts';
import type { ColdQuery } from '../../ports/cold-tier.ts';
import type { KeyRange, WriteBatch } from '../../ports/kv-engine.ts';
import type { ResponseMetadata } from '../../ports/peers.ts';

/** The results of an applied entry, one per command. They are opaque to the host. */
export type EntryResults = readonly unknown[];

export interface BuiltEntry {
  readonly data: Uint8Array;
  /** The number of commands that each request contributed to the entry, in request order. */
  readonly counts: readonly number[];
  /** Whether each request affects links. Such a request gets its response only after the link changes are released. */
  readonly affectsLinks: readonly boolean[];
  /** The number of mutations. Each link in a batch counts as one. */
  readonly mutations: number;
  /** The routing key of each client write, for measuring the shard's load. */
  readonly routingKeys?: readonly Uint8Array[];
}

/** The state of the leader when it builds an entry. */
export interface EntryContext {
  readonly nowMs: number;
  /** True if the leader's log has unapplied entries, which may change the state that the new entry is applied to. */
  readonly hasUnapplied: boolean;
}

/**
 * Rejects one of the requests that were passed to `buildEntry`. The status `refused` means that the request can never
 * succeed, `unavailable` that it may succeed later or on another node, and `overloaded` that it may succeed later.
 */
export type Reject = (
  request: number,
  status: 'refused' | 'unavailable' | 'overloaded',
  message: string,
  notes?: ResponseMetadata,
) => void;

export interface MachineStatus {
  readonly revision: number;
  readonly timeMs: number;
  readonly stateHash: string;
  /** Whether the hot tier is so full that the shard rejects new data. */
  readonly isHotFull?: boolean | undefined;
  /** The index that a checkpoint must reach, if this replica has received a request for one as the leader. */
  readonly wantedCheckpoint?: number | undefined;
  /** The generations in the hot tier, newest first. The first one is active. */
  readonly generations: readonly { readonly id: number; readonly rows: number }[];
}

/**
 * The replicated state machine of a Raft group, which builds entries, applies them and serves reads. `apply` is
 * deterministic: it depends only on the entries and the rows. It writes its effects, the applied index and the
 * configuration in one batch.
 */
export interface Machine {
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly confState: ConfState;
  readonly slot: number;
  /** True if replicas may hold read leases, in which case link changes must be released. */
  readonly hasLeases: boolean;
  /** False while a split or merge prevents the shard from serving clients. */
  readonly isOpen: boolean;
  status(): MachineStatus;
  /** Not implemented by the meta group. */
  size?(): ShardSize;
  /** Returns whether a write may cost far more to apply than its size suggests. */
  isHeavyRequest(payload: Uint8Array): boolean;
  /** Returns whether an entry contains a heavy write. */
  isHeavyEntry(data: Uint8Array): boolean;
  /**
   * Builds one entry from several requests, on the leader. Calls `reject` for each request that must not enter the log.
   */
  buildEntry(requests: readonly Uint8Array[], context: EntryContext, reject: Reject): BuiltEntry | undefined;
  /**
   * Applies the entries that follow `appliedIndex`. A configuration change includes the new configuration that Raft
   * computed.
   */
  apply(entries: readonly AppliedEntry[], batch: WriteBatch): readonly EntryResults[];
  /**
   * Invalidates caches. Called after the batch from the last `apply` call is written, and before any client can observe
   * the batch's effects.
   */
  written(): void;
  /** Returns whether a read's result may reveal an unsettled change to a link, directly or through related data. */
  readRevealsChange(payload: Uint8Array, isChanging: (code: string) => boolean): boolean;
  /** Like `readRevealsChange`, but for a write. It does not depend on the write's result. */
  writeRevealsChange(payload: Uint8Array, isChanging: (code: string) => boolean): boolean;
  /** Returns the codes of the existing links that an entry changes. Redirects for them may already be cached. */
  changedLinks(data: Uint8Array): readonly string[];
  /** Returns whether an entry does nothing but create links whose codes were never used. */
  onlyCreatesLinks(data: Uint8Array): boolean;
  /** Returns whether an entry may close the shard for a split or merge. */
  closes(data: Uint8Array): boolean;
  /**
   * Returns whether the results may reveal an unsettled change. `isChanged` reports whether the entry that produced
   * the results changes a given link.
   */
  resultsRevealChange(
    results: EntryResults,
    from: number,
    count: number,
    isChanged: (code: string) => boolean,
  ): boolean;
  /** Returns the key ranges to delete after the batch is written. */
  takeDroppedRanges(): readonly KeyRange[];
  encodeResults(results: EntryResults, from: number, count: number): Uint8Array;
  /**
   * Serves a read from the applied state. `nowMs` is the node's time, or 0 while its clock is untrusted. `known` holds
   * the cold rows that an earlier call requested. If `known` is `none`, the read requests no cold rows.
   */
  read(payload: Uint8Array, nowMs: number, known?: KnownCold | 'none', isStale?: boolean): ReadOutcome;
  /**
   * Returns the chunk lookups that the leader must perform before proposing the request, or undefined if there are
   * none.
   */
  coldCheck(payload: Uint8Array): ColdCheck | undefined;
  /**
   * Returns the maintenance commands that the leader should propose now. With `collects`, it also scans for expired
   * links.
   */
  housekeeping(nowMs: number, collects: boolean): Uint8Array | undefined;
  /** True while `housekeeping` should be called on every tick. */
  readonly hasUrgentHousekeeping?: boolean;
}

/** The rows fetched from chunks for a read, at one chunk set version. */
export interface KnownCold {
  readonly version: number;
  readonly overlay: ColdOverlay;
}

export type ReadOutcome =
  | { readonly kind: 'answer'; readonly payload: Uint8Array }
  /** The request cannot be decoded. */
  | { readonly kind: 'refused'; readonly message: string }
  /** The read needs cold rows. Send `query`, add the result to `known`, and read again. */
  | { readonly kind: 'cold'; readonly known: KnownCold; readonly query: ColdQuery };

/** A chunk lookup that a request needs before it can be proposed. */
export interface ColdCheck {
  readonly query: ColdQuery;
  /**
   * Returns the request with the lookup results attached, or another check if a generated code turned out to be taken.
   */
  readonly complete: (found: readonly ColdFound[]) => Uint8Array | ColdCheck;
  /**
   * The original request. It is set only if the request may be proposed without the lookup when chunk reads are slow,
   * which is the case for a batch of writes from several clients. The writes that do need the lookup are then retried
   * individually.
   */
  readonly fallback?: Uint8Array | undefined;
}

export interface AppliedEntry {
  readonly entry: Entry;
  readonly confState: ConfState | undefined;
}
