// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { commonPrefixLength } from '@shortlink/common/bytes.ts';

/** The location of a block, and the metadata that a reader needs before reading it. */
export interface BlockEntry {
  readonly offset: number;
  readonly storedBytes: number;
  /** The CRC-32 of the stored bytes. */
  readonly crc: number;
  readonly rowCount: number;
  /** Size of the keys and values. */
  readonly rawBytes: number;
  /** The latest expiry time of the block's rows. Undefined if any row in the block never expires. */
  readonly latestExpiryMs: number | undefined;
}

export interface NumberedBlock extends BlockEntry {
  readonly number: number;
}

/** The blocks from `firstBlock` up to, but not including, `endBlock`. */
export interface BlockRange {
  readonly firstBlock: number;
  readonly endBlock: number;
}

/** What the top level of the index knows about a page. The offset and the separator are those of its first block. */
interface PageHead extends BlockRange {
  readonly offset: number;
  readonly separator: Uint8Array;
}

const crcBytes = 4;
/** The objects of a cached page, besides its bytes. */
const pageHeapBytes = 500;

/**
 * Reads consecutive entries of a block index in their stored form. It does not validate them: `decodeBlockIndex` has
 * done so, and the page's checksum shows that these are the same bytes. A cursor remains at the entry that was used
 * last, so reading entries in order visits each of them once.
 */
export class IndexPage {
  readonly #bytes: Uint8Array;
  readonly #head: PageHead;
  /** The block at the cursor, its offset in the chunk, and the position of its entry. */
  #block: number;
  #offset: number;
  #position = 0;
  /** Whether the last call of `blockOf` found a separator that equals the key. */
  #isExact = false;

  constructor(bytes: Uint8Array, head: PageHead) {
    this.#bytes = bytes;
    this.#head = head;
    this.#block = head.firstBlock;
    this.#offset = head.offset;
  }

  get endBlock(): number {
    return this.#head.endBlock;
  }

  get heapBytes(): number {
    return pageHeapBytes;
  }

  get memoryBytes(): number {
    return pageHeapBytes + this.#bytes.length;
  }

  /** Returns the last block whose separator is at most `key`. The page's first separator must be at most `key`. */
  blockOf(key: Uint8Array): number {
    const bytes = this.#bytes;
    const { firstBlock, endBlock, separator } = this.#head;
    this.#seek(firstBlock);
    // The length of the prefix that the key shares with the previous separator.
    let matched = commonPrefixLength(separator, key);
    this.#isExact = matched === key.length;
    let position = 0;
    let offset = this.#offset;
    let block = firstBlock;
    for (let nextOffset = offset; block < endBlock; block++) {
      const start = this.#position;
      const shared = this.#varint();
      const length = this.#varint();
      // A separator that shares more than that with the previous one is also less than the key.
      if (shared <= matched) {
        const rest = this.#position - shared;
        const end = Math.min(shared + length, key.length);
        for (matched = shared; matched < end && bytes[rest + matched] === key[matched];) matched++;
        const isAbove = matched < end ? (bytes[rest + matched] ?? 0) > (key[matched] ?? 0) : end < shared + length;
        if (isAbove) break;
        this.#isExact = matched === key.length;
      }
      this.#position += length;
      position = start;
      offset = nextOffset;
      nextOffset += this.#skipFields();
    }
    this.#block = block - 1;
    this.#offset = offset;
    this.#position = position;
    return this.#block;
  }

  /** Returns the block after the last one whose separator is less than `key`. The condition of `blockOf` applies. */
  endBefore(key: Uint8Array): number {
    const block = this.blockOf(key);
    return this.#isExact ? block : block + 1;
  }

  entry(number: number): NumberedBlock {
    this.#seek(number);
    const start = this.#position;
    this.#skipSeparator();
    const storedBytes = this.#varint();
    let crc = 0;
    for (let i = 0; i < crcBytes; i++) crc = crc * 0x100 + this.#byte();
    const rowCount = this.#varint();
    const rawBytes = this.#varint();
    const latestExpiryMs = this.#byte() === 0 ? undefined : this.#varint();
    this.#position = start;
    return { number, offset: this.#offset, storedBytes, crc, rowCount, rawBytes, latestExpiryMs };
  }

  /** Returns a key that is at most the block's first key, and greater than every key in earlier blocks. */
  separator(number: number): Uint8Array {
    const parts: { readonly shared: number; readonly start: number; readonly length: number }[] = [];
    for (let block = this.#head.firstBlock; block <= number; block++) {
      this.#seek(block);
      const position = this.#position;
      const shared = this.#varint();
      const length = this.#varint();
      parts.push({ shared, start: this.#position, length });
      this.#position = position;
    }
    const last = parts.at(-1);
    assert(last !== undefined, 'the block is in the page');
    const separator = new Uint8Array(last.shared + last.length);
    // Each entry supplies the bytes that the later entries share with it.
    let end = separator.length;
    for (const { shared, start } of parts.toReversed())
      for (; end > shared; end--) separator[end - 1] = this.#bytes[start + end - 1 - shared] ?? 0;
    separator.set(this.#head.separator.subarray(0, end));
    return separator;
  }

  #seek(block: number): void {
    const { firstBlock, endBlock, offset } = this.#head;
    assert(block >= firstBlock && block < endBlock, 'the block is in the page');
    if (block < this.#block) {
      this.#block = firstBlock;
      this.#offset = offset;
      this.#position = 0;
    }
    for (; this.#block < block; this.#block++) {
      this.#skipSeparator();
      this.#offset += this.#skipFields();
    }
  }

  #skipSeparator(): void {
    this.#varint();
    const length = this.#varint();
    this.#position += length;
  }

  /** Skips the fields that follow a separator, and returns the block's stored size. */
  #skipFields(): number {
    const storedBytes = this.#varint();
    const bytes = this.#bytes;
    let position = this.#position + crcBytes;
    while ((bytes[position++] ?? 0) >= 0x80);
    while ((bytes[position++] ?? 0) >= 0x80);
    if (bytes[position++] !== 0) while ((bytes[position++] ?? 0) >= 0x80);
    this.#position = position;
    return storedBytes;
  }

  /** `ByteReader` checks every byte, which would take most of a lookup's time. */
  #varint(): number {
    let byte = this.#byte();
    let value = byte & 0x7f;
    for (let scale = 0x80; byte >= 0x80; scale *= 0x80) {
      byte = this.#byte();
      value += (byte & 0x7f) * scale;
    }
    return value;
  }

  #byte(): number {
    return this.#bytes[this.#position++] ?? 0;
  }
}
