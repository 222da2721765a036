// SPDX-License-Identifier: Apache-2.0
// Keeps the operator from taking over an object that has the wanted name but belongs to another owner.
import type { DesiredObject } from '../../desired/desired-objects.ts';
import { clusterLabel } from '../../desired/names.ts';
import type { KubeApi, KubeObject } from '../../ports/kube-api.ts';
import { keyOfObject } from '../../ports/resource-key.ts';
import { readSingly } from './watched.ts';

/** An object of the wanted name exists, and does not belong to the cluster. */
export class NotOursError extends Error {
  override readonly name = 'NotOursError';
}

/**
 * Returns `wanted` with the uid of the existing object that it will be applied to, or unchanged when there is none.
 * The check is needed because the server goes by names alone, and the caches only hold objects with the cluster's
 * label: an apply would take over an object of another owner, which would then be deleted with the cluster.
 * Creating the object instead of applying it would never take one over. But its fields would belong to an Update for
 * ever, and no later apply could remove them. So the object is read first, and an apply without a uid does not force
 * anything (see Applier): if another object appears in between, a contradiction is a conflict.
 * @throws NotOursError when the existing object does not belong to the cluster.
 */
export async function withUidOfExisting(api: KubeApi, wanted: DesiredObject, signal: AbortSignal): Promise<KubeObject> {
  const { object } = wanted;
  const found = await named(api, wanted, signal);
  if (found === undefined) return object;
  const { uid } = found.metadata;
  const what = `${object.kind} ${object.metadata.name}`;
  switch (ownershipOf(object, found)) {
    case 'own':
      return { ...object, metadata: { ...object.metadata, ...(uid === undefined ? {} : { uid }) } };
    case 'earlier':
      throw new NotOursError(
        `${what} belongs to an earlier cluster with the same name: waiting for Kubernetes to delete it`,
      );
    case 'foreign':
      throw new NotOursError(
        `${what} exists and does not belong to this cluster: delete it, or choose another name for the cluster`,
      );
  }
}

/** Reads the object by the permissions that the operator has: watched kinds may be listed, the others only read by name. */
async function named(
  api: KubeApi,
  { resource, object }: DesiredObject,
  signal: AbortSignal,
): Promise<KubeObject | undefined> {
  const key = keyOfObject(object);
  if (readSingly.has(resource)) return api.get(resource, key, signal);
  const { items } = await api.list(resource, key, signal);
  return items[0];
}

function ownershipOf({ metadata: wanted }: KubeObject, { metadata: found }: KubeObject): 'own' | 'earlier' | 'foreign' {
  const owners = found.ownerReferences ?? [];
  if (owners.some(({ uid }) => wanted.ownerReferences?.some((own) => own.uid === uid))) return 'own';
  const hasLabel = found.labels?.[clusterLabel] === wanted.labels?.[clusterLabel];
  if (!hasLabel) return 'foreign';
  // An object without an owner was left by a deleted cluster of this name.
  return owners.length === 0 ? 'own' : 'earlier';
}
