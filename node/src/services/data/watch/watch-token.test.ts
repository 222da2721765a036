// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sha256 } from '../../../adapters/system/sha256.ts';
import type { ShardPosition } from './shard-watch.ts';
import { decodeWatchToken, encodeWatchToken, tokenMaxBytes, watchedHash } from './watch-token.ts';

const codes = (...all: string[]) => ({ codes: all, keys: [], ranges: [] });
const hash = watchedHash(sha256, 'cluster', codes('a'));

const position: fc.Arbitrary<ShardPosition> = fc.record({
  index: fc.maxSafeNat(),
  listing: fc.option(
    fc.record({
      done: fc.nat(1000),
      after: fc.option(fc.uint8Array({ minLength: 1, maxLength: 20 }), { nil: undefined }),
    }),
    { nil: undefined },
  ),
});

describe('a resume token', () => {
  it('round-trips every position', () => {
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.integer({ min: 1, max: 2000 }), position), { maxLength: 50 }), (entries) => {
        const positions = new Map(entries);
        const decoded = decodeWatchToken(hash, encodeWatchToken(hash, positions));
        expect(new Map([...(decoded ?? [])].sort(([a], [b]) => a - b))).toEqual(
          new Map([...positions].sort(([a], [b]) => a - b)),
        );
      }),
    );
  });

  it('fits 1,024 shards in 4 KiB by rounding positions down slightly', () => {
    fc.assert(
      fc.property(fc.array(fc.maxSafeNat(), { minLength: 1024, maxLength: 1024 }), (indexes) => {
        const token = encodeWatchToken(
          hash,
          new Map(indexes.map((index, i) => [i + 1, { index, listing: undefined }])),
        );
        expect(token.length).toBeLessThanOrEqual(tokenMaxBytes);
        const decoded = decodeWatchToken(hash, token);
        for (const [i, index] of indexes.entries()) {
          const at = decoded?.get(i + 1)?.index ?? -1;
          expect(at).toBeLessThanOrEqual(index);
          expect(index - at).toBeLessThanOrEqual(index / 2 ** 15);
        }
      }),
      { numRuns: 5 },
    );
  });

  it('is rejected if it is damaged or belongs to another cluster or watch', () => {
    const token = encodeWatchToken(hash, new Map([[1, { index: 7, listing: undefined }]]));
    expect(decodeWatchToken(watchedHash(sha256, 'other', codes('a')), token)).toBeUndefined();
    expect(decodeWatchToken(watchedHash(sha256, 'cluster', codes('a', 'b')), token)).toBeUndefined();
    for (const damaged of ['', 'x', `${token}AA`, token.slice(0, -2), '!', 'A'.repeat(5000)])
      expect(decodeWatchToken(hash, damaged)).toBeUndefined();
    expect(decodeWatchToken(hash, token)).toEqual(new Map([[1, { index: 7, listing: undefined }]]));
  });

  it('is made invalid to force a reset if the listing position is too large to encode', () => {
    const listing = { done: 1, after: new Uint8Array(3100) };
    const token = encodeWatchToken(hash, new Map([[1, { index: 7, listing }]]));
    expect(decodeWatchToken(hash, token)).toBeUndefined();
  });

  it('is rejected if it names more than the maximum number of shards', () => {
    const runs = Array.from({ length: 600 }, () => [1, 0xff, 0x1f]).flat();
    const raw = Uint8Array.from([1, ...hash, 1, 0xd8, 0x04, ...runs]);
    const started = process.memoryUsage().heapUsed;
    expect(decodeWatchToken(hash, Buffer.from(raw).toString('base64url'))).toBeUndefined();
    expect(process.memoryUsage().heapUsed - started).toBeLessThan(5_000_000);
  });

  it('does not depend on the order of the watched items', () => {
    const range = { gte: utf8('a'), lt: undefined };
    const one = watchedHash(sha256, 'cluster', { codes: ['a', 'b'], keys: [utf8('k'), utf8('l')], ranges: [range] });
    const other = watchedHash(sha256, 'cluster', { codes: ['b', 'a'], keys: [utf8('l'), utf8('k')], ranges: [range] });
    expect(other).toEqual(one);
  });
});

it('rejects a token with impossible log indexes', () => {
  const many = new Map(Array.from({ length: 1024 }, (_, i) => [i + 1, { index: 2 ** 40, listing: undefined }]));
  const bytes = Buffer.from(encodeWatchToken(hash, many), 'base64url');
  expect(decodeWatchToken(hash, bytes.toString('base64url'))?.size).toBe(1024);
  expect(decodeWatchToken(hash, bytes.fill(0xff, bytes.length - 3).toString('base64url'))).toBeUndefined();
});
