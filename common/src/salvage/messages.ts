// SPDX-License-Identifier: Apache-2.0
// Declares what the salvage commands and a surviving node exchange. The wire format is `Salvage` in admin.proto.
import type { NodeId, ShardId } from '../ids.ts';

/** Part of what a node that has left Raft reports. Operators match it, so it must not change. */
export const salvagedNotice = 'this cluster was salvaged';

/** A bucket for a cluster that has none. Empty values mean the same as in the options `objectStore.*`. */
export interface SalvageBucket {
  readonly url: string;
  readonly endpoint: string;
  readonly region: string;
  readonly pathStyle: string;
  /** Empty: the node uses the credentials of its environment. */
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
}

export interface SalvageRequest {
  /** Chosen by the client. Repeating a request returns the progress of the work that the first one started. */
  readonly id: string;
  readonly lostNodeIds: readonly NodeId[];
  readonly survivorNodeIds: readonly NodeId[];
  readonly dryRun: boolean;
  readonly bucket?: SalvageBucket | undefined;
}

/** The last log entry that a replica or a checkpoint includes. */
export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

export interface ShardCopy extends LogPosition {
  readonly shard: ShardId;
  /** Shard time of that entry. */
  readonly timeMs: number;
}

export interface SalvageResult {
  /** The object store that receives this node's data. */
  readonly url: string;
  /** Whether that is a directory in the node's `data.dir`. */
  readonly isLocal: boolean;
  /** The end of the log of each usable replica on the node. */
  readonly replicas: readonly ShardCopy[];
  readonly divergedShards: readonly ShardId[];
  /** The newest checkpoint of each shard in the object store. */
  readonly checkpoints: readonly ShardCopy[];
}

export interface SalvageProgress {
  readonly rowsWritten: number;
  /** Undefined until the node has finished. */
  readonly result?: SalvageResult | undefined;
}

/**
 * Orders logs as a Raft election does (thesis §3.6.1). The longest log may end with entries of a deposed leader, and
 * lack those that a later leader committed in their place.
 */
export function compareLogs(a: LogPosition, b: LogPosition): number {
  return a.term - b.term || a.index - b.index;
}
