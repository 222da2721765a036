// SPDX-License-Identifier: Apache-2.0
// Marks on disk a replica whose state differs from its leader's, and clears that mark.
import type { ShardId } from '@shortlink/common/ids.ts';
import type { KvEngine } from '../../ports/kv-engine.ts';
import { putReplicaRecord, readReplicaRecord } from '../storage/directory.ts';
import type { Replica } from './replica.ts';

/** Takes a replica with a wrong state out of service, on disk too: it must neither answer nor lead after a restart. */
export function markDiverged(replica: Replica | undefined, kv: KvEngine): void {
  if (replica?.healthy !== true) return;
  replica.healthy = false;
  replica.leases.end();
  const { shard, replicaId } = replica.key;
  const slot = replica.machine.slot;
  const batch = kv.batch();
  putReplicaRecord({ shard, replicaId, highestReplicaId: replicaId, slot, diverged: true }, batch);
  kv.write(batch, { sync: true });
}

export type Clearance = 'cleared' | 'notMarked' | 'noReplica';

/** Takes the mark back on the volume of a stopped node, for a replica that was right while its leader was wrong. */
export function clearDiverged(kv: KvEngine, shard: ShardId): Clearance {
  const record = readReplicaRecord(kv, shard);
  if (record?.replicaId === undefined) return 'noReplica';
  if (record.diverged !== true) return 'notMarked';
  const batch = kv.batch();
  putReplicaRecord({ ...record, diverged: undefined }, batch);
  kv.write(batch, { sync: true });
  return 'cleared';
}
