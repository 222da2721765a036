// SPDX-License-Identifier: Apache-2.0
// Establishes the facts about a cluster's object store from which `decideStore` determines its state.
import type { ObjectStoreStatus, ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { objectStoreAnnotation, podHashAnnotation } from '../desired/names.ts';
import type { Observed, PodState } from '../plan/observed.ts';
import type { NodeReport, UploadReport } from '../ports/cluster-api.ts';
import type { StatefulSetObject } from './kube/kube-views.ts';
import type { NodeResponse } from './observe/query-nodes.ts';

export interface StoreEvidence extends Pick<Observed, 'pods' | 'claims' | 'clusterState'> {
  readonly statefulSet: StatefulSetObject | undefined;
  readonly responses: readonly NodeResponse[];
  /** Read after the pods were listed. Undefined unless every shard has responded. */
  readonly uploads?: readonly UploadReport[] | undefined;
  /** Whether all pods have the desired template, and most of them are ready. */
  readonly isRolledOut?: boolean;
}

export interface StoreFacts {
  /** The store that the operator last accepted; empty if there is none. */
  readonly acceptedUrl: string;
  /** The store in the spec; empty if there is none. */
  readonly wantedUrl: string;
  /** The store to which a node may have written. */
  readonly usedUrl: string | undefined;
  /** Whether the nodes refer to objects; undefined if they refer to none so far, but not all shards have reported. */
  readonly hasObjects: boolean | undefined;
  /** Whether such objects can come from another region or an earlier resource. */
  readonly sharesObjects: boolean;
  /** Whether no pod can use the accepted store, because it fails on all of them or there are none. */
  readonly isUnusable: boolean;
  /** Whether all pods run without a store, and every node or shard has reported since. */
  readonly isDetached: boolean;
}

export function storeFacts(cluster: ShortLinkCluster, found: StoreEvidence): StoreFacts {
  const evidence = withoutLeftovers(cluster, found);
  const accepted = cluster.status?.objectStore ?? recoveredStatus(cluster, evidence);
  const hasAllReports = evidence.uploads !== undefined;
  const hasNoPods = evidence.statefulSet === undefined && found.pods.every(({ isDeleting }) => isDeleting);
  return {
    acceptedUrl: accepted.url,
    wantedUrl: cluster.spec.objectStore?.url ?? '',
    usedUrl: accepted.used ? accepted.url : usedUrl(cluster, evidence, accepted.url),
    hasObjects: hasObjects(cluster, evidence) || (hasAllReports ? false : undefined),
    sharesObjects: sharesObjects(cluster, evidence),
    isUnusable: hasNoPods || failsOnAllPods(evidence),
    isDetached: (found.isRolledOut === true && hasAllReports) || areVolumesEmpty(found),
  };
}

/**
 * Ignores the StatefulSet and pods of a deleted resource with the same name, which Kubernetes is still removing. A
 * StatefulSet without an owner is kept, because the operator adopts it.
 */
function withoutLeftovers({ metadata }: ShortLinkCluster, evidence: StoreEvidence): StoreEvidence {
  const { statefulSet } = evidence;
  const owners = statefulSet?.metadata.ownerReferences ?? [];
  const isOurs = owners.length === 0 || owners.some(({ uid }) => uid === metadata.uid);
  return statefulSet !== undefined && isOurs ? evidence : { ...evidence, statefulSet: undefined, pods: [] };
}

/** Replaces a missing status. The spec may have changed since the pods were created. */
function recoveredStatus({ spec }: ShortLinkCluster, { statefulSet, pods }: StoreEvidence): ObjectStoreStatus {
  const template = statefulSet?.spec?.template?.metadata?.annotations ?? {};
  const recorded =
    statefulSet?.metadata.annotations?.[objectStoreAnnotation] ??
    template[objectStoreAnnotation] ??
    pods.find(hasStore)?.objectStoreUrl;
  // A StatefulSet without the annotation dates from a time when the store could not be changed.
  if (recorded === undefined) {
    const url = spec.objectStore?.url ?? '';
    return { url, used: url !== '' && statefulSet !== undefined };
  }
  const hasUnrecordedStore = (pod: PodState): boolean =>
    objectStoreAnnotation in template && pod.templateHash === template[podHashAnnotation] && !hasStore(pod);
  return { url: recorded, used: pods.some(hasUnrecordedStore) };
}

function usedUrl(cluster: ShortLinkCluster, evidence: StoreEvidence, acceptedUrl: string): string | undefined {
  const { pods, responses } = evidence;
  const passed = responses.filter(({ report }) => report.map !== undefined && hasPassedCheck(report));
  const writer = pods.filter(hasStore).find(({ name }) => passed.some(({ pod }) => pod === name));
  if (writer !== undefined) return writer.objectStoreUrl;

  // The nodes may have restarted since they wrote.
  const hasWritten = hasObjects(cluster, evidence) && !sharesObjects(cluster, evidence);
  return hasWritten && acceptedUrl !== '' ? acceptedUrl : undefined;
}

function hasFormed({ status }: ShortLinkCluster, { responses }: StoreEvidence): boolean {
  return status?.clusterID !== undefined || responses.some(({ report }) => report.map !== undefined);
}

function hasObjects(cluster: ShortLinkCluster, evidence: StoreEvidence): boolean {
  const { clusterState, uploads = [] } = evidence;
  return (
    (cluster.spec.bootstrap?.fromObjectStore !== undefined && hasFormed(cluster, evidence)) ||
    (clusterState?.chunks.total ?? 0) > 0 ||
    uploads.some(({ chunkCount, hasExported }) => chunkCount > 0 || hasExported === true)
  );
}

/** Returns whether the nodes can refer to objects that this resource's pods have not written. */
function sharesObjects(cluster: ShortLinkCluster, evidence: StoreEvidence): boolean {
  const resourceMs = Date.parse(cluster.metadata.creationTimestamp ?? '');
  const hasRetainedVolumes = evidence.claims.some(({ createdMs }) => createdMs < resourceMs);
  return hasRetainedVolumes || (cluster.spec.region?.join !== undefined && hasFormed(cluster, evidence));
}

function failsOnAllPods({ pods, responses }: StoreEvidence): boolean {
  const failsCheck = ({ name }: PodState): boolean =>
    responses.some(({ pod, report }) => pod === name && reasonsOf(report).includes('ObjectStoreFailing'));
  const withStore = pods.filter(hasStore);
  const others = withStore.filter((pod) => pod.isEmpty !== true && pod.hasFailedRestore !== true && !failsCheck(pod));
  // Pods whose Secret is missing wait for their volumes. The warning is read for only one of them.
  const cannotMount =
    others.every(({ isWaiting, isStopped }) => isWaiting === true && !isStopped) &&
    others.some(({ problem }) => problem !== undefined);
  return withStore.length > 0 && (others.length === 0 || cannotMount);
}

/** Requires that no pod has the store, because its node could still form a cluster. */
function areVolumesEmpty({ statefulSet, pods, claims }: StoreEvidence): boolean {
  if (pods.length < (statefulSet?.spec?.replicas ?? 0) || pods.some(hasStore)) return false;
  const emptyOrdinals = pods.filter(({ isEmpty }) => isEmpty === true).map(({ ordinal }) => ordinal);
  return claims.every(({ ordinal, hadVolume }) => !hadVolume || emptyOrdinals.includes(ordinal));
}

function hasStore({ objectStoreUrl }: PodState): boolean {
  return objectStoreUrl !== undefined;
}

/** A node that reports no health counts as having passed, because it may have written to the store. */
function hasPassedCheck(report: NodeReport): boolean {
  return reasonsOf(report).every((reason) => reason !== 'ObjectStoreUnchecked' && reason !== 'NodeUnknown');
}

/** Returns the reasons of the problems that concern the reporting node itself. */
function reasonsOf({ name, problems = [] }: NodeReport): readonly string[] {
  return problems.filter(({ nodes }) => nodes.includes(name)).map(({ reason }) => reason);
}
