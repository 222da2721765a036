// SPDX-License-Identifier: Apache-2.0
// Runs Traefik on a kind cluster, both as an ingress controller and as a Gateway. Each role has its own HTTPS port.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { defined } from '@shortlink/common/assert.ts';
import { makePair } from '@shortlink/common/testing/certificates.ts';
import { moduleDirectory } from '../../charts/testing/neighbour-crds.ts';
import { installed } from '../contract/installed.ts';
import { docker } from '../providers/kind/docker.ts';
import { KindCluster } from '../providers/kind/kind-cluster.ts';
import { proxyPorts } from '../providers/kubectl/node-ports.ts';
import type { World } from '../world/world.ts';
import { proxyImage } from './proxy-images.ts';

const gatewayApi = 'sigs.k8s.io/gateway-api@v1.5.1';
const name = 'traefik';

export interface Traefik extends AsyncDisposable {
  /** Ports on the loopback interface. */
  readonly ports: Readonly<Record<keyof typeof proxyPorts, number>>;
}

/**
 * Starts Traefik with the IngressClass `traefik` and the Gateway `public`. For each host, it creates a TLS Secret and a
 * Gateway listener, and names them after the host. As an exception, the first host's listener is named `https`. The
 * test process trusts the certificates until the returned object is disposed.
 */
export async function startTraefik({ provider, namespace }: World, hosts: readonly string[]): Promise<Traefik> {
  await using stack = new AsyncDisposableStack();
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-traefik-'));
  stack.defer(() => rmSync(directory, { recursive: true }));
  const image = await proxyImage(name);
  const kind = defined(await KindCluster.find(installed().kindCluster ?? ''), 'the kind cluster');
  await kind.load(image).finally(() => kind.forget());

  const crds = join(await moduleDirectory(gatewayApi), 'config', 'crd', 'standard');
  await provider.kubectl('apply', '--server-side', '-f', crds);
  await provider.kubectl('wait', '--for=condition=Established', 'crd', '--all');

  const pairs = hosts.map((host) => ({ host, ...makePair(directory, host, `DNS:${host}`) }));
  stack.adopt(getCACertificates(), setDefaultCACertificates);
  setDefaultCACertificates(pairs.map(({ cert }) => cert));
  const secrets = pairs.map(({ host, cert, key }) =>
    object('v1', 'Secret', host, {
      type: 'kubernetes.io/tls',
      stringData: { 'tls.crt': cert.toString(), 'tls.key': key.toString() },
    }),
  );
  const file = join(directory, 'objects.json');
  const items = [...secrets, ...permissions(namespace), ...workload(image), ...classes(hosts)];
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  stack.defer(async () => void (await provider.kubectl('delete', '-n', namespace, '--ignore-not-found', '-f', file)));
  await provider.kubectl('apply', '-n', namespace, '-f', file);

  const published = async (nodePort: number): Promise<number> =>
    Number((await docker('port', `${kind.name}-control-plane`, `${nodePort}/tcp`)).split(':').at(-1));
  const ports = { ingress: await published(proxyPorts.ingress), gateway: await published(proxyPorts.gateway) };
  const owned = stack.move();
  return { ports, [Symbol.asyncDispose]: async () => owned.disposeAsync() };
}

function object(apiVersion: string, kind: string, objectName: string, fields: object = {}): object {
  return { apiVersion, kind, metadata: { name: objectName }, ...fields };
}

function permissions(namespace: string): object[] {
  const apiGroup = 'rbac.authorization.k8s.io';
  const apiGroups = ['', 'discovery.k8s.io', 'networking.k8s.io', 'gateway.networking.k8s.io'];
  const rules = [
    { apiGroups, resources: ['*'], verbs: ['get', 'list', 'watch'] },
    { apiGroups: apiGroups.slice(2), resources: ['*/status'], verbs: ['update'] },
  ];
  return [
    object('v1', 'ServiceAccount', name),
    object(`${apiGroup}/v1`, 'ClusterRole', name, { rules }),
    object(`${apiGroup}/v1`, 'ClusterRoleBinding', name, {
      roleRef: { apiGroup, kind: 'ClusterRole', name },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    }),
  ];
}

function workload(image: string): object[] {
  const labels = { app: name };
  const args = [
    ...Object.entries(proxyPorts).map(([entryPoint, port]) => `--entryPoints.${entryPoint}.address=:${port}`),
    // An Ingress that specifies no entry point must not be served on the Gateway's port.
    '--entryPoints.ingress.asDefault=true',
    // This matches the `websecure` entry point of Traefik's Helm chart.
    '--entryPoints.ingress.http.tls=true',
    '--providers.kubernetesIngress=true',
    '--providers.kubernetesGateway=true',
    '--global.checkNewVersion=false',
    '--global.sendAnonymousUsage=false',
    '--log.level=INFO',
  ];
  const securityContext = {
    runAsNonRoot: true,
    runAsUser: 65_532,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const containers = [{ name, image, imagePullPolicy: 'Never', args, securityContext }];
  const ports = Object.entries(proxyPorts).map(([entryPoint, port]) => ({ name: entryPoint, port, nodePort: port }));
  return [
    { ...object('v1', 'Pod', name), metadata: { name, labels }, spec: { serviceAccountName: name, containers } },
    object('v1', 'Service', name, { spec: { type: 'NodePort', selector: labels, ports } }),
  ];
}

function classes(hosts: readonly string[]): object[] {
  const apiVersion = 'gateway.networking.k8s.io/v1';
  const listeners = hosts.map((hostname, i) => ({
    name: i === 0 ? 'https' : hostname,
    hostname,
    protocol: 'HTTPS',
    port: proxyPorts.gateway,
    tls: { certificateRefs: [{ name: hostname }] },
  }));
  return [
    object('networking.k8s.io/v1', 'IngressClass', name, { spec: { controller: 'traefik.io/ingress-controller' } }),
    object(apiVersion, 'GatewayClass', name, { spec: { controllerName: 'traefik.io/gateway-controller' } }),
    object(apiVersion, 'Gateway', 'public', { spec: { gatewayClassName: name, listeners } }),
  ];
}
