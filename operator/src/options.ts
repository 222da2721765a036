// SPDX-License-Identifier: Apache-2.0
import { parseFlags } from '@shortlink/common/flags.ts';
import { environmentLayer, environmentName, formatProblem, resolveOptions } from '@shortlink/common/options.ts';
import type { OptionTable, RawValues } from '@shortlink/common/options.ts';
import { defaultLeaseName } from './runtime/leader/lease.ts';

/** Options of the operator, set by flags or by variables `SHORTLINK_OPERATOR_…`. */
export const operatorOptions = {
  'watch.namespaces': {
    kind: 'list',
    default: [],
    maxItems: 50,
    help: 'Namespaces whose clusters the operator manages; empty: all namespaces.',
  },
  'watch.machines': {
    kind: 'bool',
    default: true,
    help: 'Read Nodes and StorageClasses, to know zones and whether volumes can grow; needs a ClusterRole.',
  },
  'lease.namespace': {
    kind: 'string',
    default: '',
    help: 'Namespace of the Lease of leader election; empty: that of the service account.',
  },
  'lease.name': { kind: 'string', default: defaultLeaseName, help: 'Name of the Lease of leader election.' },
  'pod.name': { kind: 'string', default: 'operator', help: 'Name of this process in the Lease and in events.' },
  'node.image': {
    kind: 'string',
    default: 'shortlink/node:dev',
    help: 'Node image for clusters whose spec names none; each cluster keeps the one that it was created with.',
  },
  'node.imagePullPolicy': {
    kind: 'enum',
    values: ['', 'Always', 'IfNotPresent', 'Never'],
    default: '',
    help: 'Pull policy for clusters whose spec names none; each cluster keeps the one that it was created with. Empty: Never for images called shortlink/node, which no registry has, and IfNotPresent for others.',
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
    help: 'Number of clusters that are reconciled at the same time.',
  },
  'log.level': {
    kind: 'enum',
    values: ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'],
    default: 'info',
    help: 'Lowest level of messages that are logged.',
  },
} as const satisfies OptionTable;

export type OperatorOptions = RawValues<typeof operatorOptions>;

const environmentPrefix = 'SHORTLINK_OPERATOR';

/** @returns the options, or all problems with them, one a line. */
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
