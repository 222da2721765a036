// SPDX-License-Identifier: Apache-2.0
// Stores the hosts of a blocklist in two typed arrays. Unlike a set of strings, these add no objects to the heap, and
// are copied to another thread in one step.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';

export interface HostEntry {
  /** In the form of `hostNameOf`, and so in ASCII. */
  readonly host: string;
  readonly hasSubdomains: boolean;
}

export interface HostTable {
  /** For each entry: the length of its host, 1 if it covers subdomains and otherwise 0, and the host. */
  readonly records: Uint8Array;
  /** A hash table with linear probing, at most half full. A slot holds the offset of a record's host, or 0. */
  readonly slots: Uint32Array;
}

const headerBytes = 2;
const slotsPerEntry = 2;
const dot = 0x2e;
const firstHash = 0x811c9dc5;

/** FNV-1a. A host is hashed from its end, so that one pass yields the hashes of all its parent domains. */
function nextHash(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x01000193);
}

export class HostTableBuilder {
  readonly #records = new ByteWriter();
  #entries = 0;

  get entries(): number {
    return this.#entries;
  }

  /** The size of the finished table. */
  get bytes(): number {
    return this.#records.length + this.#entries * slotsPerEntry * Uint32Array.BYTES_PER_ELEMENT;
  }

  add({ host, hasSubdomains }: HostEntry): void {
    this.#records.uint8(host.length).uint8(Number(hasSubdomains));
    for (let i = 0; i < host.length; i++) this.#records.uint8(host.charCodeAt(i));
    this.#entries++;
  }

  finish(): HostTable {
    const records = this.#records.finishOwned();
    const table = { records, slots: new Uint32Array(this.#entries * slotsPerEntry) };
    for (let start = headerBytes; start < records.length; start += lengthAt(records, start) + headerBytes)
      insert(table, start);
    return table;
  }
}

function lengthAt(records: Uint8Array, start: number): number {
  return records[start - headerBytes] ?? 0;
}

/** Of two records with the same host, the table keeps the one that covers subdomains. */
function insert({ records, slots }: HostTable, start: number): void {
  const length = lengthAt(records, start);
  let hash = firstHash;
  for (let i = start + length - 1; i >= start; i--) hash = nextHash(hash, records[i] ?? 0);
  for (let slot = (hash >>> 1) % slots.length; ; slot = (slot + 1) % slots.length) {
    const other = slots[slot] ?? 0;
    let same = 0;
    if (other !== 0 && lengthAt(records, other) === length)
      while (same < length && records[other + same] === records[start + same]) same++;
    if (other !== 0 && same < length) continue;
    if (other === 0 || records[start - 1] === 1) slots[slot] = start;
    return;
  }
}

/** Returns the entry that covers a host. If there are several, it is the one with the shortest host. */
export function findEntry(table: HostTable, host: string): HostEntry | undefined {
  let hash = firstHash;
  for (let from = host.length - 1; from >= 0; from--) {
    hash = nextHash(hash, host.charCodeAt(from));
    if (from > 0 && host.charCodeAt(from - 1) !== dot) continue;
    const start = findRecord(table, hash, host, from);
    if (start === undefined) continue;
    const hasSubdomains = table.records[start - 1] === 1;
    if (hasSubdomains || from === 0) return { host: host.slice(from), hasSubdomains };
  }
  return undefined;
}

/** Returns the offset of the record whose host is `host.slice(from)`. */
function findRecord({ records, slots }: HostTable, hash: number, host: string, from: number): number | undefined {
  const length = host.length - from;
  for (let slot = (hash >>> 1) % slots.length; ; slot = (slot + 1) % slots.length) {
    const start = slots[slot] ?? 0;
    if (start === 0) return undefined;
    if (lengthAt(records, start) !== length) continue;
    let same = 0;
    while (same < length && records[start + same] === host.charCodeAt(from + same)) same++;
    if (same === length) return start;
  }
}
