// SPDX-License-Identifier: Apache-2.0
import { credentials } from '@grpc/grpc-js';
import { expect, vi } from 'vitest';
import { startGrpc } from '../../../../../node/src/servers/grpc/testing/grpc-fixture.ts';
import { adminToken } from '../../../../../node/src/servers/testing/api-fixture.ts';
import { authorized } from '../../../../testing/authorized.ts';
import { CoreClient } from '../../../../testing/controllers/core-client.ts';
import { clusterKind, shortLinkKind } from '../../../../testing/kinds/custom-kinds.ts';
import { namespacesOf } from '../../../../testing/kinds/infrastructure.ts';
import { KubeDouble } from '../../../../testing/kube-double.ts';
import { SeededRandom } from '../../../../testing/seeded-random.ts';
import { GrpcClusterApi } from '../../../adapters/grpc-cluster-api.ts';
import type { ShortLink } from '../../../crd/shortlink.gen.ts';
import { clusterLabel, selector } from '../../../desired/names.ts';
import { ClusterError } from '../../../ports/cluster-api.ts';
import type { LinkApi } from '../../../ports/link-api.ts';
import { clusterPermissions } from '../../../rbac/permissions.ts';
import type { EventInput } from '../../../runtime/events/event-object.ts';
import { Informer } from '../../../runtime/informer/informer.ts';
import { RecordingLogger, RecordingMetrics } from '../../../runtime/testing/recorders.ts';
import { clusters, pods, shortLinks } from '../../kube/watched.ts';
import { LinkController } from '../link-controller.ts';

const never = new AbortController().signal;
export const clusterKey = { namespace: 'platform', name: 'links' };

/**
 * Runs the link controller against the API server double, with the operator's permissions. All three pods of the
 * cluster are backed by the same real gRPC server. ShortLink resources are created in the namespace `web`, which the
 * cluster lists in `spec.linkResources.namespaces`.
 */
export async function startLinkRig() {
  const node = await startGrpc();
  const double = new KubeDouble({ kinds: [clusterKind, shortLinkKind] });
  const kubectl = new KubectlForLinks(double);
  const requested = new Set<string>();
  const api = authorized(double.connect(), { permissions: clusterPermissions, requested, all: double.connect() });
  const [metrics, logger] = [new RecordingMetrics(), new RecordingLogger()];
  const parts = { api, indexLabels: [clusterLabel], clock: double.clock, random: new SeededRandom(1), metrics, logger };
  const shared = [clusters, pods].map((resource) => new Informer({ ...parts, resource, scope: {} }));
  const discovery = { isInstalled: true, serves: async () => discovery.isInstalled };
  const controller = new LinkController({ ...parts, discovery, namespaces: [undefined], shared });
  const route = { target: `127.0.0.1:${node.port}`, credentials: credentials.createInsecure() };
  const grpc = new GrpcClusterApi(
    async () => adminToken,
    async () => route,
  );
  /** Connections to the IP addresses in `down` fail. `wrap` intercepts calls to all other addresses. */
  const faults = { down: new Set<string>(), wrap: (links: LinkApi) => links };
  const linkApiOf = (_: unknown, address: string): LinkApi => {
    if (faults.down.has(address.split(':')[0] ?? '')) throw new ClusterError(`${address}: no connection`, false);
    return faults.wrap(grpc.linksAt(address));
  };
  const stopping = new AbortController();
  const running = [...shared, ...controller.informers].map(async (informer) => informer.run(stopping.signal));
  await Promise.all(shared.map(async ({ synced }) => synced));
  const events: string[] = [];
  const publishEvent = ({ regarding, type, reason, note }: EventInput): void =>
    void events.push(`${regarding.metadata.name} ${type} ${reason}: ${note}`);
  running.push(controller.run({ api, fieldManager: 'shortlink-operator', linkApiOf, publishEvent }, stopping.signal));

  /** Advances the clock, and waits until the controller is idle. */
  const settle = async (ms = 0): Promise<void> => {
    await double.clock.advance(ms);
    for (let seen = -1; seen !== double.core.store.revision;) {
      seen = double.core.store.revision;
      await double.clock.advance(0);
      const isIdle = (): boolean => metrics.value('controller_runtime_active_workers{shortlink}') === 0;
      await vi.waitUntil(isIdle, { interval: 1, timeout: 20_000 });
    }
  };
  const close = async (): Promise<void> => {
    stopping.abort(new Error('the test is over'));
    await Promise.all(running);
    grpc.close();
    await node.close();
    expect(logger.lines.filter((line) => /^error|reconciliation failed/.test(line))).toEqual([]);
  };
  return { node, double, kubectl, requested, discovery, faults, events, settle, [Symbol.asyncDispose]: close };
}

class KubectlForLinks {
  readonly #double: KubeDouble;
  readonly #client: CoreClient;

  constructor(double: KubeDouble) {
    this.#double = double;
    this.#client = new CoreClient(double.core, 'test');
    for (const name of ['platform', 'web', 'other'])
      this.#client.create(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    for (const i of [0, 1, 2]) {
      const metadata = { namespace: 'platform', name: `links-${i}`, labels: selector('links') };
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'node', image: 'node' }] } };
      this.#client.create(pods, pod);
      const status = { phase: 'Running', podIP: `10.0.0.${i}`, conditions: [{ type: 'Ready', status: 'True' }] };
      this.#client.updateStatus(pods, this.#client.get(pods, metadata) ?? pod, status);
    }
  }

  async applyCluster(spec: object = {}, level = 5): Promise<void> {
    const head = { apiVersion: clusters.apiVersion, kind: clusters.kind, metadata: clusterKey };
    const base = { storage: { size: '1Gi' }, links: { publicUrl: 'https://go.example.com/' } };
    const cluster = { ...head, spec: { ...base, linkResources: { namespaces: ['web'] }, ...spec } };
    const stored = await this.#double.connect().apply(clusters, cluster, { fieldManager: 'test', force: true }, never);
    this.#client.updateStatus(clusters, stored, { clusterID: 'one', level: { current: level } });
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
