// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { Clock } from '../../ports/clock.ts';
import type { NodeStorageStatus, NodeHeartbeat, Peers, Shortage } from '../../ports/peers.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { DiskProbe } from '../host/disk-probe.ts';
import type { Outbox } from '../host/outbox.ts';
import type { Replicas } from '../host/replicas.ts';
import type { DiskSpaceGuard } from './disk-space-guard.ts';
import type { NodeProblems } from './node-problems.ts';

export interface HeartbeatOptions {
  readonly nodeId: NodeId;
  readonly disk: DiskProbe;
  readonly outbox: Outbox;
  readonly replicas: Pick<Replicas, 'wake'>;
  readonly peers: Pick<Peers, 'isConnected'>;
  readonly clock: Clock;
  readonly observer: EngineObserver;
  readonly suspectAfterMs: number;
  readonly tickMs: number;
  readonly supportedLevel: number;
  readonly eventsKeepMs?: number;
  readonly map: () => ClusterMap | undefined;
  /** Returns the free disk space, which is used if the reported storage status does not include it. */
  readonly diskFreeBytes: () => number | undefined;
  /** Receives this node's own heartbeat, in case this node leads the meta group. */
  readonly onOwn: (heartbeat: NodeHeartbeat) => void;
  /** Called after this thread has stalled. Heartbeats from other nodes may still be waiting to be processed. */
  readonly onStall: () => void;
  readonly diskSpace: Pick<DiskSpaceGuard, 'own'>;
  readonly problems: Pick<NodeProblems, 'all'>;
}

/** The number of heartbeats per `suspectAfterMs`, so that losing a few does not make a node SUSPECT. */
const heartbeatsPerSuspectTimeout = 5;
/**
 * The lower bound for the stall and freshness thresholds, in ticks. The result of a disk probe is not visible until the
 * next tick.
 */
const minTicks = 3;

const emptyStorageStatus: NodeStorageStatus = {
  chunksHeld: 0,
  chunkBytes: 0,
  diskFreeBytes: undefined,
  chunkProblem: undefined,
  objectStoreProblem: undefined,
};

/**
 * Sends this node's heartbeats, and withholds them while its disk or engine thread is stalled. A node that cannot serve
 * must not appear alive (cockroach#41691, etcd#15247). Heartbeats go to every node with a meta group replica, because
 * any of them may become the leader.
 */
export class Heartbeats {
  readonly #options: HeartbeatOptions;
  readonly #everyMs: number;
  /** The node counts as stalled if a durable write, or the gap between two ticks, takes longer than this. */
  readonly #stallThresholdMs: number;
  /** How long a durable write counts as proof that the disk is responsive. */
  readonly #freshMs: number;
  #storageStatus = emptyStorageStatus;
  #tickedAtMs: number;
  #beatAtMs: number;
  #stalledAtMs = Number.NEGATIVE_INFINITY;
  #problem: string | undefined;
  /** The shortage reported in the last heartbeat. */
  #shortage: Shortage | undefined;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
    this.#everyMs = options.suspectAfterMs / heartbeatsPerSuspectTimeout;
    this.#stallThresholdMs = Math.max(options.suspectAfterMs / 2, minTicks * options.tickMs);
    this.#freshMs = Math.max(this.#everyMs, minTicks * options.tickMs);
    this.#tickedAtMs = options.clock.monotonicMs();
    this.#beatAtMs = this.#tickedAtMs;
  }

  /** Sets the storage status that future heartbeats report. */
  setStorageStatus(storageStatus: NodeStorageStatus): void {
    this.#storageStatus = storageStatus;
  }

  /** Explains why heartbeats are being withheld. Undefined while they are being sent. */
  get problem(): string | undefined {
    return this.#problem;
  }

  tick(): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#tickedAtMs > this.#stallThresholdMs) {
      this.#stalledAtMs = nowMs;
      this.#options.onStall();
    }
    this.#tickedAtMs = nowMs;
    const map = this.#options.map();
    // Without a cluster, there is no node to send heartbeats to.
    if (map === undefined) this.#beatAtMs = nowMs;
    if (map === undefined || nowMs - this.#beatAtMs < this.#everyMs) return;
    const problem = this.#diagnose(nowMs);
    this.#report(problem);
    if (problem !== undefined) return;
    this.#beatAtMs = nowMs;
    this.#beat(map);
  }

  #diagnose(nowMs: number): string | undefined {
    const { disk, replicas } = this.#options;
    if (nowMs - this.#stalledAtMs < this.#everyMs) return 'the engine thread stalled';
    if (!disk.isFresh(this.#freshMs)) {
      disk.requestProbe();
      replicas.wake();
      return 'waiting for the disk';
    }
    return disk.tookMs > this.#stallThresholdMs ? `a disk write took ${disk.tookMs} ms` : undefined;
  }

  /** Logs a problem only once a heartbeat is overdue, because an idle node often waits one tick for a disk probe. */
  #report(problem: string | undefined): void {
    const { observer, clock, suspectAfterMs } = this.#options;
    const isLate = clock.monotonicMs() - this.#beatAtMs >= suspectAfterMs;
    if (problem === undefined && this.#problem !== undefined) observer.log('info', 'heartbeats resumed');
    if (problem !== undefined && this.#problem === undefined && isLate)
      observer.log('warn', 'withholding heartbeats: this node will be marked DOWN', { reason: problem });
    if (problem === undefined || isLate) this.#problem = problem;
  }

  #beat(map: ClusterMap): void {
    const { replicas, outbox, observer, diskFreeBytes, onOwn, supportedLevel, diskSpace } = this.#options;
    const storageStatus = this.#storageStatus;
    const shortage = diskSpace.own;
    const heartbeat = {
      ...storageStatus,
      diskFreeBytes: storageStatus.diskFreeBytes ?? diskFreeBytes(),
      supportedLevel,
      shortage,
      eventsKeepMs: this.#options.eventsKeepMs,
      problems: this.#options.problems.all,
    };
    onOwn(heartbeat);
    // When disk space is low or has just recovered, also notify the nodes that share a shard with this node. The
    // leaders of the shared shards must reject writes during the shortage.
    const concerned = shortage === undefined && this.#shortage === undefined ? [] : this.#neighbours(map);
    this.#shortage = shortage;
    for (const node of new Set([...this.#receivers(map), ...concerned])) outbox.heartbeat(node, heartbeat);
    observer.count('heartbeatSent');
    replicas.wake();
  }

  /** Returns the connected nodes that share a shard with this node. */
  #neighbours(map: ClusterMap): readonly NodeId[] {
    const { nodeId, peers } = this.#options;
    return map.shards
      .map(({ replicas }) => replicas.map((replica) => replica.nodeId))
      .filter((nodes) => nodes.includes(nodeId))
      .flat()
      .filter((node) => node !== nodeId && peers.isConnected(node));
  }

  /**
   * Returns the reachable nodes that have a meta group replica. If there are none and this node has no such replica
   * either, returns all reachable nodes, because one of them may have a newer map.
   */
  #receivers(map: ClusterMap): readonly NodeId[] {
    const { nodeId, peers } = this.#options;
    const reachable = (node: NodeId): boolean => node !== nodeId && peers.isConnected(node);
    const meta = map.meta.map((replica) => replica.nodeId).filter(reachable);
    const isMeta = map.meta.some((replica) => replica.nodeId === nodeId);
    return meta.length > 0 || isMeta ? meta : map.nodes.map((node) => node.id).filter(reachable);
  }
}
