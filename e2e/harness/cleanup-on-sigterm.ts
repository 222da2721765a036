// SPDX-License-Identifier: Apache-2.0
// A setup file for tests that start processes. A test that times out never disposes of them, so they are stopped when
// the worker exits. Vitest stops its workers with SIGTERM, which would otherwise skip the `exit` listeners.
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';

const children = new Set<ChildProcess>();
subscribe('child_process', (message) => {
  const { process: child } = message as { process: ChildProcess };
  children.add(child);
  child.once('exit', () => children.delete(child));
});

process.once('exit', () => {
  // A child that failed to start has no PID.
  for (const child of children) if (child.pid !== undefined) child.kill();
});

process.once('SIGTERM', (signal) => {
  process.emit('exit', 1);
  process.kill(process.pid, signal);
});
