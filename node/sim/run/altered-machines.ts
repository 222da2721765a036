// SPDX-License-Identifier: Apache-2.0
import type { Replica } from '../../src/engine/host/replica.ts';
import type { Turn } from '../../src/engine/host/turn.ts';
import { ShardMachine } from '../../src/engine/machines/shard-machine.ts';
import type { ProcessParts } from '../process/process-parts.ts';
import type { Mutation } from './mutant.ts';

/** Wraps a turn so that a mutant can alter each replica and state machine before it is first used. */
export function alteredMachines(turn: Turn, { alterMachine, alterReplica }: Mutation, process: ProcessParts): Turn {
  if (alterMachine === undefined && alterReplica === undefined) return turn;
  const altered = new WeakSet<ShardMachine | Replica>();
  const alter = (): void => {
    for (const replica of process.engine.host.replicasByShard.values()) {
      const { machine, shard } = replica;
      if (!(machine instanceof ShardMachine)) continue;
      if (!altered.has(replica)) alterReplica?.(replica);
      if (!altered.has(machine)) alterMachine?.(machine, shard, process);
      altered.add(replica).add(machine);
    }
  };
  return async (phases) =>
    turn({
      step: () => {
        alter();
        return phases.step();
      },
      sendEarly: (work) => phases.sendEarly(work),
      persist: (work) => phases.persist(work),
      sendDurable: (work) => phases.sendDurable(work),
      flush: () => phases.flush(),
      apply: (work) => {
        alter();
        phases.apply(work);
      },
      respond: (work) => phases.respond(work),
    });
}
