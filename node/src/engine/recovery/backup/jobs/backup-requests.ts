// SPDX-License-Identifier: Apache-2.0
import { checkBackupName, latestBackup } from '@shortlink/common/admin/backup-name.ts';
import { defined } from '@shortlink/common/assert.ts';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import { reportedState, warningOf } from '../../../../core/backup/backup-evidence.ts';
import { backupManifestName } from '../../../../core/backup/backup-names.ts';
import { backupProblem, jobFailure } from '../../../../core/backup/backup-policy.ts';
import { pendingJobs, pendingJobsMax, withJob } from '../../../../core/backup/backup-state.ts';
import type { BackupJob, BackupState, BackupSummary } from '../../../../core/backup/backup-state.ts';
import type { ClusterMap } from '../../../../core/cluster/cluster-map.ts';
import type {
  BackupList,
  BackupRequest,
  Backups,
  BackupStatus,
  KeepRequest,
  KeptHistory,
} from '../../../../ports/backups.ts';
import { callWithin, readWithin, remainingMs } from '../../../../ports/deadline.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import type { CallOptions } from '../../../../ports/shards.ts';
import type { ChunkContext } from '../../../cold/base/chunk-context.ts';
import type { BackupStore } from '../../../cold/object-store/documents.ts';
import { isPauseError } from '../../../cold/object-store/history-guard.ts';
import { keepHistory } from '../../history/keep-history.ts';
import { listBackups, readCatalog } from '../catalog.ts';
import { WindowStart } from '../window-start.ts';
import { abandonedBackups, newestOfEach, summaryOfEntry } from './abandoned-backups.ts';
import type { BackupInspector } from './backup-inspector.ts';
import type { BackupPorts } from './backup-ports.ts';
import { SharedState } from './shared-state.ts';
import { SourceCheck } from './source-check.ts';

/** The store may use this share of a request's time. The rest lets an error that names it reach the client. */
const storeShare = 0.8;
const queueTimeoutMs = 10_000;
const objectsUnchanged = { successor: undefined, deletedObjects: 0, uploadedChunks: 0, lostChunks: 0 };

type Configured = BackupPorts & { readonly state: SharedState };

/** Handles backup requests on any node. It only queues jobs; `BackupJobs` runs them on the meta group leader. */
export class BackupRequests implements Backups {
  readonly #context: ChunkContext;
  readonly #ports: Configured | undefined;
  readonly #inspector: BackupInspector | undefined;
  readonly #windowStart: WindowStart;
  readonly #source: SourceCheck;
  /** The run of `keepHistory` that is in progress on this node. */
  #keeping: Promise<KeptHistory> | undefined;

  constructor(context: ChunkContext, ports: BackupPorts | undefined, inspector?: BackupInspector) {
    this.#context = context;
    this.#inspector = inspector;
    this.#ports = ports && { ...ports, state: new SharedState(ports.record, context.clock) };
    this.#windowStart = new WindowStart(context);
    this.#source = new SourceCheck(context);
  }

  async status(options: CallOptions): Promise<BackupStatus> {
    const map = this.#map();
    const ports = this.#ports;
    const policy = ports?.policy ?? { intervalMs: 0, verifyIntervalMs: 0, keepMs: 0 };
    const waitMs = (): number => remainingMs(this.#context.clock, options) / 2;
    const [earliestMs, inspected] = await Promise.all([
      this.#windowStart.earliestMs(map, waitMs()),
      ports?.state
        .read(map.clusterId, { ...options, consistency: 'linearizable' })
        .then(async (stored) => this.#inspector?.awaitInspected(stored, waitMs())),
    ]);
    const state = inspected && reportedState(inspected);
    // Before its first backup, a cluster may not have stored anything that a restore could choose.
    const ofSource = state?.last && (await this.#source.warning(waitMs()));
    const warnings = [warningOf(inspected?.inspection), ofSource, state && jobFailure(state)];
    return {
      ...policy,
      windowMs: this.#context.window.lengthMs,
      earliestMs,
      url: ports?.url,
      last: state?.last,
      lockedUntilMs: state?.lock?.untilMs,
      verification: state?.verification,
      problem: inspected && backupProblem(inspected, policy, this.#context.clock.nowMs()),
      warning: warnings.find((one) => one !== undefined),
      jobs: state?.jobs ?? [],
    };
  }

  async list(options: CallOptions): Promise<BackupList> {
    return this.#inStore(listBackups, options);
  }

  async listAbandoned(cluster: string, options: CallOptions): Promise<readonly BackupSummary[]> {
    const { state: shared } = this.#configured();
    const { clusterId } = this.#map();
    const stored = await shared.read(clusterId, { ...options, consistency: 'linearizable' });
    const selected = await this.#inStore(async (target) => {
      const catalog = await readCatalog(target);
      const inspected = (await this.#inspector?.inspectNow(stored)) ?? stored;
      return abandonedBackups(catalog.backups, inspected, cluster);
    }, options);
    return selected.map(summaryOfEntry);
  }

  async submit(request: BackupRequest & Pick<BackupJob, 'keepsHistory'>, options: CallOptions): Promise<BackupJob> {
    const { state: shared } = this.#configured();
    const { clusterId } = this.#map();
    const { history, clock } = this.#context;
    // The pause may have ended on another node since the last check.
    const { pause } = history;
    if (pause !== undefined && !(await history.isOwn(clusterId).catch(() => false)))
      throw new ServiceError('preconditionFailed', pause);
    const before = await shared.read(clusterId, { ...options, consistency: 'linearizable' });
    const { kind, keepsHistory } = request;
    const backup = backupOf(request, before);
    const checksums = request.checksums === true;
    // A job that compares checksums does not satisfy a request to read every row.
    const pendingIn = (state: BackupState): BackupJob | undefined =>
      pendingJobs(state).find(
        (job) => job.kind === kind && job.backup === backup && (checksums || job.checksums !== true),
      );
    const pending = pendingIn(before);
    if (pending !== undefined) return pending;
    if (backup !== undefined) await this.#checkExistence(kind, backup, options);
    if (backup !== undefined && kind === 'delete') await this.#spareNewestOfOthers(backup, request.cluster, options);
    const enqueue = (state: BackupState): BackupState => {
      if (pendingIn(state) !== undefined) return state;
      if (pendingJobs(state).length < pendingJobsMax)
        return withJob(state, { kind, backup, checksums, keepsHistory }, clock.nowMs());
      throw new ServiceError('overloaded', `${pendingJobsMax} backup jobs are pending; wait for them to finish`);
    };
    const after = await shared.update(clusterId, enqueue, options);
    return pendingIn(after) ?? defined(after.jobs.at(-1), 'the queued job');
  }

  async keepHistory(request: KeepRequest, options: CallOptions): Promise<KeptHistory> {
    const { clock, timers, mayWrite } = this.#context;
    if (!mayWrite())
      throw new ServiceError('unavailable', 'the object store has not passed this node’s startup checks; see its log');
    this.#keeping ??= this.#keep(request).finally(() => void (this.#keeping = undefined));
    const late = Promise.withResolvers<KeptHistory>();
    const cancel = timers.after(Math.ceil(remainingMs(clock, options) * storeShare), () =>
      late.resolve({ state: 'running' }),
    );
    return Promise.race([this.#keeping, late.promise]).finally(cancel);
  }

  async #keep(request: KeepRequest): Promise<KeptHistory> {
    const kept = await keepHistory(this.#context, request).catch(throwIncomplete);
    if (this.#ports === undefined || (kept.state !== 'kept' && !(await this.#haveBackupsDiverged()))) return kept;
    // The newest backup in the backup store may belong to the other history.
    const { backup } = await this.submit(
      { kind: 'create', backup: undefined, keepsHistory: true },
      callWithin(this.#context.clock, queueTimeoutMs),
    ).catch(throwUnqueued);
    return { ...objectsUnchanged, ...kept, state: 'kept', backup };
  }

  async #spareNewestOfOthers(backup: string, named: string | undefined, options: CallOptions): Promise<void> {
    const { backups } = await this.#inStore(async (target) => readCatalog(target), options);
    const owner = newestOfEach(backups).find(({ name }) => name === backup)?.clusterId;
    if (owner === undefined || owner === named || owner === this.#map().clusterId) return;
    throw new ServiceError(
      'preconditionFailed',
      `${backup} is the newest backup of cluster ${owner}; if that cluster's data is no longer needed anywhere, run ` +
        `"shortlink backup delete --cluster ${owner}"`,
    );
  }

  async #haveBackupsDiverged(): Promise<boolean> {
    const state = await this.#configured().state.read(
      this.#map().clusterId,
      readWithin(this.#context.clock, queueTimeoutMs),
    );
    return (await this.#inspector?.hasDiverged(state)) === true;
  }

  async #checkExistence(kind: BackupRequest['kind'], backup: string, options: CallOptions): Promise<void> {
    const timeoutMs = remainingMs(this.#context.clock, options);
    const name = backupManifestName(backup);
    const head = await this.#inStore(async ({ objects }) => objects.head(name, { timeoutMs }), options);
    if (kind === 'create' && head !== undefined)
      throw new ServiceError('conflict', `backup ${backup} already exists; choose another name`, { field: 'name' });
    if (kind !== 'create' && head === undefined) throw new ServiceError('notFound', `backup ${backup} does not exist`);
  }

  /** Converts a failure of the backup store, or the lack of a response, to an error that names the store. */
  async #inStore<T>(use: (store: BackupStore) => Promise<T>, options: CallOptions): Promise<T> {
    const { openStore, url } = this.#configured();
    const { clock, timers, codec } = this.#context;
    const waitMs = Math.ceil(remainingMs(clock, options) * storeShare);
    let cancel = (): void => {};
    const expiry = new Promise<never>((_resolve, reject) => {
      cancel = timers.after(waitMs, () => reject(new ObjectStoreError('timeout', `no response within ${waitMs} ms`)));
    });
    try {
      return await Promise.race([openStore().then(async (objects) => use({ objects, codec })), expiry]);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      const message = `cannot use the backup store ${url}: ${error.message}`;
      throw error.retryable
        ? new ServiceError('unavailable', message, { title: 'Backup store unavailable', cause: error })
        : new ServiceError('preconditionFailed', message, { cause: error });
    } finally {
      cancel();
    }
  }

  #configured(): Configured {
    if (this.#ports !== undefined) return this.#ports;
    throw new ServiceError('preconditionFailed', 'no backup store is configured: set backup.url on all nodes');
  }

  #map(): ClusterMap {
    const map = this.#context.shards.map();
    if (map === undefined) throw new ServiceError('unavailable', 'this node is not ready; /readyz names the cause');
    return map;
  }
}

/** Returns the name of the backup that a request refers to, or undefined if a name will be generated. */
function backupOf({ kind, backup }: BackupRequest, { last }: BackupState): string | undefined {
  const invalid = (message: string): ServiceError => new ServiceError('invalid', message, { field: 'name' });
  const problem = backup === undefined ? undefined : checkBackupName(backup);
  if (problem !== undefined) throw invalid(`${JSON.stringify(backup?.slice(0, 80))} is ${problem}`);
  if (kind === 'create') {
    if (backup === latestBackup) throw invalid(`"${latestBackup}" stands for the newest backup; choose another name`);
    return backup;
  }
  const name = backup === undefined || backup === latestBackup ? last?.name : backup;
  if (name === undefined) throw new ServiceError('notFound', 'this cluster has no backup yet');
  if (kind === 'delete' && name === last?.name)
    throw new ServiceError(
      'preconditionFailed',
      `${name} is the newest backup and is always kept; create another one first`,
    );
  return name;
}

/** Objects may already have been deleted, so the error must not say that the request had no effect (A-I8). */
function throwIncomplete(cause: unknown): never {
  const isTemporary = cause instanceof ServiceError && errorKinds[cause.kind].retryable;
  if (!(isTemporary || cause instanceof ObjectStoreError || isPauseError(cause))) throw cause;
  const message = `the command did not complete and can be repeated: ${cause.message}`;
  throw new ServiceError(isTemporary ? 'timeout' : 'preconditionFailed', message, { cause });
}

/** The error is not retryable, because a retry would find nothing to do, and succeed without a backup. */
function throwUnqueued(cause: unknown): never {
  if (!(cause instanceof ServiceError)) throw cause;
  const message =
    'the running history was kept, but the newest backup may belong to the other one; ' +
    `run "shortlink backup create", because queuing a backup failed: ${cause.message}`;
  throw new ServiceError('preconditionFailed', message, { cause });
}
