// SPDX-License-Identifier: Apache-2.0
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { clickPosition, readClickPosition, writeClickPosition } from './click-position.ts';

const revisions = fc.oneof(fc.nat(10), fc.constantFrom(2 ** 41 - 1, 2 ** 41), fc.maxSafeNat());

it('a position is exact at every revision, and survives encoding', () => {
  fc.assert(
    fc.property(revisions, fc.nat(4095), (revision, index) => {
      const position = clickPosition(revision, index);
      expect(BigInt(position)).toBe(BigInt(revision) * 4096n + BigInt(index));
      const reader = new ByteReader(writeClickPosition(new ByteWriter(), position).finish());
      expect(readClickPosition(reader)).toBe(position);
      expect(reader.remaining).toBe(0);
    }),
  );
});
