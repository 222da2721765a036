// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { SlowDiskGuard } from './slow-disk-guard.ts';

function newDisk() {
  const disk = { nowMs: 0, cpuWaitMs: 0, slowReads: 0 };
  const guard = new SlowDiskGuard(
    { monotonicMs: () => disk.nowMs, cpuWaitMs: () => disk.cpuWaitMs },
    () => disk.slowReads++,
  );
  /** Returns whether the read ran. */
  const read = (durationMs: number, preemptedMs = 0): boolean =>
    guard.run(() => {
      disk.nowMs += durationMs + preemptedMs;
      disk.cpuWaitMs += preemptedMs;
      return Uint8Array.of(1);
    }) !== undefined;
  /** Waits until a read runs again, and returns the length of the pause. */
  const pauseBefore = (durationMs: number): number => {
    let pauseMs = 0;
    for (; !read(durationMs); pauseMs++) disk.nowMs++;
    return pauseMs;
  };
  return { disk, read, pauseBefore };
}

it('keeps reading while reads take at most 5 ms', () => {
  const { disk, read } = newDisk();
  expect([5, 5, 0, 5].map((durationMs) => read(durationMs))).toEqual([true, true, true, true]);
  expect(disk.slowReads).toBe(0);
});

it('keeps every read synchronous on a busy CPU', () => {
  const { disk, read } = newDisk();
  const ran = Array.from({ length: 6000 }, (_, i) => read(0.02, i % 20 < 2 ? 80 : 0));
  expect(ran).not.toContain(false);
  expect(disk.slowReads).toBe(0);
});

it('notices a slow disk on a busy CPU', () => {
  const { disk, read, pauseBefore } = newDisk();
  read(0);
  // The thread is preempted between two reads, and again during the second.
  disk.nowMs += 500;
  disk.cpuWaitMs += 500;
  read(6, 80);
  expect(pauseBefore(0)).toBe(24);
});

it('pauses for longer after each slow read, up to 30 seconds', () => {
  const { disk, pauseBefore } = newDisk();
  expect(Array.from({ length: 9 }, () => pauseBefore(6))).toEqual([0, 24, 96, 384, 1536, 6144, 24_576, 30_000, 30_000]);
  expect(disk.slowReads).toBe(9);
});

it('is not reset by the occasional read from the page cache', () => {
  const { pauseBefore } = newDisk();
  expect([10, 0, 0, 10, 0].map(pauseBefore)).toEqual([0, 40, 0, 0, 160]);
});

it('forgets slow reads once the disk is fast again', () => {
  const { pauseBefore } = newDisk();
  for (const durationMs of [1000, 1000, 0]) pauseBefore(durationMs);
  for (let i = 0; i < 300; i++) expect(pauseBefore(0)).toBe(0);
  expect([6, 0].map(pauseBefore)).toEqual([0, 24]);
});
