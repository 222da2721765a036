// SPDX-License-Identifier: Apache-2.0
import type { ChunkEvent } from '../../src/engine/cold/base/chunk-context.ts';
import type { ChunkWorkPorts, ChunkWorkSettings } from '../../src/engine/cold/open-chunk-work.ts';
import type { KvReader } from '../../src/ports/kv-engine.ts';
import type { ObjectStore } from '../../src/ports/object-store.ts';
import type { MemoryBucket } from '../object-store/memory-bucket.ts';
import type { ObjectFaults } from '../object-store/object-faults.ts';
import type { ProcessParts } from './process-parts.ts';

export interface ColdCaches {
  readonly tailCacheBytes: number;
  readonly blockCacheBytes: number;
}

/** The cold tier state that all simulated nodes share: the bucket, its faults, the chunk settings and hooks. */
export interface ChunkWorld {
  readonly bucket: MemoryBucket;
  readonly faults: ObjectFaults;
  /** The backup store, or undefined if the run has none. */
  readonly backups: Pick<ChunkWorld, 'bucket' | 'faults' | 'objectStore'> | undefined;
  readonly settings: ChunkWorkSettings;
  readonly caches: ColdCaches;
  /**
   * Hooks for checkers and mutants:
   * - `objectStore` wraps the object store below the retry layer.
   * - `coldReader` wraps the RocksDB reader that loads the chunk set for cold reads.
   * - `alterPorts` wraps a process's `ChunkWorkPorts`.
   */
  readonly objectStore: (store: ObjectStore) => ObjectStore;
  readonly coldReader: (reader: KvReader) => KvReader;
  readonly alterPorts: (ports: ChunkWorkPorts, process: ProcessParts) => ChunkWorkPorts;
  readonly onEvent: (event: ChunkEvent) => void;
}
