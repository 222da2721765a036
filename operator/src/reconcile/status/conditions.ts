// SPDX-License-Identifier: Apache-2.0
// Computes a cluster's conditions, such as Ready, Degraded and Progressing, with their reasons and messages.
import { behindGenerations } from '@shortlink/common/admin/health-states.ts';
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { replicasOf } from '../../crd/replicas.ts';
import type {
  ConditionsItemStatus,
  ShortLinkCluster,
  ShortLinkClusterStatus,
} from '../../crd/shortlink-cluster.gen.ts';
import type { TlsIntent } from '../../plan/intent.ts';
import { noZone } from '../../plan/observed.ts';
import type { Observed, PodState } from '../../plan/observed.ts';
import { startMs } from '../../plan/previous-template.ts';
import type { Plan, Progress } from '../../plan/step.ts';
import type { UploadReport } from '../../ports/cluster-api.ts';
import type { BackupReport } from '../../ports/recovery-api.ts';
import { isTrue } from '../kube/kube-views.ts';
import { timeText } from '../kube/time-text.ts';
import { memoryLimitText } from '../observe/memory-limit.ts';
import { uploadSchedule } from '../uploads/upload-schedule.ts';
import { isPending } from '../uploads/uploads.ts';
import { backupVerdicts } from './backup-status.ts';
import { withProgressCheck } from './blocked-rollout.ts';
import { certificatesVerdict } from './certificates-verdict.ts';
import type { ConditionType, ReasonOf } from './condition-table.ts';
import { actionText } from './event-text.ts';
import { jobsRunning, partitionVerdict, withHealth } from './health-status.ts';
import { quorumLossText, sharedMachineText } from './outage-text.ts';
import { readyPodCount } from './ready-pods.ts';
import { regionsVerdict } from './region-status.ts';
import { releaseVerdict } from './release-status.ts';
import { lossSentences, ringVerdict } from './ring-status.ts';
import { rolloutVerdicts } from './rollout-status.ts';
import { sentence } from './sentence.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

const lateMs = hourMs;

/** The facts from which the conditions are derived. */
export interface Situation {
  readonly cluster: ShortLinkCluster;
  readonly observed: Observed;
  readonly plan: Plan;
  /** The status fields that the assessment has decided. */
  readonly records?: Pick<ShortLinkClusterStatus, 'objectStore' | 'workingTemplate'>;
  /** The hash of the pod template that the spec requires. */
  readonly templateHash?: string | undefined;
  /** Undefined if traffic between nodes is not encrypted. */
  readonly tls: TlsIntent | undefined;
  /** Why the last step failed, if it did, worded to follow "The operator". */
  readonly failure: string | undefined;
  /** Each shard's pending uploads; undefined if no node reports them. */
  readonly uploads: readonly UploadReport[] | undefined;
  /** Undefined if no node reports on backups. */
  readonly backups?: BackupReport | undefined;
  /** Why a PodMonitor cannot be created; undefined if it can. */
  readonly podMonitorProblem?: string | undefined;
  /** Undefined if the spec declares no domain. */
  readonly domains?: Verdict | undefined;
}

/**
 * Returns all conditions, and what a rollout is waiting for. A condition keeps its transition time as long as its status
 * stays the same.
 */
export function conditionsOf(situation: Situation): Pick<ShortLinkClusterStatus, 'conditions' | 'rollout'> {
  const { cluster, observed } = situation;
  const own = verdicts(situation).map((one) => withHealth(one, observed));
  const { verdicts: all, ...rollout } = withProgressCheck(situation, own);
  return { ...rollout, conditions: all.map((one) => conditionOf(cluster, one, observed.nowMs)) };
}

/**
 * Returns the previous conditions, with Degraded set to the failure that prevents the operator from observing the
 * cluster.
 */
export function conditionsAfterFailure(
  cluster: ShortLinkCluster,
  failure: string,
  nowMs: number,
): readonly ConditionsItemStatus[] {
  const message = `${failure}. The rest of the status was written before this failure.`;
  const degradedNow = conditionOf(cluster, verdict('Degraded', 'StepFailed', message), nowMs);
  const others = cluster.status?.conditions?.filter(({ type }) => type !== degradedNow.type) ?? [];
  return [...others, degradedNow];
}

function conditionOf(
  { metadata: { generation }, status }: ShortLinkCluster,
  one: Verdict,
  nowMs: number,
): ConditionsItemStatus {
  const before = status?.conditions?.find(({ type }) => type === one.type);
  const lastTransitionTime = before?.status === one.status ? before.lastTransitionTime : timeText(nowMs);
  return { ...one, lastTransitionTime, ...(generation === undefined ? {} : { observedGeneration: generation }) };
}

function verdicts(situation: Situation): Verdict[] {
  const { cluster, observed } = situation;
  const regions = regionsVerdict(cluster, observed);
  return [
    ready(situation),
    progressing(situation),
    degraded(situation, regions),
    during(situation, 'Scaling', { busy: 'Scaling', idle: 'NumberOfNodesAsWanted' }),
    during(situation, 'Upgrading', { busy: 'Upgrading', idle: 'PodsAsWanted' }),
    during(situation, 'StorageResizing', { busy: 'Resizing', idle: 'VolumesAsWanted' }),
    uploads(situation),
    ...backupVerdicts(cluster, situation.backups, observed),
    jobsRunning,
    ringVerdict(cluster, observed),
    certificatesVerdict(observed, situation.tls),
    zones(observed),
    podsSpread(observed),
    ...(regions === undefined ? [] : [regions]),
    sizeAdvised(situation),
    releaseVerdict(observed),
    ...monitored(situation),
    ...(situation.domains === undefined ? [] : [situation.domains]),
    ...rolloutVerdicts(situation, activityText(cluster, situation.plan)),
    cluster.spec.paused
      ? verdict('Paused', 'SpecPaused', pausedText)
      : verdict('Paused', 'NotPaused', 'Reconciliation is active.'),
    cluster.spec.suspend
      ? verdict('Suspended', 'SpecSuspend', 'spec.suspend is true: there are no pods, and the volumes are kept.')
      : verdict('Suspended', 'NotSuspended', 'The cluster is not suspended.'),
  ];
}

const pausedText =
  'spec.paused is true: the operator only updates the status, and routes traffic to the pods that have a quorum.';

function progressing({ cluster, observed, plan, domains }: Situation): Verdict {
  if (cluster.spec.paused) return verdict('Progressing', 'Paused', pausedText);
  if (plan.progress === undefined) {
    const rejection = plan.rejections[0] ?? (domains?.reason === 'Rejected' ? domains.message : undefined);
    return rejection === undefined
      ? verdict('Progressing', 'AsWanted', 'The cluster matches its spec.')
      : verdict('Progressing', 'Refused', rejection);
  }
  // The first start includes waits that would otherwise count as recovering or scaling.
  const before = cluster.status?.conditions?.find(({ type }) => type === 'Progressing');
  const isFirstStart = before?.reason === 'Creating' && before.observedGeneration === cluster.metadata.generation;
  if (
    isFirstStart &&
    observed.quorumLoss === undefined &&
    ['Recovering', 'Scaling', 'Updating'].includes(plan.progress)
  )
    return verdict('Progressing', 'Creating', activityText(cluster, plan));
  // While the operator waits for the last pod of a rolling update, the plan's progress is `Recovering`. Report
  // `Upgrading` instead, because the wait is still part of the upgrade.
  const isLastOfUpdate = plan.progress === 'Recovering' && isTrue(cluster.status?.conditions, 'Upgrading');
  return verdict('Progressing', isLastOfUpdate ? 'Upgrading' : plan.progress, activityText(cluster, plan));
}

/** The operations that have their own conditions. */
const separate: ReadonlySet<Progress> = new Set<Progress>(['Scaling', 'Upgrading', 'Resizing']);

/**
 * Computes a condition that is true during one kind of operation, such as Upgrading. Once the condition is true, it
 * stays true during generic work that has no condition of its own, such as waiting for a pod. The plan shows only
 * generic work between two steps and while the last pod starts. If the condition became false at those times, `kubectl
 * wait --for=condition=Upgrading=false` would return too early.
 */
function during<T extends 'Scaling' | 'Upgrading' | 'StorageResizing'>(
  { cluster, plan }: Situation,
  type: T,
  reasons: { readonly busy: Progress & ReasonOf<T>; readonly idle: ReasonOf<T> },
): Verdict {
  if (cluster.spec.paused) return verdict<ConditionType>(type, 'Paused', pausedText);
  const isOngoing = plan.unfinished.some((one) => !separate.has(one)) && isTrue(cluster.status?.conditions, type);
  return isOngoing || plan.unfinished.includes(reasons.busy)
    ? verdict(type, reasons.busy, activityText(cluster, plan))
    : verdict(type, reasons.idle, 'No such change is in progress.');
}

const meshText =
  'The pods are in a service mesh: exclude ports 8082 and 8086 from mesh TLS so that the operator can connect (docs/operations/security.md, "In a service mesh").';

function tokenText({ tokenSecret = '' }: PodState): string {
  return `The nodes do not accept the admin token of Secret ${tokenSecret} yet, so the operator cannot read their state. A changed Secret can take two minutes to reach the pods, and a deleted one must be created again. Redirects are not affected.`;
}

/** True when redirects and writes are served: a pod is ready, and every shard has a leader. */
function ready({ cluster, observed }: Situation): Verdict {
  const { pods, clusterState, quorumLoss } = observed;
  if (cluster.spec.suspend) return verdict('Ready', 'Suspended', 'spec.suspend is true.');
  if (quorumLoss !== undefined) return verdict('Ready', 'QuorumLost', quorumLossText(quorumLoss, observed));
  const count = readyPodCount(observed);
  if (observed.detachment?.kind === 'isolated') {
    return count > 0
      ? verdict(
          'Ready',
          'ServingIsolated',
          `${count} of ${replicasOf(cluster)} pods are ready, but the first region is unavailable.`,
        )
      : verdict('Ready', 'Isolated', 'The first region is unavailable, so the pods serve only stale redirects.');
  }
  const hasLeaders = clusterState?.shards.every(({ leaderNodeId }) => leaderNodeId !== undefined) === true;
  const rejecting = pods.toSorted((a, b) => a.ordinal - b.ordinal).find(({ rejectsToken }) => rejectsToken === true);
  if (!hasLeaders && rejecting !== undefined) return verdict('Ready', 'TokenRejected', tokenText(rejecting));
  // If Kubernetes reports a pod as ready but its node sends no report, the missing report is a more precise cause than
  // "no pod is ready".
  const isSilent = (pod: PodState): boolean => pod.isProbeReady === true && pod.waitsFor === undefined;
  if (count === 0 && !pods.some(isSilent)) return verdict('Ready', 'NoPodReady', 'No pod is ready.');
  if (clusterState === undefined) {
    const text = 'No pod reports the state of the cluster, or the cluster has not formed yet.';
    return verdict('Ready', 'NoAnswer', pods.some(({ isInMesh }) => isInMesh) ? `${text} ${meshText}` : text);
  }
  const without = clusterState.shards.filter(({ leaderNodeId }) => leaderNodeId === undefined);
  if (without.length > 0)
    return verdict(
      'Ready',
      'ShardsWithoutLeader',
      `Shards without a leader: ${without.map(({ id }) => shardName(id)).join(', ')}.`,
    );
  return verdict(
    'Ready',
    'Serving',
    `${count} of ${replicasOf(cluster)} pods are ready, and every shard has a leader.`,
  );
}

/**
 * Computes the Degraded condition. For every reason with the status True, the message also names each node that is not
 * alive, and mentions the rebalancing brake if it is on.
 */
function degraded(situation: Situation, regions: Verdict | undefined): Verdict {
  const { clusterState } = situation.observed;
  const losses = clusterState === undefined ? [] : lossSentences(clusterState);
  const cause = degradedCause(situation, regions);
  if (cause?.status === 'True') return { ...cause, message: [cause.message, ...losses].join(' ') };
  if (cause !== undefined) return cause;
  return losses.length === 0
    ? (partitionVerdict(situation.observed) ?? verdict('Degraded', 'Whole', 'Every node is alive.'))
    : verdict('Degraded', 'NodeNotAlive', losses.join(' '));
}

function degradedCause(
  { cluster, observed, plan, failure }: Situation,
  regions: Verdict | undefined,
): Verdict | undefined {
  if (observed.quorumLoss !== undefined)
    return verdict('Degraded', 'QuorumLost', quorumLossText(observed.quorumLoss, observed));
  if (failure !== undefined) return verdict('Degraded', 'StepFailed', `The operator ${failure}`);
  const { clusterId = '', foreignPods = [] } = observed.clusterState ?? {};
  if (foreignPods.length > 0) {
    const pods = foreignPods.map((one) => `${one.name} (${one.clusterId})`).toSorted();
    const message = `Pods that belong to a cluster other than ${clusterId}: ${pods.join(', ')}.`;
    return verdict('Degraded', 'OtherCluster', message);
  }
  const [rejection] = plan.rejections;
  if (rejection !== undefined) return verdict('Degraded', 'Refused', rejection);
  if (cluster.spec.suspend) return verdict('Degraded', 'Suspended', 'spec.suspend is true.');
  const fenced = observed.pods.filter(({ isFenced }) => isFenced).map(({ name }) => name);
  if (fenced.length > 0) return verdict('Degraded', 'NodesFenced', `Fenced by spec.fencedNodes: ${fenced.join(', ')}.`);
  const [rejected] = observed.rejectedPods ?? [];
  if (rejected !== undefined)
    return verdict('Degraded', 'PodRefused', `Pod ${rejected[0]} is missing: ${rejected[1]}.`);
  const unhealthy = observed.pods.flatMap(({ name, isReady, problem }) =>
    isReady || problem === undefined ? [] : sentence(`Pod ${name}: ${problem}`),
  );
  const limit = observed.pods.find(({ isReady, lowMemoryLimit }) => !isReady && lowMemoryLimit)?.lowMemoryLimit;
  const advice = limit === undefined ? [] : [memoryLimitText(limit)];
  if (unhealthy.length > 0) return verdict('Degraded', 'PodNotReady', [...advice, ...unhealthy].join(' '));
  if (regions?.reason === 'Left') return verdict('Degraded', 'Left', regions.message);
  if (regions?.status === 'False' && regions.reason !== 'RegionUnavailable')
    return verdict('Degraded', 'RegionProblem', regions.message);
  const { drainedNodes } = cluster.spec;
  const replicas = replicasOf(cluster);
  const members = observed.pods.filter(({ name, ordinal }) => ordinal < replicas && !drainedNodes.includes(name));
  // Check the lowest ordinal first, because that node forms the cluster and the others may be waiting for it.
  const inOrder = members.toSorted((a, b) => a.ordinal - b.ordinal);
  const late = inOrder.find((pod) => pod.waitsFor !== undefined && isLate(pod, observed.nowMs));
  if (late?.waitsFor !== undefined) {
    const cause = late.obstacle ?? `it is waiting for ${late.waitsFor}`;
    return verdict('Degraded', 'PodNotReady', `Pod ${late.name} is not ready: ${cause}.`);
  }
  if (observed.clusterState === undefined)
    return verdict('Degraded', 'NoAnswer', 'No node reports which nodes are alive.');
  return undefined;
}

/** Returns whether a pod has been unready for longer than a normal startup takes, or cannot become ready. */
function isLate({ isReady, unreadySinceMs, lacksStore }: PodState, nowMs: number): boolean {
  if (lacksStore === true) return true;
  return !isReady && unreadySinceMs !== undefined && nowMs - unreadySinceMs > startMs;
}

function uploads({ cluster, observed: { nowMs, clusterState }, uploads: shards }: Situation): Verdict {
  const type = 'UploadsHealthy';
  if (cluster.spec.objectStore === undefined)
    return verdict(type, 'NoObjectStore', 'spec.objectStore is not set: links are stored on the nodes only.');
  const schedule = uploadSchedule(cluster);
  if (schedule !== undefined && 'problem' in schedule) return verdict(type, 'WrongSchedule', schedule.problem);
  if (shards === undefined) return verdict(type, 'NoAnswer', 'No node reports its upload status.');
  const behind = shards.filter(({ waiting }) => waiting >= behindGenerations);
  if (behind.length > 0) return verdict(type, 'Behind', `Uploads are behind: ${behind.map(waitingText).join(', ')}.`);
  const failing = clusterState?.nodes.find(({ objectStoreProblem }) => objectStoreProblem !== undefined);
  if (failing?.objectStoreProblem !== undefined)
    return verdict(type, 'Failing', `Node ${failing.name}: ${failing.objectStoreProblem}`);
  const { requestedAt = '', completedAt } = cluster.status?.upload ?? {};
  const waiting = shards.filter((one) => isPending(one, requestedAt));
  if (completedAt === undefined && waiting.length > 0 && nowMs - Date.parse(requestedAt) > lateMs)
    return verdict(
      type,
      'Late',
      `The upload requested at ${requestedAt} is not complete: ${waiting.map(waitingText).join(', ')}.`,
    );
  return verdict(type, 'Uploading', 'Uploads to the object store are succeeding.');
}

function waitingText({ shard, waiting }: UploadReport): string {
  return `${shardName(shard)} has ${counted(waiting, 'generation')} waiting`;
}

function zones({ pods, kubeNodes }: Observed): Verdict {
  const unknown = pods.find(({ kubeNode, zone }) => kubeNode !== undefined && (zone ?? noZone) === noZone);
  if (unknown === undefined) return verdict('ZonesKnown', 'Known', 'The zone of every pod is known.');
  const machine = kubeNodes.find(({ name }) => name === unknown.kubeNode);
  return machine === undefined
    ? verdict(
        'ZonesKnown',
        'NodesNotReadable',
        `The operator cannot read Node ${unknown.kubeNode}: copies are spread without regard to zones.`,
      )
    : verdict('ZonesKnown', 'NoLabel', `Node ${machine.name} has no zone label.`);
}

function podsSpread(observed: Observed): Verdict {
  const machines = Map.groupBy(observed.pods, ({ kubeNode }) => kubeNode);
  const shared = [...machines].flatMap(([machine, its]) =>
    machine === undefined || its.length < 2 ? [] : [sharedMachineText(machine, its, observed)],
  );
  return shared.length === 0
    ? verdict('PodsSpread', 'Apart', 'Every pod runs on a different machine.')
    : verdict('PodsSpread', 'MachineShared', shared.join(' '));
}

/** Returns the Monitored condition, which exists only if the spec enables a PodMonitor. */
function monitored({ cluster, podMonitorProblem: problem }: Situation): Verdict[] {
  if (!cluster.spec.monitoring.podMonitor.enabled) return [];
  return [
    problem === undefined
      ? verdict('Monitored', 'PodMonitor', 'The PodMonitor exists.')
      : verdict(
          'Monitored',
          'NoPodMonitors',
          `The PodMonitor cannot be created: ${problem}. Check that the Prometheus operator is installed.`,
        ),
  ];
}

function sizeAdvised({ cluster, observed }: Situation): Verdict {
  const { region } = cluster.spec;
  const replicas = replicasOf(cluster);
  if (region?.join !== undefined && observed.clusterState?.regions?.homes.includes(region.name) !== true) {
    return replicas > 1
      ? verdict('SizeAdvised', 'ReadReplicas', `${replicas} nodes with read replicas.`)
      : verdict('SizeAdvised', 'TooFew', 'With 1 node, every restart stops redirects in this region; use 2 nodes.');
  }
  if (replicas < 3)
    return verdict('SizeAdvised', 'TooFew', 'With fewer than 3 nodes, the loss of one stops writes; use 3 nodes.');
  return replicas % 2 === 0
    ? verdict(
        'SizeAdvised',
        'Even',
        `${replicas} nodes tolerate no more failures than ${replicas - 1} nodes do; use an odd number.`,
      )
    : verdict('SizeAdvised', 'Odd', `${replicas} nodes.`);
}

function activityText(cluster: ShortLinkCluster, { steps, waitingFor }: Plan): string {
  // A routine step says less about the operation than what it is waiting for.
  const next = steps.find(({ isRoutine }) => isRoutine !== true) ?? (waitingFor === undefined ? steps[0] : undefined);
  if (next !== undefined) return `The next step is to ${actionText(cluster, next.action)}, because ${next.reason}.`;
  return waitingFor === undefined ? 'No steps remain.' : `Waiting for ${waitingFor}.`;
}
