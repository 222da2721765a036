// SPDX-License-Identifier: Apache-2.0
// Transfers this node's leaderships to other replicas, before shutdown or while its clock is untrusted.
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';

/**
 * Starts a leadership transfer in every group that this node leads. Returns true if there is nothing left to transfer.
 */
export function handOverLeaderships(replicas: Replicas): boolean {
  let open = false;
  for (const replica of replicas.byShard.values()) {
    if (!replica.isLeader) continue;
    const transferee = bestTransferee(replica);
    if (transferee === undefined) continue;
    open = true;
    const { voters } = replica.machine.confState;
    const others = replica.triedTransferees.filter((id) => id !== transferee && voters.includes(id));
    replica.triedTransferees = [...others, transferee];
    replica.raw.transferLeader(transferee);
    replicas.activate(replica);
  }
  return !open;
}

/** Retries the transfers on each tick, until no leadership remains or `ticks` have passed. */
export async function drainLeaderships(
  replicas: Replicas,
  ticks: number,
  nextTick: () => Promise<void>,
): Promise<void> {
  for (let left = ticks; left > 0 && !handOverLeaderships(replicas); left--) await nextTick();
}

/**
 * Returns the target of the transfer in progress, or else the most up-to-date follower that has not been tried. Once
 * all followers have been tried, they are tried again in turn, because any one follower may be unable to lead (P-I17).
 */
function bestTransferee(replica: Replica): number | undefined {
  const { progress, confState, leadTransferee } = replica.fullStatus();
  const ready = progress.filter(
    ({ id }) => id !== replica.replicaId && confState.voters.includes(id) && replica.isResponsive(id),
  );
  if (ready.some(({ id }) => id === leadTransferee)) return leadTransferee;
  const turn = (id: number): number => replica.triedTransferees.indexOf(id);
  return ready.sort((a, b) => turn(a.id) - turn(b.id) || b.match - a.match)[0]?.id;
}
