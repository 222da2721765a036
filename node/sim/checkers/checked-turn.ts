// SPDX-License-Identifier: Apache-2.0
import type { Turn, TurnPhases } from '../../src/engine/host/turn.ts';
import type { SimProcess } from '../process/sim-process.ts';
import type { ChunkInvariants } from './chunk-invariants.ts';
import type { Coverage } from './coverage.ts';
import type { LeaseWatch } from './lease-watch.ts';
import type { OwnerChecker } from './owners.ts';
import type { PromiseChecker } from './promises.ts';
import type { RaftInvariants } from './raft-invariants.ts';
import type { StateTimeline } from './state-timeline.ts';

export interface TurnCheckers {
  readonly invariants: RaftInvariants;
  readonly promises: PromiseChecker;
  readonly chunks: ChunkInvariants;
  readonly leases: LeaseWatch;
  readonly timeline: StateTimeline;
  readonly owners: OwnerChecker;
  readonly coverage: Pick<Coverage, 'entriesDeferred' | 'writesPaced'>;
}

/**
 * Wraps a turn so that the simulator's checkers run at three points: after the step phase, before the apply phase and
 * after the apply phase.
 */
export function checkedTurn(
  turn: Turn,
  { invariants, promises, chunks, leases, timeline, owners, coverage }: TurnCheckers,
  process: SimProcess,
): Turn {
  return async (phases) => {
    const watched: TurnPhases = {
      step: () => {
        const stepped = phases.step();
        for (const replica of stepped.active) {
          invariants.stepped(replica);
          leases.stepped(replica, process);
          if (replica.deferredIndex !== undefined && replica.applyPace.mayDefer) coverage.entriesDeferred();
          // A split or merge also delays the writes of its source.
          if (replica.isPaced && !process.engine.replicas.sourceShards.includes(replica.shard)) coverage.writesPaced();
        }
        promises.stepped(stepped.work);
        invariants.appending(stepped.work);
        return stepped;
      },
      sendEarly: (work) => phases.sendEarly(work),
      persist: (work) => phases.persist(work),
      sendDurable: (work) => phases.sendDurable(work),
      flush: () => phases.flush(),
      apply: (work) => {
        chunks.applying(work, process.store);
        timeline.applying(work);
        phases.apply(work);
        invariants.applied(work);
        chunks.applied(work, process.store);
        timeline.applied(work, process.store);
        owners.applied(work, process.engine.volume.map);
      },
      respond: (work) => phases.respond(work),
    };
    await turn(watched);
  };
}
