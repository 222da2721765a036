// SPDX-License-Identifier: Apache-2.0
import type { ChunkCopies } from '../ports/chunk-peers.ts';
import type { Clock, Timers } from '../ports/clock.ts';
import type { ColdTier } from '../ports/cold-tier.ts';
import type { FormationGuard } from '../ports/formation-guard.ts';
import type { KvEngine } from '../ports/kv-engine.ts';
import type { Peers, Shortage } from '../ports/peers.ts';
import type { Random } from '../ports/random.ts';
import type { SearchEndpoint } from '../ports/search-index.ts';
import type { EngineObserver } from './contract/engine-observer.ts';
import type { LeaseBoard } from './contract/lease-board.ts';
import type { LinkVersions } from './contract/link-versions.ts';
import type { ShardSignal } from './contract/shard-signal.ts';
import type { Turn } from './host/turn.ts';

/**
 * The engine's dependencies, such as RocksDB, the network and the clock. They are its only sources of nondeterminism.
 */
export interface EngineDeps {
  readonly kv: KvEngine;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Reads the chunks of the shards that have a local replica. */
  readonly coldTier: ColdTier;
  /** This node's copies of chunks, which other nodes may read. */
  readonly chunkCopies: ChunkCopies;
  /** This node's search index, which other nodes may query. */
  readonly search?: SearchEndpoint | undefined;
  /** Undefined if the cluster has no object store. */
  readonly formationGuard?: FormationGuard | undefined;
  readonly observer: EngineObserver;
  /** Returns the volume's free disk space for heartbeats, or undefined if it is unknown. */
  readonly diskFreeBytes: () => number | undefined;
  /**
   * Returns which kind of writes must be rejected for lack of disk space, if any. If omitted, disk space is never
   * considered low.
   */
  readonly diskShortage?: (() => Shortage | undefined) | undefined;
  /** The link versions, which invalidate the serving threads' caches. */
  readonly linkVersions: LinkVersions;
  /** Notifies serving threads that a local replica has applied entries. */
  readonly pulse: ShardSignal;
  /** The read leases, which let serving threads respond from memory. */
  readonly leaseBoard: LeaseBoard;
  /** Runs the callback after the work that is already queued in the event loop. */
  readonly soon: (run: () => void) => void;
  /** Called when RocksDB fails or an invariant is violated. The process must exit. */
  readonly onFatal: (error: unknown) => void;
  /**
   * Replaces the implementation of a turn. The simulator uses it to check that phases in the wrong order are detected.
   */
  readonly turn?: Turn | undefined;
}
