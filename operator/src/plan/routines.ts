// SPDX-License-Identifier: Apache-2.0
// Plans the routines: the writes that the operator makes on every pass, beside the plan's first step. They do not
// depend on the steps or on each other, so a routine that fails delays nothing and is simply planned again.
import type { Intent } from './intent.ts';
import type { Observed, PodState } from './observed.ts';
import type { Routine } from './step.ts';

/** The period of the readiness probe, which also has to fail twice. An election must not change the Services. */
const cutOffGraceMs = 5000;
const podRetryIntervalMs = 30_000;

/**
 * Decides which pods the redirect and API Services select. A pod without a quorum gets traffic only if no pod has one,
 * because it would serve links that were since blocked, deleted or corrected (K-I22).
 *
 * Kubernetes has only one readiness for a pod, and it stays true for as long as the pod can serve stale redirects. The
 * Services therefore also select a label, with which every pod starts.
 */
export function planRouting({ pods, nowMs }: Observed, { servesWithoutQuorum = false }: Intent): readonly Routine[] {
  const isCutOff = ({ cutOffSinceMs = nowMs }: PodState): boolean => nowMs - cutOffSinceMs >= cutOffGraceMs;
  // A pod leaves only once a pod with a quorum has the label, so the operator can stop after any write.
  const hasReplacement = pods.some(({ isReady, isRouted }) => isReady && isRouted === true);
  // A pod that does not respond to the operator, or that is in an election, may still have a quorum.
  const mayHaveQuorum = pods.some(
    (pod) => pod.isReady || (pod.isRouted === true && pod.isProbeReady === true && !isCutOff(pod)),
  );
  const getsTraffic = (pod: PodState): boolean => {
    if (pod.isReady || !mayHaveQuorum) return true;
    return pod.isRouted !== false && !(hasReplacement && isCutOff(pod));
  };
  return pods
    .filter((pod) => !pod.isDeleting && (pod.isRouted !== undefined || servesWithoutQuorum))
    .filter((pod) => pod.isRouted !== getsTraffic(pod))
    .map((pod) => ({
      kind: 'routePod',
      pod: pod.name,
      version: { uid: pod.uid, resourceVersion: pod.resourceVersion },
      isRouted: getsTraffic(pod),
    }));
}

/** Plans the routines other than routing. */
export function planUpkeep(observed: Observed, intent: Intent): readonly Routine[] {
  const { domains = [], joins = false, backupDueMs = Infinity } = intent;
  const routines: Routine[] = [...planPodRetry(observed), ...planTestImage(observed)];
  // Domains belong to the whole cluster, so only the first region manages them. The call is needed even without
  // declared domains, so that removed and restored ones become unmanaged.
  if (!joins) routines.push({ kind: 'syncDomains', domains });
  if (backupDueMs <= observed.nowMs) routines.push({ kind: 'startBackup', dueMs: backupDueMs });
  return routines;
}

/**
 * The StatefulSet controller retries a pod whose creation was rejected with a backoff that grows to 17 minutes
 * (client-go's rate limiter), but immediately when the StatefulSet changes.
 */
function planPodRetry({ statefulSet, rejectedPods, nowMs }: Observed): readonly Routine[] {
  if (statefulSet === undefined || (rejectedPods?.size ?? 0) === 0) return [];
  const { uid, retriedAtMs = 0 } = statefulSet;
  return Math.abs(nowMs - retriedAtMs) < podRetryIntervalMs ? [] : [{ kind: 'retryPods', uid, atMs: nowMs }];
}

/**
 * Helm renders the pod of `helm test` before the node image of a new cluster is known. The image comes from a node's
 * pod instead of the spec, because a webhook may have rewritten it to use a mirror.
 */
function planTestImage({ pendingTest, pods }: Observed): readonly Routine[] {
  const image = (pods.find(({ isProbeReady }) => isProbeReady === true) ?? pods[0])?.image;
  if (pendingTest === undefined || image === undefined || image === pendingTest.image) return [];
  return [{ kind: 'setTestImage', pod: pendingTest.name, uid: pendingTest.uid, image }];
}
