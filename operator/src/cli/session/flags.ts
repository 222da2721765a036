// SPDX-License-Identifier: Apache-2.0
// The flags and arguments that commands share, such as `--namespace`, `--context`, `--timeout` and `--output`.
import type { OptionTable } from '@shortlink/common/config/options.ts';
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';

const outputs = ['text', 'json', 'yaml'] as const;
export type Output = (typeof outputs)[number];

/** Flags of every command that prints a result. */
export const outputFlags = {
  output: { kind: 'enum', values: outputs, default: 'text', short: 'o', help: 'Output format.' },
} as const satisfies OptionTable;

/** Flags of every command that calls Kubernetes. Their names match kubectl's. */
export const kubeFlags = {
  namespace: { kind: 'string', short: 'n', help: 'Namespace. Defaults to the context’s namespace.' },
  context: { kind: 'string', help: 'Kubeconfig context. Defaults to the current context.' },
  kubeconfig: {
    kind: 'string',
    path: true,
    help: 'Path to the kubeconfig file. Defaults to KUBECONFIG, or ~/.kube/config.',
  },
  timeout: { kind: 'durationMs', default: minuteMs, min: 1, max: dayMs, help: 'Timeout for the entire command.' },
} as const satisfies OptionTable;

export const allNamespacesFlag = {
  'all-namespaces': { kind: 'bool', default: false, short: 'A', help: 'List clusters in all namespaces.' },
} as const satisfies OptionTable;

export const clusterArgument = {
  name: 'cluster',
  optional: true,
  help: 'ShortLinkCluster name; optional if the namespace has only one',
} as const;

/** The flag that selects a cluster, for commands whose argument is a node. */
export const clusterFlag = {
  cluster: { kind: 'string', help: 'Name of the ShortLinkCluster, if the namespace has several.' },
} as const satisfies OptionTable;
