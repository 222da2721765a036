// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '@shortlink/common/clock.ts';
import type { Random } from '@shortlink/common/random.ts';
import { clipped } from '../crd/clipped.ts';
import { storedCluster } from '../crd/read-cluster.ts';
import { shortLinkClusterSchema } from '../crd/shortlink-cluster-schema.gen.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../crd/shortlink-cluster.gen.ts';
import { resources } from '../desired/resources.ts';
import { ordinalOf } from '../plan/nodes-of-pods.ts';
import type { Plan, Step } from '../plan/step.ts';
import type { ClusterApi } from '../ports/cluster-api.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import { KubeError } from '../ports/kube-api.ts';
import type { Logger } from '../ports/logger.ts';
import type { Pki } from '../ports/pki.ts';
import { keyOfObject, keyText } from '../ports/resource-key.ts';
import type { ReconcileResult } from '../runtime/controller/controller.ts';
import type { Applier } from '../runtime/writes/applier.ts';
import type { Expectations } from '../runtime/writes/expectations.ts';
import type { Actor, ActionContext } from './actor.ts';
import { assess } from './assess.ts';
import { certificatesState, forgetUnusable, readSecrets } from './certificates/read-secrets.ts';
import { secretText, SecretStates } from './certificates/secret-states.ts';
import type { Epochs } from './epochs.ts';
import type { CachedReads } from './kube/cached-reads.ts';
import type { Caches } from './kube/caches.ts';
import type { PodObject, SecretObject } from './kube/kube-views.ts';
import { NotOursError } from './kube/ownership.ts';
import { clusters } from './kube/watched.ts';
import { askDetails } from './observe/ask-details.ts';
import { viewCluster } from './observe/view-cluster.ts';
import type { ClusterView } from './observe/view-cluster.ts';
import type { WarningReader } from './observe/warnings.ts';
import type { PodRetries } from './pod-retries.ts';
import { conditionsWithout } from './status/conditions.ts';
import { stepText } from './status/event-text.ts';
import { newReshardingEvents } from './status/resharding-status.ts';
import { statusOf } from './status/status.ts';
import { setTestImage } from './test-pod.ts';
import { uploadStatus } from './uploads/uploads.ts';

const statusSchema = shortLinkClusterSchema.properties?.['status'] ?? {};
/** How soon to reconcile again after a step: nodes send no events about their state. */
const afterStepMs = 500;
const whileWaitingMs = 2_000;
/** How often a settled cluster is checked, since liveness and chunks change without any event of Kubernetes. */
const steadyMs = 15_000;
/** HTTP status of a write that was based on an outdated object. */
const conflict = 409;
/** HTTP statuses that concern the client and not the request: unauthorized, timed out, throttled. */
const clientStatuses: ReadonlySet<number> = new Set([401, 408, 429]);

export interface ReconcilerOptions {
  readonly caches: Caches;
  readonly cachedReads: CachedReads;
  readonly warnings: WarningReader;
  readonly podRetries: PodRetries;
  readonly pki: Pki;
  readonly actor: Actor;
  readonly applier: Applier;
  readonly expectations: Expectations;
  readonly epochs: Epochs;
  /** Returns the connection to the nodes of a cluster. */
  readonly clusterApiOf: (cluster: ShortLinkCluster) => ClusterApi;
  /** Publishes an event about a step that was done or failed. */
  readonly publishEvent: (cluster: ShortLinkCluster, step: Step, failure: string | undefined) => void;
  /** Publishes an event about a split or merge. */
  readonly publishResharding: (event: ReturnType<typeof newReshardingEvents>[number]) => void;
  /** Image for clusters whose spec names none. Each cluster keeps the one that it was created with. */
  readonly defaultImage: string;
  /** When it is pulled; undefined when its name decides (pull-policy.ts). */
  readonly defaultPullPolicy: PullPolicy | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

type PullPolicy = NonNullable<ShortLinkClusterStatus['defaultImagePullPolicy']>;

interface Done {
  /** The step that was done; undefined when none was. */
  readonly step?: Step | undefined;
  /** Why the first step of the plan was not done, in words; undefined when it was, or when it is simply tried again. */
  readonly failure: string | undefined;
  /** The error, when no step was done. */
  readonly cause?: Error;
}

/** Reconciles one cluster: observes it, plans, does the first step of the plan, and writes the status. */
export class Reconciler {
  readonly #options: ReconcilerOptions;
  readonly #secrets: SecretStates;
  /** Epoch of the newest cluster map that was seen, by cluster id. */
  readonly #mapEpochs = new Map<string, number>();

  constructor(options: ReconcilerOptions) {
    this.#options = options;
    this.#secrets = new SecretStates(options.pki);
  }

  /** `key`: namespace/name. Call it through `readingItsWrites`, so that the caches show its own earlier writes. */
  async reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult> {
    const { caches, expectations } = this.#options;
    const [namespace = '', name = ''] = key.split('/');
    const stored = caches.get(clusters, { namespace, name });
    if (stored === undefined || stored.metadata.deletionTimestamp !== undefined) {
      expectations.forget(key);
      return {};
    }
    try {
      return await this.#reconcileCluster(withDefaults(storedCluster(stored), this.#options), signal);
    } catch (error) {
      if (isNamespaceTerminating(error)) return {};
      throw error;
    }
  }

  async #reconcileCluster(stored: ShortLinkCluster, signal: AbortSignal): Promise<ReconcileResult> {
    const { applier, caches, cachedReads, clock, clusterApiOf, defaultImage, random } = this.#options;
    const cached = caches.of({ namespace: stored.metadata.namespace ?? '', name: stored.metadata.name });
    const secrets = await this.#orReport(stored, 'reading Secrets', signal, async () =>
      readSecrets(stored, cachedReads, signal),
    );
    const certificates = certificatesState(stored, secrets, this.#secrets);
    const isUsable = certificates?.nodes.kind === 'whole';
    const cluster = isUsable ? withAuthorities(stored, secrets.nodes, this.#options.pki) : stored;
    forgetUnusable(cluster, secrets, certificates, cachedReads);
    const clusterApi = clusterApiOf(cluster);
    const view = await this.#orReport(cluster, 'querying the nodes', signal, async () =>
      this.#view(clusterApi, cached.pods, signal),
    );
    const nowMs = clock.nowMs();
    const warnings = await this.#options.warnings.read(cached, signal);
    const seen = { caches, cached, secrets, certificates, view, warnings };
    const input = { ...seen, applier, random, defaultImage, nowMs };
    const { image, wanted, observed, plan, due } = assess(cluster, input);
    const { tls } = secrets;
    const context: ActionContext = {
      key: keyText(keyOfObject(cluster)),
      cluster,
      wanted,
      claims: cached.claims,
      certificates: tls === undefined ? undefined : { ...secrets, cluster: wanted.input, tls, nowMs },
      orders: plan.steps.length === 0 ? undefined : await this.#takeCharge(cluster, clusterApi, view, signal),
    };
    const done = await this.#doFirst(cluster, plan, context, signal);
    if (!cluster.spec.paused) {
      await this.#options.podRetries.after(cached.statefulSet, observed.refusedPods, signal);
      await setTestImage(applier, { key: context.key, pod: cached.testPod, nodes: cached.pods }, signal);
    }
    const { uploads, backups, listing } = await askDetails(cluster, clusterApi, view.address, signal);
    const ordered = done.step?.action.kind === 'upload' ? due : undefined;
    const status = statusOf({
      cluster,
      observed,
      plan,
      tls,
      failure: done.failure,
      image,
      upload: uploadStatus(cluster, { ordered, shards: uploads, nowMs }),
      uploads,
      backups,
      listing,
      podMonitorProblem: caches.absence(resources.podMonitor),
    });
    await this.#writeStatus(cluster, status, signal);
    for (const event of newReshardingEvents(cluster, listing)) this.#options.publishResharding(event);
    if (done.cause !== undefined) throw done.cause;
    if (plan.steps.length > 0) return { requeueAfterMs: afterStepMs };
    return { requeueAfterMs: plan.waitingFor === undefined ? steadyMs : whileWaitingMs };
  }

  async #view(clusterApi: ClusterApi, pods: readonly PodObject[], signal: AbortSignal): Promise<ClusterView> {
    const view = await viewCluster(clusterApi, pods, this.#mapEpochs, signal);
    if (view.state !== undefined) this.#mapEpochs.set(view.state.clusterId, view.state.mapEpoch);
    return view;
  }

  /**
   * Takes an epoch before the first order, so that the cluster obeys no earlier operator any more. Returns a
   * ClusterError when the cluster refuses: steps that need no order can still be done.
   */
  async #takeCharge(
    { metadata, spec }: ShortLinkCluster,
    clusterApi: ClusterApi,
    { address, state }: ClusterView,
    signal: AbortSignal,
  ): Promise<ActionContext['orders']> {
    if (address === undefined || state === undefined) return undefined;
    const joins = spec.region?.join !== undefined;
    // A new epoch would lock out the operator of the ShortLinkCluster that had this region name first.
    const foreign = state.nodes.find(({ name }) => ordinalOf(metadata.name, name) === undefined);
    if (joins && foreign !== undefined)
      return new ClusterError(`node ${foreign.name} of another ShortLinkCluster is in the same region`, true);
    // Each region has its own epoch, and one operator may manage several regions of a cluster.
    const scope = joins ? `${state.clusterId}/${metadata.uid}` : state.clusterId;
    try {
      const epoch = await this.#options.epochs.of(scope, { clusterApi, address }, signal);
      return { clusterApi, address, epoch };
    } catch (error) {
      if (error instanceof ClusterError) return error;
      throw error;
    }
  }

  /** Does the first step of the plan or, when that is refused, one that does not depend on it. */
  async #doFirst(cluster: ShortLinkCluster, plan: Plan, context: ActionContext, signal: AbortSignal): Promise<Done> {
    const [first, ...others] = [...plan.steps.slice(0, 1), ...plan.otherwise];
    if (first === undefined) return { failure: undefined };
    const done = await this.#do(cluster, first, context, signal);
    if (done.cause === undefined || done.failure === undefined || !isAboutStep(done.cause)) return done;
    for (const step of others) {
      const other = await this.#do(cluster, step, context, signal);
      if (other.cause === undefined) return { step: other.step, failure: done.failure };
      if (!isAboutStep(other.cause)) break;
    }
    return done;
  }

  async #do(cluster: ShortLinkCluster, step: Step, context: ActionContext, signal: AbortSignal): Promise<Done> {
    const { actor, logger, publishEvent } = this.#options;
    try {
      await actor.act(step.action, context, signal);
      logger.info(stepText(step.action), { cluster: context.key, reason: step.reason });
      publishEvent(cluster, step, undefined);
      return { step, failure: undefined };
    } catch (error) {
      if (signal.aborted || isNamespaceTerminating(error)) throw error;
      const cause = error instanceof Error ? error : new Error(String(error));
      const failure = `${stepText(step.action)} failed: ${cause.message}`;
      // Another client wrote the object first. The next round reads it and tries again.
      if (cause instanceof KubeError && cause.status === conflict) return { failure: undefined, cause };
      // The API server is busy, and says when the next round may try again.
      if (cause instanceof KubeError && cause.retryAfterMs !== undefined) return { failure: undefined, cause };
      publishEvent(cluster, step, failure);
      return { failure, cause };
    }
  }

  /**
   * Runs a read that every plan depends on. When it fails, no step will fail and report it, so the failure is written
   * into the status here.
   */
  async #orReport<T>(cluster: ShortLinkCluster, what: string, signal: AbortSignal, run: () => Promise<T>): Promise<T> {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof KubeError) || signal.aborted) throw error;
      const conditions = conditionsWithout(cluster, `${what} failed: ${error.message}`, this.#options.clock.nowMs());
      // If this write fails, too, the first error tells enough.
      await this.#writeStatus(cluster, { ...cluster.status, conditions }, signal).catch(() => {});
      throw error;
    }
  }

  async #writeStatus(cluster: ShortLinkCluster, status: ShortLinkClusterStatus, signal: AbortSignal): Promise<void> {
    const { apiVersion, kind, metadata } = cluster;
    const object = { apiVersion, kind, metadata, status: { ...clipped(statusSchema, status) } };
    const { applier, caches } = this.#options;
    const key = keyOfObject(cluster);
    const cached = caches.get(clusters, key);
    // The status of `cluster` has fields that were filled in during this round, and are not stored yet.
    const observed = cached !== undefined && cached.metadata.uid === metadata.uid ? cached : cluster;
    await applier.applyStatus(keyText(key), clusters, { object, observed }, signal);
  }
}

/**
 * Kubernetes empties a namespace in no fixed order, so a cluster can outlive its objects. It is about to be deleted too.
 * The operator has no permission to read namespaces, and learns of this from the rejection.
 */
function isNamespaceTerminating(error: unknown): boolean {
  return error instanceof KubeError && error.status === 403 && error.message.includes('because it is being terminated');
}

/**
 * Returns whether an error concerns only this step, so that other steps may succeed. Errors that would hit every step
 * are retried later. The API server answers 500, too, when an object does not fit its schema (`failed to create typed
 * patch object`) and when a webhook for its kind fails.
 */
function isAboutStep(error: Error): boolean {
  if (error instanceof ClusterError || error instanceof NotOursError) return true;
  return error instanceof KubeError && error.status >= 400 && error.status <= 500 && !clientStatuses.has(error.status);
}

/**
 * Takes the CAs of the nodes into the status. Connections to the nodes trust them, also those of users who may not read the
 * Secret. Only certificates are taken, since a Secret of the user may hold a key beside them.
 */
function withAuthorities(cluster: ShortLinkCluster, nodes: SecretObject | undefined, pki: Pki): ShortLinkCluster {
  const authorities = pki.read(secretText(nodes, 'ca.crt'));
  if (authorities === undefined) return cluster;
  return { ...cluster, status: { ...cluster.status, caBundle: authorities.map(({ pem }) => pem).join('') } };
}

/**
 * Takes the operator's default image and pull policy into the status when the cluster is first seen, and keeps them.
 * Otherwise a newer operator, or a spec that is put back, would restart pods with another image.
 */
function withDefaults(
  cluster: ShortLinkCluster,
  usual: Pick<ReconcilerOptions, 'defaultImage' | 'defaultPullPolicy'>,
): ShortLinkCluster {
  const { status } = cluster;
  if (status?.defaultImage !== undefined) return cluster;
  const { defaultImage, defaultPullPolicy } = usual;
  const policy = defaultPullPolicy === undefined ? {} : { defaultImagePullPolicy: defaultPullPolicy };
  return { ...cluster, status: { ...status, defaultImage, ...policy } };
}
