// SPDX-License-Identifier: Apache-2.0
// Records a Warning when the status begins to show a failure.
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import { isTrue } from '../kube/kube-views.ts';
import type { ClusterEvent } from './event-table.ts';

/** The reasons of these events, with their meaning for the reference page. */
export const failureEventTable = {
  QuorumLost: 'A shard or the meta group has lost its quorum.',
  NotReady: '`Ready` has become false for another reason, other than `spec.suspend`.',
  NodeOut: 'A node has become OUT, so its replicas and chunks move to other nodes.',
  NoBackupUrl: 'Backups were configured or made, but `spec.backup.url` is not set.',
  RolloutBlocked: '`Blocked` has become true.',
  RolloutStalled: '`Stalled` has become true.',
} as const;

/** Compares the new status with the cluster's stored one. */
export function newFailureEvents(cluster: ShortLinkCluster, status: ShortLinkClusterStatus): readonly ClusterEvent[] {
  const before = cluster.status ?? {};
  const events: ClusterEvent[] = [];
  const warn = (reason: keyof typeof failureEventTable, note: string): void => {
    events.push({ regarding: cluster, type: 'Warning', action: 'CheckHealth', reason, note });
  };

  const readyBefore = before.conditions?.find(({ type }) => type === 'Ready');
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  if (ready?.status === 'False' && ready.reason !== readyBefore?.reason) {
    if (ready.reason === 'QuorumLost') warn('QuorumLost', ready.message);
    else if (ready.reason !== 'Suspended' && readyBefore !== undefined && readyBefore.status !== 'False')
      warn('NotReady', ready.message);
  }

  for (const { id, pod = id, state } of status.nodes ?? []) {
    const wasOut = before.nodes?.some((node) => node.id === id && node.state === 'OUT') === true;
    if (state === 'OUT' && !wasOut) warn('NodeOut', `Node ${pod} (${id}) is OUT, because it has stopped responding.`);
  }

  const noUrl = missingBackupUrl(status);
  if (noUrl !== undefined && missingBackupUrl(before) === undefined) warn('NoBackupUrl', noUrl);

  for (const { type, message } of status.conditions ?? [])
    if ((type === 'Blocked' || type === 'Stalled') && !isTrue(before.conditions, type)) warn(`Rollout${type}`, message);
  return events;
}

function missingBackupUrl({ conditions }: ShortLinkClusterStatus): string | undefined {
  return conditions?.find(({ reason }) => reason === 'NoBackupUrl')?.message;
}
