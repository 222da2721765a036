// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { runOpenLoop } from './open-loop.ts';

const plan = { perSecond: 500, warmUpMs: 100, measureMs: 200 };

describe('the open loop', () => {
  test('sends every scheduled request once, and excludes warm-up requests from the result', async () => {
    const numbers: number[] = [];
    const result = await runOpenLoop(async (number) => void numbers.push(number), plan);
    expect(numbers).toEqual(Array.from({ length: 150 }, (_, i) => i));
    expect(result.operations).toBe(100);
    expect(result.latency.total).toBe(100);
  });

  test('does not wait for responses, and measures latency from the scheduled time', async () => {
    const allSent = Promise.withResolvers<void>();
    let inFlight = 0;
    const result = await runOpenLoop(async () => {
      if (++inFlight === 150) allSent.resolve();
      await allSent.promise;
    }, plan);
    // No request completes until the last request is sent. The last request is scheduled 198 ms after the first
    // measured request.
    expect(result.latency.percentileMs(100)).toBeGreaterThan(190);
    expect(result.latency.percentileMs(50)).toBeGreaterThan(90);
  });

  test('counts failures by message and continues', async () => {
    const result = await runOpenLoop(async (number) => {
      if (number % 2 === 0) throw new Error('rejected');
    }, plan);
    expect(result.operations).toBe(50);
    expect([...result.failures]).toEqual([['rejected', 75]]);
  });
});
