// SPDX-License-Identifier: Apache-2.0
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import type { EngineApi } from '../../engine/contract/engine-api.ts';
import type { ThreadName } from '../../telemetry/metrics.ts';

/** Returns the current problems of a component. */
export type Probe = () => readonly HealthProblem[];

const pollMs = 1000;
/** An unchanged report is repeated at this interval, so that the engine can detect a stalled thread. */
const repeatMs = 10_000;

/** Polls the components of a thread for health problems, and reports them to the engine. */
export class ProblemReporter {
  readonly #probes: Probe[] = [];
  readonly #timer: NodeJS.Timeout;
  #isStopped = false;

  /** A report is also sent as soon as `historyCheck` resolves, because new links wait for it. */
  constructor(thread: ThreadName, engine: Pick<EngineApi, 'admin'>, historyCheck?: Promise<void>) {
    let last = { text: '', atMs: 0 };
    let hasCheckedHistory = false;
    const report = (): void => {
      if (this.#isStopped) return;
      const problems = this.#probes.flatMap((probe) => probe());
      const next = { text: JSON.stringify([problems, hasCheckedHistory]), atMs: performance.now() };
      if (next.text === last.text && next.atMs - last.atMs < repeatMs) return;
      last = next;
      engine.admin({ type: 'reportProblems', thread, problems, hasCheckedHistory }, () => {});
    };
    this.#timer = setInterval(report, pollMs);
    void historyCheck?.finally(() => {
      hasCheckedHistory = true;
      report();
    });
  }

  watch(probe: Probe): void {
    this.#probes.push(probe);
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
  }
}
