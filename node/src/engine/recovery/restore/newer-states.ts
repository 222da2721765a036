// SPDX-License-Identifier: Apache-2.0
// Finds and verifies the stored states that are newer than a restored one: those of its cluster, and of the clusters that
// replaced it. States of different histories cannot be ordered, so the last state of every history counts.
// A history that keep-history has discarded does not, because no cluster verifies its objects.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { isClusterMap } from '../../../core/cluster/map-shapes.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { isDamage } from '../../cold/object-store/object-source.ts';
import { supersededBy } from '../../cold/object-store/supersession.ts';
import { clustersIn, hasUploads } from '../backup/find-clusters.ts';
import { irreparableDamage, isReplaced, placeInStore, placeOnVolume } from './intact-copies.ts';
import type { SourceStore } from './intact-copies.ts';
import { hasLaterWrites, readHeads } from './other-backups.ts';
import { readLatest } from './plan-restore.ts';
import type { RestorePlan, SourceOptions } from './plan-restore.ts';
import { assertSupported, missingData, readMap } from './read-backup.ts';
import type { StoredCluster, StoredShard } from './read-backup.ts';
import { readRelatedBackups } from './related-backups.ts';
import type { RelatedBackups } from './related-backups.ts';
import { RestoreError } from './restore-context.ts';
import type { RestoreContext } from './restore-context.ts';
import type { StateRows } from './state-rows.ts';
import { digestOf, sourcesOf } from './stored-rows.ts';
import type { Source } from './stored-rows.ts';

export interface NewerState {
  readonly map: ClusterMap;
  /** The time of its last checkpoint. */
  readonly asOfMs: number;
  /** False if only its map is newer. */
  readonly hasLaterRows: boolean;
  /** Whether it belongs to a clone or a rehearsal, which cannot know what the restored cluster went on to withdraw. */
  readonly ranBeside: boolean;
  /** Whether some of its rows are lost. */
  readonly isDamaged: boolean;
  /** Returns its objects. Those that it shares with the restored state are read from there. */
  readonly rowsBeside: (restored: StateRows) => StateRows;
}

/** A state before its objects are verified. */
interface Candidate extends Pick<StoredCluster, 'map' | 'shards' | 'problems'> {
  readonly store: SourceStore;
  readonly hasLaterRows: boolean;
  readonly ranBeside: boolean;
}

export class NewerStates {
  readonly #options: SourceOptions;
  /** The objects that an earlier call found intact. */
  readonly #verified = new Map<BackupStore['objects'], Set<string>>();

  constructor(options: SourceOptions) {
    this.#options = options;
  }

  /** Returns the states, oldest first. @throws RestoreError if one is unreadable and the user has not accepted that. */
  async read(plan: RestorePlan): Promise<readonly NewerState[]> {
    if (this.#options.exact === true) return [];
    return comparing(async () => {
      const states: NewerState[] = [];
      const intact: Candidate[] = [];
      const related = await readRelatedBackups(backupStoreOf(plan), plan.stored);
      for await (const candidate of this.#inObjectStores(plan, related)) {
        const state = await this.#verify(plan, candidate);
        states.push(state);
        if (!state.isDamaged) intact.push(candidate);
      }
      for await (const candidate of inBackupStore(plan, related, intact))
        states.push(await this.#verify(plan, candidate));
      const countOf = ({ map }: NewerState): number => rebuiltOf(map).count;
      return states.toSorted((a, b) => countOf(a) - countOf(b) || a.map.epoch - b.map.epoch);
    });
  }

  async *#inObjectStores(plan: RestorePlan, related: RelatedBackups): AsyncGenerator<Candidate> {
    const { context, stored, named } = plan;
    const own = stored.map.clusterId;
    const seen = new Set(named === undefined && this.#options.atMs === undefined ? [own] : []);
    const stores =
      named === undefined && context.from.objects !== context.to.objects ? [context.from, context.to] : [context.to];
    for (const { objects, codec } of stores) {
      for (const clusterId of await relatedClusters({ ...context, from: { objects, codec } }, stored.map)) {
        if (seen.has(clusterId) || !(await hasUploads(objects, clusterId))) continue;
        seen.add(clusterId);
        const from = withSpares(plan, { objects, codec }, backupStoreOf(plan), clusterId);
        const reading = { ...context, from, onProgress: () => {} };
        const map = await readMap(reading, clusterId);
        const ranBeside = related.ranBeside(clusterId);
        if (map === undefined && clusterId === own) {
          const problems = [`the object store contains no intact manifest for cluster ${own}`];
          yield { map: stored.map, shards: [], problems, store: from, hasLaterRows: false, ranBeside };
        }
        if (map === undefined || !continues(map, stored.map)) continue;
        // The restored cluster has discarded this history with keep-history.
        if (clusterId !== own && (await successorsOf(from, clusterId)).has(own)) continue;
        const state = await readLatest(reading, clusterId);
        // The shards of a restored cluster that ran only briefly may have stored nothing yet.
        const unwritten = clusterId === own ? [] : state.shards.filter(({ manifest }) => manifest === undefined);
        const problems = state.problems.filter((problem) => !unwritten.map(missingData).includes(problem));
        const hasLaterRows = clusterId !== own || hasLaterWrites(state, stored);
        const mayBeNewer = map.epoch > stored.map.epoch || (map.epoch === stored.map.epoch && problems.length > 0);
        if (hasLaterRows || mayBeNewer) yield { ...state, problems, store: from, hasLaterRows, ranBeside };
      }
    }
  }

  async #verify({ context, stored, named }: RestorePlan, candidate: Candidate): Promise<NewerState> {
    const { map, store, hasLaterRows, ranBeside } = candidate;
    assertSupported(map);
    const inPlace = { copyTo: undefined, damaged: new Map<string, string>() };
    const objectsOf = (shard: StoredShard): readonly Source[] => sourcesOf({ from: store, to: store }, shard, inPlace);
    const shared = new Set(stored.shards.flatMap(objectsOf).map(digestOf));
    const verified = this.#verified.get(store.objects) ?? new Set();
    this.#verified.set(store.objects, verified);
    const damaged = new Map<string, string>();
    const objects = hasLaterRows ? candidate.shards.flatMap(objectsOf).filter((one) => !shared.has(digestOf(one))) : [];
    for (const [i, { object }] of objects.entries()) {
      if (verified.has(object.name)) continue;
      context.onProgress('objects of a newer state read', i, objects.length);
      const damage = await irreparableDamage({ ...context, ...store, pace: async () => {} }, object);
      if (damage !== undefined) damaged.set(object.name, `${object.name}: ${damage.message}`);
      else if (!isReplaced(store, object)) verified.add(object.name);
    }
    const problems = [...candidate.problems, ...damaged.values()];
    // A plan that has replaced a damaged object store with a backup has already accepted that damage.
    const isAccepted = named !== undefined && this.#options.backup === undefined;
    if (problems.length > 0 && !this.#options.skipDamaged && !isAccepted) throw damagedState(map.clusterId, problems);
    const rowsBeside = (restored: StateRows): StateRows => {
      const intact = new Map(restored.flatMap(({ sources }) => sources).map((source) => [digestOf(source), source]));
      const readable = (source: Source): Source | never[] =>
        shared.has(digestOf(source)) || damaged.has(source.object.name) ? (intact.get(digestOf(source)) ?? []) : source;
      return candidate.shards.map((shard) => {
        const sources = objectsOf(shard).flatMap(readable);
        const hasGaps = shard.checkpoint === undefined || sources.length < objectsOf(shard).length;
        return { ...shard.info, sources, hasGaps };
      });
    };
    const asOfMs = Math.max(0, ...candidate.shards.map(({ checkpoint }) => checkpoint?.takenAtMs ?? 0));
    return { map, asOfMs, hasLaterRows, ranBeside, isDamaged: problems.length > 0, rowsBeside };
  }
}

/**
 * Returns the clusters in `context.from` that continue the restored one. A bucket that others share may deny access to
 * its list of clusters, or to their objects, so the `superseded-by` markers are followed too.
 */
async function relatedClusters(context: RestoreContext, restored: ClusterMap): Promise<ReadonlySet<ClusterId>> {
  const related = await successorsOf(context.from, restored.clusterId);
  try {
    for await (const id of clustersIn(context.from.objects)) {
      const map = await unlessUnreadable(async () => readMap(context, id));
      if (isClusterMap(map) && continues(map, restored)) related.add(id);
    }
  } catch (error) {
    if (!(error instanceof ObjectStoreError) || error.retryable) throw error;
  }
  return related;
}

/** Returns a cluster, and those to which its `superseded-by` markers lead. */
async function successorsOf({ objects, codec }: BackupStore, clusterId: ClusterId): Promise<Set<ClusterId>> {
  const chain = new Set([clusterId]);
  for (const id of chain) {
    const by = await unlessUnreadable(async () => supersededBy(objects, id, (bytes) => codec.sha256Of(bytes)));
    if (by !== undefined && by !== 'unknown') chain.add(by);
  }
  return chain;
}

/** Omits a cluster's last backup if one of the `intact` states continues it. */
async function* inBackupStore(
  plan: RestorePlan,
  related: RelatedBackups,
  intact: readonly Candidate[],
): AsyncGenerator<Candidate> {
  const { context, stored, named } = plan;
  const backups = backupStoreOf(plan);
  if (backups === undefined) return;
  for (const { clusterId } of related.maps.filter((map) => continues(map, stored.map))) {
    const heads = await readHeads(backups, clusterId);
    if (heads instanceof Error) throw heads;
    const later = intact.filter(({ map }) => map.clusterId === clusterId);
    const known = named === undefined && clusterId === stored.map.clusterId ? [stored, ...later] : later;
    for (const head of heads.filter((one) => one.name !== named?.name && !related.isDiscarded(one))) {
      if (heads.length === 1 && known.some((state) => !hasLaterWrites(head, state))) continue;
      const store = withSpares(plan, backups, named === undefined ? context.from : context.to, clusterId);
      const ranBeside = heads.length > 1 || related.ranBeside(clusterId);
      yield { map: head.map, shards: shardsOfBackup(head), problems: [], store, hasLaterRows: true, ranBeside };
    }
  }
}

function backupStoreOf({ context, named }: RestorePlan): BackupStore | undefined {
  return named === undefined ? context.backups : context.from;
}

function withSpares(
  { context: { chunkCopies } }: RestorePlan,
  { objects, codec }: BackupStore,
  other: BackupStore | undefined,
  clusterId: ClusterId,
): SourceStore {
  const places = [
    other && placeInStore('the other store', other, clusterId),
    chunkCopies && placeOnVolume(chunkCopies),
  ];
  return { objects, codec, spares: { places: places.filter((one) => one !== undefined), damaged: new Map() } };
}

/** Returns whether `map` belongs to the restored cluster, or to one that has taken its place. */
function continues(map: ClusterMap, restored: ClusterMap): boolean {
  if (map.clusterId === restored.clusterId) return true;
  const { origin, count, isCopy = false } = rebuiltOf(map);
  // A history that keep-history has saved has the count of the cluster that displaced it.
  return !isCopy && origin === rebuiltOf(restored).origin && count >= rebuiltOf(restored).count;
}

function damagedState(clusterId: ClusterId, problems: readonly string[]): RestoreError {
  return new RestoreError(
    (names) =>
      `a newer state of cluster ${clusterId} is damaged, so the restore cannot tell which access was withdrawn there. Pass ` +
      `${names.skipDamaged} to compare with what remains of it, or ${names.exact} to restore without a comparison, ` +
      `which revives revoked keys and purged links\n${problems.join('\n')}`,
  );
}

/** Runs a step of the comparison. @throws RestoreError, which names the way to restore without it */
export async function comparing<T>(step: () => Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    if (!(isDamage(error) || error instanceof ObjectStoreError || error instanceof DecodeError)) throw error;
    throw new RestoreError(
      (names) =>
        `the restore cannot tell which access was withdrawn after the restored state: ${error.message}\nTry again, or pass ` +
        `${names.exact} to restore without a comparison, which revives revoked keys and purged links`,
      { cause: error },
    );
  }
}

/** Damage or an outage may be the reason for the restore, so neither must stop it. */
export async function unlessUnreadable<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (isDamage(error) || error instanceof ObjectStoreError || error instanceof RestoreError) return undefined;
    throw error;
  }
}

export function shardsOfBackup({ map, shards }: BackupManifest): readonly StoredShard[] {
  return map.shards.flatMap((info) =>
    shards.filter(({ manifest }) => manifest.shard === info.id).map((shard) => ({ ...shard, info })),
  );
}
