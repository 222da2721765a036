// SPDX-License-Identifier: Apache-2.0
// Proposes the regular work of the shards that this node leads, such as deleting expired links.
import type { ShardId } from '@shortlink/common/ids.ts';
import type { BasicStatus } from '../../core/raft/status.ts';
import type { Machine } from '../machines/machine.ts';
import type { Replica } from './replica.ts';
import type { Router } from './router.ts';

/** The parts of a replica that its regular work needs. */
export interface HousekeepingReplica extends Pick<Replica, 'shard' | 'isLeader' | 'choresIndex' | 'isCollectionDue'> {
  readonly machine: Pick<Machine, 'appliedIndex' | 'housekeeping' | 'hasUrgentHousekeeping'>;
  status(): Pick<BasicStatus, 'lastIndex'>;
}

/**
 * Asks the state machines for their work. What was proposed before must be applied first: until then, they would ask for
 * the same work again. `collects` says that it is time to search for expired links; a shard that has no time now does it
 * later. Unless `isDue`, only those with urgent housekeeping are asked.
 */
export function proposeHousekeeping(
  replicas: { readonly byShard: ReadonlyMap<ShardId, HousekeepingReplica> },
  router: Pick<Router, 'call'>,
  { nowMs, collects, isDue }: { readonly nowMs: number; readonly collects: boolean; readonly isDue: boolean },
): void {
  for (const replica of replicas.byShard.values()) {
    const { isLeader, machine, shard } = replica;
    replica.isCollectionDue ||= collects;
    if (!isDue && machine.hasUrgentHousekeeping !== true) continue;
    if (!isLeader || nowMs <= 0 || areUnderWay(replica)) continue;
    const payload = machine.housekeeping(nowMs, replica.isCollectionDue);
    replica.isCollectionDue = false;
    if (payload === undefined) continue;
    replica.choresIndex = undefined;
    void router.call({ kind: 'write', shard, payload }).then(() => {
      replica.choresIndex = replica.status().lastIndex;
    });
  }
}

export function isHousekeepingUrgent(replicas: {
  readonly byShard: ReadonlyMap<ShardId, HousekeepingReplica>;
}): boolean {
  return [...replicas.byShard.values()].some(
    ({ machine, isLeader }) => machine.hasUrgentHousekeeping === true && isLeader,
  );
}

/** Returns true while the last housekeeping may still take effect. A request that was given up may have left its entry in the log. */
function areUnderWay(replica: HousekeepingReplica): boolean {
  const { choresIndex, machine } = replica;
  // Another leader may have replaced the end of the log by a shorter one.
  return choresIndex === undefined || machine.appliedIndex < Math.min(choresIndex, replica.status().lastIndex);
}
