// SPDX-License-Identifier: Apache-2.0
import type { Logger } from 'pino';
import type { ReadTier } from '../../engine/cold/read/chunk-library.ts';
import type { DiskCacheObserver } from '../../engine/cold/read/disk-cache.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

export interface ColdMeters {
  readonly onRead: (tier: ReadTier, bytes: number) => void;
  readonly onMissing: (message: string) => void;
  readonly onCorruptCopy: (name: string, isLocal: boolean) => void;
  readonly onCorruptObject: (name: string) => void;
  readonly diskCache: DiskCacheObserver;
}

/** Turns chunk read events into metrics and log lines. */
export function meteredReads(metrics: MetricsSink, logger: Logger): ColdMeters {
  const corrupt = (name: string, message: string): void => {
    metrics.add('shortlink_node_chunk_events_total', 1, { event: 'corrupt' });
    logger.error({ object: name }, message);
  };
  return {
    onRead: (tier, bytes) => {
      metrics.add('shortlink_node_chunk_reads_total', 1, { tier });
      metrics.add('shortlink_node_chunk_read_bytes_total', bytes, { tier });
    },
    onCorruptCopy: (name, isLocal) =>
      corrupt(
        name,
        isLocal
          ? 'a local chunk copy is corrupt; fetching it again from the object store'
          : 'corrupt chunk detected on another node; reading from the object store',
      ),
    onCorruptObject: (name) => corrupt(name, 'corrupt chunk detected in the object store'),
    onMissing: (message) => {
      metrics.add('shortlink_node_chunk_missing_total', 1);
      logger.error({}, `${message}, but the shard still references it`);
    },
    diskCache: meteredDiskCache(metrics, logger),
  };
}

function meteredDiskCache(metrics: MetricsSink, logger: Logger): DiskCacheObserver {
  metrics.set('shortlink_node_chunk_cache_bytes', 0);
  metrics.set('shortlink_node_chunk_cache_off', 0);
  return {
    onSize: (bytes) => metrics.set('shortlink_node_chunk_cache_bytes', bytes),
    switchedOff: (problem) => {
      metrics.set('shortlink_node_chunk_cache_off', problem === undefined ? 0 : 1);
      if (problem === undefined) return;
      logger.warn({ problem }, 'the disk is full or failing; disabling the chunk disk cache for ten minutes');
    },
    damaged: () => metrics.add('shortlink_node_chunk_cache_damaged_total', 1),
  };
}
