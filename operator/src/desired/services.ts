// SPDX-License-Identifier: Apache-2.0
// Builds the Services of a cluster for redirects, for the APIs, and for the nodes among themselves.
import type { KubeObject } from '../ports/kube-api.ts';
import { enabledRespPorts } from './api-tls.ts';
import type { ClusterInput, Facts, Fields, ServiceInput } from './cluster-input.ts';
import { head } from './metadata.ts';
import { livePort, objectNames, ports, selector, tlsPorts } from './names.ts';
import { resources } from './resources.ts';

export interface Service extends KubeObject {
  readonly spec: Fields;
}

/**
 * A headless Service that names the pods, ready or not: nodes must find each other before any of them can be ready. Proxies may use
 * it as a fallback for visitors when no pod is ready, and take its first port then: that of redirects.
 */
export function nodesService(cluster: ClusterInput): Service {
  return {
    ...head(cluster, resources.service, objectNames(cluster.name).nodesService),
    spec: {
      type: 'ClusterIP',
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      selector: selector(cluster.name),
      ports: Object.entries({ ...ports, live: livePort, ...(cluster.pod.tlsSecret === undefined ? {} : tlsPorts) }).map(
        ([name, port]) => servicePort(name, port),
      ),
    },
  };
}

/** The Service for visitors who follow links. */
export function redirectService(cluster: ClusterInput): Service {
  const { redirectService: name } = objectNames(cluster.name);
  return clientService(cluster, name, cluster.services.redirect, [servicePort('redirect', 80)]);
}

/**
 * The Service for programs that use the APIs. Its targets are names of ports, so each port leads to the pods that have it.
 * A load balancer gets ports for TLS only where TLS is required, because other listeners may share its address.
 */
export function apiService(
  cluster: ClusterInput,
  { apiLacksLivePort = false }: Pick<Facts, 'apiLacksLivePort'> = {},
): Service {
  const { apiService: name } = objectNames(cluster.name);
  const http = { ...servicePort('http', 80), targetPort: 'api' };
  const grpc = { ...servicePort('grpc', ports.grpc), appProtocol: 'kubernetes.io/h2c' };
  const https = { ...servicePort('https', 443), targetPort: 'tls-api', appProtocol: 'https' };
  const resp = (portName: string): readonly Fields[] => {
    const port = enabledRespPorts(cluster)[portName];
    return port === undefined ? [] : [servicePort(portName, port)];
  };
  const tls = [
    https,
    servicePort('tls-grpc', tlsPorts['tls-grpc']),
    servicePort('tls-live', tlsPorts['tls-live']),
    ...resp('tls-resp'),
  ];
  const { api, publishLivePort } = cluster.services;
  // An operator upgrade must not open a plain-text port on a Service that is reachable from outside.
  const hasLive = publishLivePort ?? (api.type === 'ClusterIP' || !apiLacksLivePort);
  const plain = [http, grpc, ...(hasLive ? [servicePort('live', livePort)] : []), ...resp('resp')];
  const { tlsSecret, requiresTls = false } = cluster.pod;
  // Some load balancers judge the health of a pod by the first port.
  if (requiresTls) return clientService(cluster, name, api, [...tls, ...plain]);
  const offersTls = tlsSecret !== undefined && api.type === 'ClusterIP';
  return clientService(cluster, name, api, [...plain, ...(offersTls ? tls : [])]);
}

function clientService(
  cluster: ClusterInput,
  name: string,
  input: ServiceInput,
  servicePorts: readonly Fields[],
): Service {
  const { type, labels, annotations, loadBalancerClass, loadBalancerSourceRanges } = input;
  const { externalTrafficPolicy, ipFamilyPolicy } = input;
  return {
    ...head(cluster, resources.service, name, { labels, annotations }),
    spec: {
      type,
      selector: selector(cluster.name),
      ports: servicePorts,
      ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }),
      ...(loadBalancerSourceRanges === undefined ? {} : { loadBalancerSourceRanges }),
      ...(externalTrafficPolicy === undefined ? {} : { externalTrafficPolicy }),
      ...(ipFamilyPolicy === undefined ? {} : { ipFamilyPolicy }),
    },
  };
}

function servicePort(name: string, port: number): Fields {
  return { name, port, targetPort: name, protocol: 'TCP' };
}
