// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { limits } from '@shortlink/common/limits.ts';
import { expect, it } from 'vitest';
import { decodeChunkCopyRange, encodeChunkCopyRange } from './chunk-copy-range-codec.ts';

it('a chunk copy range round-trips, and is rejected if it exceeds the maximum response size', () => {
  const range = { name: 'c/chunks/1', offset: 7, length: limits.copyReadMaxBytes };
  expect(decodeChunkCopyRange(encodeChunkCopyRange(range))).toEqual(range);
  for (const length of [0, limits.copyReadMaxBytes + 1])
    expect(() => decodeChunkCopyRange(encodeChunkCopyRange({ ...range, length }))).toThrow(DecodeError);
  expect(() => decodeChunkCopyRange(encodeChunkCopyRange(range).subarray(0, 5))).toThrow(DecodeError);
  expect(() => decodeChunkCopyRange(Uint8Array.of(9))).toThrow(DecodeError);
});
