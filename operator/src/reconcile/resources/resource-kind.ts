// SPDX-License-Identifier: Apache-2.0
// The contract between the shared controller and the kinds of resources that declare a cluster's content.
import { storedCluster } from '../../crd/read-cluster.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { ShortLinkStatus } from '../../crd/shortlink.gen.ts';
import type { KubeObject, ObjectKey, Resource } from '../../ports/kube-api.ts';
import type { ReconcileResult } from '../../runtime/controller/controller.ts';
import type { Caches } from '../kube/caches.ts';
import { clusters } from '../kube/watched.ts';

export type ResourceStatus = Pick<ShortLinkStatus, 'observedGeneration' | 'conditions'>;

/** A resource that declares something in a ShortLinkCluster. */
export interface ClusterResource extends KubeObject {
  readonly spec: { readonly clusterRef: { readonly name: string; readonly namespace?: string } };
  readonly status?: ResourceStatus;
}

/** The reason and message of the Ready condition. Every reason except `Synced` and `ClusterUnavailable` is a rejection. */
export interface Outcome<Reason extends string = string> {
  readonly reason: Reason;
  readonly message: string;
}

export type Unavailable = Outcome<'ClusterUnavailable'>;

export interface ResourceKind {
  /** The name of the controller in metrics and logs. */
  readonly name: string;
  readonly resource: Resource;
  readonly finalizer: string;
  /** Whether the kind's handler implements `sweep`. */
  readonly hasSweep: boolean;
  /** Returns the fields of a cluster whose change requires its resources to be reconciled. */
  clusterInputs(cluster: ShortLinkCluster): unknown;
}

export interface Subject<R extends ClusterResource> {
  readonly resource: R;
  readonly cluster: ShortLinkCluster;
  /** Whether the resource had its finalizer when this reconciliation began. */
  readonly hasFinalizer: boolean;
  readonly setFinalizer: (isWanted: boolean) => Promise<void>;
}

export interface ResourceHandler<R extends ClusterResource, O extends Outcome> {
  /** Makes the cluster match the resource. It must set the finalizer before it creates anything. */
  sync(subject: Subject<R>, signal: AbortSignal): Promise<O | Unavailable>;
  /** Cleans up after a deleted resource. Returns undefined once that is done, or else what prevents it. */
  finalize(subject: Subject<R>, signal: AbortSignal): Promise<O | Unavailable | undefined>;
  /**
   * Cleans up what has no resource. It runs when a cluster appears, when its `clusterInputs` change, and when a resource
   * of another cluster changes.
   */
  sweep?(clusterKey: ObjectKey, signal: AbortSignal): Promise<ReconcileResult>;
  /** Returns the status, apart from its conditions and generation. */
  statusFields(resource: R, outcome: O | Unavailable): object;
  /** Returns the delay before the next check. The operator polls, because changes in a cluster cause no events. */
  recheckMs(outcome: O | Unavailable): number;
}

export function clusterKeyOf({ metadata, spec: { clusterRef } }: ClusterResource): ObjectKey {
  return { namespace: clusterRef.namespace ?? metadata.namespace, name: clusterRef.name };
}

/** Returns undefined if the cluster does not exist or is being deleted. */
export function findCluster(caches: Caches, key: ObjectKey): ShortLinkCluster | undefined {
  const stored = caches.get(clusters, key);
  return stored === undefined || stored.metadata.deletionTimestamp !== undefined ? undefined : storedCluster(stored);
}

export function clusterText({ metadata }: ShortLinkCluster): string {
  return `the ShortLinkCluster ${metadata.namespace}/${metadata.name}`;
}

export function unavailable(message: string): Unavailable {
  return { reason: 'ClusterUnavailable', message };
}
