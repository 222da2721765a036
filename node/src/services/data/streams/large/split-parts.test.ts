// SPDX-License-Identifier: Apache-2.0
import { concatBytes } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { splitIntoParts, wholeOrPieces } from './split-parts.ts';
import type { Pieces } from './split-parts.ts';

const pieces = fc.array(fc.uint8Array({ maxLength: 20 }), { maxLength: 12 });

async function* arriving(all: readonly Uint8Array[]): Pieces {
  yield* all;
}

async function listOf(iterable: Pieces): Promise<Uint8Array[]> {
  const found: Uint8Array[] = [];
  for await (const one of iterable) found.push(one);
  return found;
}

it('splits the input into fixed-size parts and preserves its content', async () => {
  await fc.assert(
    fc.asyncProperty(pieces, fc.integer({ min: 1, max: 30 }), async (arrived, size) => {
      const parts = await listOf(splitIntoParts(arriving(arrived), size));
      expect(concatBytes(...parts)).toEqual(concatBytes(...arrived));
      expect(parts.slice(0, -1).every(({ length }) => length === size)).toBe(true);
      expect(parts.every(({ length }) => length > 0 && length <= size)).toBe(true);
    }),
  );
});

it('returns a value as one buffer if it fits within the limit, and as pieces otherwise', async () => {
  await fc.assert(
    fc.asyncProperty(pieces, fc.nat(60), async (arrived, maxBytes) => {
      const value = concatBytes(...arrived);
      const found = await wholeOrPieces(arriving(arrived), maxBytes);
      expect(found instanceof Uint8Array).toBe(value.length <= maxBytes);
      expect(found instanceof Uint8Array ? found : concatBytes(...(await listOf(found)))).toEqual(value);
    }),
  );
});

it('closes the source when the consumer stops early', async () => {
  let isReleased = false;
  async function* endless(): Pieces {
    try {
      for (;;) yield new Uint8Array(8);
    } finally {
      isReleased = true;
    }
  }
  const found = await wholeOrPieces(endless(), 10);
  for await (const piece of found as Pieces) if (piece.length > 0) break;
  expect(isReleased).toBe(true);
});

it('accepts any number of pieces, even empty ones, and keeps no references to them', async () => {
  async function* tiny(): Pieces {
    const piece = new Uint8Array(1);
    for (let i = 0; i < 200_000; i++) {
      yield piece.fill(i);
      yield piece.subarray(1);
    }
  }
  const found = (await wholeOrPieces(tiny(), 2 ** 20)) as Uint8Array;
  expect(found).toHaveLength(200_000);
  expect(found.every((byte, i) => byte === i % 256)).toBe(true);
});
