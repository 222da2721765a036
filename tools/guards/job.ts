// SPDX-License-Identifier: Apache-2.0

/** One run of a test file. */
export interface Job {
  readonly file: string;
  /** The positions of the tests to run, by default all. */
  readonly tests?: readonly number[];
  /** The ID of the guard to disable. The run then stops at its first failure. */
  readonly disabled?: string;
  /** A test that times out does not need a new process, unlike a job that does. */
  readonly testTimeoutMs?: number;
}

export interface TestRecord {
  readonly position: number;
  readonly durationMs: number;
  readonly triggered: readonly string[];
}

export interface JobResult {
  readonly passed: readonly TestRecord[];
  readonly failures: readonly string[];
  /** The guards that were triggered outside tests, for example in `beforeAll`. */
  readonly triggeredInSetup: readonly string[];
}

export type RunJob = (job: Job, timeoutMs: number) => Promise<JobResult>;
