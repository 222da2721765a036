// SPDX-License-Identifier: Apache-2.0
import type { KubeObject } from '../src/ports/kube-api.ts';
import { fieldsOf, isList, isMap } from './objects/json.ts';
import type { Json } from './objects/json.ts';
import type { Core } from './server/core.ts';

/** Fields that may differ between two runs with the same result. */
const incidental = new Set([
  'uid',
  'resourceVersion',
  'creationTimestamp',
  'deletionTimestamp',
  'generation',
  'observedGeneration',
  'managedFields',
  'lastTransitionTime',
  'startTime',
  'startedAt',
  'timeAdded',
  'renewTime',
  'acquireTime',
  'podIP',
  'nodeName',
  'volumeName',
  'clusterIP',
  'clusterIPs',
  'volume.kubernetes.io/selected-node',
]);

function normalize(value: Json | undefined): Json | undefined {
  if (isList(value)) return value.map((one) => normalize(one) ?? null);
  if (!isMap(value)) return value;
  const kept = Object.entries(value).filter(([name]) => !incidental.has(name));
  return Object.fromEntries(kept.map(([name, one]) => [name, normalize(one)]));
}

/**
 * Returns all objects by resource and name, without incidental fields, so that two runs with the same result have equal
 * dumps. `skip` lists resources to omit, such as events and leases.
 */
export function dump(core: Core, skip: readonly string[] = []): Readonly<Record<string, Json | undefined>> {
  const out: Record<string, Json | undefined> = {};
  for (const { resource } of core.kinds) {
    // Volumes are omitted because each volume's name contains the UID of its claim.
    if (resource.plural === 'persistentvolumes' || skip.includes(resource.plural)) continue;
    for (const object of core.list(resource))
      out[`${resource.plural} ${placeOf(object)}`] = normalize(fieldsOf(object));
  }
  return out;
}

function placeOf(object: KubeObject): string {
  const { namespace, name } = object.metadata;
  return namespace === undefined ? name : `${namespace}/${name}`;
}
