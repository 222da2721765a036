// SPDX-License-Identifier: Apache-2.0
// Stores each creator's name once per chunk, so that links can refer to it by a numeric ID.
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { BytesMap } from '../../chunk/format/bytes-map.ts';
import { chunkLimits } from '../../chunk/format/chunk-limits.ts';

/** The ID used for creators that are not in the table. Their names are stored in the block. */
export const unlistedCreator = 0;

/** Assigns IDs to creators in order of appearance, starting at 1, until the table is full. */
export class CreatorTableBuilder {
  readonly #ids = new BytesMap<number>();
  readonly #names = new ByteWriter();

  get count(): number {
    return this.#ids.size;
  }

  idOf(creator: Uint8Array): number {
    const known = this.#ids.get(creator);
    if (known !== undefined) return known;
    const isFull =
      this.#ids.size >= chunkLimits.creatorsMax ||
      this.#names.length + creator.length + 2 > chunkLimits.creatorsMaxBytes;
    if (isFull || creator.length > chunkLimits.creatorMaxBytes) return unlistedCreator;
    const id = this.#ids.size + 1;
    this.#ids.set(creator, id);
    this.#names.bytes(creator);
    return id;
  }

  /** Returns the length-prefixed names in ID order. */
  names(): Uint8Array {
    return copyBytes(this.#names.view());
  }
}

export interface CreatorTableData {
  readonly names: Uint8Array;
  /** The offset of each name, which begins with its length. */
  readonly starts: Uint32Array;
}

/**
 * Finds the names of a stored table.
 * @throws DecodeError
 */
export function decodeCreatorTable(names: Uint8Array, count: number): CreatorTableData {
  const starts = new Uint32Array(count);
  const reader = new ByteReader(names);
  for (let i = 0; i < count; i++) {
    starts[i] = reader.offset;
    reader.bytes();
  }
  reader.end();
  return { names, starts };
}

/** The read-only creator table of a stored chunk. */
export class CreatorTable {
  readonly memoryBytes: number;
  readonly #names: Uint8Array;
  readonly #starts: Uint32Array;

  constructor({ names, starts }: CreatorTableData) {
    this.#names = names;
    this.#starts = starts;
    this.memoryBytes = names.length + starts.byteLength;
  }

  get count(): number {
    return this.#starts.length;
  }

  /** True if the table is full. The chunk may then contain links whose creators are not in the table. */
  get isFull(): boolean {
    const { creatorsMax, creatorsMaxBytes, creatorMaxBytes } = chunkLimits;
    return this.count >= creatorsMax || this.#names.length + creatorMaxBytes + 2 > creatorsMaxBytes;
  }

  /**
   * Returns the name of a creator.
   *
   * @throws DecodeError if the ID does not exist.
   */
  nameOf(id: number): Uint8Array {
    if (id < 1 || id > this.#starts.length) throw new DecodeError(`there is no creator ${id}`);
    return new ByteReader(this.#names, defined(this.#starts[id - 1], 'start of a creator')).bytes();
  }
}
