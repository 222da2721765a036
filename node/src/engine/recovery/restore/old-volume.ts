// SPDX-License-Identifier: Apache-2.0
// Reads the state on the volume that a restore replaces. After a crash, or while the object store was full, only that volume
// has the last revocations. The replicas that are ahead of the stores are exported as in a salvage, to a temporary store.
import { defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { StoredCluster, StoredShard } from '../../../core/backup/restore/stored-state.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { ShardState } from '../../../core/statemachine/state/shard-state.ts';
import { StoreCorruptError, StoreFailedError } from '../../../ports/kv-engine.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { readCachedMap, readIdentity, readReplicaRecord } from '../../storage/directory.ts';
import { entryKey } from '../../storage/engine-keys.ts';
import { exportReplica, usableState } from '../salvage/export-replicas.ts';
import type { SalvagedReplica } from '../salvage/salvage-documents.ts';
import type { RestoreContext } from './restore-context.ts';

export interface VolumeState extends Pick<StoredCluster, 'map' | 'shards'> {
  /** The store with the exported rows. Undefined if the volume has no row that the stores lack. */
  readonly scratch: BackupStore | undefined;
  /** Whether it has every write that its cluster acknowledged, which only the volume of a single node can show. */
  readonly isFinal: boolean;
}

/** Returns undefined if there is no volume, or if it is corrupt, which may be the reason for the restore. */
export function mapOnVolume({ oldVolume }: RestoreContext): ClusterMap | undefined {
  try {
    return oldVolume && readCachedMap(oldVolume.reader);
  } catch (error) {
    return unlessCorrupt(error);
  }
}

function unlessCorrupt(error: unknown): undefined {
  if (error instanceof StoreCorruptError || error instanceof StoreFailedError || error instanceof DecodeError)
    return undefined;
  throw error;
}

export class VolumeReader {
  readonly #exported = new Map<ShardId, SalvagedReplica>();

  /**
   * `known` is the newest stored state of the volume's cluster, which supplies the shards in which the volume is not ahead.
   * @returns undefined if the volume is corrupt.
   * @throws ObjectStoreError
   */
  async read(
    context: RestoreContext,
    map: ClusterMap,
    known: readonly StoredShard[],
  ): Promise<VolumeState | undefined> {
    return this.#read(context, map, known).catch(unlessCorrupt);
  }

  async #read(context: RestoreContext, map: ClusterMap, known: readonly StoredShard[]): Promise<VolumeState> {
    const { reader, openScratch } = defined(context.oldVolume, 'the replaced volume');
    const { nodeId } = defined(readIdentity(reader), 'the identity of a volume');
    const shards: StoredShard[] = [];
    let scratch: BackupStore | undefined;
    let isFinal = true;
    for (const info of map.shards) {
      const state = usableState(reader, info.id);
      const stored = known.find((shard) => shard.info.id === info.id);
      const isAhead = state !== undefined && hasOwnWrites(state, info.id, known);
      const isCurrent = state !== undefined && state.revision >= (stored?.checkpoint?.revision ?? 0);
      isFinal &&=
        isCurrent && info.replicas.every((one) => one.nodeId === nodeId) && hasAppliedLog(reader, info.id, state);
      if (!isAhead) {
        shards.push(stored ?? { info, manifest: undefined, checkpoint: undefined });
        continue;
      }
      scratch ??= await openScratch();
      const exporting = {
        ...context,
        ...scratch,
        reader,
        nodeId,
        map,
        clusterId: map.clusterId,
        backedUp: [],
        onRows: () => {},
      };
      const replica = this.#exported.get(info.id) ?? (await exportReplica(exporting, info));
      this.#exported.set(info.id, replica);
      shards.push({ info, ...replica });
    }
    return { map, shards, scratch, isFinal };
  }
}

function hasOwnWrites({ revision, timeMs }: ShardState, shard: ShardId, known: readonly StoredShard[]): boolean {
  // Splits and merges give their shards higher IDs.
  const stored = known.find(({ info }) => info.id === shard);
  if (stored === undefined) return known.every(({ info }) => info.id < shard);
  const { checkpoint } = stored;
  if (checkpoint === undefined || revision > checkpoint.revision) return true;
  // A replica that only lags also has an earlier time. One that was rolled back and then ran has another history.
  return revision < checkpoint.revision && timeMs > checkpoint.timeMs;
}

/** After a power cut, an acknowledged write may be only in the log. */
function hasAppliedLog(reader: KvReader, shard: ShardId, { appliedIndex }: ShardState): boolean {
  const replicaId = defined(readReplicaRecord(reader, shard)?.replicaId, 'the ID of a usable replica');
  return reader.get('raft', entryKey({ shard, replicaId }, appliedIndex + 1)) === undefined;
}
