// SPDX-License-Identifier: Apache-2.0
import { belowMinimum, levelRejection, minimumLevel } from '@shortlink/common/levels.ts';
import { validateNodeRegion } from '../../core/cluster/apply-nodes.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { NodeDescription } from '../../core/cluster/cluster-map.ts';
import { regionNames } from '../../core/cluster/regions.ts';
import type { Peers } from '../../ports/peers.ts';
import type { FormationResponse } from './formation-messages.ts';
import type { MembershipDriver } from './membership-driver.ts';
import type { Volume } from './volume.ts';

export interface AdmissionDeps {
  readonly config: { readonly region?: string | undefined };
  readonly volume: Pick<Volume, 'map' | 'nodeId'>;
  readonly peers: Pick<Peers, 'isConnected'>;
  readonly driver: Pick<MembershipDriver, 'propose'>;
}

/**
 * Decides whether a new node may join the cluster, and adds it to the cluster map. The node must support the cluster's
 * feature level, and its name must not belong to a live node. It may take over the name of a dead node.
 */
export async function admitNode(
  node: NodeDescription,
  supportedLevel: number,
  { config, volume, peers, driver }: AdmissionDeps,
): Promise<FormationResponse> {
  if (volume.map === undefined) return { kind: 'refused', message: 'the cluster has not formed yet' };
  const level = levelOf(volume.map);
  const tooOld = level < minimumLevel ? belowMinimum : levelRejection(level, supportedLevel);
  if (tooOld !== undefined) return { kind: 'refused', reason: 'LevelTooLow', message: tooOld };
  const objection = validateNodeRegion(volume.map, node);
  if (objection !== undefined) return { kind: 'refused', ...objection };
  const taken = nameConflict(node, volume, peers);
  if (taken !== undefined) return { kind: 'refused', reason: 'NameTaken', message: taken };
  // Initial and restored nodes register their region only after they start. If a new node joined before that
  // registration, the join would create a second region with the same name.
  const { region } = config;
  if (region !== undefined && node.region === region && !regionNames(volume.map).includes(region))
    return { kind: 'refused', message: `the members have not registered region ${region} yet` };
  const result = await driver.propose({ type: 'putNode', node, supportedLevel });
  const { map } = volume;
  if (result?.ok !== true)
    return {
      kind: 'refused',
      message: result?.ok === false ? result.message : 'the meta group has no leader, or is busy with another change',
    };
  return { kind: 'joined', clusterId: map.clusterId, map };
}

function nameConflict(
  { id, name }: NodeDescription,
  { map, nodeId }: AdmissionDeps['volume'],
  peers: AdmissionDeps['peers'],
): string | undefined {
  const holder = map?.nodes.find((node) => node.name === name && node.id !== id);
  if (holder === undefined || (holder.id !== nodeId && !peers.isConnected(holder.id))) return undefined;
  return `the name ${name} belongs to node ${holder.id}, which is alive; choose another node.name`;
}
