// SPDX-License-Identifier: Apache-2.0
// Defines the documents in the object store from which a cluster can be restored after losing all of its nodes. A
// cluster manifest contains the cluster map, a shard manifest lists a shard's chunks, and a checkpoint manifest lists
// the objects that hold its hot rows. A backup manifest combines all three. The documents are derived from the Raft
// groups' state, which remains authoritative while the cluster runs.
// Read `checkpoint-plan.ts` next for what a checkpoint writes, and `thin-manifests.ts` for which ones are kept.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId, Revision, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap, ClusterPolicy } from '../cluster/cluster-map.ts';
import type { ChunkObject, ChunkRecord, GarbageRecord } from '../lifecycle/types.ts';
import type { GenerationSummary } from '../lifecycle/view.ts';
import type { Lineage } from './backup-lineage.ts';
import { decodeChecked, encodeChecked } from './checked-json.ts';
import type { Sha256Of } from './checked-json.ts';

export const documentVersion = 1;

/** The feature level from which a backup names the object store of its cluster. */
export const objectStoreUrlLevel = 13;

/** The feature level from which a checkpoint stores idempotency records in parts of their own. */
export const idempotencyPartLevel = 13;

interface DocumentHeader {
  readonly version: typeof documentVersion;
  readonly clusterId: ClusterId;
  /** The wall-clock time at which the node stored the document. A document without it precedes every retention window. */
  readonly writtenAtMs?: number | undefined;
  /** Set in the manifests and checkpoints that a running cluster stores. Without it, a document proves no history. */
  readonly history?: HistoryStamp | undefined;
}

/** Identifies the history that a document belongs to (docs/spec/histories.md). */
export interface HistoryStamp {
  readonly timeline: number;
  /** The number of a history token that was issued after the document's state existed, or 0 without tokens. */
  readonly sequence: number;
  /** The last log entry with commands that a shard's document includes, unless it had been compacted. */
  readonly entry?: { readonly index: number; readonly digest: string } | undefined;
}

/** The state of a shard on one replica at one log index. */
export interface ShardPosition {
  readonly shard: ShardId;
  /** Index of the last entry whose effects are included. */
  readonly index: number;
  readonly term: number;
  readonly revision: Revision;
  /** Shard time. */
  readonly timeMs: number;
  readonly chunkSetVersion: number;
  /** Generations of the hot tier, newest first. */
  readonly generations: readonly GenerationSummary[];
}

/** The cluster map of one epoch: nodes, ranges of the shards, policy and ring. */
export interface ClusterManifest extends DocumentHeader {
  readonly kind: 'cluster';
  readonly map: ClusterMap;
}

/** A chunk record without its holders, because a restored cluster has different nodes. */
export type StoredChunk = Omit<ChunkRecord, 'holders'>;

/** The chunk set of a shard at one version. */
export interface ShardManifest extends DocumentHeader, ShardPosition {
  readonly kind: 'shard';
  readonly range: { readonly start: Uint8Array; readonly end?: Uint8Array | undefined };
  readonly policy: ClusterPolicy;
  readonly chunks: readonly StoredChunk[];
  /** The chunk objects of generations that have been uploaded but not yet retired. */
  readonly exported: readonly { readonly generation: number; readonly object: ChunkObject }[];
  /** The output chunks of a merge that have not yet been added to the chunk set. */
  readonly merging: readonly ChunkObject[];
  /** Objects that are no longer referenced by any record. They may still be in the object store. */
  readonly garbage: readonly GarbageRecord[];
}

/** An object with some of the rows of a checkpoint. */
export interface CheckpointPart {
  /**
   * `all`: every row of one hot generation. `changes`: rows that a range of log entries may have changed.
   * `idempotency`: idempotency records of one epoch. Below `idempotencyPartLevel`, the other kinds include those records.
   */
  readonly kind: 'all' | 'changes' | 'idempotency';
  readonly object: ChunkObject;
  /** The index of the last entry before the range, or 0 if the part has a whole generation or epoch. */
  readonly after: number;
  /** Index of the last entry whose effects are included. */
  readonly index: number;
  /**
   * For `all`, the generation that the rows belong to. Otherwise, the generation that was active when the part was
   * written.
   */
  readonly generation: number;
  /** Shard time at `index`. */
  readonly timeMs: number;
}

/** An object that earlier checkpoints used and the current checkpoint no longer needs. */
export interface CheckpointGarbage {
  readonly name: string;
  /** The time at which the object became garbage, according to shard time or the node's clock, whichever was later. */
  readonly unlinkedAtMs: number;
}

/**
 * Lists the objects that hold all rows not yet in chunks, as of one log index. For each key, the newest row in `parts`
 * wins.
 */
export interface CheckpointManifest extends DocumentHeader, ShardPosition {
  readonly kind: 'checkpoint';
  /** Wall clock of the node that took the checkpoint. */
  readonly takenAtMs: number;
  /** Start times of the idempotency epochs that are kept, newest first. */
  readonly idempotencyEpochs: readonly number[];
  /** A part follows those whose rows it replaces. */
  readonly parts: readonly CheckpointPart[];
  /** Empty if a retention window is configured, because old objects are then found by listing the object store. */
  readonly garbage: readonly CheckpointGarbage[];
  /** The length of the retention window when the checkpoint was taken. Undefined if there was none. */
  readonly windowMs?: number | undefined;
}

/** Records that this cluster has been replaced by a restored cluster. */
export interface SupersededMarker extends DocumentHeader {
  readonly kind: 'superseded';
  readonly by: ClusterId;
  readonly atMs: number;
  /** The URL of the new cluster's object store, or empty if it uses the same store. It may be absent. */
  readonly target?: string | undefined;
  /** Set if `by` was restored from another source, so that a restore of this cluster is still its first. */
  readonly wasNotRestored?: true | undefined;
}

/** A complete backup in the backup store. Its manifests and checkpoints refer to the copied objects in that store. */
export interface BackupManifest extends DocumentHeader {
  readonly kind: 'backup';
  readonly name: string;
  /** The job that created the backup. A resumed job uses this to recognize its own backup. */
  readonly jobId: number;
  /** The backup has every write that was acknowledged before this time. */
  readonly startedAtMs: number;
  /** The cluster's `backup.keepMs`. If it is absent, only that cluster expires the backup. */
  readonly keepMs?: number | undefined;
  /** Higher than that of every backup that the store contained. Like `follows`, it may be absent. */
  readonly sequence?: number | undefined;
  /** Identifies earlier backups of the cluster, which are known to be older even if their manifests become damaged. */
  readonly follows?: readonly { readonly name: string; readonly modifiedMs: number }[] | undefined;
  /** If it is absent, the backup has the version that `impliedVersion` returns. */
  readonly lineage?: Lineage | undefined;
  /** The cluster's `objectStore.url`, where a restore looks for newer states. It is stored from `objectStoreUrlLevel` on. */
  readonly objectStoreUrl?: string | undefined;
  readonly map: ClusterMap;
  /** In the same order as the shards in the cluster map. */
  readonly shards: readonly { readonly manifest: ShardManifest; readonly checkpoint: CheckpointManifest }[];
  /** The total size of the objects that were not already in the backup store. */
  readonly copiedBytes: number;
}

interface TokenDocument extends DocumentHeader {
  readonly kind: 'token';
  readonly nonce: string;
}

/** Pauses every copy of the cluster until the next timeline begins. */
interface DivergedMarker extends DocumentHeader {
  readonly kind: 'diverged';
  readonly reason: string;
  /** The sequence number of the last token that both histories issued, or 0 if none is known. */
  readonly shared: number;
}

/** A document whose only information is the number in its name. */
interface NumberDocument extends DocumentHeader {
  readonly kind: 'timeline' | 'fork' | 'interval';
}

export type BackupDocument =
  | ClusterManifest
  | ShardManifest
  | CheckpointManifest
  | SupersededMarker
  | BackupManifest
  | TokenDocument
  | DivergedMarker
  | NumberDocument;

/**
 * The properties that a reader expects a document to have. If `clusterId` is omitted, the document may belong to any
 * cluster.
 */
export interface ExpectedDocument<K extends BackupDocument['kind']> {
  readonly kind: K;
  readonly clusterId: ClusterId | undefined;
  readonly name: string;
}

type Kind = BackupDocument['kind'];
type DocumentOf<K extends Kind> = Extract<BackupDocument, { readonly kind: K }>;

/** The maximum size of a document, which is enough for several hundred thousand chunks. */
export const documentMaxBytes: number = 256 * 1024 * 1024;

export function encodeDocument(document: BackupDocument, sha256Of: Sha256Of): Uint8Array {
  return encodeChecked(document, sha256Of);
}

/**
 * Decodes a document.
 *
 * @throws DecodeError if it is damaged, or if its kind, version or cluster is not the expected one.
 */
export function decodeDocument<K extends Kind>(
  bytes: Uint8Array,
  expected: ExpectedDocument<K>,
  sha256Of: Sha256Of,
): DocumentOf<K> {
  const { kind, clusterId, name } = expected;
  const value = decodeChecked(bytes, name, sha256Of);
  const document = (typeof value === 'object' && value !== null ? value : {}) as Partial<BackupDocument>;
  if (document.kind !== kind) throw new DecodeError(`${name} is ${shown(document.kind)}, not ${kind}`);
  if (document.version !== documentVersion) {
    throw new DecodeError(
      `${name} has version ${shown(document.version)}; this program reads version ${documentVersion}`,
    );
  }
  if (clusterId !== undefined && document.clusterId !== clusterId)
    throw new DecodeError(`${name} belongs to cluster ${shown(document.clusterId)}, expected ${clusterId}`);
  return document as DocumentOf<K>;
}

/** Formats a value for an error message. Untrusted JSON may contain an object that cannot be converted to a string. */
function shown(value: unknown): string | undefined {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
