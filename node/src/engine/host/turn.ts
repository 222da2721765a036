// SPDX-License-Identifier: Apache-2.0
// A turn is one iteration of the engine loop over all Raft groups on a node. It steps each active replica, sends the
// messages that do not depend on the disk, writes every group's log with a single fsync, sends votes and
// acknowledgements, applies committed entries, and responds to clients. No message that promises durability is sent
// before the fsync completes (H-I1).
//
// Sometimes no other node is waiting for the fsync, for example when a leader persists only its own entries. The turn
// then applies committed entries before the fsync, so that the clients of those entries do not wait for other clients'
// writes (ADR 0026).
// Read `replica.ts` next for one group, and `../machines/shard-machine.ts` for how its entries are applied.
import type { Replica } from './replica.ts';
import type { TurnWork } from './turn-work.ts';

/**
 * The phases of a turn, which `Host` implements. The simulator also runs the phases in the wrong order, to prove that
 * its checks detect such a bug.
 */
export interface TurnPhases {
  /** Steps every active replica and collects the effects. */
  step(): { readonly active: readonly Replica[]; readonly work: TurnWork };
  /**
   * Sends the messages that do not depend on the disk: a leader's appends and heartbeats. Vote requests wait, because
   * they require a durable term and log.
   */
  sendEarly(work: TurnWork): Promise<void> | undefined;
  /** Writes entries, hard states and installed snapshots of all groups in one synchronous batch. */
  persist(work: TurnWork): void;
  /** Sends messages that promise durability: acknowledgements, votes and vote requests. */
  sendDurable(work: TurnWork): void;
  /**
   * Flushes sent frames to the sockets, which otherwise happens after the turn. Returns undefined if nothing is
   * pending.
   */
  flush(): Promise<void> | undefined;
  /**
   * Applies the committed entries of all groups in one batch. No fsync is needed, because the entries are in the log.
   */
  apply(work: TurnWork): void;
  /** Responds to the completed writes and reads. */
  respond(work: TurnWork): void;
}

/** If the entries to apply total at most this many bytes, they are assumed to contain only a few writes. */
const smallApplyBytes = 1024;

export type Turn = (phases: TurnPhases) => Promise<void>;

/** Runs the phases of one turn. */
export const turn: Turn = async (phases) => {
  const { work } = phases.step();
  const sent = phases.sendEarly(work);
  // Flush the appends before the fsync blocks this thread, so that all replicas write to disk in parallel.
  if (sent !== undefined && work.needsSync) await sent;
  const persistFirst = mustPersistFirst(work);
  if (persistFirst) {
    persistAndAcknowledge(phases, work);
    const flushed = isSmallApply(work) ? phases.flush() : undefined;
    if (flushed !== undefined) await flushed;
  }
  phases.apply(work);
  phases.respond(work);
  if (!persistFirst) persistAndAcknowledge(phases, work);
};

function persistAndAcknowledge(phases: TurnPhases, work: TurnWork): void {
  phases.persist(work);
  phases.sendDurable(work);
}

/**
 * Returns true if the turn applies only a few writes. With few writers, each writer is waiting for this node's
 * acknowledgement, so the turn flushes the acknowledgement before applying entries. With many writers, delaying the
 * acknowledgement lets the leader batch more writes, which outweighs the added latency (ADR 0026).
 */
function isSmallApply({ applies }: TurnWork): boolean {
  let bytes = 0;
  for (const { entries } of applies) for (const { data } of entries) bytes += data.length;
  return bytes > 0 && bytes <= smallApplyBytes;
}

/**
 * Returns true if another node is waiting for this turn's batch, or if the batch installs a snapshot. A snapshot must
 * be installed before the `apply` phase.
 */
function mustPersistFirst({ appends }: TurnWork): boolean {
  return appends.some(
    ({ replica, message }) =>
      message.snapshot !== undefined || message.responses?.some(({ to }) => to !== replica.key.replicaId),
  );
}
