// SPDX-License-Identifier: Apache-2.0

interface Entry<T> {
  readonly value: T;
  readonly bytes: number;
  readonly heapBytes: number;
}

/** A second limit, on the values' JavaScript heap usage. */
export interface HeapLimit<T> {
  readonly maxBytes: number;
  readonly sizeOf: (value: T) => number;
}

/**
 * An LRU cache with a size limit in bytes, for recently read parts of chunks. Concurrent loads of the same key share
 * one request.
 */
export class ByteCache<T> {
  readonly #entries = new Map<string, Entry<T>>();
  readonly #inFlight = new Map<string, Promise<T>>();
  readonly #maxBytes: number;
  readonly #sizeOf: (value: T) => number;
  readonly #heap: HeapLimit<T> | undefined;
  #bytes = 0;
  #heapBytes = 0;
  hits = 0;
  misses = 0;
  /** Called after a value has been added, and others have been evicted for it. */
  onAdd: (() => void) | undefined;
  /** Called for each value that leaves the cache. `isEviction` is true if its memory was needed for another value. */
  onDrop: ((value: T, isEviction: boolean) => void) | undefined;

  constructor(maxBytes: number, sizeOf: (value: T) => number, heap?: HeapLimit<T>) {
    this.#maxBytes = maxBytes;
    this.#heap = heap;
    this.#sizeOf = sizeOf;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns a cached value without marking it as used. */
  peek(key: string): T | undefined {
    return this.#entries.get(key)?.value;
  }

  async get(key: string, load: () => Promise<T>): Promise<T> {
    const entry = this.#entries.get(key);
    if (entry !== undefined) {
      this.hits++;
      this.#entries.delete(key);
      this.#entries.set(key, entry);
      return entry.value;
    }
    const flight = this.#inFlight.get(key);
    if (flight !== undefined) return flight;
    this.misses++;
    const loading = load();
    this.#inFlight.set(key, loading);
    try {
      const value = await loading;
      // Do not cache the value if its key was dropped during the load.
      if (this.#inFlight.get(key) === loading) this.#put(key, value);
      return value;
    } finally {
      if (this.#inFlight.get(key) === loading) this.#inFlight.delete(key);
    }
  }

  /** Drops all keys with this prefix, including those that are still loading. */
  dropPrefix(prefix: string): void {
    for (const [key, entry] of this.#entries) {
      if (key.startsWith(prefix)) this.#drop(key, entry, false);
    }
    for (const key of this.#inFlight.keys()) if (key.startsWith(prefix)) this.#inFlight.delete(key);
  }

  #put(key: string, value: T): void {
    const bytes = this.#sizeOf(value);
    const heapBytes = this.#heap?.sizeOf(value) ?? 0;
    const heapMaxBytes = this.#heap?.maxBytes ?? 0;
    if (bytes > this.#maxBytes || heapBytes > heapMaxBytes) return;
    this.#entries.set(key, { value, bytes, heapBytes });
    this.#bytes += bytes;
    this.#heapBytes += heapBytes;
    for (const [oldest, entry] of this.#entries) {
      if (this.#bytes <= this.#maxBytes && this.#heapBytes <= heapMaxBytes) break;
      this.#drop(oldest, entry, true);
    }
    this.onAdd?.();
  }

  #drop(key: string, { value, bytes, heapBytes }: Entry<T>, isEviction: boolean): void {
    this.#entries.delete(key);
    this.#bytes -= bytes;
    this.#heapBytes -= heapBytes;
    this.onDrop?.(value, isEviction);
  }
}
