// SPDX-License-Identifier: Apache-2.0

/** A complete copy of a chunk on this node's disk. */
export interface ChunkFile {
  /** Name of the chunk's object. */
  readonly name: string;
  readonly sizeBytes: number;
}

/** Writes a new copy, which is not visible before `finish`. */
export interface ChunkFileWriter {
  append(bytes: Uint8Array): Promise<void>;
  /**
   * Reads back a range of what was appended, to check the copy before it is finished. Undefined when it cannot be read
   * completely.
   */
  read(offset: number, length: number): Promise<Uint8Array | undefined>;
  /** Resolves once the copy is on the disk (fsync). */
  finish(): Promise<void>;
  abort(): Promise<void>;
}

/** The disk is full: this node cannot keep the copy, and reads use other nodes. */
export class ChunkDiskFullError extends Error {
  override readonly name = 'ChunkDiskFullError';
}

/** Stores the copies of chunks on this node's disk. Copies that a crash interrupted are removed at the next start. */
export interface ChunkFiles {
  list(): Promise<readonly ChunkFile[]>;
  /** Returns how many bytes of new copies the disk has room for; Infinity where nobody can tell. */
  availableBytes(): number;
  /** @throws ChunkDiskFullError, also from `append` and `finish`. */
  create(name: string): Promise<ChunkFileWriter>;
  /**
   * Resolves with exactly the range; undefined when there is no such copy, or it cannot be read completely and counts as
   * lost.
   */
  read(name: string, offset: number, length: number): Promise<Uint8Array | undefined>;
  /** Does nothing when there is no such copy. */
  remove(name: string): Promise<void>;
}
