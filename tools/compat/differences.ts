// SPDX-License-Identifier: Apache-2.0
import { isDeepStrictEqual } from 'node:util';
import type { Entry } from './entry.ts';

type Use = NonNullable<Entry['use']>;

interface Difference {
  /** Names of the entries, from the outermost one to the one that changed. */
  readonly path: readonly string[];
  readonly change: string;
}

/**
 * Returns one line for each change in `today` that would break a client written for `released`. A new field is
 * compatible unless clients must send it. Validation of inputs may become looser, but not stricter. Outputs may gain
 * fields, but must not lose any.
 */
export function differences(released: Entry, today: Entry): string[] {
  return differencesOf(released, today, 'read').map(({ path, change }) => [...path, change].join(' > '));
}

function differencesOf(released: Entry, today: Entry, outerUse: Use): Difference[] {
  const use = released.use ?? outerUse;
  const own = [
    ...factChanges(released, today),
    ...(today.use === released.use ? [] : [`is no longer ${use} by clients`]),
    ...(use === 'sent' ? narrowed(released, today) : loosened(released, today)),
    ...valueChanges(released, today, use),
  ];
  return [...own.map((change) => ({ path: [], change })), ...partChanges(released, today, use)];
}

function factChanges({ fixed: before = {} }: Entry, { fixed: after = {} }: Entry): string[] {
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...names]
    .filter((name) => !isDeepStrictEqual(before[name], after[name]))
    .map((name) => `${name} changed from ${show(before[name])} to ${show(after[name])}`);
}

/** Describes the changes that make an input reject values that it used to accept. */
function narrowed(released: Entry, today: Entry): string[] {
  const { limits: before = {}, types, pattern } = released;
  const missing = today.types === undefined ? [] : (types ?? ['any type']).filter((one) => !today.types?.includes(one));
  const tighter = Object.entries(today.limits ?? {}).filter(([name, bound]) => {
    const old = before[name];
    return old === undefined || (name.startsWith('min') ? bound > old : bound < old);
  });
  return [
    ...(today.required === true && released.required !== true ? ['is now required'] : []),
    ...missing.map((one) => `no longer accepts ${one}`),
    ...tighter.map(([name, bound]) => `${name} changed from ${show(before[name])} to ${bound}`),
    ...(includesPattern(today.pattern, pattern)
      ? []
      : [`pattern changed from ${show(pattern)} to ${show(today.pattern)}`]),
  ];
}

/** A pattern that only gains alternatives at its start or end matches everything that it matched before. */
function includesPattern(today: string | undefined, released: string | undefined): boolean {
  if (today === undefined || today === released) return true;
  return released !== undefined && (today.startsWith(`${released}|`) || today.endsWith(`|${released}`));
}

/** Describes the changes that allow an output to be absent, or to have a type that clients do not expect. */
function loosened(released: Entry, today: Entry): string[] {
  const { types } = released;
  const newTypes = types === undefined ? [] : (today.types ?? ['any type']).filter((one) => !types.includes(one));
  return [
    ...(released.required === true && today.required !== true ? ['may now be absent'] : []),
    ...newTypes.map((one) => `may now be ${one} instead of ${types?.join(' or ')}`),
  ];
}

function valueChanges({ values: before }: Entry, { values: after }: Entry, use: Use): string[] {
  if (before === undefined) {
    return after === undefined || use === 'read' ? [] : [`now accepts only ${after.map(show).join(', ')}`];
  }
  if (after === undefined) return use === 'sent' ? [] : ['is no longer an enumeration'];
  return before.filter((one) => !after.includes(one)).map((one) => `no longer has the value ${show(one)}`);
}

function partChanges({ parts: before = {} }: Entry, { parts: after = {} }: Entry, use: Use): Difference[] {
  const kept = Object.entries(before).flatMap(([name, part]) => {
    const now = Object.hasOwn(after, name) ? after[name] : undefined;
    const found = now === undefined ? [{ path: [], change: 'was removed' }] : differencesOf(part, now, use);
    return found.map(({ path, change }) => ({ path: [name, ...path], change }));
  });
  const newlyRequired = Object.entries(after).filter(
    ([name, part]) => !Object.hasOwn(before, name) && part.required === true && (part.use ?? use) === 'sent',
  );
  return [...kept, ...newlyRequired.map(([name]) => ({ path: [name], change: 'is new and required' }))];
}

function show(value: unknown): string {
  return value === undefined ? 'none' : JSON.stringify(value);
}
