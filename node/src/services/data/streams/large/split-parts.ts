// SPDX-License-Identifier: Apache-2.0
// Splits an incoming value into fixed-size parts, and distinguishes small values from large ones.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';

/** A byte stream with backpressure: the consumer pulls each piece when it is ready. */
export type Pieces = AsyncIterable<Uint8Array>;

/** Yields parts of `partBytes`; the last one may be shorter. */
export async function* splitIntoParts(pieces: Pieces, partBytes: number): AsyncGenerator<Uint8Array> {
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

/** Buffers a value of up to `maxBytes`. A longer value is returned as a stream that starts with the buffered data. */
export async function wholeOrPieces(pieces: Pieces, maxBytes: number): Promise<Uint8Array | Pieces> {
  const iterator = pieces[Symbol.asyncIterator]();
  // Copy the pieces into one buffer instead of keeping references to them. The client controls the number of pieces,
  // and each piece may keep a larger buffer in memory.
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
