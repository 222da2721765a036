// SPDX-License-Identifier: Apache-2.0
// Implements the cluster status and the administration of nodes and shards.
import type { Json } from '@shortlink/api/operation.ts';
import type { health } from '@shortlink/api/resources/cluster-status.ts';
import type { clusterOperations } from '@shortlink/api/resources/cluster.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { healthStates } from '@shortlink/common/admin/health-states.ts';
import type { ClusterProblem, HealthState } from '@shortlink/common/admin/health-states.ts';
import { auditStatus } from '../../../services/admin/audit-log/audit-status.ts';
import type { EventService } from '../../../services/admin/audit-log/events.ts';
import { clusterProblems, healthStatus } from '../../../services/admin/cluster/cluster-health.ts';
import type { AdminService } from '../../../services/admin/cluster/nodes.ts';
import type { Handlers } from '../request/handler.ts';
import { clusterJson } from './cluster-json.ts';

export function clusterHandlers(
  admin: AdminService,
  events: EventService,
  isReady?: () => boolean,
): Handlers<typeof clusterOperations> {
  return {
    getCluster: async (_input, { options, principal }) => {
      const [status, ring] = await Promise.all([admin.status(options), admin.ring(options)]);
      const health = healthJson(clusterProblems(status, ring), principal?.scope === 'admin');
      const { hasBackupStore = false } = status;
      const json = clusterJson(status, ring);
      const self = { ...json.self, isReady: isReady?.() };
      return { ...json, self, hasBackupStore, audit: auditStatus(events.keepMs, status, ring), health };
    },
    getAvailability: async (_input, { options }) => admin.availability(options),
    raiseLevel: async ({ body }, { options }) => admin.raiseLevel(body.level, options),
    getClock: async ({ force }, { options }) => {
      const { clockMs, clusterTimeMs, heldAtMs, ...effects } = await admin.previewClock(options, force);
      const heldAt = heldAtMs === undefined ? undefined : formatTimestamp(heldAtMs);
      return { clock: formatTimestamp(clockMs), clusterTime: formatTimestamp(clusterTimeMs), heldAt, ...effects };
    },
    confirmClock: async (_input, { options }) => admin.confirmClock(options),
    correctClock: async ({ force }, { options }) => admin.correctClock(options, force),
    removeNode: async ({ id }, { options }) => admin.removeNode(id, options),
    cancelRemoveNode: async ({ id }, { options }) => admin.cancelRemoveNode(id, options),
    transferLeadership: async ({ id, body }, { options }) =>
      admin.transferLeadership(id, body.toNodeId, { deadlineMs: options.deadlineMs }),
    setRegions: async ({ body }, { options }) => admin.setRegions(body, options),
    setShardHome: async ({ id, body }, { options }) => admin.setShardHome(id, body.region, options),
    takeOperatorEpoch: async (_input, { options }) => ({ operatorEpoch: await admin.takeOperatorEpoch(options) }),
    holdNode: async ({ id, body }, { options }) =>
      admin.order({ type: 'hold', nodeId: id, durationMs: body.durationMs }, body.operatorEpoch, options),
    releaseNode: async ({ id, body }, { options }) =>
      admin.order({ type: 'release', nodeId: id }, body.operatorEpoch, options),
    hastenNode: async ({ id, body }, { options }) =>
      admin.order({ type: 'hasten', nodeId: id }, body.operatorEpoch, options),
  };
}

/** Only administrators may read the names and errors of backups. */
function healthJson(problems: readonly ClusterProblem[], isAdmin: boolean): Json<typeof health> {
  return {
    status: healthStatus(problems),
    problems: problems.map(({ reason, message, nodes }) => {
      const { severity, affects, meaning }: HealthState = healthStates[reason];
      const isVisible = isAdmin || affects.some((work) => work !== 'backups');
      return { reason, severity, affects, meaning, nodes, ...(isVisible && { message }) };
    }),
  };
}
