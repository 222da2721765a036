// SPDX-License-Identifier: Apache-2.0
// Lists the kinds of objects that the operator watches, and those that it reads one by one.
import { resources } from '../../desired/resources.ts';
import type { Resource } from '../../ports/kube-api.ts';

/**
 * Kinds that the operator creates and reads one by one, without informers. The right to list Secrets would show those
 * of all owners, and cert-manager need not be installed.
 */
export const readSingly: ReadonlySet<Resource> = new Set([resources.secret, resources.certificate]);
/** Kinds that the operator creates and watches. */
export const ownedAndWatched: readonly Resource[] = Object.values(resources).filter((one) => !readSingly.has(one));

/**
 * Events of the core group. Those of the scheduler, the kubelet and the controllers of Kubernetes are among them, and they
 * can be selected by the object that they are about.
 */
export const coreEvents: Resource = { apiVersion: 'v1', kind: 'Event', plural: 'events', namespaced: true };

// Kinds that the operator watches and does not create.

export const clusters: Resource = {
  apiVersion: 'shortlink.dev/v1alpha1',
  kind: 'ShortLinkCluster',
  plural: 'shortlinkclusters',
  namespaced: true,
};
export const pods: Resource = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };
export const claims: Resource = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  plural: 'persistentvolumeclaims',
  namespaced: true,
};
export const machines: Resource = { apiVersion: 'v1', kind: 'Node', plural: 'nodes', namespaced: false };
export const storageClasses: Resource = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  plural: 'storageclasses',
  namespaced: false,
};
