// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { describeClockContract } from '../../src/ports/testing/system-contracts.ts';
import { SimClock, SimTimers } from './sim-clock.ts';
import { World } from './world.ts';

const second = 1_000_000;

describeClockContract('SimClock', () => new SimClock(new World({ seed: 1 }), 0));

it("each process's monotonic clock has its own origin, but runs at the rate of the machine's clock", async () => {
  const world = new World({ seed: 1 });
  await world.run(second);
  const machine = new SimClock(world, 0, 1.01);
  const [one, other] = [machine.countingFrom(0), machine.countingFrom(5_000)];
  await world.run(101 * second);
  expect(one.monotonicMs()).toBeCloseTo(101_000);
  expect(other.monotonicMs()).toBeCloseTo(106_000);
});

it('timers fire early on a machine whose clock runs too fast', async () => {
  const world = new World({ seed: 1 });
  const timers = new SimTimers(world, undefined, 1.25);
  let firedUs = 0;
  timers.after(1_000, () => (firedUs = world.nowUs));
  await world.run(2 * second);
  expect(firedUs).toBe(800_000);
});
