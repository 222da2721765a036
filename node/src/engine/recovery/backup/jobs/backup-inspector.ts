// SPDX-License-Identifier: Apache-2.0
// Keeps this node's evidence that the newest backup can be restored. An inspection checks that the backup is in the
// store, and that `latest` selects it. One runs at startup, after each backup, verification or deletion, and then
// periodically.
//
// A success works like a lease. Three limits, all on the monotonic clock, govern it:
//
// - It is valid for the detection time (10 minutes, or more for a large store), counted from the inspection's start.
//   A store that hangs returns no error, so it is noticed when the lease expires.
// - The next inspection is due after half of that time, which leaves the other half to renew the lease.
// - An unavailable store proves nothing, so the lease continues, and the inspection is repeated after `retryMs`. Any
//   other failure ends the lease at once.
//
// For example, after a success at minute 0, an outage is found at minute 5, retried every minute, and reported from
// minute 10. Two more limits only bound waiting: `stateReadTimeoutMs` within an inspection, and a request's `waitMs`.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { detectionMs, detectionMsFor, divergenceOf } from '../../../../core/backup/backup-evidence.ts';
import type { InspectedState, Inspection } from '../../../../core/backup/backup-evidence.ts';
import { headsOf, rebuiltOf } from '../../../../core/backup/backup-heads.ts';
import { lastAttempt, pendingJobs } from '../../../../core/backup/backup-state.ts';
import type { BackupState, BackupSummary, DamagedObject } from '../../../../core/backup/backup-state.ts';
import { obscuringDamage } from '../../../../core/backup/restore/choose-backup.ts';
import { latestCandidates } from '../../../../core/backup/restore/inventory.ts';
import type { Catalog } from '../../../../core/backup/restore/inventory.ts';
import { readWithin } from '../../../../ports/deadline.ts';
import type { ChunkContext } from '../../../cold/base/chunk-context.ts';
import type { BackupStore } from '../../../cold/object-store/documents.ts';
import { readBackupManifest, readCatalog } from '../catalog.ts';
import type { BackupPorts } from './backup-ports.ts';
import { failedInspection, inspectBackup } from './inspect-backup.ts';
import { inspectLatest, withSharingWarning } from './inspect-latest.ts';

/** Much shorter than half of the detection time, so that several attempts fit before a lease expires. */
const retryMs = 60_000;
/** Bounds the second read of the replicated state. After a timeout, the result is `unavailable`. */
const stateReadTimeoutMs = 10_000;

interface CompletedInspection {
  /** The result of `subjectOf` for the inspected state. */
  readonly subject: string;
  readonly inspection: Inspection;
  readonly nextDueAtMs: number;
}

export class BackupInspector {
  readonly #context: ChunkContext;
  readonly #ports: BackupPorts;
  /** Kept between inspections, so that unchanged manifests are not read again. */
  #catalog: Catalog | undefined;
  #completed: CompletedInspection | undefined;
  #running: Promise<void> | undefined;
  /** The length of a lease, which follows the size of the store. */
  #detectionMs = detectionMs;
  #lease: { readonly inspection: Inspection; readonly untilMs: number } | undefined;

  constructor(context: ChunkContext, ports: BackupPorts) {
    this.#context = context;
    this.#ports = ports;
  }

  /** Adds the current evidence. A success stays valid during a short outage, and while the next backup is inspected. */
  inspected(state: BackupState): InspectedState {
    const lease = this.#lease;
    if (lease !== undefined && this.#context.clock.monotonicMs() < lease.untilMs)
      return { ...state, inspection: lease.inspection };
    const inspection = this.#completedFor(state)?.inspection;
    // A success whose lease has expired is no longer evidence.
    return { ...state, inspection: inspection?.result === 'present' ? undefined : inspection };
  }

  /** Starts an inspection if one is due, without waiting for it. */
  refresh(state: BackupState): void {
    const completed = this.#completedFor(state);
    const isDue = completed === undefined || this.#context.clock.monotonicMs() >= completed.nextDueAtMs;
    if (isDue && state.last !== undefined)
      this.#running ??= this.#inspectAndRecord(state, state.last).catch(this.#context.onFatal);
  }

  /** Like `inspected`, but waits up to `waitMs` if there is no evidence, or none since the last job. */
  async awaitInspected(state: BackupState, waitMs: number): Promise<InspectedState> {
    const known = this.inspected(state);
    const isFresh = known.inspection !== undefined && this.#completedFor(state) !== undefined;
    if (state.last === undefined || isFresh) return known;
    const expiry = Promise.withResolvers<void>();
    const cancel = this.#context.timers.after(waitMs, expiry.resolve);
    // A running inspection may be that of an earlier state, so a second one may be needed. Both share `waitMs`, and
    // continue in the background after it.
    for (let attempt = 0; attempt < 2; attempt++) {
      this.refresh(state);
      await Promise.race([this.#running ?? Promise.resolve(), expiry.promise]);
    }
    cancel();
    const message = `cannot read backup ${state.last.name}: the backup store has not responded`;
    return { ...state, inspection: this.inspected(state).inspection ?? { result: 'unavailable', message } };
  }

  /** Inspects the store now, and ignores earlier evidence. */
  async inspectNow(state: BackupState): Promise<InspectedState> {
    return { ...state, inspection: state.last && (await this.#inspectStore(state, state.last)) };
  }

  /** Inspects the store now. If it is unavailable, the earlier evidence decides. */
  async hasDiverged(state: BackupState): Promise<boolean> {
    const { inspection } = await this.inspectNow(state);
    const evidence = inspection?.result === 'unavailable' ? this.#completed?.inspection : inspection;
    return evidence?.result === 'present' ? evidence.hasCopy === true : divergenceOf(evidence) !== undefined;
  }

  /** Returns the last inspection, unless a job has outdated it. */
  #completedFor(state: BackupState): CompletedInspection | undefined {
    return this.#completed?.subject === subjectOf(state) ? this.#completed : undefined;
  }

  async #inspectStore(state: BackupState, backup: BackupSummary): Promise<Inspection> {
    const onListed = (count: number): void => void (this.#detectionMs = detectionMsFor(count));
    try {
      const store = { objects: await this.#ports.openStore(), codec: this.#context.codec };
      const inspection = await inspectBackup(store, backup, onListed);
      return inspection.result === 'present' ? await this.#inspectLatest(store, state) : inspection;
    } catch (error) {
      if (!(error instanceof ServiceError)) return failedInspection(backup, error);
      return { result: 'unavailable', message: `cannot read the state of the backups: ${error.message}` };
    }
  }

  async #inspectLatest(store: BackupStore, state: BackupState): Promise<Inspection> {
    const { policy, record } = this.#ports;
    const { shards, clock } = this.#context;
    const catalog = await readCatalog(store, this.#catalog);
    this.#catalog = catalog;
    // A restore never chooses between unrelated clusters, so those cause only a warning.
    const { origin } = rebuiltOf(defined(shards.map(), 'the cluster map'));
    const heads = headsOf(catalog.backups.filter(({ rebuilt }) => rebuilt.origin === origin));
    // A damaged manifest also stops a restore that names this cluster.
    const damaged = await damageBeforeLatest(store, catalog, state.clusterId);
    const inspect = (current: BackupState): Inspection =>
      withSharingWarning(inspectLatest({ heads, damaged }, current, policy), catalog.backups, current, policy);
    const inspection = inspect(state);
    if (divergenceOf(inspection) === undefined) return inspection;
    // This history may have made that backup since the state was read.
    return inspect((await record.read(readWithin(clock, stateReadTimeoutMs))) ?? state);
  }

  async #inspectAndRecord(state: BackupState, backup: BackupSummary): Promise<void> {
    const { clock } = this.#context;
    const startMs = clock.monotonicMs();
    const inspection = await this.#inspectStore(state, backup);
    const subject = subjectOf(state);
    if (inspection.result === 'unavailable') {
      this.#completed = { subject, inspection, nextDueAtMs: clock.monotonicMs() + retryMs };
    } else {
      this.#completed = { subject, inspection, nextDueAtMs: startMs + this.#detectionMs / 2 };
      this.#lease = inspection.result === 'present' ? { inspection, untilMs: startMs + this.#detectionMs } : undefined;
    }
    this.#running = undefined;
  }
}

/** Returns a backup whose manifest is unreadable, and which may be newer than the cluster's only candidate for `latest`. */
async function damageBeforeLatest(
  store: BackupStore,
  catalog: Catalog,
  cluster: ClusterId | undefined,
): Promise<DamagedObject | undefined> {
  const [head, ...others] = latestCandidates(catalog, cluster);
  if (head === undefined || others.length > 0 || catalog.damaged.length === 0) return undefined;
  const manifest = await readBackupManifest(store, head.name);
  return obscuringDamage(catalog, manifest instanceof Error ? undefined : manifest);
}

/** Returns a key that changes with each backup, verification and deletion, and when a history is kept. */
function subjectOf(state: BackupState): string {
  const { last, verification } = state;
  const deleted = lastAttempt(state, 'delete');
  const keeping = pendingJobs(state).find(({ keepsHistory }) => keepsHistory === true);
  return JSON.stringify([last?.name, last?.startedAtMs, verification?.atMs, deleted?.id, keeping?.id]);
}
