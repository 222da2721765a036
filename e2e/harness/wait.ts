// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';

/** Waits until `check` returns true. @throws after `timeoutMs`, which is generous: a limit and no measurement. */
export async function eventually(
  what: string,
  check: () => boolean | Promise<boolean>,
  timeoutMs = 30_000,
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    if (await check()) return;
    if (performance.now() > deadlineMs) throw new Error(`timed out after ${timeoutMs} ms waiting for ${what}`);
    await sleep(50);
  }
}

/**
 * Checks again and again for `durationMs` that something stays as it is. Tests that show that nothing happens use this
 * instead of a sleep. @throws as soon as `check` returns false.
 */
export async function staysTrueFor(
  durationMs: number,
  what: string,
  check: () => boolean | Promise<boolean>,
): Promise<void> {
  const endMs = performance.now() + durationMs;
  for (;;) {
    // The last check begins after the end.
    const restMs = endMs - performance.now();
    if (!(await check())) throw new Error(`it did not stay true for ${durationMs} ms that ${what}`);
    if (restMs <= 0) return;
    await sleep(Math.min(restMs, 250));
  }
}
