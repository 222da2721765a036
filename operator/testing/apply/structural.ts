// SPDX-License-Identifier: Apache-2.0
import { isList, isMap } from '../objects/json.ts';
import type { Json, JsonMap } from '../objects/json.ts';
import { schemaOfField } from './schema.ts';
import type { Schema } from './schema.ts';

/** Top-level fields that every object has, regardless of its CRD schema. */
const everywhere = ['apiVersion', 'kind', 'metadata'];

function isOpen(schema: Schema): boolean {
  return schema['x-kubernetes-preserve-unknown-fields'] === true || schema.additionalProperties === true;
}

/** Returns the path of the first field that a structural schema does not declare, such as `.spec.size`. */
export function undeclaredField(object: JsonMap, schema: Schema): string | undefined {
  for (const [name, value] of Object.entries(object)) {
    if (everywhere.includes(name) || value === undefined) continue;
    const found = undeclaredIn(value, schemaOfField(schema, name), `.${name}`, isOpen(schema));
    if (found !== undefined) return found;
  }
  return undefined;
}

function undeclaredIn(value: Json, schema: Schema | undefined, path: string, isAllowed: boolean): string | undefined {
  if (schema === undefined) return isAllowed ? undefined : path;
  const members: readonly (readonly [string, Json | undefined, Schema | undefined])[] = isList(value)
    ? value.map((one, i) => [`[${i}]`, one, schema.items] as const)
    : Object.entries(isMap(value) ? value : {}).map(
        ([name, one]) => [`.${name}`, one, schemaOfField(schema, name)] as const,
      );
  for (const [step, one, inner] of members) {
    const found =
      one === undefined ? undefined : undeclaredIn(one, inner, path + step, isOpen(schema) || isList(value));
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Removes the fields that a structural schema does not declare. Also removes null values from fields that are not
 * nullable. The API server silently does the same, even when it reads an object from etcd.
 */
export function pruned(object: JsonMap, schema: Schema): JsonMap {
  const kept = Object.fromEntries(Object.entries(object).filter(([name]) => everywhere.includes(name)));
  return { ...(prunedValue(object, schema) as JsonMap), ...kept };
}

function prunedValue(value: Json, schema: Schema | undefined): Json {
  if (schema === undefined) return value;
  if (isList(value)) return value.map((one) => prunedValue(one, schema.items));
  if (!isMap(value)) return value;
  const fields = Object.entries(value).flatMap(([name, one]) => {
    const inner = schemaOfField(schema, name);
    if (one === undefined || (inner === undefined && !isOpen(schema))) return [];
    if (one === null && inner !== undefined && inner.nullable !== true) return [];
    return [[name, prunedValue(one, inner)] as const];
  });
  return Object.fromEntries(fields);
}
