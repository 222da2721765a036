// SPDX-License-Identifier: Apache-2.0
import { closeSync, openSync, readSync } from 'node:fs';
import type { BlockingChunkReader } from '../../ports/chunk-files.ts';
import { openFilesMax, pathOf } from './disk-chunk-files.ts';

/** Reads the chunk copies in a directory synchronously. */
export class BlockingDiskReader implements BlockingChunkReader {
  readonly #directory: string;
  /** The descriptor of each file, in the order of opening. Undefined for a file that could not be opened. */
  readonly #files = new Map<string, number | undefined>();
  /** Reused, because new memory is never in the CPU's cache. */
  #buffer = new ArrayBuffer(0);

  constructor(directory: string) {
    this.#directory = directory;
  }

  read(name: string, offset: number, length: number): Uint8Array | undefined {
    try {
      const file = this.#files.has(name) ? this.#files.get(name) : this.#open(name);
      if (file === undefined) return undefined;
      if (length > this.#buffer.byteLength) this.#buffer = new ArrayBuffer(length);
      const bytes = new Uint8Array(this.#buffer, 0, length);
      return readSync(file, bytes, 0, length, offset) === length ? bytes : undefined;
    } catch {
      // This node has no copy, or the disk has failed.
      return undefined;
    }
  }

  closeFiles(): void {
    for (const name of this.#files.keys()) this.#close(name);
  }

  #open(name: string): number {
    const [oldest] = this.#files.keys();
    if (this.#files.size >= openFilesMax && oldest !== undefined) this.#close(oldest);
    this.#files.set(name, undefined);
    const file = openSync(pathOf(this.#directory, name), 'r');
    this.#files.set(name, file);
    return file;
  }

  #close(name: string): void {
    const file = this.#files.get(name);
    this.#files.delete(name);
    try {
      if (file !== undefined) closeSync(file);
    } catch {
      // The descriptor is released even if closing reports an error, and nothing was written through it.
    }
  }
}
