// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { Clock } from '../../ports/clock.ts';
import type { NodeFacts, NodeHeartbeat, Peers, Shortage } from '../../ports/peers.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { DiskProbe } from '../host/disk-probe.ts';
import type { Outbox } from '../host/outbox.ts';
import type { Replicas } from '../host/replicas.ts';
import type { DiskSpaceGuard } from './disk-space-guard.ts';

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
  readonly map: () => ClusterMap | undefined;
  /** Free bytes of the disk, for heartbeats whose facts do not tell them. */
  readonly diskFreeBytes: () => number | undefined;
  /** Takes this node's own heartbeat, in case it leads the meta group itself. */
  readonly onOwn: (heartbeat: NodeHeartbeat) => void;
  /** This thread was stuck: heartbeats of other nodes may have arrived in the meantime. */
  readonly onStandstill: () => void;
  readonly room: Pick<DiskSpaceGuard, 'own'>;
}

/** Heartbeats in the time after which a node is suspect, so that a few may be lost. */
const beatsPerSuspicion = 5;
/** Minimum for all time limits, in ticks: the result of a probe is seen only one tick after it was requested. */
const leastTicks = 3;

const noFacts: NodeFacts = {
  chunksHeld: 0,
  chunkBytes: 0,
  diskFreeBytes: undefined,
  chunkProblem: undefined,
  objectStoreProblem: undefined,
};

/**
 * Sends the heartbeats of this node, and withholds them while its disk or its thread is stuck. A node that cannot serve
 * must not look alive (cockroach#41691, etcd#15247). Every node with a replica of the meta group gets them, because any
 * of them may lead it.
 */
export class Heartbeats {
  readonly #options: HeartbeatOptions;
  readonly #everyMs: number;
  /** The node counts as stuck when a durable write, or the time between two ticks, takes longer than this. */
  readonly #sickAfterMs: number;
  /** How long a durable write proves that the disk responds. */
  readonly #freshMs: number;
  #facts = noFacts;
  #tickedAtMs: number;
  #beatAtMs: number;
  #stoodStillAtMs = Number.NEGATIVE_INFINITY;
  #sickness: string | undefined;
  /** What the last heartbeat said. */
  #shortage: Shortage | undefined;

  constructor(options: HeartbeatOptions) {
    this.#options = options;
    this.#everyMs = options.suspectAfterMs / beatsPerSuspicion;
    this.#sickAfterMs = Math.max(options.suspectAfterMs / 2, leastTicks * options.tickMs);
    this.#freshMs = Math.max(this.#everyMs, leastTicks * options.tickMs);
    this.#tickedAtMs = options.clock.monotonicMs();
    this.#beatAtMs = this.#tickedAtMs;
  }

  /** Sets what heartbeats say from now on. */
  setFacts(facts: NodeFacts): void {
    this.#facts = facts;
  }

  /** Why no heartbeats are sent, as a message; undefined while they are. */
  get sickness(): string | undefined {
    return this.#sickness;
  }

  tick(): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#tickedAtMs > this.#sickAfterMs) {
      this.#stoodStillAtMs = nowMs;
      this.#options.onStandstill();
    }
    this.#tickedAtMs = nowMs;
    const map = this.#options.map();
    // Without a cluster there is no node to send heartbeats to.
    if (map === undefined) this.#beatAtMs = nowMs;
    if (map === undefined || nowMs - this.#beatAtMs < this.#everyMs) return;
    const sickness = this.#diagnose(nowMs);
    this.#report(sickness);
    if (sickness !== undefined) return;
    this.#beatAtMs = nowMs;
    this.#beat(map);
  }

  #diagnose(nowMs: number): string | undefined {
    const { disk, replicas } = this.#options;
    if (nowMs - this.#stoodStillAtMs < this.#everyMs) return 'the engine thread stalled';
    if (!disk.isFresh(this.#freshMs)) {
      disk.askForProbe();
      replicas.wake();
      return 'waiting for the disk';
    }
    return disk.tookMs > this.#sickAfterMs ? `a disk write took ${disk.tookMs} ms` : undefined;
  }

  /** Logs problems only when a heartbeat is overdue: an idle node often waits one tick for a probe of the disk. */
  #report(sickness: string | undefined): void {
    const { observer, clock, suspectAfterMs } = this.#options;
    const isLate = clock.monotonicMs() - this.#beatAtMs >= suspectAfterMs;
    if (sickness === undefined && this.#sickness !== undefined) observer.log('info', 'heartbeats resumed');
    if (sickness !== undefined && this.#sickness === undefined && isLate)
      observer.log('warn', 'withholding heartbeats: this node will be marked DOWN', { reason: sickness });
    if (sickness === undefined || isLate) this.#sickness = sickness;
  }

  #beat(map: ClusterMap): void {
    const { replicas, outbox, observer, diskFreeBytes, onOwn, supportedLevel, room } = this.#options;
    const facts = this.#facts;
    const shortage = room.own;
    const heartbeat = { ...facts, diskFreeBytes: facts.diskFreeBytes ?? diskFreeBytes(), supportedLevel, shortage };
    onOwn(heartbeat);
    // Leaders of shards that lie here, too, must refuse writes; and they must learn that there is room again.
    const concerned = shortage === undefined && this.#shortage === undefined ? [] : this.#neighbours(map);
    this.#shortage = shortage;
    for (const node of new Set([...this.#receivers(map), ...concerned])) outbox.heartbeat(node, heartbeat);
    observer.count('heartbeatSent');
    replicas.wake();
  }

  /** Returns the nodes that have replicas of the shards of this node. */
  #neighbours(map: ClusterMap): readonly NodeId[] {
    const { nodeId, peers } = this.#options;
    return map.shards
      .map(({ replicas }) => replicas.map((replica) => replica.nodeId))
      .filter((nodes) => nodes.includes(nodeId))
      .flat()
      .filter((node) => node !== nodeId && peers.isConnected(node));
  }

  /** Returns the nodes of the meta group. If none of them can be reached, returns all nodes: one may have a newer map. */
  #receivers(map: ClusterMap): readonly NodeId[] {
    const { nodeId, peers } = this.#options;
    const reachable = (node: NodeId): boolean => node !== nodeId && peers.isConnected(node);
    const meta = map.meta.map((replica) => replica.nodeId).filter(reachable);
    const isMeta = map.meta.some((replica) => replica.nodeId === nodeId);
    return meta.length > 0 || isMeta ? meta : map.nodes.map((node) => node.id).filter(reachable);
  }
}
