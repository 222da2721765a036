// SPDX-License-Identifier: Apache-2.0
// Lists the options that must be carried over to an added node, or to the nodes of a restored cluster.
import { formatOption } from '@shortlink/common/config/option-values.ts';
import type { OptionSpec, OptionValue } from '@shortlink/common/config/option-values.ts';
import { normalize } from './normalize.ts';
import { options } from './options.ts';
import type { Config, RawConfig } from './options.ts';

/** Options that identify a node or its listeners. */
const perNode = [
  /^node\./,
  /\.(?:address|tlsAddress|advertise)$/,
  /^(?:data\.dir|cluster\.initialNodes|cluster\.join)$/,
];

/** Shared options that a restore does not carry over, because they depend on the old nodes or are read from the source. */
const notRestored = [/^(?:shards|peer|tls\.api)\./, /^(?:search\.nodes|objectStore\.url|links\.reuseDeadCodes)$/];

/** Returns `OPTION=VALUE` for each option that a restored cluster inherits. Secrets are omitted. */
export function clusterWideOptions(config: Config): string[] {
  const shared = sharedOptions(config);
  return Object.entries<OptionSpec>(options).flatMap(([name, spec]) => {
    const value = shared.get(name);
    if (value === undefined || 'secret' in spec || notRestored.some((pattern) => pattern.test(name))) return [];
    return [`${name}=${formatOption(spec, value)}`];
  });
}

/** Returns the options that differ from their defaults and do not identify the node. */
export function sharedOptions(config: Config): ReadonlyMap<string, OptionValue> {
  const specs = Object.entries<OptionSpec>(options);
  const given = specs.map(([name, spec]) => [name, spec.derived === undefined ? valueAt(config, name) : undefined]);
  const derived: Readonly<Record<string, OptionValue | undefined>> = normalize(
    Object.fromEntries(given) as RawConfig,
    new Set(),
  ).values;
  const changed = specs.flatMap(([name, spec]) => {
    const value = valueAt(config, name);
    if (value === undefined || perNode.some((pattern) => pattern.test(name))) return [];
    const standard = spec.derived === undefined ? spec.default : derived[name];
    const isDefault = standard !== undefined && formatOption(spec, standard) === formatOption(spec, value);
    return isDefault ? [] : [[name, value] as const];
  });
  return new Map(changed);
}

function valueAt(config: Config, name: string): OptionValue | undefined {
  const child = (parent: unknown, key: string): unknown => (parent as Readonly<Record<string, unknown>>)[key];
  return name.split('.').reduce(child, config) as OptionValue | undefined;
}
