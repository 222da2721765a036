// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { BucketScanner } from './bucket-scanner.ts';
import { encodeBucket } from './series-row.ts';

test("BucketScanner collects each name's amounts separately, even if two names have the same hash", () => {
  // The first three names have the same hash.
  const name = fc.constantFrom('Aa', 'BB', 'C#', 'A', 'Aaa', 'é', 'r:東.example');
  const bucket = fc.array(fc.tuple(name, fc.maxSafeInteger())).map((sums) => new Map(sums));
  fc.assert(
    fc.property(fc.array(bucket), (buckets) => {
      const scanner = new BucketScanner<number[]>(() => []);
      const expected = new Map<string, number[]>();
      for (const sums of buckets) {
        scanner.scan(encodeBucket(sums), (amounts, amount) => void amounts.push(amount));
        for (const [key, amount] of sums) expected.set(key, [...(expected.get(key) ?? []), amount]);
      }
      expect(scanner.entries).toEqual(expected);
    }),
  );
});
