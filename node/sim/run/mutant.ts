// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ChunkWorkPorts, ChunkWorkSettings } from '../../src/engine/cold/open-chunk-work.ts';
import type { EngineApi } from '../../src/engine/contract/engine-api.ts';
import type { LinkVersions } from '../../src/engine/contract/link-versions.ts';
import type { Replica } from '../../src/engine/host/replica.ts';
import type { Turn } from '../../src/engine/host/turn.ts';
import type { ShardMachine } from '../../src/engine/machines/shard-machine.ts';
import type { ColdTier } from '../../src/ports/cold-tier.ts';
import type { KvReader } from '../../src/ports/kv-engine.ts';
import type { ObjectStore } from '../../src/ports/object-store.ts';
import type { Shards } from '../../src/ports/shards.ts';
import type { Invariant } from '../checkers/invariants.ts';
import type { ProcessParts } from '../process/process-parts.ts';
import type { Profile } from './profile.ts';

/** A deliberate fault that replaces or wraps parts of a process. */
export interface Mutation {
  /** Adjusts the run's profile. Use this if random settings would rarely expose the bug. */
  readonly profile?: ((profile: Profile) => Profile) | undefined;
  readonly turn?: Turn | undefined;
  readonly honoursSync?: boolean | undefined;
  readonly linkVersionsFor?: (() => LinkVersions) | undefined;
  /** Replaces the engine that the serving threads call. */
  readonly engineFor?: ((process: ProcessParts) => EngineApi) | undefined;
  /** Called with the state machine of each opened replica. The hook may replace the machine's methods. */
  readonly alterMachine?: ((machine: ShardMachine, shard: ShardId, process: ProcessParts) => void) | undefined;
  /** Called with each opened replica. The hook may replace the replica's methods. */
  readonly alterReplica?: ((replica: Replica) => void) | undefined;
  readonly chunkSettings?: ((settings: ChunkWorkSettings) => ChunkWorkSettings) | undefined;
  /** Wraps the ports of the chunk work in a process. */
  readonly chunkPorts?: ((ports: ChunkWorkPorts, process: ProcessParts) => ChunkWorkPorts) | undefined;
  /** Wraps the object store below the retry layer, so that the wrapper affects individual attempts. */
  readonly objectStore?: ((store: ObjectStore) => ObjectStore) | undefined;
  /** Wraps the cold tier client that the engine and the serving threads use. */
  readonly coldTier?: ((tier: ColdTier, process: ProcessParts) => ColdTier) | undefined;
  /** Wraps the shard client that is used by watches. */
  readonly watchedShards?: ((shards: Shards) => Shards) | undefined;
  /** Wraps the RocksDB reader that loads the chunk set for cold reads. */
  readonly coldReader?: ((reader: KvReader) => KvReader) | undefined;
}

/** A text replacement in a production file. `from` must occur exactly once. */
export interface SourceChange {
  /** Relative to `node/src`. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** Describes a mutant: a known bug that is reproduced on purpose. Mutants prove that the checkers detect such bugs. */
export interface Mutant {
  /** Describes the bug. */
  readonly name: string;
  /** The origin of the bug: another system that had the bug, or the rule that the bug violates. */
  readonly knownFrom: string;
  /** The invariant that the mutant violates. */
  readonly breaks: Invariant;
  /**
   * Other invariants that may fail first. The mutant counts as caught only if the run's first violation is `breaks` or
   * one of these.
   */
  readonly alsoAccepts?: readonly Invariant[] | undefined;
  /** A seed that has caught the mutant. It is tried first, which only saves time. */
  readonly likelySeed?: number | undefined;
  /** Replacements applied to the production source at load time. */
  readonly source?: readonly SourceChange[] | undefined;
  readonly mutation: Mutation;
}
