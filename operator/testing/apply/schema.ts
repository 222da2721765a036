// SPDX-License-Identifier: Apache-2.0
import { isList, isMap } from '../objects/json.ts';
import type { Json, JsonMap } from '../objects/json.ts';

/**
 * The part of an OpenAPI schema that determines how objects are merged and how defaults are filled in. Schemas of CRDs
 * can be used directly.
 */
export interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly nullable?: boolean;
  readonly default?: unknown;
  readonly 'x-kubernetes-list-type'?: 'atomic' | 'set' | 'map';
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-map-type'?: 'atomic' | 'granular';
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
}

export const atomicMap: Schema = { 'x-kubernetes-map-type': 'atomic' };
export const setList: Schema = { 'x-kubernetes-list-type': 'set' };

export function mapList(keys: readonly string[], properties: Readonly<Record<string, Schema>> = {}): Schema {
  return {
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': keys,
    items: { properties },
  };
}

export function fields(properties: Readonly<Record<string, Schema>>): Schema {
  return { properties };
}

export function schemaOfField(schema: Schema | undefined, field: string): Schema | undefined {
  const named = schema?.properties?.[field];
  if (named !== undefined) return named;
  return typeof schema?.additionalProperties === 'object' ? schema.additionalProperties : undefined;
}

/**
 * Returns how a value is divided into members that can have different owners, or undefined if the value is owned as a
 * whole.
 */
export function membersOf(value: Json | undefined, schema: Schema | undefined): 'fields' | 'keyed' | 'set' | undefined {
  if (isMap(value)) return schema?.['x-kubernetes-map-type'] === 'atomic' ? undefined : 'fields';
  if (!isList(value)) return undefined;
  if (schema?.['x-kubernetes-list-type'] === 'map') return 'keyed';
  return schema?.['x-kubernetes-list-type'] === 'set' ? 'set' : undefined;
}

/** Returns the key of an item in a keyed list, or undefined if a key field is missing and has no default. */
export function itemKey(item: Json, schema: Schema | undefined): JsonMap | undefined {
  const key: Record<string, Json> = {};
  for (const name of schema?.['x-kubernetes-list-map-keys'] ?? []) {
    const fallback = schema?.items?.properties?.[name]?.default;
    const value = (isMap(item) ? item[name] : undefined) ?? fallback;
    if (value === undefined) return undefined;
    key[name] = value as Json;
  }
  return key;
}

/** Fills in the defaults of missing fields, including fields nested in existing maps and lists. */
export function withDefaults<T extends Json | undefined>(value: T, schema: Schema | undefined): T;
export function withDefaults(value: Json | undefined, schema: Schema | undefined): Json | undefined {
  if (isList(value)) return value.map((one) => withDefaults(one, schema?.items));
  if (!isMap(value) || schema === undefined) return value;
  const out: Record<string, Json | undefined> = { ...value };
  for (const [name, inner] of Object.entries(schema.properties ?? {})) out[name] ??= inner.default as Json | undefined;
  for (const [name, one] of Object.entries(out)) out[name] = withDefaults(one, schemaOfField(schema, name));
  return out;
}
