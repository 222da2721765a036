// SPDX-License-Identifier: Apache-2.0
// Encodes shard requests and responses for transfer between threads and between nodes.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';

/**
 * The read mode, which is the first byte of a read payload.
 * - `hot` is linearizable, but returns the result `cold` instead of reading chunks.
 * - `lease` reads links under a read lease; see `readLeased`.
 * - `gateway` reads no rows. It requests or returns a gateway lease; see `serveGateway`.
 */
export const readModes = { linearizable: 0, stale: 1, hot: 2, lease: 3, gateway: 4 } as const;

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
