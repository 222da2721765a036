// SPDX-License-Identifier: Apache-2.0
// A turn is one iteration of the engine loop over all Raft groups on a node. It steps each active replica, sends the
// messages that do not depend on the disk, writes every group's log with a single fsync, sends votes and
// acknowledgements, applies committed entries, and responds to clients. No message that promises durability is sent
// before the fsync completes (H-I1).
//
// If no other node is waiting for the fsync, as with a leader's own entries, committed entries are applied first, so
// that their clients do not wait for other clients' writes (ADR 0026).
import type { Replica } from './replica.ts';
import type { TurnWork } from './turn-work.ts';

/**
 * The phases of a turn, which the host implements. The simulator also runs them in a wrong order, to prove that it
 * detects that.
 */
export interface TurnPhases {
  /** Steps every active replica and collects the effects. */
  step(): { readonly active: readonly Replica[]; readonly work: TurnWork };
  /**
   * Sends messages that do not depend on the disk: a leader's appends, heartbeats. Vote requests wait: they promise a
   * term and a log.
   */
  sendEarly(work: TurnWork): Promise<void> | undefined;
  /** Writes entries, hard states and installed snapshots of all groups in one synchronous batch. */
  persist(work: TurnWork): void;
  /** Sends messages that promise durability: acknowledgements, votes and vote requests. */
  sendDurable(work: TurnWork): void;
  /** Lets the sockets take what was sent, which they otherwise do after the turn. Undefined: they have it. */
  flush(): Promise<void> | undefined;
  /** Applies the committed entries of all groups in one batch. It needs no fsync, because the log has the entries. */
  apply(work: TurnWork): void;
  /** Answers the writes and reads that are done. */
  answer(work: TurnWork): void;
}

/** Entries of this size together hold a few writes. */
const littleBytes = 1024;

export type Turn = (phases: TurnPhases) => Promise<void>;

/** Runs the phases of one turn. */
export const turn: Turn = async (phases) => {
  const { work } = phases.step();
  const sent = phases.sendEarly(work);
  // The socket must take the appends before the fsync blocks this thread. Then all disks write at the same time.
  if (sent !== undefined && work.needsSync) await sent;
  const isHurried = isAwaited(work);
  if (isHurried) {
    promise(phases, work);
    const promised = appliesLittle(work) ? phases.flush() : undefined;
    if (promised !== undefined) await promised;
  }
  phases.apply(work);
  phases.answer(work);
  if (!isHurried) promise(phases, work);
};

function promise(phases: TurnPhases, work: TurnWork): void {
  phases.persist(work);
  phases.sendDurable(work);
}

/**
 * With few writers, each waits for this node's acknowledgement, so that leaves before earlier entries are applied. With many, a later
 * one makes larger bundles, which saves more than it costs (ADR 0026).
 */
function appliesLittle({ applies }: TurnWork): boolean {
  let bytes = 0;
  for (const { entries } of applies) for (const { data } of entries) bytes += data.length;
  return bytes > 0 && bytes <= littleBytes;
}

/** Returns true when another node waits for this turn's batch, or the batch installs a snapshot, which apply needs. */
function isAwaited({ appends }: TurnWork): boolean {
  return appends.some(
    ({ replica, message }) =>
      message.snapshot !== undefined || message.responses?.some(({ to }) => to !== replica.key.replicaId),
  );
}
