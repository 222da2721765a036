// SPDX-License-Identifier: Apache-2.0
// Revokes the managed keys that no finalizer covers: those that return with a restored backup, and those whose resource
// was deleted while the cluster did not exist or after its finalizer was removed by hand. It also
// withdraws roles from the keys of resources that the operator no longer watches, and maintains the keys of
// resources that refer to another cluster.
import type { ShortLinkAPIKey } from '../../crd/shortlink-api-key.gen.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import type { Digest } from '../../ports/digest.ts';
import type { KeyApi, ManagedKey } from '../../ports/key-api.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { ObjectKey } from '../../ports/kube-api.ts';
import { keyOfObject, keyText } from '../../ports/resource-key.ts';
import { apiKeys } from '../kube/watched.ts';
import { clusterKeyOf, findCluster } from '../resources/resource-kind.ts';
import type { ReconcilerParts } from '../resources/resource-reconciler.ts';
import { allowedRoles, resourceKeyOf } from './key-access.ts';
import { KeySecret } from './key-secret.ts';
import { syncCopy } from './sync-key.ts';

interface SweepParts extends ReconcilerParts {
  readonly keys: KeyApi;
  readonly sha256: Digest;
}

/** @throws ClusterError or KubeError */
export async function sweepKeys(parts: SweepParts, clusterKey: ObjectKey, signal: AbortSignal): Promise<void> {
  const { keys } = parts;
  // The keys are listed before the cluster and the resources are read, so that a new key is never taken for an orphan.
  for (const key of await keys.list(undefined, signal)) {
    const cluster = findCluster(parts.caches, clusterKey);
    if (cluster === undefined) return;
    if (await maintain(parts, cluster, key, signal)) continue;
    await keys.revoke(key.id, signal);
    const note = `Revoked the API key ${key.id} of ${key.creatorId}, which has no ShortLinkAPIKey that the cluster allows.`;
    parts.publishEvent({ regarding: cluster, type: 'Normal', reason: 'KeyRevoked', action: 'Sweep', note });
  }
}

/** Updates a key that has an allowed resource. Returns false if it has none, and must be revoked. */
async function maintain(
  parts: SweepParts,
  cluster: ShortLinkCluster,
  key: ManagedKey,
  signal: AbortSignal,
): Promise<boolean> {
  const resourceKey = resourceKeyOf(key.creatorId);
  const roles = allowedRoles(cluster, resourceKey.namespace);
  if (roles.length === 0) return false;
  const refersHere = (resource: ShortLinkAPIKey): boolean =>
    keyText(clusterKeyOf(resource)) === keyText(keyOfObject(cluster));
  // One commit may change the role of a resource and withdraw its old role. The key then gets the new one.
  const roleFor = ({ spec }: ShortLinkAPIKey): string | undefined =>
    [key.role, spec.role].find((one) => roles.includes(one));
  // The controller updates or revokes the keys of the resources in its cache.
  const cached = parts.caches.get(apiKeys, resourceKey) as ShortLinkAPIKey | undefined;
  if (cached !== undefined && refersHere(cached) && roleFor(cached) !== undefined) return true;
  try {
    // The cache may be stale or still empty, or the namespace may not be watched.
    const { items } = await parts.api.list(apiKeys, resourceKey, signal);
    const resource = items[0] as ShortLinkAPIKey | undefined;
    if (resource === undefined || resource.metadata.deletionTimestamp !== undefined) return false;
    const role = roleFor(resource);
    if (role === undefined) return false;
    if (!refersHere(resource)) {
      const secret = new KeySecret(parts, resource, cluster);
      const wanted = roles.includes(resource.spec.role) ? resource.spec.role : role;
      await syncCopy({ ...parts, resource, role: wanted, secret, nowMs: parts.clock.nowMs() }, key, signal);
    } else if (role !== key.role) await parts.keys.update(key.id, { ...key, role }, signal);
    return true;
  } catch (error) {
    if (!(error instanceof KubeError) || signal.aborted) throw error;
    // The CRD is not installed.
    if (error.status === 404) return false;
    if (error.status !== 403) throw error;
    parts.logger.warn('cannot read the resource of an API key', { key: keyText(resourceKey), error });
    return roles.includes(key.role);
  }
}
