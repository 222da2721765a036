// SPDX-License-Identifier: Apache-2.0
// Decides which pods serve the APIs over TLS at ports of their own, and with which options (docs/adr/0035).
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { ClusterInput } from './cluster-input.ts';
import { livePort, podHost, ports, respPorts, tlsPorts } from './names.ts';
import { paths } from './pod-volumes.ts';

/** Nodes of release 0.1 support this feature level at most. */
const levelOfFirstRelease = 1;

/** Returns whether a version, or the tag of an image, is of release 0.1; undefined when it names no release. */
function isFirstRelease(text: string): boolean | undefined {
  const minor = /(?:^|:)v?0\.(\d+)\.\d+/.exec(text)?.[1];
  return minor === undefined ? undefined : Number(minor) < 2;
}

/**
 * Returns whether pods of this image must not serve the APIs without TLS. Release 0.1 could not serve them at all then. An image
 * that names no release counts as that of the oldest node.
 */
export function requiresApiTls(cluster: Pick<ShortLinkCluster, 'spec' | 'status'>, image: string): boolean {
  const { spec, status } = cluster;
  return spec.tls.api === 'Required' && (isFirstRelease(image) ?? isFirstRelease(status?.version ?? '')) !== true;
}

/**
 * Returns whether new pods of this image have ports for TLS. Release 0.1 has none, and an image may be of that release
 * without saying so, until the cluster has a feature level that it does not support.
 */
export function offersApiTls(cluster: Pick<ShortLinkCluster, 'spec' | 'status'>, image: string): boolean {
  return cluster.spec.tls.mode !== 'Disabled' && (requiresApiTls(cluster, image) || hasLivePort(cluster, image));
}

/** Returns whether new pods of this image are certainly of a later release than 0.1, and so have a port for watches and streams. */
export function hasLivePort({ status }: Pick<ShortLinkCluster, 'status'>, image: string): boolean {
  const isNew = status?.clusterID === undefined;
  return !(isFirstRelease(image) ?? (!isNew && (status.level?.current ?? 0) <= levelOfFirstRelease));
}

/** Returns the ports of the container that runs the node. Services, operator and plugin find a pod's ports by them. */
export function containerPorts(cluster: ClusterInput): Readonly<Record<string, number>> {
  const { hasLive, offersTls, pod } = cluster;
  const plain = hasLive ? { ...ports, live: livePort } : ports;
  const resp = enabledRespPorts(cluster);
  if (!offersTls) return { ...plain, ...resp };
  if (pod.requiresTls !== true) return { ...plain, ...tlsPorts, ...resp };
  const { redirect, peer, ops } = ports;
  return { redirect, peer, ops, ...tlsPorts, ...resp };
}

/** Returns the ports at which new pods serve Redis clients. */
export function enabledRespPorts({ offersTls, pod }: ClusterInput): Readonly<Record<string, number>> {
  const isEnabled = (name: string): boolean => (name === 'resp' ? pod.requiresTls !== true : offersTls);
  return Object.fromEntries(Object.entries(respPorts).filter(([name]) => pod.servesResp === true && isEnabled(name)));
}

function respOptions(cluster: ClusterInput): Readonly<Record<string, string>> {
  const entries = Object.entries(enabledRespPorts(cluster));
  return Object.fromEntries(
    entries.map(([name, port]) => [name === 'resp' ? 'resp.address' : 'resp.tlsAddress', `0.0.0.0:${port}`]),
  );
}

/**
 * Returns the node options for these ports. They reach pods as environment variables, which release 0.1 ignores and which
 * take precedence over node.yaml.
 */
export function portOptions(cluster: ClusterInput): Readonly<Record<string, string>> {
  const { hasLive, offersTls, pod } = cluster;
  const live = hasLive && pod.requiresTls !== true ? { 'live.address': `0.0.0.0:${livePort}` } : {};
  if (!offersTls) return { ...live, ...respOptions(cluster) };
  const host = podHost(cluster, '$(POD_NAME)');
  return {
    ...live,
    ...respOptions(cluster),
    'api.tlsAddress': `0.0.0.0:${tlsPorts['tls-api']}`,
    'grpc.tlsAddress': `0.0.0.0:${tlsPorts['tls-grpc']}`,
    'live.tlsAddress': `0.0.0.0:${tlsPorts['tls-live']}`,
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
