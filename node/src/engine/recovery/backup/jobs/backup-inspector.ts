// SPDX-License-Identifier: Apache-2.0
import { detectionMs, detectionMsFor } from '../../../../core/backup/backup-evidence.ts';
import type { InspectedState, Inspection } from '../../../../core/backup/backup-evidence.ts';
import type { BackupState, BackupSummary } from '../../../../core/backup/backup-state.ts';
import type { ChunkContext } from '../../../cold/base/chunk-context.ts';
import type { BackupPorts } from './backup-ports.ts';
import { failedInspection, inspectBackup } from './inspect-backup.ts';

const retryMs = 60_000;

/**
 * Keeps this node's evidence about the newest backup. It inspects the backup at startup, after each backup and
 * verification, and twice per detection time. Evidence expires, so a store that hangs is reported too.
 */
export class BackupInspector {
  readonly #context: ChunkContext;
  readonly #openStore: BackupPorts['openStore'];
  #latest: { readonly subject: string; readonly inspection: Inspection; readonly dueAtMs: number } | undefined;
  #running: Promise<void> | undefined;
  #detectionMs = detectionMs;
  /** The monotonic time at which the last successful inspection expires. */
  #presentUntilMs = -Infinity;

  constructor(context: ChunkContext, { openStore }: BackupPorts) {
    this.#context = context;
    this.#openStore = openStore;
  }

  /** Adds the current evidence. A success stays valid during a short outage, and while the next backup is inspected. */
  inspected(state: BackupState): InspectedState {
    if (this.#context.clock.monotonicMs() < this.#presentUntilMs)
      return { ...state, inspection: { result: 'present' } };
    const inspection = this.#latest?.subject === subjectOf(state) ? this.#latest.inspection : undefined;
    return { ...state, inspection: inspection?.result === 'present' ? undefined : inspection };
  }

  /** Starts an inspection if one is due, without waiting for it. */
  refresh(state: BackupState): void {
    const subject = subjectOf(state);
    const isDue = this.#latest?.subject !== subject || this.#context.clock.monotonicMs() >= this.#latest.dueAtMs;
    if (isDue && state.last !== undefined)
      this.#running ??= this.#inspect(state.last, subject).catch(this.#context.onFatal);
  }

  /** Like `inspected`, but waits for evidence if there is none, and treats the store as unavailable after `waitMs`. */
  async awaitInspected(state: BackupState, waitMs: number): Promise<InspectedState> {
    const known = this.inspected(state);
    if (state.last === undefined || known.inspection !== undefined) return known;
    const expiry = Promise.withResolvers<void>();
    const cancel = this.#context.timers.after(waitMs, expiry.resolve);
    // The first inspection may be that of an earlier backup.
    for (let attempt = 0; attempt < 2; attempt++) {
      this.refresh(state);
      await Promise.race([this.#running ?? Promise.resolve(), expiry.promise]);
    }
    cancel();
    const message = `cannot read backup ${state.last.name}: the backup store has not responded`;
    return { ...state, inspection: this.inspected(state).inspection ?? { result: 'unavailable', message } };
  }

  async #inspect(backup: BackupSummary, subject: string): Promise<void> {
    const { clock, codec } = this.#context;
    const startMs = clock.monotonicMs();
    const onListed = (count: number): void => void (this.#detectionMs = detectionMsFor(count));
    const inspection = await this.#openStore().then(
      async (objects) => inspectBackup({ objects, codec }, backup, onListed),
      (error: unknown) => failedInspection(backup, error),
    );
    const { result } = inspection;
    if (result !== 'unavailable') this.#presentUntilMs = result === 'present' ? startMs + this.#detectionMs : -Infinity;
    const dueAtMs = result === 'unavailable' ? clock.monotonicMs() + retryMs : startMs + this.#detectionMs / 2;
    this.#latest = { subject, inspection, dueAtMs };
    this.#running = undefined;
  }
}

function subjectOf({ last, verification }: BackupState): string {
  return JSON.stringify([last?.name, last?.startedAtMs, verification?.atMs]);
}
