// SPDX-License-Identifier: Apache-2.0
import type { ShortLink } from '../../../operator/src/crd/shortlink.gen.ts';
import { shortLinks } from '../../../operator/src/reconcile/kube/watched.ts';
import { eventually } from '../../harness/wait.ts';
import type { Fields } from './tested-cluster.ts';
import { clusterName } from './world.ts';
import type { World } from './world.ts';

/**
 * Applies a ShortLink whose object name and code are both `name`. The ShortLink refers to the cluster in the same
 * namespace, unless `spec` names another cluster.
 */
export async function applyShortLink({ objects, namespace }: World, name: string, spec: Fields): Promise<void> {
  const { apiVersion, kind } = shortLinks;
  const head = { apiVersion, kind, metadata: { name, namespace } };
  const link = { ...head, spec: { clusterRef: { name: clusterName }, code: name, ...spec } };
  await objects.apply(shortLinks, link);
}

/**
 * Waits until the Ready condition of the current generation has the given reason. If `reason` is undefined, waits until
 * the ShortLink is deleted.
 */
export async function untilReason({ objects, namespace }: World, name: string, reason: string | undefined) {
  await eventually(
    `the ShortLink ${name} to be ${reason ?? 'deleted'}`,
    async () => {
      const link = await objects.get<ShortLink>(shortLinks, { namespace, name });
      return reason === undefined ? link === undefined : link !== undefined && reasonOf(link) === reason;
    },
    90_000,
  );
}

export function reasonOf({ metadata, status }: ShortLink): string | undefined {
  return status?.observedGeneration === metadata.generation ? status?.conditions?.[0]?.reason : undefined;
}
