// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/admin/metric-table.ts';
import { backupMetrics } from './backup-metrics.ts';
import { byteSizes, counts, secondsFine } from './buckets.ts';
import { cacheMetrics } from './cache-metrics.ts';
import { chunkReadMetrics } from './chunk-read-metrics.ts';
import { clickMetrics } from './click-metrics.ts';
import { countMetrics } from './count-metrics.ts';
import { healthMetrics } from './health-metrics.ts';
import { overloadMetrics } from './overload-metrics.ts';
import { requestMetrics } from './request-metrics.ts';
import { ringMetrics } from './ring-metrics.ts';
import { roomMetrics } from './room-metrics.ts';
import { searchMetrics } from './search-metrics.ts';
import { shardMetrics } from './shard-metrics.ts';
import { webhookMetrics } from './webhook-metrics.ts';

const threads = ['main', 'engine', 'redirect', 'live', 'cache', 'chunk', 'cold', 'search', 'clicks'] as const;
const chunkEvents = [
  'digested',
  'exported',
  'exportLost',
  'readBack',
  'corrupt',
  'fetched',
  'merged',
  'mergeVerified',
  'mergeAbandoned',
  'collected',
  'orphanDeleted',
  'repaired',
  'diskFull',
  'dropped',
  'manifestPublished',
  'checkpointTaken',
  'garbageDeleted',
] as const;

/**
 * All node metrics. The reference page is generated from this table, and dashboards and alerts are checked against it.
 */
export const nodeMetrics = {
  shortlink_node_info: {
    type: 'gauge',
    merge: 'max',
    help: 'Always 1 while the process is running.',
  },
  shortlink_node_build_info: {
    type: 'gauge',
    merge: 'max',
    labels: { version: 'fixed' },
    help: 'Always 1. The label is the program version, which includes the commit for unreleased builds.',
  },
  shortlink_node_tls_certificate_start_timestamp_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Start of the validity period of this node’s peer certificate, in Unix seconds. Absent without mutual TLS.',
  },
  shortlink_node_tls_certificate_expiry_timestamp_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Expiry time of this node’s peer certificate, in Unix seconds. Absent without mutual TLS.',
  },
  shortlink_node_api_certificate_expiry_timestamp_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Expiry of the certificate in tls.api.certFile, as a Unix timestamp. Absent if that option is not set.',
  },
  shortlink_node_ready: {
    type: 'gauge',
    merge: 'max',
    help: '1 while the node can serve redirects.',
  },
  shortlink_node_state_hash_mismatches_total: {
    type: 'counter',
    help: 'State hash mismatches between a replica on this node and its leader.',
  },
  shortlink_node_hot_keys: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Links and keys in the shard’s hot tier (generations not yet retired). Reported only with an object store.',
  },
  shortlink_node_hot_bytes: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Approximate size of the shard’s hot tier (generations not yet retired). Reported only with an object store.',
  },
  shortlink_node_generations_waiting: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Sealed generations of the shard that are not yet retired. Grows while the object store is unreachable.',
  },
  shortlink_node_chunks: {
    type: 'gauge',
    merge: 'max',
    labels: { state: ['sealed', 'exported', 'placed', 'retired', 'garbage'] },
    help: 'This node’s view of all shards, by state: generations not yet retired, chunks in use (retired) and objects awaiting deletion (garbage).',
  },
  shortlink_node_chunks_held: {
    type: 'gauge',
    merge: 'max',
    help: 'Chunks for which this node has reported a local copy.',
  },
  shortlink_node_chunks_under_replicated: {
    type: 'gauge',
    merge: 'max',
    help: 'Chunks with fewer reachable copies than chunks.redundancy requires. They remain in the object store.',
  },
  shortlink_node_chunks_moving: {
    type: 'gauge',
    merge: 'max',
    help: 'Chunk copies missing from the nodes they are assigned to.',
  },
  shortlink_node_chunk_candidates: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Maximum number of chunks that one key lookup may read. Merges keep it at or below chunks.maxCandidates.',
  },
  shortlink_node_chunk_rewrites: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Write amplification of merges: an upper bound on the average number of times the shard’s chunk data has been rewritten.',
  },
  shortlink_node_chunk_garbage_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Size of unused objects awaiting deletion across all shards, as seen by this node.',
  },
  shortlink_node_chunk_garbage_overdue_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'How long the oldest unused object has awaited deletion beyond chunks.gcMinAgeMs and the retention window, as observed by this process; 0 if none is overdue.',
  },
  shortlink_node_chunk_scrub_objects: {
    type: 'gauge',
    merge: 'max',
    labels: { result: ['right', 'repaired', 'missing', 'corrupt', 'extra', 'unreadable'] },
    help: 'Objects by result of the last scrub on this node. Absent until a scrub has run.',
  },
  shortlink_node_chunk_scrub_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Completion time of the last scrub on this node, in Unix seconds; 0 if none has run since the process started.',
  },
  shortlink_node_chunk_events_total: {
    type: 'counter',
    labels: { event: chunkEvents },
    help: 'Completed chunk operations on this node. corrupt counts objects and copies that failed verification.',
  },
  shortlink_node_chunk_bytes_total: {
    type: 'counter',
    labels: { event: chunkEvents },
    help: 'Bytes processed by chunk operations.',
  },
  shortlink_node_chunk_failures_total: {
    type: 'counter',
    help: 'Failed chunk operations. They are retried automatically.',
  },
  shortlink_node_checkpoint_age_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Age of the newest checkpoint of a shard, reported by its leader. Later writes would be lost if all nodes were lost. +Inf until the leader has read or written a checkpoint.',
  },
  shortlink_node_dead_messages_age_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Age of the shard’s oldest chunk with deleted messages awaiting erasure, reported by the leader; 0 if none was found. Should stay below streams.eraseWithinMs.',
  },
  shortlink_node_superseded: {
    type: 'gauge',
    merge: 'max',
    help: '1 once another cluster has been rebuilt from this cluster’s object store. This cluster keeps redirecting, but rejects writes and stops uploading.',
  },
  shortlink_node_chunk_missing_total: {
    type: 'counter',
    help: 'Reads of referenced chunks that are missing from the object store.',
  },
  ...chunkReadMetrics,
  shortlink_node_chunk_cache_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Size of the disk cache for chunks with no local copy; see chunks.diskCacheBytes.',
  },
  shortlink_node_chunk_cache_off: {
    type: 'gauge',
    merge: 'max',
    help: '1 while the chunk disk cache is disabled because the disk is nearly full or failing. The node retries every ten minutes.',
  },
  shortlink_node_chunk_cache_damaged_total: {
    type: 'counter',
    help: 'Corrupt ranges found in the chunk disk cache and read again from another source.',
  },
  shortlink_node_raft_leader: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: '1 while this node leads the shard. Shard 0 is the meta group. Absent for readers.',
  },
  shortlink_node_raft_term: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Raft term of the shard.',
  },
  shortlink_node_raft_commit_index: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Highest log index that is known to be committed.',
  },
  shortlink_node_raft_apply_lag_entries: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Committed entries that are not applied yet.',
  },
  shortlink_node_raft_voters: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Voters of the shard, reported by its leader.',
  },
  shortlink_node_raft_voters_connected: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Voters that the shard’s leader can reach, including itself. Writes require a majority of voters.',
  },
  shortlink_node_raft_messages_total: {
    type: 'counter',
    labels: { direction: ['sent', 'received', 'dropped'] },
    help: 'Raft messages to and from other nodes.',
  },
  shortlink_node_raft_snapshots_total: {
    type: 'counter',
    labels: { direction: ['sent', 'received'], result: ['ok', 'failed'] },
    help: 'Snapshots to and from other nodes.',
  },
  shortlink_node_raft_snapshot_received_bytes_total: {
    type: 'counter',
    help: 'Bytes in fully received snapshots.',
  },

  shortlink_node_disk_free_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Disk space available to the process on the file system that contains data.dir.',
  },
  shortlink_node_disk_size_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Size of the file system that contains data.dir.',
  },
  shortlink_node_clock_offset_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Largest clock offset between this node and any recently seen peer, including network delay.',
  },
  shortlink_node_turn_seconds: {
    type: 'histogram',
    buckets: secondsFine,
    help: 'Duration of one engine loop iteration (turn), from stepping the Raft groups to sending responses.',
  },
  shortlink_node_fsync_seconds: {
    type: 'histogram',
    buckets: secondsFine,
    help: 'Duration of the synchronous write (fsync) of a turn.',
  },
  shortlink_node_turn_entries: {
    type: 'histogram',
    buckets: counts,
    help: 'Log entries per fsync, across all Raft groups.',
  },
  shortlink_node_turn_bytes: {
    type: 'histogram',
    buckets: byteSizes,
    help: 'Log bytes per fsync, across all Raft groups.',
  },
  shortlink_node_proposal_mutations: {
    type: 'histogram',
    buckets: counts,
    help: 'Mutations per proposal. Each link in a batch counts as one.',
  },
  shortlink_node_proposals_total: {
    type: 'counter',
    labels: { result: ['committed', 'unavailable', 'overloaded', 'timeout', 'refused'] },
    help: 'Writes that this node handled as leader, by result.',
  },
  shortlink_node_read_lease: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: '1 while this node holds a read lease for the shard and can serve its redirects from memory.',
  },
  shortlink_node_read_indexes_total: {
    type: 'counter',
    labels: { result: ['ok', 'failed'] },
    help: 'Confirmations for linearizable reads (Raft ReadIndex), by result.',
  },
  shortlink_node_forwards_total: {
    type: 'counter',
    labels: { result: ['ok', 'unavailable', 'overloaded', 'timeout', 'refused'] },
    help: 'Requests that were forwarded to another node, by result.',
  },
  shortlink_node_queue_length: {
    type: 'gauge',
    merge: 'sum',
    labels: { queue: ['proposals', 'reads', 'forwards'] },
    help: 'Requests queued on this node.',
  },
  shortlink_node_peer_connected: {
    type: 'gauge',
    merge: 'max',
    labels: { node: 'node' },
    help: '1 while this node is connected to the peer.',
  },
  shortlink_node_peer_connections_dropped_total: {
    type: 'counter',
    help: 'Peer connections dropped because the connection limit was reached.',
  },
  shortlink_node_peer_streams_refused_total: {
    type: 'counter',
    help: 'Peer streams rejected, for example because the peer belongs to another cluster. See the log for the reason.',
  },
  ...ringMetrics,
  ...shardMetrics,
  shortlink_node_replica_healthy: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: '0 once this replica’s state hash has diverged from its leader’s.',
  },

  ...backupMetrics,
  ...healthMetrics,
  ...requestMetrics,
  ...overloadMetrics,
  ...searchMetrics,
  ...countMetrics,
  ...cacheMetrics,
  ...clickMetrics,
  ...roomMetrics,
  ...webhookMetrics,

  shortlink_node_event_loop_delay_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { thread: threads, quantile: ['0.5', '0.99', '1'] },
    help: 'Event loop delay since the previous measurement.',
  },
  shortlink_node_heap_bytes: {
    type: 'gauge',
    merge: 'sum',
    labels: { thread: threads },
    help: 'JavaScript heap memory.',
  },
} as const satisfies MetricTable;

export type NodeMetrics = typeof nodeMetrics;
export type ThreadName = (typeof threads)[number];
