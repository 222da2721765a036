// SPDX-License-Identifier: Apache-2.0
import { createConnection } from 'node:net';
import { ports, routedLabel, selector } from '../../../../operator/src/desired/names.ts';
import type { KubeObject } from '../../../../operator/src/ports/kube-api.ts';
import { workerIndex } from '../../../harness/ports.ts';
import { eventually } from '../../../harness/wait.ts';
import type { ClusterName, Exposed } from '../../contract/provider.ts';
import { kinds } from '../../world/objects.ts';
import type { Objects } from '../../world/objects.ts';

/** Each of the two Vitest workers uses every other port. */
const servicePorts = Array.from({ length: 12 }, (_, i) => 30_480 + i);
export const proxyPorts = { ingress: 30_492, gateway: 30_493 } as const;
/** The node ports that a test cluster must map from the host to its control plane. */
export const mappedPorts: readonly number[] = [...servicePorts, ...Object.values(proxyPorts)];

/**
 * The node ports respond only after a pod is ready. This timeout allows 180 s for a new cluster to start, plus 60 s for
 * kube-proxy.
 */
const reachLimitMs = 240_000;

/** Returns the host:port at which tests can reach a node port, or undefined if it is unreachable. */
export type Route = (nodePort: number) => Promise<string | undefined>;

/**
 * Creates an additional NodePort Service for the tests. kube-proxy forwards connections to the ready pods, so the
 * Service keeps working while the API server is down. Of the machines, only the one to which the test connects must
 * stay up.
 */
export async function exposeNodePorts(
  objects: Objects,
  { namespace, name }: ClusterName,
  route: Route,
): Promise<Exposed> {
  const taken = await takenPorts(objects);
  const own = servicePorts.filter((port) => port % 2 === workerIndex);
  const [api, redirect] = own.filter((port) => !taken.has(port));
  if (api === undefined || redirect === undefined) throw new Error(`the ports ${own.join(', ')} are all taken`);
  const service = { namespace, name: `${name}-e2e` };
  await objects.apply(kinds.services, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: service,
    spec: {
      type: 'NodePort',
      selector: { ...selector(name), [routedLabel]: 'true' },
      ports: [
        { name: 'api', port: ports.api, targetPort: 'api', nodePort: api, protocol: 'TCP' },
        { name: 'redirect', port: ports.redirect, targetPort: 'redirect', nodePort: redirect, protocol: 'TCP' },
      ],
    },
  } as KubeObject);
  const [apiHost, redirectHost] = [await route(api), await route(redirect)];
  if (apiHost === undefined || redirectHost === undefined)
    throw new Error('tests cannot reach the node ports of the machines');
  // kube-proxy needs a moment to set up a new Service.
  for (const host of [apiHost, redirectHost])
    await eventually(`a response from ${host}`, async () => responds(host), reachLimitMs);
  return {
    api: `http://${apiHost}`,
    redirect: `http://${redirectHost}`,
    [Symbol.asyncDispose]: async () => void (await objects.delete(kinds.services, service)),
  };
}

async function takenPorts(objects: Objects): Promise<ReadonlySet<number>> {
  const services = (await objects.list(kinds.services)) as readonly (KubeObject & {
    readonly spec: { readonly ports?: readonly { readonly nodePort?: number }[] };
  })[];
  return new Set(services.flatMap(({ spec }) => spec.ports?.flatMap(({ nodePort }) => nodePort ?? []) ?? []));
}

/**
 * Checks for an HTTP response. A successful connection is not enough, because Docker accepts connections even when the
 * container refuses them.
 */
async function responds(host: string): Promise<boolean> {
  try {
    await (await fetch(`http://${host}/`, { redirect: 'manual', signal: AbortSignal.timeout(2000) })).arrayBuffer();
    return true;
  } catch {
    return false;
  }
}

export async function canConnect(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ host, port, timeout: 2000 });
    const end = (result: boolean): void => {
      socket.destroy();
      resolve(result);
    };
    socket.once('connect', () => end(true));
    // A refused connection still proves that the machine is reachable.
    socket.once('error', (error: NodeJS.ErrnoException) => end(error.code === 'ECONNREFUSED'));
    socket.once('timeout', () => end(false));
  });
}
