// SPDX-License-Identifier: Apache-2.0
import type { CacheDefinition } from '../ports/cluster-api.ts';
import type { Intent } from './intent.ts';
import type { Observed } from './observed.ts';
import type { PlanPart, Step } from './step.ts';

/** Makes the caches of the cluster match `spec.caches`, if that is set. */
export function planCaches({ clusterState }: Observed, { caches: wanted }: Intent): PlanPart {
  if (clusterState === undefined || wanted === undefined) return { steps: [] };
  const { caches: existing = [] } = clusterState;
  // A database number must be released before another cache can take it.
  const releases = existing.flatMap((cache): readonly Step[] => {
    const { name, database } = cache;
    if (!wanted.some((one) => one.name === name))
      return [{ action: { kind: 'deleteCache', name }, reason: 'spec.caches does not list it' }];
    const nextOwner = wanted.find((one) => database !== undefined && one.database === database && one.name !== name);
    return nextOwner === undefined
      ? []
      : [put({ ...cache, database: undefined }, `cache ${nextOwner.name} takes its database`)];
  });
  const changes = wanted
    .filter((cache) => !existing.some((one) => isSame(one, cache)))
    .map((cache) => put(cache, 'it is missing or does not match spec.caches'));
  return { steps: [...releases, ...changes] };
}

function put({ name, sizeBytes, database }: CacheDefinition, reason: string): Step {
  return { action: { kind: 'putCache', name, sizeBytes, database }, reason };
}

function isSame(a: CacheDefinition, b: CacheDefinition): boolean {
  return a.name === b.name && a.sizeBytes === b.sizeBytes && a.database === b.database;
}
