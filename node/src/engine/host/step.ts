// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { errorPayload } from '../wire/respond.ts';
import type { Replica } from './replica.ts';

/** An entry that does not fit into a frame could never be replicated, and would stall its shard. */
const maxEntryBytes = limits.peerFrameMaxBytes - 64 * 1024;
const overloadedText = 'the shard is temporarily rejecting writes; try again';

export interface StepContext {
  /** The trusted wall clock time for new entries, or undefined if this node must not propose. */
  readonly stampMs: number | undefined;
  readonly nowMs: number;
  readonly observer: EngineObserver;
  /** Notifies the followers of a quiet group. */
  readonly announceQuiet: (replica: Replica) => void;
  /** Steps the replica again after a delay. */
  readonly stepLater: (replica: Replica, delayMs: number) => void;
}

/** Runs the first phase of a turn for one replica: passes its queued messages, ticks, writes and reads to Raft. */
export function stepReplica(replica: Replica, context: StepContext): void {
  const { raw } = replica;
  const inbox = replica.inbox;
  replica.inbox = [];
  for (const message of inbox) {
    replica.silence.observe(message);
    replica.quiescence.observe(message);
  }
  // A diverged replica must not lead, so it ignores leadership transfers (P-I17).
  for (const message of inbox) if (replica.healthy || message.type !== 'MsgTimeoutNow') raw.step(message);
  if (replica.ticksPending > 0) {
    const ticks = replica.ticksPending;
    replica.ticksPending = 0;
    if (replica.tick(context.nowMs, ticks)) context.announceQuiet(replica);
  }
  replica.lead = raw.basicStatus().lead;
  replica.meter.setLeading(replica.isLeader, context.nowMs);
  propose(replica, context);
  const read = replica.reads.startRound();
  if (read !== undefined) raw.readIndex(read);
}

function propose(replica: Replica, context: StepContext): void {
  const { proposals, raw } = replica;
  if (proposals.waitingCount === 0) return;
  if (!replica.isLeader) return proposals.failWaiting('this replica does not lead the shard');
  if (context.stampMs === undefined)
    return proposals.failWaiting('the leader must step down because its clock differs from the majority’s');
  const dueInMs = replica.pace.dueInMs(context.nowMs, proposals);
  if (dueInMs > 0) return context.stepLater(replica, dueInMs);
  let writes = 0;
  while (proposals.waitingCount > 0) {
    const bundle = proposals.takeBundle(replica.machine);
    const rejected = new Set<number>();
    const hasUnapplied = raw.basicStatus().lastIndex > replica.machine.appliedIndex;
    const built = replica.machine.buildEntry(
      bundle.map((request) => request.payload),
      { nowMs: context.stampMs, hasUnapplied },
      (i, status, message, notes) => {
        rejected.add(i);
        bundle[i]?.respond(status, errorPayload(message), notes);
      },
    );
    if (built === undefined) continue;
    const canBeSent = built.data.length <= maxEntryBytes;
    if (!canBeSent || raw.propose([built.data]) !== 'ok') {
      for (const [i, request] of bundle.entries())
        if (rejected.has(i)) continue;
        else if (canBeSent) request.respond('overloaded', errorPayload(overloadedText));
        else
          request.respond(
            'refused',
            errorPayload(`the log entry would be too large (${built.data.length} bytes); split the request`),
          );
      continue;
    }
    const status = raw.basicStatus();
    const { machine } = replica;
    const needsAll = replica.isMeta || machine.changedLinks(built.data).length > 0 || machine.closes(built.data);
    replica.spares.proposed({ index: status.lastIndex, bytes: built.data.length, needsAll }, context.nowMs);
    context.observer.proposed(built.mutations);
    replica.meter.record(built.routingKeys ?? [], built.data.length, context.nowMs);
    writes += built.mutations;
    let from = 0;
    const proposed = bundle.flatMap((request, i) => {
      const count = built.counts[i] ?? 0;
      const part = { request, from, count, affectsLinks: built.affectsLinks[i] === true };
      from += count;
      return rejected.has(i) ? [] : [part];
    });
    proposals.appended(status.lastIndex, status.hardState.term, proposed);
  }
  replica.pace.started(context.nowMs, writes);
}
