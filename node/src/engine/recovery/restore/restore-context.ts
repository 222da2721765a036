// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '@shortlink/common/clock.ts';
import type { Random } from '@shortlink/common/random.ts';
import type { ChunkCopies } from '../../../ports/chunk-peers.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import type { SourceStore } from './intact-copies.ts';

/** The dependencies of a restore: the old and new clusters' object stores, a clock, and a progress callback. */
export interface RestoreContext {
  /** The old cluster's object store, or the backup store if a backup is restored. */
  readonly from: SourceStore;
  /** The configured backup store, if `from` is an object store. */
  readonly backups?: BackupStore | undefined;
  /** The URL of that backup store, even if it could not be opened. */
  readonly backupsUrl?: string | undefined;
  /** The chunk copies on the volume that is being replaced. */
  readonly chunkCopies?: ChunkCopies | undefined;
  /** The database on that volume, if it can be opened. */
  readonly oldVolume?: OldVolume | undefined;
  /**
   * Opens an object store that a backup or a marker names, for reading. Returns undefined for `from` and `to`.
   * @throws ObjectStoreError
   */
  readonly openOther?: ((url: string) => Promise<BackupStore | undefined>) | undefined;
  /** The new cluster's object store, which may be the same one. */
  readonly to: BackupStore;
  /** The new cluster's `objectStore.url`, or undefined if it is the same as the old cluster's. */
  readonly toUrl?: string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly sleep: (durationMs: number) => Promise<void>;
  /** Yields to other work on the same thread. */
  readonly yieldThread: () => Promise<void>;
  /** Reports progress. `what` describes the unit being counted. */
  readonly onProgress: (what: string, done: number, total: number) => void;
}

export interface OldVolume {
  readonly reader: KvReader;
  /** Opens a temporary store for the rows that only the volume has. @throws ObjectStoreError */
  readonly openScratch: () => Promise<BackupStore>;
}
