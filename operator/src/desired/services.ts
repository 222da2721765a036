// SPDX-License-Identifier: Apache-2.0
// Builds a cluster's Services for redirects, the APIs and peer discovery.
import type { KubeObject } from '../ports/kube-api.ts';
import { enabledRespPorts } from './api-tls.ts';
import type { ClusterInput, Facts, Fields, ServiceInput } from './cluster-input.ts';
import { head } from './metadata.ts';
import { livePort, objectNames, ports, selector, routedLabel, tlsPorts } from './names.ts';
import { resources } from './resources.ts';

export interface Service extends KubeObject {
  readonly spec: Fields;
}

/**
 * A headless Service that gives every pod a DNS name even while the pod is unready, because nodes must find each other
 * to become ready. The redirect port is listed first, because some proxies fall back to this Service when no pod is
 * ready, and then use its first port.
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
export function redirectService(cluster: ClusterInput, facts: Pick<Facts, 'hasUnlabelledPod'> = {}): Service {
  const { redirectService: name } = objectNames(cluster.name);
  const { redirect } = cluster.services;
  const offloaded = redirect.tlsOffload === true ? [{ ...servicePort('offloaded', 443), targetPort: 'redirect' }] : [];
  return routed(clientService(cluster, name, redirect, [servicePort('redirect', 80), ...offloaded]), cluster, facts);
}

/**
 * Decides which ports the API Service has. Outside Kubernetes, tokens travel in plain text only on request. An external
 * Service that exists keeps its ports, because a load balancer may terminate TLS in front of the plain-text ones, and
 * other listeners on its address may already use the TLS ones.
 */
export function publishedApiPorts(
  { services: { api, publishPlainText, publishLivePort }, pod }: ClusterInput,
  { externalApiPorts }: Pick<Facts, 'externalApiPorts'>,
): Readonly<Record<'hasTls' | 'hasPlain' | 'hasLive', boolean>> {
  const isInternal = api.type === 'ClusterIP';
  const existing = isInternal ? undefined : externalApiPorts;
  const hadPlain = existing?.includes('http') === true;
  const hasPlain = pod.tlsSecret === undefined || (publishPlainText ?? (isInternal || hadPlain));
  const staysPlain =
    publishPlainText === undefined && hadPlain && !existing.includes('https') && pod.requiresTls !== true;
  return {
    hasTls: pod.tlsSecret !== undefined && !staysPlain,
    hasPlain,
    hasLive: publishLivePort ?? (hasPlain && (!hadPlain || existing.includes('live'))),
  };
}

/**
 * The Service for API clients. It targets container ports by name, so each Service port routes only to the pods that
 * have that port.
 */
export function apiService(
  cluster: ClusterInput,
  facts: Pick<Facts, 'externalApiPorts' | 'hasUnlabelledPod'> = {},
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
  const { hasTls, hasPlain, hasLive } = publishedApiPorts(cluster, facts);
  const live = hasLive ? [servicePort('live', livePort)] : [];
  const plain = hasPlain ? [http, grpc, ...live, ...resp('resp')] : live;
  const secure = hasTls ? tls : [];
  // Some load balancers health-check only the first port.
  const isTlsFirst = cluster.pod.requiresTls === true || !hasPlain;
  const service = clientService(
    cluster,
    name,
    cluster.services.api,
    isTlsFirst ? [...secure, ...plain] : [...plain, ...secure],
  );
  return routed(service, cluster, facts);
}

/** Limits a Service to the pods that `planRouting` admits, once every pod has the label. */
function routed(service: Service, cluster: ClusterInput, facts: Pick<Facts, 'hasUnlabelledPod'>): Service {
  if (cluster.pod.servesWithoutQuorum !== true || facts.hasUnlabelledPod === true) return service;
  return { ...service, spec: { ...service.spec, selector: { ...selector(cluster.name), [routedLabel]: 'true' } } };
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
