// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withRetries } from './retries.ts';

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(console, 'warn').mockReturnValue();
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

async function download(failures: number): Promise<{ readonly attempts: number; readonly error: unknown }> {
  let attempts = 0;
  const outcome = withRetries('the download', async () => {
    attempts += 1;
    await (attempts <= failures ? Promise.reject(new Error(`timeout ${attempts}`)) : Promise.resolve());
  }).catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  return { error: await outcome, attempts };
}

test.for([0, 1, 2])('a download succeeds after %i failures, each of which is reported', async (failures) => {
  expect(await download(failures)).toEqual({ attempts: failures + 1, error: undefined });
  expect(console.warn).toHaveBeenCalledTimes(failures);
});

test('a download that keeps failing ends with the error of its third attempt', async () => {
  expect(await download(Infinity)).toEqual({ attempts: 3, error: new Error('timeout 3') });
});
