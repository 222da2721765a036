// SPDX-License-Identifier: Apache-2.0
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import type { Clock, Timers } from '@shortlink/common/clock.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import type { Random } from '@shortlink/common/random.ts';
import { GrpcClusterApi } from './adapters/grpc-cluster-api.ts';
import { sha256 } from './adapters/sha256.ts';
import { AdminTokens } from './admin-token.ts';
import { ClusterConnections } from './cluster-connections.ts';
import { storedCluster } from './crd/read-cluster.ts';
import type { ShortLinkCluster } from './crd/shortlink-cluster.gen.ts';
import { appliedAnnotation, clusterLabel } from './desired/names.ts';
import { resources } from './desired/resources.ts';
import { routeTo } from './node-routes.ts';
import type { OperatorOptions } from './options.ts';
import type { KubeDiscovery } from './ports/discovery.ts';
import type { KubeApi, KubeObject, Resource } from './ports/kube-api.ts';
import type { Logger } from './ports/logger.ts';
import { Actor } from './reconcile/actor.ts';
import { CertificateWriter } from './reconcile/certificates/certificate-writer.ts';
import { Epochs } from './reconcile/epochs.ts';
import { KeyHandler, keyKind } from './reconcile/keys/key-handler.ts';
import { CachedReads } from './reconcile/kube/cached-reads.ts';
import { Caches } from './reconcile/kube/caches.ts';
import { claims, clusters, machines, ownedAndWatched, pods, storageClasses } from './reconcile/kube/watched.ts';
import { LinkHandler, linkKind } from './reconcile/links/link-handler.ts';
import { WarningReader } from './reconcile/observe/warnings.ts';
import { Reconciler } from './reconcile/reconciler.ts';
import { ResourceController } from './reconcile/resources/resource-controller.ts';
import type { KubeAccess } from './reconcile/resources/resource-reconciler.ts';
import { RoutineWriter } from './reconcile/routine-writer.ts';
import { publishClusters } from './reconcile/status/cluster-metrics.ts';
import type { ClusterMetrics } from './reconcile/status/cluster-metrics.ts';
import { eventOf } from './reconcile/status/event-text.ts';
import { Controller } from './runtime/controller/controller.ts';
import { readingItsWrites } from './runtime/controller/read-your-writes.ts';
import { EventRecorder } from './runtime/events/event-recorder.ts';
import { InformerGroup, resyncPeriodically } from './runtime/informer/informer-group.ts';
import { Informer } from './runtime/informer/informer.ts';
import { OptionalInformer } from './runtime/informer/optional-informer.ts';
import { publishInformers } from './runtime/informer/publish-informers.ts';
import type { Leadership } from './runtime/leader/elector.ts';
import { fencedKubeApi } from './runtime/leader/fenced-kube-api.ts';
import type { RuntimeMetrics } from './runtime/metrics.ts';
import { WorkQueue } from './runtime/queue/work-queue.ts';
import { isSettledBefore } from './runtime/waiting.ts';
import { Applier } from './runtime/writes/applier.ts';
import { Expectations } from './runtime/writes/expectations.ts';

const controllerName = 'shortlinkcluster';
const fieldManager = 'shortlink-operator';
const reconcileTimeoutMs = 60_000;
const resyncMs = 10 * minuteMs;
const ours = { labelSelector: clusterLabel };
/** The built-in kinds that a cluster owns. PodMonitors are watched separately, because their CRD may be missing. */
const owned = ownedAndWatched.filter((resource) => resource !== resources.podMonitor);

export interface OperatorParts {
  readonly options: OperatorOptions;
  readonly api: KubeApi;
  readonly discovery: KubeDiscovery;
  readonly clock: Clock & Timers;
  readonly random: Random;
  readonly metrics: RuntimeMetrics;
  readonly logger: Logger;
}

/**
 * Wires the operator together. Informers watch the clusters and their objects in `watch.namespaces`, and queue a
 * cluster whenever one of its objects changes. The informers run on every operator replica, but only the leader
 * reconciles the queued clusters. A `ResourceController` each does the same for ShortLinks and ShortLinkAPIKeys.
 */
export class Operator {
  readonly informers: InformerGroup;
  readonly #parts: OperatorParts;
  readonly #all: readonly Informer[];
  readonly #optional: readonly OptionalInformer[];
  readonly #queue: WorkQueue;
  readonly #expectations: Expectations;
  readonly #connections: ClusterConnections<GrpcClusterApi>;
  /** Links and keys have their own connections, because a failed call closes its connection. */
  readonly #resourceConnections: ClusterConnections<GrpcClusterApi>;
  readonly #links: ResourceController;
  readonly #keys: ResourceController;
  readonly #cachedReads: CachedReads;

  constructor(parts: OperatorParts) {
    this.#parts = parts;
    const { clock, discovery, metrics, logger } = parts;
    this.#cachedReads = new CachedReads(parts.api, clock);
    this.#connections = this.#newConnections();
    this.#resourceConnections = this.#newConnections();
    this.#queue = new WorkQueue({ name: controllerName, clock, metrics });
    this.#expectations = new Expectations({ controller: controllerName, clock, metrics, logger });
    this.#all = this.#makeInformers();
    for (const informer of this.#all) this.#listenTo(informer);
    this.informers = new InformerGroup(this.#all);
    this.#optional = this.#namespaces.map((namespace) => {
      const scope = { ...ours, namespace };
      const onInformer = (informer: Informer): void => this.#listenTo(informer);
      return new OptionalInformer({
        ...this.#informerOptions,
        resource: resources.podMonitor,
        scope,
        discovery,
        onInformer,
      });
    });
    const resourceOptions = { ...this.#informerOptions, discovery, namespaces: this.#namespaces, shared: this.#all };
    this.#links = new ResourceController(linkKind, resourceOptions);
    this.#keys = new ResourceController(keyKind, resourceOptions);
  }

  #newConnections(): ClusterConnections<GrpcClusterApi> {
    return new ClusterConnections(
      (current) => {
        const tokens = new AdminTokens(this.#cachedReads);
        const { namespace = '', name } = current().metadata;
        const caches = new Caches(this.#all.filter(({ resource }) => resource === pods));
        return new GrpcClusterApi(
          async (address, signal) => tokens.at(address, current(), caches.of({ namespace, name }).pods, signal),
          async (address) => routeTo(current(), address),
        );
      },
      () => this.#list(),
    );
  }

  #listenTo(informer: Informer): void {
    this.#expectations.track(informer);
    informer.feed.addSink({ keysOf, add: (key) => this.#queue.add(key) });
  }

  get #informerOptions() {
    const { api, clock, random, metrics, logger } = this.#parts;
    return { api, indexLabels: [clusterLabel], clock, random, metrics, logger };
  }

  /** The watched namespaces; `[undefined]` means all. */
  get #namespaces(): readonly (string | undefined)[] {
    const { 'watch.namespaces': namespaces } = this.#parts.options;
    return namespaces.length === 0 ? [undefined] : namespaces;
  }

  #makeInformers(): Informer[] {
    const { options } = this.#parts;
    const informerOptions = this.#informerOptions;
    const inNamespaces = (resource: Resource, scope: { readonly labelSelector?: string }): Informer[] =>
      this.#namespaces.map(
        (namespace) => new Informer({ ...informerOptions, resource, scope: { ...scope, namespace } }),
      );
    const clusterScoped = options['watch.machines'] ? [machines, storageClasses] : [];
    return [
      ...inNamespaces(clusters, {}),
      ...[pods, claims, ...owned].flatMap((resource) => inNamespaces(resource, ours)),
      ...clusterScoped.map((resource) => new Informer({ ...informerOptions, resource, scope: {} })),
    ];
  }

  /** Runs the informers until `signal` is aborted, whether or not this process is the leader. Never rejects. */
  async watch(signal: AbortSignal): Promise<void> {
    const optional = [...this.#optional, ...this.#links.informers, ...this.#keys.informers];
    await Promise.all([this.informers.run(signal), ...optional.map(async (one) => one.run(signal))]);
  }

  /** Updates the sampled metrics. Call it before each scrape. */
  publish(clusterMetrics: ClusterMetrics): void {
    const optional = [...this.#optional, ...this.#links.informers, ...this.#keys.informers];
    publishInformers([...this.#all, ...optional.flatMap(({ informer }) => informer ?? [])], this.#parts.metrics);
    this.#queue.publish();
    this.#links.publish();
    this.#keys.publish();
    publishClusters(clusterMetrics, this.#list(), this.#parts.clock.nowMs());
  }

  /** Reconciles until `signal` is aborted or the leadership ends. */
  async lead(leadership: Leadership, signal: AbortSignal): Promise<void> {
    const { options, clock, random, metrics, logger } = this.#parts;
    const api = fencedKubeApi(this.#parts.api, leadership);
    const own = AbortSignal.any([signal, leadership.signal]);
    const known = Promise.all([this.informers.synced(), ...this.#optional.map(async ({ settled }) => settled)]);
    // The wait is abortable, so that the process can exit even if the API server does not respond.
    if (!(await isSettledBefore(own, known))) return;
    const events = this.#newRecorder(api);
    // Links and keys have their own recorder, so that thousands of failures cannot displace the events of a cluster.
    const resourceEvents = this.#newRecorder(api);
    const reconciler = this.#newReconciler(api, events);
    const controller = new Controller({
      name: controllerName,
      queue: this.#queue,
      reconcile: readingItsWrites(this.#expectations, async (key, each) => reconciler.reconcile(key, each)),
      workers: options['reconcile.workers'],
      timeoutMs: reconcileTimeoutMs,
      clock,
      metrics,
      logger,
    });
    const ofClusters = this.#all.filter(({ resource }) => resource === clusters);
    const add = (key: string): void => this.#queue.add(key);
    await Promise.all([
      controller.run(own),
      this.#runResources({ api, fieldManager, publishEvent: (event) => resourceEvents.record(event) }, own),
      events.run(own),
      resourceEvents.run(own),
      ...ofClusters.map(async (informer) =>
        resyncPeriodically({ informer, intervalMs: resyncMs, clock, random, add }, own),
      ),
    ]);
  }

  async #runResources(access: KubeAccess, signal: AbortSignal): Promise<void> {
    const connections = this.#resourceConnections;
    const linkApiOf = (cluster: ShortLinkCluster, address: string) => connections.of(cluster).linksAt(address);
    const keyApiOf = (cluster: ShortLinkCluster, address: string, region: string) =>
      connections.of(cluster).keysAt(address, region);
    await Promise.all([
      this.#links.run(access, (parts) => new LinkHandler(parts, linkApiOf), signal),
      this.#keys.run(access, (parts) => new KeyHandler(parts, { keyApiOf, sha256 }), signal),
    ]);
  }

  #newRecorder(api: KubeApi): EventRecorder {
    const { options, clock, random, metrics, logger } = this.#parts;
    const reporter = { controller: 'shortlink.dev/operator', instance: options['pod.name'] };
    return new EventRecorder({ api, reporter, fieldManager, clock, random, metrics, logger });
  }

  #newReconciler(api: KubeApi, events: EventRecorder): Reconciler {
    const { options, clock, random, logger } = this.#parts;
    const expectations = this.#expectations;
    const cachedReads = this.#cachedReads;
    const applied = { annotation: appliedAnnotation, digest: sha256, expectations };
    const applier = new Applier({ api, fieldManager, ...applied });
    const certificates = new CertificateWriter({ api, fieldManager, cachedReads, pki: nodePki });
    return new Reconciler({
      caches: new Caches([...this.#all, ...this.#optional]),
      cachedReads,
      warnings: new WarningReader(api, clock),
      routineWriter: new RoutineWriter({ api, applier, expectations }),
      pki: nodePki,
      actor: new Actor({ api, applier, expectations, cachedReads, certificates }),
      applier,
      expectations,
      epochs: new Epochs(),
      clusterApiOf: (cluster) => this.#connections.of(cluster),
      publishEvent: (cluster, step, failure) => events.record(eventOf(cluster, step, failure)),
      publishClusterEvent: (event) => events.record(event),
      defaultImage: options['node.image'],
      defaultPullPolicy: options['node.imagePullPolicy'] || undefined,
      clock,
      random,
      logger,
    });
  }

  /** Returns all clusters in the caches. */
  #list(): readonly ShortLinkCluster[] {
    const clusterInformers = this.#all.filter(({ resource }) => resource === clusters);
    return clusterInformers.flatMap((informer) => informer.list()).map(storedCluster);
  }

  close(): void {
    this.#connections.close();
    this.#resourceConnections.close();
  }
}

/**
 * Returns the key of the cluster to reconcile when this object changes. For a ShortLinkCluster, this is its own key.
 * For any other object, it is the key of the cluster named in `clusterLabel`.
 */
function keysOf({ kind, metadata }: KubeObject): readonly string[] {
  const name = kind === clusters.kind ? metadata.name : metadata.labels?.[clusterLabel];
  return name === undefined || metadata.namespace === undefined ? [] : [`${metadata.namespace}/${name}`];
}
