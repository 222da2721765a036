// SPDX-License-Identifier: Apache-2.0
// The admin service, which executes commands from users and the operator, such as removing a node or raising the
// feature level. It validates each command, sends it to the engine as an `AdminRequest`, and converts rejections to
// ServiceErrors. Slow operations, such as moving replicas, continue in the background after the call returns.
import { assert } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { levelReleases, newestLevel } from '@shortlink/common/levels.ts';
import type { OperatorCommand, RegionChange } from '../../../core/cluster/meta-commands.ts';
import type { AdminRequest, ClockPreview, NodeStatus } from '../../../ports/admin.ts';
import type { RingReport } from '../../../ports/ring-report.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { checkUndeclared, checkUndeclaredNode } from '../../shared/declared.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { sendAdminRequest } from './admin-request.ts';
import { availabilityOf, fullShardFinder } from './availability.ts';
import type { Availability } from './availability.ts';
import { healthStatus, newRecentProblems, whyClicksAreHeld } from './cluster-health.ts';
import { newReshardingService } from './resharding.ts';
import type { ReshardingService } from './resharding.ts';

interface HealthSummary {
  readonly health: ReturnType<typeof healthStatus>;
  readonly clicksHeld: string | undefined;
}

/** Cluster administration for the operator and the CLI. Methods throw ServiceError. */
export interface AdminService {
  readonly resharding: ReshardingService;
  status(options: CallOptions): Promise<NodeStatus>;
  availability(options: CallOptions): Promise<Availability & HealthSummary>;
  /** Returns the meta group leader's report on all nodes, or undefined if that leader is unreachable. */
  ring(options: CallOptions): Promise<RingReport | undefined>;
  /**
   * Makes the caller the controlling operator. Commands with an earlier epoch are rejected afterwards.
   * @returns the epoch that the caller must send with its commands
   */
  takeOperatorEpoch(options: WriteOptions): Promise<number>;
  /** Permanently raises the cluster's feature level. Rejected if any node does not support the new level. */
  raiseLevel(to: number, options: WriteOptions): Promise<void>;
  /** Returns the times, and what `confirmClock` and `correctClock` would do. */
  previewClock(options: CallOptions, force?: boolean): Promise<ClockPreview>;
  /** Ends the retention hold. Rejected while shard time is ahead of the clock. */
  confirmClock(options: WriteOptions): Promise<void>;
  /** Lowers the time of all shards to the clock, and ends the hold. `force` accepts a time that cannot be right. */
  correctClock(options: WriteOptions, force?: boolean): Promise<void>;
  /** Revokes the signed tokens with these IDs on every node. Each call changes the cluster map. */
  denyTokens(ids: readonly string[], nowMs: number, options: WriteOptions): Promise<void>;
  /** Executes an operator command. Rejected unless `operatorEpoch` is the latest epoch. */
  order(order: OperatorCommand, operatorEpoch: number, options: WriteOptions): Promise<void>;
  /** Starts moving the node's replicas elsewhere, after which the node is removed. Poll `status` for progress. */
  removeNode(nodeId: NodeId, options: WriteOptions): Promise<void>;
  cancelRemoveNode(nodeId: NodeId, options: WriteOptions): Promise<void>;
  /**
   * Fails with `unavailable` while a shard is being split for a new home region. The replicas move in the background.
   */
  setRegions(change: RegionChange, options: WriteOptions): Promise<void>;
  setShardHome(shard: ShardId, region: string, options: WriteOptions): Promise<void>;
  transferLeadership(shard: ShardId, toNodeId: NodeId, options: CallOptions): Promise<void>;
}

type Dependencies = Pick<ServiceDependencies, 'shards' | 'clock' | 'declared' | 'region'>;

export function newAdminService(dependencies: Dependencies): AdminService {
  const { shards } = dependencies;
  const send = async (request: AdminRequest, options: WriteOptions) => sendAdminRequest(shards, request, options);
  const order = async (request: AdminRequest, options: WriteOptions): Promise<void> => {
    const response = await send(request, options);
    assert(response.type === 'accepted', 'an admin command is accepted or rejected');
  };
  const status = async (options: CallOptions): Promise<NodeStatus> => {
    const response = await send({ type: 'status' }, options);
    assert(response.type === 'status', 'a status request returns a status');
    return response.status;
  };
  const recentProblems = newRecentProblems(dependencies);
  const findFullShards = fullShardFinder(dependencies);
  return {
    resharding: newReshardingService(dependencies),
    status,
    availability: async (options) => {
      const own = await status(options);
      const [full, problems] = await Promise.all([findFullShards(own), recentProblems()]);
      return {
        ...availabilityOf(own, full, problems),
        health: healthStatus(problems),
        clicksHeld: whyClicksAreHeld(problems),
      };
    },
    ring: async (options) => {
      const response = await shards.admin({ type: 'ring' }, options);
      if (response.type === 'unavailable') return undefined;
      assert(response.type === 'ring', 'a ring request returns a report');
      return response.report;
    },
    takeOperatorEpoch: async (options) => {
      const response = await send({ type: 'takeOperatorEpoch' }, options);
      assert(response.type === 'operatorEpoch', 'an epoch request returns an epoch');
      return response.operatorEpoch;
    },
    raiseLevel: async (to, options) => {
      if (levelReleases[to] === undefined)
        throw new ServiceError('invalid', `feature level must be 1 to ${newestLevel} on this node, got ${to}`, {
          field: 'level',
        });
      await order({ type: 'raiseLevel', to }, options);
    },
    order: async (command, operatorEpoch, options) => {
      await order(
        { type: 'order', operatorEpoch, order: { ...command, nodeId: checkNodeId(command.nodeId) } },
        options,
      );
    },
    setRegions: async ({ homes, readers }, options) => {
      checkUndeclared(dependencies, 'regions', options.actor);
      await order({ type: 'setRegions', homes, readers }, options);
    },
    setShardHome: (shard, region, options) => order({ type: 'setShardHome', shard, region }, options),
    previewClock: async (options, force) => {
      const response = await send({ type: 'previewClock', force }, options);
      assert(response.type === 'clock', 'a clock preview is returned');
      return response.preview;
    },
    confirmClock: (options) => order({ type: 'confirmClock' }, options),
    correctClock: (options, force) => order({ type: 'correctClock', force }, options),
    denyTokens: (ids, nowMs, options) => order({ type: 'denyTokens', ids, nowMs }, options),
    removeNode: changeMembership(dependencies, 'removeNode'),
    cancelRemoveNode: changeMembership(dependencies, 'cancelRemoveNode'),
    transferLeadership: (shard, toNodeId, options) => {
      return order({ type: 'transferLeadership', shard, toNodeId: checkNodeId(toNodeId) }, options);
    },
  };
}

function changeMembership(
  dependencies: Dependencies,
  type: 'removeNode' | 'cancelRemoveNode',
): AdminService['removeNode'] {
  return async (nodeId, options) => {
    await checkUndeclaredNode(dependencies, checkNodeId(nodeId), options);
    const response = await sendAdminRequest(dependencies.shards, { type, nodeId }, options);
    assert(response.type === 'accepted', 'an admin command is accepted or rejected');
  };
}

function checkNodeId(nodeId: string): NodeId {
  if (/^[0-9a-f]{16}$/.test(nodeId)) return nodeId;
  throw new ServiceError('invalid', 'node ID must be 16 hexadecimal digits', { field: 'nodeId' });
}
