// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { noDeletions, rangeDeletedSince, withDeletion } from './stream-deletions.ts';

it('rangeDeletedSince returns a range that covers every deletion after the first `count` deletions', () => {
  const numbers = fc.array(fc.nat(100_000), { minLength: 1, maxLength: 600, size: 'max' });
  fc.assert(
    fc.property(numbers, fc.nat(), (deleted, any) => {
      const count = any % deleted.length;
      const range = rangeDeletedSince(deleted.reduce(withDeletion, noDeletions), count);
      expect(range?.from).toBeLessThanOrEqual(Math.min(...deleted.slice(count)));
      expect(range?.end).toBeGreaterThan(Math.max(...deleted.slice(count)));
    }),
  );
});

it('for up to 4,000 consecutive deletions, 16 spans keep the reported range below 3 times the actual range', () => {
  let deletions = noDeletions;
  let [mostSpans, worstRatio] = [0, 0];
  for (let number = 1; number <= 100_000; number++) {
    deletions = withDeletion(deletions, number);
    mostSpans = Math.max(mostSpans, deletions.spans.length);
    for (const missed of [17, 100, 4000].filter((count) => count <= number)) {
      const { from = 0, end = Infinity } = rangeDeletedSince(deletions, number - missed) ?? {};
      worstRatio = Math.max(worstRatio, (end - from) / missed);
    }
  }
  expect(mostSpans).toBe(16);
  expect(worstRatio).toBeLessThan(3);
  expect(rangeDeletedSince(deletions, 0)).toBeUndefined();
});
