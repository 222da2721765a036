// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { ClusterDouble } from '../../../testing/cluster-double.ts';
import { CoreClient } from '../../../testing/controllers/core-client.ts';
import { CrashPoints } from '../../../testing/gateway/crash-points.ts';
import type { CrashPoint } from '../../../testing/gateway/crash-points.ts';
import { apiKeyKind } from '../../../testing/kinds/custom-kinds.ts';
import { KubeDouble } from '../../../testing/kube-double.ts';
import type { KubeDoubleOptions } from '../../../testing/kube-double.ts';
import { shortLinkClusterSchema } from '../../crd/shortlink-cluster-schema.gen.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { resources } from '../../desired/resources.ts';
import type { KubeApi, OwnerReference, Resource } from '../../ports/kube-api.ts';
import { clusters } from '../kube/watched.ts';
import { OperatorProcess } from './operator-process.ts';
import type { Installation } from './operator-process.ts';

const namespace = 'default';
const name = 'links';
export const key = `${namespace}/${name}`;
const never = new AbortController().signal;
const roundMs = 1000;

type Spec = Readonly<Record<string, unknown>>;

/**
 * A test environment. It contains a simulated Kubernetes API, the simulated nodes of one cluster, and an operator that
 * may crash at any time.
 */
export class Scene {
  readonly nodes = new ClusterDouble();
  readonly double: KubeDouble;
  /** The API as seen by a kubectl user. */
  readonly kubectl: KubeApi;
  readonly errors: unknown[] = [];
  operator: OperatorProcess;
  #spec: Spec = { replicas: 3, storage: { size: '1Gi' } };

  constructor(seed = 1, options: Pick<KubeDoubleOptions, 'nodes'> = {}) {
    const kind = {
      resource: clusters,
      schema: shortLinkClusterSchema,
      isStructural: true,
      hasStatus: true,
      hasGeneration: true,
    };
    this.double = new KubeDouble({ ...options, seed, runtime: this.nodes, kinds: [kind, apiKeyKind] });
    this.nodes.attach(this.double.core);
    this.kubectl = this.double.connect();
    this.operator = new OperatorProcess(this.double, this.nodes, new CrashPoints());
  }

  /** Applies the spec with the given changes. */
  async want(change: Spec, annotations: Readonly<Record<string, string>> = {}): Promise<void> {
    this.#spec = { ...this.#spec, ...change };
    const { apiVersion, kind } = clusters;
    const object = { apiVersion, kind, metadata: { name, namespace, annotations }, spec: this.#spec };
    const options = { fieldManager: 'kubectl', force: true };
    await this.kubectl.apply(clusters, object, options, never);
  }

  /** Creates a Secret, such as one that pods mount. It has a token of its own. */
  async secret(secretName: string, ownerReferences: readonly OwnerReference[] = []): Promise<void> {
    const metadata = { name: secretName, namespace, ownerReferences };
    const object = { apiVersion: 'v1', kind: 'Secret', metadata, data: { token: btoa(`token-of-${secretName}`) } };
    await this.kubectl.create(resources.secret, object, never);
  }

  async cluster(): Promise<ShortLinkCluster> {
    const found = await this.kubectl.get(clusters, { namespace, name }, never);
    assert(found !== undefined, 'the ShortLinkCluster must exist');
    return found as ShortLinkCluster;
  }

  /** Removes fields from the status, as if an earlier release had written it. */
  async forgetStatus(...fields: readonly string[]): Promise<void> {
    const cluster = await this.cluster();
    const status = Object.fromEntries(
      Object.entries(cluster.status ?? {}).filter(([field]) => !fields.includes(field)),
    );
    new CoreClient(this.double.core, 'kubectl').updateStatus(clusters, cluster, status);
  }

  /** Replaces the operator with a new process, as after a crash. */
  replaceOperator(crash?: CrashPoint, installation?: Installation): void {
    this.operator.end();
    this.operator = new OperatorProcess(this.double, this.nodes, new CrashPoints(crash), installation);
  }

  /** Advances the simulated Kubernetes cluster, the nodes and the operator by one step each. */
  async round(check: () => void = () => {}): Promise<void> {
    await this.double.settle();
    this.nodes.step();
    if (this.operator.points.isCrashed) this.replaceOperator();
    await this.double.settle();
    if (this.operator.hasSynced) {
      const error = await this.operator.reconcile(key);
      if (error !== undefined && !this.operator.points.isCrashed) this.errors.push(error);
    }
    check();
    await this.double.run(roundMs);
  }

  async rounds(count: number): Promise<void> {
    for (let i = 0; i < count; i++) await this.round();
  }

  /** Returns the UIDs of all objects of a kind, which change if an object is replaced. */
  uids(resource: Resource): readonly (string | undefined)[] {
    return this.double.core.list(resource).map(({ metadata }) => metadata.uid);
  }

  /** Runs rounds until the status has no plan and the nodes have stopped changing. */
  async settle(check: () => void = () => {}): Promise<ShortLinkCluster> {
    for (let round = 0, quiet = 0; round < 400; round++) {
      await this.round(check);
      const cluster = await this.cluster();
      const isSeen = cluster.status?.observedGeneration === cluster.metadata.generation;
      quiet = isSeen && cluster.status?.plan === undefined && !this.nodes.step() ? quiet + 1 : 0;
      if (quiet > 3) return cluster;
    }
    const { status } = await this.cluster();
    throw new Error(
      `the cluster did not settle; plan, last error and events: ${JSON.stringify(status?.plan)} ${String(this.errors.at(-1))} ${JSON.stringify(this.operator.reported)}`,
    );
  }
}
