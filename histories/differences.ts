// SPDX-License-Identifier: Apache-2.0
// Describes how two lists of results differ, in lines such as `getLink(root) disabled: false → true`.
import type { Result } from './connection.ts';

/** The first item of such a list would otherwise count as an added field. */
const omittedIfEmpty = /(?:retired|former|shared)Hosts$/;

/** Pairs the results of the same request. A request that only one side sent follows from an earlier difference. */
export function differencesOf(before: readonly Result[], after: readonly Result[]): readonly string[] {
  const requestOf = ({ route, subject }: Result): string => `${route}(${subject})`;
  const unpaired = Map.groupBy(after, requestOf);
  const lines = before.flatMap((one) => {
    const other = unpaired.get(requestOf(one))?.shift();
    if (other === undefined) return [];
    const found =
      one.status === other.status ? compare('', one.body, other.body) : compare('status', one.status, other.status);
    return found.map((line) => `${requestOf(one)} ${line}`);
  });
  return [...new Set(lines)];
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

/** A longer list has `more` only if it has lost nothing. */
function directionOf(before: readonly unknown[], after: readonly unknown[]): string {
  if (after.length < before.length) return 'fewer';
  const identityOf = (item: unknown): unknown =>
    isObject(item) ? (item['id'] ?? item['value'] ?? item['code']) : item;
  const kept = new Set(after.map(identityOf));
  return before.every((item) => kept.has(identityOf(item))) ? 'more' : 'others';
}

/** Names each kind of event whose number has changed, and compares the others in order, so that it hides none of them. */
function compareEvents(before: readonly unknown[], after: readonly unknown[]): readonly string[] {
  const kindOf = (event: unknown): string =>
    isObject(event) ? `${String(event['type'])} ${String(event['subject'])}` : '';
  const [older, newer] = [Map.groupBy(before, kindOf), Map.groupBy(after, kindOf)];
  const changed = [...new Set([...older.keys(), ...newer.keys()])].filter(
    (kind) => older.get(kind)?.length !== newer.get(kind)?.length,
  );
  const isKept = (event: unknown): boolean => !changed.includes(kindOf(event));
  const kept = after.filter(isKept);
  return [
    ...changed.map((kind) => `events[${kind}]: ${older.get(kind)?.length ?? 0} → ${newer.get(kind)?.length ?? 0}`),
    ...before
      .filter(isKept)
      .flatMap((event, i) => [...compare('events[]', event, kept[i]), ...unerased(event, kept[i])]),
  ];
}

/** Names the fields that a purge erases, and that only the later event has. Any event may gain its link's owner. */
function unerased(before: unknown, after: unknown): readonly string[] {
  if (!isObject(before) || !isObject(after)) return [];
  const isPurged =
    before['url'] === undefined && /^link\.(?:created|imported|updated|purged)$/.test(String(before['type']));
  return ['url', 'destinations', 'externalId', ...(isPurged ? ['creatorId'] : [])]
    .filter((name) => before[name] === undefined && after[name] !== undefined)
    .map((name) => `events[].${name}: undefined → ${JSON.stringify(after[name])}`);
}

/** An added field is no difference, but an added item of a list is. */
function compare(path: string, before: unknown, after: unknown): readonly string[] {
  if (before === undefined && omittedIfEmpty.test(path)) return compare(path, [], after ?? []);
  if (before === after || before === undefined) return [];
  if (Array.isArray(before) && Array.isArray(after)) {
    if (path === 'events') return compareEvents(before, after);
    if (before.length !== after.length)
      return [`${path}.length: ${before.length} → ${after.length} (${directionOf(before, after)})`];
    return before.flatMap((item, i) => compare(`${path}[]`, item, after[i]));
  }
  if (!isObject(before) || !isObject(after)) return [`${path}: ${JSON.stringify(before)} → ${JSON.stringify(after)}`];
  return Object.keys({ ...before, ...after }).flatMap((name) =>
    compare(path === '' ? name : `${path}.${name}`, before[name], after[name]),
  );
}
