// SPDX-License-Identifier: Apache-2.0
import { credentials } from '@grpc/grpc-js';
import { expect, vi } from 'vitest';
import { startGrpc } from '../../../../../node/src/servers/grpc/testing/grpc-fixture.ts';
import { adminToken } from '../../../../../node/src/servers/testing/api-fixture.ts';
import { CoreClient } from '../../../../testing/controllers/core-client.ts';
import { CrashPoints } from '../../../../testing/gateway/crash-points.ts';
import type { CrashPoint } from '../../../../testing/gateway/crash-points.ts';
import { apiKeyKind, clusterKind, shortLinkKind } from '../../../../testing/kinds/custom-kinds.ts';
import { namespacesOf } from '../../../../testing/kinds/infrastructure.ts';
import { KubeDouble } from '../../../../testing/kube-double.ts';
import { GrpcClusterApi } from '../../../adapters/grpc-cluster-api.ts';
import type { ShortLink } from '../../../crd/shortlink.gen.ts';
import { selector } from '../../../desired/names.ts';
import { ClusterError } from '../../../ports/cluster-api.ts';
import type { LinkApi } from '../../../ports/link-api.ts';
import { RecordingLogger } from '../../../runtime/testing/recorders.ts';
import { clusters, pods, shortLinks } from '../../kube/watched.ts';
import { startResourceProcess } from './resource-process.ts';
import type { Surroundings } from './resource-process.ts';

const never = new AbortController().signal;
/** Calls to the node take real time, so a longer step could make a reconciliation time out. */
const maxStepMs = 30_000;
export const clusterKey = { namespace: 'platform', name: 'links' };
export const restoredKey = { namespace: 'platform', name: 'restored' };
const restoredIp = '10.0.1.0';

/**
 * Runs the link and key controllers against the API server double. All three pods of the cluster are backed by the same
 * real gRPC server. Resources are created in the namespace `web`, which the cluster lists in
 * `spec.linkResources.namespaces`.
 * @param restored the server behind the only pod of a second cluster, `restoredKey`
 */
export async function startResourceRig(restored?: { readonly port: number }) {
  const node = await startGrpc({ declared: () => [] });
  const double = new KubeDouble({ kinds: [clusterKind, shortLinkKind, apiKeyKind] });
  const kubectl = new KubectlForLinks(double);
  const discovery = { isInstalled: true, serves: async () => discovery.isInstalled };
  const insecure = credentials.createInsecure();
  const grpc = new GrpcClusterApi(
    async () => adminToken,
    async (address) => ({
      target: `127.0.0.1:${(address.startsWith(restoredIp) ? restored : node)?.port}`,
      credentials: insecure,
    }),
  );
  /** Connections to the IP addresses in `down` fail. `wrap` intercepts link calls to all other addresses. */
  const faults = { down: new Set<string>(), wrap: (links: LinkApi) => links };
  const connect = (address: string): GrpcClusterApi => {
    if (faults.down.has(address.split(':')[0] ?? '')) throw new ClusterError(`${address}: no connection`, false);
    return grpc;
  };
  const events: string[] = [];
  const world: Surroundings = {
    double,
    discovery,
    logger: new RecordingLogger(),
    requested: new Set(),
    publishEvent: ({ regarding, type, reason, note }) =>
      void events.push(`${regarding.metadata.name} ${type} ${reason}: ${note}`),
    linkApiOf: (_, address) => faults.wrap(connect(address).linksAt(address)),
    keyApiOf: (_, address, region) => connect(address).keysAt(address, region),
  };
  let operator = await startResourceProcess(world, new CrashPoints());
  /** Replaces the operator with one that crashes at the given point. */
  const restart = async (crashAt?: CrashPoint): Promise<void> => {
    await operator.stop();
    operator = await startResourceProcess(world, new CrashPoints(crashAt));
  };
  /** Advances the clock, and waits until the controllers are idle. */
  const settle = async (ms = 0): Promise<void> => {
    if (ms > maxStepMs) await settle(ms - maxStepMs);
    await double.clock.advance(Math.min(ms, maxStepMs));
    for (let seen = -1; seen !== double.core.store.revision;) {
      seen = double.core.store.revision;
      await double.clock.advance(0);
      await vi.waitUntil(operator.isIdle, { interval: 1, timeout: 20_000 });
    }
  };
  const close = async (): Promise<void> => {
    await operator.stop();
    grpc.close();
    await node.close();
    const { lines, fields } = world.logger;
    const logged = lines.map((line, i) => ({ line, ...fields[i] }));
    expect(logged.filter(({ line }) => /^error|reconciliation failed/.test(line))).toEqual([]);
  };
  const { requested } = world;
  const controls = { operator: () => operator, restart, settle, [Symbol.asyncDispose]: close };
  return { node, double, kubectl, requested, discovery, faults, events, ...controls };
}

class KubectlForLinks {
  readonly #double: KubeDouble;
  readonly #client: CoreClient;

  constructor(double: KubeDouble) {
    this.#double = double;
    this.#client = new CoreClient(double.core, 'test');
    for (const name of ['platform', 'web', 'other'])
      this.#client.create(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    for (const i of [0, 1, 2]) this.#addPod(clusterKey.name, i, `10.0.0.${i}`);
    this.#addPod(restoredKey.name, 0, restoredIp);
  }

  #addPod(cluster: string, ordinal: number, podIP: string): void {
    const metadata = { namespace: 'platform', name: `${cluster}-${ordinal}`, labels: selector(cluster) };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'node', image: 'node' }] } };
    this.#client.create(pods, pod);
    const status = { phase: 'Running', podIP, conditions: [{ type: 'Ready', status: 'True' }] };
    this.#client.updateStatus(pods, this.#client.get(pods, metadata) ?? pod, status);
  }

  markPodsUnready(): void {
    for (const i of [0, 1, 2]) {
      const pod = this.#client.get(pods, { namespace: 'platform', name: `${clusterKey.name}-${i}` });
      if (pod !== undefined) this.#client.updateStatus(pods, pod, { phase: 'Running', conditions: [] });
    }
  }

  async applyCluster(spec: object = {}, status: object = {}, metadata = clusterKey): Promise<void> {
    const head = { apiVersion: clusters.apiVersion, kind: clusters.kind, metadata };
    const base = { storage: { size: '1Gi' }, links: { publicUrl: 'https://go.example.com/' } };
    const cluster = { ...head, spec: { ...base, linkResources: { namespaces: ['web'] }, ...spec } };
    const stored = await this.#double.connect().apply(clusters, cluster, { fieldManager: 'test', force: true }, never);
    this.#client.updateStatus(clusters, stored, { clusterID: 'one', ...status });
  }

  async apply(name: string, spec: object = {}, namespace = 'web'): Promise<void> {
    const head = { apiVersion: shortLinks.apiVersion, kind: shortLinks.kind, metadata: { namespace, name } };
    const link = { ...head, spec: { clusterRef: clusterKey, code: 'docs', url: 'https://example.com/docs', ...spec } };
    await this.#double.connect().apply(shortLinks, link, { fieldManager: 'test', force: true }, never);
  }

  get(name: string, namespace = 'web'): ShortLink | undefined {
    return this.#client.get<ShortLink>(shortLinks, { namespace, name });
  }

  ready(name: string, namespace = 'web') {
    return this.get(name, namespace)?.status?.conditions?.[0];
  }

  delete(name: string): void {
    this.#double.core.delete(shortLinks, { namespace: 'web', name }, {});
  }
}
