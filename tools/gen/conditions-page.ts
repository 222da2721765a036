// SPDX-License-Identifier: Apache-2.0
import { healthReasons } from '@shortlink/common/admin/health-states.ts';
import { backupEventTable } from '../../operator/src/reconcile/status/backup-status.ts';
import { conditionTable } from '../../operator/src/reconcile/status/condition-table.ts';
import { eventReason, eventTable, failedEventReason } from '../../operator/src/reconcile/status/event-table.ts';
import { failureEventTable } from '../../operator/src/reconcile/status/failure-events.ts';
import { reasonIn } from '../../operator/src/reconcile/status/health-reasons.ts';
import { reshardingEventTable } from '../../operator/src/reconcile/status/resharding-status.ts';
import { restoreEvent } from '../../operator/src/reconcile/status/restore-event.ts';
import { code, page, table } from './base/markdown.ts';

const intro = `The operator reports a cluster's state through conditions and events. View them with \`kubectl get slc NAME -o wide\`,
\`kubectl describe slc NAME\` or \`kubectl shortlink status NAME\`. Condition types and reasons are stable, as are event reasons.
Messages may change between releases.

Alert on \`Ready\`, \`Degraded\`, \`UploadsHealthy\`, \`BackupsCurrent\`, \`JobsHealthy\`, \`RegionsHealthy\` and \`CertificatesValid\`.
All conditions are exported in the metric \`shortlink_operator_cluster_condition\`. \`status.plan\` shows the current operation and what it is waiting for.`;

const conditionsIntro = `Each condition has a status, a machine-readable reason, a message, the observed generation and the time of its last transition.`;

const eventsIntro = `The operator records a \`Normal\` event for each completed step, with its target and cause. A failed step produces a \`Warning\` event
and is retried with backoff, while \`Degraded\` reports \`StepFailed\`. Repeated events increment a counter, and each reason has its own rate limit. Kubernetes keeps events for about an hour.`;

function healthNote(type: string, listed: object): readonly string[] {
  const reasons = healthReasons
    .flatMap((state) => reasonIn(type, state) ?? [])
    .filter(({ reason }) => !(reason in listed));
  return [...Map.groupBy(reasons, ({ status }) => status)].map(
    ([status, group]) =>
      `It is also ${code(status)} in these [health states](health.md): ${group.map(({ reason }) => code(reason)).join(', ')}.`,
  );
}

/** Renders the reference page for a ShortLinkCluster's conditions and events, including their reasons. */
export function conditionsPage(): string {
  const conditions = Object.entries(conditionTable).flatMap(([type, { meaning, reasons }]) => [
    `### ${type}`,
    `\`True\`: ${meaning}`,
    table(
      ['reason', 'status', 'meaning', 'what to do'],
      Object.entries(reasons).map(([reason, text]) => [code(reason), text.status, text.meaning, text.todo]),
    ),
    ...healthNote(type, reasons),
  ]);
  const kinds = Object.keys(eventTable) as (keyof typeof eventTable)[];
  const events = kinds.map((kind) => {
    const { meaning, failed } = eventTable[kind];
    return [code(eventReason(kind)), meaning, code(failedEventReason(kind)), failed];
  });
  return page('Conditions and events', 'operator/src/reconcile/status/condition-table.ts and event-table.ts', [
    intro,
    '## Conditions',
    conditionsIntro,
    ...conditions,
    '## Events',
    eventsIntro,
    table(['reason', 'meaning', 'reason on failure', 'what to check'], events),
    'These `Warning` events report failures that are not the result of a step:',
    table(
      ['reason', 'meaning'],
      Object.entries(failureEventTable).map(([reason, meaning]) => [code(reason), meaning]),
    ),
    'When a change of `spec.domains` affects short URLs, the `Warning` event `LinksStranded` reports the number of links.',
    'When the nodes enter a [health state](health.md), the operator records an event with that reason: `Normal` for the severity `unknown`, and otherwise `Warning`.',
    'The operator also reports the [splits and merges](../operations/shards.md) and the [backups](../operations/backup.md) that the cluster performs.',
    table(
      ['reason', 'type', 'meaning'],
      Object.values({ ...reshardingEventTable, ...backupEventTable, restoreEvent }).map(({ reason, type, meaning }) => [
        code(reason),
        type,
        meaning,
      ]),
    ),
  ]);
}
