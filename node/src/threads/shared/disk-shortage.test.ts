// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { spaceForCopies, spaceForStreams, shortageOf } from './disk-shortage.ts';

const gib = 2 ** 30;
const automatic = { data: { minFreeBytes: 0 }, streams: { minFreeBytes: 0 } };

it.each([
  // On a small volume, the reserve is a fraction of the volume size.
  [10 * gib, 1.1 * gib, undefined],
  [10 * gib, 0.9 * gib, 'streams'],
  [10 * gib, 0.2 * gib, 'rows'],
  // On a large volume, the reserve is capped.
  [1000 * gib, 6 * gib, undefined],
  [1000 * gib, 4 * gib, 'streams'],
  [1000 * gib, 0.9 * gib, 'rows'],
])('for a volume of %i bytes with %i bytes free, shortageOf returns %s', (sizeBytes, freeBytes, shortage) => {
  expect(shortageOf({ sizeBytes, freeBytes }, automatic)).toBe(shortage);
});

it('chunk copies do not use the space reserved for links and keys', () => {
  const space = { sizeBytes: 10 * gib, freeBytes: gib };
  expect(spaceForCopies(space, { minFreeBytes: 0 })).toBeCloseTo(0.7 * gib);
  expect(spaceForCopies(space, { minFreeBytes: 10 })).toBe(gib - 10);
  expect(spaceForCopies(space, { minFreeBytes: 2 * gib })).toBe(0);
  expect(spaceForCopies(undefined, { minFreeBytes: 10 })).toBe(Number.POSITIVE_INFINITY);
});

it('explicit options override the automatic reserves', () => {
  const config = { data: { minFreeBytes: 10 }, streams: { minFreeBytes: 20 } };
  const shortages = [20, 19, 10, 9].map((freeBytes) => shortageOf({ sizeBytes: gib, freeBytes }, config));
  expect(shortages).toEqual([undefined, 'streams', 'streams', 'rows']);
});

it.each([0, 20 * gib])(
  'spaceForStreams returns the minimum free space that appends require (streams.minFreeBytes: %i)',
  (minFreeBytes) => {
    const config = { data: { minFreeBytes: 0 }, streams: { minFreeBytes } };
    const sizeBytes = 100 * gib;
    const freeBytes = spaceForStreams({ sizeBytes, freeBytes: 0 }, config.streams);
    expect(shortageOf({ sizeBytes, freeBytes }, config)).toBeUndefined();
    expect(shortageOf({ sizeBytes, freeBytes: freeBytes - 1 }, config)).toBe('streams');
  },
);
