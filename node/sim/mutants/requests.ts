// SPDX-License-Identifier: Apache-2.0
// Mutants of quorum-confirmed reads and of client responses.
import type { Mutant } from '../run/mutant.ts';
import { busyShard, popularLinks } from './base/profiles.ts';

export const requestMutants: readonly Mutant[] = [
  {
    name: 'a new leader serves reads before its first commit',
    likelySeed: 13,
    knownFrom: 'etcd #7331: a new leader did not yet know what the previous leader had committed',
    breaks: 'linearizability',
    source: [
      {
        file: 'core/raft/replication/commit.ts',
        from: 'return raft.log.termOrZero(raft.log.committed) === raft.term;',
        to: 'return raft.term > 0;',
      },
    ],
    // Without leases, every redirect needs the leader's confirmation.
    mutation: { profile: popularLinks({ hasLeases: false, delayUs: { least: 20_000, most: 60_000 } }) },
  },
  {
    name: 'a leader serves reads until it steps down',
    knownFrom:
      'TiKV #964, SOFAJRaft #34: a new leader may be elected before the old leader detects that it lost its quorum',
    breaks: 'linearizability',
    likelySeed: 38,
    source: [{ file: 'engine/host/replica.ts', from: 'vouchedReads: true,', to: "readOnlyOption: 'leaseBased'," }],
    mutation: { profile: popularLinks({ hasLeases: false }) },
  },
  {
    name: 'the ids of forwarded requests start at 1 after each restart',
    knownFrom: 'invariant H-I16: in release 0.1, a reply from before a restart could complete a new request',
    breaks: 'linearizability',
    source: [
      { file: 'engine/host/forwarder.ts', from: 'random.int(2 ** 26) * 2 ** 26 + random.int(2 ** 26)', to: '1' },
    ],
    mutation: { profile: popularLinks({ founders: 5, faults: ['quick restarts'] }) },
  },
  {
    name: 'state hashes from different log indexes are compared',
    knownFrom:
      'invariant H-I8: a replica is taken out of service only if its state differs from the state of the leader',
    breaks: 'state hash',
    source: [
      {
        file: 'engine/machines/shard-housekeeping.ts',
        from: "commands.push({ type: 'stateHashCheck', ...mark });",
        to: "commands.push({ type: 'stateHashCheck', ...mark, hash: state.stateHash });",
      },
    ],
    mutation: {},
  },
  {
    name: 'a read without a leader waits forever',
    knownFrom: 'invariant H-I9: a request to a running node completes by its deadline',
    breaks: 'deadlines',
    likelySeed: 15,
    source: [
      {
        file: 'engine/host/read-tracker.ts',
        from: 'if (read.deadlineMs > nowMs) return true;',
        to: 'if (read.deadlineMs > 0) return true;',
      },
    ],
    mutation: { profile: busyShard(['isolate']) },
  },
  {
    name: 'a leader change is reported as a client error',
    likelySeed: 3,
    knownFrom: 'invariant H-I9: a transient failure is reported as retryable',
    breaks: 'responses',
    source: [
      {
        file: 'engine/host/proposal-queue.ts',
        from: "request.respond('unavailable', errorPayload('the leader changed before the write was committed'));",
        to: "request.respond('refused', errorPayload('the leader changed before the write was committed'));",
      },
    ],
    mutation: { profile: busyShard(['disconnect'], { faultEveryUs: 700_000 }) },
  },
  {
    name: 'a write is applied again when it is repeated',
    knownFrom: 'invariant S-I5: a repeated request gets the original response and has no second effect',
    breaks: 'linearizability',
    alsoAccepts: ['revisions'],
    source: [
      {
        file: 'core/statemachine/apply.ts',
        from: 'if (remembered !== undefined) return remembered;',
        to: "if (remembered !== undefined && command.type !== 'kvPut') return remembered;",
      },
    ],
    mutation: { profile: busyShard(['disconnect', 'crash']) },
  },
  {
    name: 'a batch ignores the idempotency keys of its links',
    knownFrom: 'invariant S-I5: a retry returns the original result and has no effect',
    breaks: 'batches',
    source: [
      {
        file: 'core/links/commands/create-links.ts',
        from: 'const dedup = linkDedups?.[row];',
        to: 'const dedup = undefined;',
      },
    ],
    mutation: { profile: busyShard([]) },
  },
  {
    name: 'a key reports the shard revision instead of its own revision',
    knownFrom: 'the API: a key reports the revision of its own last change, separately from the shard revision',
    breaks: 'revisions',
    source: [
      {
        file: 'core/statemachine/reads/kv-reads.ts',
        from: "{ kind: 'kv', row: readKey(tiers, operation.key),",
        to: "{ kind: 'kv', row: ((row) => row && { ...row, revision: state.revision })(readKey(tiers, operation.key)),",
      },
    ],
    mutation: { profile: busyShard([]) },
  },
];
