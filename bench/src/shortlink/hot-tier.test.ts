// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { unboundedParts } from './hot-tier.ts';

const sealBytes = 3_200_000;

test('tolerates an active generation that is empty at first, and then full', () => {
  const full = { hotKeys: 60_000, snapshotBytes: sealBytes };
  expect(unboundedParts({ hotKeys: 0, snapshotBytes: 0 }, full, sealBytes)).toEqual([]);
});

test('names each part that grows with the number of links', () => {
  const smaller = { hotKeys: 50_000, snapshotBytes: 1_000_000 };
  expect(unboundedParts(smaller, { ...smaller, hotKeys: 500_000 }, sealBytes)).toEqual(['hotKeys']);
  expect(unboundedParts(smaller, { ...smaller, snapshotBytes: 10_000_000 }, sealBytes)).toEqual(['snapshotBytes']);
});
