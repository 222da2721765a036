// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { isReplaced } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { firstGatewaySlot } from '../contract/lease-board.ts';
import { GatewayLease } from './gateway-lease.ts';
import type { GatewayLeaseDeps } from './gateway-lease.ts';

export interface GatewayLeasesOptions extends GatewayLeaseDeps {
  readonly hasLeases: boolean;
  readonly map: () => ClusterMap | undefined;
}

/**
 * A lease is returned this long after the last forwarded read. The engine does not see cache hits, but the next visitor
 * acquires the lease again, and the cached links remain valid.
 */
const unusedAfterMs = 60_000;

/** Holds gateway leases for the shards that have visitors on this node, but no replica. */
export class GatewayLeases {
  readonly #options: GatewayLeasesOptions;
  readonly #byShard = new Map<ShardId, { readonly lease: GatewayLease; readonly usedMs: number }>();
  #nextSlot = firstGatewaySlot;
  #isLeaving = false;

  constructor(options: GatewayLeasesOptions) {
    this.#options = options;
  }

  /** The number of polls that are waiting at leaders. */
  get pollCount(): number {
    let count = 0;
    for (const { lease } of this.#byShard.values()) if (lease.isPolling) count++;
    return count;
  }

  /** Call when a lease read is forwarded to one of `nodes`. The lease is acquired only if the leader is among them. */
  use(shard: ShardId, nodes: readonly NodeId[]): void {
    if (!this.#mayHold(shard)) return;
    const lease = this.#byShard.get(shard)?.lease ?? new GatewayLease(shard, this.#options, () => this.#nextSlot++);
    this.#byShard.set(shard, { lease, usedMs: this.#options.clock.monotonicMs() });
    lease.acquire(nodes);
  }

  tick(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [shard, { lease, usedMs }] of this.#byShard) {
      const mayHold = this.#mayHold(shard);
      if (!mayHold || nowMs - usedMs >= unusedAfterMs) lease.end();
      if (!mayHold) this.#byShard.delete(shard);
    }
  }

  /** Returns all leases, and stops acquiring new ones. */
  leave(): void {
    this.#isLeaving = true;
    this.tick();
  }

  #mayHold(shard: ShardId): boolean {
    const { hasLeases, replicas, map } = this.#options;
    if (!hasLeases || this.#isLeaving || replicas.departure !== undefined) return false;
    return !replicas.byShard.has(shard) && !isReplaced(map(), shard);
  }
}
