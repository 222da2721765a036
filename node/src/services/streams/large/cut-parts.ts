// SPDX-License-Identifier: Apache-2.0
// Cuts a value that arrives in pieces into parts of one size, and tells small values from large ones.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';

/** Bytes in their order. The next piece is asked for when there is room for it. */
export type Pieces = AsyncIterable<Uint8Array>;

/** Yields parts of `partBytes`; the last one may be shorter. */
export async function* cutParts(pieces: Pieces, partBytes: number): AsyncGenerator<Uint8Array> {
  let part = new Uint8Array(partBytes);
  let length = 0;
  for await (const piece of pieces) {
    for (let from = 0; from < piece.length;) {
      const taken = piece.subarray(from, from + partBytes - length);
      part.set(taken, length);
      length += taken.length;
      from += taken.length;
      if (length < partBytes) continue;
      yield part;
      part = new Uint8Array(partBytes);
      length = 0;
    }
  }
  if (length > 0) yield part.subarray(0, length);
}

/** Returns a value that has at most `maxBytes`; a longer one stays in pieces, of which the first ones are in memory. */
export async function wholeOrPieces(pieces: Pieces, maxBytes: number): Promise<Uint8Array | Pieces> {
  const iterator = pieces[Symbol.asyncIterator]();
  // Copied, since the writer decides how many pieces there are, and each may hold on to a larger buffer.
  const first = new ByteWriter();
  while (first.length <= maxBytes) {
    const next = await iterator.next();
    if (next.done === true) return first.finish();
    first.raw(next.value);
  }
  return joined(first.finish(), iterator);
}

async function* joined(first: Uint8Array, rest: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield first;
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value;
  } finally {
    await rest.return?.();
  }
}
