// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { ReaderLag } from '../../core/cluster/group-view.ts';
import type { ClusterLiveness, RingSettings } from '../../core/cluster/liveness.ts';
import { isHeld } from '../../core/cluster/meta-state.ts';
import type { MetaState } from '../../core/cluster/meta-state.ts';
import type { Clock } from '../../ports/clock.ts';
import type { NodeHeartbeat } from '../../ports/peers.ts';
import type { ChunkCounts, LevelReport, RingReport } from '../../ports/ring-report.ts';
import type { Outbox } from '../host/outbox.ts';
import type { Replicas } from '../host/replicas.ts';
import { MetaMachine } from '../machines/meta-machine.ts';
import { FailureDetector } from './failure-detector.ts';
import { LevelWatch } from './level-watch.ts';
import { RingReporter } from './ring-reporter.ts';

/** The state that only the leader of the meta group has. */
export interface LeaderView {
  readonly term: number;
  readonly map: ClusterMap;
  readonly state: MetaState;
  readonly liveness: ClusterLiveness;
  readonly silentNodes: readonly NodeId[];
}

export interface RingWatchOptions {
  readonly nodeId: NodeId;
  readonly replicas: Replicas;
  readonly outbox: Outbox;
  readonly clock: Clock;
  readonly settings: RingSettings;
  readonly readNowMs: () => number;
}

const noChunks: ChunkCounts = { total: 0, underReplicated: 0, moving: 0 };

/**
 * Judges from the heartbeats of all nodes which ones are alive, while this node leads the meta group, and tells the
 * others which nodes to avoid.
 */
export class RingWatch {
  readonly #options: RingWatchOptions;
  readonly #detector: FailureDetector;
  readonly #reporter = new RingReporter();
  readonly #levels = new LevelWatch();
  /** The view of this tick; undefined until it is needed. */
  #view: LeaderView | undefined;
  #chunkCounts = noChunks;
  #readers: readonly ReaderLag[] = [];
  /** The silent nodes in the last message of the leader of the meta group. */
  #told: { readonly silent: ReadonlySet<NodeId>; readonly atMs: number } = { silent: new Set(), atMs: 0 };

  constructor(options: RingWatchOptions) {
    this.#options = options;
    this.#detector = new FailureDetector(options.clock, options.settings);
  }

  /** Begins a tick, in which the nodes are judged at most once: with N nodes, each interval brings N heartbeats. */
  tick(): void {
    this.#view = undefined;
  }

  /** Takes note of another node's heartbeat. The leader of the meta group answers which nodes are silent. */
  heard(from: NodeId, heartbeat: NodeHeartbeat): void {
    this.#note(from, heartbeat);
    const silent = this.view()?.silentNodes;
    if (silent === undefined) return;
    this.#options.outbox.silence(from, silent);
    this.#options.replicas.wake();
  }

  /** Takes note that the connection to a node has ended: another process may come back. */
  lost(node: NodeId): void {
    this.#levels.lost(node);
  }

  /** Takes note of this node's own heartbeat, which is not sent. */
  heardOwn(heartbeat: NodeHeartbeat): void {
    this.#note(this.#options.nodeId, heartbeat);
    const silent = this.view()?.silentNodes;
    if (silent !== undefined) this.learnSilence(silent);
  }

  /** Takes note of the nodes that the leader of the meta group has not heard of lately. */
  learnSilence(nodes: readonly NodeId[]): void {
    this.#told = { silent: new Set(nodes), atMs: this.#options.clock.monotonicMs() };
  }

  /**
   * True while traffic should avoid the node, connected or not, because the leader of the meta group does not hear it.
   */
  isSilent(node: NodeId): boolean {
    const { clock, settings } = this.#options;
    return clock.monotonicMs() - this.#told.atMs < settings.downAfterMs && this.#told.silent.has(node);
  }

  /** This thread was stuck: other nodes may have sent heartbeats that it did not process. */
  startAnew(): void {
    this.#view = undefined;
    this.#detector.startAnew();
  }

  /** Sets the numbers of chunks that reports contain. */
  setChunkCounts(counts: ChunkCounts): void {
    this.#chunkCounts = counts;
  }

  /** Sets the lags that reports contain. */
  setReaderLags(readers: readonly ReaderLag[]): void {
    this.#readers = readers;
  }

  /** Returns undefined on every node but the leader of the meta group. */
  report(): RingReport | undefined {
    const view = this.view();
    if (view === undefined) return undefined;
    return this.#reporter.report({
      ...view,
      level: this.levelOf(view),
      leaderNodeId: this.#options.nodeId,
      factsOf: (id) => this.#detector.factsOf(id),
      chunks: this.#chunkCounts,
      readers: this.#readers,
      nowMs: this.#options.readNowMs(),
    });
  }

  /** Returns false on every node but the leader of the meta group. */
  isAnyHeld(): boolean {
    const holds = this.view()?.state.holds ?? [];
    return holds.some(({ nodeId }) => isHeld(holds, nodeId, this.#options.readNowMs()));
  }

  /** Returns the feature level of the cluster, and to which one it could be raised. */
  levelOf({ map }: LeaderView): LevelReport {
    return this.#levels.report(map, this.#options.clock.monotonicMs());
  }

  /** Returns undefined on every node but the leader of the meta group. */
  view(): LeaderView | undefined {
    const replica = this.#options.replicas.byShard.get(metaShardId);
    if (replica?.isLeader !== true || !(replica.machine instanceof MetaMachine)) return undefined;
    const { state } = replica.machine;
    const { term } = replica.status().hardState;
    if (state.map === undefined) return undefined;
    if (this.#view?.state !== state || this.#view.term !== term) {
      const liveness = this.#detector.judge(state.map, term);
      const silentNodes = liveness.nodes.filter(({ isSilent }) => isSilent).map(({ id }) => id);
      this.#view = { term, map: state.map, state, liveness, silentNodes };
    }
    return this.#view;
  }

  #note(node: NodeId, heartbeat: NodeHeartbeat): void {
    this.#detector.heard(node, heartbeat);
    this.#levels.heard(node, heartbeat.supportedLevel, this.#options.clock.monotonicMs());
    // The node is back, and the others should learn that at once.
    if (this.#view?.silentNodes.includes(node) === true) this.#view = undefined;
  }
}
