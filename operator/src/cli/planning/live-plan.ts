// SPDX-License-Identifier: Apache-2.0
// Computes the plans that `kubectl shortlink plan` and `shortlink plan` show, without changing anything.
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { appliedAnnotation, objectNames } from '../../desired/names.ts';
import type { Plan } from '../../plan/step.ts';
import type { KubeObject } from '../../ports/kube-api.ts';
import { assess } from '../../reconcile/assess.ts';
import { certificatesState, readSecrets, noSecrets } from '../../reconcile/certificates/read-secrets.ts';
import { SecretStates } from '../../reconcile/certificates/secret-states.ts';
import { CachedReads } from '../../reconcile/kube/cached-reads.ts';
import { Caches } from '../../reconcile/kube/caches.ts';
import type { PodObject } from '../../reconcile/kube/kube-views.ts';
import { emptyView, viewCluster } from '../../reconcile/observe/view-cluster.ts';
import type { ClusterView } from '../../reconcile/observe/view-cluster.ts';
import { WarningReader } from '../../reconcile/observe/warnings.ts';
import { applyReason } from '../../runtime/writes/apply-reason.ts';
import type { ApplyReason } from '../../runtime/writes/apply-reason.ts';
import { isForbidden } from '../session/failures.ts';
import type { Session } from '../session/session.ts';
import { readSnapshot } from './snapshot.ts';

export interface LivePlan {
  readonly plan: Plan;
  readonly warnings: readonly string[];
}

/**
 * The placeholder that is shown as the image of a cluster whose image is not pinned yet. The default image is an
 * operator option, which the plugin cannot read.
 */
const unsettledImage = '(the operator’s default image)';

/** Plans the creation of a cluster that does not exist yet. */
export function planNewCluster(cluster: ShortLinkCluster): Plan {
  const caches = new Caches([]);
  const cached = caches.of({ namespace: cluster.metadata.namespace ?? '', name: cluster.metadata.name });
  const applier = { reasonToApply: (): ApplyReason => 'missing' };
  const random = { int: () => 0, bytes: (length: number) => new Uint8Array(length) };
  const missing = { kind: 'missing' } as const;
  const certificates = {
    isRequested: false,
    hasOwnerReference: true,
    certManagerProblem: undefined,
    authority: missing,
    nodes: missing,
  };
  return assess(cluster, {
    caches,
    cached,
    applier,
    random,
    secrets: noSecrets(cluster),
    certificates,
    view: emptyView,
    warnings: new Map(),
    defaultImage: unsettledImage,
    nowMs: 0,
  }).plan;
}

/** Runs the operator's planner on the cluster's current state. */
export async function planLive(session: Session, cluster: ShortLinkCluster, signal: AbortSignal): Promise<LivePlan> {
  const { clock, digest, random } = session;
  const { caches, warnings } = await readSnapshot(session, cluster, signal);
  const cached = caches.of({ namespace: cluster.metadata.namespace ?? '', name: cluster.metadata.name });
  const view = await viewOrWarn(session, cluster, cached.pods, signal);
  const { secrets, certificates, ...read } = await readSecretsOrWarn(session, cluster, cached.pods, signal);
  const mark = { annotation: appliedAnnotation, digest };
  // The operator has already seen these pods cut off, so their grace period does not start now.
  const cutOff = cached.pods.filter(({ metadata }) => cluster.status?.cutOffPods?.includes(metadata.name) === true);
  const seen = assess(cluster, {
    caches,
    cached,
    applier: {
      reasonToApply: (intent, observed) => {
        const reason = applyReason(intent, observed, mark);
        // Ignore drift. Most apparent drift comes from changes that the API server makes to an object when it is
        // applied. The operator remembers those changes, but the plugin cannot tell them from real drift.
        return reason === 'drifted' ? undefined : reason;
      },
    },
    random,
    secrets,
    certificates,
    view,
    warnings: await new WarningReader(session.kube, clock).read(cached, signal),
    defaultImage: unsettledImage,
    nowMs: clock.nowMs(),
    cutOffSinceMs: new Map(cutOff.map(({ metadata }) => [metadata.uid ?? '', 0])),
  });
  return { plan: seen.plan, warnings: [...warnings, ...read.warnings, ...view.warnings] };
}

/**
 * Reads each Secret by name, because permission to list Secrets would expose all of them. If the user lacks permission
 * to read the Secrets, the plan assumes that they are valid.
 */
async function readSecretsOrWarn(
  { kube, clock, pki }: Session,
  cluster: ShortLinkCluster,
  pods: readonly PodObject[],
  signal: AbortSignal,
) {
  try {
    const secrets = await readSecrets(cluster, pods, new CachedReads(kube, clock), signal);
    return { secrets, certificates: certificatesState(cluster, secrets, new SecretStates(pki)), warnings: [] };
  } catch (error) {
    if (!isForbidden(error)) throw error;
    const name = objectNames(cluster.metadata.name).adminToken;
    const tokens: KubeObject = { apiVersion: 'v1', kind: 'Secret', metadata: { name } };
    const warning = 'you do not have permission to read Secrets; the plan assumes that they are valid';
    return { secrets: { ...noSecrets(cluster), tokens }, certificates: undefined, warnings: [warning] };
  }
}

async function viewOrWarn(
  session: Session,
  cluster: ShortLinkCluster,
  pods: readonly PodObject[],
  signal: AbortSignal,
): Promise<ClusterView & { readonly warnings: readonly string[] }> {
  if (pods.length === 0) return { ...emptyView, warnings: [] };
  try {
    const view = await viewCluster(session.clusterApiOf(cluster, pods, signal), pods, new Map(), signal);
    const warning = `${view.responses.length} of ${pods.length} nodes responded, and none can reach the meta group leader`;
    return { ...view, warnings: view.state === undefined ? [warning] : [] };
  } catch (error) {
    if (!isForbidden(error)) throw error;
    const warning = `you do not have permission to query the nodes (${error.message}); the plan assumes that they are unreachable`;
    return { ...emptyView, warnings: [warning] };
  }
}
