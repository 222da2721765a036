// SPDX-License-Identifier: Apache-2.0
// Divides the keys of a new cluster into shards.
import { assert } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';

const alphabet = '0123456789abcdefghijklmnopqrstuvwxyz';
/**
 * The maximum number of initial shards. Each boundary between initial shards consists of two characters from the code
 * alphabet.
 */
export const initialShardsMax: number = alphabet.length * alphabet.length;
/**
 * The first byte of a stream's routing key, unless the stream is stored with a link (docs/spec/streams.md). This byte
 * is followed by ten hexadecimal digits.
 */
const streamsPrefix = 0x01;
const hexDigits = '0123456789abcdef';
/** The boundaries between stream shards use the first two digits of the routing key. */
export const streamShardsMax: number = hexDigits.length * hexDigits.length;
/** No cluster has more shards than the largest new one, because splits stop at `initialShardsMax`. */
export const clusterShardsMax: number = initialShardsMax + streamShardsMax;

/**
 * The number of shards in a new cluster. If the value is a number, generated codes are spread evenly over all shards,
 * and the first shard also stores the streams. If the value is an object, streams are stored in `streams` separate
 * shards.
 */
export type InitialShards = number | { readonly links: number; readonly streams: number };

export interface InitialRange {
  readonly id: ShardId;
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
}

/** Returns the ranges in key order. Link shards have IDs starting at 1. */
export function initialRanges(initial: InitialShards): readonly InitialRange[] {
  const { links, streams } = typeof initial === 'number' ? { links: initial, streams: 0 } : initial;
  // The first link shard starts where the stream key range ends.
  const firstOfLinks = streams === 0 ? emptyBytes : Uint8Array.of(streamsPrefix + 1);
  const starts = [
    ...splits(streams, hexDigits, streamsPrefix).map((start, i) => ({ id: links + i + 1, start })),
    ...splits(links, alphabet).map((start, i) => ({ id: i + 1, start: i === 0 ? firstOfLinks : start })),
  ];
  return starts.map(({ id, start }, i) => ({ id, start, end: starts[i + 1]?.start }));
}

/**
 * Returns the start keys of `count` ranges of equal width. The first range starts at the empty key, which sorts before
 * all other keys.
 */
function splits(count: number, digits: string, ...prefix: readonly number[]): Uint8Array[] {
  const points = digits.length * digits.length;
  assert(Number.isInteger(count) && count >= 0 && count <= points, `initial shards out of range: ${count}`);
  return Array.from({ length: count }, (_, i) => {
    if (i === 0) return emptyBytes;
    const point = Math.floor((i * points) / count);
    const first = digits.charCodeAt(Math.floor(point / digits.length));
    return Uint8Array.of(...prefix, first, digits.charCodeAt(point % digits.length));
  });
}
