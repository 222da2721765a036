// SPDX-License-Identifier: Apache-2.0
// Runs the object store's safety check on the backup store. Only the violation of a guarantee prevents backups.
// The check is inconclusive if, for example, the credentials may not delete objects, and such backups are still usable.
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { BackupError } from '../../engine/recovery/backup/jobs/backup-ports.ts';
import type { StoreCheck } from '../../engine/recovery/backup/jobs/backup-ports.ts';
import type { Clock } from '../../ports/clock.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { ObjectStore } from '../../ports/object-store.ts';
import type { Random } from '../../ports/random.ts';
import { RepeatedCheck, verdictLine } from '../../services/admin/object-store-check/check-object-store.ts';

interface CheckTools {
  readonly openStore: () => Promise<ObjectStore>;
  readonly clock: Clock;
  readonly random: Random;
}

const timeoutMs = 15_000;
const retryMinMs = 10_000;
/** A versioned bucket keeps deleted test objects, so checks that write any become rare. */
const retryMaxMs = dayMs;

export class BackupStoreCheck implements StoreCheck {
  readonly #tools: CheckTools;
  readonly #repeated: RepeatedCheck;
  #unsafe: string | undefined;
  #unknown: string | undefined = 'the backup store has not been checked yet';
  #running: Promise<void> | undefined;
  #retryMs = retryMinMs;
  #dueAtMs = -Infinity;

  constructor(tools: CheckTools) {
    this.#tools = tools;
    this.#repeated = new RepeatedCheck(tools.random, { scope: 'short', timeoutMs });
  }

  get problems(): readonly HealthProblem[] {
    return [...problemIf('BackupStoreUnsafe', this.#unsafe), ...problemIf('BackupsUnknown', this.#unknown)];
  }

  async refresh(): Promise<void> {
    if (this.#running !== undefined || this.#tools.clock.monotonicMs() < this.#dueAtMs) return;
    await this.#checkUnlessPassed().catch((error: unknown) => {
      if (!(error instanceof ObjectStoreError)) throw error;
    });
  }

  async require(): Promise<void> {
    await this.#checkUnlessPassed();
    if (this.#unsafe !== undefined) throw new BackupError(this.#unsafe);
  }

  async #checkUnlessPassed(): Promise<void> {
    if (this.problems.length === 0) return;
    this.#running ??= this.#check().finally(() => {
      this.#running = undefined;
      this.#dueAtMs = this.#tools.clock.monotonicMs() + this.#retryMs;
    });
    await this.#running;
  }

  async #check(): Promise<void> {
    try {
      const report = await this.#repeated.run(await this.#tools.openStore());
      const text = `the check of the backup store (backup.url) returned ${verdictLine(report)}`;
      this.#unknown = report.verdict === 'unknown' ? text : undefined;
      if (report.verdict !== 'unknown') this.#unsafe = report.verdict === 'unsafe' ? text : undefined;
      this.#retryMs = Math.min(2 * this.#retryMs, retryMaxMs);
    } catch (error) {
      if (error instanceof ObjectStoreError) this.#unknown = `cannot check the backup store: ${error.message}`;
      throw error;
    }
  }
}
