// SPDX-License-Identifier: Apache-2.0
// Mutants of Raft elections, modelled on bugs in other systems.
import type { Mutant } from '../run/mutant.ts';
import { busyShard } from './base/profiles.ts';

export const electionMutants: readonly Mutant[] = [
  {
    name: 'a vote is not stored',
    knownFrom: 'Raft thesis, section 3.8: the vote must be durable before the response',
    breaks: 'durable vote',
    source: [
      {
        file: 'engine/storage/group-log.ts',
        from: 'encodeHardState(state));',
        to: 'encodeHardState({ ...state, vote: 0 }));',
      },
    ],
    mutation: {},
  },
  {
    name: 'a candidate does not store its own vote',
    likelySeed: 7,
    knownFrom: 'NebulaGraph #3415: after a crash, a candidate could take part in the same election again',
    breaks: 'durable term',
    source: [
      {
        file: 'engine/storage/group-log.ts',
        from: '    this.#hardState = state;\n',
        to: '    this.#hardState = state;\n    if (state.vote === this.#replica.replicaId) return;\n',
      },
    ],
    mutation: { profile: busyShard(['crash', 'crash in a turn'], { faultEveryUs: 700_000 }) },
  },
  {
    name: 'a replica votes for an outdated log',
    likelySeed: 3,
    knownFrom: 'Raft thesis, section 3.6.1: a candidate without all committed entries must not win',
    breaks: 'state machine safety',
    source: [
      {
        file: 'core/raft/log/log.ts',
        from: 'return term > lastTerm || (term === lastTerm && index >= this.lastIndex());',
        to: 'return term <= lastTerm || index > 0;',
      },
    ],
    mutation: {},
  },
  {
    name: 'one vote too few elects a leader',
    likelySeed: 6,
    knownFrom: 'xraft #27: a candidate counted more votes than it had received',
    breaks: 'election safety',
    source: [
      {
        file: 'core/raft/quorum/majority.ts',
        from: 'if (granted >= quorum) return',
        to: 'if (granted >= quorum - 1) return',
      },
    ],
    mutation: {},
  },
  {
    name: 'a replica votes twice in a term',
    likelySeed: 14,
    knownFrom: 'NebulaGraph #2405, CCF #8094: a replica forgot its vote, and two candidates won the same term',
    breaks: 'one vote per term',
    source: [
      {
        file: 'core/raft/roles/vote.ts',
        from: 'const free = raft.vote === noReplica && raft.lead',
        to: 'const free = raft.lead',
      },
    ],
    // Messages take so long that several replicas campaign at once.
    mutation: { profile: busyShard(['crash', 'slow link'], { delayUs: { least: 50_000, most: 400_000 } }) },
  },
];
