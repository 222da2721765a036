// SPDX-License-Identifier: Apache-2.0
import { canonicalText, isEqual, isList, isMap } from '../objects/json.ts';
import type { Json, JsonMap } from '../objects/json.ts';
import { itemKey, membersOf, schemaOfField } from './schema.ts';
import type { Schema } from './schema.ts';

/**
 * A set of field paths in the API server's `FieldsV1` notation: `f:name` for a field, `k:{…}` for an item of a keyed
 * list, `v:…` for an item of a set, and `.` for the item itself. An empty object marks the end of a path.
 */
export interface FieldSet {
  readonly [segment: string]: FieldSet;
}

export interface Member {
  readonly segment: string;
  readonly value: Json;
  readonly schema: Schema | undefined;
}

/**
 * Returns the members of a value, each of which can have a different owner. Returns undefined if the value is owned as
 * a whole.
 */
export function members(value: Json | undefined, schema: Schema | undefined): readonly Member[] | undefined {
  const kind = membersOf(value, schema);
  if (kind === 'fields' && isMap(value)) {
    return Object.entries(value).flatMap(([name, one]) =>
      one === undefined ? [] : [{ segment: `f:${name}`, value: one, schema: schemaOfField(schema, name) }],
    );
  }
  if (!isList(value) || kind === undefined) return undefined;
  return value.map((one) => ({
    segment: kind === 'set' ? `v:${canonicalText(one)}` : `k:${canonicalText(itemKey(one, schema) ?? {})}`,
    value: one,
    schema: kind === 'set' ? undefined : schema?.items,
  }));
}

function isItem(segment: string): boolean {
  return segment.startsWith('k:');
}

export function fieldSetOf(value: Json, schema: Schema | undefined): FieldSet {
  return Object.fromEntries(
    (members(value, schema) ?? []).map((one) => [
      one.segment,
      { ...(isItem(one.segment) ? { '.': {} } : {}), ...fieldSetOf(one.value, one.schema) },
    ]),
  );
}

/** Returns the fields that are new or different in `after`, or undefined if there are none. */
export function changedFields(before: Json | undefined, after: Json, schema: Schema | undefined): FieldSet | undefined {
  if (before === undefined) return fieldSetOf(after, schema);
  const old = members(before, schema);
  const now = members(after, schema);
  if (old === undefined || now === undefined || now.length === 0) return isEqual(before, after) ? undefined : {};
  const was = new Map(old.map((one) => [one.segment, one.value]));
  const changed = now.flatMap((one) => {
    const previous = was.get(one.segment);
    const inner = changedFields(previous, one.value, one.schema);
    if (inner === undefined) return [];
    return [[one.segment, previous === undefined && isItem(one.segment) ? { '.': {}, ...inner } : inner] as const];
  });
  return changed.length === 0 ? undefined : Object.fromEntries(changed);
}

export function isEnd(set: FieldSet): boolean {
  return Object.keys(set).length === 0;
}

export function union(a: FieldSet, b: FieldSet): FieldSet {
  const out: Record<string, FieldSet> = { ...a };
  for (const [segment, inner] of Object.entries(b)) out[segment] = union(out[segment] ?? {}, inner);
  return out;
}

/**
 * Returns the fields that are in both sets, or undefined if there are none. A path that ends at a field includes all
 * fields nested in that field.
 */
export function overlap(a: FieldSet, b: FieldSet): FieldSet | undefined {
  if (isEnd(a)) return b;
  if (isEnd(b)) return a;
  return nonEmpty(
    Object.entries(a).map(([segment, inner]) => {
      const other = b[segment];
      return [segment, other === undefined ? undefined : overlap(inner, other)];
    }),
  );
}

/** Returns `set` without the fields in `taken`, or undefined if no fields remain. */
export function subtract(set: FieldSet, taken: FieldSet): FieldSet | undefined {
  if (isEnd(taken)) return undefined;
  if (isEnd(set)) return set;
  return nonEmpty(
    Object.entries(set).map(([segment, inner]) => {
      const other = taken[segment];
      return [segment, other === undefined ? inner : subtract(inner, other)];
    }),
  );
}

/** Returns `set` without the paths that do not exist in `value`, or undefined if no paths remain. */
export function existing(set: FieldSet, value: Json, schema: Schema | undefined): FieldSet | undefined {
  if (isEnd(set)) return set;
  const stored = new Map((members(value, schema) ?? []).map((one) => [one.segment, one]));
  return nonEmpty(
    Object.entries(set).map(([segment, inner]) => {
      const one = stored.get(segment);
      if (segment === '.') return [segment, inner];
      return [segment, one === undefined ? undefined : existing(inner, one.value, one.schema)];
    }),
  );
}

function nonEmpty(entries: readonly (readonly [string, FieldSet | undefined])[]): FieldSet | undefined {
  const kept = entries.filter((entry): entry is readonly [string, FieldSet] => entry[1] !== undefined);
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

/** Formats the paths as they appear in conflict messages. */
export function describe(set: FieldSet, prefix = ''): readonly string[] {
  if (isEnd(set)) return [prefix];
  return Object.entries(set).flatMap(([segment, inner]) => {
    if (segment === '.') return [prefix];
    const text = segment.startsWith('f:') ? `.${segment.slice(2)}` : `[${keyText(segment.slice(2))}]`;
    return describe(inner, prefix + text);
  });
}

function keyText(text: string): string {
  const key: unknown = JSON.parse(text);
  return isMap(key) ? entriesText(key) : text;
}

function entriesText(key: JsonMap): string {
  return Object.entries(key)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(',');
}
