// SPDX-License-Identifier: Apache-2.0
import { concatBytes } from '@shortlink/common/bytes.ts';
import { ChunkDiskFullError } from '../../src/ports/chunk-files.ts';
import type { BlockingChunkReader, ChunkFileWriter, ChunkFiles } from '../../src/ports/chunk-files.ts';

/**
 * Keeps a node's copies of chunks in memory, and simulates a full disk and bit rot. Complete copies survive a process
 * restart; incomplete copies do not.
 */
export class MemoryChunkFiles implements ChunkFiles {
  readonly files = new Map<string, Uint8Array>();
  /** The maximum total size of the copies. */
  maxBytes = Number.POSITIVE_INFINITY;
  readonly blocking: BlockingChunkReader = {
    read: (name, offset, length) => {
      const bytes = this.files.get(name);
      return bytes && rangeOf(bytes, offset, length);
    },
    closeFiles: () => {},
  };

  async list(): Promise<readonly string[]> {
    return [...this.files.keys()];
  }

  availableBytes(): number {
    return this.maxBytes - this.#used();
  }

  async create(name: string): Promise<ChunkFileWriter> {
    let bytes: Uint8Array = new Uint8Array(0);
    return {
      append: async (piece) => {
        bytes = concatBytes(bytes, piece);
        if (this.#used() + bytes.length > this.maxBytes) throw new ChunkDiskFullError('the in-memory disk is full');
      },
      read: async (offset, length) => rangeOf(bytes, offset, length),
      finish: async () => void this.files.set(name, bytes.slice()),
      abort: async () => {
        bytes = new Uint8Array(0);
      },
    };
  }

  async read(name: string, offset: number, length: number): Promise<Uint8Array | undefined> {
    return this.blocking.read(name, offset, length);
  }

  async remove(name: string): Promise<void> {
    this.files.delete(name);
  }

  /**
   * Simulates bit rot by changing one byte of a stored copy.
   * @returns false if the copy does not exist or `offset` is out of range.
   */
  corrupt(name: string, offset: number): boolean {
    const bytes = this.files.get(name);
    const byte = bytes?.[offset];
    if (bytes === undefined || byte === undefined) return false;
    bytes[offset] = byte ^ 0x40;
    return true;
  }

  #used(): number {
    return [...this.files.values()].reduce((sum, { length }) => sum + length, 0);
  }
}

function rangeOf(bytes: Uint8Array, offset: number, length: number): Uint8Array | undefined {
  const range = bytes.slice(offset, offset + length);
  return range.length === length ? range : undefined;
}
