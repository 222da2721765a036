// SPDX-License-Identifier: Apache-2.0
// Encodes requests about a shard and their answers, between threads and between nodes.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';

/**
 * The first byte of a read's payload. `hot`: linearizable, with the result `cold` where only the chunks can tell. Nodes that do not know
 * it wait for the chunks. `lease`: for links in a cluster with regions, see `readLeased`.
 */
export const readModes = { linearizable: 0, stale: 1, hot: 2, lease: 3 } as const;

/** Encodes a list of records, such as commands or results. */
export function encodeList<T>(items: readonly T[], encode: (item: T) => Uint8Array): Uint8Array {
  const writer = new ByteWriter().varint(items.length);
  for (const item of items) writer.bytes(encode(item));
  return writer.finish();
}

/** @throws DecodeError */
export function decodeList<T>(bytes: Uint8Array, decode: (bytes: Uint8Array) => T): T[] {
  const reader = new ByteReader(bytes);
  const count = reader.varint();
  const items: T[] = [];
  for (let i = 0; i < count; i++) items.push(decode(reader.bytes()));
  reader.end();
  return items;
}
