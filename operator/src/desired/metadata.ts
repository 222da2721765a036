// SPDX-License-Identifier: Apache-2.0
import type { ObjectMeta, OwnerReference, Resource } from '../ports/kube-api.ts';
import type { ClusterInput, Metadata } from './cluster-input.ts';
import { declaredMetadata } from './declared-metadata.ts';
import { objectLabels } from './names.ts';

/**
 * Returns the kind and metadata for an object that a cluster owns, including its labels and owner reference. The
 * operator's labels override the user's.
 */
export function head(
  { name: cluster, namespace, uid, inherited }: ClusterInput,
  { apiVersion, kind }: Resource,
  name: string,
  extras: Metadata = {},
): { readonly apiVersion: string; readonly kind: string; readonly metadata: ObjectMeta } {
  const declared = declaredMetadata(inherited, extras);
  const annotations = { ...declared.annotations, ...extras.annotations };
  return {
    apiVersion,
    kind,
    metadata: {
      name,
      namespace,
      labels: { ...declared.labels, ...extras.labels, ...objectLabels(cluster) },
      ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
      ownerReferences: [{ ...owner({ name: cluster, uid }), controller: true, blockOwnerDeletion: true }],
    },
  };
}

/** Returns the owner reference that makes Kubernetes delete an object together with its cluster. */
export function owner({ name, uid }: { readonly name: string; readonly uid: string }): OwnerReference {
  return { apiVersion: 'shortlink.dev/v1alpha1', kind: 'ShortLinkCluster', name, uid };
}
