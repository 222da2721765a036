// SPDX-License-Identifier: Apache-2.0
// Summarizes a status in a few words, for the STATUS column of `kubectl get`.
import type { HealthReason } from '@shortlink/common/admin/health-states.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import type { ConditionsItemStatus, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { ReasonOf } from './condition-table.ts';

const causes: Readonly<Record<string, string>> = {
  QuorumLost: 'quorum lost',
  StepFailed: 'a step failed',
  Refused: 'change rejected',
  OtherCluster: 'pods of another cluster',
  NodesFenced: 'node fenced',
  PodRefused: 'pod rejected',
  PodNotReady: 'pod not ready',
  RegionProblem: 'region problem',
  NodeNotAlive: 'node unresponsive',
  PeersDisconnected: 'nodes disconnected',
  Superseded: 'superseded',
  HistoryDiverged: 'history diverged',
} satisfies Partial<Record<ReasonOf<'Degraded'> | HealthReason, string>>;

/** The other reasons of `Stalled` are described by what the rollout is waiting for. */
const stalledCauses: Readonly<Record<string, string>> = {
  Refused: 'change rejected',
  DomainRejected: 'domain rejected',
  ObjectStoreFailed: 'object store failing',
} satisfies Partial<Record<ReasonOf<'Stalled'>, string>>;

/** The conditions that do not affect `Degraded`, but still keep a cluster from being healthy. */
const warnings = [
  ['UploadsHealthy', 'uploads failing'],
  ['BackupsCurrent', 'backups not current'],
  ['JobsHealthy', 'jobs failing'],
  ['CertificatesValid', 'certificates invalid'],
  ['RegionsHealthy', 'region unavailable'],
  ['DomainsSynced', 'domains not synced'],
  ['RingBalanced', 'ring not balanced'],
] as const;

/**
 * Returns a summary that starts with the most severe fact, such as `Quorum lost`, `Degraded: 2 nodes down`, `Scaling`
 * or `Healthy`.
 */
export function summaryOf(status: ShortLinkClusterStatus): string {
  const find = (type: string) => conditionIn(status, type);
  const [ready, degraded, progressing] = [find('Ready'), find('Degraded'), find('Progressing')];
  const halt = haltSummary(status);
  if (halt !== undefined) return halt;
  const isReady = ready?.status === 'True';
  const activity = progressing?.status === 'True' ? progressing.reason : undefined;
  // The nodes of a new cluster miss heartbeats while they start.
  if (activity === 'Creating' && degraded?.reason === 'NodeNotAlive') return activity;
  if (degraded?.status === 'True') {
    const state = activity === undefined || activity === 'Recovering' ? 'Degraded' : activity;
    return `${isReady ? state : 'Not ready'}: ${causeOf(status, degraded.reason)}`;
  }
  if (!isReady) return activity === 'Creating' || activity === 'Resuming' ? activity : 'Not ready';
  if (find('Paused')?.status === 'True') return 'Paused';
  if (activity !== undefined) return activity;
  const warning = warnings.find(([type]) => find(type)?.status === 'False' && find(type)?.reason !== 'Disabled');
  return warning === undefined ? healthSummary(status) : `Serving: ${warning[1]}`;
}

function conditionIn({ conditions = [] }: ShortLinkClusterStatus, type: string): ConditionsItemStatus | undefined {
  return conditions.find((one) => one.type === type);
}

/** Summarizes the states in which the cluster or its rollout has stopped. */
function haltSummary(status: ShortLinkClusterStatus): string | undefined {
  const ready = conditionIn(status, 'Ready');
  if (ready?.reason === 'Suspended') return 'Suspended';
  if (ready?.reason === 'QuorumLost') return 'Quorum lost';
  if (conditionIn(status, 'Degraded')?.reason === 'Left') return 'Left the cluster';
  const stopped = conditionIn(status, 'Stalled') ?? conditionIn(status, 'Blocked');
  return stopped && `${stopped.type}: ${stalledCauses[stopped.reason] ?? status.rollout?.cause ?? stopped.reason}`;
}

/** Summarizes the problems that no condition reports as a failure. */
function healthSummary({ problems }: ShortLinkClusterStatus): string {
  if (problems === undefined) return 'Healthy';
  if (problems.includes('CertificateInvalid')) return 'Serving: certificates invalid';
  if (problems.includes('SearchIndexFull') || problems.includes('ClickIndexFull')) return 'Serving: index full';
  if (problems.includes('BlocklistUnusable')) return 'Serving: blocklist unusable';
  return problems.includes('PublicUrlCaptured') ? 'Serving: public URL captured' : 'Serving: health unknown';
}

function causeOf({ nodes = [], cutOffPods = [], ring }: ShortLinkClusterStatus, reason: string): string {
  const down = nodes.filter(({ state }) => state === 'DOWN' || state === 'OUT').length;
  if (cutOffPods.length > 0 && cutOffPods.length >= down) return `${counted(cutOffPods.length, 'pod')} cut off`;
  if (down === 0) return causes[reason] ?? reason;
  return `${counted(down, 'node')} down${ring?.held === undefined ? '' : ', repair paused'}`;
}
