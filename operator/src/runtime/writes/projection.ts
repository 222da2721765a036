// SPDX-License-Identifier: Apache-2.0
// Detects drift by comparing only the fields that the operator sets.
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import { isFields, isZeroValue } from './fields.ts';

/**
 * Returns the parts of `observed` that `intent` specifies, without fields added by the server or other clients.
 *
 * List items are matched by `name` (containers, ports, variables, volumes) if the intent's items all have distinct
 * names. Otherwise they are matched by position, and surplus items are kept so that they count as a difference.
 */
export function project(intent: unknown, observed: unknown): unknown {
  if (isZeroValue(intent) && isZeroValue(observed)) return undefined;
  if (Array.isArray(intent) && Array.isArray(observed)) return projectList(intent, observed);
  if (!isFields(intent) || !isFields(observed)) return observed;
  const parts = Object.keys(intent).map((key) => [key, project(intent[key], observed[key])]);
  return Object.fromEntries(parts.filter(([, value]) => value !== undefined));
}

/**
 * Returns whether `observed` contains every value of `intent` verbatim. It returns false even for a mere difference in
 * notation, such as `1Gi` and `1024Mi`.
 */
export function covers(observed: unknown, intent: unknown): boolean {
  return canonicalJson(project(intent, observed)) === canonicalJson(project(intent, intent));
}

function projectList(intent: readonly unknown[], observed: readonly unknown[]): unknown {
  const names = intent.map(nameOf);
  // Fall back to positions if names are missing or not unique, as with two mounts of one volume.
  if (!names.every((name) => name !== undefined) || new Set(names).size < names.length) {
    return observed.map((item, i) => (i < intent.length ? project(intent[i], item) : item));
  }
  return names.map((name, i) =>
    project(
      intent[i],
      observed.find((item) => nameOf(item) === name),
    ),
  );
}

function nameOf(item: unknown): string | undefined {
  return isFields(item) && typeof item['name'] === 'string' ? item['name'] : undefined;
}
