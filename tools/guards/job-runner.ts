// SPDX-License-Identifier: Apache-2.0
// A Vitest runner that replaces each scheduled file with the next job from `TestWorker`, so that all jobs share the
// modules that are already loaded.
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { TestRunner } from 'vitest';
import type { RunnerTask, RunnerTestFile } from 'vitest';
import type { Job, JobResult, TestRecord } from './job.ts';

const socket = connect(String(process.env['GUARDS_SOCKET']));
// If the tool was interrupted, stop Vitest too. It has a process group of its own.
socket.on('close', () => process.kill(0, 'SIGKILL'));
const jobs = createInterface({ input: socket })[Symbol.asyncIterator]();

let job: Job = { file: '' };
let position = -1;
let passed: TestRecord[] = [];
let failures: string[] = [];
const triggeredInSetup = new Set<string>();
let triggered = triggeredInSetup;

function isGuardEnabled(id: string): boolean {
  triggered.add(id);
  return id !== job.disabled;
}
Object.assign(globalThis, { isGuardEnabled });
for (const event of ['uncaughtException', 'unhandledRejection'])
  process.on(event, (error: unknown) => failures.push(`${event}: ${String(error)}`));

function recordErrors(task: RunnerTask): void {
  if (task.result?.state !== 'fail') return;
  for (const error of task.result.errors ?? []) failures.push(`${task.name}: ${error.message}`);
}

function recordSuiteErrors(task: RunnerTask): void {
  if (task.type !== 'suite') return;
  recordErrors(task);
  task.tasks.forEach(recordSuiteErrors);
}

export default class JobRunner extends TestRunner {
  async onBeforeCollect(): Promise<void> {
    job = JSON.parse(String((await jobs.next()).value)) as Job;
    this.config.testTimeout = job.testTimeoutMs ?? 30_000;
    position = -1;
    passed = [];
    failures = [];
    triggeredInSetup.clear();
  }

  override importFile(path: string, source: 'collect' | 'setup'): unknown {
    return super.importFile(source === 'setup' ? path : join(this.config.root, job.file), source);
  }

  override async onBeforeRunTask(test: RunnerTask): Promise<void> {
    position++;
    const isDecided = job.disabled !== undefined && failures.length > 0;
    if (isDecided || job.tests?.includes(position) === false) test.mode = 'skip';
    if (test.mode === 'run') triggered = new Set();
    await super.onBeforeRunTask(test);
  }

  override onAfterRunTask(test: RunnerTask): void {
    recordErrors(test);
    if (test.result?.state === 'pass')
      passed.push({ position, durationMs: test.result.duration ?? 0, triggered: [...triggered] });
    triggered = triggeredInSetup;
    super.onAfterRunTask(test);
  }

  override onAfterRunFiles(files: RunnerTestFile[]): void {
    super.onAfterRunFiles(files);
    files.forEach(recordSuiteErrors);
    const result: JobResult = { passed, failures, triggeredInSetup: [...triggeredInSetup] };
    socket.write(`${JSON.stringify(result)}\n`);
  }
}
