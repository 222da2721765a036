// SPDX-License-Identifier: Apache-2.0
// Detects a rollout that makes no progress. The status records what the rollout is waiting for, and since when. If that
// stays the same for ten minutes, the rollout is blocked, whatever the cause.
import { defined } from '@shortlink/common/assert.ts';
import { durationMs } from '../../crd/duration.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { Observed, PodState } from '../../plan/observed.ts';
import type { Plan } from '../../plan/step.ts';
import { timeText } from '../kube/time-text.ts';
import { actionText } from './event-text.ts';
import { sentence } from './sentence.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

/** Long enough for an autoscaler to add a machine. It is also the default progress deadline of a Deployment. */
const blockedAfterMs = 10 * 60_000;
/** The maximum length of `status.rollout.cause`. */
const maxCauseLength = 256;

interface Rollout {
  readonly cluster: ShortLinkCluster;
  readonly observed: Observed;
  readonly plan: Plan;
}

export interface WithRollout {
  readonly verdicts: readonly Verdict[];
  readonly rollout?: NonNullable<ShortLinkClusterStatus['rollout']>;
}

/** Adds `Blocked` to the verdicts, and replaces `Reconciling` with `Stalled` after `spec.progressDeadline`. */
export function withProgressCheck(situation: Rollout, verdicts: readonly Verdict[]): WithRollout {
  const { cluster, observed } = situation;
  const ongoing = verdicts.find(({ type }) => type === 'Reconciling' || type === 'Stalled');
  const degraded = verdicts.find((one) => one.type === 'Degraded' && one.status === 'True');
  if (ongoing === undefined || isRestoring(observed) || (degraded === undefined && isMovingData(observed)))
    return { verdicts };

  const cause = causeOf(situation, ongoing).slice(0, maxCauseLength);
  const { metadata, spec, status } = cluster;
  const before = status?.observedGeneration === metadata.generation ? status?.rollout : undefined;
  const rollout = before?.cause === cause ? before : { cause, since: timeText(observed.nowMs) };
  const waitedMs = observed.nowMs - Date.parse(rollout.since);
  const deadlineMs =
    spec.progressDeadline === undefined ? Infinity : defined(durationMs(spec.progressDeadline), 'a valid deadline');
  if (waitedMs < Math.min(blockedAfterMs, deadlineMs)) return { verdicts, rollout };

  const unready = verdicts.find((one) => one.type === 'Ready' && one.status !== 'True');
  const details = (degraded ?? unready)?.message ?? '';
  const message = `${sentence(`The rollout has made no progress since ${rollout.since}: ${cause}`)} ${details}`.trim();
  const isOverdue = waitedMs >= deadlineMs && ongoing.type === 'Reconciling';
  const current = isOverdue ? verdict('Stalled', 'ProgressDeadlineExceeded', message) : ongoing;
  const others = verdicts.map((one) => (one === ongoing ? current : one));
  return { verdicts: [...others, verdict('Blocked', 'NoProgress', message)], rollout };
}

/** A restore can take hours, and no pod is ready before it ends. A pod that fails meanwhile still counts. */
function isRestoring({ pods, rejectedPods }: Observed): boolean {
  const isFailing = (pod: PodState): boolean =>
    pod.hasFailedRestore === true || (pod.isRestoring !== true && pod.problem !== undefined);
  return pods.some((pod) => pod.isRestoring === true) && !pods.some(isFailing) && (rejectedPods?.size ?? 0) === 0;
}

/** A drain can take hours, and the nodes do not report progress within one shard. */
function isMovingData({ clusterState }: Observed): boolean {
  if (clusterState === undefined) return false;
  const { nodes, shards, chunks } = clusterState;
  const hasLearner = shards.some(({ replicas }) => replicas.some(({ isLearner }) => isLearner));
  return hasLearner || chunks.moving > 0 || nodes.some(({ isDraining }) => isDraining);
}

/** Leaves out the kubelet's messages, which change while a pod keeps failing. */
function causeOf({ cluster, observed, plan }: Rollout, ongoing: Verdict): string {
  const [rejected] = observed.rejectedPods?.keys() ?? [];
  if (rejected !== undefined) return `pod ${rejected} rejected`;
  const pod = unreadyMember(cluster, observed);
  if (pod !== undefined) return `pod ${pod.name} ${pod.kubeNode === undefined ? 'not scheduled' : 'not ready'}`;
  if (observed.pods.some(({ rejectsToken }) => rejectsToken === true)) return 'admin token rejected';
  const step = plan.steps.find(({ isRoutine }) => isRoutine !== true);
  if (step !== undefined) return `waiting to ${actionText(cluster, step.action)}`;
  return plan.waitingFor === undefined ? ongoing.message : `waiting for ${plan.waitingFor}`;
}

/** Prefers a pod that has not been scheduled, because the others may be waiting for it. */
function unreadyMember({ spec }: ShortLinkCluster, { pods }: Observed): PodState | undefined {
  const unready = pods
    .filter(({ name, ordinal }) => ordinal < spec.replicas && !spec.drainedNodes.includes(name))
    .filter(({ isReady, isFenced }) => !isReady && !isFenced)
    .toSorted((a, b) => a.ordinal - b.ordinal);
  return unready.find(({ kubeNode }) => kubeNode === undefined) ?? unready[0];
}
