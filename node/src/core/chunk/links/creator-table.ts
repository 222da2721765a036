// SPDX-License-Identifier: Apache-2.0
// Stores the name of each creator once in a chunk, so that links refer to it by a number.
import { defined } from '@shortlink/common/assert.ts';
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { BytesMap } from '../format/bytes-map.ts';
import { chunkLimits } from '../format/chunk-limits.ts';

/** The place of creators that are not in the table. The block contains their names. */
export const unlistedCreator = 0;

/** Numbers creators from 1 on in the order of their appearance, until the table is full. */
export class CreatorTableBuilder {
  readonly #places = new BytesMap<number>();
  readonly #names = new ByteWriter();

  get count(): number {
    return this.#places.size;
  }

  placeOf(creator: Uint8Array): number {
    const known = this.#places.get(creator);
    if (known !== undefined) return known;
    const isFull =
      this.#places.size >= chunkLimits.creatorsMax ||
      this.#names.length + creator.length + 2 > chunkLimits.creatorsMaxBytes;
    if (isFull || creator.length > chunkLimits.creatorMaxBytes) return unlistedCreator;
    const place = this.#places.size + 1;
    this.#places.set(creator, place);
    this.#names.bytes(creator);
    return place;
  }

  /** Returns the names in the order of their places, each with its length. */
  names(): Uint8Array {
    return copyBytes(this.#names.view());
  }
}

/** The finished table of a chunk that is read. */
export class CreatorTable {
  readonly memoryBytes: number;
  readonly #names: Uint8Array;
  /** The offset of each name, which begins with its length. */
  readonly #starts: Uint32Array;

  /**
   * Reads a table.
   * @throws DecodeError
   */
  constructor(names: Uint8Array, count: number) {
    this.#names = names;
    this.#starts = new Uint32Array(count);
    const reader = new ByteReader(names);
    for (let i = 0; i < count; i++) {
      this.#starts[i] = reader.offset;
      reader.bytes();
    }
    reader.end();
    this.memoryBytes = names.length + this.#starts.byteLength;
  }

  get count(): number {
    return this.#starts.length;
  }

  /** Whether the table may have had no room for some creators of the chunk. */
  get isFull(): boolean {
    const { creatorsMax, creatorsMaxBytes, creatorMaxBytes } = chunkLimits;
    return this.count >= creatorsMax || this.#names.length + creatorMaxBytes + 2 > creatorsMaxBytes;
  }

  /**
   * Returns the name of a creator with its length.
   * @throws DecodeError if the place does not exist.
   */
  nameOf(place: number): Uint8Array {
    if (place < 1 || place > this.#starts.length) throw new DecodeError(`there is no creator ${place}`);
    return new ByteReader(this.#names, defined(this.#starts[place - 1], 'start of a creator')).bytes();
  }
}
