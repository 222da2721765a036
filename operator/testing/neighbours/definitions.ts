// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import type { Crd } from '../../../e2e/charts/testing/neighbour-crds.ts';
import { KubeError } from '../../src/ports/kube-api.ts';
import type { KubeApi, Resource } from '../../src/ports/kube-api.ts';

const definitions: Resource = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  namespaced: false,
};
const pollMs = 200;
const served = AbortSignal.timeout.bind(AbortSignal, 60_000);

export function resourceOf({ spec }: Crd): Resource {
  const { group, names, versions } = spec;
  return { apiVersion: `${group}/${versions[0]?.name}`, kind: names.kind, plural: names.plural, namespaced: true };
}

/**
 * Installs the CRDs that the API server lacks, and waits until all kinds are served. Existing CRDs are not changed.
 * Returns a function that removes the added CRDs.
 */
export async function addDefinitions(api: KubeApi, crds: readonly Crd[]): Promise<() => Promise<void>> {
  const signal = served();
  const keys = crds.map(({ metadata }) => ({ namespace: undefined, name: metadata.name }));
  const present = await Promise.all(keys.map(async (key) => api.get(definitions, key, signal)));
  const added = keys.filter((_, i) => present[i] === undefined);
  for (const [i, crd] of crds.entries()) if (present[i] === undefined) await api.create(definitions, crd, signal);
  for (const crd of crds) while (!(await isServed(api, resourceOf(crd), signal))) await sleep(pollMs);
  return async () => {
    const removal = served();
    for (const key of added) await api.delete(definitions, key, {}, removal);
    // Wait for the deletion, because the next test would mistake a terminating CRD for an installed one.
    for (const key of added) while ((await api.get(definitions, key, removal)) !== undefined) await sleep(pollMs);
  };
}

async function isServed(api: KubeApi, resource: Resource, signal: AbortSignal): Promise<boolean> {
  try {
    await api.list(resource, { limit: 1 }, signal);
    return true;
  } catch (error) {
    if (error instanceof KubeError && error.status === 404) return false;
    throw error;
  }
}
