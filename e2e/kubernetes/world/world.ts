// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import type { KubeObject } from '../../../operator/src/ports/kube-api.ts';
import { clusters } from '../../../operator/src/reconcile/kube/watched.ts';
import { eventually } from '../../harness/wait.ts';
import { asTarget } from '../contract/provider.ts';
import type { Exposed, ObjectStore, Provider, Quota } from '../contract/provider.ts';
import { Load } from './load.ts';
import type { LoadOptions } from './load.ts';
import { kinds, Objects } from './objects.ts';
import type { ResourceOf } from './objects.ts';
import { TestedCluster } from './tested-cluster.ts';
import type { Fields } from './tested-cluster.ts';

/** These timeouts can be generous, because each scenario also has an overall timeout. */
const startLimitMs = 180_000;
const endLimitMs = 120_000;
export const clusterName = 'links';
export const quotaName = 'team';
const credentialsSecret = 's3-credentials';

/** The context of one scenario: its namespace, clusters and measurements. */
export class World {
  readonly provider: Provider;
  readonly namespace: string;
  readonly objects: Objects;
  readonly measured = new Map<string, string>();
  readonly siblings: World[] = [];
  readonly #disposables: AsyncDisposable[] = [];

  constructor(provider: Provider, namespace: string) {
    this.provider = provider;
    this.namespace = namespace;
    this.objects = new Objects(provider.kube);
  }

  async makeNamespace(): Promise<void> {
    const { apiVersion, kind } = kinds.namespaces;
    const labels = {
      'pod-security.kubernetes.io/enforce': 'restricted',
      'shortlink.dev/e2e': 'scenario',
    };
    await this.objects.apply(kinds.namespaces, { apiVersion, kind, metadata: { name: this.namespace, labels } });
    if (this.provider.quota !== undefined) await this.setQuota(this.provider.quota);
  }

  /** Creates another namespace, which is deleted together with the scenario's namespace. */
  async sibling(suffix: string): Promise<World> {
    const other = new World(this.provider, `${this.namespace}-${suffix}`);
    this.siblings.push(other);
    await other.makeNamespace();
    return other;
  }

  /** Runs one operator for this namespace and one for each sibling namespace until the scenario ends. */
  async separateOperators(): Promise<void> {
    const namespaces = [this, ...this.siblings].map(({ namespace }) => namespace);
    this.#disposables.push(await this.provider.operator.onePerNamespace(namespaces));
  }

  /** Sets the namespace's ResourceQuota, replacing the previous one. */
  async setQuota(hard: Quota): Promise<void> {
    const { apiVersion, kind } = kinds.quotas;
    const quota = { apiVersion, kind, metadata: { name: quotaName, namespace: this.namespace }, spec: { hard } };
    await this.objects.apply(kinds.quotas, quota);
  }

  /** Creates a cluster without waiting for it to become ready. */
  async createWithoutWaiting(spec: Fields = {}, name = clusterName): Promise<TestedCluster> {
    const cluster = new TestedCluster(
      this.objects,
      { namespace: this.namespace, name },
      {
        ...spec,
      },
    );
    await cluster.apply();
    return cluster;
  }

  /** Creates a cluster and waits until it matches its spec. */
  async cluster(spec: Fields = {}): Promise<TestedCluster> {
    const cluster = await this.createWithoutWaiting(spec);
    await cluster.untilConverged(startLimitMs);
    return cluster;
  }

  /**
   * Returns an object store and the matching `objectStore` spec. Also creates the Secret that holds the store's
   * credentials.
   */
  async objectStoreSpec(): Promise<{ readonly store: ObjectStore; readonly spec: Fields }> {
    const store = await this.provider.objectStore();
    await this.objects.apply(kinds.secrets, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: credentialsSecret, namespace: this.namespace },
      data: Object.fromEntries(Object.entries(store.credentials).map(([name, value]) => [name, btoa(value)])),
    } as Parameters<Objects['apply']>[1]);
    const { bucket, endpoint, region } = store;
    // Each cluster needs its own prefix, because a new cluster does not start if its prefix contains another cluster's
    // data.
    const url = `s3://${bucket}/${this.namespace}-${randomUUID()}`;
    return { store, spec: { url, endpoint, region, credentialsSecretRef: { name: credentialsSecret } } };
  }

  async expose(cluster: TestedCluster): Promise<Exposed> {
    const exposed = await this.provider.expose(cluster);
    this.#disposables.push(exposed);
    return exposed;
  }

  /** Starts load on a cluster. */
  async load(cluster: TestedCluster, options: LoadOptions = {}): Promise<Load> {
    return Load.start(asTarget(await this.expose(cluster), await cluster.token()), options);
  }

  /** Adds a measurement to the report. */
  measure(what: string, value: number | string, unit = ''): void {
    this.measured.set(what, typeof value === 'number' ? `${Math.round(value * 10) / 10} ${unit}`.trim() : value);
  }

  /** Runs a function and adds its duration to the report. */
  async timed<T>(what: string, run: () => Promise<T>): Promise<T> {
    const startMs = performance.now();
    const result = await run();
    this.measure(what, (performance.now() - startMs) / 1000, 's');
    return result;
  }

  async close(): Promise<void> {
    for (const disposable of this.#disposables) await disposable[Symbol.asyncDispose]();
    for (const other of this.siblings) await other.close();
    if (this.provider.namespace === undefined)
      await this.objects.delete(kinds.namespaces, { namespace: undefined, name: this.namespace });
    else await this.#empty();
  }

  /** Deletes the cluster, PVCs and Secrets, so that later scenarios can reuse the namespace. */
  async #empty(): Promise<void> {
    const { namespace } = this;
    await this.objects.delete(clusters, { namespace, name: clusterName });
    await eventually('the pods to terminate', async () => (await this.#left(kinds.pods)).length === 0, endLimitMs);
    for (const resource of [kinds.claims, kinds.secrets]) {
      for (const { metadata } of await this.#left(resource))
        await this.objects.delete(resource, { namespace, name: metadata.name });
    }
    await eventually(
      'the volumes to be deleted',
      async () => (await this.#left(kinds.claims)).length === 0,
      endLimitMs,
    );
  }

  async #left(resource: ResourceOf<KubeObject>): Promise<readonly KubeObject[]> {
    return this.objects.list(resource, this.namespace);
  }
}
