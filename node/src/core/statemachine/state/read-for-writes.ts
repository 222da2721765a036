// SPDX-License-Identifier: Apache-2.0
// Reads the rows that writes depend on. Large values of key-value pairs are discarded, because writes never need them.
import { namespaces } from '../rows/keys.ts';
import { withoutValue } from '../rows/kv-row.ts';
import type { StateReader } from './state-reader.ts';

/**
 * The maximum number of key-value rows per RocksDB read. It bounds memory use, because each value may be up to 1 MiB
 * and is fully loaded while it is read.
 */
const pairsPerRead = 32;
/** Rows up to this length are kept intact, which saves a copy. */
const keptMaxBytes = 4096;

/** The original lengths of the rows whose values were discarded. */
const storedLengths = new WeakMap<Uint8Array, number>();

/** Like `getMany`, but large key-value rows are returned with an empty value. */
export function readForWrites(reader: StateReader, keys: readonly Uint8Array[]): (Uint8Array | undefined)[] {
  const rows: (Uint8Array | undefined)[] = [];
  for (let from = 0; from < keys.length;) {
    const slice = keys.slice(from, endOfSlice(keys, from));
    const values = reader.getMany(slice);
    for (const key of slice) rows.push(shortened(key, values[rows.length - from]));
    from += slice.length;
  }
  return rows;
}

/** Returns a row's stored length, including any value that `readForWrites` discarded. */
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
