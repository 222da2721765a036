// SPDX-License-Identifier: Apache-2.0
// Passes orders of users and of the operator to the cluster, such as to remove a node or to raise the level.
import { assert } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { levels, newestLevel } from '@shortlink/common/levels.ts';
import type { OperatorOrder, RegionChange } from '../../core/cluster/meta-commands.ts';
import type { AdminRequest, NodeStatus } from '../../ports/admin.ts';
import type { RingReport } from '../../ports/ring-report.ts';
import type { CallOptions, Shards } from '../../ports/shards.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { askEngine } from './ask-engine.ts';
import { newReshardingService } from './resharding.ts';
import type { ReshardingService } from './resharding.ts';

/** Administration of the cluster, for the operator and the command line. Failures are ServiceErrors. */
export interface AdminService {
  readonly resharding: ReshardingService;
  status(options: CallOptions): Promise<NodeStatus>;
  /** The report of the meta group's leader on all nodes; undefined while that leader cannot be reached. */
  ring(options: CallOptions): Promise<RingReport | undefined>;
  /**
   * Puts the caller in charge: orders under earlier epochs are refused from now on. @returns the epoch for its orders.
   */
  takeOperatorEpoch(options: WriteOptions): Promise<number>;
  /** Raises the feature level of the cluster, for good. Refused while a node does not support it. */
  raiseLevel(to: number, options: WriteOptions): Promise<void>;
  /** Ends the signed tokens of these ids at every node. Each call changes the cluster map. */
  denyTokens(ids: readonly string[], nowMs: number, options: WriteOptions): Promise<void>;
  /** Refused unless `operatorEpoch` is the newest epoch that was taken. */
  order(order: OperatorOrder, operatorEpoch: number, options: WriteOptions): Promise<void>;
  /** Starts to move the node's replicas to other nodes; then the cluster forgets the node. Poll `status`. */
  removeNode(nodeId: NodeId, options: WriteOptions): Promise<void>;
  cancelRemoveNode(nodeId: NodeId, options: WriteOptions): Promise<void>;
  /** Fails with `unavailable` while a shard is being split for a new home. The replicas move in the background. */
  setRegions(change: RegionChange, options: WriteOptions): Promise<void>;
  setShardHome(shard: ShardId, region: string, options: WriteOptions): Promise<void>;
  transferLeadership(shard: ShardId, toNodeId: NodeId, options: CallOptions): Promise<void>;
}

export function newAdminService(shards: Shards): AdminService {
  const ask = async (request: AdminRequest, options: WriteOptions) => askEngine(shards, request, options);
  const order = async (request: AdminRequest, options: WriteOptions): Promise<void> => {
    const response = await ask(request, options);
    assert(response.type === 'accepted', 'an order is accepted or refused');
  };
  return {
    resharding: newReshardingService(shards),
    status: async (options) => {
      const response = await ask({ type: 'status' }, options);
      assert(response.type === 'status', 'a status request is answered with a status');
      return response.status;
    },
    ring: async (options) => {
      const response = await shards.admin({ type: 'ring' }, options);
      if (response.type === 'unavailable') return undefined;
      assert(response.type === 'ring', 'a ring request is answered with a report');
      return response.report;
    },
    takeOperatorEpoch: async (options) => {
      const response = await ask({ type: 'takeOperatorEpoch' }, options);
      assert(response.type === 'operatorEpoch', 'a request for an epoch is answered with one');
      return response.operatorEpoch;
    },
    raiseLevel: async (to, options) => {
      if (levels[to] === undefined)
        throw new ServiceError('invalid', `feature level must be 1 to ${newestLevel} on this node, got ${to}`, {
          field: 'level',
        });
      await order({ type: 'raiseLevel', to }, options);
    },
    order: async (what, operatorEpoch, options) => {
      await order({ type: 'order', operatorEpoch, order: { ...what, nodeId: checkNodeId(what.nodeId) } }, options);
    },
    setRegions: ({ homes, readers }, options) => order({ type: 'setRegions', homes, readers }, options),
    setShardHome: (shard, region, options) => order({ type: 'setShardHome', shard, region }, options),
    denyTokens: (ids, nowMs, options) => order({ type: 'denyTokens', ids, nowMs }, options),
    removeNode: (nodeId, options) => order({ type: 'removeNode', nodeId: checkNodeId(nodeId) }, options),
    cancelRemoveNode: (nodeId, options) => order({ type: 'cancelRemoveNode', nodeId: checkNodeId(nodeId) }, options),
    transferLeadership: (shard, toNodeId, options) => {
      return order({ type: 'transferLeadership', shard, toNodeId: checkNodeId(toNodeId) }, options);
    },
  };
}

function checkNodeId(nodeId: string): NodeId {
  if (/^[0-9a-f]{16}$/.test(nodeId)) return nodeId;
  throw new ServiceError('invalid', 'node ID must be 16 hexadecimal digits', { field: 'nodeId' });
}
