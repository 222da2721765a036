// SPDX-License-Identifier: Apache-2.0
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { authorized } from '../../../testing/authorized.ts';
import type { ClusterDouble } from '../../../testing/cluster-double.ts';
import type { CrashPoints } from '../../../testing/gateway/crash-points.ts';
import { Gateway } from '../../../testing/gateway/gateway.ts';
import type { KubeDouble } from '../../../testing/kube-double.ts';
import { SeededRandom } from '../../../testing/seeded-random.ts';
import { sha256 } from '../../adapters/sha256.ts';
import { AdminTokens } from '../../admin-token.ts';
import { appliedAnnotation, clusterLabel } from '../../desired/names.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import { clusterPermissions, machinePermissions } from '../../rbac/permissions.ts';
import type { Reconcile } from '../../runtime/controller/controller.ts';
import { readingItsWrites } from '../../runtime/controller/read-your-writes.ts';
import { Informer } from '../../runtime/informer/informer.ts';
import { RecordingLogger, RecordingMetrics } from '../../runtime/testing/recorders.ts';
import { Applier } from '../../runtime/writes/applier.ts';
import { Expectations } from '../../runtime/writes/expectations.ts';
import { Actor } from '../actor.ts';
import { CertificateWriter } from '../certificates/certificate-writer.ts';
import { Epochs } from '../epochs.ts';
import { CachedReads } from '../kube/cached-reads.ts';
import { Caches } from '../kube/caches.ts';
import { claims, clusters, machines, ownedAndWatched, pods, storageClasses } from '../kube/watched.ts';
import { WarningReader } from '../observe/warnings.ts';
import { Reconciler } from '../reconciler.ts';
import type { ReconcilerOptions } from '../reconciler.ts';
import { RoutineWriter } from '../routine-writer.ts';
import type { ClusterEvent } from '../status/event-table.ts';
import { eventOf } from '../status/event-text.ts';

/** The options that an administrator sets for the operator. */
export type Installation = Pick<ReconcilerOptions, 'defaultImage' | 'defaultPullPolicy'>;

const usual: Installation = { defaultImage: 'shortlink/node:dev', defaultPullPolicy: undefined };

/** One operator process, from start to exit. */
export class OperatorProcess {
  readonly gateway: Gateway;
  readonly reported: string[] = [];
  readonly events: ClusterEvent[] = [];
  /** All requests that were sent to the API server, formatted by `describeAccess`. */
  readonly requested = new Set<string>();
  readonly points: CrashPoints;
  readonly #reconcile: Reconcile;
  readonly #stopping = new AbortController();
  readonly #informers: readonly Informer[];

  constructor(double: KubeDouble, nodes: ClusterDouble, points: CrashPoints, installation: Installation = usual) {
    this.points = points;
    this.gateway = new Gateway(double.connect(), points);
    points.onCrash(() => this.end());
    const account = {
      permissions: [...clusterPermissions, ...machinePermissions],
      requested: this.requested,
      all: double.connect(),
    };
    const api = authorized(this.gateway, account);
    const { clock } = double;
    const logger = new RecordingLogger();
    const metrics = new RecordingMetrics();
    const random = new SeededRandom(7);
    const watched = [clusters, pods, claims, machines, storageClasses, ...ownedAndWatched];
    this.#informers = watched.map((resource) => {
      const isOthers = [clusters, machines, storageClasses].includes(resource);
      const scope = isOthers ? {} : { labelSelector: clusterLabel };
      const about = { resource, scope, indexLabels: [clusterLabel] };
      return new Informer({ api, ...about, clock, random, metrics, logger });
    });
    const expectations = new Expectations({ controller: 'shortlinkcluster', clock, metrics, logger });
    for (const informer of this.#informers) expectations.track(informer);
    const fieldManager = 'shortlink-operator';
    const applier = new Applier({ api, fieldManager, annotation: appliedAnnotation, digest: sha256, expectations });
    const cachedReads = new CachedReads(api, clock);
    const certificates = new CertificateWriter({ api, fieldManager, cachedReads, pki: nodePki });
    const caches = new Caches(this.#informers);
    const tokens = new AdminTokens(cachedReads);
    const reconciler = new Reconciler({
      caches,
      cachedReads,
      warnings: new WarningReader(api, clock),
      routineWriter: new RoutineWriter({ api, applier, expectations }),
      pki: nodePki,
      actor: new Actor({ api, applier, expectations, cachedReads, certificates }),
      applier,
      expectations,
      epochs: new Epochs(),
      clusterApiOf: (cluster) =>
        connection(nodes, points, async (address, signal) => {
          const cached = caches.of({ namespace: cluster.metadata.namespace ?? '', name: cluster.metadata.name });
          nodes.authenticate(address, await tokens.at(address, cluster, cached.pods, signal), cluster.status?.caBundle);
        }),
      publishEvent: (cluster, step, failure) => {
        this.reported.push(failure ?? step.reason);
        this.events.push(eventOf(cluster, step, failure));
      },
      publishClusterEvent: (event) => {
        this.reported.push(event.reason);
        this.events.push(event);
      },
      ...installation,
      clock,
      random,
      logger,
    });
    this.#reconcile = readingItsWrites(expectations, async (key, signal) => reconciler.reconcile(key, signal));
    for (const informer of this.#informers) void informer.run(this.#stopping.signal);
  }

  /** Reconciles once and returns the error, if any. */
  async reconcile(key: string): Promise<unknown> {
    try {
      await this.#reconcile(key, this.#stopping.signal);
      return undefined;
    } catch (error) {
      return error;
    }
  }

  get hasSynced(): boolean {
    return this.#informers.every((informer) => informer.hasSynced);
  }

  end(): void {
    this.#stopping.abort(new Error('the operator is exiting'));
  }
}

/** Authenticates each call. Admin commands have crash points, so that the operator can crash before and after each. */
function connection(
  nodes: ClusterDouble,
  points: CrashPoints,
  authenticate: (address: string, signal: AbortSignal) => Promise<void>,
): ClusterApi {
  const call = async <T>(address: string, signal: AbortSignal, run: () => Promise<T>): Promise<T> => {
    await authenticate(address, signal);
    return run();
  };
  return {
    report: (address, signal) => call(address, signal, () => nodes.report(address)),
    uploads: (address, signal) => call(address, signal, () => nodes.uploads(address)),
    backups: (address, signal) => call(address, signal, () => nodes.backups(address)),
    queueBackupJob: (address, kind, name, signal) =>
      call(address, signal, () => nodes.queueBackupJob(address, kind, name)),
    shards: (address, signal) => call(address, signal, () => nodes.shards(address)),
    reshard: (address, request, signal) => call(address, signal, () => nodes.reshard(address, request)),
    cancelResharding: (address, signal) => call(address, signal, () => nodes.cancelResharding(address)),
    syncDomains: (address, domains, signal) => call(address, signal, () => nodes.syncDomains(address, domains)),
    takeEpoch: (address, signal) =>
      call(address, signal, () => points.around('takeEpoch', () => nodes.takeEpoch(address))),
    command: (address, command, epoch, signal) =>
      call(address, signal, () => points.around(command.kind, () => nodes.command(address, command, epoch))),
  };
}
