// SPDX-License-Identifier: Apache-2.0
// Defines the messages between the salvage commands and a surviving node. The wire format is `Salvage` in admin.proto.
import type { NodeId, ShardId } from '../ids.ts';

/**
 * The destination bucket for a cluster without an object store. Empty values have the same meaning as in the
 * `objectStore.*` options.
 */
export interface SalvageBucket {
  readonly url: string;
  readonly endpoint: string;
  readonly region: string;
  readonly pathStyle: string;
  /** If empty, the node uses the credentials from its environment. */
  readonly accessKeyId: string;
  /** For Google Cloud Storage and Azure Blob Storage, this field alone holds the credentials. */
  readonly secretAccessKey: string;
  readonly sessionToken: string;
}

export interface SalvageRequest {
  /**
   * An ID chosen by the client. A repeated request with the same ID returns the progress of the salvage that is already
   * running.
   */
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
  /** The shard's time (its replicated clock) as of the last log entry that this copy includes. */
  readonly timeMs: number;
}

export interface SalvageResult {
  /** The object store that receives this node's data. */
  readonly url: string;
  /** Whether `url` is a directory in the node's `data.dir`. */
  readonly isLocal: boolean;
  /** The last log position of each usable replica on the node. */
  readonly replicas: readonly ShardCopy[];
  readonly divergedShards: readonly ShardId[];
  /** The newest checkpoint of each shard in the object store. */
  readonly checkpoints: readonly ShardCopy[];
  /** The node's options that should be carried over to the new cluster, as `OPTION=VALUE`. */
  readonly options: readonly string[];
  /** Whether a restore from `url` selects this cluster when no cluster ID is given. False in a dry run. */
  readonly isDefaultSource: boolean;
  /** Describes the failed checks of `url` that do not prevent a salvage. Empty or absent if there are none. */
  readonly storeWarning?: string;
}

export interface SalvageProgress {
  readonly rowsWritten: number;
  /** Undefined until the node has finished. */
  readonly result?: SalvageResult | undefined;
}

/**
 * Orders logs as a Raft election does (Raft thesis §3.6.1). The longest log is not necessarily the most up-to-date: it
 * may end with a deposed leader's entries, and lack the entries that a later leader committed at those indexes.
 */
export function compareLogs(a: LogPosition, b: LogPosition): number {
  return a.term - b.term || a.index - b.index;
}
