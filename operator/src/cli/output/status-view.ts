// SPDX-License-Identifier: Apache-2.0
import type { ConditionsItemStatus, NodesItemStatus, ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { nodeContainer } from '../../desired/names.ts';
import { isTrue } from '../../reconcile/kube/kube-views.ts';
import type { PodObject } from '../../reconcile/kube/kube-views.ts';
import { podProblem } from '../../reconcile/observe/observe.ts';

/** Sorts `links-10` after `links-9`. */
const byName = new Intl.Collator('en', { numeric: true });

/**
 * `Degraded` is bad when it is true. The conditions in `news` only tell what goes on. All others are bad unless they
 * are true.
 */
const badWhenTrue = ['Degraded'];
const news = ['Progressing', 'Scaling', 'Upgrading', 'StorageResizing', 'Paused', 'Suspended'];

/** Summarises a cluster: the status that the operator wrote, and the present state of its pods. */
export function statusView(cluster: ShortLinkCluster, pods: readonly PodObject[] | undefined) {
  const { metadata, spec, status = {} } = cluster;
  const { conditions = [], nodes = [], shards = [] } = status;
  return {
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    phase: phaseOf(cluster),
    // The status is older than the spec while the operator is away or busy.
    isCurrent: status.observedGeneration === metadata.generation,
    /** Set by the command that looks for the operator, too. */
    operatorSilentSince: null as string | null,
    // The present pods count, since the status may be old.
    replicas: { wanted: spec.replicas, ready: pods?.filter(isReady).length ?? status.readyReplicas ?? 0 },
    image: status.image ?? null,
    version: status.version ?? null,
    clusterID: status.clusterID ?? null,
    operatorEpoch: status.operatorEpoch ?? null,
    regions: status.regions ?? [],
    nodes: nodesView(nodes, pods),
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
    // The message of the condition tells when they expire.
    certificates: conditions.find(({ type }) => type === 'CertificatesValid')?.message ?? null,
    badConditions: conditions.filter(isBad),
    conditions,
  };
}

export type StatusView = ReturnType<typeof statusView>;

/** Returns the state of the cluster in a word or two, the worst fact first. */
function phaseOf({ metadata, spec, status }: ShortLinkCluster): string {
  if (metadata.deletionTimestamp !== undefined) return 'Deleting';
  if (status?.conditions === undefined) return 'Unseen';
  if (spec.suspend) return 'Suspended';
  const find = (type: string) => status.conditions?.find((one) => one.type === type);
  if (find('Ready')?.reason === 'QuorumLost') return 'NotReady, QuorumLost';
  const going = find('Progressing');
  if (!isTrue(status.conditions, 'Ready')) return going?.status === 'True' ? `NotReady, ${going.reason}` : 'NotReady';
  const isDegraded = isTrue(status.conditions, 'Degraded');
  if (going?.status === 'True') return isDegraded ? `${going.reason}, degraded` : going.reason;
  if (isDegraded) return 'Degraded';
  return spec.paused ? 'Paused' : 'Ready';
}

function isBad({ type, status, reason }: ConditionsItemStatus): boolean {
  // Without an object store, uploads cannot be expected.
  if (news.includes(type) || reason === 'NoObjectStore') return false;
  return badWhenTrue.includes(type) ? status === 'True' : status !== 'True';
}

/** Lists the members, and the pods that are not members yet or any more. */
function nodesView(nodes: readonly NodesItemStatus[], pods: readonly PodObject[] | undefined) {
  const strangers = (pods ?? []).filter(({ metadata }) => !nodes.some(({ pod }) => pod === metadata.name));
  return [
    ...nodes.map((node) => ({ ...node, ...podView(pods?.find(({ metadata }) => metadata.name === node.pod)) })),
    ...strangers.map((pod) => ({ pod: pod.metadata.name, id: '', zone: '', state: 'NO MEMBER', ...podView(pod) })),
  ]
    .toSorted((a, b) => byName.compare(a.pod ?? '', b.pod ?? ''))
    .map(({ shardsLed, chunksHeld, version, ...node }: NodesItemStatus & ReturnType<typeof podView>) => {
      return { ...node, shardsLed: shardsLed ?? null, chunksHeld: chunksHeld ?? null, version: version ?? null };
    });
}

function isReady({ metadata, status }: PodObject): boolean {
  return isTrue(status?.conditions, 'Ready') && metadata.deletionTimestamp === undefined;
}

/** Returns what Kubernetes tells about the pod; nulls when the pod is gone or must not be read. */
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
