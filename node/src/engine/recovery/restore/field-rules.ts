// SPDX-License-Identifier: Apache-2.0
// Applies a table that says, for every field of a stored value, what remains of it given a restored and a newer version.

export interface Versions<T> {
  readonly restored: T;
  readonly newer: T;
}

/** The compiler demands a rule for each field, so that a new field is not rolled back by accident. */
type FieldRules<T> = {
  readonly [Name in keyof T]-?: 'rolledBack' | ((restored: T[Name], newer: T[Name], both: Versions<T>) => T[Name]);
};

/** Returns a function that applies the rules. It returns `restored` itself if nothing was withdrawn. */
export function remaining<T extends object>(rules: FieldRules<T>): (restored: T, newer: T) => T {
  return (restored, newer) => {
    let result = restored;
    for (const name of Object.keys(rules) as (keyof T)[]) {
      const rule = rules[name];
      const value =
        typeof rule === 'function' ? rule(restored[name], newer[name], { restored, newer }) : restored[name];
      if (JSON.stringify(value) !== JSON.stringify(restored[name])) result = { ...result, [name]: value };
    }
    return result;
  };
}

export function newerIf<T>(isKept: (both: Versions<T>) => boolean): <V>(restored: V, newer: V, both: Versions<T>) => V {
  return (restored, newer, both) => (isKept(both) ? newer : restored);
}

export function newerValue<V>(_: V, newer: V): V {
  return newer;
}

/** Keeps a restriction that either version has. */
export function either<V>(restored: V, newer: V): V {
  return restored ?? newer;
}

/** Undefined stands for no limit. */
export function lower<V extends number | undefined>(restored: V, newer: V): V {
  return (newer ?? Infinity) < (restored ?? Infinity) ? newer : restored;
}

export function common<V>(restored: readonly V[], newer: readonly V[]): readonly V[] {
  return restored.filter((entry) => newer.includes(entry));
}
