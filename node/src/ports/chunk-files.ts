// SPDX-License-Identifier: Apache-2.0

/** Writes a new copy, which becomes visible only after `finish`. */
export interface ChunkFileWriter {
  append(bytes: Uint8Array): Promise<void>;
  /**
   * Reads back appended bytes, to verify the copy before `finish`. Resolves with undefined on a failed or short read.
   */
  read(offset: number, length: number): Promise<Uint8Array | undefined>;
  /** Resolves once the copy has been fsynced. */
  finish(): Promise<void>;
  abort(): Promise<void>;
}

/** The disk is full, so this node cannot store the copy. Reads use other nodes instead. */
export class ChunkDiskFullError extends Error {
  override readonly name = 'ChunkDiskFullError';
}

/** Stores chunk copies on this node's disk. Partial copies left by a crash are removed at the next start. */
export interface ChunkFiles {
  /** Returns the object names of the complete copies. */
  list(): Promise<readonly string[]>;
  /** Returns the disk space available for new copies in bytes, or Infinity if it is unknown. */
  availableBytes(): number;
  /** @throws ChunkDiskFullError, which the writer's `append` and `finish` can also throw. */
  create(name: string): Promise<ChunkFileWriter>;
  /**
   * Resolves with exactly the requested range. Resolves with undefined if the copy does not exist or the range cannot
   * be read in full; the copy then counts as lost.
   */
  read(name: string, offset: number, length: number): Promise<Uint8Array | undefined>;
  /** Does nothing if the copy does not exist. */
  remove(name: string): Promise<void>;
}

/** Reads chunk copies on the calling thread, which is blocked meanwhile. */
export interface BlockingChunkReader {
  /** Like `ChunkFiles.read`. The next read may overwrite the bytes. */
  read(name: string, offset: number, length: number): Uint8Array | undefined;
  /** Until this is called, reads may not notice that a copy has been added, replaced or removed. */
  closeFiles(): void;
}
