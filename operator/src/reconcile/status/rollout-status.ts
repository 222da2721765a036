// SPDX-License-Identifier: Apache-2.0
// Reports the rollout of a spec change in the conditions of kstatus, which Helm 4 and Flux use to wait for a resource.
//
// Once `observedGeneration` is current, kstatus takes the first true condition of the types Reconciling (in progress) and
// Stalled (failed), and otherwise follows Ready (`checkGenericProperties` in github.com/fluxcd/cli-utils). At most one of
// the two is therefore present. Helm never resumes waiting after Stalled, so a transient failure must not set it.
import { isSlowStore } from '@shortlink/common/admin/store-check-messages.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { Observed, PodState } from '../../plan/observed.ts';
import { retryMs } from '../../plan/previous-template.ts';
import type { Plan } from '../../plan/step.ts';
import { isTrue } from '../kube/kube-views.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

interface Rollout {
  readonly cluster: ShortLinkCluster;
  readonly observed: Observed;
  readonly plan: Plan;
  readonly records?: Pick<ShortLinkClusterStatus, 'objectStore'>;
  readonly templateHash?: string | undefined;
  readonly domains?: Verdict | undefined;
}

export function rolloutVerdicts(rollout: Rollout, activity: string): Verdict[] {
  const { cluster, plan, domains } = rollout;
  if (cluster.spec.paused) return [];
  const failure = rejectedChange(rollout) ?? failedPod(rollout);
  if (failure !== undefined) return [failure];
  if (wasRolledOut(cluster)) return [];
  const store = uncheckedStore(rollout);
  if (store?.type === 'Stalled') return [store];
  if (plan.progress !== undefined || plan.steps.length > 0) return [verdict('Reconciling', 'RollingOut', activity)];
  if (store !== undefined) return [store];
  return domains?.reason === 'Pending' ? [verdict('Reconciling', 'RollingOut', domains.message)] : [];
}

/** A new object store is rolled out once it has passed the check of a node. */
function uncheckedStore({ cluster: { spec }, observed, plan, records, templateHash }: Rollout): Verdict | undefined {
  if (spec.objectStore === undefined || spec.suspend || records?.objectStore?.used !== false) return undefined;
  const { pods, clusterState, nowMs } = observed;
  const { url } = spec.objectStore;
  const problem = clusterState?.problems?.find(
    ({ reason, message }) => reason === 'ObjectStoreFailing' && !isSlowStore(message),
  );
  const hasRetried = pods
    .filter(({ name }) => problem?.nodes.includes(name) === true)
    .some((pod) => pod.templateHash === templateHash && nowMs - (pod.createdMs ?? nowMs) > retryMs);
  // Any other work may still fix the store, for example by giving the pods new credentials.
  const isIdle = plan.steps.length === 0 && (plan.progress === undefined || plan.awaitsStoreCheck === true);
  return problem !== undefined && hasRetried && isIdle
    ? verdict('Stalled', 'ObjectStoreFailed', `The nodes cannot use ${url}: ${problem.message}`)
    : verdict('Reconciling', 'RollingOut', `Waiting for ${url} to pass the nodes' check.`);
}

/** Later work on the same generation, such as a repair, is not a rollout. */
function wasRolledOut({ metadata, status }: ShortLinkCluster): boolean {
  const isUnfinished = isTrue(status?.conditions, 'Reconciling') || isTrue(status?.conditions, 'Stalled');
  return status?.observedGeneration === metadata.generation && !isUnfinished;
}

function rejectedChange({ domains, plan: { rejections, steps, progress } }: Rollout): Verdict | undefined {
  // Work in progress can lift a rejection, as an upgrade does for a field that the old release lacks.
  if (steps.length > 0 || progress !== undefined) return undefined;
  const [rejection] = rejections;
  if (rejection !== undefined) return verdict('Stalled', 'Refused', rejection);
  return domains?.reason === 'Rejected' ? verdict('Stalled', 'DomainRejected', domains.message) : undefined;
}

/** Ignores the pods of other templates, because a rollback begins while the broken pod still exists. */
function failedPod({ cluster, observed, templateHash }: Rollout): Verdict | undefined {
  const isUpgrading = isTrue(cluster.status?.conditions, 'Upgrading');
  if (!isUpgrading && wasRolledOut(cluster)) return undefined;
  // Outside a rolling update, a pod can fail for longer and still start, for example while a restore retries.
  const failed = observed.pods
    .filter((pod) => pod.templateHash === templateHash && (isUpgrading || pod.hasUnusableImage === true))
    .find((pod) => hasFailed(pod, observed.nowMs));
  if (failed?.problem === undefined) return undefined;
  return verdict('Stalled', 'PodFailed', `Pod ${failed.name} does not start: ${failed.problem}`);
}

function hasFailed(
  { isStopped, isDeleting, isFenced, hasUnusableImage, unreadySinceMs }: PodState,
  nowMs: number,
): boolean {
  if (!isStopped || isDeleting || isFenced) return false;
  if (hasUnusableImage === true) return true;
  return unreadySinceMs !== undefined && nowMs - unreadySinceMs > retryMs;
}
