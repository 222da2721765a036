// SPDX-License-Identifier: Apache-2.0
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import type { StatusView } from './status-view.ts';

const shownShards = 32;

/** Formats the state of one cluster for the terminal, as `kubectl shortlink status` prints it. */
export function statusText(view: StatusView): string {
  const parts = [renderPairs(summaryOf(view)), regionsTable(view), nodesTable(view), shardsTable(view)];
  const bad = view.badConditions.map(({ type, status, reason, message }) => [type, status, reason, message]);
  parts.push(
    bad.length === 0 ? 'All conditions are healthy.' : renderTable(['condition', 'is', 'reason', 'message'], bad),
  );
  return parts.filter((part) => part !== '').join('\n\n');
}

/** Formats several clusters, one line each. */
export function listText(views: readonly StatusView[]): string {
  const rows = views.map((view) => [
    view.namespace,
    view.name,
    phaseWithCause(view),
    readyText(view),
    view.shardsWithoutLeader.length === 0
      ? String(view.shardCount)
      : `${view.shardCount} (${view.shardsWithoutLeader.length} without a leader)`,
    view.chunks === null ? '' : String(view.chunks.total ?? 0),
    view.ring === null ? '' : ringText(view.ring),
    view.version ?? '',
    view.plan?.waitingFor ?? view.plan?.step ?? '',
  ]);
  const head = ['namespace', 'name', 'phase', 'ready', 'shards', 'chunks', 'ring', 'version', 'doing'];
  return renderTable(head, rows);
}

function summaryOf(view: StatusView): Record<string, string | undefined> {
  const { chunks, plan, ring, version } = view;
  return {
    cluster: `${view.namespace}/${view.name}`,
    phase: phaseText(view),
    operator:
      view.operatorSilentSince === null
        ? undefined
        : `has not reported since ${view.operatorSilentSince}; only pod state is current. Check the operator’s Deployment.`,
    ready: readyText(view),
    image: view.image === null ? undefined : `${view.image}${version === null ? '' : ` (version ${version})`}`,
    id: view.clusterID ?? undefined,
    ring: ring === null ? undefined : ringText(ring),
    chunks: chunks === null ? undefined : `${chunks.total ?? 0}, ${chunks.underReplicated ?? 0} under-replicated`,
    resharding: reshardingText(view),
    level: levelText(view),
    uploads: uploadText(view),
    'restorable from': view.backup?.earliest,
    'last backup': backupText(view),
    certificates: view.certificates ?? undefined,
    step: plan === null ? 'nothing to do' : (plan.step ?? ''),
    because: plan?.reason,
    'waiting for': plan?.waitingFor,
    since: plan?.since,
    'steps after it': plan?.remaining === undefined || plan.remaining === 0 ? undefined : String(plan.remaining),
  };
}

/** Adds the failures that `phase` does not show, as in `Ready, uploads failing`. */
function phaseWithCause({ phase, summary }: StatusView): string {
  const [, state, cause] = /^(Serving|Blocked|Stalled): (.*)$/s.exec(summary ?? '') ?? [];
  if (state === undefined) return phase;
  return state === 'Serving' ? `${phase}, ${cause}` : `${phase}, ${state.toLowerCase()}`;
}

function phaseText(view: StatusView): string {
  const { isCurrent, operatorSilentSince } = view;
  const phase = phaseWithCause(view);
  if (operatorSilentSince !== null) return `unknown; it was ${phase} when the operator last reported`;
  return isCurrent ? phase : `${phase} (the operator has not processed the newest spec yet)`;
}

function readyText({ replicas: { ready, wanted } }: StatusView): string {
  return `${ready}/${wanted}`;
}

function ringText({ epoch, balanced, held }: NonNullable<StatusView['ring']>): string {
  const state = balanced === true ? 'balanced' : 'not balanced';
  return `epoch ${epoch ?? 0}, ${state}${held === undefined ? '' : `, held: ${held}`}`;
}

function levelText({ level }: StatusView): string | undefined {
  if (level === null) return undefined;
  return [String(level.current ?? 0), ...(level.message === undefined ? [] : [level.message])].join('. ');
}

function backupText({ backup }: StatusView): string | undefined {
  if (backup?.last === undefined) return undefined;
  return `${backup.lastName ?? ''} at ${backup.last}; last verification: ${backup.verifiedAt ?? 'none'}`;
}

function uploadText({ upload }: StatusView): string | undefined {
  if (upload === null) return undefined;
  const { reason, requestedAt, completedAt, pendingShards, nextScheduleTime } = upload;
  const last =
    completedAt === undefined
      ? `running since ${requestedAt ?? '?'}, ${pendingShards === undefined ? '? shards' : counted(pendingShards, 'shard')} remaining`
      : `complete at ${completedAt}`;
  const parts = requestedAt === undefined && completedAt === undefined ? [] : [`${reason ?? 'last'}: ${last}`];
  return [...parts, ...(nextScheduleTime === undefined ? [] : [`next at ${nextScheduleTime}`])].join('; ');
}

function regionsTable({ regions }: StatusView): string {
  if (regions.length === 0) return '';
  const rows = regions.map(({ name, role, nodes, aliveNodes, shards, lagSeconds }) => [
    name,
    role,
    `${aliveNodes}/${nodes}`,
    cell(shards),
    lagSeconds === undefined ? '' : `${lagSeconds} s`,
  ]);
  return withoutEmptyColumns(['region', 'role', 'alive', 'shards', 'lag'], rows);
}

function nodesTable({ nodes }: StatusView): string {
  if (nodes.length === 0) return '';
  const head = [
    'node',
    'id',
    'zone',
    'state',
    'ready',
    'leads',
    'chunks',
    'version',
    'image',
    'machine',
    'restarts',
    'problem',
  ];
  const rows = nodes.map((node) => [
    node.pod ?? '',
    node.id,
    node.zone ?? '',
    node.state,
    cell(node.ready),
    cell(node.shardsLed),
    cell(node.chunksHeld),
    node.version ?? '',
    node.image ?? '',
    node.machine ?? '',
    cell(node.restarts),
    node.problem ?? '',
  ]);
  return withoutEmptyColumns(head, rows);
}

function shardsTable({ shards, shardCount, shardsWithoutLeader }: StatusView): string {
  if (shards.length === 0) return '';
  // Shards without a leader come first, since they need attention.
  const sorted = [...shards].sort(
    (a, b) => Number(a.leader !== undefined) - Number(b.leader !== undefined) || a.id - b.id,
  );
  const rows = sorted
    .slice(0, shownShards)
    .map(({ id, leader, home = '', voters, learners, readers, range = '', size = '', writes }) => [
      String(id),
      leader ?? 'NONE',
      home,
      cell(voters),
      cell(learners),
      cell(readers),
      range,
      size,
      cell(writes),
    ]);
  const table = withoutEmptyColumns(
    ['shard', 'leader', 'home', 'voters', 'learners', 'readers', 'range', 'size', 'writes/s'],
    rows,
  );
  const more = shardCount > rows.length ? [`… ${shardCount - rows.length} more; use --output json to list all`] : [];
  const leaderless =
    shardsWithoutLeader.length === 0 ? [] : [`${counted(shardsWithoutLeader.length, 'shard')} without a leader`];
  return [table, ...more, ...leaderless].join('\n');
}

function withoutEmptyColumns(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const isUsed = head.map((_, i) => rows.some((row) => (row[i] ?? '') !== ''));
  const pick = (row: readonly string[]): string[] => row.filter((_, i) => isUsed[i]);
  return renderTable(pick(head), rows.map(pick));
}

function cell(value: number | boolean | null | undefined): string {
  if (value === null || value === undefined) return '';
  return typeof value === 'number' ? String(value) : value ? 'yes' : 'no';
}

function reshardingText({ resharding }: StatusView): string | undefined {
  if (resharding === null) return undefined;
  const { operation, percent = 0, waitingFor } = resharding;
  return `${operation}, ${percent} %${waitingFor === undefined ? '' : `, waiting for ${waitingFor}`}`;
}
