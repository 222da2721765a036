// SPDX-License-Identifier: Apache-2.0
// Applies admin commands to the model of a cluster, and rejects those that real nodes reject.
import type { ClusterCommand } from '../src/ports/cluster-api.ts';
import { ClusterError } from '../src/ports/cluster-api.ts';
import type { ClusterModel } from './cluster-model.ts';

type NodeCommand = Extract<ClusterCommand, { readonly nodeId: string }>;

export function applyCommand(model: ClusterModel, command: ClusterCommand): void {
  if (command.kind === 'upload') model.uploads++;
  else if (command.kind === 'putCache') model.putCache(command);
  else if (command.kind === 'deleteCache') model.caches.delete(command.name);
  else if (command.kind === 'setRegions') model.setRegions(command);
  else if (command.kind === 'raiseLevel') raiseLevel(model, command.level);
  else if (command.kind === 'transferLeadership') transferLeadership(model, command.shard, command.toNodeId);
  else changeNode(model, command);
}

function raiseLevel(model: ClusterModel, level: number): void {
  const behind = model.nodes.find(({ liveness, supports }) => liveness !== 'out' && supports < level);
  if (behind !== undefined) throw new ClusterError(`node ${behind.id} does not support level ${level}`, true);
  model.level.current = level;
}

function transferLeadership(model: ClusterModel, shardId: number, toNodeId: string): void {
  const shard = model.shards[shardId];
  if (shard?.replicas.includes(toNodeId) !== true || model.node(toNodeId).liveness !== 'alive')
    throw new ClusterError(`node ${toNodeId} is not a live voter of shard ${shardId}`, true);
  shard.leader = toNodeId;
}

function changeNode({ nodes }: ClusterModel, { kind, nodeId }: NodeCommand): void {
  const node = nodes.find(({ id }) => id === nodeId);
  if (node === undefined) throw new ClusterError(`there is no node ${nodeId}`, true);
  if (kind === 'markNodeOut' && node.liveness === 'alive')
    throw new ClusterError(`node ${nodeId} is ALIVE; stop it first, or remove it`, true);
  if (kind === 'removeNode' && nodes.every((one) => one === node || one.isDraining))
    throw new ClusterError(`node ${nodeId} is the last active node; add another node first`, true);

  if (kind === 'holdNode') node.isHeld = true;
  else if (kind === 'releaseNode') node.isHeld = false;
  else if (kind === 'removeNode') node.isDraining = true;
  else if (kind === 'cancelRemoveNode') node.isDraining = false;
  else node.liveness = 'out';
}
