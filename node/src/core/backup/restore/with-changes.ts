// SPDX-License-Identifier: Apache-2.0
// Applies the difference between two versions of a JSON record to a third one, as a three-way merge does.

/** Returns `value` with the changes that lead from `before` to `after`. Undefined stands for an absent record or field. */
export function withChanges<T>(value: T | undefined, before: T | undefined, after: T | undefined): T | undefined {
  return merge(value, before, after) as T | undefined;
}

function merge(value: unknown, before: unknown, after: unknown): unknown {
  if (JSON.stringify(before) === JSON.stringify(after)) return value;
  if (isList(value) && isList(before) && isList(after)) {
    const kept = value.filter((entry) => after.includes(entry) || !before.includes(entry));
    return [...kept, ...after.filter((entry) => !before.includes(entry) && !kept.includes(entry))];
  }
  if (hasIds(value) && hasIds(before) && hasIds(after)) {
    const merged = merge(byId(value), byId(before), byId(after)) as Readonly<Record<string, unknown>>;
    return Object.values(merged).filter((entry) => entry !== undefined);
  }
  if (!isRecord(value) || !isRecord(before) || !isRecord(after)) return after;
  const names = Object.keys({ ...value, ...before, ...after });
  return Object.fromEntries(names.map((name) => [name, merge(value[name], before[name], after[name])]));
}

/** A list of texts is treated as a set, such as the members of a team. */
function isList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((entry) => typeof entry === 'string');
}

/** A list of records is merged by their IDs, such as the webhooks. */
function hasIds(value: unknown): value is readonly { readonly id: string }[] {
  return Array.isArray(value) && value.every((entry) => isRecord(entry) && typeof entry['id'] === 'string');
}

function byId(records: readonly { readonly id: string }[]): object {
  return Object.fromEntries(records.map((record) => [record.id, record]));
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
