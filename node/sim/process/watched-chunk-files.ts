// SPDX-License-Identifier: Apache-2.0
import { concatBytes } from '@shortlink/common/bytes.ts';
import type { ChunkFileWriter, ChunkFiles } from '../../src/ports/chunk-files.ts';

/** Notifies the checkers whenever a simulated node completes a chunk copy. */
export class WatchedChunkFiles implements ChunkFiles {
  readonly #files: ChunkFiles;
  readonly #onComplete: (name: string, bytes: Uint8Array) => void;

  constructor(files: ChunkFiles, onComplete: (name: string, bytes: Uint8Array) => void) {
    this.#files = files;
    this.#onComplete = onComplete;
  }

  async list(): Promise<readonly string[]> {
    return this.#files.list();
  }

  availableBytes(): number {
    return this.#files.availableBytes();
  }

  async create(name: string): Promise<ChunkFileWriter> {
    const writer = await this.#files.create(name);
    const pieces: Uint8Array[] = [];
    return {
      append: async (piece) => {
        pieces.push(piece.slice());
        await writer.append(piece);
      },
      read: async (offset, length) => writer.read(offset, length),
      finish: async () => {
        await writer.finish();
        this.#onComplete(name, concatBytes(...pieces));
      },
      abort: async () => writer.abort(),
    };
  }

  async read(name: string, offset: number, length: number): Promise<Uint8Array | undefined> {
    return this.#files.read(name, offset, length);
  }

  async remove(name: string): Promise<void> {
    await this.#files.remove(name);
  }
}
