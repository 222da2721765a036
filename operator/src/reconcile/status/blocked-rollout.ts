// SPDX-License-Identifier: Apache-2.0
// Detects a rollout that makes no progress. The status records what the rollout is waiting for, and since when. If that
// stays the same for ten minutes, the rollout is blocked, whatever the cause. The record includes the amount of data that
// has yet to move, so a slow drain keeps changing it, and a stuck drain does not.
import { defined } from '@shortlink/common/assert.ts';
import { hourMs, minuteMs } from '@shortlink/common/durations.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { durationMs } from '../../crd/duration.ts';
import { replicasOf } from '../../crd/replicas.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import { handoverOf } from '../../plan/leaving-nodes.ts';
import { nodesNamed } from '../../plan/nodes-of-pods.ts';
import type { ClusterState, Observed, PodState } from '../../plan/observed.ts';
import type { Plan } from '../../plan/step.ts';
import { timeText } from '../kube/time-text.ts';
import { actionText } from './event-text.ts';
import { sentence } from './sentence.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

/** Long enough for an autoscaler to add a machine. It is also the default progress deadline of a Deployment. */
const blockedAfterMs = 10 * minuteMs;
/** Long enough to send a snapshot of 200 GiB at the default rate limit. */
const replicaCopyMs = hourMs;
/** The maximum length of `status.rollout.cause`. */
const maxCauseLength = 256;

interface Rollout {
  readonly cluster: ShortLinkCluster;
  readonly observed: Observed;
  readonly plan: Plan;
}

interface Wait {
  readonly cause: string;
  /** Additional time for work whose progress the nodes do not report: uploads before a drain, and copying a replica. */
  readonly graceMs: number;
}

export interface WithRollout {
  readonly verdicts: readonly Verdict[];
  readonly rollout?: NonNullable<ShortLinkClusterStatus['rollout']>;
}

/** Adds `Blocked` to the verdicts, and replaces `Reconciling` with `Stalled` after `spec.progressDeadline`. */
export function withProgressCheck(situation: Rollout, verdicts: readonly Verdict[]): WithRollout {
  const { cluster, observed } = situation;
  const ongoing = verdicts.find(({ type }) => type === 'Reconciling' || type === 'Stalled');
  if (ongoing === undefined || isRestoring(observed)) return { verdicts };

  const wait = waitOf(situation, ongoing);
  const cause = wait.cause.slice(0, maxCauseLength);
  const { metadata, spec, status } = cluster;
  const before = status?.observedGeneration === metadata.generation ? status?.rollout : undefined;
  const rollout = before?.cause === cause ? before : { cause, since: timeText(observed.nowMs) };
  const waitedMs = observed.nowMs - Date.parse(rollout.since) - wait.graceMs;
  const deadlineMs =
    spec.progressDeadline === undefined ? Infinity : defined(durationMs(spec.progressDeadline), 'a valid deadline');
  if (waitedMs < Math.min(blockedAfterMs, deadlineMs)) return { verdicts, rollout };

  const degraded = verdicts.find((one) => one.type === 'Degraded' && one.status === 'True');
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

function waitOf({ cluster, observed, plan }: Rollout, ongoing: Verdict): Wait {
  const failure = podFailure(cluster, observed);
  if (failure !== undefined) return { cause: failure, graceMs: 0 };
  const step = plan.steps.find(({ isRoutine }) => isRoutine !== true);
  if (step !== undefined) return { cause: `waiting to ${actionText(cluster, step.action)}`, graceMs: 0 };
  const cause = plan.waitingFor === undefined ? ongoing.message : `waiting for ${plan.waitingFor}`;
  return observed.clusterState === undefined
    ? { cause, graceMs: 0 }
    : withDataMoves(cause, cluster, observed.clusterState);
}

/** Adds the data that has yet to move, so that the cause changes with every replica and chunk. */
function withDataMoves(planned: string, { spec }: ShortLinkCluster, state: ClusterState): Wait {
  const draining = state.nodes.filter(({ isDraining }) => isDraining);
  // During a drain, the plan may name only a symptom: the draining pod is not ready.
  const cause = draining.length === 0 ? planned : `waiting for ${handoverOf(state, draining)}`;
  const replicas = (state.regions ?? state).shards.flatMap((shard) => shard.replicas);
  const counts = {
    replica: replicas.filter(({ nodeId }) => draining.some(({ id }) => id === nodeId)).length,
    learner: replicas.filter(({ isLearner }) => isLearner).length,
    chunk: state.chunks.moving,
  };
  const left = Object.entries(counts).flatMap(([noun, count]) => (count === 0 ? [] : counted(count, noun)));
  const suffix = left.length === 0 ? '' : ` (left to move: ${left.join(', ')})`;
  const mayUpload = counts.replica > 0 && spec.objectStore !== undefined;
  const uploadMs = mayUpload ? defined(durationMs(spec.chunks.drainUploadTimeout), 'a valid timeout') : 0;
  return {
    cause: cause.slice(0, maxCauseLength - suffix.length) + suffix,
    graceMs: uploadMs + (counts.learner > 0 ? replicaCopyMs : 0),
  };
}

/** Leaves out the kubelet's messages, which change while a pod keeps failing. */
function podFailure(cluster: ShortLinkCluster, observed: Observed): string | undefined {
  const [rejected] = observed.rejectedPods?.keys() ?? [];
  if (rejected !== undefined) return `pod ${rejected} rejected`;
  const pod = unreadyMember(cluster, observed);
  if (pod !== undefined) return `pod ${pod.name} ${pod.kubeNode === undefined ? 'not scheduled' : 'not ready'}`;
  return observed.pods.some(({ rejectsToken }) => rejectsToken === true) ? 'admin token rejected' : undefined;
}

/** Prefers a pod that has not been scheduled, because the others may be waiting for it. */
function unreadyMember(cluster: ShortLinkCluster, observed: Observed): PodState | undefined {
  // A draining node is never ready.
  const isDraining = ({ name }: PodState): boolean => {
    const nodes = nodesNamed(observed, name);
    return nodes.length > 0 && nodes.every((node) => node.isDraining);
  };
  const unready = observed.pods
    .filter(({ name, ordinal }) => ordinal < replicasOf(cluster) && !cluster.spec.drainedNodes.includes(name))
    .filter((pod) => !pod.isReady && !pod.isFenced && !isDraining(pod))
    // Such a pod counts as unready only because the operator cannot ask it about its quorum.
    .filter((pod) => pod.isProbeReady !== true || pod.rejectsToken !== true)
    .toSorted((a, b) => a.ordinal - b.ordinal);
  return unready.find(({ kubeNode }) => kubeNode === undefined) ?? unready[0];
}
