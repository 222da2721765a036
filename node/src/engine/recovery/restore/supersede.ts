// SPDX-License-Identifier: Apache-2.0
// Writes the markers that stop the old clusters' uploads and deletions, and chooses the new cluster's ID. A retry of an
// interrupted restore reuses that ID, so that no chunk has to be copied twice.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { copiedAsName, supersededName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { SupersededMarker } from '../../../core/backup/manifests.ts';
import { afterEarlierRestore } from '../../../core/backup/restore/earlier-restore.ts';
import { findCluster, intactMarker, needsAgain, successorsOf } from '../../../core/backup/restore/inventory.ts';
import type { Inventory, Markers } from '../../../core/backup/restore/inventory.ts';
import { RestoreError, SourceRunningError } from '../../../core/backup/restore/restore-error.ts';
import type { SourceOptions } from '../../../core/backup/restore/source-options.ts';
import { mintClusterId } from '../../cluster/cluster-ids.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { readMarkers } from '../../cold/object-store/supersession.ts';
import { readDocumentOrError, rejectionOrThrow } from '../backup/damage.ts';
import { markerName } from '../salvage/salvage-documents.ts';
import { isRunning } from './liveness.ts';
import { unlessUnreadable } from './newer-states.ts';
import type { OpenSource } from './open-source.ts';
import type { RestoreContext } from './restore-context.ts';

const call = { timeoutMs: 30_000 };

/**
 * Marks the source as superseded, and returns the new cluster's ID with the inventory from after that.
 * @throws RestoreError if the old cluster is running or was restored before, or ObjectStoreError.
 */
export async function supersedeSource(
  { context, stored, named }: OpenSource,
  options: SourceOptions,
  readAgain: () => Promise<Inventory>,
): Promise<{ readonly clusterId: ClusterId; readonly inventory: Inventory }> {
  const { clusterId } = stored.map;
  // The backup store is read-only here, so the marker of a backup's cluster goes to the new cluster's object store, which
  // is most likely the old one too.
  const store = named === undefined ? context.from : context.to;
  const targetUrl = named === undefined ? (context.toUrl ?? '') : '';
  const markers = await readMarkers(store, [clusterId], rejectionOrThrow);
  const earlier = markers.get(clusterId);
  if (earlier instanceof Error) throw earlier;
  if (options.takeOver !== true) await assertStopped({ ...context, from: store }, markers, clusterId);
  // The marker of a cluster that was only replaced gives way to one that records its first restore.
  if (markers.has(clusterId) && !needsAgain(markers, clusterId))
    await store.objects.delete(supersededName(clusterId), call);
  const marker = { ...markerOf(context, clusterId, mintClusterId(context.random)), target: targetUrl };
  const outcome = await putDocument(store, supersededName(clusterId), marker);
  const inventory = await readAgain();
  const { source, target } = inventory;
  const claim = { clusterId, by: marker.by, home: named === undefined ? source : target, target, targetUrl };
  const newId = outcome === 'created' ? marker.by : afterEarlierRestore(claim, options);
  if (newId instanceof Error) throw newId;
  return { clusterId: newId, inventory };
}

function markerOf({ clock }: RestoreContext, clusterId: ClusterId, by: ClusterId): SupersededMarker {
  return { kind: 'superseded', version: documentVersion, clusterId, by, atMs: clock.nowMs() };
}

/** @throws SourceRunningError, ObjectStoreError */
async function assertStopped(context: RestoreContext, markers: Markers, source: ClusterId): Promise<void> {
  // Restoring a saved or replaced history takes over from the cluster that displaced it.
  const clusterId = [source, ...successorsOf(markers, source)].find(
    (id) => intactMarker(markers, id)?.wasNotRestored !== true,
  );
  const marker = clusterId === undefined ? undefined : markers.get(clusterId);
  if (marker instanceof Error) throw marker;
  // A superseded or salvaged cluster has already given up its objects.
  if (clusterId === undefined || marker !== undefined) return;
  if ((await context.from.objects.head(markerName(clusterId), call)) !== undefined) return;
  if (!(await isRunning(context, clusterId))) return;
  throw new SourceRunningError(
    (names) =>
      `cluster ${clusterId} is still running, and this restore would stop its uploads and backups; stop its nodes ` +
      `first, restore into another object store with ${names.copy}, or replace it anyway with ${names.takeOver}`,
  );
}

/**
 * Chooses the ID of a copied cluster, and records it in the copy's object store.
 * @throws RestoreError if another cluster uses that store, or ObjectStoreError.
 */
export async function claimCopy({ context, stored, inventory: { target } }: OpenSource): Promise<ClusterId> {
  const { clusterId } = stored.map;
  if (target.failure !== undefined) throw target.failure;
  const other = target.clusters.find((one) => one.clusterId === clusterId || one.hasUploads);
  if (other !== undefined) {
    throw new RestoreError(
      (names) =>
        `${names.copy} requires an object store of its own, but objectStore.url contains cluster ${other.clusterId}; choose another prefix`,
    );
  }
  const name = copiedAsName(clusterId);
  const note = markerOf(context, clusterId, mintClusterId(context.random));
  if ((await putDocument(context.to, name, note)) === 'created') return note.by;
  const earlier = await readDocumentOrError(context.to, { kind: 'superseded', clusterId, name });
  return earlier instanceof Error || findCluster(target, earlier.by) !== undefined ? note.by : earlier.by;
}

/** Returns those of the clusters that are known to be stopped. The others keep uploading. */
export async function stoppedAmong(
  context: RestoreContext,
  clusters: readonly ClusterId[],
): Promise<readonly ClusterId[]> {
  const prober = { ...context, from: context.to };
  const running = await Promise.all(clusters.map(async (id) => unlessUnreadable(async () => isRunning(prober, id))));
  return clusters.filter((_, i) => running[i] === false);
}

/** Returns the clusters that could be marked. The restore is complete by now, so a failure must not discard it. */
export async function markReplaced(
  context: RestoreContext,
  clusters: readonly ClusterId[],
  by: ClusterId,
): Promise<readonly ClusterId[]> {
  const marked: ClusterId[] = [];
  for (const clusterId of clusters) {
    const marker = { ...markerOf(context, clusterId, by), target: '', wasNotRestored: true } as const;
    const put = async () => putDocument(context.to, supersededName(clusterId), marker);
    if ((await unlessUnreadable(put)) !== undefined) marked.push(clusterId);
  }
  return marked;
}
