// SPDX-License-Identifier: Apache-2.0
import type { KubeObject } from '../../src/ports/kube-api.ts';

export type Json = string | number | boolean | null | readonly Json[] | JsonMap;
export interface JsonMap {
  readonly [field: string]: Json | undefined;
}

export function isMap(value: unknown): value is JsonMap {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function isList(value: unknown): value is readonly Json[] {
  return Array.isArray(value);
}

/** Casts a plain object to a JSON map, so that its fields can be read by name. */
export function fieldsOf(object: object): JsonMap {
  return object as JsonMap;
}

export function objectOf(fields: JsonMap): KubeObject {
  const object: object = fields;
  return object as KubeObject;
}

/** Returns the map stored in a field, or an empty map if the field does not hold a map. */
export function mapIn(fields: JsonMap | undefined, field: string): JsonMap {
  const value = fields?.[field];
  return isMap(value) ? value : {};
}

/** Returns the string stored in a field, or an empty string if the field does not hold a string. */
export function textIn(fields: JsonMap, field: string): string {
  const value = fields[field];
  return typeof value === 'string' ? value : '';
}

/** The objects that `plainCopy` has returned. They are frozen, so later copies can reuse them. */
const plain = new WeakSet();

/**
 * Returns a deep, frozen copy, as if the value had been converted to JSON and back. Null fields are left out, as in the
 * API server's types.
 */
export function plainCopy<T extends Json | object>(value: T): T;
export function plainCopy(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || plain.has(value)) return value;
  const copy: object = Array.isArray(value)
    ? value.map((one: unknown) => (one === undefined ? null : plainCopy(one as object)))
    : plainFields(value);
  plain.add(copy);
  return Object.freeze(copy);
}

function plainFields(value: object): object {
  const copy: Record<string, unknown> = {};
  for (const [name, one] of Object.entries(value))
    if (one !== undefined && one !== null) copy[name] = plainCopy(one as object);
  return copy;
}

/**
 * Returns whether both values are equal as JSON: the order of fields does not matter, and undefined fields are ignored.
 */
export function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (isList(a) && isList(b)) return a.length === b.length && a.every((one, i) => isEqual(one, b[i]));
  if (!isMap(a) || !isMap(b)) return false;
  const names = new Set([...Object.keys(a), ...Object.keys(b)]);
  return [...names].every((name) => isEqual(a[name], b[name]));
}

/** Serializes a value as JSON with sorted fields, so that equal values produce the same text. */
export function canonicalText(value: Json): string {
  return JSON.stringify(value, (_field, one: unknown) =>
    isMap(one) ? Object.fromEntries(Object.entries(one).toSorted(([a], [b]) => (a < b ? -1 : 1))) : one,
  );
}

/** Returns a copy of `fields` without the named fields and without undefined values. */
export function without(fields: JsonMap, names: readonly string[]): JsonMap {
  return Object.fromEntries(
    Object.entries(fields).filter(([name, value]) => value !== undefined && !names.includes(name)),
  );
}
