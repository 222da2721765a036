// SPDX-License-Identifier: Apache-2.0
// Reads the rows that writes depend on without the large values of keys, which no write looks at.
import { namespaces } from '../rows/keys.ts';
import { withoutValue } from '../rows/kv-row.ts';
import type { StateReader } from './state-reader.ts';

/** Each may have a mebibyte, and is in memory as a whole while it is read. */
const pairsPerRead = 32;
/** Up to this length a row stays as it is, which saves a copy. */
const keptMaxBytes = 4096;

/** The lengths that rows had before their values were left out. */
const storedLengths = new WeakMap<Uint8Array, number>();

/** Does the same as `getMany`, but large rows of keys come with an empty value. */
export function readForWrites(reader: StateReader, keys: readonly Uint8Array[]): (Uint8Array | undefined)[] {
  const rows: (Uint8Array | undefined)[] = [];
  for (let from = 0; from < keys.length;) {
    const slice = keys.slice(from, endOfSlice(keys, from));
    const values = reader.getMany(slice);
    for (const [i, key] of slice.entries()) rows.push(shortened(key, values[i]));
    from += slice.length;
  }
  return rows;
}

/** Returns the length of a row in the store, with the value that `readForWrites` may have left out. */
export function storedLength(row: Uint8Array): number {
  return storedLengths.get(row) ?? row.length;
}

function endOfSlice(keys: readonly Uint8Array[], from: number): number {
  let pairs = 0;
  for (let end = from; end < keys.length; end++)
    if (keys[end]?.[0] === namespaces.kv && ++pairs > pairsPerRead) return end;
  return keys.length;
}

function shortened(key: Uint8Array, row: Uint8Array | undefined): Uint8Array | undefined {
  if (row === undefined || row.length <= keptMaxBytes || key[0] !== namespaces.kv) return row;
  const short = withoutValue(row);
  storedLengths.set(short, row.length);
  return short;
}
