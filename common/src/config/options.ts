// SPDX-License-Identifier: Apache-2.0
// Resolves option values from an ordered list of sources, and reports unknown and invalid options.
import { parseOption } from './option-values.ts';
import type { OptionSpec, OptionValue } from './option-values.ts';

/**
 * Option definitions by dotted name. Flags, environment variables, file keys, help and the reference page are all
 * generated from such a table.
 */
export type OptionTable = Readonly<Record<string, OptionSpec>>;

type ValueOf<S extends OptionSpec> = S extends { kind: 'enum'; values: readonly (infer V)[] }
  ? V
  : S extends { kind: 'bool' }
    ? boolean
    : S extends { kind: 'list' }
      ? readonly string[]
      : S extends { kind: 'string' }
        ? string
        : number;

type IsSet<S extends OptionSpec> = S extends { default: OptionValue } | { required: true } ? true : false;

/** Values by name, before derived options are computed. */
export type RawValues<T extends OptionTable> = {
  readonly [K in keyof T]: IsSet<T[K]> extends true ? ValueOf<T[K]> : ValueOf<T[K]> | undefined;
};

/** Values by name, after derived options are computed. */
export type Values<T extends OptionTable> = {
  readonly [K in keyof T]: T[K] extends { derived: string } ? ValueOf<T[K]> : RawValues<T>[K];
};

type Head<K> = K extends `${infer H}.${string}` ? H : K;
type Tail<F, H extends string> = { readonly [K in keyof F as K extends `${H}.${infer R}` ? R : never]: F[K] };

/** Converts dotted names to nested objects, so that the option `a.b.c` is read as `config.a.b.c`. */
export type Nested<F> = {
  readonly [H in Head<keyof F> & string]: H extends keyof F ? F[H] : Nested<Tail<F, H>>;
};

export interface OptionProblem {
  /** The option's dotted name, or the name as given if it is unknown. */
  readonly option: string;
  /** Where the value came from; undefined when there is no value. */
  readonly source: string | undefined;
  readonly message: string;
}

/** One source of values, such as the flags or a file. */
export interface OptionLayer {
  /** Raw values by dotted name. A name that is not in the table is reported as a problem. */
  readonly raw: ReadonlyMap<string, unknown>;
  /** Names the source of one value in messages: `--log.level`, `SHORTLINK_LOG_LEVEL`. */
  readonly source: (name: string) => string;
}

export interface Resolved<T extends OptionTable> {
  /** The option values. Some may be missing unless `problems` is empty. */
  readonly values: RawValues<T>;
  readonly problems: readonly OptionProblem[];
  /** The names of the options that were set explicitly. */
  readonly given: ReadonlySet<string>;
}

/** Takes each option from the first layer that sets it, falling back to its default, and collects all problems. */
export function resolveOptions<T extends OptionTable>(table: T, layers: readonly OptionLayer[]): Resolved<T> {
  const values: Record<string, OptionValue | undefined> = {};
  const problems: OptionProblem[] = [];
  const given = new Set<string>();
  for (const layer of layers) {
    for (const name of layer.raw.keys()) {
      if (!Object.hasOwn(table, name)) problems.push(unknownOption(table, name, layer.source(name)));
    }
  }
  for (const [name, spec] of Object.entries(table)) {
    const layer = layers.find((one) => one.raw.has(name));
    values[name] = spec.default;
    if (layer === undefined) {
      if (spec.required === true) problems.push({ option: name, source: undefined, message: 'is required' });
      continue;
    }
    given.add(name);
    const parsed = parseOption(spec, layer.raw.get(name));
    if ('value' in parsed) values[name] = parsed.value;
    else problems.push({ option: name, source: layer.source(name), message: parsed.problem });
  }
  return { values: values as RawValues<T>, problems, given };
}

function unknownOption(table: OptionTable, name: string, source: string): OptionProblem {
  const near = nearest(name, Object.keys(table));
  const hint = near === undefined ? '' : `; did you mean ${near}?`;
  return { option: name, source, message: `unknown option${hint}` };
}

/** Suggests the closest name for a typo. Returns undefined if more than a third of the characters differ. */
export function nearest(name: string, names: readonly string[]): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.floor(name.length / 3) + 1;
  for (const candidate of names) {
    // The length difference is a lower bound for the distance. This skips the costly computation for very long names.
    if (Math.abs(name.length - candidate.length) >= bestDistance) continue;
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance >= bestDistance) continue;
    best = candidate;
    bestDistance = distance;
  }
  return best;
}

function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitute = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      row.push(Math.min(substitute, (previous[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1));
    }
    previous = row;
  }
  return previous[b.length] ?? 0;
}

/** @see Nested */
export function nestValues<F extends Readonly<Record<string, OptionValue | undefined>>>(flat: F): Nested<F> {
  const root: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(flat)) {
    const path = name.split('.');
    const last = path.pop() ?? name;
    let at = root;
    for (const part of path) at = branch(at, part);
    at[last] = value;
  }
  return root as Nested<F>;
}

function branch(at: Record<string, unknown>, part: string): Record<string, unknown> {
  const existing = at[part];
  if (typeof existing === 'object' && existing !== null) return existing as Record<string, unknown>;
  const created: Record<string, unknown> = {};
  at[part] = created;
  return created;
}

/** The prefix of the environment variables that nodes and the CLI read. */
export const environmentPrefix = 'SHORTLINK';

/** `redirect.maxAgeSeconds` becomes `PREFIX_REDIRECT_MAX_AGE_SECONDS`. */
export function environmentName(prefix: string, name: string): string {
  const words = name.replaceAll(/([a-z0-9])([A-Z])/g, '$1_$2').replaceAll('.', '_');
  return `${prefix}_${words.toUpperCase()}`;
}

/**
 * Reads options from environment variables. An empty variable counts as unset, unless the option accepts the empty
 * string as a value.
 */
export function environmentLayer(
  table: OptionTable,
  env: Readonly<Record<string, string | undefined>>,
  variableOf: (name: string) => string,
): OptionLayer {
  const raw = new Map<string, unknown>();
  for (const [name, spec] of Object.entries(table)) {
    const value = env[variableOf(name)];
    if (value !== undefined && (value !== '' || 'value' in parseOption(spec, value))) raw.set(name, value);
  }
  return { raw, source: variableOf };
}

export function formatProblem(problem: OptionProblem): string {
  const from = problem.source === undefined || problem.source === problem.option ? '' : ` (from ${problem.source})`;
  return `${problem.option}${from}: ${problem.message}`;
}
