// SPDX-License-Identifier: Apache-2.0
import { equalBytes, toHex } from '@shortlink/common/bytes.ts';
import type { ClusterId, NodeId, ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { ContentDigest } from '../../src/core/chunk/rows/content-digest.ts';
import { isReplaced } from '../../src/core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../src/core/cluster/cluster-map.ts';
import type { ChunkObject, ChunkRecord } from '../../src/core/lifecycle/types.ts';
import type { LifecycleRecords } from '../../src/core/lifecycle/view.ts';
import { decodeEntry } from '../../src/core/statemachine/entry-codec.ts';
import { readLifecycle } from '../../src/core/statemachine/reads/read-lifecycle.ts';
import { shardStateKey } from '../../src/core/statemachine/rows/keys.ts';
import type { ShardScope } from '../../src/core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../src/core/statemachine/state/shard-state.ts';
import { verifyObject } from '../../src/engine/cold/object-store/verify-object.ts';
import { generationRows, isGenerationIntact } from '../../src/engine/cold/upload/generation-rows.ts';
import type { Replica } from '../../src/engine/host/replica.ts';
import type { TurnWork } from '../../src/engine/host/turn-work.ts';
import { ShardMachine } from '../../src/engine/machines/shard-machine.ts';
import { stateReader } from '../../src/engine/storage/state-reader.ts';
import type { KvReader } from '../../src/ports/kv-engine.ts';
import type { MemoryBucket } from '../object-store/memory-bucket.ts';
import { simCodec } from '../process/sim-codec.ts';
import type { World } from '../world/world.ts';
import { newestManifest, newestPublishedMap } from './newest-manifest.ts';
import type { Violations } from './violations.ts';

export interface ChunkPromises {
  readonly redundancy: number;
  /**
   * The minimum time between unlinking an object and deleting it. This minimum applies even if the nodes' clocks are
   * wrong.
   */
  readonly minAgeUs: number;
}

/** The history of a shard, collected from all its replicas. */
interface ShardHistory {
  /** The highest applied index among the replicas. */
  appliedIndex: number;
  records: LifecycleRecords;
  /** Maps the name of each garbage object to the log index and the time at which the object became garbage. */
  readonly garbage: Map<string, { readonly index: number; readonly atUs: number }>;
  readonly referred: Set<string>;
  /**
   * The content digest of each sealed generation, and the number of nodes in its placement. Both are recorded just
   * before the first replica retires the generation.
   */
  readonly sealed: Map<number, { readonly digest: string; readonly nodes: number | undefined }>;
  /**
   * The names of the chunks that have already been checked. `replaceNodes` is the number of nodes in the placement of
   * the newest `replace` command.
   */
  readonly joined: Set<string>;
  replaceNodes: number | undefined;
  /** The object that replaced each retired generation, or the objects that the shard inherited for it. */
  readonly retired: Map<number, readonly string[]>;
}

export interface ChunkInvariantsOptions {
  readonly bucket: MemoryBucket;
  readonly violations: Violations;
  readonly promises: ChunkPromises;
  /** Set this for a restored cluster, because the names of its chunks may contain another cluster's ID. */
  readonly clusterId?: ClusterId | undefined;
  readonly map?: () => ClusterMap | undefined;
}

/** This value matches no lifecycle version, so passing it forces all records to be read. */
const noVersion = -1;
const noRecords: LifecycleRecords = { generations: [], chunks: [], garbage: [] };

/**
 * Checks the chunk lifecycle against the actual contents of the bucket and the disks. Rows may leave the hot tier only
 * if an object contains all of them and the required copies exist. Each generation is retired to exactly one object.
 * An object may be deleted only after its last reference has been removed and the grace period has passed.
 */
export class ChunkInvariants {
  readonly #world: World;
  readonly #bucket: MemoryBucket;
  readonly #violations: Violations;
  readonly #promises: ChunkPromises;
  readonly #clusterId: ClusterId | undefined;
  readonly #map: () => ClusterMap | undefined;
  readonly #shards = new Map<ShardId, ShardHistory>();
  /** The slot and lifecycle version that were last checked, by replica. */
  readonly #seen = new WeakMap<Replica, string>();
  /** Every chunk copy that has been complete at any time. Each entry consists of the node ID and the object name. */
  readonly #copies = new Set<string>();

  constructor(world: World, options: ChunkInvariantsOptions) {
    this.#clusterId = options.clusterId;
    this.#map = options.map ?? (() => undefined);
    this.#world = world;
    this.#bucket = options.bucket;
    this.#violations = options.violations;
    this.#promises = options.promises;
  }

  /** Number of generations that became chunks. */
  get retiredCount(): number {
    return [...this.#shards.values()].reduce((sum, { retired }) => sum + retired.size, 0);
  }

  /** Returns the chunks of all shards. */
  members(): readonly ChunkRecord[] {
    return [...this.liveRecords().values()].flatMap(({ chunks }) => chunks);
  }

  /** Returns true if a shard refers to this object. */
  isReferred(name: string): boolean {
    return [...this.liveRecords().values()].some((records) => namesOf(records).has(name));
  }

  /** Returns the newest records of each shard that has not been replaced. */
  liveRecords(): ReadonlyMap<ShardId, LifecycleRecords> {
    const map = this.#map();
    const live = [...this.#shards].filter(([shard]) => !isReplaced(map, shard));
    return new Map(live.map(([shard, { records }]) => [shard, records]));
  }

  /** Records that a node has a complete copy on its disk. */
  copied(node: NodeId, name: string, bytes: Uint8Array): void {
    const existing = this.#bucket.get(name);
    if (existing !== undefined && equalBytes(existing, bytes)) this.#copies.add(`${node} ${name}`);
  }

  /** Records the sealed generations that the turn's entries may retire. Call this before the entries are applied. */
  applying(work: TurnWork, store: KvReader): void {
    for (const { replica, entries } of work.applies) {
      if (replica.shard === metaShardId) continue;
      for (const { type, data } of entries) {
        if (type !== 'normal' || data.length === 0) continue;
        for (const command of decodeEntry(data).commands) {
          if (command.type === 'retire') this.#remember(replica, store, command.generation);
          if (command.type === 'replace') this.#historyOf(replica.shard).replaceNodes = command.placement.nodes.length;
        }
      }
    }
  }

  applied(work: TurnWork, store: KvReader): void {
    for (const { replica } of work.applies) this.inspect(replica, store);
  }

  /** Checks a replica's lifecycle records. Called after the replica starts and after it applies entries. */
  inspect(replica: Replica, store: KvReader): void {
    const scope = scopeOf(replica);
    const row = scope === undefined ? undefined : store.get('state', shardStateKey(scope));
    if (scope === undefined || row === undefined) return;
    const { lifecycleVersion, appliedIndex } = decodeShardState(row);
    const seen = `${scope.slot} ${lifecycleVersion}`;
    if (lifecycleVersion === 0 || this.#seen.get(replica) === seen) return;
    this.#seen.set(replica, seen);
    const records = readLifecycle(stateReader(store), scope, noVersion)?.records;
    if (records !== undefined) this.check(replica.shard, appliedIndex, records);
  }

  /** Checks that an object may be deleted. Called before the deletion. */
  deleting(name: string): void {
    const published = this.#map()?.retired === undefined ? undefined : newestPublishedMap(this.#bucket, name);
    for (const [shard, { records, garbage }] of this.#shards) {
      // Skip a shard that a split or merge has replaced. Neither the running cluster nor a restore needs its objects.
      if (shard < (published?.nextShardId ?? 0) && isReplaced(published, shard)) continue;
      const place = `shard ${shard}: ${name}`;
      if (namesOf(records).has(name))
        this.#violations.add('referenced objects are retained', `${place} is deleted while it is referenced`);
      const unlinked = garbage.get(name);
      if (unlinked === undefined) continue;
      const agedUs = this.#world.nowUs - unlinked.atUs;
      if (agedUs < this.#promises.minAgeUs)
        this.#violations.add('garbage grace period', `${place} is deleted ${agedUs} µs after it was unlinked`);
      if (
        newestManifest(this.#bucket, name, this.#clusterId)?.chunks.some(({ object }) => object.name === name) === true
      )
        this.#violations.add('manifest first', `${place} is deleted while the newest manifest references it`);
    }
  }

  #remember(replica: Replica, store: KvReader, generation: number): void {
    const scope = scopeOf(replica);
    const { sealed } = this.#historyOf(replica.shard);
    if (scope === undefined || sealed.has(generation) || !isGenerationIntact(store, scope, generation)) return;
    const digest = new ContentDigest(simCodec);
    for (const page of generationRows(store, scope, generation)) for (const row of page) digest.add(row);
    const records = readLifecycle(stateReader(store), scope, noVersion)?.records ?? noRecords;
    const nodes = records.generations.find(({ id }) => id === generation)?.placement?.nodes.length;
    sealed.set(generation, { digest: toHex(digest.finish()), nodes });
  }

  /** Checks the records that a replica has after it applied the log up to `index`. */
  check(shard: ShardId, index: number, records: LifecycleRecords): void {
    // A restored shard inherits its first records. Their garbage is treated as infinitely old.
    const isInherited = this.#clusterId !== undefined && !this.#shards.has(shard);
    const atUs = isInherited ? Number.NEGATIVE_INFINITY : this.#world.nowUs;
    const history = this.#historyOf(shard);
    const names = namesOf(records);
    for (const { name } of records.garbage) {
      if (names.has(name))
        this.#violations.add('one object per generation', `shard ${shard}: ${name} is both garbage and referenced`);
      if (!history.garbage.has(name)) history.garbage.set(name, { index, atUs });
    }
    for (const name of names) this.#referred(shard, history, index, name);
    for (const chunk of records.chunks) this.#joined(shard, history, chunk, isInherited);
    if (index < history.appliedIndex) return;
    history.appliedIndex = index;
    history.records = records;
  }

  #referred(shard: ShardId, history: ShardHistory, index: number, name: string): void {
    const given = history.garbage.get(name);
    if (given !== undefined && given.index < index)
      this.#violations.add(
        'one object per generation',
        `shard ${shard}: ${name} is referenced again after it became garbage`,
      );
    if (history.referred.has(name)) return;
    history.referred.add(name);
    if (given === undefined && this.#bucket.head(name) === undefined)
      this.#violations.add('referenced objects exist', `shard ${shard} refers to ${name}, which is not in the store`);
  }

  /** Checks the rows and the copies of a chunk that was added to the chunk set. */
  #joined(shard: ShardId, history: ShardHistory, chunk: ChunkRecord, isInherited: boolean): void {
    const { name } = chunk.object;
    if (history.joined.has(name)) return;
    history.joined.add(name);
    const isMerged = chunk.level > 0 || isRewritten(history, chunk);
    const nodes = isMerged ? history.replaceNodes : this.#retired(shard, history, chunk, isInherited);
    void this.#verify(shard, chunk.object);
    if (nodes !== undefined) this.#checkCopies(shard, chunk, Math.min(this.#promises.redundancy, nodes));
  }

  /**
   * Checks a retired generation against its object.
   * @returns the number of nodes in the generation's placement. This number caps the number of required copies.
   */
  #retired(
    shard: ShardId,
    { retired, sealed }: ShardHistory,
    chunk: ChunkRecord,
    isInherited: boolean,
  ): number | undefined {
    const { object, firstGeneration: generation } = chunk;
    const known = retired.get(generation) ?? [];
    // Before a restore, a repair may have rewritten the generation as several objects.
    if (known.length > 0 && !isInherited)
      this.#violations.add(
        'one object per generation',
        `shard ${shard}: generation ${generation} was retired to two objects, ${known.join()} and ${object.name}`,
      );
    retired.set(generation, [...known, object.name]);
    const rows = sealed.get(generation);
    if (rows !== undefined && rows.digest !== object.contentDigest)
      this.#violations.add(
        'rows survive',
        `shard ${shard}: the rows of generation ${generation} differ from those of ${object.name}`,
      );
    return rows?.nodes;
  }

  async #verify(shard: ShardId, object: ChunkObject): Promise<void> {
    const body = this.#bucket.get(object.name) ?? new Uint8Array(0);
    const source = { read: async (offset: number, length: number) => body.slice(offset, offset + length) };
    const atOnce = { codec: simCodec, yieldThread: async () => {}, pace: async () => {} };
    await verifyObject(atOnce, object, source).catch((error: unknown) =>
      this.#violations.add(
        'rows survive',
        `shard ${shard}: ${object.name} was added to the chunk set but fails verification: ${String(error)}`,
      ),
    );
  }

  #checkCopies(shard: ShardId, { object, holders }: ChunkRecord, wanted: number): void {
    const existing = new Set(holders.filter((node) => this.#copies.has(`${node} ${object.name}`))).size;
    if (existing >= wanted) return;
    this.#violations.add(
      'promised copies',
      `shard ${shard}: ${object.name} is added to the chunk set with ${existing} copies instead of ${wanted}; holders: ${holders.join()}`,
    );
  }

  #historyOf(shard: ShardId): ShardHistory {
    const known = this.#shards.get(shard);
    if (known !== undefined) return known;
    const history: ShardHistory = {
      appliedIndex: 0,
      records: noRecords,
      garbage: new Map(),
      referred: new Set(),
      sealed: new Map(),
      joined: new Set(),
      replaceNodes: undefined,
      retired: new Map(),
    };
    this.#shards.set(shard, history);
    return history;
  }
}

/**
 * Returns whether a repair rewrote the chunk. A repair is a merge whose only input is the damaged object, which then
 * becomes garbage.
 */
function isRewritten({ retired, garbage }: ShardHistory, { firstGeneration }: ChunkRecord): boolean {
  return retired.get(firstGeneration)?.some((name) => garbage.has(name)) === true;
}

function scopeOf({ shard, machine }: Replica): ShardScope | undefined {
  return machine instanceof ShardMachine ? { shard, slot: machine.slot } : undefined;
}

/** Returns the names of all objects that the records refer to. */
function namesOf({ generations, chunks, merge }: LifecycleRecords): ReadonlySet<string> {
  const objects = [
    ...generations.flatMap(({ object }) => (object === undefined ? [] : [object])),
    ...chunks.map(({ object }) => object),
    ...(merge?.result?.outputs ?? []).map(({ object }) => object),
  ];
  return new Set(objects.map(({ name }) => name));
}
