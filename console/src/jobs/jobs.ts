// SPDX-License-Identifier: Apache-2.0
// Work that continues while the user visits other screens, such as an import. Closing the tab would stop it, so the
// browser asks first.
import { session } from '../state/session.ts';
import { Store } from '../state/store.ts';

export interface Job {
  readonly text: string;
  /** One line for each link that had a problem. */
  readonly details?: readonly string[];
  /** From 0 to 1 while the job runs. A finished job stays until it is dismissed. */
  readonly progress?: number | undefined;
  readonly isError?: boolean;
  /** Set while the job changes links that a list may have selected. */
  readonly changesLinks?: boolean;
  readonly actions: readonly (readonly [label: string, run: () => unknown])[];
  /** The screen that shows this job itself. */
  readonly path?: string;
}

export const jobs = new Store<ReadonlyMap<symbol, Job>>(new Map());

/** Adds or replaces a job, or removes it if `job` is undefined. */
export function setJob(id: symbol, job: Job | undefined): void {
  const next = new Map(jobs.value);
  if (job === undefined) next.delete(id);
  else next.set(id, job);
  jobs.set(next);
}

export function isJobRunning(): boolean {
  return [...jobs.value.values()].some(({ progress }) => progress !== undefined);
}

addEventListener('beforeunload', (event) => {
  if (isJobRunning() && session.value.status === 'signedIn') event.preventDefault();
});
