// SPDX-License-Identifier: Apache-2.0
// Chooses the cluster to restore from the object store, and marks it as superseded.
import type { ClusterId } from '@shortlink/common/ids.ts';
import {
  allCheckpointsPrefix,
  backupsPrefix,
  clusterManifestPrefix,
  supersededName,
} from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';
import { mintClusterId } from '../../cluster/cluster-ids.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { getDocument, listObjects, listSequence, putDocument } from '../../cold/object-store/documents.ts';
import { ObjectMissingError } from '../../cold/object-store/object-source.ts';
import { supersededBy } from '../../cold/object-store/supersession.ts';
import { claimingCluster } from '../../links/bulk-load/load-target.ts';
import { readDocumentOrError } from '../backup/damage.ts';
import { clustersIn, defaultSources, hasManifest, hasUploads } from '../backup/find-clusters.ts';
import { markerName } from '../salvage/salvage-documents.ts';
import { isRunning } from './liveness.ts';
import type { NewNode } from './new-volumes.ts';
import { RestoreError, SourceRunningError } from './restore-context.ts';
import type { RestoreContext } from './restore-context.ts';

const listTimeoutMs = 30_000;

export interface ChosenCluster {
  readonly clusterId: ClusterId;
  /** The other clusters that have uploaded data. Empty if the user named the cluster. */
  readonly others: readonly ClusterId[];
}

/** @throws RestoreError if the store contains nothing but the objects of a bulk load that has not finished. */
export async function assertNoUnfinishedImport(store: BackupStore): Promise<void> {
  const loading = await claimingCluster(store);
  // A load that has stored its cluster manifest is complete, even if it was killed before it released its claim.
  if (loading === undefined || (await listSequence(store, clusterManifestPrefix(loading))).length > 0) return;
  for await (const id of clustersIn(store.objects)) if (id !== loading) return;
  throw new RestoreError(
    'the object store contains an unfinished import; wait for shortlink import --into to complete, or if it was ' +
      'killed, delete the contents of the store and import again',
  );
}

/**
 * Returns the named cluster, or else the only one that has not been superseded. Among several of those, it returns
 * `backedUp`, the cluster of the latest backup, if that has also stored the last checkpoint.
 * @throws RestoreError
 */
export async function chooseCluster(
  { objects, codec }: BackupStore,
  wanted: ClusterId | undefined,
  backedUp?: ClusterId,
): Promise<ChosenCluster> {
  if (wanted !== undefined) {
    if (await hasManifest(objects, wanted)) return { clusterId: wanted, others: [] };
    throw await withContents(`the object store contains no manifest for cluster ${wanted}`, objects);
  }
  const { matches, withUploads } = await defaultSources({ objects, codec });
  const [only] = matches;
  if (only === undefined) throw await withContents('there is nothing to rebuild', objects);
  const chosen = (clusterId: ClusterId): ChosenCluster => ({
    clusterId,
    others: withUploads.filter((id) => id !== clusterId),
  });
  if (matches.length === 1) return chosen(only);
  const timesMs = new Map<ClusterId, number>();
  for (const id of matches) timesMs.set(id, await lastCheckpointMs({ objects, codec }, id));
  const last = matches.find((id) => timesMs.get(id) === Math.max(...timesMs.values()));
  if (last !== undefined && last === backedUp) return chosen(last);
  const summary = `the object store contains multiple clusters: ${matches.join(', ')}`;
  const lines = Array.from(timesMs, ([id, ms]) => describeCluster(id, ms));
  throw new RestoreError((names) => [`${summary}; choose one with ${names.cluster}`, ...lines].join('\n'));
}

async function lastCheckpointMs(store: BackupStore, clusterId: ClusterId): Promise<number> {
  let lastMs = -Infinity;
  for await (const { modifiedMs } of listObjects(store, allCheckpointsPrefix(clusterId)))
    lastMs = Math.max(lastMs, modifiedMs);
  return lastMs;
}

function describeCluster(clusterId: ClusterId, lastMs: number): string {
  return lastMs === -Infinity
    ? `cluster ${clusterId} has no checkpoint`
    : `cluster ${clusterId} stored its last checkpoint at ${new Date(lastMs).toISOString()}`;
}

/** Returns an error that also says what the object store contains instead. */
async function withContents(problem: string, objects: ObjectStore): Promise<RestoreError> {
  const ids: ClusterId[] = [];
  for await (const id of clustersIn(objects)) ids.push(id);
  if (ids.length > 0) return new RestoreError(`${problem}; it contains ${ids.join(', ')}`);
  const backups = await objects.list({ prefix: backupsPrefix, limit: 1 }, { timeoutMs: listTimeoutMs });
  return new RestoreError((names) =>
    backups.objects.length > 0
      ? `${problem}; this is a backup store, which contains backups; add ${names.backup} latest, or the name of one`
      : `${problem}; the object store contains no cluster manifest; check that the URL matches objectStore.url`,
  );
}

/**
 * Marks the old cluster as superseded, which stops the old cluster's uploads and deletions. Returns the new cluster's
 * ID. If an earlier restore did not finish, the ID that it chose is reused.
 * @throws RestoreError if the old cluster is running, or if an earlier restore has finished, or may have finished in
 * another object store.
 */
export async function supersedeCluster(
  context: RestoreContext,
  clusterId: ClusterId,
  options: {
    readonly again: boolean;
    readonly takeOver?: boolean | undefined;
    readonly resumes: boolean;
    readonly nodes: readonly NewNode[];
  },
): Promise<ClusterId> {
  const { from, to, toUrl: target = '', random, clock } = context;
  if (options.takeOver !== true) await assertStopped(context, clusterId);
  // The marker of a cluster that was only replaced gives way to one that records its first restore.
  if ((await isSuperseded(from, clusterId)) && !(await needsAgain(from, clusterId)))
    await from.objects.delete(supersededName(clusterId), { timeoutMs: listTimeoutMs });
  const by = mintClusterId(random);
  const marker = { kind: 'superseded', version: documentVersion, clusterId, by, atMs: clock.nowMs() } as const;
  const outcome = await putDocument(from, supersededName(clusterId), { ...marker, target });
  if (outcome === 'created') return by;
  const earlier = await supersededBy(from.objects, clusterId, (bytes) => from.codec.sha256Of(bytes));
  if (earlier === undefined)
    throw new RestoreError(`${supersededName(clusterId)} was deleted in the meantime; try again`);
  const isDone = earlier === 'unknown' || (await hasManifest(to.objects, earlier));
  const elsewhere = isDone ? undefined : await otherTarget(context, clusterId, earlier);
  if (!isDone && elsewhere === undefined) return earlier;
  if (options.again) return by;
  if (elsewhere !== undefined) {
    throw new RestoreError(
      (names) =>
        `a rebuild of cluster ${clusterId} as cluster ${earlier} was already started in ${elsewhere || `the ${names.from} object store`}: continue ` +
        `there, or rebuild ${clusterId} again with ${names.cluster} ${clusterId} ${names.again}`,
    );
  }
  if (earlier !== 'unknown' && !(await hasUploads(to.objects, earlier))) {
    if (options.resumes && (await wasCreatedFor(options.nodes, to, earlier))) return by;
    throw new RestoreError(
      (names) =>
        `cluster ${clusterId} was already rebuilt as cluster ${earlier}, whose nodes have not uploaded anything ` +
        `yet: start them, or rebuild ${clusterId} again with ${names.cluster} ${clusterId} ${names.again}`,
    );
  }
  throw new RestoreError(
    (names) =>
      `cluster ${clusterId} was already rebuilt as cluster ${earlier}; rebuild that cluster with ${names.cluster} ` +
      `${earlier}, or rebuild ${clusterId} again with ${names.again}`,
  );
}

export async function isSuperseded({ objects }: BackupStore, clusterId: ClusterId): Promise<boolean> {
  return (await objects.head(supersededName(clusterId), { timeoutMs: listTimeoutMs })) !== undefined;
}

/** Returns whether the cluster has been restored before. A damaged marker may record such a restore. */
export async function needsAgain(store: BackupStore, clusterId: ClusterId): Promise<boolean> {
  const marker = await readDocumentOrError(store, { kind: 'superseded', clusterId, name: supersededName(clusterId) });
  return marker instanceof Error ? !(marker instanceof ObjectMissingError) : marker.wasNotRestored !== true;
}

/** @throws RestoreError */
async function assertStopped(
  context: RestoreContext,
  clusterId: ClusterId,
  seen: readonly ClusterId[] = [],
): Promise<void> {
  const name = supersededName(clusterId);
  const marker = await readDocumentOrError(context.from, { kind: 'superseded', clusterId, name });
  // Restoring a saved or replaced history takes over from the cluster that displaced it.
  const isDisplaced = !(marker instanceof Error) && marker.wasNotRestored === true && !seen.includes(marker.by);
  if (isDisplaced) return assertStopped(context, marker.by, [...seen, clusterId]);
  // A superseded or salvaged cluster has already given up its objects.
  if (!(marker instanceof ObjectMissingError)) return;
  if ((await context.from.objects.head(markerName(clusterId), { timeoutMs: listTimeoutMs })) !== undefined) return;
  if (!(await isRunning(context, clusterId))) return;
  throw new SourceRunningError(
    (names) =>
      `cluster ${clusterId} is still running, and this restore would stop its uploads and backups; stop its nodes ` +
      `first, restore into another object store with ${names.copy}, or replace it anyway with ${names.takeOver}`,
  );
}

/**
 * Returns the URL of the object store that an earlier restore wrote to, which is empty for the source. Returns undefined
 * if that store is unknown, or is also the target of this restore.
 */
async function otherTarget(
  { from, toUrl = '' }: RestoreContext,
  clusterId: ClusterId,
  earlier: ClusterId,
): Promise<string | undefined> {
  const marker = await getDocument(from, { kind: 'superseded', clusterId, name: supersededName(clusterId) });
  const target = marker?.target ?? ((await hasManifest(from.objects, earlier)) ? '' : toUrl);
  return target === toUrl ? undefined : target;
}

/** Returns whether all of the cluster's nodes are among `nodes`, compared by peer address. */
async function wasCreatedFor(nodes: readonly NewNode[], store: BackupStore, clusterId: ClusterId): Promise<boolean> {
  const [newest] = await listSequence(store, clusterManifestPrefix(clusterId));
  if (newest === undefined) return false;
  const manifest = await getDocument(store, { kind: 'cluster', clusterId, name: newest.name });
  const addresses = new Set(nodes.map((node) => node.addresses.peer));
  return manifest?.map.nodes.every((node) => addresses.has(node.addresses.peer)) === true;
}
