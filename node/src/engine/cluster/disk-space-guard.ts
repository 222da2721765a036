// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { findShard } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { RingSettings } from '../../core/cluster/liveness.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Shortage } from '../../ports/peers.ts';
import type { RingWatch } from './ring-watch.ts';

export interface DiskSpaceGuardOptions {
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly map: () => ClusterMap | undefined;
  /** Measures the disk of this node; undefined where nobody can. */
  readonly diskShortage?: (() => Shortage | undefined) | undefined;
  readonly diskFreeBytes: () => number | undefined;
  readonly config: { readonly ring: Pick<RingSettings, 'downAfterMs'> };
  readonly ring: Pick<RingWatch, 'isSilent'>;
}

const measureEveryMs = 1000;
/** A node has room again when a snapshot that did not fit is deleted, and would get the same one at once. */
const fullLatelyMs = 600_000;
/** What not even a snapshot may use: RocksDB needs room to flush and to compact. */
const lastReserveBytes = 128 * 2 ** 20;

/**
 * Knows which nodes are short of room on their disks, from their heartbeats, so that a leader refuses writes before the disk of a
 * follower is full: a node ends when a write fails.
 */
export class DiskSpaceGuard {
  readonly #options: DiskSpaceGuardOptions;
  /** What other nodes have said last. One that has died since may have died of it, so this stays until it is there again. */
  readonly #others = new Map<NodeId, { readonly shortage: Shortage; readonly atMs: number }>();
  readonly #fullAtMsByNode = new Map<NodeId, number>();
  #own: Shortage | undefined;
  /** The last reserve of this disk while it is full. On a small one, it is half of what was free when it became so. */
  #floorBytes = 0;
  #measuredAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: DiskSpaceGuardOptions) {
    this.#options = options;
  }

  /** What this node has no room for. */
  get own(): Shortage | undefined {
    if (this.#options.clock.monotonicMs() - this.#measuredAtMs >= measureEveryMs) this.#measure();
    return this.#own;
  }

  /** Returns true if the node has no room for rows, or had none lately, as far as this one has heard. */
  wasFull(node: NodeId): boolean {
    const sinceMs = this.#options.clock.monotonicMs() - (this.#fullAtMsByNode.get(node) ?? Number.NEGATIVE_INFINITY);
    return this.#shortageOf(node) === 'rows' || sinceMs < fullLatelyMs;
  }

  /**
   * Returns why this node has no room for more of a snapshot; undefined while it has (H-I15). It may use the reserve: its shard may
   * need the replica, and only with the snapshot does that learn which of its rows can go.
   */
  snapshotRefusal(): string | undefined {
    // Snapshots can fill the reserve between two regular measurements.
    this.#measure();
    if (this.#own !== 'rows') return undefined;
    const freeBytes = this.#options.diskFreeBytes() ?? Number.POSITIVE_INFINITY;
    return freeBytes < this.#floorBytes ? `only ${freeBytes} bytes are free on its disk` : undefined;
  }

  /** Takes note of what a heartbeat says. */
  heard(node: NodeId, shortage: Shortage | undefined): void {
    if (shortage === 'rows') this.#fullAtMsByNode.set(node, this.#options.clock.monotonicMs());
    if (shortage === undefined) this.#others.delete(node);
    else this.#others.set(node, { shortage, atMs: this.#options.clock.monotonicMs() });
  }

  /** Takes note that a node is there. While it is short it says so in each heartbeat, so one that has not for long has room again. */
  met(node: NodeId): void {
    if (this.#others.has(node) && !this.#isRecent(node)) this.#others.delete(node);
  }

  /**
   * Returns what a shard has no room for. One node that is short keeps messages of streams away, until it has been silent for long. Links
   * and keys are refused only when too few nodes are left that can take them, since a majority does without the others. Those that are
   * away take none: a shard that has lost one node must not fill the disk of another.
   */
  of(shard: ShardId): Shortage | undefined {
    if (this.own === undefined && this.#others.size === 0) return undefined;
    const replicas = findShard(this.#options.map(), shard)?.replicas ?? [];
    const voters = replicas.filter(({ role }) => role === 'voter');
    const withRoom = voters.filter(({ nodeId }) => this.#shortageOf(nodeId) !== 'rows');
    const able = withRoom.filter(({ nodeId }) => !this.#options.ring.isSilent(nodeId));
    if (withRoom.length < voters.length && able.length <= voters.length / 2) return 'rows';
    const isShort = (node: NodeId): boolean => this.#shortageOf(node) !== undefined && this.#isRecent(node);
    return replicas.some(({ nodeId }) => isShort(nodeId)) ? 'streams' : undefined;
  }

  #measure(): void {
    const { nodeId, clock, diskShortage, diskFreeBytes } = this.#options;
    const shortage = diskShortage?.();
    if (shortage === 'rows' && this.#own !== 'rows')
      this.#floorBytes = Math.min(lastReserveBytes, (diskFreeBytes() ?? 0) / 2);
    this.#own = shortage;
    this.#measuredAtMs = clock.monotonicMs();
    if (shortage === 'rows') this.#fullAtMsByNode.set(nodeId, this.#measuredAtMs);
  }

  #shortageOf(node: NodeId): Shortage | undefined {
    return node === this.#options.nodeId ? this.own : this.#others.get(node)?.shortage;
  }

  /** False for a shortage of which another node has said nothing for as long as it takes to count as down. */
  #isRecent(node: NodeId): boolean {
    const { nodeId, clock, config } = this.#options;
    const { atMs = Number.NEGATIVE_INFINITY } = this.#others.get(node) ?? {};
    return node === nodeId || clock.monotonicMs() - atMs <= config.ring.downAfterMs;
  }
}
