// SPDX-License-Identifier: Apache-2.0
import { pino } from 'pino';
import { expect, test, vi } from 'vitest';
import { MemoryBucket } from '../../../sim/object-store/memory-bucket.ts';
import { SimObjectStore } from '../../../sim/object-store/sim-object-store.ts';
import { SimRandom } from '../../../sim/world/sim-random.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import { objectStoreIsSafe } from './object-store-gate.ts';
import type { ObjectStoreGate } from './object-store-gate.ts';

function start() {
  const bucket = new MemoryBucket();
  const store = new SimObjectStore({ bucket, clock: systemClock, timers: systemTimers, minPartBytes: 1000 });
  const gate: ObjectStoreGate = {
    random: new SimRandom(1),
    logger: pino({ enabled: false }),
    sleep: () => expect.unreachable('the check was repeated'),
    onProblem: (why) => expect.unreachable(why),
    isStopped: () => false,
  };
  return { store, gate };
}

test('a node keeps running, but never writes to a store that accepts every create', async () => {
  const { store, gate } = start();
  vi.spyOn(store, 'put').mockResolvedValue('created');
  const onProblem = vi.fn<ObjectStoreGate['onProblem']>();
  expect(await objectStoreIsSafe(store, { ...gate, onProblem })).toBe(false);
  expect(onProblem).toHaveBeenCalledWith(expect.stringContaining('restart the node. UNSAFE'));
});

test('a node never writes to a store whose listings have no second page', async () => {
  const { store, gate } = start();
  const list = store.list.bind(store);
  vi.spyOn(store, 'list').mockImplementation(async (query, options) => {
    if (query.cursor !== undefined) throw new ObjectStoreError('unsupported', 'no second page');
    return list(query, options);
  });
  const onProblem = vi.fn<ObjectStoreGate['onProblem']>();
  expect(await objectStoreIsSafe(store, { ...gate, onProblem })).toBe(false);
  expect(onProblem).toHaveBeenCalledWith(expect.stringMatching(/UNSAFE.*paginated listings/));
});
