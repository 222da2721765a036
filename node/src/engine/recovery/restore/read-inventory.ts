// SPDX-License-Identifier: Apache-2.0
// Lists the clusters, markers and backups in the stores. All decisions of a restore are made from this inventory.
import { defined } from '@shortlink/common/assert.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import {
  allCheckpointsPrefix,
  backupsPrefix,
  clusterManifestPrefix,
  manifestsPrefix,
} from '../../../core/backup/backup-names.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import {
  currentClusters,
  findCluster,
  lastBackups,
  readableBackups,
  successorsOf,
} from '../../../core/backup/restore/inventory.ts';
import type { Backups, Catalog, Inventory, ListedCluster, Listing } from '../../../core/backup/restore/inventory.ts';
import { relatedUrls } from '../../../core/backup/restore/relatives.ts';
import type { SourceOptions } from '../../../core/backup/restore/source-options.ts';
import type { StoredCluster } from '../../../core/backup/restore/stored-state.ts';
import { isClusterMap } from '../../../core/cluster/cluster-map.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { listObjects, listSequence } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { readMarkers } from '../../cold/object-store/supersession.ts';
import { claimingCluster } from '../../links/bulk-load/load-target.ts';
import { readBackupManifest, readCatalog } from '../backup/catalog.ts';
import { failureOrThrow, rejectionOrThrow } from '../backup/damage.ts';
import { clustersIn, hasManifest, hasUploads } from '../backup/find-clusters.ts';
import { mapOnVolume } from './old-volume.ts';
import { readMap } from './read-backup.ts';
import type { RestoreContext } from './restore-context.ts';

const call = { timeoutMs: 30_000 };
/** A store that hangs must not delay a restore that may not need it. */
const probeTimeoutMs = 5000;
const otherStoresMax = 16;

/**
 * `earlier` is a previous inventory of the same restore. Its backups are used if the backup store has failed at either time.
 * @throws ObjectStoreError if an object store has an outage.
 */
export async function readInventory(
  context: RestoreContext,
  options: Pick<SourceOptions, 'cluster' | 'backup'>,
  earlier?: Inventory,
): Promise<Inventory> {
  const { from, to, backupsUrl } = context;
  const store = options.backup === undefined ? context.backups : backupStoreOf(context);
  // The backups are read first, because a running cluster stores a checkpoint before the backup that contains it.
  const found =
    store === undefined || earlier?.backups instanceof Error
      ? undefined
      : await readBackups(store, options.backup, earlier && readableBackups(earlier)).catch(failureOrThrow);
  const isRead = found !== undefined && !(found instanceof Error);
  const backups = isRead ? found : (earlier?.backups ?? found);
  const backedUp = backups === undefined || backups instanceof Error ? [] : lastBackups(backups);
  const known = [
    ...backedUp.map(({ clusterId }) => clusterId),
    ...(options.cluster === undefined ? [] : [options.cluster]),
  ];
  const target = await readListing(to, 'target', known);
  const source = from.objects === to.objects ? target : await readListing(from, 'source', known);
  return { source, target, targetUrl: context.toUrl, backups, backupsUrl };
}

/** Returns the object store that a listing describes. */
export async function storeOf({ from, to, openOther }: RestoreContext, name: string): Promise<BackupStore> {
  if (name === 'source') return from;
  return name === 'target' ? to : defined(await openOther?.(name), 'a store that was listed');
}

/**
 * Adds the further places that may have a newer state than `restored`: the volume that is replaced, and the object stores
 * that its backups and markers name. A store that could not be read for the `earlier` inventory is not tried again.
 */
export async function withRelatedPlaces(
  context: RestoreContext,
  inventory: Inventory,
  restored: StoredCluster | BackupManifest,
  earlier?: Inventory,
): Promise<Inventory> {
  const others = new Map([...(earlier?.others ?? [])].filter(([, store]) => store instanceof Error));
  const extended = { ...inventory, others, volume: mapOnVolume(context) };
  const urls = new Set(relatedUrls(extended, restored));
  for (const url of urls) {
    if (others.has(url) || others.size >= otherStoresMax) continue;
    const listing = await readOther(context, url, restored.map.clusterId).catch(failureOrThrow);
    if (listing !== undefined) others.set(url, listing);
    for (const further of relatedUrls(extended, restored)) urls.add(further);
  }
  return extended;
}

/** @throws ObjectStoreError if the store cannot be listed, or rejects the reads that a comparison needs. */
async function readOther({ openOther }: RestoreContext, url: string, own: ClusterId): Promise<Listing | undefined> {
  const store = await openOther?.(url);
  if (store === undefined) return undefined;
  await store.objects.list({ prefix: manifestsPrefix(own), limit: 1 }, { timeoutMs: probeTimeoutMs });
  const listing = await readListing(store, url, [own]);
  // A store in which only a successor has run does not have the restored cluster.
  const map = findCluster(listing, own)?.map;
  const maps = map === undefined ? listing.clusters.map((one) => one.map) : [map];
  const rejections = maps.filter((one) => one instanceof ObjectStoreError).filter(({ retryable }) => !retryable);
  if (rejections[0] !== undefined && rejections.length === maps.length) throw rejections[0];
  return listing;
}

/** Returns the store from which a backup is restored. */
export function backupStoreOf({ backups, from }: RestoreContext): BackupStore {
  return backups ?? from;
}

/** `named` is the backup that the user has asked for, if any. @throws ObjectStoreError */
export async function readBackups(store: BackupStore, named: string | undefined, known?: Catalog): Promise<Backups> {
  if (named === undefined) await store.objects.list({ prefix: backupsPrefix, limit: 1 }, { timeoutMs: probeTimeoutMs });
  const catalog = await readCatalog(store, known);
  const manifests = new Map<string, BackupManifest>();
  for (const { name } of new Set([...lastBackups(catalog), ...catalog.backups.filter((one) => one.name === named)])) {
    const manifest = await readBackupManifest(store, name);
    if (!(manifest instanceof Error)) manifests.set(name, manifest);
  }
  return { ...catalog, manifests };
}

/** `known` has the clusters to look for even if the store does not list them. @throws ObjectStoreError */
export async function readListing(
  store: BackupStore,
  name: string,
  known: readonly ClusterId[] = [],
): Promise<Listing> {
  const ids = new Set<ClusterId>();
  const list = async (): Promise<undefined> => {
    for await (const id of clustersIn(store.objects)) ids.add(id);
  };
  const failure = await list().catch(rejectionOrThrow);
  const markers = await readMarkers(store, [...ids, ...known], failureOrThrow);
  if (failure !== undefined)
    for (const id of known.flatMap((one) => [one, ...successorsOf(markers, one)]))
      if (id !== 'unknown' && (await hasManifest(store.objects, id).catch(failureOrThrow)) !== false) ids.add(id);
  const found: ListedCluster[] = [];
  for (const id of ids) found.push(await readCluster(store, id));
  const current = currentClusters({ clusters: found, markers });
  const clusters: ListedCluster[] = [];
  for (const one of found) {
    const isRival = current.length > 1 && current.includes(one);
    clusters.push(
      isRival ? { ...one, lastCheckpointMs: await orUndefined(lastCheckpointMs(store, one.clusterId)) } : one,
    );
  }
  const backups =
    ids.size > 0 ? undefined : await orUndefined(store.objects.list({ prefix: backupsPrefix, limit: 1 }, call));
  const loading = await orUndefined(unfinishedLoad(store));
  return { name, clusters, markers, failure, loading, hasBackups: backups?.objects[0] !== undefined };
}

async function readCluster(store: BackupStore, clusterId: ClusterId): Promise<ListedCluster> {
  // A cluster that cannot be read may have data.
  const uploads = await hasUploads(store.objects, clusterId).catch(failureOrThrow);
  const map = await readMap(store, clusterId).catch(failureOrThrow);
  return { clusterId, hasUploads: uploads !== false, map: map instanceof Error || isClusterMap(map) ? map : undefined };
}

/** Returns undefined if the store rejects the request. @throws ObjectStoreError if it has an outage. */
async function orUndefined<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) => void rejectionOrThrow(error));
}

async function lastCheckpointMs(store: BackupStore, clusterId: ClusterId): Promise<number | undefined> {
  let lastMs: number | undefined;
  for await (const { modifiedMs } of listObjects(store, allCheckpointsPrefix(clusterId)))
    lastMs = Math.max(lastMs ?? modifiedMs, modifiedMs);
  return lastMs;
}

/** A load that has stored its cluster manifest is complete, even if it was killed before it released its claim. */
async function unfinishedLoad(store: BackupStore): Promise<ClusterId | undefined> {
  const loading = await claimingCluster(store);
  if (loading === undefined) return undefined;
  return (await listSequence(store, clusterManifestPrefix(loading))).length === 0 ? loading : undefined;
}
