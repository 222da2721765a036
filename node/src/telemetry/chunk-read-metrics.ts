// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';

const tiers = ['local', 'cache', 'holder', 'store'] as const;

/** Reads of chunks, and the memory of their filters and indexes. */
export const chunkReadMetrics = {
  shortlink_node_chunk_reads_total: {
    type: 'counter',
    labels: { tier: tiers },
    help: 'Chunk range reads by source: a local copy (local), the disk cache (cache), a copy on another node (holder) or the object store (store).',
  },
  shortlink_node_chunk_read_bytes_total: {
    type: 'counter',
    labels: { tier: tiers },
    help: 'Chunk bytes read, by source (see shortlink_node_chunk_reads_total).',
  },
  shortlink_node_chunk_synchronous_reads_total: {
    type: 'counter',
    help: 'Reads of a local chunk copy that a redirect or API thread made itself, which is the fastest path.',
  },
  shortlink_node_chunk_slow_reads_total: {
    type: 'counter',
    help: 'Reads of a local chunk copy that blocked a redirect or API thread for over 5 ms, excluding waits for a CPU. The thread then reads asynchronously for up to 30 seconds.',
  },
  shortlink_node_chunk_tail_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Memory of the cached chunk filters and indexes.',
  },
  shortlink_node_chunk_tail_limit_bytes: { type: 'gauge', merge: 'max', help: 'The value of chunks.tailCacheBytes.' },
  shortlink_node_chunk_tail_needed_bytes: {
    type: 'gauge',
    merge: 'max',
    labels: { part: ['index', 'pages', 'filter'] },
    help: 'Memory that the indexes and filters of the chunks in use would take if all were cached. Only the part index, which is the top level of each index with the chunk’s dictionaries, must fit in chunks.tailCacheBytes.',
  },
} as const satisfies MetricTable;
