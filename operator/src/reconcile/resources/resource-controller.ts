// SPDX-License-Identifier: Apache-2.0
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import { storedCluster } from '../../crd/read-cluster.ts';
import type { KubeObject } from '../../ports/kube-api.ts';
import { keyOfObject, keyText, parseKeyText } from '../../ports/resource-key.ts';
import { Controller } from '../../runtime/controller/controller.ts';
import type { Reconcile } from '../../runtime/controller/controller.ts';
import type { Informer } from '../../runtime/informer/informer.ts';
import { OptionalInformer } from '../../runtime/informer/optional-informer.ts';
import type { OptionalInformerOptions } from '../../runtime/informer/optional-informer.ts';
import { WorkQueue } from '../../runtime/queue/work-queue.ts';
import { Caches } from '../kube/caches.ts';
import { clusters } from '../kube/watched.ts';
import { clusterKeyOf } from './resource-kind.ts';
import type { ClusterResource, Outcome, ResourceHandler, ResourceKind } from './resource-kind.ts';
import { ResourceReconciler } from './resource-reconciler.ts';
import type { KubeAccess, ReconcilerParts } from './resource-reconciler.ts';

/**
 * All controllers share one rate limit for the API server. Each worker has at most one request waiting, so the pending
 * resources of a kind delay a request of the cluster controller by at most this many requests.
 */
const workers = 4;
const timeoutMs = 60_000;
const discoveryIntervalMs = 30_000;

export interface ResourceControllerOptions extends Omit<OptionalInformerOptions, 'resource' | 'scope' | 'onInformer'> {
  /** The watched namespaces; `[undefined]` means all. */
  readonly namespaces: readonly (string | undefined)[];
  /** The informers of the cluster controller, which include those of clusters and pods. */
  readonly shared: readonly Informer[];
}

/**
 * The controller for one kind of resource that declares a cluster's content. It has its own queue and workers, so these
 * resources never delay the repair of a cluster. It is idle while the kind's CRD is not installed.
 */
export class ResourceController {
  readonly informers: readonly OptionalInformer[];
  readonly #kind: ResourceKind;
  readonly #options: ResourceControllerOptions;
  readonly #queue: WorkQueue;
  /** The keys of clusters, if the kind has a sweep. */
  readonly #sweepQueue: WorkQueue | undefined;

  constructor(kind: ResourceKind, options: ResourceControllerOptions) {
    this.#kind = kind;
    this.#options = options;
    const { clock, metrics } = options;
    this.#queue = new WorkQueue({ name: kind.name, clock, metrics });
    this.#sweepQueue = kind.hasSweep ? new WorkQueue({ name: `${kind.name}-sweep`, clock, metrics }) : undefined;
    const onInformer = (informer: Informer): void => {
      onChange(informer, resourceInputs, (resource) => this.#queue.add(keyText(keyOfObject(resource))));
      if (kind.hasSweep)
        onChange(
          informer,
          ({ metadata }) => metadata.resourceVersion,
          (resource) => this.#sweepOtherClusters(resource),
        );
    };
    const informerOptions = { ...options, resource: kind.resource, discoveryIntervalMs, onInformer };
    this.informers = options.namespaces.map(
      (namespace) => new OptionalInformer({ ...informerOptions, scope: { namespace } }),
    );
    const inputs = (cluster: KubeObject): unknown => clusterInputs(kind, cluster);
    for (const informer of options.shared.filter(({ resource }) => resource === clusters))
      onChange(informer, inputs, (cluster) => this.#queueCluster(keyText(keyOfObject(cluster))));
  }

  /** Reconciles until `signal` is aborted. The shared informers must have synced. */
  async run<R extends ClusterResource, O extends Outcome>(
    access: KubeAccess,
    newHandler: (parts: ReconcilerParts) => ResourceHandler<R, O>,
    signal: AbortSignal,
  ): Promise<void> {
    const { shared, clock, metrics, logger } = this.#options;
    const { name } = this.#kind;
    const parts = { ...access, caches: new Caches([...shared, ...this.informers]), clock, logger };
    const handler = newHandler(parts);
    const reconciler = new ResourceReconciler(this.#kind, handler, parts);
    const run = async (own: string, queue: WorkQueue, reconcile: Reconcile): Promise<void> =>
      new Controller({ name: own, queue, reconcile, workers, timeoutMs, clock, metrics, logger }).run(signal);
    const sweep: Reconcile = async (key, each) => (await handler.sweep?.(parseKeyText(key), each)) ?? {};
    await Promise.all([
      run(name, this.#queue, async (key, each) => reconciler.reconcile(key, each)),
      this.#sweepQueue && run(`${name}-sweep`, this.#sweepQueue, sweep),
    ]);
  }

  /** Updates the sampled metrics. */
  publish(): void {
    this.#queue.publish();
    this.#sweepQueue?.publish();
  }

  /** After a restore or a move, other clusters hold copies of the resource's content, which must follow its changes. */
  #sweepOtherClusters(changed: KubeObject): void {
    const own = keyText(clusterKeyOf(changed as ClusterResource));
    const all = this.#options.shared.filter(({ resource }) => resource === clusters).flatMap((one) => one.list());
    for (const key of all.map((cluster) => keyText(keyOfObject(cluster)))) if (key !== own) this.#sweepQueue?.add(key);
  }

  #queueCluster(key: string): void {
    this.#sweepQueue?.add(key);
    for (const resource of this.informers.flatMap((informer) => informer.list())) {
      if (keyText(clusterKeyOf(resource as ClusterResource)) === key) this.#queue.add(keyText(keyOfObject(resource)));
    }
  }
}

/** Calls `notify` when an object is added or deleted, or its `inputs` change. Most status writes are thus ignored. */
function onChange(
  { feed }: Informer,
  inputs: (object: KubeObject) => unknown,
  notify: (object: KubeObject) => void,
): void {
  feed.addObserver({
    observe(change) {
      const isSame =
        change.type === 'updated' && canonicalJson(inputs(change.previous)) === canonicalJson(inputs(change.object));
      if (!isSame) notify(change.object);
    },
    observeList() {},
  });
}

function resourceInputs({ metadata: { generation, deletionTimestamp } }: KubeObject): unknown {
  return { generation, deletionTimestamp };
}

function clusterInputs(kind: ResourceKind, object: KubeObject): unknown {
  const cluster = storedCluster(object);
  return {
    deletionTimestamp: cluster.metadata.deletionTimestamp,
    // A cluster that is restored, or has lost its data, forms again with another ID.
    id: cluster.status?.clusterID,
    ofKind: kind.clusterInputs(cluster),
  };
}
