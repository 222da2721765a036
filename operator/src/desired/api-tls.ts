// SPDX-License-Identifier: Apache-2.0
// Decides which pods serve the APIs on dedicated TLS ports, and with which node options (ADR 0035).
import type { ClusterInput } from './cluster-input.ts';
import { livePort, peerHost, podHost, ports, respPorts, tlsPorts } from './names.ts';
import { paths } from './pod-volumes.ts';

/**
 * Returns the node container's ports by name. Services, the operator and the plugin look up a pod's ports by these
 * names.
 */
export function containerPorts(cluster: ClusterInput): Readonly<Record<string, number>> {
  const { pod } = cluster;
  const plain = { ...ports, live: livePort };
  const resp = enabledRespPorts(cluster);
  if (pod.tlsSecret === undefined) return { ...plain, ...resp };
  if (pod.requiresTls !== true) return { ...plain, ...tlsPorts, ...resp };
  const { redirect, peer, ops } = ports;
  return { redirect, peer, ops, ...tlsPorts, ...resp };
}

/** Returns the ports on which new pods serve Redis clients. */
export function enabledRespPorts({ pod }: ClusterInput): Readonly<Record<string, number>> {
  const isEnabled = (name: string): boolean =>
    name === 'resp' ? pod.requiresTls !== true : pod.tlsSecret !== undefined;
  return Object.fromEntries(Object.entries(respPorts).filter(([name]) => pod.servesResp === true && isEnabled(name)));
}

function respOptions(cluster: ClusterInput): Readonly<Record<string, string>> {
  const entries = Object.entries(enabledRespPorts(cluster));
  return Object.fromEntries(
    entries.map(([name, port]) => [name === 'resp' ? 'resp.address' : 'resp.tlsAddress', `0.0.0.0:${port}`]),
  );
}

/**
 * Returns the node options for the live, TLS and Redis ports, and for admitting peers. The options are passed as environment variables, which
 * take precedence over node.yaml.
 */
export function portOptions(cluster: ClusterInput): Readonly<Record<string, string>> {
  const { pod } = cluster;
  const live = pod.requiresTls === true ? {} : { 'live.address': `0.0.0.0:${livePort}` };
  if (pod.tlsSecret === undefined) return { ...live, ...respOptions(cluster), 'peer.allowPlaintext': 'true' };
  const host = podHost(cluster, '$(POD_NAME)');
  const peerNames = [podHost(cluster, '*'), peerHost(cluster, pod.peerHost, '*'), ...(pod.peerNames ?? [])];
  return {
    ...live,
    ...respOptions(cluster),
    'api.tlsAddress': `0.0.0.0:${tlsPorts['tls-api']}`,
    'grpc.tlsAddress': `0.0.0.0:${tlsPorts['tls-grpc']}`,
    'live.tlsAddress': `0.0.0.0:${tlsPorts['tls-live']}`,
    'tls.peer.allowedNames': [...new Set(peerNames)].join(','),
    'tls.api.certFile': `${paths.tls}/tls.crt`,
    'tls.api.keyFile': `${paths.tls}/tls.key`,
    ...(pod.requiresTls === true
      ? {
          'api.address': `127.0.0.1:${ports.api}`,
          'grpc.address': `127.0.0.1:${ports.grpc}`,
          'api.advertise': `${host}:${tlsPorts['tls-api']}`,
          'grpc.advertise': `${host}:${tlsPorts['tls-grpc']}`,
        }
      : {}),
  };
}
