// SPDX-License-Identifier: Apache-2.0
// Decides with which options the nodes start, and how many pods form a new cluster.
import { environmentName, environmentPrefix } from '@shortlink/common/options.ts';
import { optionReleases } from '../crd/node-options.ts';
import type { ClusterInput, Facts, OptionValue, PodInput } from './cluster-input.ts';
import { podHost, podName, ports } from './names.ts';
import { paths } from './pod-volumes.ts';

/** Limits of the node's options. */
const initialNodesMax = 15;
const joinMax = 32;
/** Longer than it takes for two readiness probes to fail and for all machines to learn of it. */
const removalNoticeMs = 15_000;

/**
 * Returns how many pods form the new cluster. It cannot form without all of them, so in large clusters the others join
 * later. A rebuilt cluster starts from the volume of one pod, which the others join. A region that joins has no founders.
 */
export function founderCount({ rebuild, pod }: ClusterInput, { initialReplicas }: Facts): number {
  if (pod.join !== undefined) return 0;
  return rebuild === undefined ? Math.min(initialReplicas, initialNodesMax) : 1;
}

/**
 * Returns the content of node.yaml: the options that all nodes of a cluster share, one a line. It has only options that every
 * release knows; `newerVariables` has the others.
 */
export function nodeConfig(cluster: ClusterInput, facts: Facts): string {
  const known = Object.entries(cluster.pod.options).filter(([name]) => optionReleases[name] === undefined);
  const options = { ...Object.fromEntries(known), ...ownOptions(cluster), ...membershipOptions(cluster, facts) };
  return Object.entries(options)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
    .join('');
}

interface Variable {
  readonly name: string;
  readonly value: string;
}

/** Returns the environment variables of a pod for the options that release 0.1 lacks. */
export function newerVariables({ options, backupSecret }: PodInput): readonly Variable[] {
  return variablesOf({
    ...Object.fromEntries(Object.entries(options).filter(([name]) => optionReleases[name] !== undefined)),
    ...(backupSecret === undefined ? {} : { 'backup.credentialsFile': paths.backup }),
  });
}

export function variablesOf(options: Readonly<Record<string, OptionValue>>): readonly Variable[] {
  return Object.entries(options).map(([name, value]) => ({
    name: environmentName(environmentPrefix, name),
    value: String(value),
  }));
}

/** Returns the options for files, ports and secrets of a pod, which users cannot change. */
function ownOptions({ pod }: ClusterInput): Readonly<Record<string, OptionValue>> {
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
 * Returns which nodes form the cluster, and through which addresses others join. Only nodes without data read these
 * options, so a change needs no restart. Once the cluster has formed, the list of initial nodes is empty: a node that
 * has lost its volume joins, even if others are lost, too.
 */
function membershipOptions(cluster: ClusterInput, facts: Facts): Readonly<Record<string, OptionValue>> {
  const addresses = (count: number): { pod: string; address: string }[] =>
    Array.from({ length: count }, (_, i) => podName(cluster.name, i)).map((pod) => ({
      pod,
      address: `${podHost(cluster, pod)}:${ports.peer}`,
    }));
  const founders = facts.formed ? [] : addresses(founderCount(cluster, facts));
  const members = addresses(Math.min(Math.max(facts.replicas, facts.initialReplicas), joinMax));
  return {
    'cluster.initialNodes': founders.map(({ pod, address }) => `${pod}=${address}`),
    'cluster.join': cluster.pod.join ?? members.map(({ address }) => address),
  };
}
