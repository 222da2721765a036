// SPDX-License-Identifier: Apache-2.0
// A setup file for tests that start processes. A test that times out never disposes of its cluster, so the harness also
// kills its processes in `exit` listeners. Vitest stops its workers with SIGTERM, which would skip those listeners.
process.once('SIGTERM', (signal) => {
  process.emit('exit', 1);
  process.kill(process.pid, signal);
});
