// SPDX-License-Identifier: Apache-2.0
import { replicasOf } from '../../crd/replicas.ts';
import type { ConditionsItemStatus, NodesItemStatus, ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { nodeContainer } from '../../desired/names.ts';
import { isTrue } from '../../reconcile/kube/kube-views.ts';
import type { PodObject } from '../../reconcile/kube/kube-views.ts';
import { podProblem } from '../../reconcile/observe/observe.ts';
import { isDown } from '../../reconcile/status/ready-pods.ts';

/** Sorts `links-10` after `links-9`. */
const byName = new Intl.Collator('en', { numeric: true });

/**
 * `Degraded`, `Blocked` and `Stalled` indicate a problem when they are true. The `informational` conditions never indicate a
 * problem. All other conditions indicate a problem unless they are true.
 */
const badWhenTrue = ['Degraded', 'Blocked', 'Stalled'];
const informational = ['Progressing', 'Reconciling', 'Scaling', 'Upgrading', 'StorageResizing', 'Paused', 'Suspended'];

const cutOffView = { ready: false, problem: 'it is cut off from the quorum' };

/** Summarizes a cluster from the status that the operator wrote and the current state of its pods. */
export function statusView(cluster: ShortLinkCluster, pods: readonly PodObject[] | undefined) {
  const { metadata, status = {} } = cluster;
  const { conditions = [], nodes = [], shards = [] } = status;
  return {
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    phase: phaseOf(cluster),
    summary: status.summary ?? null,
    // The status lags behind the spec while the operator is unavailable or busy.
    isCurrent: status.observedGeneration === metadata.generation,
    /** Filled in by the `status` command, which also checks whether an operator is running. */
    operatorSilentSince: null as string | null,
    replicas: { wanted: replicasOf(cluster), ready: readyCount(cluster, pods) },
    image: status.image ?? null,
    version: status.version ?? null,
    clusterID: status.clusterID ?? null,
    operatorEpoch: status.operatorEpoch ?? null,
    regions: status.regions ?? [],
    nodes: nodesView(nodes, pods).map((node) => (isCutOff(cluster, node.pod) ? { ...node, ...cutOffView } : node)),
    shardCount: status.shardCount ?? shards.length,
    shards,
    shardsWithoutLeader: shards.filter(({ leader }) => leader === undefined).map(({ id }) => id),
    resharding: status.resharding?.operation === undefined ? null : status.resharding,
    ring: status.ring ?? null,
    chunks: status.chunks ?? null,
    upload: status.upload ?? null,
    backup: status.backup ?? null,
    level: status.level ?? null,
    plan: status.plan ?? null,
    // The condition's message states when the certificates expire.
    certificates: conditions.find(({ type }) => type === 'CertificatesValid')?.message ?? null,
    badConditions: conditions.filter(isBad),
    conditions,
  };
}

export type StatusView = ReturnType<typeof statusView>;

/** Summarizes the cluster's state in a word or two. The most severe condition takes precedence. */
function phaseOf({ metadata, spec, status }: ShortLinkCluster): string {
  if (metadata.deletionTimestamp !== undefined) return 'Deleting';
  if (status?.conditions === undefined) return 'Unseen';
  if (spec.suspend) return 'Suspended';
  const find = (type: string) => status.conditions?.find((one) => one.type === type);
  if (find('Ready')?.reason === 'QuorumLost') return 'NotReady, QuorumLost';
  const progressing = find('Progressing');
  if (!isTrue(status.conditions, 'Ready'))
    return progressing?.status === 'True' ? `NotReady, ${progressing.reason}` : 'NotReady';
  const isDegraded = isTrue(status.conditions, 'Degraded');
  if (progressing?.status === 'True') return isDegraded ? `${progressing.reason}, degraded` : progressing.reason;
  if (isDegraded) return 'Degraded';
  return spec.paused ? 'Paused' : 'Ready';
}

function isBad({ type, status, reason }: ConditionsItemStatus): boolean {
  // A cluster without an object store does not upload, so a condition with the reason `NoObjectStore` is not a problem.
  if (informational.includes(type) || reason === 'NoObjectStore') return false;
  return badWhenTrue.includes(type) ? status === 'True' : status !== 'True';
}

/** Lists the cluster's members, and any pods that have not joined yet or have left. */
function nodesView(nodes: readonly NodesItemStatus[], pods: readonly PodObject[] | undefined) {
  const nonMembers = (pods ?? []).filter(({ metadata }) => !nodes.some(({ pod }) => pod === metadata.name));
  return [
    ...nodes.map((node) => ({ ...node, ...podView(pods?.find(({ metadata }) => metadata.name === node.pod)) })),
    ...nonMembers.map((pod) => ({ pod: pod.metadata.name, id: '', zone: '', state: 'NO MEMBER', ...podView(pod) })),
  ]
    .toSorted((a, b) => byName.compare(a.pod ?? '', b.pod ?? ''))
    .map(({ shardsLed, chunksHeld, version, ...node }: NodesItemStatus & ReturnType<typeof podView>) => {
      return { ...node, shardsLed: shardsLed ?? null, chunksHeld: chunksHeld ?? null, version: version ?? null };
    });
}

/** Counts the actual pods if possible, because the status may be stale. */
function readyCount(cluster: ShortLinkCluster, pods: readonly PodObject[] | undefined): number {
  const { status } = cluster;
  const serving = pods
    ?.filter(isReady)
    .filter(({ metadata: { name } }) => !isDown(name, status?.nodes) && !isCutOff(cluster, name));
  return serving?.length ?? status?.readyReplicas ?? 0;
}

/** Kubernetes reports such a pod as ready, because it can serve stale redirects. */
function isCutOff({ status }: ShortLinkCluster, pod: string | undefined): boolean {
  return pod !== undefined && status?.cutOffPods?.includes(pod) === true;
}

function isReady({ metadata, status }: PodObject): boolean {
  return isTrue(status?.conditions, 'Ready') && metadata.deletionTimestamp === undefined;
}

/** Returns the pod's state in Kubernetes, or nulls if the pod is missing or the user may not read it. */
function podView(pod: PodObject | undefined) {
  if (pod === undefined) return { ready: null, image: null, machine: null, restarts: null, problem: null };
  const { metadata, spec, status } = pod;
  const container = status?.containerStatuses?.find(({ name }) => name === nodeContainer);
  return {
    ready: isReady(pod),
    image: spec?.containers?.find(({ name }) => name === nodeContainer)?.image ?? null,
    machine: spec?.nodeName ?? null,
    restarts: container?.restartCount ?? 0,
    problem: metadata.deletionTimestamp === undefined ? (podProblem(pod) ?? null) : 'it is terminating',
  };
}
