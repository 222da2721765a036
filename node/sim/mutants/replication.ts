// SPDX-License-Identifier: Apache-2.0
// Mutants of Raft log replication, modelled on bugs in other systems.
import type { Mutant } from '../run/mutant.ts';
import { busyShard } from './base/profiles.ts';

export const replicationMutants: readonly Mutant[] = [
  {
    name: 'commits without a majority',
    knownFrom: 'openraft #1802: the acknowledgements were sorted wrongly, so an entry was committed without a majority',
    breaks: 'state machine safety',
    source: [
      {
        file: 'core/raft/quorum/majority.ts',
        from: 'indexes[count - (Math.floor(count / 2) + 1)]',
        to: 'indexes[count - Math.floor(count / 2)]',
      },
    ],
    mutation: {},
  },
  {
    name: 'a deposed leader appends once more',
    knownFrom: 'Zeebe, camunda #5360: an old leader wrote an entry with the term of the new leader',
    breaks: 'log matching',
    source: [
      {
        file: 'core/raft/roles/roles.ts',
        from: '  reset(raft, term);\n  raft.lead = lead;',
        to: `  const isDeposed = raft.role === 'leader' && term > raft.term;
  reset(raft, term);
  if (isDeposed) raft.log.append([{ ...emptyEntry, term, index: raft.log.lastIndex() + 1, data: new Uint8Array(1) }]);
  raft.lead = lead;`,
      },
    ],
    mutation: { profile: busyShard(['disconnect', 'transfer leadership'], { thinkMs: 300 }) },
  },
  {
    name: 'a heartbeat commits entries that a follower may not have',
    knownFrom: 'etcd #3519, CockroachDB #25173: followers exited because the commit index was beyond their logs',
    breaks: 'no defects',
    source: [
      {
        file: 'core/raft/replication/replicate.ts',
        from: 'Math.min(progress.match, raft.log.committed)',
        to: 'raft.log.committed',
      },
    ],
    mutation: {},
  },
  {
    name: 'a snapshot lacks the configuration',
    knownFrom: 'async-raft #133, SwarmKit #238: after a snapshot, a replica did not know the voters',
    breaks: 'configuration',
    source: [
      {
        file: 'engine/machines/shard-machine.ts',
        from: "    batch.put('state', shardStateKey(this.#options.scope), encodeShardState(this.#state));",
        to: "    const confState = { ...this.#state.confState, voters: [] };\n    batch.put('state', shardStateKey(this.#options.scope), encodeShardState({ ...this.#state, confState }));",
      },
    ],
    mutation: {},
  },
];
