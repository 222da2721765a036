// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../../../ports/clock.ts';
import type { Random } from '../../../ports/random.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';

/** The dependencies of a restore: the old and new clusters' object stores, a clock, and a progress callback. */
export interface RebuildContext {
  /** The old cluster's object store. */
  readonly from: BackupStore;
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

/** The cluster cannot be restored as requested. The message explains why and what to do. */
export class RebuildError extends Error {
  override readonly name = 'RebuildError';
}

/** The restore would supersede a cluster that is running. */
export class SourceRunningError extends RebuildError {}
