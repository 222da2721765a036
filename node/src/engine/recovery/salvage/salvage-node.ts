// SPDX-License-Identifier: Apache-2.0
// Salvages the data of one surviving node. The steps are: check that a salvage is justified and possible, mark the
// cluster as salvaged in the destination object store, make the node leave Raft, and export its replicas. Every step is
// idempotent.
import { assert, defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { SalvageRequest, SalvageResult, ShardCopy } from '@shortlink/common/salvage/messages.ts';
import { checkpointPrefix } from '../../../core/backup/backup-names.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { SalvageState } from '../../../ports/admin.ts';
import { listSequence } from '../../cold/object-store/documents.ts';
import { listHistory } from '../../cold/object-store/history-guard.ts';
import type { StoredHistory } from '../../cold/object-store/history-guard.ts';
import type { EngineApi } from '../../contract/engine-api.ts';
import { readDocumentOrError } from '../backup/damage.ts';
import { defaultSources } from '../backup/find-clusters.ts';
import { exportReplicas } from './export-replicas.ts';
import type { ExportContext } from './export-replicas.ts';
import { getSalvageDocument, lostFile, markerName, putSalvageDocument, survivorPrefix } from './salvage-documents.ts';
import type { SalvageStore } from './salvage-documents.ts';

export interface SalvageContext extends Omit<ExportContext, 'clusterId' | 'nodeId' | 'map' | 'backedUp'> {
  readonly engine: Pick<EngineApi, 'admin'>;
  /** @throws if data written to `objects` could be lost */
  readonly checkDestination: () => Promise<void>;
}

type Nodes = Pick<SalvageRequest, 'lostNodeIds' | 'survivorNodeIds'>;

/** @throws ServiceError, ObjectStoreError */
export async function salvageNode(
  context: SalvageContext,
  request: Nodes & Pick<SalvageRequest, 'dryRun'>,
): Promise<Omit<SalvageResult, 'url' | 'isLocal' | 'options'>> {
  const { engine } = context;
  const known = (await salvageState(engine)).map;
  if (known === undefined) throw rejection('this node has lost its data; add it to --lost');
  const store = { ...context, clusterId: known.clusterId };
  await context.checkDestination();
  const checkpoints = await newestCheckpoints(store, known);
  const mark = await getSalvageDocument(store, 'salvage', markerName(store.clusterId));
  const history = await listHistory(store, store.clusterId);
  // Read the node's state again, because a node listed as lost may have reconnected during the slow object store
  // requests above.
  let state = await salvageState(engine);
  if (!request.survivorNodeIds.includes(state.nodeId))
    throw rejection(`the node at this address is ${state.nodeId}, which is not a survivor; add this name to --lost`);
  if (mark === undefined && !state.hasLeftRaft) assertJustified(known, state.connected, request);
  if (!state.hasLeftRaft) assertOneHistory(known, history, state);
  if (!request.dryRun) {
    const survivors = request.survivorNodeIds.map((id) => ({ id, name: nameOf(known, id) }));
    await putSalvageDocument(store, markerName(store.clusterId), { kind: 'salvage', survivors });
    const earlier = mark instanceof Error ? [] : (mark?.survivors ?? []);
    for (const { id } of earlier.filter((node) => request.lostNodeIds.includes(node.id)))
      await putSalvageDocument(store, survivorPrefix(store.clusterId, id) + lostFile, { kind: 'lost' });
    await salvageState(engine, request.survivorNodeIds);
    // Applying the logs may have changed the map, or shown that a replica has diverged.
    state = await salvageState(engine);
    const map = defined(state.map, 'map of a member');
    const backedUp = (await newestCheckpoints(store, map)).map(({ shard }) => shard);
    await exportReplicas({ ...store, nodeId: state.nodeId, map, backedUp });
  }
  const { replicas, divergedShards } = state;
  const sources = request.dryRun ? [] : await defaultSources(store);
  const isDefaultSource = sources.length === 1 && sources[0] === store.clusterId;
  return { replicas, divergedShards, checkpoints, isDefaultSource };
}

/** Returns the node's salvage state. If `survivors` is given, the node first leaves Raft. */
export async function salvageState(
  engine: Pick<EngineApi, 'admin'>,
  survivors?: readonly NodeId[],
): Promise<SalvageState> {
  return new Promise((resolve) => {
    engine.admin({ type: 'salvage', survivors }, (response) => {
      assert(response.type === 'salvage', 'a salvage request returns the salvage state');
      resolve(response.state);
    });
  });
}

function assertJustified(map: ClusterMap, connected: readonly NodeId[], nodes: Nodes): void {
  const running = nodes.lostNodeIds.filter((id) => connected.includes(id)).map((id) => nameOf(map, id));
  if (running.length > 0)
    throw rejection(`${running.join(', ')} is still running and connected; remove it from --lost`);
  const hasQuorum = [map.meta, ...map.shards.map(({ replicas }) => replicas)].every((replicas) => {
    const voters = replicas.filter(({ role }) => role === 'voter');
    return 2 * voters.filter(({ nodeId }) => nodes.survivorNodeIds.includes(nodeId)).length > voters.length;
  });
  if (hasQuorum)
    throw rejection('the survivors have a quorum in every shard; replace the lost nodes instead, which loses no data');
}

/** A restore takes each shard from the survivors or from the stored checkpoints, so both must have one history (M-I13). */
function assertOneHistory(
  { clusterId }: ClusterMap,
  { isMarked, forks }: StoredHistory,
  { historySequence = 0 }: SalvageState,
): void {
  // A diverged cluster has issued at most one token since its fork. A node with a later one is in the stored history.
  if (!isMarked && forks.every((fork) => historySequence > fork + 1)) return;
  throw rejection(
    `the object store may contain another history of cluster ${clusterId}, whose volumes were rolled back or cloned; ` +
      'restore that history without a salvage, or remove it as described in ' +
      'docs/operations/restore.md#volume-snapshots-and-velero',
  );
}

async function newestCheckpoints(store: SalvageStore, { clusterId, shards }: ClusterMap): Promise<ShardCopy[]> {
  const copies: ShardCopy[] = [];
  for (const { id: shard } of shards) {
    for (const { name } of await listSequence(store, checkpointPrefix(clusterId, shard))) {
      const checkpoint = await readDocumentOrError(store, { kind: 'checkpoint', clusterId, name });
      if (checkpoint instanceof Error) continue;
      copies.push({ shard, term: checkpoint.term, index: checkpoint.index, timeMs: checkpoint.timeMs });
      break;
    }
  }
  return copies;
}

function nameOf({ nodes }: ClusterMap, id: NodeId): string {
  return nodes.find((node) => node.id === id)?.name ?? id;
}

function rejection(message: string): ServiceError {
  return new ServiceError('preconditionFailed', message);
}
