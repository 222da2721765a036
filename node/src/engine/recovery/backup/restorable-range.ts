// SPDX-License-Identifier: Apache-2.0
// Finds the documents that were current at a given time, and the earliest time for which all required documents still
// exist.
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { checkpointPrefix, clusterManifestPrefix, shardManifestPrefix } from '../../../core/backup/backup-names.ts';
import type {
  BackupDocument,
  CheckpointManifest,
  ClusterManifest,
  ShardManifest,
} from '../../../core/backup/manifests.ts';
import type { ListedManifest } from '../../../core/backup/thin-manifests.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import { listSequence } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { readDocumentOrError } from './damage.ts';

type DocumentOf<K> = Extract<BackupDocument, { readonly kind: K }>;
type Kind = (ClusterManifest | ShardManifest | CheckpointManifest)['kind'];

interface Candidates {
  readonly listed: readonly ListedManifest[];
  readonly matches: (document: BackupDocument) => boolean;
}

/** A listed sequence of documents, newest first. Its methods skip damaged documents, and throw ObjectStoreError. */
export class DocumentSequence<K extends Kind> {
  readonly #store: BackupStore;
  readonly #expected: { readonly kind: K; readonly clusterId: ClusterId };
  readonly #listed: readonly ListedManifest[];

  constructor(store: BackupStore, expected: { kind: K; clusterId: ClusterId }, listed: readonly ListedManifest[]) {
    this.#store = store;
    this.#expected = expected;
    this.#listed = listed;
  }

  /** Returns the first undamaged document at or after a position in the listing. */
  async at(position: number): Promise<DocumentOf<K> | undefined> {
    for (const { name } of this.#listed.slice(position)) {
      const document = await readDocumentOrError(this.#store, { ...this.#expected, name });
      if (!(document instanceof Error)) return document;
    }
    return undefined;
  }

  /**
   * Uses binary search to find how many of the newest documents satisfy a predicate. Returns that count and the oldest
   * of those documents.
   */
  async newestWith(
    predicate: (document: DocumentOf<K>) => boolean,
  ): Promise<{ readonly count: number; readonly oldest: DocumentOf<K> | undefined }> {
    let [low, high] = [0, this.#listed.length];
    let oldest: DocumentOf<K> | undefined;
    while (low < high) {
      const middle = (low + high) >> 1;
      const document = await this.at(middle);
      if (document !== undefined && predicate(document)) [low, oldest] = [middle + 1, document];
      else high = middle;
    }
    return { count: low, oldest };
  }

  /** Returns the part of the listing that may have been written by `atMs`, and a test for each of its documents. */
  async writtenBy(atMs: number): Promise<Candidates> {
    if (atMs === Infinity) return { listed: this.#listed, matches: () => true };
    const { count } = await this.newestWith((document) => writtenAtMsOf(document) > atMs);
    // The dates of a fast clock can make the binary search skip later documents, which the listing's times reveal.
    const stored = this.#listed.findIndex(({ modifiedMs }) => modifiedMs <= atMs);
    // A date before that of the first document comes from a slow clock, so the document may have later writes.
    const { writtenAtMs: firstMs = -Infinity } = (await this.at(this.#listed.length - 1)) ?? {};
    const isBackdated = (writtenAtMs: number): boolean => firstMs <= atMs && isFuture(firstMs, writtenAtMs);
    return {
      listed: this.#listed.slice(stored === -1 ? count : Math.min(count, stored)),
      matches: ({ writtenAtMs }) => writtenAtMs === undefined || (writtenAtMs <= atMs && !isBackdated(writtenAtMs)),
    };
  }
}

/** A document without a timestamp is treated as older than any retention window. */
function writtenAtMsOf(document: BackupDocument): number {
  return document.writtenAtMs ?? -Infinity;
}

export async function sequenceOf<K extends Kind>(
  store: BackupStore,
  expected: { readonly kind: K; readonly clusterId: ClusterId },
  prefix: string,
): Promise<DocumentSequence<K>> {
  return new DocumentSequence(store, expected, await listSequence(store, prefix));
}

/**
 * Returns the earliest time to which the cluster can be restored, or undefined if it has no retention window.
 * @throws ObjectStoreError
 */
export async function restorableSinceMs(store: BackupStore, clusterId: ClusterId): Promise<number | undefined> {
  const maps = await sequenceOf(store, { kind: 'cluster', clusterId }, clusterManifestPrefix(clusterId));
  const starts = new Map<ShardId, number>();
  const startOf = async ({ map }: ClusterManifest): Promise<number> => {
    let startMs = -Infinity;
    for (const { id } of map.shards) {
      const shardStartMs = starts.get(id) ?? (await shardSinceMs(store, clusterId, id));
      starts.set(id, shardStartMs);
      startMs = Math.max(startMs, shardStartMs);
    }
    return startMs;
  };
  // Each map has its own shards and is valid until the next map. Walk back through the maps until reaching a period to
  // which some shard cannot be restored.
  let sinceMs = Infinity;
  for (let position = 0; ; position++) {
    const manifest = await maps.at(position);
    if (manifest === undefined) break;
    const startMs = await startOf(manifest);
    sinceMs = Math.min(sinceMs, Math.max(startMs, writtenAtMsOf(manifest)));
    if (startMs > writtenAtMsOf(manifest)) break;
  }
  return sinceMs === Infinity ? undefined : sinceMs;
}

/** Returns Infinity if the shard's newest checkpoint was taken without a retention window. */
async function shardSinceMs(store: BackupStore, clusterId: ClusterId, shard: ShardId): Promise<number> {
  const checkpoints = await sequenceOf(store, { kind: 'checkpoint', clusterId }, checkpointPrefix(clusterId, shard));
  const newest = await checkpoints.at(0);
  if (newest?.windowMs === undefined) return Infinity;
  const { oldest: checkpoint = newest } = await checkpoints.newestWith(({ windowMs }) => windowMs !== undefined);
  const manifests = await sequenceOf(store, { kind: 'shard', clusterId }, shardManifestPrefix(clusterId, shard));
  const { oldest: manifest } = await manifests.newestWith(() => true);
  if (manifest === undefined) return Infinity;
  // Documents that were already outside the window at the last checkpoint are about to be deleted.
  return Math.max(writtenAtMsOf(checkpoint), writtenAtMsOf(manifest), writtenAtMsOf(newest) - newest.windowMs);
}
