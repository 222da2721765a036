// SPDX-License-Identifier: Apache-2.0
import type { Pki } from '@shortlink/common/admin/pki.ts';
import type { Clock } from '@shortlink/common/clock.ts';
import type { Random } from '@shortlink/common/random.ts';
import { clipped } from '../crd/clipped.ts';
import { storedCluster } from '../crd/read-cluster.ts';
import { shortLinkClusterSchema } from '../crd/shortlink-cluster-schema.gen.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../crd/shortlink-cluster.gen.ts';
import { resources } from '../desired/resources.ts';
import { ordinalOf } from '../plan/nodes-of-pods.ts';
import type { Observed } from '../plan/observed.ts';
import type { Plan, Step } from '../plan/step.ts';
import type { ClusterApi } from '../ports/cluster-api.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import { isNamespaceTerminating, KubeError } from '../ports/kube-api.ts';
import type { Logger } from '../ports/logger.ts';
import { keyOfObject, keyText } from '../ports/resource-key.ts';
import type { ReconcileResult } from '../runtime/controller/controller.ts';
import type { Applier } from '../runtime/writes/applier.ts';
import type { Expectations } from '../runtime/writes/expectations.ts';
import type { Actor, ActionContext } from './actor.ts';
import { assess } from './assess.ts';
import { certificatesState, forgetUnusable, readSecrets } from './certificates/read-secrets.ts';
import type { SecretsRead } from './certificates/read-secrets.ts';
import { secretText, SecretStates } from './certificates/secret-states.ts';
import type { Epochs } from './epochs.ts';
import type { CachedReads } from './kube/cached-reads.ts';
import type { Caches } from './kube/caches.ts';
import type { PodObject } from './kube/kube-views.ts';
import { NotOursError } from './kube/ownership.ts';
import { clusters } from './kube/watched.ts';
import { abandonsStore, unobservedStoreStatus } from './object-store-use.ts';
import { queryDetails, queryUploads } from './observe/query-details.ts';
import { viewCluster } from './observe/view-cluster.ts';
import type { ClusterView } from './observe/view-cluster.ts';
import type { WarningReader } from './observe/warnings.ts';
import { withDefaults } from './recorded-defaults.ts';
import type { ImageDefaults } from './recorded-defaults.ts';
import type { RoutineWriter } from './routine-writer.ts';
import { nextBackupMs, startBackup } from './schedules/backup-schedule.ts';
import { newBackupEvents } from './status/backup-status.ts';
import { conditionsAfterFailure } from './status/conditions.ts';
import type { ClusterEvent } from './status/event-table.ts';
import { actionText, stepText } from './status/event-text.ts';
import { newFailureEvents } from './status/failure-events.ts';
import { newHealthEvents } from './status/health-status.ts';
import { newReshardingEvents } from './status/resharding-status.ts';
import { newRestoreEvents } from './status/restore-event.ts';
import { statusOf } from './status/status.ts';
import { summaryOf } from './status/summary.ts';
import { syncDomains } from './sync-domains.ts';
import { uploadStatus } from './uploads/uploads.ts';

const statusSchema = shortLinkClusterSchema.properties?.['status'] ?? {};
/** The delay before reconciling again after a step. The operator polls, because nodes emit no Kubernetes events. */
const afterStepMs = 500;
const whileWaitingMs = 2_000;
/**
 * The polling interval for a stable cluster. Polling is needed because the state of nodes and chunks changes without
 * any Kubernetes event.
 */
const steadyMs = 15_000;
/** The HTTP status of a write based on a stale object. */
const conflict = 409;
/** HTTP statuses that affect all of the operator's requests, not just one: unauthorized, timed out and throttled. */
const clientStatuses: ReadonlySet<number> = new Set([401, 408, 429]);

export interface ReconcilerOptions extends ImageDefaults {
  readonly caches: Caches;
  readonly cachedReads: CachedReads;
  readonly warnings: WarningReader;
  readonly routineWriter: RoutineWriter;
  readonly pki: Pki;
  readonly actor: Actor;
  readonly applier: Applier;
  readonly expectations: Expectations;
  readonly epochs: Epochs;
  /** Returns the connection to the nodes of a cluster. */
  readonly clusterApiOf: (cluster: ShortLinkCluster) => ClusterApi;
  /** Publishes an event for a completed or failed step. */
  readonly publishEvent: (cluster: ShortLinkCluster, step: Step, failure: string | undefined) => void;
  /** Publishes an event about a split, a merge, a backup or a domain. */
  readonly publishClusterEvent: (event: ClusterEvent) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface StepResult {
  /** The step that was executed, if any. */
  readonly step?: Step | undefined;
  /** Why the plan's first step failed. Undefined if it succeeded or will simply be retried. */
  readonly failure: string | undefined;
  /** The error, if no step succeeded. */
  readonly cause?: Error;
}

/**
 * Reconciles one cluster. Each pass reads the cached objects and Secrets, queries the nodes, computes a plan, executes
 * its routines and its first step, and writes the status. The cluster is then requeued, so the next step is always planned from fresh
 * observations and the operator can be stopped at any point.
 */
export class Reconciler {
  readonly #options: ReconcilerOptions;
  readonly #secrets: SecretStates;
  /** The newest cluster map epoch seen so far, by cluster ID. */
  readonly #mapEpochs = new Map<string, number>();
  /** By reconciliation key, when each pod that is cut off was first seen so. */
  readonly #cutOffSinceMs = new Map<string, ReadonlyMap<string, number>>();

  constructor(options: ReconcilerOptions) {
    this.#options = options;
    this.#secrets = new SecretStates(options.pki);
  }

  /**
   * Reconciles a cluster once. Call this through `readingItsWrites`, so that the caches reflect the writes of earlier
   * reconciliations.
   * @param key the cluster's namespace/name
   */
  async reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult> {
    const { caches, expectations } = this.#options;
    const [namespace = '', name = ''] = key.split('/');
    const stored = caches.get(clusters, { namespace, name });
    if (stored === undefined || stored.metadata.deletionTimestamp !== undefined) {
      expectations.forget(key);
      this.#cutOffSinceMs.delete(key);
      return {};
    }
    try {
      return await this.#reconcileCluster(storedCluster(stored), signal);
    } catch (error) {
      if (isNamespaceTerminating(error)) return {};
      throw error;
    }
  }

  async #reconcileCluster(stored: ShortLinkCluster, signal: AbortSignal): Promise<ReconcileResult> {
    const { applier, caches, cachedReads, clock, clusterApiOf, defaultImage, random } = this.#options;
    const cached = caches.of({ namespace: stored.metadata.namespace ?? '', name: stored.metadata.name });
    const secrets = await this.#orReport(stored, 'reading Secrets', signal, async () =>
      readSecrets(stored, cached.pods, cachedReads, signal),
    );
    const certificates = certificatesState(stored, secrets, this.#secrets);
    const isUsable = certificates?.nodes.kind === 'whole';
    const pinned = withDefaults(stored, { ...cached, authority: secrets.authority }, this.#options);
    const cluster = isUsable ? withAuthorities(pinned, secrets, this.#options.pki) : pinned;
    forgetUnusable(cluster, secrets, certificates, cachedReads);
    const clusterApi = clusterApiOf(cluster);
    const view = await this.#orReport(cluster, 'querying the nodes', signal, async () =>
      this.#view(clusterApi, cached.pods, signal),
    );
    const nowMs = clock.nowMs();
    const warnings = await this.#options.warnings.read(cached, signal);
    const uploaded = abandonsStore(cluster) ? await queryUploads(clusterApi, view.address, signal) : undefined;
    const seen = { caches, cached, secrets, certificates, view, warnings, uploads: uploaded };
    const key = keyText(keyOfObject(cluster));
    const input = { ...seen, applier, random, defaultImage, nowMs, cutOffSinceMs: this.#cutOffSinceMs.get(key) };
    const { image, wanted, patches, observed, plan, due, records } = assess(cluster, input);
    this.#cutOffSinceMs.set(key, cutOffTimes(observed));
    // The routing comes first, because the step may delete the only pod that the Services select so far.
    await this.#options.routineWriter.writeAll(cluster, plan.routines, signal);
    const { tls } = secrets;
    const context: ActionContext = {
      key,
      cluster,
      wanted,
      patches,
      claims: cached.claims,
      certificates: tls === undefined ? undefined : { ...secrets, cluster: wanted.input, tls, nowMs },
      control: plan.steps.length === 0 ? undefined : await this.#takeControl(cluster, clusterApi, view, signal),
    };
    const done = await this.#executeFirst(cluster, plan, context, signal);
    const asked = { plan, address: view.address };
    const [{ uploads, backups, listing }, domains] = await Promise.all([
      queryDetails(cluster, clusterApi, view.address, signal),
      syncDomains(cluster, { clusterApi, publish: this.#options.publishClusterEvent }, asked, signal),
    ]);
    const hasStartedBackup = await startBackup(clusterApi, { ...asked, report: backups }, signal);
    const requested = done.step?.action.kind === 'upload' ? due : undefined;
    const status = statusOf({
      cluster,
      observed,
      plan,
      records,
      templateHash: wanted.templateHash,
      tls,
      failure: done.failure,
      image,
      upload: uploadStatus(cluster, { requested, shards: uploads, nowMs }),
      uploads,
      backups,
      nextBackupMs: nextBackupMs(cluster, nowMs, hasStartedBackup),
      listing,
      domains,
      podMonitorProblem: caches.absence(resources.podMonitor),
    });
    await this.#writeStatus(cluster, status, signal);
    this.#publishAll(newReshardingEvents(cluster, listing), newBackupEvents(cluster, backups));
    this.#publishAll(newFailureEvents(cluster, status), newHealthEvents(cluster, observed));
    this.#publishAll(newRestoreEvents(cluster, status, observed));
    if (done.cause !== undefined) throw done.cause;
    if (plan.steps.length > 0) return { requeueAfterMs: afterStepMs };
    return { requeueAfterMs: plan.waitingFor === undefined ? steadyMs : whileWaitingMs };
  }

  #publishAll(...events: readonly (readonly ClusterEvent[])[]): void {
    for (const event of events.flat()) this.#options.publishClusterEvent(event);
  }

  async #view(clusterApi: ClusterApi, pods: readonly PodObject[], signal: AbortSignal): Promise<ClusterView> {
    const view = await viewCluster(clusterApi, pods, this.#mapEpochs, signal);
    if (view.state !== undefined) this.#mapEpochs.set(view.state.clusterId, view.state.mapEpoch);
    return view;
  }

  /**
   * Acquires an epoch before the first admin command, so that the cluster rejects commands from any earlier operator.
   * If no epoch can be acquired, this method returns the ClusterError instead of throwing it, so that steps that need
   * no control of the cluster can still run.
   */
  async #takeControl(
    { metadata, spec }: ShortLinkCluster,
    clusterApi: ClusterApi,
    { address, state }: ClusterView,
    signal: AbortSignal,
  ): Promise<ActionContext['control']> {
    if (address === undefined || state === undefined) return undefined;
    const joins = spec.region?.join !== undefined;
    // If another ShortLinkCluster already uses this region name, do not acquire an epoch. The new epoch would lock out
    // the operator of that ShortLinkCluster.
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

  /** Executes the plan's first step or, if that is rejected, a step that does not depend on it. */
  async #executeFirst(
    cluster: ShortLinkCluster,
    plan: Plan,
    context: ActionContext,
    signal: AbortSignal,
  ): Promise<StepResult> {
    const [first, ...others] = [...plan.steps.slice(0, 1), ...plan.fallbacks];
    if (first === undefined) return { failure: undefined };
    const done = await this.#execute(cluster, first, context, signal);
    if (done.cause === undefined || done.failure === undefined || !isStepSpecific(done.cause)) return done;
    for (const step of others) {
      const other = await this.#execute(cluster, step, context, signal);
      if (other.cause === undefined) return { step: other.step, failure: done.failure };
      if (!isStepSpecific(other.cause)) break;
    }
    return done;
  }

  async #execute(
    cluster: ShortLinkCluster,
    step: Step,
    context: ActionContext,
    signal: AbortSignal,
  ): Promise<StepResult> {
    const { actor, logger, publishEvent } = this.#options;
    try {
      await actor.act(step.action, context, signal);
      logger.info(stepText(step.action), { cluster: context.key, reason: step.reason });
      if (step.isRoutine !== true) publishEvent(cluster, step, undefined);
      return { step, failure: undefined };
    } catch (error) {
      if (signal.aborted || isNamespaceTerminating(error)) throw error;
      const cause = error instanceof Error ? error : new Error(String(error));
      const failure = `could not ${actionText(cluster, step.action)}: ${cause.message}`;
      // Another client modified the object first. The next reconciliation rereads it and retries.
      if (cause instanceof KubeError && cause.status === conflict) return { failure: undefined, cause };
      // The API server is busy, and has said when to retry.
      if (cause instanceof KubeError && cause.retryAfterMs !== undefined) return { failure: undefined, cause };
      publishEvent(cluster, step, failure);
      return { failure, cause };
    }
  }

  /**
   * Runs a read that planning depends on. If the read fails, no step will run to report the error, so this method
   * writes the error to the status.
   */
  async #orReport<T>(cluster: ShortLinkCluster, what: string, signal: AbortSignal, run: () => Promise<T>): Promise<T> {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof KubeError) || signal.aborted) throw error;
      const conditions = conditionsAfterFailure(
        cluster,
        `${what} failed: ${error.message}`,
        this.#options.clock.nowMs(),
      );
      const objectStore = unobservedStoreStatus(cluster);
      const status = { ...cluster.status, conditions, ...(objectStore && { objectStore }) };
      // If this write also fails, the original error is the one to report.
      await this.#writeStatus(cluster, { ...status, summary: summaryOf(status) }, signal).catch(() => {});
      throw error;
    }
  }

  async #writeStatus(cluster: ShortLinkCluster, status: ShortLinkClusterStatus, signal: AbortSignal): Promise<void> {
    const { apiVersion, kind, metadata } = cluster;
    const object = { apiVersion, kind, metadata, status: { ...clipped(statusSchema, status) } };
    const { applier, caches } = this.#options;
    const key = keyOfObject(cluster);
    const cached = caches.get(clusters, key);
    // Compare with the cached object, because `cluster.status` has fields that this reconciliation added and that are
    // not stored yet.
    const observed = cached !== undefined && cached.metadata.uid === metadata.uid ? cached : cluster;
    await applier.applyStatus(keyText(key), clusters, { object, observed }, signal);
  }
}

function cutOffTimes({ pods }: Observed): ReadonlyMap<string, number> {
  return new Map(pods.flatMap(({ uid, cutOffSinceMs }) => (cutOffSinceMs === undefined ? [] : [[uid, cutOffSinceMs]])));
}

/**
 * Returns whether an error is specific to this step, so that other steps may still succeed. Errors that would affect
 * every step are retried later. Status 500 counts as specific, because the API server also returns it for a schema
 * mismatch (`failed to create typed patch object`) or a failing webhook.
 */
function isStepSpecific(error: Error): boolean {
  if (error instanceof ClusterError || error instanceof NotOursError) return true;
  return error instanceof KubeError && error.status >= 400 && error.status <= 500 && !clientStatuses.has(error.status);
}

/**
 * Copies the CAs of all nodes into the status, so that the operator and users without access to the Secrets can verify
 * the nodes. Only certificates are copied, because a user-provided bundle might also contain a key.
 */
function withAuthorities(cluster: ShortLinkCluster, { nodes, previousNodes }: SecretsRead, pki: Pki): ShortLinkCluster {
  const authorities = [nodes, ...previousNodes].flatMap((secret) => pki.read(secretText(secret, 'ca.crt')) ?? []);
  const caBundle = [...new Set(authorities.map(({ pem }) => pem))].join('');
  return { ...cluster, status: { ...cluster.status, caBundle } };
}
