// SPDX-License-Identifier: Apache-2.0
import type { ShardSize } from '../../core/cluster/shard-load.ts';
import type { ConfState, Entry } from '../../core/raft/model/types.ts';
import type { ColdFound, ColdOverlay } from '../../core/statemachine/reads/cold-overlay.ts';
import type { ColdQuery } from '../../ports/cold-tier.ts';
import type { KeyRange, WriteBatch } from '../../ports/kv-engine.ts';
import type { AnswerNotes } from '../../ports/peers.ts';

/** The results of an applied entry, one for each command. The host does not look into them. */
export type EntryResults = readonly unknown[];

export interface BuiltEntry {
  readonly data: Uint8Array;
  /** Number of commands in the entry for each request, in the order of the requests. */
  readonly counts: readonly number[];
  /** Whether each request is about links, whose changes have to be released. */
  readonly areAboutLinks: readonly boolean[];
  /** Number of mutations: each link of a batch counts. */
  readonly mutations: number;
  /** The routing key of each client write, by which the load of a shard is measured. */
  readonly routingKeys?: readonly Uint8Array[];
}

/** The state of the leader when it builds an entry. */
export interface EntryContext {
  readonly nowMs: number;
  /** True while the leader's log has entries that are not applied yet: they may still change what the new one finds. */
  readonly hasUnapplied: boolean;
}

/**
 * `refused`: the request can never succeed. `unavailable`: it may succeed on another node or later. `overloaded`: later.
 */
export type Refuse = (
  request: number,
  status: 'refused' | 'unavailable' | 'overloaded',
  message: string,
  notes?: AnswerNotes,
) => void;

export interface MachineStatus {
  readonly revision: number;
  readonly timeMs: number;
  readonly stateHash: string;
  /** Generations in the hot tier, newest first; the first one is active. */
  readonly generations: readonly { readonly id: number; readonly rows: number }[];
}

/**
 * Declares what a replicated state machine does for its Raft group: it builds entries, applies them and answers reads.
 * Its `apply` depends only on the entries and the rows, and puts its effects, the applied index and the configuration
 * into one batch.
 */
export interface Machine {
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly confState: ConfState;
  readonly slot: number;
  /** True when replicas may have read leases, so that changes must be released. */
  readonly hasLeases: boolean;
  /** False while a split or merge keeps the shard from serving clients. */
  readonly isOpen: boolean;
  status(): MachineStatus;
  /** Only shards have a size. */
  size?(): ShardSize;
  /** Returns whether a write may cost far more to apply than its bytes say. */
  isHeavyRequest(payload: Uint8Array): boolean;
  /** Returns whether an entry has such a write. */
  isHeavyEntry(data: Uint8Array): boolean;
  /** Builds one entry from several requests, on the leader. Calls `refuse` for each request that must not enter the log. */
  buildEntry(requests: readonly Uint8Array[], context: EntryContext, refuse: Refuse): BuiltEntry | undefined;
  /**
   * Applies the entries that follow `appliedIndex`. With a configuration change comes the configuration that Raft
   * computed.
   */
  apply(entries: readonly AppliedEntry[], batch: WriteBatch): readonly EntryResults[];
  /** Invalidates caches. Called after the batch of the last `apply` is written, and before any client can learn of it. */
  written(): void;
  /** Returns whether the answer to a read may show a link that is changing, or what is changed together with it. */
  showsChange(payload: Uint8Array, isChanging: (code: string) => boolean): boolean;
  /** Returns the same of the answer to a write, whatever it is. */
  meetsChange(payload: Uint8Array, isChanging: (code: string) => boolean): boolean;
  /** Returns the codes of the links that an entry changes although visitors may follow them already. */
  changedLinks(data: Uint8Array): readonly string[];
  /** Returns whether an entry may close the shard for a split or merge. */
  closes(data: Uint8Array): boolean;
  /**
   * Returns whether answers may tell of a change that is not released. `isChanged` says whether their entry changes a link.
   */
  tellOfChange(results: EntryResults, from: number, count: number, isChanged: (code: string) => boolean): boolean;
  /** Returns the key ranges to delete after the batch is written. */
  takeDroppedRanges(): readonly KeyRange[];
  encodeResults(results: EntryResults, from: number, count: number): Uint8Array;
  /**
   * Answers a read from the applied state. `nowMs` is the node's clock, or 0 while it is not trusted. `known` has the
   * rows of chunks that an earlier call asked for; with `none` the read asks for no rows of chunks.
   */
  read(payload: Uint8Array, nowMs: number, known?: KnownCold | 'none', isStale?: boolean): ReadOutcome;
  /** Returns what the leader must look up in the chunks before it proposes these requests; undefined when nothing. */
  coldCheck(payload: Uint8Array): ColdCheck | undefined;
  /** Returns commands that the leader should propose by itself now; with `collects` it searches for expired links, too. */
  housekeeping(nowMs: number, collects: boolean): Uint8Array | undefined;
  /** True while `housekeeping` should be called at each tick. */
  readonly hasUrgentHousekeeping?: boolean;
}

/** Rows that were fetched from chunks for a read, at one version of the chunk set. */
export interface KnownCold {
  readonly version: number;
  readonly overlay: ColdOverlay;
}

export type ReadOutcome =
  | { readonly kind: 'answer'; readonly payload: Uint8Array }
  /** The request cannot be read. */
  | { readonly kind: 'refused'; readonly message: string }
  /** The read needs rows of chunks: send `query`, add the answer to `known` and read again. */
  | { readonly kind: 'cold'; readonly known: KnownCold; readonly query: ColdQuery };

/** A check of what the chunks hold, which a request needs before it is proposed. */
export interface ColdCheck {
  readonly query: ColdQuery;
  /** Returns the request with what was found, or another check when a code that was drawn for it turned out to be taken. */
  readonly complete: (found: readonly ColdFound[]) => Uint8Array | ColdCheck;
  /**
   * The request as it came, if it may be proposed when chunks do not answer soon: its writes belong to several clients, and
   * those that need an answer of chunks are then asked for again, one by one.
   */
  readonly anyway?: Uint8Array | undefined;
}

export interface AppliedEntry {
  readonly entry: Entry;
  readonly confState: ConfState | undefined;
}
