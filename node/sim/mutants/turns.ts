// SPDX-License-Identifier: Apache-2.0
// Mutants of a node's main loop (the turn). For example, they respond before the fsync or without a quorum.
import type { Entry } from '../../src/core/raft/model/types.ts';
import type { Command } from '../../src/core/statemachine/commands/table.ts';
import { decodeEntry } from '../../src/core/statemachine/entry-codec.ts';
import type { CommandResult } from '../../src/core/statemachine/results/command-result.ts';
import type { TurnWork } from '../../src/engine/host/turn-work.ts';
import { turn } from '../../src/engine/host/turn.ts';
import type { Turn } from '../../src/engine/host/turn.ts';
import type { Mutant } from '../run/mutant.ts';
import { busyShard } from './base/profiles.ts';

/** Sends votes and acknowledgements before the underlying state is durable. This violates H-I1. */
const respondBeforePersist: Turn = async (phases) => {
  const { work } = phases.step();
  void phases.sendEarly(work);
  pushResponses(work);
  phases.sendDurable(work);
  work.durable.length = 0;
  phases.persist(work);
  phases.apply(work);
  phases.respond(work);
};

function pushResponses(work: TurnWork): void {
  for (const { replica, message } of work.appends) {
    for (const response of message.responses ?? []) {
      if (response.to !== replica.key.replicaId) work.durable.push({ replica, message: response });
    }
  }
}

/**
 * Acknowledges creates and puts as soon as they are in the leader's own log, without a quorum. The responses are wrong
 * if the entry is lost.
 */
const respondBeforeCommit: Turn = async (phases) => {
  await turn({
    step: () => phases.step(),
    sendEarly: (work) => phases.sendEarly(work),
    persist: (work) => {
      phases.persist(work);
      for (const { replica, message } of work.appends) {
        if (!replica.isLeader || replica.isMeta) continue;
        for (const entry of message.entries) {
          const results = likelyResults(entry);
          if (results !== undefined) replica.proposals.settle(entry, results, replica.machine, replica.leases);
        }
      }
    },
    sendDurable: (work) => phases.sendDurable(work),
    flush: () => phases.flush(),
    apply: (work) => phases.apply(work),
    respond: (work) => phases.respond(work),
  });
};

/** Returns an entry's results if they can be predicted before the entry is applied. */
function likelyResults(entry: Entry): CommandResult[] | undefined {
  if (entry.type !== 'normal' || entry.data.length === 0) return undefined;
  const results = decodeEntry(entry.data).commands.map(likelyResult);
  return results.every((result) => result !== undefined) ? results : undefined;
}

function likelyResult(command: Command): CommandResult | undefined {
  if (command.type === 'kvPut' && command.ifRevision === undefined) return { kind: 'kv', revision: 1, existed: true };
  if (command.type !== 'createLink' || !command.generated || command.code === undefined) return undefined;
  const { code, url, creatorId, expiresAtMs } = command;
  const times = { createdAtMs: 1, updatedAtMs: 1, expiresAtMs };
  return { kind: 'link', link: { code, url, creatorId, ...times, disabled: false, createRevision: 1, revision: 1 } };
}

export const turnMutants: readonly Mutant[] = [
  {
    name: 'responds before it persists',
    knownFrom: 'etcd #14370: a node responded before its own fsync',
    breaks: 'durable log',
    alsoAccepts: ['durable term', 'durable vote', 'one vote per term'],
    mutation: { turn: respondBeforePersist, profile: busyShard(['crash in a turn'], { faultEveryUs: 700_000 }) },
  },
  {
    name: 'store that ignores sync',
    knownFrom: 'NATS JetStream #7564: writes were acknowledged before they were synced to disk',
    breaks: 'durable term',
    alsoAccepts: ['durable log', 'durable vote'],
    mutation: { honoursSync: false },
  },
  {
    name: 'responds before commit',
    knownFrom: 'openraft #1802: an entry was committed without a quorum',
    breaks: 'durability',
    alsoAccepts: ['linearizability'],
    mutation: { turn: respondBeforeCommit, profile: busyShard(['disconnect', 'crash']) },
  },
];
