// SPDX-License-Identifier: Apache-2.0
// Keeps the last state of a discarded history restorable for the retention window (M-I22). The running history needs
// its object names, so the state is copied under a cluster ID of its own, which is marked as superseded.
import { utf8 } from '@shortlink/common/bytes.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import {
  checkpointName,
  clusterManifestName,
  clusterManifestPrefix,
  shardManifestName,
  supersededName,
} from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { retentionMs } from '../../../core/backup/retention-window.ts';
import { isRetentionHeld } from '../../../core/cluster/retention-hold.ts';
import { clusterOfName, clusterPrefix, nameInCluster } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { clusterIdFrom } from '../../cluster/cluster-ids.ts';
import { BackgroundWork } from '../../cold/base/background-work.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import type { NodeRole } from '../../cold/base/node-role.ts';
import { copyObject } from '../../cold/object-store/copy-object.ts';
import { listObjects, listSequence, putDocument } from '../../cold/object-store/documents.ts';
import { lastSuccessor } from '../../cold/object-store/supersession.ts';
import { damageIn, readDocumentOrError } from '../backup/damage.ts';
import { hasManifest } from '../backup/find-clusters.ts';
import { readBackup } from '../restore/read-backup.ts';

const call = { timeoutMs: 20_000 };
const sweepEveryMs = hourMs;
/** How many timelines of a replaced cluster are tried. Each `keep-history` adds one. */
const timelinesMax = 1000;

/** The ID is derived, so that an interrupted save resumes, and a sweep can tell a saved history from a replaced cluster. */
function savedIdOf({ codec }: ChunkContext, clusterId: ClusterId, timeline: number): ClusterId {
  return clusterIdFrom(codec.sha256Of(utf8(`${clusterId} ${timeline}`)));
}

/**
 * Saves the cluster's newest stored state. Returns its new ID, or undefined without a retention window or such a state.
 * @throws ObjectStoreError
 */
export async function saveOtherHistory(
  context: ChunkContext,
  own: ClusterId,
  timeline: number,
): Promise<ClusterId | undefined> {
  const clusterId = savedIdOf(context, own, timeline);
  // The map is stored last. After that, an earlier run may have begun to delete the original.
  if ((await listSequence(context, clusterManifestPrefix(clusterId))).length > 0) return clusterId;
  if (context.window.lengthMs === 0) return undefined;
  const stored = await readBackup({ ...context, from: context, onProgress: () => {} }, own).catch((error: unknown) => {
    if (!(error instanceof RestoreError)) throw error;
  });
  if (stored === undefined) return undefined;
  const header = { version: documentVersion, clusterId, writtenAtMs: context.clock.nowMs() } as const;
  const marker = { kind: 'superseded', by: own, atMs: header.writtenAtMs, target: '', wasNotRestored: true } as const;
  await putDocument(context, supersededName(clusterId), { ...header, ...marker });
  for (const shard of stored.shards) await saveShard(context, shard, clusterId);
  const map = { ...stored.map, clusterId, policy: { ...stored.map.policy, rebuilt: rebuiltOf(stored.map) } };
  await putDocument(context, clusterManifestName(clusterId, map.epoch), { ...header, kind: 'cluster', map });
  return clusterId;
}

async function saveShard(
  context: ChunkContext,
  { manifest, checkpoint }: StoredShard,
  clusterId: ClusterId,
): Promise<void> {
  if (manifest === undefined) return;
  const moved = <Holder extends { readonly object: ChunkObject }>(holder: Holder): Holder => ({
    ...holder,
    object: { ...holder.object, name: nameInCluster(holder.object.name, clusterId) },
  });
  // A restore of the copy reports a damaged object, as one of the original would.
  for (const holder of [...(checkpoint?.parts ?? []), ...manifest.chunks])
    await damageIn(async () =>
      copyObject({ ...context, from: context, to: context }, holder.object, moved(holder).object.name),
    );
  const header = { clusterId, history: undefined, garbage: [] };
  await putDocument(context, shardManifestName(clusterId, manifest.shard, manifest.chunkSetVersion), {
    ...manifest,
    ...header,
    chunks: manifest.chunks.map(moved),
    exported: [],
    merging: [],
  });
  if (checkpoint === undefined) return;
  const name = checkpointName(clusterId, checkpoint.shard, checkpoint.index);
  await putDocument(context, name, { ...checkpoint, ...header, parts: checkpoint.parts.map(moved) });
}

interface SavedHistory {
  readonly clusterId: ClusterId;
  /** The cluster that saved it. */
  readonly by: ClusterId;
}

/** A bucket that others share may deny the listing of all its clusters. */
function noneIfDenied(error: unknown): readonly SavedHistory[] {
  if (error instanceof ObjectStoreError && error.kind === 'denied') return [];
  throw error;
}

/** Deletes the saved histories that have left the retention window, while this node leads the meta group. */
export class SavedHistorySweep {
  readonly #context: ChunkContext;
  readonly #work: BackgroundWork;
  #dueAtMs = -Infinity;
  /** The histories that the clusters before a restore have saved. The object store is listed for them only once. */
  #inherited: readonly SavedHistory[] | undefined;

  constructor(context: ChunkContext) {
    this.#context = context;
    this.#work = new BackgroundWork(context.observer);
  }

  stop(): void {
    this.#work.stop();
  }

  round({ clusterId, map, terms, isClockTrusted }: NodeRole): void {
    const { clock, history } = this.#context;
    const isRestored = map.policy.rebuilt !== undefined;
    if ((history.timeline === 0 && !isRestored) || !terms.has(metaShardId) || clock.monotonicMs() < this.#dueAtMs)
      return;
    if (!isClockTrusted || isRetentionHeld(map, clock.nowMs())) return;
    this.#dueAtMs = clock.monotonicMs() + sweepEveryMs;
    this.#work.start('deleting expired histories', async () => {
      for (let timeline = 0; timeline < history.timeline; timeline++)
        await this.#deleteIfExpired(clusterId, {
          clusterId: savedIdOf(this.#context, clusterId, timeline),
          by: clusterId,
        });
      this.#inherited ??= isRestored ? await this.#findInherited(clusterId).catch(noneIfDenied) : [];
      for (const saved of this.#inherited) await this.#deleteIfExpired(clusterId, saved);
    });
  }

  /** Looks for markers instead of manifests, because an interrupted deletion has removed those. */
  async #findInherited(own: ClusterId): Promise<readonly SavedHistory[]> {
    const context = this.#context;
    const found: SavedHistory[] = [];
    for await (const { name } of listObjects(context, '')) {
      const clusterId = clusterOfName(name);
      if (clusterId === undefined || name !== supersededName(clusterId)) continue;
      const marker = await readDocumentOrError(context, { kind: 'superseded', clusterId, name });
      if (marker instanceof Error || marker.by === own) continue;
      const { by } = marker;
      const savedIds = Array.from({ length: timelinesMax }, (_, timeline) => savedIdOf(context, by, timeline));
      if (!savedIds.includes(clusterId)) continue;
      const isOrphaned = (await lastSuccessor(context, by)) !== undefined || !(await hasManifest(context.objects, by));
      if (isOrphaned) found.push({ clusterId, by });
    }
    return found;
  }

  async #deleteIfExpired(own: ClusterId, { clusterId, by }: SavedHistory): Promise<void> {
    const context = this.#context;
    const markerName = supersededName(clusterId);
    const marker = await readDocumentOrError(context, { kind: 'superseded', clusterId, name: markerName });
    // A restore replaces the marker, and may have adopted the chunks.
    if (marker instanceof Error || marker.by !== by) return;
    const manifests = await listSequence(context, clusterManifestPrefix(clusterId));
    // An age counts only as far as the clocks of both the store and this node confirm it.
    const nowMs = Math.min(context.clock.nowMs(), await context.storeClock.nowMs(own, manifests));
    if (nowMs - (manifests[0]?.modifiedMs ?? marker.atMs) < retentionMs(context.window)) return;
    await context.history.assertOwn(own);
    // Without its map the copy cannot be chosen, and with its marker it is never taken for a current cluster.
    for (const prefix of [clusterManifestPrefix(clusterId), clusterPrefix(clusterId)])
      for await (const { name } of listObjects(context, prefix))
        if (name !== markerName) await context.objects.delete(name, call);
    await context.objects.delete(markerName, call);
  }
}
