// SPDX-License-Identifier: Apache-2.0
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { isTrue } from '../../reconcile/kube/kube-views.ts';
import type { PodObject } from '../../reconcile/kube/kube-views.ts';
import { timeText } from '../../reconcile/kube/time-text.ts';
import { isDown } from '../../reconcile/status/ready-pods.ts';
import { leaseLabels, leases, readLease } from '../../runtime/leader/lease.ts';
import { isForbidden } from '../session/failures.ts';
import type { Session } from '../session/session.ts';

/**
 * How long an operator may appear inactive before the plugin assumes that none is running. A standby operator takes
 * over within seconds and reports pod changes immediately.
 */
const silenceThresholdMs = 60_000;

/**
 * Returns the time since which no operator has managed the cluster, or undefined if an operator appears to be active.
 * The cluster's status alone does not show whether an operator is running, so the function looks for a Lease that is no
 * longer renewed, and for pod changes that the status does not reflect.
 */
export async function operatorSilentSince(
  session: Session,
  cluster: ShortLinkCluster,
  pods: readonly PodObject[] | undefined,
  signal: AbortSignal,
): Promise<string | undefined> {
  // A cluster without a status may simply not have been reconciled yet.
  if (cluster.status?.conditions === undefined) return undefined;
  const times = [await lastRenewal(session, signal), unreportedChange(cluster, pods ?? [])];
  const silent = times.filter((one) => one !== undefined && session.clock.nowMs() - one > silenceThresholdMs);
  const [since] = silent.filter((one) => one !== undefined).toSorted((a, b) => a - b);
  return since === undefined ? undefined : timeText(since);
}

/**
 * Returns when an operator last renewed its Lease. Returns undefined if there is no Lease or no permission to read it.
 */
async function lastRenewal({ kube }: Session, signal: AbortSignal): Promise<number | undefined> {
  const labelSelector = Object.entries(leaseLabels)
    .map(([label, value]) => `${label}=${value}`)
    .join(',');
  try {
    const { items } = await kube.list(leases, { labelSelector }, signal);
    const times = items.map((lease) => Date.parse(readLease(lease).renewTime)).filter((ms) => !Number.isNaN(ms));
    return times.length === 0 ? undefined : Math.max(...times);
  } catch (error) {
    if (isForbidden(error)) return undefined;
    throw error;
  }
}

/**
 * Returns the time of the last Lease renewal if the next renewal is overdue. Returns undefined if the last renewal is
 * recent or its time is unknown.
 */
export async function leaseSilentSince(session: Session, signal: AbortSignal): Promise<string | undefined> {
  const renewedMs = await lastRenewal(session, signal);
  return renewedMs === undefined || session.clock.nowMs() - renewedMs <= silenceThresholdMs
    ? undefined
    : timeText(renewedMs);
}

/** If the status disagrees with the actual number of ready pods, returns the time of the latest readiness change. */
function unreportedChange({ status }: ShortLinkCluster, pods: readonly PodObject[]): number | undefined {
  const ready = pods.filter((pod) => isTrue(pod.status?.conditions, 'Ready'));
  const serving = ready.filter(({ metadata }) => !isDown(metadata.name, status?.nodes));
  if (pods.length === 0 || serving.length === (status?.readyReplicas ?? 0)) return undefined;
  const times = pods.flatMap(({ metadata, status: own }) => {
    const change = own?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
    return [metadata.deletionTimestamp, change].map((text) => Date.parse(text ?? ''));
  });
  const known = times.filter((ms) => !Number.isNaN(ms));
  return known.length === 0 ? undefined : Math.max(...known);
}
