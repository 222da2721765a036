// SPDX-License-Identifier: Apache-2.0
import type { Node, Ring, RingNode } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Api } from './api-client.ts';
import { readCluster, unreachableNodes } from './read-cluster.ts';
import type { ClusterView } from './read-cluster.ts';

/** The output of `shortlink ring status --output json`. Scripts rely on it. */
export interface RingStatus extends Omit<Ring, 'leaderNodeId' | 'nodes' | 'readers'> {
  readonly nodes: readonly RingMember[];
}

interface RingMember extends Pick<Node, 'id' | 'name' | 'zone' | 'weight'>, Partial<Omit<RingNode, 'id' | 'state'>> {
  readonly state: RingNode['state'] | 'UNKNOWN';
  readonly membership: Node['state'];
}

/**
 * Reads the ring's state from the meta group leader.
 * @throws CliError `unavailable` if there is no leader
 */
export async function readRing(api: Api): Promise<{ readonly cluster: ClusterView; readonly status: RingStatus }> {
  const cluster = await readCluster(api);
  return { cluster, status: ringStatusOf(cluster) };
}

/** @throws CliError `unavailable` if the meta group leader did not report the ring's state */
export function ringStatusOf(cluster: ClusterView): RingStatus {
  const { ring } = cluster.raw;
  if (ring === null) {
    const detail = unreachableNodes(cluster) ?? 'try again';
    throw new CliError('unavailable', `the meta group leader is not responding; ${detail}`);
  }
  const nodes = cluster.nodes.map(({ id, name, zone, weight, state }): RingMember => {
    const report = ring.nodes.find((node) => node.id === id);
    return {
      id,
      name,
      zone,
      weight,
      state: 'UNKNOWN',
      ...report,
      chunksHeld: report?.chunksHeld ?? 0,
      membership: state,
    };
  });
  const { epoch, operatorEpoch, brake, chunks, lastChange, events } = ring;
  return { epoch, operatorEpoch, brake, nodes, chunks, level: ring.level, lastChange, events };
}
