// SPDX-License-Identifier: Apache-2.0
// Repeats `PROGRAM ring status --output json` until the reported chunk counts are consistent, and then prints the
// output. This script is needed because the scenario of release 0.1 runs the command only once. After a timeout or a
// failure, the script prints the last output, so that the scenario can check it.
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasTwoCopies } from '../../e2e/harness/ring.ts';
import type { RingView } from '../../e2e/harness/ring.ts';

/** The scenario waits for this many chunks before it runs the command. */
const chunks = 2;
const deadlineMs = performance.now() + 60_000;

const [program, ...args] = process.argv.slice(2);
if (program === undefined) throw new Error('usage: settled-ring.ts PROGRAM ring status --output json');
for (;;) {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0 || hasTwoCopies(JSON.parse(stdout) as RingView, chunks) || performance.now() > deadlineMs) {
    process.stdout.write(stdout);
    process.stderr.write(stderr);
    process.exitCode = status ?? 1;
    break;
  }
  await sleep(200);
}
