// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { TokenBucket } from './token-bucket.ts';

test('a bucket allows an initial burst, and then issues tokens at its configured rate', () => {
  const bucket = new TokenBucket({ perSecond: 10, burst: 2 });
  expect([bucket.reserve(0), bucket.reserve(0), bucket.reserve(0), bucket.reserve(0)]).toEqual([0, 0, 100, 200]);
  expect(bucket.reserve(1000)).toBe(0);
});

test('an idle bucket accumulates no more tokens than its burst size', () => {
  const bucket = new TokenBucket({ perSecond: 10, burst: 2 });
  bucket.reserve(0);
  expect([bucket.tryTake(60_000), bucket.tryTake(60_000), bucket.tryTake(60_000)]).toEqual([true, true, false]);
});

test('a refunded token is available to the next caller', () => {
  const bucket = new TokenBucket({ perSecond: 1, burst: 1 });
  bucket.reserve(0);
  expect(bucket.reserve(0)).toBe(1000);
  bucket.refund();
  expect(bucket.reserve(0)).toBe(1000);
});

test('a clock that goes backwards adds no tokens', () => {
  const bucket = new TokenBucket({ perSecond: 10, burst: 1 });
  bucket.reserve(1000);
  expect(bucket.tryTake(500)).toBe(false);
});
