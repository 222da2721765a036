// SPDX-License-Identifier: Apache-2.0
// Exports a node's replicas to an object store after the node has left Raft. Each replica is stored as a manifest and a
// full checkpoint.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, toHex } from '@shortlink/common/bytes.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { Random } from '@shortlink/common/random.ts';
import { clusterManifestName } from '../../../core/backup/backup-names.ts';
import { describeCheckpointRow } from '../../../core/backup/describe-checkpoint-row.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { CheckpointPart } from '../../../core/backup/manifests.ts';
import { defaultChunkParameters } from '../../../core/chunk/format/chunk-parameters.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import type { ClusterMap, ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { padNumber, padShard } from '../../../core/lifecycle/chunk-names.ts';
import { shardStateKey } from '../../../core/statemachine/rows/keys.ts';
import { servingStateOf } from '../../../core/statemachine/state/resharding-state.ts';
import { decodeShardState } from '../../../core/statemachine/state/shard-state.ts';
import type { ShardState } from '../../../core/statemachine/state/shard-state.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { uploadRows } from '../../cold/object-store/upload-rows.ts';
import { readReplicaRecord } from '../../storage/directory.ts';
import { generationRowsNow } from '../backup/checkpoint-rows.ts';
import { positionOf } from '../backup/led-shard.ts';
import { shardManifest } from '../backup/shard-manifests.ts';
import { ShardSnapshot } from '../backup/shard-snapshot.ts';
import {
  damageOfReplica,
  getSalvageDocument,
  putSalvageDocument,
  survivorFile,
  survivorPrefix,
} from './salvage-documents.ts';
import type { SalvagedReplica, SalvageStore } from './salvage-documents.ts';

export interface ExportContext extends SalvageStore {
  readonly reader: KvReader;
  readonly random: Random;
  readonly nodeId: NodeId;
  readonly map: ClusterMap;
  /** The shards that have a checkpoint in the object store. */
  readonly backedUp: readonly ShardId[];
  readonly onRows: (count: number) => void;
}

/** Use fast compression, because the data is read only once, soon after it is written. */
const parameters = { ...defaultChunkParameters, compressionLevel: 1, isScanOnly: true };
const randomBytes = 8;
const deleteTimeoutMs = 20_000;

/**
 * Exports the replicas and verifies every object. If an earlier run left an intact export, that export is kept, because
 * the replicas cannot have changed since then.
 * @throws ObjectStoreError
 */
export async function exportReplicas(context: ExportContext): Promise<void> {
  const { clusterId, nodeId, objects } = context;
  const name = survivorPrefix(clusterId, nodeId) + survivorFile;
  const earlier = await getSalvageDocument(context, 'survivor', name);
  if (earlier !== undefined) {
    if (!(earlier instanceof Error) && (await firstDamage(context, earlier.replicas)) === undefined) return;
    await objects.delete(name, { timeoutMs: deleteTimeoutMs });
  }
  const isUsable = (shard: ShardId): boolean => usableState(context.reader, shard) !== undefined;
  const map = restorableMap(context.map, (shard) => context.backedUp.includes(shard) || isUsable(shard));
  const replicas: SalvagedReplica[] = [];
  for (const info of map.shards) if (isUsable(info.id)) replicas.push(await exportReplica(context, info));
  const damage = await firstDamage(context, replicas);
  if (damage !== undefined)
    throw new ObjectStoreError('invalid', `the object store returned different data for ${damage}`);
  const manifest = { kind: 'cluster', version: documentVersion, clusterId, map } as const;
  await putDocument(context, clusterManifestName(clusterId, map.epoch), manifest);
  const nodeName = map.nodes.find(({ id }) => id === nodeId)?.name ?? nodeId;
  await putSalvageDocument(context, name, { kind: 'survivor', name: nodeName, replicas });
}

async function firstDamage(store: SalvageStore, replicas: readonly SalvagedReplica[]): Promise<string | undefined> {
  for (const replica of replicas) {
    const damage = await damageOfReplica(store, replica);
    if (damage !== undefined) return damage;
  }
  return undefined;
}

/** Returns undefined if the node has no replica of the shard, or one that is empty, incomplete or diverged. */
export function usableState(reader: KvReader, shard: ShardId): ShardState | undefined {
  const record = readReplicaRecord(reader, shard);
  if (record?.replicaId === undefined || record.diverged === true) return undefined;
  const row = defined(reader.get('state', shardStateKey({ shard, slot: record.slot })), 'state of a replica');
  const state = decodeShardState(row);
  return state.appliedIndex > 0 && servingStateOf(state) !== 'filling' ? state : undefined;
}

/** Uploads the rows of a usable replica that are not in chunks. @throws ObjectStoreError */
export async function exportReplica(context: ExportContext, info: ShardInfo): Promise<SalvagedReplica> {
  const { reader, clusterId, map } = context;
  const { slot } = defined(readReplicaRecord(reader, info.id), 'record of a replica');
  const snapshot = defined(ShardSnapshot.open(reader, { shard: info.id, slot }), 'rows of a replica');
  try {
    const { generations, idempotencyEpochs, timeMs } = snapshot.state;
    const parts: CheckpointPart[] = [];
    for (const { id } of generations.toReversed()) {
      const part = await uploadGeneration(context, snapshot, id);
      if (part !== undefined) parts.push(part);
    }
    return {
      manifest: shardManifest({ clusterId, info, policy: map.policy }, snapshot),
      checkpoint: {
        kind: 'checkpoint',
        version: documentVersion,
        clusterId,
        ...positionOf(snapshot),
        // A restore reports this as the time after which writes are lost.
        takenAtMs: timeMs,
        idempotencyEpochs,
        parts,
        garbage: [],
      },
    };
  } finally {
    snapshot.close();
  }
}

/** Returns undefined if the generation has no rows. */
async function uploadGeneration(
  context: ExportContext,
  snapshot: ShardSnapshot,
  generation: number,
): Promise<CheckpointPart | undefined> {
  if (generationRowsNow(snapshot, generation).next().done === true) return undefined;
  const { clusterId, nodeId: node, random } = context;
  const { shard } = snapshot.scope;
  const { appliedIndex: index, appliedTerm: term, timeMs } = snapshot.state;
  function* pages(): Generator<readonly ChunkRow[]> {
    for (const page of generationRowsNow(snapshot, generation)) {
      context.onRows(page.length);
      yield page;
    }
  }
  const file = `${padShard(shard)}-${padNumber(generation)}-${toHex(random.bytes(randomBytes))}.chunk`;
  const object = await uploadRows(context, {
    name: survivorPrefix(clusterId, node) + file,
    origin: { clusterId, shard, generations: [generation], inputs: [], node, term },
    describe: describeCheckpointRow,
    parameters,
    pages: pages(),
    pagesAgain: pages,
    isComplete: () => true,
  });
  return { kind: 'all', after: 0, generation, object: defined(object, 'object of a generation'), index, timeMs };
}

/**
 * Rolls back a completed split or merge in a survivor's map if the target shards' rows are not available (SV-I5). A
 * restore then uses the source shards, and loses only the writes made after the target shards took over. The returned
 * map has the previous epoch, so that if another survivor does have the target shards, that survivor's map takes
 * precedence.
 */
function restorableMap(map: ClusterMap, isRestorable: (shard: ShardId) => boolean): ClusterMap {
  let { shards } = map;
  for (const { id, predecessors = [] } of map.shards) {
    if (isRestorable(id) || predecessors.length === 0 || !shards.some((shard) => shard.id === id)) continue;
    const restored = (map.retired ?? []).filter((shard) => predecessors.includes(shard.id) && isRestorable(shard.id));
    const isSibling = (shard: ShardInfo): boolean => shard.predecessors?.[0] === predecessors[0];
    const siblings = shards.filter(isSibling);
    // A split or merge involves exactly three shards. If any of the three has since been replaced, rolling back would
    // produce overlapping key ranges.
    const isComplete = restored.length === predecessors.length && siblings.length + restored.length === 3;
    if (isComplete) shards = [...shards.filter((shard) => !isSibling(shard)), ...restored];
  }
  if (shards === map.shards) return map;
  const retired = map.retired?.filter(({ id }) => !shards.some((shard) => shard.id === id));
  return { ...map, epoch: map.epoch - 1, retired, shards: shards.toSorted((a, b) => compareBytes(a.start, b.start)) };
}
