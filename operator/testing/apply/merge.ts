// SPDX-License-Identifier: Apache-2.0
import { isList, isMap } from '../objects/json.ts';
import type { Json } from '../objects/json.ts';
import { members } from './field-set.ts';
import type { FieldSet, Member } from './field-set.ts';
import { itemKey, membersOf } from './schema.ts';
import type { Schema } from './schema.ts';

/**
 * Merges `applied` into `live`. Maps are merged field by field, and keyed lists item by item. Any other value is
 * replaced as a whole.
 */
export function merge(live: Json | undefined, applied: Json, schema: Schema | undefined): Json {
  const old = members(live, schema);
  const wanted = members(applied, schema);
  if (old === undefined || wanted === undefined || isList(live) !== isList(applied)) return applied;
  const was = new Map(old.map((one) => [one.segment, one.value]));
  const merged = wanted.map((one) => ({ ...one, value: merge(was.get(one.segment), one.value, one.schema) }));
  return assemble(applied, inOrder(old, merged));
}

/**
 * Orders the merged items. Applied items keep the applied order. An item that exists only in the live list is placed
 * before its successor in the live list.
 */
function inOrder(old: readonly Member[], wanted: readonly Member[]): readonly Member[] {
  const named = new Set(wanted.map((one) => one.segment));
  const out: Member[] = [];
  let next = 0;
  for (const one of wanted) {
    const place = old.findIndex((each) => each.segment === one.segment);
    for (; next <= place; next++) {
      const each = old[next];
      if (each !== undefined && !named.has(each.segment)) out.push(each);
    }
    out.push(one);
  }
  return [...out, ...old.slice(next).filter((one) => !named.has(one.segment))];
}

function assemble(like: Json, all: readonly Member[]): Json {
  if (isMap(like)) return Object.fromEntries(all.map((one) => [one.segment.slice(2), one.value]));
  return all.map((one) => one.value);
}

/** Removes fields that the manager previously applied but now omits, unless another manager owns them. */
export function prune(
  value: Json,
  schema: Schema | undefined,
  sets: {
    readonly previous: FieldSet;
    readonly next: FieldSet | undefined;
    readonly others: readonly FieldSet[];
  },
): Json {
  const all = members(value, schema);
  if (all === undefined) return value;
  const kept = all.flatMap((one) => {
    const previous = sets.previous[one.segment];
    if (previous === undefined) return [one];
    const next = sets.next?.[one.segment];
    const others = sets.others.flatMap((set) => set[one.segment] ?? []);
    if (next === undefined && others.length === 0) return [];
    return [{ ...one, value: prune(one.value, one.schema, { previous, next, others }) }];
  });
  return assemble(value, kept);
}

/**
 * Returns why an object's lists cannot be merged, or undefined if they can. A list cannot be merged if an item has no
 * key, or if two items have the same key.
 */
export function listProblem(value: Json | undefined, schema: Schema | undefined, path = ''): string | undefined {
  if (membersOf(value, schema) === 'keyed' && isList(value)) {
    const missing = value.findIndex((one) => itemKey(one, schema) === undefined);
    if (missing >= 0) return `${path}[${missing}]: an item of this list needs ${keysOf(schema)}`;
  }
  const all = members(value, schema) ?? [];
  const double = all.find((one, i) => all.findIndex((other) => other.segment === one.segment) !== i);
  if (double !== undefined) return `${path}: duplicate entries for ${double.segment.slice(2)}`;
  for (const one of all) {
    const problem = listProblem(one.value, one.schema, `${path}.${one.segment.slice(2)}`);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function keysOf(schema: Schema | undefined): string {
  return (schema?.['x-kubernetes-list-map-keys'] ?? []).join(' and ');
}
