// SPDX-License-Identifier: Apache-2.0
// Reports shard ranges, load, splits and merges in the status and as Kubernetes events.
import type { ReshardingEvent, ShardListing } from '@shortlink/common/admin/shard-listing.ts';
import { quantityText } from '../../crd/quantity.ts';
import type { ShardsItemStatus, ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';

/** The Kubernetes event for each kind of resharding event, with its meaning for the reference page. */
export const reshardingEventTable = {
  started: {
    type: 'Normal',
    reason: 'ReshardingStarted',
    meaning: 'A split or merge began. The note gives the cause.',
  },
  completed: {
    type: 'Normal',
    reason: 'ReshardingCompleted',
    meaning: 'A split or merge finished, and the new shards are serving requests.',
  },
  abandoned: {
    type: 'Warning',
    reason: 'ReshardingAbandoned',
    meaning: 'A split or merge was cancelled or could not finish. The existing shards continue to serve.',
  },
} as const satisfies Record<ReshardingEvent['kind'], unknown>;

export function shardUsage(
  listing: ShardListing | undefined,
  id: number,
): Pick<ShardsItemStatus, 'range' | 'size' | 'writes'> {
  const shard = listing?.shards.find((one) => one.id === id);
  if (shard === undefined) return {};
  const { range, usage } = shard;
  if (usage === undefined) return { range };
  const bytes = usage.hotBytes + usage.chunkBytes;
  const unit = 1024 ** Math.max(1, Math.floor(Math.log2(Math.max(1, bytes / 10)) / 10));
  return { range, size: quantityText(rounded(Math.ceil(bytes / unit)) * unit), writes: rounded(usage.writesPerSecond) };
}

/** Keeps two significant digits, so that small changes do not rewrite the status. */
function rounded(value: number): number {
  return Number(value.toPrecision(2));
}

/** The limit of `status.resharding.waitingFor` in the CRD. */
const waitingForMaxLength = 1024;

export function reshardingStatus(
  { status }: ShortLinkCluster,
  listing: ShardListing | undefined,
): Pick<ShortLinkClusterStatus, 'resharding'> {
  const lastEventID = Math.max(status?.resharding?.lastEventID ?? 0, listing?.events.at(-1)?.id ?? 0);
  const { description, isAutomatic = false, phase, percent, waitingFor } = listing?.resharding ?? {};
  if (description === undefined) return lastEventID === 0 ? {} : { resharding: { lastEventID } };
  const progress = phase === undefined || percent === undefined ? {} : { phase, percent };
  const waiting = waitingFor === undefined ? {} : { waitingFor: waitingFor.slice(0, waitingForMaxLength) };
  return { resharding: { operation: description, automatic: isAutomatic, ...progress, ...waiting, lastEventID } };
}

/** Returns the events that the status does not yet record as published. */
export function newReshardingEvents(cluster: ShortLinkCluster, listing: ShardListing | undefined) {
  const published = cluster.status?.resharding?.lastEventID ?? 0;
  return (listing?.events ?? [])
    .filter(({ id }) => id > published)
    .map(({ kind, message }) => {
      const { type, reason } = reshardingEventTable[kind];
      return { regarding: cluster, type, reason, action: 'Reshard', note: message };
    });
}
