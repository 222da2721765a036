// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ReadOp, ReadResult } from '../../../core/statemachine/reads/base/reads.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import type { ReadView } from '../../contract/engine-api.ts';
import { expiryClockMs, firstGatewaySlot } from '../../contract/lease-board.ts';
import type { LeaseBoard, SharedLease } from '../../contract/lease-board.ts';
import type { LinkVersions } from '../../contract/link-versions.ts';
import { ShardStates } from './shard-states.ts';

export interface LeasedLinkReaderOptions {
  readonly leases: LeaseBoard;
  readonly versions: LinkVersions;
  readonly clock: Clock;
  readonly reader: KvReader;
  /** Reads the hot and the cold tier. Resolves with undefined if the view is out of date. */
  readonly tiers: {
    read(
      shard: ShardId,
      view: ReadView,
      operations: readonly ReadOp[],
      options: { readonly deadlineMs: number },
    ): Promise<readonly ReadResult[] | undefined>;
  };
}

/** Reads complete links from the local database, with no network round trip, while this node holds the read lease. */
export class LeasedLinkReader {
  readonly #options: LeasedLinkReaderOptions;
  readonly #states: ShardStates;

  constructor(options: LeasedLinkReaderOptions) {
    this.#options = options;
    this.#states = new ShardStates(options.reader);
  }

  /** Returns the slot of the local replica while this node holds the lease. */
  heldSlot(shard: ShardId): number | undefined {
    const { leases, clock } = this.#options;
    const lease = leases.read(shard);
    if (lease === undefined || lease.slot >= firstGatewaySlot) return undefined;
    return leases.holds(lease, shard, clock.monotonicMs()) ? lease.slot : undefined;
  }

  /**
   * Returns the link if the lease guarantees that the link is current. Returns undefined if there is no such guarantee
   * or the link is missing, and the caller must then query the shard.
   *
   * The order of the checks matters (L-I6). Checking for unsettled changes before the read rules out a stale row.
   * Checking again after the read rules out a change that other lease holders may not have seen yet. The lease and the
   * clock are checked last.
   */
  async find(shard: ShardId, code: string, deadlineMs: number): Promise<ReadResult | undefined> {
    const { leases, versions, clock, tiers } = this.#options;
    const bucket = versions.bucketOf(shard, code);
    const lease = leases.read(shard);
    if (lease === undefined || versions.isChanging(bucket)) return undefined;
    const view = this.#view(shard, lease);
    const results = view && (await tiers.read(shard, view, [{ type: 'link', code }], { deadlineMs }));
    const link = results?.[0];
    if (link?.kind !== 'link' || versions.isChanging(bucket)) return undefined;
    return leases.holds(lease, shard, clock.monotonicMs()) ? link : undefined;
  }

  /** Returns the local view of the shard's state. */
  #view(shard: ShardId, lease: SharedLease): ReadView | undefined {
    const { slot } = lease;
    const known = slot >= firstGatewaySlot ? undefined : this.#states.read({ shard, slot });
    if (known === undefined) return undefined;
    const { generations, revision, chunkSetVersion, timeMs } = known.state;
    const nowMs = expiryClockMs(lease, this.#options.clock.monotonicMs());
    return { slot, generations, revision, chunkSetVersion, timeMs: Math.max(timeMs, nowMs) };
  }
}
