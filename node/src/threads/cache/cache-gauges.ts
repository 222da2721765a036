// SPDX-License-Identifier: Apache-2.0
import type { CacheHost } from '../../services/data/caches/cache-host.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

const gauges = [
  ['shortlink_node_cache_bytes', 'bytes'],
  ['shortlink_node_cache_limit_bytes', 'maxBytes'],
  ['shortlink_node_cache_keys', 'size'],
] as const;

/**
 * Returns a function that publishes the metrics of this node's caches, and removes the gauges of caches that the node
 * no longer owns.
 */
export function cacheGauges(host: CacheHost, metrics: MetricsSink): () => void {
  let published: readonly string[] = [];
  return () => {
    for (const cache of published.filter((name) => !host.holdings.has(name)))
      for (const [name] of gauges) metrics.remove(name, { cache });
    published = [...host.holdings.keys()];
    for (const [cache, { store }] of host.holdings) {
      for (const [name, field] of gauges) metrics.set(name, store[field], { cache });
      for (const event of ['hit', 'miss', 'evicted', 'expired'] as const) {
        metrics.add('shortlink_node_cache_events_total', store.counts[event], { cache, event });
        store.counts[event] = 0;
      }
    }
  };
}
