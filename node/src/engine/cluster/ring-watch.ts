// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { ReaderLag } from '../../core/cluster/group-view.ts';
import type { ClusterLiveness, RingSettings } from '../../core/cluster/liveness.ts';
import { isHeld } from '../../core/cluster/meta-state.ts';
import type { MetaState } from '../../core/cluster/meta-state.ts';
import type { Clock } from '../../ports/clock.ts';
import type { NodeHeartbeat, Peers } from '../../ports/peers.ts';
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
  readonly peers: Pick<Peers, 'isConnected'>;
  readonly clock: Clock;
  readonly settings: RingSettings;
  readonly readNowMs: () => number;
}

const noChunks: ChunkCounts = { total: 0, underReplicated: 0, moving: 0 };

/**
 * Derives node liveness from heartbeats while this node leads the meta group, and sends the other nodes a list of nodes
 * to avoid. On every node, this class also stores the latest list received from the leader.
 */
export class RingWatch {
  readonly #options: RingWatchOptions;
  readonly #detector: FailureDetector;
  readonly #reporter = new RingReporter();
  readonly #levels = new LevelWatch();
  /** The view for the current tick, computed on first use. */
  #view: LeaderView | undefined;
  #chunkCounts = noChunks;
  #readers: readonly ReaderLag[] = [];
  /** The unresponsive nodes that the meta group leader last reported. */
  #reported: { readonly silent: ReadonlySet<NodeId>; readonly atMs: number } = { silent: new Set(), atMs: 0 };

  constructor(options: RingWatchOptions) {
    this.#options = options;
    this.#detector = new FailureDetector(options.clock, options.settings);
  }

  /**
   * Starts a new tick. Liveness is computed once per tick, not per heartbeat, because N nodes send N heartbeats per
   * interval.
   */
  tick(): void {
    this.#view = undefined;
    const machine = this.#options.replicas.byShard.get(metaShardId)?.machine;
    if (machine instanceof MetaMachine && machine.state.map !== undefined) this.#detector.track(machine.state.map);
  }

  /** Records another node's heartbeat. The meta group leader responds with the list of unresponsive nodes. */
  onHeartbeat(from: NodeId, heartbeat: NodeHeartbeat): void {
    this.#record(from, heartbeat);
    const silent = this.view()?.silentNodes;
    if (silent === undefined) return;
    this.#options.outbox.silence(from, silent);
    this.#options.replicas.wake();
  }

  /** Records that a node has disconnected. It may return as a different process. */
  onDisconnect(node: NodeId): void {
    this.#levels.onDisconnect(node);
  }

  /** Records this node's own heartbeat, which does not go over the network. */
  onOwnHeartbeat(heartbeat: NodeHeartbeat): void {
    this.#record(this.#options.nodeId, heartbeat);
    const silent = this.view()?.silentNodes;
    if (silent !== undefined) this.setSilentNodes(silent);
  }

  /** Records the nodes from which the meta group leader has received no recent heartbeat. */
  setSilentNodes(nodes: readonly NodeId[]): void {
    this.#reported = { silent: new Set(nodes), atMs: this.#options.clock.monotonicMs() };
  }

  /**
   * Returns true if the meta group leader reports the node as unresponsive. Traffic should avoid it even if it is
   * connected.
   */
  isSilent(node: NodeId): boolean {
    return this.#hasRecentReport() && this.#reported.silent.has(node);
  }

  /** Returns true if the meta group leader is reachable, and does not report the node as unresponsive. */
  isResponsive(node: NodeId): boolean {
    return this.#hasRecentReport() && !this.#reported.silent.has(node);
  }

  #hasRecentReport(): boolean {
    const { clock, settings } = this.#options;
    return clock.monotonicMs() - this.#reported.atMs < settings.downAfterMs;
  }

  /** Restarts failure detection after a stall of this thread, during which heartbeats may have gone unprocessed. */
  restart(): void {
    this.#view = undefined;
    this.#detector.restart();
  }

  /** Sets the chunk counts to include in reports. */
  setChunkCounts(counts: ChunkCounts): void {
    this.#chunkCounts = counts;
  }

  /** Sets the reader lags to include in reports. */
  setReaderLags(readers: readonly ReaderLag[]): void {
    this.#readers = readers;
  }

  /** Returns undefined unless this node leads the meta group. */
  report(): RingReport | undefined {
    const view = this.view();
    if (view === undefined) return undefined;
    return this.#reporter.report({
      ...view,
      liveness: this.reportedLiveness(view),
      level: this.levelOf(view),
      leaderNodeId: this.#options.nodeId,
      lastHeartbeatOf: (id) => this.#detector.lastHeartbeatOf(id),
      chunks: this.#chunkCounts,
      readers: this.#readers,
      nowMs: this.#options.readNowMs(),
    });
  }

  /**
   * Returns the liveness for reports, metrics and logs. A new leader gives every node the full timeouts before it acts,
   * but it must not report a node as ALIVE that is still disconnected and was already silent before the election.
   */
  reportedLiveness({ liveness }: LeaderView): ClusterLiveness {
    const { nodeId, peers } = this.#options;
    const nodes = liveness.nodes.map((node) =>
      node.id === nodeId || peers.isConnected(node.id) ? node : this.#detector.withEarlierSilence(node),
    );
    return { ...liveness, nodes };
  }

  /** Returns whether any node is on hold. Always false unless this node leads the meta group. */
  isAnyHeld(): boolean {
    const holds = this.view()?.state.holds ?? [];
    return holds.some(({ nodeId }) => isHeld(holds, nodeId, this.#options.readNowMs()));
  }

  /** Returns the cluster's feature level, and how far it can be raised. */
  levelOf({ map }: LeaderView): LevelReport {
    return this.#levels.report(map, this.#options.clock.monotonicMs());
  }

  /** Returns undefined unless this node leads the meta group. */
  view(): LeaderView | undefined {
    const replica = this.#options.replicas.byShard.get(metaShardId);
    if (replica?.isLeader !== true || !(replica.machine instanceof MetaMachine)) return undefined;
    const { state } = replica.machine;
    const { term } = replica.status().hardState;
    if (state.map === undefined) return undefined;
    if (this.#view?.state !== state || this.#view.term !== term) {
      const liveness = this.#detector.assess(state.map, term);
      const silentNodes = liveness.nodes.filter(({ isSilent }) => isSilent).map(({ id }) => id);
      this.#view = { term, map: state.map, state, liveness, silentNodes };
    }
    return this.#view;
  }

  #record(node: NodeId, heartbeat: NodeHeartbeat): void {
    this.#detector.onHeartbeat(node, heartbeat);
    this.#levels.onHeartbeat(node, heartbeat.supportedLevel, this.#options.clock.monotonicMs());
    // A node that was unresponsive has returned. Recompute the view, so that the other nodes learn of its return
    // immediately.
    if (this.#view?.silentNodes.includes(node) === true) this.#view = undefined;
  }
}
