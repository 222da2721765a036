// SPDX-License-Identifier: Apache-2.0

import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { LogIndex, Message } from '../model/types.ts';
import { Cluster } from './cluster.ts';
import type { ClusterOptions } from './cluster.ts';
import { runRandomSchedule } from './schedule.ts';

/** A deliberate fault, and a schedule in which the fault violates a safety property. */
export interface Mutant {
  readonly name: string;
  /** The violation that the checker must report. */
  readonly violates: RegExp;
  readonly voters: number;
  /**
   * Returns the options that inject the fault. `cluster` is a getter, because the cluster is created from these
   * options.
   */
  readonly options: (cluster: () => Cluster) => Partial<ClusterOptions>;
  readonly run: (cluster: Cluster) => void;
}

const everySeed = Array.from({ length: 40 }, (_, at) => at + 1);

/** Runs the schedule of a mutant once, with or without the fault, and returns the violations. */
export function runMutant(mutant: Mutant, fault: 'with fault' | 'without fault', seed = 1): readonly string[] {
  const voters = Array.from({ length: mutant.voters }, (_, at) => at + 1);
  const options = fault === 'with fault' ? mutant.options(() => cluster) : {};
  const cluster: Cluster = new Cluster({ seed, voters, ...options });
  mutant.run(cluster);
  return cluster.violations;
}

/** Returns the message to deliver, or undefined if it is lost. */
type Route = (message: Message) => Message | undefined;

/** Completes the pending disk work and delivers the messages that `route` does not drop. */
function settle(cluster: Cluster, route: Route): void {
  for (let round = 0; round < 20; round++) {
    for (const node of cluster.nodes) {
      while (node.appends.length > 0) node.completeAppend();
      while (node.applies.length > 0) node.completeApply();
    }
    for (const message of cluster.inFlight.splice(0)) {
      const routed = route(message);
      if (routed !== undefined) cluster.node(routed.to).input((raw) => raw.step(routed));
    }
  }
}

const everywhere: Route = (message) => message;

function among(...ids: readonly ReplicaId[]): Route {
  return (message) => (ids.includes(message.from) && ids.includes(message.to) ? message : undefined);
}

function votesAmong(...ids: readonly ReplicaId[]): Route {
  return (message) => (message.type.startsWith('MsgVote') ? among(...ids)(message) : undefined);
}

function elect(cluster: Cluster, id: ReplicaId, route: Route): void {
  cluster.node(id).input((raw) => raw.campaign());
  settle(cluster, route);
}

/** Returns the highest index of the leader's log that a majority has stored, regardless of the entry's term. */
function heldByMajority(cluster: Cluster, leader: ReplicaId): LogIndex {
  const log = cluster.node(leader).disk.mirror;
  for (let index = log.lastIndex(); index > log.baseIndex; index--) {
    const chain = log.chainAt(index) ?? 0;
    const holders = cluster.nodes.filter(
      ({ disk }) => index <= disk.mirror.lastIndex() && disk.mirror.holds(index, chain),
    );
    if (holders.length * 2 > cluster.nodes.length) return index;
  }
  return 0;
}

/** Reproduces figure 3.7 of the Raft thesis. */
function figure37(cluster: Cluster): void {
  // (a) Replica 1 leads term 2; only replica 2 receives its entry.
  elect(cluster, 1, votesAmong(1, 2, 3, 4, 5));
  cluster.tick(cluster.node(1));
  settle(cluster, among(1, 2));
  cluster.node(1).crash(0);
  // (b) Replica 5 leads term 3 and does not replicate its entry.
  elect(cluster, 5, votesAmong(3, 4, 5));
  cluster.node(5).crash(0);
  // (c) Replica 1 leads term 4 and replicates the entry of term 2 to replica 3, but replicates no entry of term 4.
  cluster.node(1).start();
  const withoutOwnEntries: Route = (message) => {
    const entries = message.entries.filter((entry) => entry.term < message.term);
    return among(1, 2, 3)({ ...message, entries });
  };
  while (!cluster.node(1).leads) elect(cluster, 1, withoutOwnEntries);
  for (let tick = 0; tick < 4; tick++) {
    cluster.tick(cluster.node(1));
    settle(cluster, withoutOwnEntries);
  }
  cluster.node(1).crash(0);
  // (d) Replica 5 is elected again, because the voters' logs are less up to date than its own. It then overwrites the
  // entry of term 2.
  cluster.node(5).start();
  while (!cluster.node(5).leads && cluster.violations.length === 0) elect(cluster, 5, among(2, 3, 4, 5));
  settle(cluster, among(2, 3, 4, 5));
}

/** Two candidates request a vote from the same voter in the same term. The voter crashes between the requests. */
function voteAgainAfterCrash(cluster: Cluster): void {
  elect(cluster, 1, votesAmong(1, 3));
  cluster.node(3).crash(0);
  cluster.node(3).start();
  elect(cluster, 2, votesAmong(2, 3));
}

/**
 * Replica 2 requests votes for term 3 while its last entry is not yet durable. It crashes, loses that entry, and
 * campaigns again in the same term. The vote that was granted to the first request then arrives.
 */
function campaignTwiceInOneTerm(cluster: Cluster): void {
  elect(cluster, 1, everywhere);
  cluster.propose(cluster.node(1));
  const append = cluster.inFlight.find(({ type, to }) => type === 'MsgApp' && to === 2);
  settle(cluster, among(1, 3));
  const candidate = cluster.node(2);
  if (append !== undefined) candidate.input((raw) => raw.step(append));
  candidate.input((raw) => raw.campaign());
  for (const message of cluster.inFlight.splice(0))
    if (message.to === 3) cluster.node(3).input((raw) => raw.step(message));
  while (cluster.node(3).appends.length > 0) cluster.node(3).completeAppend();
  const late = cluster.inFlight.splice(0).filter(({ type, to }) => type === 'MsgVoteResp' && to === 2);
  candidate.crash(0);
  candidate.start();
  elect(cluster, 2, among(2));
  for (const message of late) candidate.input((raw) => raw.step(message));
}

/**
 * Delays the heartbeat responses that would confirm the first read. The old leader receives them only after a new
 * leader has been elected, while a second read is pending.
 */
function lateHeartbeatResponses(cluster: Cluster): void {
  elect(cluster, 1, everywhere);
  cluster.read(cluster.node(1));
  for (let left = cluster.inFlight.length; left > 0; left--) cluster.deliver(0);
  const late = cluster.inFlight.splice(0);
  elect(cluster, 2, among(2, 3));
  cluster.propose(cluster.node(2));
  settle(cluster, among(2, 3));
  cluster.read(cluster.node(1));
  for (const message of late) cluster.node(1).input((raw) => raw.step(message));
}

/**
 * Replica 2 has replaced replica 1 as leader, but replica 1 has not noticed. Replica 3 then sends a read to replica 1.
 */
function readAtDeposedLeader(cluster: Cluster): void {
  elect(cluster, 1, everywhere);
  elect(cluster, 2, among(2, 3));
  cluster.propose(cluster.node(2));
  settle(cluster, among(2, 3));
  cluster.read(cluster.node(3));
  settle(cluster, among(1, 3));
}

/**
 * Issues reads on a leader that is partitioned from the group. All clocks run at the same speed, which shows that a
 * lease-based read can be stale even without clock drift.
 */
function isolatedLeaderReads(cluster: Cluster): void {
  elect(cluster, 1, everywhere);
  for (let tick = 0; tick < 40 && cluster.node(1).leads; tick++) {
    for (const node of cluster.nodes) cluster.tick(node);
    // Heartbeats are delivered until shortly after the leader has checked its quorum.
    settle(cluster, tick < 6 ? everywhere : among(2, 3));
    if (tick > 6) for (const node of cluster.nodes) if (node.id !== 1 && node.leads) cluster.propose(node);
    settle(cluster, among(2, 3));
    cluster.read(cluster.node(1));
    settle(cluster, among(2, 3));
  }
}

function anySchedule(cluster: Cluster): void {
  runRandomSchedule(cluster, 3_000);
}

export const mutants: readonly Mutant[] = [
  {
    name: 'a replica that acknowledges entries before they are durable',
    violates: /^(leader completeness|committed entries lost|state machine safety|durability|replica)/,
    voters: 3,
    options: () => ({ faults: { writesLostByCrash: 2 } }),
    run: anySchedule,
  },
  {
    name: 'a replica that returns under its old id with an empty disk',
    violates: /^(leader completeness|election safety|log matching|committed entries lost|replica)/,
    voters: 3,
    options: () => ({ faults: { wipeOnRestart: true } }),
    run: anySchedule,
  },
  {
    name: 'a replica that forgets its vote in a crash',
    violates: /^election safety: 1 and 2 lead term 2$/,
    voters: 3,
    options: () => ({ faults: { tamperWrite: (write) => ({ ...write, vote: 0 }) } }),
    run: voteAgainAfterCrash,
  },
  {
    name: 'a candidate that requests votes before its own term and log are durable',
    violates: /^leader completeness: leader 2 of term 3 lacks 3 \(term 2\)$/,
    voters: 3,
    options: () => ({ config: { earlyVoteRequests: true } }),
    run: campaignTwiceInOneTerm,
  },
  {
    name: 'a leader that commits entries of earlier terms by counting replicas',
    violates: /^(leader completeness|state machine safety)/,
    voters: 5,
    options: (cluster) => ({
      faults: {
        tamperSend: (message) => {
          if (message.type !== 'MsgHeartbeat') return message;
          const reached = cluster().node(message.to).disk.mirror.lastIndex();
          const commit = Math.min(heldByMajority(cluster(), message.from), reached);
          return { ...message, commit: Math.max(message.commit, commit) };
        },
      },
    }),
    run: figure37,
  },
  {
    name: 'a heartbeat response that confirms more reads than its heartbeat carried',
    violates: /^reads: 1 serves r2/,
    voters: 3,
    options: () => ({
      faults: {
        tamperSend: (message) =>
          message.type === 'MsgHeartbeatResp' && message.context !== undefined
            ? { ...message, context: Uint8Array.of(255, 255, 255, 0, 0, 0, 0, 0) }
            : message,
      },
    }),
    run: lateHeartbeatResponses,
  },
  {
    name: 'a follower that vouches for the leader of an earlier term',
    violates: /^reads: 3 serves r1/,
    voters: 3,
    options: () => ({
      config: { vouchedReads: true },
      faults: {
        tamperSend: (message) => {
          if (message.type === 'MsgReadIndex') return { ...message, to: 1, logTerm: 2 };
          return message.type === 'MsgReadIndexResp' ? { ...message, term: 3 } : message;
        },
      },
    }),
    run: readAtDeposedLeader,
  },
  {
    name: 'a leader that reads under a lease that may have expired',
    violates: /^reads: 1 serves/,
    voters: 3,
    options: () => ({ config: { checkQuorum: true, readOnlyOption: 'leaseBased' } }),
    run: isolatedLeaderReads,
  },
];

/**
 * Returns the first violation that a mutant causes. A random schedule is tried with several seeds, and a scripted
 * schedule with one.
 */
export function firstViolation(mutant: Mutant): string | undefined {
  for (const seed of mutant.run === anySchedule ? everySeed : [1]) {
    const violation = runMutant(mutant, 'with fault', seed)[0];
    if (violation !== undefined) return violation;
  }
  return undefined;
}
