// SPDX-License-Identifier: Apache-2.0
import type { FakePlatter } from '../../../../sim/disk/disk.ts';
import type { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { ringMembers } from '../../../core/cluster/cluster-map.ts';
import { candidatesMax } from '../../../core/lifecycle/chunk-set.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import type { LifecycleRecords } from '../../../core/lifecycle/view.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { ReadOp } from '../../../core/statemachine/reads/base/reads.ts';
import type { EngineConfig } from '../../contract/engine-config.ts';
import type { Replica } from '../../host/replica.ts';
import { create, readMany, write } from '../../testing/engine-client.ts';
import { liveRows, strayRows } from '../../testing/shard-rows.ts';
import type { TestVolumes } from '../../testing/test-cluster.ts';
import { ChunkCluster } from './chunk-cluster.ts';
import type { ChunkNode } from './chunk-cluster.ts';

/**
 * The stages of a generation, in order. In the last three stages, the generation is a chunk that is merged with older
 * chunks.
 */
export const stages = ['active', 'sealed', 'exported', 'placed', 'retired', 'merging', 'merged', 'replaced'] as const;
export type Stage = (typeof stages)[number];

/**
 * The commands that end each stage. No command is listed for the active stage, because only the test seals generations.
 */
const exitCommands: Readonly<Record<Stage, readonly Command['type'][]>> = {
  active: [],
  sealed: ['exported'],
  exported: ['place'],
  placed: ['retire'],
  retired: ['merge'],
  merging: ['merged', 'mergeAbandoned'],
  merged: ['replace', 'mergeAbandoned'],
  replaced: [],
};

/** The data that stopped nodes leave behind. */
export interface StoppedClusterState {
  readonly platters: readonly FakePlatter[];
  readonly bucket: MemoryBucket;
  readonly links: number;
}

const shard = 1;
const compactEntries = 10;
const maxCandidates = 3;
const older = maxCandidates - 1;
const linksOfGeneration = 12;
/** The number of links that `compact` writes. This exceeds the number of entries that the log keeps for followers. */
const compactedLinks = 60;
/** Enough rounds to finish all work that is not blocked by a rejected command. */
const settleRounds = 10;

/** A cluster in which the test controls when a generation advances to its next stage. */
export class LifecycleCluster {
  readonly chunks: ChunkCluster;
  readonly #absent = new Set<ChunkNode>();
  #links: number;

  private constructor(chunks: ChunkCluster, links = 0) {
    this.chunks = chunks;
    this.#links = links;
  }

  /** Starts three nodes that reuse the disks and the bucket of a stopped cluster. */
  static async open(left: StoppedClusterState, onStep: TestVolumes['onStep']): Promise<LifecycleCluster> {
    const { links, bucket } = left;
    const platters = left.platters.map((platter) => platter.fork());
    const options = { nodes: 3, bucket, platters, onStep, config: { compactEntries } };
    return new LifecycleCluster(await ChunkCluster.start(options), links);
  }

  /** Starts three nodes, and creates as many chunks as possible without triggering a merge. */
  static async start(config: Partial<EngineConfig> = {}): Promise<LifecycleCluster> {
    const lifecycle = new LifecycleCluster(
      await ChunkCluster.start({
        nodes: 3,
        sealAfterBytes: Number.MAX_SAFE_INTEGER,
        merges: { maxCandidates, targetBytes: 1200 },
        config: { compactEntries, ...config },
      }),
    );
    for (let i = 0; i < older; i++) {
      await lifecycle.load(linksOfGeneration);
      await lifecycle.seal();
      await lifecycle.settle();
    }
    await lifecycle.load(linksOfGeneration);
    return lifecycle;
  }

  get hasLeader(): boolean {
    return this.#present.some((node) => this.replica(node)?.isLeader === true);
  }

  get leader(): ChunkNode {
    return this.#some((node) => this.replica(node)?.isLeader === true);
  }

  /** A follower of the shard that has not verified a merge, and is therefore not needed for any pending step. */
  get follower(): ChunkNode {
    return this.#some((node) => this.replica(node)?.isLeader === false && !node.events.includes('mergeVerified'));
  }

  /** Returns a follower other than the given node. */
  other(than: ChunkNode): ChunkNode {
    return this.#some((node) => node !== than && this.replica(node)?.isLeader === false);
  }

  replica({ engine }: ChunkNode): Replica | undefined {
    return engine.host.replicasByShard.get(shard);
  }

  records(node: ChunkNode = this.leader): LifecycleRecords {
    const watched = node.driver.watch.latest.find((one) => one.shard === shard);
    return watched?.records ?? { generations: [], chunks: [], garbage: [] };
  }

  stage(): Stage {
    const { generations, chunks, merge } = this.records();
    const [sealed] = generations;
    if (sealed !== undefined) {
      if (sealed.placement !== undefined) return 'placed';
      return sealed.object === undefined ? 'sealed' : 'exported';
    }
    if (merge !== undefined) return merge.result === undefined ? 'merging' : 'merged';
    if (chunks.some(({ level }) => level > 0)) return 'replaced';
    return chunks.length > older ? 'retired' : 'active';
  }

  /** Advances the newest generation to a stage and keeps it there. */
  async advance(to: Stage): Promise<void> {
    if (to === 'active') return;
    this.chunks.isHeld = ({ type }) => exitCommands[to].includes(type);
    if (this.stage() === 'active') await this.seal();
    await this.chunks.until(to, () => this.stage() === to);
    await this.rounds(settleRounds);
  }

  /** Stops rejecting the commands that `advance` blocked. */
  release(): void {
    this.chunks.isHeld = () => false;
  }

  /** Waits until every sealed generation has retired and no merge is in progress. */
  async settle(): Promise<void> {
    await this.chunks.until('retirement and merges finish', () =>
      this.#present.every((node) => {
        const { generations, chunks, merge } = this.records(node);
        // A chunk's holders can include nodes that have left, so count only current members.
        const members = ringMembers(node.engine.volume.map?.nodes ?? []);
        const holdersMin = Math.min(
          ...chunks.map(({ holders }) => members.filter(({ id }) => holders.includes(id)).length),
        );
        return generations.length === 0 && !merge && candidatesMax(chunks) < maxCandidates && holdersMin === 2;
      }),
    );
    await this.rounds(settleRounds);
  }

  async rounds(count: number): Promise<void> {
    for (let round = 0; round < count; round++) await this.chunks.round();
  }

  async seal(): Promise<void> {
    const { generations } = this.leader.driver.watch.latest.find((one) => one.shard === shard)?.view ?? {};
    const generation = generations?.[0]?.id ?? 1;
    const verdict = await write(this.chunks.cluster, this.leader.engine, {
      type: 'seal',
      generation,
      format: { ...chunkFormat, sampleBytes: 1000 },
    });
    if (verdict.kind !== 'lifecycle' || verdict.verdict !== 'done') throw new Error(`SEAL: ${JSON.stringify(verdict)}`);
    await this.rounds(1);
  }

  async load(count = linksOfGeneration): Promise<void> {
    for (let i = 0; i < count; i++, this.#links++)
      await write(this.chunks.cluster, this.leader.engine, create(`c${this.#links}`, urlOf(this.#links)));
  }

  /** Writes enough entries to compact the log past the current applied index. */
  async compact(): Promise<void> {
    const before = this.replica(this.leader)?.machine.appliedIndex ?? 0;
    await this.load(compactedLinks);
    const first = this.replica(this.leader)?.log.firstIndex() ?? 0;
    if (first <= before) throw new Error(`the log was not compacted past index ${before}: it begins at ${first}`);
  }

  /** Stops all nodes gracefully. */
  async end(): Promise<StoppedClusterState> {
    const { cluster, bucket } = this.chunks;
    for (const i of cluster.engines.keys()) await cluster.stop(i);
    return { platters: cluster.platters, bucket, links: this.#links };
  }

  /** Waits until the node has the same applied index as the leader. */
  async caughtUp(node: ChunkNode): Promise<void> {
    const applied = (one: ChunkNode): number => this.replica(one)?.machine.appliedIndex ?? 0;
    await this.chunks.cluster.until(
      'the node catches up with the leader',
      () => applied(node) === applied(this.leader),
    );
  }

  /** Reads every link, and one code that was never created. Returns the incorrect results. */
  async misread(node: ChunkNode): Promise<string[]> {
    const codes = Array.from({ length: this.#links }, (_, i) => `c${i}`);
    const operations = [...codes, 'absent'].map((code): ReadOp => ({ type: 'link', code }));
    const results = await readMany(this.chunks.cluster, node.engine, operations);
    const urls = results.map((result) => (result.kind === 'link' ? result.link.url : result.kind));
    const expected = [...codes.map((_, i) => urlOf(i)), 'notFound'];
    return urls.filter((url, i) => url !== expected[i]);
  }

  rows({ engine }: ChunkNode): readonly string[] {
    return liveRows(engine.deps.kv, shard);
  }

  strays({ engine }: ChunkNode): readonly string[] {
    return strayRows(engine.deps.kv, shard);
  }

  /** Partitions the node from the network. If `works` is true, its drivers keep running. */
  leave(node: ChunkNode, works: boolean): void {
    this.chunks.cluster.network.cut(node.engine.nodeId);
    node.isUnavailable = !works;
    this.#absent.add(node);
  }

  /** Reconnects the node. Its drivers stay paused until the test clears `isUnavailable`. */
  rejoin(node: ChunkNode): void {
    this.chunks.cluster.network.heal(node.engine.nodeId);
    node.isUnavailable = true;
    this.#absent.delete(node);
  }

  get #present(): readonly ChunkNode[] {
    return this.chunks.nodes.filter((node) => !this.#absent.has(node));
  }

  #some(isRight: (node: ChunkNode) => boolean): ChunkNode {
    const found = this.#present.find(isRight);
    if (found === undefined) throw new Error('there is no such node');
    return found;
  }
}

function urlOf(link: number): string {
  return `https://example.com/${link}`;
}
