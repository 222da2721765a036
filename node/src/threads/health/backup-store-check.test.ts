// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, test, vi } from 'vitest';
import { MemoryBucket } from '../../../sim/object-store/memory-bucket.ts';
import { SimObjectStore } from '../../../sim/object-store/sim-object-store.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import { BackupStoreCheck } from './backup-store-check.ts';

function start() {
  const store = new SimObjectStore({
    bucket: new MemoryBucket(),
    clock: systemClock,
    timers: systemTimers,
    minPartBytes: 1000,
  });
  const clock = new ManualClock();
  const openStore = vi.fn<() => Promise<SimObjectStore>>(async () => store);
  return { store, clock, openStore, check: new BackupStoreCheck({ openStore, clock, random: new SystemRandom() }) };
}

test('a store that accepts every create is unsafe and gets no backup, until it is fixed', async () => {
  const { store, check } = start();
  const put = vi.spyOn(store, 'put').mockResolvedValue('created');
  await expect(check.require()).rejects.toThrow(/backup\.url.*UNSAFE/);
  expect(check.problems).toMatchObject([{ reason: 'BackupStoreUnsafe' }]);
  put.mockRestore();
  await check.require();
  expect(check.problems).toEqual([]);
});

test('an unreachable store is unknown, and is checked again after a delay, but not after it has passed', async () => {
  const { check, clock, openStore } = start();
  openStore.mockRejectedValueOnce(new ObjectStoreError('unavailable', 'no route'));
  await check.refresh();
  await check.refresh();
  expect(check.problems).toEqual([{ reason: 'BackupsUnknown', message: 'cannot check the backup store: no route' }]);
  await clock.advance(10_000);
  await Promise.all([check.refresh(), check.require()]);
  await check.require();
  expect(check.problems).toEqual([]);
  expect(openStore).toHaveBeenCalledTimes(2);
});

test('a store that forbids deletions is unknown, but still gets backups', async () => {
  const { store, check } = start();
  vi.spyOn(store, 'delete').mockRejectedValue(new ObjectStoreError('denied', 'access denied'));
  await check.require();
  expect(check.problems).toMatchObject([{ reason: 'BackupsUnknown' }]);
});

test('a store that changes the case of names is unsafe, and gets no backup', async () => {
  const { store, check } = start();
  const put = store.put.bind(store);
  vi.spyOn(store, 'put').mockImplementation(async (name, ...rest) => put(name.replace('A-Z', 'a-z'), ...rest));
  await expect(check.require()).rejects.toThrow('UNSAFE');
  expect(check.problems).toMatchObject([{ reason: 'BackupStoreUnsafe' }]);
});
