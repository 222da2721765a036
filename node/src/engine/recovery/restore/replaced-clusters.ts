// SPDX-License-Identifier: Apache-2.0
// Supersedes the clusters that a restore replaces besides its source, so that the next restore finds one current cluster.
// These are the cluster on the old volume, and earlier restores of the same data in the new cluster's object store.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import { supersededName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { isClusterMap } from '../../../core/cluster/map-shapes.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { clustersIn, hasUploads } from '../backup/find-clusters.ts';
import { isSuperseded } from './choose-source.ts';
import { isRunning } from './liveness.ts';
import { unlessUnreadable } from './newer-states.ts';
import type { SourceOptions } from './plan-restore.ts';
import { readMap } from './read-backup.ts';
import { RestoreError } from './restore-context.ts';
import type { RestoreContext } from './restore-context.ts';

/** Returns the current clusters that a restore of `source` replaces, other than the source. Writes nothing. */
export async function findReplaced(
  given: RestoreContext,
  source: ClusterMap,
  { copy = false, replacedNode }: SourceOptions,
): Promise<readonly ClusterId[]> {
  const context = { ...given, from: given.to };
  const replaced: ClusterId[] = [];
  if (copy) return replaced;
  const isReplaced = async (id: ClusterId): Promise<boolean> => {
    if (id === source.clusterId || (await isSuperseded(context.to, id))) return false;
    const map = await readMap(context, id);
    if (!isClusterMap(map)) return false;
    return rebuiltOf(map).origin === rebuiltOf(source).origin || map.nodes.some((node) => node.id === replacedNode);
  };
  await unlessUnreadable(async () => {
    for await (const id of clustersIn(context.to.objects))
      if ((await unlessUnreadable(async () => isReplaced(id))) === true) replaced.push(id);
  });
  return replaced;
}

/**
 * Makes a stored `again` work only once. At the next disaster, it would otherwise replace the cluster that it has created
 * with the old data. @throws RestoreError, ObjectStoreError
 */
export async function assertDiscardable(
  context: RestoreContext,
  source: ClusterMap,
  options: SourceOptions,
): Promise<void> {
  const { again, discard } = options;
  if (!again || discard === undefined) return;
  for (const id of await findReplaced(context, source, options)) {
    if (discard.includes(id) || !(await hasUploads(context.to.objects, id))) continue;
    throw new RestoreError(
      (names) =>
        `this restore would replace cluster ${id}, which may have newer data; restore that cluster with ${names.cluster} ${id} ` +
        `and without ${names.again}, or give up its data with ${names.discard} ${id}`,
    );
  }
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
  { to, clock }: RestoreContext,
  clusters: readonly ClusterId[],
  by: ClusterId,
): Promise<readonly ClusterId[]> {
  const marked: ClusterId[] = [];
  const marker = { kind: 'superseded', version: documentVersion, by, target: '', wasNotRestored: true } as const;
  for (const clusterId of clusters) {
    const put = async () => putDocument(to, supersededName(clusterId), { ...marker, clusterId, atMs: clock.nowMs() });
    if ((await unlessUnreadable(put)) !== undefined) marked.push(clusterId);
  }
  return marked;
}
