// SPDX-License-Identifier: Apache-2.0
import type { HealthProblem, HealthReason } from '@shortlink/common/admin/health-states.ts';
import type { JobName } from '../../telemetry/health-metrics.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

const jobs: Readonly<Record<JobName, { readonly reason: HealthReason; readonly work: string }>> = {
  clickFolds: { reason: 'FoldsFailing', work: 'fold clicks' },
  clickFoldLag: { reason: 'FoldsFailing', work: 'find unfolded clicks' },
  clickRetention: { reason: 'RetentionFailing', work: 'apply clicks.keepDays' },
  linkRetention: { reason: 'RetentionFailing', work: 'apply links.keepExpiredDays' },
  linkErasure: { reason: 'RetentionFailing', work: 'erase the remaining data of discarded links' },
  coldExpiry: { reason: 'RetentionFailing', work: 'collect the expired links in chunks' },
  aliasScan: { reason: 'RetentionFailing', work: 'record the existing aliases' },
  keyMigration: { reason: 'RetentionFailing', work: 'convert the stored API keys' },
  streamRetention: { reason: 'RetentionFailing', work: 'delete expired streams and unused message parts' },
};

/** Counts the failed rounds of periodic jobs. One failure is normal during an election, and a second is a problem. */
export class JobProblems {
  readonly #metrics: MetricsSink;
  readonly #failures = new Map<JobName, { readonly cause: string; readonly isRepeated: boolean }>();

  constructor(metrics: MetricsSink) {
    this.#metrics = metrics;
  }

  readonly onRound = (job: JobName, cause: string | undefined): void => {
    if (cause === undefined) this.#failures.delete(job);
    else {
      this.#failures.set(job, { cause, isRepeated: this.#failures.has(job) });
      this.#metrics.add('shortlink_node_job_failures_total', 1, { task: job });
    }
  };

  get all(): readonly HealthProblem[] {
    return [...this.#failures]
      .filter(([, { isRepeated }]) => isRepeated)
      .map(([job, { cause }]) => ({ reason: jobs[job].reason, message: `cannot ${jobs[job].work}: ${cause}` }));
  }
}
