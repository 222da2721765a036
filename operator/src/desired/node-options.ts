// SPDX-License-Identifier: Apache-2.0
// Computes the nodes' options and the number of initial nodes.
import { bucketServiceOf } from '@shortlink/common/admin/object-store-url.ts';
import { formatList } from '@shortlink/common/config/option-values.ts';
import { environmentName, environmentPrefix } from '@shortlink/common/config/options.ts';
import { formerDefaults } from '../crd/node-option-values.ts';
import type { ClusterInput, Facts, OptionValue, PodInput } from './cluster-input.ts';
import { fileOptions } from './file-options.ts';
import { podHost, podName, ports } from './names.ts';
import { paths } from './pod-volumes.ts';

/** The maximum lengths of `cluster.initialNodes` and `cluster.join`. */
const initialNodesMax = 15;
const joinMax = 32;
/**
 * How long a node reports itself unready before it is removed. This leaves time for two readiness probes to fail and
 * for the endpoint change to reach all machines.
 */
const removalNoticeMs = 15_000;

/**
 * Returns the number of initial nodes. Forming a cluster requires all of them to be up, so the number is capped and any
 * further pods join later. A restored cluster starts from a single pod's volume. A region that joins an existing
 * cluster has no initial nodes.
 */
export function initialNodeCount({ rebuild, pod }: ClusterInput, { initialReplicas }: Facts): number {
  if (pod.join !== undefined) return 0;
  return rebuild === undefined ? Math.min(initialReplicas, initialNodesMax) : 1;
}

/** Returns the content of node.yaml, with one option per line. `optionVariables` provides the other options. */
export function nodeConfig(cluster: ClusterInput, facts: Facts): string {
  const { pod } = cluster;
  return Object.entries({ ...pod.options, ...ownOptions(pod), ...membershipOptions(cluster, facts) })
    .filter(([name]) => isInFile(name, pod))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
    .join('');
}

/**
 * The options of a gs:// or azure:// store are variables, because existing pods have them in that form. So is a former
 * default, which the file of an existing cluster omits.
 */
export function isInFile(name: string, { options }: Pick<PodInput, 'options'>): boolean {
  if (name in formerDefaults && options[name] === formerDefaults[name]) return false;
  const url = options['objectStore.url'];
  const service = name.startsWith('objectStore.') && typeof url === 'string' ? bucketServiceOf(url) : undefined;
  return fileOptions.has(name) && service !== 'gs' && service !== 'azure';
}

interface Variable {
  readonly name: string;
  readonly value: string;
}

/** Returns a pod's environment variables for the options that are not in node.yaml. */
export function optionVariables(pod: PodInput): readonly Variable[] {
  const options = { ...pod.options, ...ownOptions(pod) };
  return variablesOf({
    ...Object.fromEntries(Object.entries(options).filter(([name]) => !isInFile(name, pod))),
    ...(pod.backupSecret === undefined ? {} : { 'backup.credentialsFile': paths.backup }),
  });
}

export function variablesOf(options: Readonly<Record<string, OptionValue>>): readonly Variable[] {
  return Object.entries(options).map(([name, value]) => ({
    name: environmentName(environmentPrefix, name),
    value: typeof value === 'object' ? formatList(value) : String(value),
  }));
}

/** Returns the options that the operator itself sets for a pod's files, ports and secrets. */
function ownOptions(pod: PodInput): Readonly<Record<string, OptionValue>> {
  return {
    'redirect.address': `0.0.0.0:${ports.redirect}`,
    'api.address': `0.0.0.0:${ports.api}`,
    'grpc.address': `0.0.0.0:${ports.grpc}`,
    'peer.address': `0.0.0.0:${ports.peer}`,
    'ops.address': `0.0.0.0:${ports.ops}`,
    'node.zoneFile': `${paths.pod}/zone`,
    'node.fenceFile': `${paths.pod}/fenced`,
    'cluster.removalNoticeMs': removalNoticeMs,
    'shutdown.lameDuckMs': pod.lameDuckMs,
    'shutdown.timeoutMs': pod.stopTimeoutMs,
    'auth.adminTokenFile': `${paths.tokens}/token`,
    'auth.tokensFile': `${paths.tokens}/tokens`,
    ...(pod.credentialsSecret === undefined ? {} : { 'objectStore.credentialsFile': paths.objectStore }),
    ...(pod.tlsSecret === undefined
      ? {}
      : {
          'tls.peer.caFile': `${paths.tls}/ca.crt`,
          'tls.peer.certFile': `${paths.tls}/tls.crt`,
          'tls.peer.keyFile': `${paths.tls}/tls.key`,
        }),
  };
}

/**
 * Returns the initial nodes and the join addresses. Only nodes without data use these options, so changing them needs
 * no restart. Once the cluster has formed, the list of initial nodes is empty, so nodes that lose their volumes can
 * only rejoin and never form a new cluster.
 */
function membershipOptions(cluster: ClusterInput, facts: Facts): Readonly<Record<string, OptionValue>> {
  const addresses = (count: number): { pod: string; address: string }[] =>
    Array.from({ length: count }, (_, i) => podName(cluster.name, i)).map((pod) => ({
      pod,
      address: `${podHost(cluster, pod)}:${ports.peer}`,
    }));
  const { join, staysEmpty = false } = cluster.pod;
  const initialNodes = facts.formed || staysEmpty ? [] : addresses(initialNodeCount(cluster, facts));
  const members = addresses(Math.min(Math.max(facts.replicas, facts.initialReplicas), joinMax));
  return {
    'cluster.initialNodes': initialNodes.map(({ pod, address }) => `${pod}=${address}`),
    'cluster.join': join === undefined || staysEmpty ? members.map(({ address }) => address) : join,
  };
}
