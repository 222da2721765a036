// SPDX-License-Identifier: Apache-2.0
// Declares the jobs that clean up and check the objects of chunks on request (gc and scrub), and their reports.
// A job may take hours. A node runs one at a time, and the caller polls it until it has ended.
import type { ShardId } from '@shortlink/common/ids.ts';

export type MaintenanceRequest =
  /** Deletes the objects that nothing refers to and that are old enough. With `dryRun` it only lists them. */
  | { readonly kind: 'gc'; readonly dryRun: boolean }
  /** Reads every byte of every object on record. With `repair` it replaces objects that are missing or damaged. */
  | { readonly kind: 'scrub'; readonly repair: boolean };

/** The conditions under which an unlinked object may be deleted. */
export type CollectionWait = 'age' | 'manifest';

export interface CollectedObject {
  readonly name: string;
  readonly sizeBytes: number;
  /**
   * `garbage`: the object was unlinked. `orphan`: it was never on record, and no log entry can refer to it any more.
   */
  readonly standing: 'garbage' | 'orphan';
  /** Undefined when the object was deleted, or would be without `dryRun`. */
  readonly wait: CollectionWait | undefined;
}

export interface ShardCollection {
  readonly shard: ShardId;
  readonly objects: readonly CollectedObject[];
  /** Objects that were never on record and are kept, because they are young or a log entry may still refer to them. */
  readonly pending: number;
  /** Objects whose names this program does not use; they are not touched. */
  readonly foreign: number;
  readonly abortedUploads: number;
}

/** `lost`: no node has a copy from which the object could be made. `failed`: a retry may succeed. */
export type RepairOutcome = 'repaired' | 'lost' | 'failed';

export interface ScrubFinding {
  readonly name: string;
  /** `extra`: the object is on no record and no log entry can refer to it; the collector deletes it when it is old. */
  readonly problem: 'missing' | 'corrupt' | 'extra' | 'unreadable';
  readonly detail: string;
  /** Undefined when no repair was requested or needed. */
  readonly repair: RepairOutcome | undefined;
}

export interface ShardScrub {
  readonly shard: ShardId;
  /** Number and bytes of the objects on record that were read. */
  readonly checkedObjects: number;
  readonly checkedBytes: number;
  readonly findings: readonly ScrubFinding[];
  /** As in ShardCollection. */
  readonly pending: number;
  readonly foreign: number;
}

export interface MaintenanceProgress {
  readonly shards: number;
  readonly shardsDone: number;
  /** Bytes of the objects that are known so far. */
  readonly bytes: number;
  readonly bytesDone: number;
}

export type MaintenanceReport =
  | { readonly kind: 'gc'; readonly dryRun: boolean; readonly shards: readonly ShardCollection[] }
  | { readonly kind: 'scrub'; readonly repair: boolean; readonly shards: readonly ShardScrub[] };

export interface MaintenanceJob {
  /** Unique among the jobs of a process. */
  readonly id: number;
  readonly request: MaintenanceRequest;
  readonly startedAtMs: number;
  readonly progress: MaintenanceProgress;
  readonly state:
    | { readonly kind: 'running' }
    | { readonly kind: 'done'; readonly report: MaintenanceReport; readonly endedAtMs: number }
    | { readonly kind: 'failed'; readonly message: string; readonly endedAtMs: number };
}

export interface ChunkMaintenance {
  /** Starts a job; resolves with undefined when another one is running. */
  start(request: MaintenanceRequest): Promise<MaintenanceJob | undefined>;
  /** Resolves with the running job, or else the last one. */
  job(): Promise<MaintenanceJob | undefined>;
}
