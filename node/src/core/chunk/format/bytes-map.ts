// SPDX-License-Identifier: Apache-2.0
import { copyBytes } from '@shortlink/common/bytes.ts';
import { murmur3 } from './key-hash.ts';

interface Entry<V> {
  readonly key: Uint8Array;
  value: V;
}

const seed = 0;

/** A map whose keys are byte arrays, which are compared by content. */
export class BytesMap<V> {
  readonly #entries = new Map<number, Entry<V>[]>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Looks up the key that consists of the first `length` bytes. */
  get(bytes: Uint8Array, length = bytes.length): V | undefined {
    return this.#find(murmur3(bytes, seed, length), bytes, length)?.value;
  }

  /** Sets the value of a key. If the key is not yet in the map, the map stores a copy of the key's bytes. */
  set(bytes: Uint8Array, value: V, length = bytes.length): void {
    const hash = murmur3(bytes, seed, length);
    const known = this.#find(hash, bytes, length);
    if (known !== undefined) {
      known.value = value;
      return;
    }
    const entry = { key: copyBytes(bytes.subarray(0, length)), value };
    const others = this.#entries.get(hash);
    if (others === undefined) this.#entries.set(hash, [entry]);
    else others.push(entry);
    this.#size++;
  }

  /** Returns the entries grouped by hash, in the order in which each hash was first inserted. */
  *entries(): Generator<readonly [Uint8Array, V]> {
    for (const entries of this.#entries.values()) {
      for (const { key, value } of entries) yield [key, value];
    }
  }

  #find(hash: number, bytes: Uint8Array, length: number): Entry<V> | undefined {
    const entries = this.#entries.get(hash);
    if (entries !== undefined) for (const entry of entries) if (startsWith(bytes, entry.key, length)) return entry;
    return undefined;
  }
}

function startsWith(bytes: Uint8Array, key: Uint8Array, length: number): boolean {
  if (key.length !== length) return false;
  for (let i = 0; i < length; i++) if (bytes[i] !== key[i]) return false;
  return true;
}
