// SPDX-License-Identifier: Apache-2.0
// Runs salvage requests in the background, one at a time, because they take longer than an API call may.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { SalvageProgress, SalvageRequest, SalvageResult } from '@shortlink/common/salvage/messages.ts';

export type RunSalvage = (request: SalvageRequest, onRows: (count: number) => void) => Promise<SalvageResult>;

interface Job {
  rowsWritten: number;
  outcome?: { readonly result: SalvageResult } | { readonly error: unknown };
}

const jobsMax = 16;

export class SalvageJobs {
  readonly #run: RunSalvage;
  readonly #jobsById = new Map<string, Job>();
  #last: Promise<void> = Promise.resolve();

  constructor(run: RunSalvage) {
    this.#run = run;
  }

  /** Starts a job for the request if there is none, and returns its progress. @throws the job's error, if it failed */
  progress(request: SalvageRequest): SalvageProgress {
    const { rowsWritten, outcome } = this.#jobsById.get(request.id) ?? this.#start(request);
    if (outcome !== undefined && 'error' in outcome) throw outcome.error;
    return { rowsWritten, result: outcome?.result };
  }

  #start(request: SalvageRequest): Job {
    if (request.id === '') throw new ServiceError('invalid', 'id is required', { field: 'id' });
    if (this.#jobsById.size >= jobsMax) {
      const finished = [...this.#jobsById].find(([, { outcome }]) => outcome !== undefined);
      if (finished === undefined) throw new ServiceError('overloaded', 'too many salvage requests are waiting');
      this.#jobsById.delete(finished[0]);
    }
    const job: Job = { rowsWritten: 0 };
    this.#jobsById.set(request.id, job);
    this.#last = this.#complete(job, request, this.#last);
    return job;
  }

  async #complete(job: Job, request: SalvageRequest, previous: Promise<void>): Promise<void> {
    await previous;
    try {
      job.outcome = { result: await this.#run(request, (count) => void (job.rowsWritten += count)) };
    } catch (error) {
      job.outcome = { error };
    }
  }
}
