// SPDX-License-Identifier: Apache-2.0

/**
 * The invariants of every simulated run. Checkers can report only these invariants. For each invariant, there must be a
 * mutant that violates it (`node/sim/mutants/all.test.ts`).
 */
export const invariants = {
  // Raft
  'election safety': 'a shard has at most one leader per term',
  'log matching': 'entries with the same index and term are identical on all replicas',
  'state machine safety': 'all replicas apply the same entry at an index',
  'one vote per term': 'a replica votes for one candidate in a term',
  'durable term': 'a replica that has announced a term retains it after a crash',
  'durable vote': 'a replica that has voted retains its vote after a crash',
  'durable log': 'a replica retains its acknowledged entries after a crash',
  configuration: 'once a replica has applied an entry, it knows the voters of its shard',
  // The replicated state
  'equal states': 'replicas that have applied the same index have the same state',
  'state hash': 'no replica finds that its state differs from its leader’s',
  revisions: 'each value of a key has exactly one revision',
  'one owner': 'the ranges of two open shards never overlap',
  // Clients
  linearizability: 'the history of each link and key is linearizable',
  durability: 'an acknowledged link that was never changed always redirects to the same URL',
  'unique codes': 'a code is assigned to only one link',
  batches: 'each link of a batch is created at most once, and every acknowledged link exists',
  'bounded staleness': 'a stale read reflects every write that is older than its reported age',
  acknowledgements: 'once a write with ack=all is acknowledged, a stale read on any replica returns that write',
  expiry: 'a link expires on time, within the allowed clock error',
  'expired links': 'an expired link keeps its changes, and redirects on every node once it is revived',
  deadlines: 'a running node responds to each request by its deadline',
  watches: 'at each bookmark, the state of a watcher equals the state of the shard at that index',
  rooms: 'a subscriber receives each publisher’s messages once and in order, or is interrupted',
  'link owners': 'after a transfer, the new owner appears in reads, in listings and in the watches of both owners',
  'blocked links': 'a blocked link neither redirects nor changes until it is unblocked',
  'stream numbers': 'a message number permanently identifies one message of a stream',
  'messages once': 'a message is stored in its stream only once, even if it was sent several times',
  'stream order': 'messages are stored in the order they were sent, and no response is older than an earlier one',
  'retained messages': 'a reader misses a message only if that message is deleted, trimmed or beyond a retention limit',
  'deleted messages': 'once a message is deleted, trimmed or beyond a retention limit, it is never read again',
  'stream conditions':
    'an append is rejected if and only if its expected message number is already in use or its writer was replaced',
  'clicks once': 'no query counts a visit twice, however folds overlap with it and with each other',
  'clicks kept': 'every query counts the visits that were committed before it began',
  'clicks reported': 'the click events of a link add up to its statistics',
  'counts once': 'no read of a series counts an addition twice',
  'counts converge': 'after faults heal, all nodes count every addition, unless a crash lost it before commit',
  'events once': 'a consumer of the audit log gets exactly one event for each change of a link, in order',
  'cached values': 'a cache never serves an overwritten, deleted or expired value',
  'cached increments': 'an increment in a cache takes effect at most once',
  responses: 'a client gets a response or a retryable error',
  liveness: 'after faults heal, the cluster accepts all requests and converges within a bounded time',
  'no defects': 'no process exits unexpectedly',
  // Chunks
  'rows survive': 'a chunk has all rows of its generation',
  'promised copies': 'rows leave the hot tier only after their chunk has the promised number of copies',
  'referenced objects exist': 'an object is in the store before a record refers to it',
  'referenced objects are retained': 'no object is deleted while a record refers to it',
  'one object per generation': 'each generation is stored in one object, and an abandoned object is never reused',
  'garbage grace period': 'an object is deleted only after it has been unreferenced for the grace period',
  'manifest first': 'an object is deleted only after a published manifest has stopped referring to it',
  erasure: 'a purged link and its history are eventually erased from all chunks',
  'hot state is bounded': 'the rows of retired generations are removed from disk',
  // Scrub, backup and restore
  scrub: 'a scrub finds each damaged copy, and repairs it if an intact copy exists',
  rebuild: 'if all disks are lost, the cluster can be rebuilt from the object store',
  'complete backups': 'every backup in the backup store has all of its objects',
  'one history': 'a cluster pauses its uploads if and only if the object store holds another history of it',
  'formation guard': 'no new cluster forms on an object store that holds the data of another cluster',
} as const;

export type Invariant = keyof typeof invariants;

/** Reasons why a run is inconclusive: the simulator itself failed, or the linearizability search hit its limit. */
export type NoVerdict = 'simulator' | 'linearizability undecided';
