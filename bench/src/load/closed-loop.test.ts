// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { runClosedLoop } from './closed-loop.ts';

const plan = { clients: 7, warmUpMs: 20, measureMs: 60 };

describe('the closed loop', () => {
  test('keeps exactly one request in flight per client', async () => {
    const inFlight = new Set<number>();
    let most = 0;
    await runClosedLoop(async (client) => {
      expect(inFlight.has(client)).toBe(false);
      inFlight.add(client);
      most = Math.max(most, inFlight.size);
      await sleep(1);
      inFlight.delete(client);
    }, plan);
    expect(most).toBe(plan.clients);
    expect(inFlight.size).toBe(0);
  });

  test('counts only responses within the measurement window', async () => {
    let responses = 0;
    const result = await runClosedLoop(async () => {
      await sleep(2);
      responses++;
    }, plan);
    expect(result.operations).toBeGreaterThan(0);
    expect(result.operations).toBeLessThan(responses);
    expect(result.latency.total).toBe(result.operations);
  });

  test('stops after the given number of responses', async () => {
    const limited = { clients: 1, warmUpMs: 0, measureMs: 3_600_000, maxOperations: 5 };
    expect(await runClosedLoop(async () => sleep(1), limited)).toMatchObject({ operations: 5 });
  });

  test('counts failures by message and continues', async () => {
    let calls = 0;
    const result = await runClosedLoop(
      async () => {
        await sleep(1);
        if (++calls % 2 === 0) throw new Error('rejected');
      },
      { ...plan, clients: 1 },
    );
    expect(result.failures.get('rejected')).toBeGreaterThan(0);
    expect([...result.failures.keys()]).toEqual(['rejected']);
    expect(calls).toBeGreaterThan(2);
  });
});
