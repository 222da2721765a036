// SPDX-License-Identifier: Apache-2.0
import { KubeError } from '../../ports/kube-api.ts';
import type { KubeApi, KubeObject, Resource } from '../../ports/kube-api.ts';
import type { Fields } from '../schema.ts';
import type { RuleValidator } from './rule-cases.ts';

export const clusterResource: Resource = {
  apiVersion: 'shortlink.dev/v1alpha1',
  kind: 'ShortLinkCluster',
  plural: 'shortlinkclusters',
  namespaced: true,
};

const fieldManager = 'shortlink-rule-cases';

/**
 * Validates objects with dry runs against a real API server. The namespace must contain no clusters. To check an
 * update, the validator briefly creates the old object, so no operator should be running.
 */
export function serverValidator(api: KubeApi, namespace: string, signal: AbortSignal): RuleValidator {
  const apply = async (object: Fields, dryRun: boolean): Promise<void> => {
    const { metadata } = object;
    const placed = { ...object, metadata: { ...(metadata as Fields), namespace } } as Fields & KubeObject;
    await api.apply(clusterResource, placed, { fieldManager, force: true, dryRun }, signal);
  };
  const applyStatus = async (object: Fields): Promise<void> => {
    const { apiVersion, kind, metadata, status } = object as Fields & KubeObject;
    const placed = { apiVersion, kind, metadata: { ...metadata, namespace }, status };
    await api.apply(clusterResource, placed, { fieldManager, force: true, subresource: 'status' }, signal);
  };
  return async (before, after) => {
    if (before === undefined) return verdictsOf(() => apply(after, true));
    await apply(before, false);
    try {
      // The server ignores the status when it creates an object.
      if (before['status'] !== undefined) await applyStatus(before);
      return await verdictsOf(() => apply(after, true));
    } finally {
      const { name } = before['metadata'] as KubeObject['metadata'];
      await api.delete(clusterResource, { namespace, name }, { propagation: 'Background' }, signal);
    }
  };
}

/** Returns at most one message, because the API server combines all problems into one. */
async function verdictsOf(operation: () => Promise<void>): Promise<readonly string[]> {
  try {
    await operation();
    return [];
  } catch (error) {
    if (error instanceof KubeError && error.status === 422) return [error.message];
    throw error;
  }
}
