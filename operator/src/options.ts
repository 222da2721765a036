// SPDX-License-Identifier: Apache-2.0
import { parseFlags } from '@shortlink/common/config/flags.ts';
import { environmentLayer, environmentName, formatProblem, resolveOptions } from '@shortlink/common/config/options.ts';
import type { OptionTable, RawValues } from '@shortlink/common/config/options.ts';
import { defaultLeaseName } from './runtime/leader/lease.ts';

/** The operator's options, set by flags or `SHORTLINK_OPERATOR_…` environment variables. */
export const operatorOptions = {
  'watch.namespaces': {
    kind: 'list',
    default: [],
    maxItems: 50,
    help: 'Namespaces in which to manage clusters. Empty means all namespaces.',
  },
  'watch.machines': {
    kind: 'bool',
    default: true,
    help: 'Read Nodes and StorageClasses to discover zones and volume expansion support. Requires a ClusterRole.',
  },
  'lease.namespace': {
    kind: 'string',
    default: '',
    help: 'Namespace of the leader election Lease. Defaults to the ServiceAccount’s namespace.',
  },
  'lease.name': { kind: 'string', default: defaultLeaseName, help: 'Name of the leader election Lease.' },
  'pod.name': { kind: 'string', default: 'operator', help: 'Identity of this replica in the Lease and in events.' },
  'node.image': {
    kind: 'string',
    default: 'shortlink/node:dev',
    help: 'Default node image for new clusters. Existing clusters keep their image.',
  },
  'node.imagePullPolicy': {
    kind: 'enum',
    values: ['', 'Always', 'IfNotPresent', 'Never'],
    default: '',
    help:
      'Default pull policy for new clusters. Existing clusters keep their policy. Empty means Never for the ' +
      'unpublished image shortlink/node, and IfNotPresent otherwise.',
  },
  'http.address': {
    kind: 'string',
    unit: 'host:port',
    default: '0.0.0.0:8080',
    help: 'Address on which /metrics, /healthz and /readyz are served.',
  },
  'reconcile.workers': {
    kind: 'int',
    default: 4,
    min: 1,
    max: 64,
    help: 'Maximum number of clusters reconciled concurrently.',
  },
  'log.level': {
    kind: 'enum',
    values: ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'],
    default: 'info',
    help: 'Minimum log level.',
  },
} as const satisfies OptionTable;

export type OperatorOptions = RawValues<typeof operatorOptions>;

const environmentPrefix = 'SHORTLINK_OPERATOR';

/** @returns the options, or one message for each problem */
export function readOptions(
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): { readonly options: OperatorOptions } | { readonly problems: readonly string[] } {
  const flags = parseFlags(operatorOptions, argv);
  const { values, problems } = resolveOptions(operatorOptions, [
    flags.layer,
    environmentLayer(operatorOptions, env, variableOf),
  ]);
  const all = [...flags.problems, ...problems].map(formatProblem);
  return all.length === 0 ? { options: values } : { problems: all };
}

/** Returns the name of the environment variable for an option. */
export function variableOf(name: string): string {
  return environmentName(environmentPrefix, name);
}
