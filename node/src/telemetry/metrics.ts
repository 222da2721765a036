// SPDX-License-Identifier: Apache-2.0
import type { MetricTable } from '@shortlink/common/metric-table.ts';
import { byteSizes, counts, secondsFine } from './buckets.ts';
import { requestMetrics } from './request-metrics.ts';
import { searchMetrics } from './search-metrics.ts';

const threads = ['main', 'engine', 'redirect', 'live', 'chunk', 'cold', 'search'] as const;
const tiers = ['local', 'cache', 'holder', 'store'] as const;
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

/** Every metric of a node. The reference page is made from this table; dashboards and alerts are checked against it. */
export const nodeMetrics = {
  shortlink_node_info: {
    type: 'gauge',
    merge: 'max',
    help: '1 while the process runs.',
  },
  shortlink_node_build_info: {
    type: 'gauge',
    merge: 'max',
    labels: { version: 'fixed' },
    help: '1; the label is the version of the program, which names the commit of a build that is no release.',
  },
  shortlink_node_tls_certificate_start_timestamp_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Start of validity of this node’s certificate for other nodes, in seconds since 1970. Absent without mutual TLS.',
  },
  shortlink_node_tls_certificate_expiry_timestamp_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'End of validity of this node’s certificate for other nodes, in seconds since 1970. Absent without mutual TLS.',
  },
  shortlink_node_api_certificate_expiry_timestamp_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Expiry of the certificate in tls.api.certFile, as a Unix timestamp. Absent if that option is not set.',
  },
  shortlink_node_ready: {
    type: 'gauge',
    merge: 'max',
    help: '1 while the node can answer redirects.',
  },

  shortlink_node_writable: {
    type: 'gauge',
    merge: 'max',
    help: '1 while every shard has a leader that this node can reach.',
  },
  shortlink_node_state_hash_mismatches_total: {
    type: 'counter',
    help: 'How often the state hash of a replica on this node differed from its leader’s.',
  },
  shortlink_node_hot_keys: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Links and keys of the shard in generations that are not retired yet, whose rows are on the nodes. Only with an object store.',
  },
  shortlink_node_hot_bytes: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Approximate size of the shard’s rows in generations that are not retired yet. Only with an object store.',
  },
  shortlink_node_generations_waiting: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Generations of the shard that are sealed and not retired yet. Their number grows while the object store cannot be reached.',
  },
  shortlink_node_chunks: {
    type: 'gauge',
    merge: 'max',
    labels: { state: ['sealed', 'exported', 'placed', 'retired', 'garbage'] },
    help: 'Generations that are not retired yet, chunks in use (retired), and objects that wait to be deleted (garbage), of all shards, as this node knows them.',
  },
  shortlink_node_chunks_held: {
    type: 'gauge',
    merge: 'max',
    help: 'Chunks of which this node has reported a copy on its disk.',
  },
  shortlink_node_chunks_under_replicated: {
    type: 'gauge',
    merge: 'max',
    help: 'Chunks with fewer copies on nodes than chunks.redundancy asks for. They are still in the object store.',
  },
  shortlink_node_chunks_moving: {
    type: 'gauge',
    merge: 'max',
    help: 'Copies of chunks that are missing on the nodes that should have them.',
  },
  shortlink_node_chunk_candidates: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Most chunks that a lookup of one key may have to read. Merges keep it at or below chunks.maxCandidates.',
  },
  shortlink_node_chunk_rewrites: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Write amplification of merges: how often the bytes of the shard’s chunks were rewritten on average. This is an upper bound.',
  },
  shortlink_node_chunk_garbage_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Size of objects that are no longer in use and wait to be deleted, of all shards, as this node knows them.',
  },
  shortlink_node_chunk_garbage_overdue_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Time beyond chunks.gcMinAgeMs for which this process has seen the oldest object that waits to be deleted; 0: none is overdue.',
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
    help: 'End of the last scrub on this node, in seconds since 1970; 0: none has run since the process started.',
  },
  shortlink_node_chunk_events_total: {
    type: 'counter',
    labels: { event: chunkEvents },
    help: 'Finished steps of work on chunks on this node. corrupt: an object or a copy did not have the content that was written.',
  },
  shortlink_node_chunk_bytes_total: {
    type: 'counter',
    labels: { event: chunkEvents },
    help: 'Bytes of chunks that these steps have processed.',
  },
  shortlink_node_chunk_failures_total: {
    type: 'counter',
    help: 'Steps of work on chunks that failed. They are tried again.',
  },
  shortlink_node_checkpoint_age_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Age of the newest checkpoint of a shard, reported by its leader. Later writes would be lost if all nodes were lost.',
  },
  shortlink_node_dead_messages_age_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Age of the oldest chunk of a shard in which deleted messages wait for a merge, reported by its leader; 0: none were found. It should stay below streams.eraseWithinMs.',
  },
  shortlink_node_superseded: {
    type: 'gauge',
    merge: 'max',
    help: '1 once another cluster was rebuilt from the object store of this one. This cluster still serves, but uploads nothing more.',
  },
  shortlink_node_chunk_missing_total: {
    type: 'counter',
    help: 'Reads of chunks that are in use but missing in the object store.',
  },
  shortlink_node_chunk_reads_total: {
    type: 'counter',
    labels: { tier: tiers },
    help: 'Reads of parts of chunks by source: a copy on this disk (local), the cache on this disk (cache), a copy on another node (holder), the object store (store).',
  },
  shortlink_node_chunk_read_bytes_total: {
    type: 'counter',
    labels: { tier: tiers },
    help: 'Bytes of chunks that were read, by source as in shortlink_node_chunk_reads_total.',
  },
  shortlink_node_chunk_cache_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Size of the disk cache for chunks of which this node keeps no copy; see chunks.diskCacheBytes.',
  },
  shortlink_node_chunk_cache_off: {
    type: 'gauge',
    merge: 'max',
    help: '1 while the disk cache for chunks is off because the disk is nearly full or fails. It is tried again every ten minutes.',
  },
  shortlink_node_chunk_cache_damaged_total: {
    type: 'counter',
    help: 'Parts of chunks that were damaged in the disk cache. They were read again from another source.',
  },
  shortlink_node_raft_leader: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: '1 while this node leads the shard (0: the meta group).',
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
    help: 'Voters of the shard that its leader reaches, itself included. Writes need more than half of the voters.',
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
    help: 'Bytes of snapshots that were received completely.',
  },

  shortlink_node_disk_free_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Free space for the process in the file system of data.dir.',
  },
  shortlink_node_disk_size_bytes: {
    type: 'gauge',
    merge: 'max',
    help: 'Size of the file system of data.dir.',
  },
  shortlink_node_clock_offset_seconds: {
    type: 'gauge',
    merge: 'max',
    help: 'Largest difference between the clock of this node and that of another one that it has heard recently. It includes the delay of the message.',
  },
  shortlink_node_turn_seconds: {
    type: 'histogram',
    buckets: secondsFine,
    help: 'Duration of a turn of the engine, from the step of all groups to the answers.',
  },
  shortlink_node_fsync_seconds: {
    type: 'histogram',
    buckets: secondsFine,
    help: 'Duration of the synchronous write (fsync) of a turn.',
  },
  shortlink_node_turn_entries: {
    type: 'histogram',
    buckets: counts,
    help: 'Log entries of a synchronous write, of all groups together.',
  },
  shortlink_node_turn_bytes: {
    type: 'histogram',
    buckets: byteSizes,
    help: 'Log bytes of a synchronous write, of all groups together.',
  },
  shortlink_node_proposal_mutations: {
    type: 'histogram',
    buckets: counts,
    help: 'Mutations in a proposal; each link of a batch counts as one.',
  },
  shortlink_node_proposals_total: {
    type: 'counter',
    labels: { result: ['committed', 'unavailable', 'overloaded', 'timeout', 'refused'] },
    help: 'Writes that this node handled as leader, by result.',
  },
  shortlink_node_no_room_total: {
    type: 'counter',
    labels: { event: ['stream', 'row'], tier: ['disk', 'hot'] },
    help: 'Writes that this node refused as leader because a disk or the hot tier is full: messages of streams first, links and keys last.',
  },
  shortlink_node_read_lease: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: 'Whether this node has a read lease for the shard: then it answers redirects from memory.',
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
    help: 'Requests that wait in the queues of this node.',
  },
  shortlink_node_peer_connected: {
    type: 'gauge',
    merge: 'max',
    labels: { node: 'node' },
    help: '1 while this node is connected to the other node.',
  },
  shortlink_node_peer_connections_dropped_total: {
    type: 'counter',
    help: 'Connections to the port for other nodes that were closed at once, because too many were open.',
  },
  shortlink_node_peer_streams_refused_total: {
    type: 'counter',
    help: 'Streams of other nodes that were refused, for example because they belong to another cluster. The log has the reasons.',
  },
  shortlink_node_ring_epoch: {
    type: 'gauge',
    merge: 'max',
    help: 'Newest epoch of the ring that this node knows.',
  },
  shortlink_node_level: {
    type: 'gauge',
    merge: 'max',
    help: 'Feature level of the cluster, as this node knows it.',
  },
  shortlink_node_level_possible: {
    type: 'gauge',
    merge: 'max',
    help: 'Highest feature level that all nodes support. Only the leader of the meta group reports it.',
  },
  shortlink_node_ring_nodes: {
    type: 'gauge',
    merge: 'max',
    labels: { state: ['ALIVE', 'SUSPECT', 'DOWN', 'OUT'] },
    help: 'Nodes of the cluster by state, as the leader of the meta group judges them. Only that leader reports it.',
  },
  shortlink_node_ring_braked: {
    type: 'gauge',
    merge: 'max',
    help: '1 while too many nodes are DOWN at once, so that no data is moved. Only the leader of the meta group reports it.',
  },
  shortlink_node_heartbeats_withheld: {
    type: 'gauge',
    merge: 'max',
    help: '1 while this node sends no heartbeats, because its disk or its engine hangs.',
  },
  shortlink_node_heartbeats_total: {
    type: 'counter',
    help: 'Heartbeats of this node to the meta group. It sends none while its disk or its engine hangs.',
  },
  shortlink_node_replica_healthy: {
    type: 'gauge',
    merge: 'max',
    labels: { shard: 'shard' },
    help: '0 after the state hash of the replica on this node differed from its leader’s.',
  },

  ...requestMetrics,
  ...searchMetrics,

  shortlink_node_event_loop_delay_seconds: {
    type: 'gauge',
    merge: 'max',
    labels: { thread: threads, quantile: ['0.5', '0.99', '1'] },
    help: 'Delay of the event loop since the previous measurement.',
  },
  shortlink_node_heap_bytes: {
    type: 'gauge',
    merge: 'sum',
    labels: { thread: threads },
    help: 'Memory of the JavaScript heaps.',
  },
} as const satisfies MetricTable;

export type NodeMetrics = typeof nodeMetrics;
export type ThreadName = (typeof threads)[number];
