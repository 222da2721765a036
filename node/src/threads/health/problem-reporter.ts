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

  /** With `awaited`, the first report is sent as soon as that promise resolves, and not before. */
  constructor(thread: ThreadName, engine: Pick<EngineApi, 'admin'>, awaited?: Promise<void>) {
    let last = { text: '', atMs: 0 };
    let isWaiting = awaited !== undefined;
    const report = (): void => {
      if (isWaiting || this.#isStopped) return;
      const problems = this.#probes.flatMap((probe) => probe());
      const next = { text: JSON.stringify(problems), atMs: performance.now() };
      if (next.text === last.text && next.atMs - last.atMs < repeatMs) return;
      last = next;
      engine.admin({ type: 'reportProblems', thread, problems }, () => {});
    };
    this.#timer = setInterval(report, pollMs);
    void awaited?.finally(() => {
      isWaiting = false;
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
