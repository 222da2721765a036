// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Polls until `check` returns true.
 * @throws if `timeoutMs` elapses first. The timeout is deliberately generous and is not a performance assertion.
 */
export async function eventually(
  what: string,
  check: () => boolean | Promise<boolean>,
  timeoutMs = 30_000,
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const startMs = performance.now();
    if (await check()) return;
    if (performance.now() > deadlineMs) throw new Error(`timed out after ${timeoutMs} ms waiting for ${what}`);
    // Pause longer after a slow check, so that polling leaves CPU time for the nodes.
    await sleep(Math.min(Math.max(50, 2 * (performance.now() - startMs)), 250));
  }
}

/**
 * Polls `check` for `durationMs`. Use this instead of a sleep to show that nothing happens.
 * @throws as soon as `check` returns false
 */
export async function staysTrueFor(
  durationMs: number,
  what: string,
  check: () => boolean | Promise<boolean>,
): Promise<void> {
  const endMs = performance.now() + durationMs;
  for (;;) {
    // Compute the remaining time before the check, so that the last check starts after the duration has elapsed.
    const restMs = endMs - performance.now();
    if (!(await check())) throw new Error(`the condition "${what}" became false within ${durationMs} ms`);
    if (restMs <= 0) return;
    await sleep(Math.min(restMs, 250));
  }
}
