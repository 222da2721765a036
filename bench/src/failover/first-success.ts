// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';

const everyMs = 20;
const timeoutMs = 30_000;

/**
 * Returns the time until an attempt succeeds. A new attempt starts every 20 ms without waiting for earlier ones, so a
 * hung attempt does not inflate the result.
 */
export async function firstSuccessMs(attempt: () => Promise<boolean>): Promise<number> {
  const startMs = performance.now();
  let doneMs: number | undefined;
  while (doneMs === undefined) {
    if (performance.now() - startMs > timeoutMs) throw new Error(`no request succeeded within ${timeoutMs} ms`);
    void attempt().then(
      (isDone) => {
        if (isDone) doneMs ??= performance.now();
      },
      () => {},
    );
    await sleep(everyMs);
  }
  return doneMs - startMs;
}
