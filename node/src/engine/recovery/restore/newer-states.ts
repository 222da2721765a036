// SPDX-License-Identifier: Apache-2.0
// Reads and verifies the states that a plan compares with the restored one, and keeps those that are in fact newer.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import type { NewerBackup, NewerCluster } from '../../../core/backup/restore/relatives.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import type { SourceOptions } from '../../../core/backup/restore/source-options.ts';
import { hasLaterWrites, missingData, shardsOfBackup } from '../../../core/backup/restore/stored-state.ts';
import type { StoredCluster, StoredShard } from '../../../core/backup/restore/stored-state.ts';
import type { ClusterMap, RestoredState } from '../../../core/cluster/cluster-map.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { isDamage } from '../../cold/object-store/object-source.ts';
import { readBackupManifest } from '../backup/catalog.ts';
import { hasStopped } from '../backup/stop-markers.ts';
import { stampOf } from './forks.ts';
import type { Fork } from './forks.ts';
import { irreparableDamage, isReplaced, placeInStore, withSpares } from './intact-copies.ts';
import type { SourceStore } from './intact-copies.ts';
import { VolumeReader } from './old-volume.ts';
import type { VolumeState } from './old-volume.ts';
import type { OpenSource } from './open-source.ts';
import { assertSupported, readBackup } from './read-backup.ts';
import { backupStoreOf, storeOf } from './read-inventory.ts';
import { readLatest } from './read-salvage.ts';
import type { StateRows } from './state-rows.ts';
import { digestOf, sourcesOf } from './stored-rows.ts';
import type { Source } from './stored-rows.ts';

export interface NewerState {
  readonly map: ClusterMap;
  /** False if only its map is newer. */
  readonly hasLaterRows: boolean;
  /** Whether some of its rows are lost. */
  readonly isDamaged: boolean;
  /** Returns its objects. Those that it shares with the restored state are read from there. */
  readonly rowsBeside: (restored: StateRows) => StateRows;
  /** For a successor, the state from which it was restored. Only its differences from that state are its own decisions. */
  readonly base?: NewerState | undefined;
  readonly fork?: Fork | undefined;
  /** Set if it has later rows. See `stampOf`. */
  readonly stamp?: string | undefined;
}

export interface Comparison {
  /** Oldest first. */
  readonly states: readonly NewerState[];
  /** Set if the final state of the restored cluster and of each successor is known. It is the time of the last one. */
  readonly finalAtMs: number | undefined;
}

/** A state before its objects are verified. */
interface Candidate extends Pick<StoredCluster, 'map' | 'shards' | 'problems'> {
  readonly store: SourceStore;
  readonly hasLaterRows: boolean;
  /** False if the restored state has all that this one has. */
  readonly isNewer: boolean;
  /** Whether it is known to have every write that its cluster acknowledged. */
  readonly isFinal?: boolean;
  /** Set for the replaced volume. Its damage needs no consent, because that may be the reason for the restore. */
  readonly volume?: VolumeState;
}

export class NewerStates {
  readonly #options: SourceOptions;
  /** The objects that an earlier call found intact. */
  readonly #verified = new Map<BackupStore['objects'], Set<string>>();
  readonly #volume = new VolumeReader();

  constructor(options: SourceOptions) {
    this.#options = options;
  }

  /** @throws RestoreError if a state is unreadable and the user has not accepted that. */
  async read(source: OpenSource): Promise<Comparison> {
    const { plan, stored } = source;
    return comparing(async () => {
      const states: NewerState[] = [];
      const intact: Candidate[] = [];
      const add = async (candidate: Candidate): Promise<void> => {
        const state = candidate.isNewer ? await this.#verify(source, candidate) : undefined;
        if (state !== undefined) states.push(state);
        if (!(state?.isDamaged ?? candidate.problems.length > 0)) intact.push(candidate);
      };
      const restored = await this.#restoredIfFinal(source);
      if (restored !== undefined) await add(restored);
      for (const cluster of plan.newerClusters) {
        const candidate = await readCandidate(source, cluster);
        if (candidate !== undefined) await add(candidate);
      }
      const onVolume = await this.#readVolume(source, intact);
      if (onVolume !== undefined) await add(onVolume);
      const isContinued = ({ manifest, isOnlyHistory }: NewerBackup): boolean =>
        isOnlyHistory &&
        intact.some((one) => one.map.clusterId === manifest.clusterId && !hasLaterWrites(manifest, one));
      const lastKnown = plan.newerBackups.filter((backup) => !isContinued(backup));
      const own = intact.filter((one) => one.map.clusterId === stored.map.clusterId && !hasLaterWrites(stored, one));
      for (const { manifest } of lastKnown) await add(candidateOfBackup(source, manifest));
      // A backup is never final, because its cluster went on running (M-I24).
      const mayLackWrites = lastKnown.length > 0 || plan.hasUnseenSuccessor || onVolume?.volume?.isFinal === false;
      // A mirror may end at a stop after which the cluster ran again.
      const isLast = (one: Candidate): boolean =>
        one.isFinal === true &&
        intact.every((other) => other.map.clusterId !== one.map.clusterId || !hasLaterWrites(other, one));
      const final = new Set(intact.filter(isLast).map(({ map }) => map.clusterId));
      const haveEnded = own.some(isLast) && intact.every(({ map }) => final.has(map.clusterId));
      const isFinal = haveEnded && !mayLackWrites && states.every(({ isDamaged }) => !isDamaged);
      const countOf = ({ map }: NewerState): number => rebuiltOf(map).count;
      const withBases: NewerState[] = [];
      for (const state of states) {
        const base = await unlessUnreadable(async () => this.#readBase(source, state.map, intact));
        withBases.push({ ...state, base, fork: base && forkOf(state.map, stored, intact) });
      }
      return {
        states: withBases.toSorted((a, b) => countOf(a) - countOf(b) || a.map.epoch - b.map.epoch),
        finalAtMs: isFinal ? Math.max(...intact.map(lastCheckpointMs)) : undefined,
      };
    });
  }

  /** The latest state of a cluster that has stopped cleanly confirms its own sessions. */
  async #restoredIfFinal({ context, stored, named }: OpenSource): Promise<Candidate | undefined> {
    const isLatest = named === undefined && this.#options.atMs === undefined;
    if (!isLatest || this.#options.exact === true || !(await hasStopped(context.from, stored))) return undefined;
    return { ...stored, store: context.from, hasLaterRows: false, isNewer: false, isFinal: true };
  }

  /** Returns undefined if the volume neither has writes that `inStores` lack, nor shows that there are none. */
  async #readVolume(
    { context, plan, stored }: OpenSource,
    inStores: readonly Candidate[],
  ): Promise<Candidate | undefined> {
    const map = plan.newerVolume;
    if (map === undefined) return undefined;
    assertSupported(map);
    const same = [{ ...stored, store: context.from }, ...inStores].filter((one) => one.map.clusterId === map.clusterId);
    const known = same.findLast((one) => same.every((other) => !hasLaterWrites(other, one))) ?? same.at(-1);
    const volume = await this.#volume.read(context, map, known?.shards ?? []);
    if (volume === undefined) return undefined;
    const hasLaterRows = volume.scratch !== undefined;
    const isNewer = hasLaterRows || map.epoch > (known?.map.epoch ?? 0);
    if (!isNewer && !volume.isFinal) return undefined;
    const places = [volume.scratch, context.to, context.backups].map(
      (one) => one && placeInStore('another store', one, map.clusterId),
    );
    const store = withSpares(known?.store ?? context.to, places, context.chunkCopies);
    return { map, shards: volume.shards, problems: [], store, hasLaterRows, isNewer, isFinal: volume.isFinal, volume };
  }

  /**
   * Returns the state of the restored cluster from which a successor began. What the successor has inherited from there may
   * be ignored only if a state that continues it is restored or compared.
   */
  async #readBase(
    source: OpenSource,
    successor: ClusterMap,
    compared: readonly Candidate[],
  ): Promise<NewerState | undefined> {
    const { clusterId } = source.stored.map;
    const origin = rebuiltOf(successor).sources?.find((one) => one.clusterId === clusterId);
    const own = compared.filter(({ map }) => map.clusterId === clusterId);
    const base = origin && (await readRestored(source, origin, own[0]?.store ?? source.context.from));
    if (base === undefined || [source.stored, ...own].every((state) => hasLaterWrites(base, state))) return undefined;
    const state = await this.#verify(source, base);
    return state.isDamaged ? undefined : state;
  }

  async #verify({ context, stored, named }: OpenSource, candidate: Candidate): Promise<NewerState> {
    const { map, store, hasLaterRows } = candidate;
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
    const isAccepted = candidate.volume !== undefined || (named !== undefined && this.#options.backup === undefined);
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
    return {
      map,
      hasLaterRows,
      isDamaged: problems.length > 0,
      rowsBeside,
      stamp: hasLaterRows ? stampOf(candidate) : undefined,
    };
  }
}

/** The rows that a restore wrote may be the last trace of a withdrawal, unless the states that it compared are read again. */
function forkOf(successor: ClusterMap, restored: StoredCluster, intact: readonly Candidate[]): Fork | undefined {
  const { compared, revisions } =
    rebuiltOf(successor).sources?.find((one) => one.clusterId === restored.map.clusterId) ?? {};
  const stamps = new Set([restored, ...intact].map(stampOf));
  return revisions && compared?.every((stamp) => stamps.has(stamp)) ? { revisions } : undefined;
}

function lastCheckpointMs({ shards }: Candidate): number {
  return Math.max(0, ...shards.map(({ checkpoint }) => checkpoint?.takenAtMs ?? 0));
}

function candidateOfBackup({ context, named }: OpenSource, manifest: BackupManifest): Candidate {
  const other = placeInStore('the other store', named === undefined ? context.from : context.to, manifest.clusterId);
  const store = withSpares(backupStoreOf(context), [other], context.chunkCopies);
  return {
    map: manifest.map,
    shards: shardsOfBackup(manifest),
    problems: [],
    store,
    hasLaterRows: true,
    isNewer: true,
  };
}

/** Reads a state that was restored before. `store` has the checkpoints of its cluster. */
async function readRestored(
  source: OpenSource,
  { clusterId, atMs, backup }: RestoredState,
  store: SourceStore,
): Promise<Candidate | undefined> {
  if (backup === undefined) {
    const context = { ...source.context, from: store, onProgress: () => {} };
    const state = await (atMs === undefined ? readLatest(context, clusterId) : readBackup(context, clusterId, atMs));
    return { ...state, store, hasLaterRows: true, isNewer: false };
  }
  const manifest = await readBackupManifest(backupStoreOf(source.context), backup);
  const isSame =
    !(manifest instanceof Error) && manifest.clusterId === clusterId && Math.floor(manifest.startedAtMs) === atMs;
  return isSame ? candidateOfBackup(source, manifest) : undefined;
}

/** Returns a cluster's last state in an object store. */
async function readCandidate({ context, stored }: OpenSource, cluster: NewerCluster): Promise<Candidate | undefined> {
  const { clusterId } = cluster;
  const isOwn = clusterId === stored.map.clusterId;
  const backups = context.backups && placeInStore('the other store', context.backups, clusterId);
  const store = withSpares(await storeOf(context, cluster.store), [backups], context.chunkCopies);
  if (cluster.map === undefined) {
    const problems = [`the object store contains no intact manifest for cluster ${clusterId}`];
    return isOwn ? { map: stored.map, shards: [], problems, store, hasLaterRows: false, isNewer: true } : undefined;
  }
  const state = await readLatest({ ...context, from: store, onProgress: () => {} }, clusterId);
  // The shards of a restored cluster that ran only briefly may have stored nothing yet.
  const unwritten = isOwn ? [] : state.shards.filter(({ manifest }) => manifest === undefined);
  const problems = state.problems.filter((problem) => !unwritten.map(missingData).includes(problem));
  const hasLaterRows = !isOwn || hasLaterWrites(state, stored);
  const { epoch } = state.map;
  const mayBeNewer = epoch > stored.map.epoch || (epoch === stored.map.epoch && problems.length > 0);
  const isFinal = await hasStopped(store, state);
  return { ...state, problems, store, hasLaterRows, isNewer: hasLaterRows || mayBeNewer, isFinal };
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
