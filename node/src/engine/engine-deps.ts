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
 * Declares the dependencies of the engine, such as RocksDB, the network and the clock. Everything that is not
 * deterministic comes from here.
 */
export interface EngineDeps {
  readonly kv: KvEngine;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Access to the chunks of the shards that have a replica here. */
  readonly coldTier: ColdTier;
  /** This node's copies of chunks, which other nodes may read. */
  readonly chunkCopies: ChunkCopies;
  /** This node's search index, which other nodes may query. */
  readonly search?: SearchEndpoint | undefined;
  /** Undefined when the cluster has no object store. */
  readonly formationGuard?: FormationGuard | undefined;
  readonly observer: EngineObserver;
  /** Free bytes of the disk under the volume, for heartbeats; undefined where they are not known. */
  readonly diskFreeBytes: () => number | undefined;
  /** What the disk has no room for any more. Undefined: it is never short. */
  readonly diskShortage?: (() => Shortage | undefined) | undefined;
  /** Versions of links, which invalidate the caches of serving threads. */
  readonly linkVersions: LinkVersions;
  /** Tells serving threads that a replica here has applied entries. */
  readonly pulse: ShardSignal;
  /** Read leases, which let serving threads answer from memory. */
  readonly leaseBoard: LeaseBoard;
  /** Runs the callback after the events that already wait in the event loop. */
  readonly soon: (run: () => void) => void;
  /** Called when RocksDB fails or an invariant is broken: the process must end. */
  readonly onFatal: (error: unknown) => void;
  /** Replaces the turn, for simulated runs that must detect a wrong order of its phases. */
  readonly turn?: Turn | undefined;
}
