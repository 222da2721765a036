// SPDX-License-Identifier: Apache-2.0
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { compareBytes, concatBytes, copyBytes, newBytes } from '@shortlink/common/bytes.ts';
import { blockEncodings } from '../../chunk/format/block.ts';
import type { Block } from '../../chunk/format/block.ts';
import type { ChunkCodec } from '../../chunk/format/chunk-codec.ts';
import { chunkLimits } from '../../chunk/format/chunk-limits.ts';
import type { ChunkRow } from '../../chunk/format/chunk-row.ts';
import { decompressedBytes, readFrame } from '../../chunk/format/frame.ts';
import { unzigzag } from '../../chunk/format/number-column.ts';
import { codeCount, codeMaxDigits, codeNumber, writeCode } from './code-numbers.ts';
import { unlistedCreator } from './creator-table.ts';
import { codeOffset, linkFlagBits, linkKinds } from './link-block-layout.ts';
import { LinkColumns } from './link-columns.ts';
import type { ReadableLinkModel } from './link-model.ts';
import { LinkTexts } from './link-texts.ts';
import { joinLinkValue } from './link-value.ts';
import { RunMarks } from './run-marks.ts';

/** The chunk-level data needed to decode a link block. */
export interface LinkBlockContext {
  readonly codec: ChunkCodec;
  readonly model: ReadableLinkModel;
  /** The first byte of all keys. */
  readonly namespace: number;
}

/** A lazily decoded block of links. The input is the output of `encodeLinkBlock`. */
export class LinkBlock implements Block {
  readonly rowCount: number;
  readonly memoryBytes: number;
  readonly heapBytes: number;
  readonly #context: LinkBlockContext;
  readonly #codeLength: number;
  readonly #firstCode: number;
  readonly #columns: LinkColumns;
  readonly #urlBytes: number;
  readonly #frame: Uint8Array;
  readonly #storedMarks: Uint8Array | undefined;
  #lazyMarks: RunMarks | undefined;
  #lazyTexts: LinkTexts | undefined;
  #lazyCodes: Float64Array | undefined;

  constructor(bytes: Uint8Array, rowCount: number, context: LinkBlockContext) {
    // The first byte is the block's encoding.
    const reader = new ByteReader(bytes, 1);
    this.rowCount = rowCount;
    this.#context = context;
    this.#storedMarks = bytes[0] === blockEncodings.markedLinks ? reader.bytes() : undefined;
    this.#codeLength = reader.uint8();
    if (this.#codeLength > codeMaxDigits) throw new DecodeError(`invalid code length ${this.#codeLength}`);
    this.#firstCode = reader.varint();
    this.#columns = new LinkColumns(bytes, reader, rowCount);
    this.#urlBytes = reader.varint();
    this.#frame = reader.raw(reader.remaining);
    // This estimate is based on measurements. It covers the columns and the strings stored outside them, such as custom
    // codes.
    this.heapBytes = 6000 + 200 * this.#rowsWithTexts();
    // Lookups add the decompressed text, and about five decoded numbers per row, to the stored bytes.
    this.memoryBytes = this.heapBytes + reader.offset + decompressedBytes(this.#frame) + rowCount * 5 * 8;
  }

  get(key: Uint8Array, copy: (bytes: Uint8Array) => Uint8Array = copyBytes): Uint8Array | undefined {
    const row = this.#columns.hasKind(linkKinds.namedKey) ? this.#findKey(key) : this.#findCode(key);
    return row === undefined ? undefined : this.#valueOf(row, copy);
  }

  /** Returns how many rows may have a string besides their URL in the text section. */
  #rowsWithTexts(): number {
    if (this.#context.model.creators.isFull) return this.rowCount;
    const bits = linkKinds.namedKey | linkKinds.opaqueValue;
    return this.#columns.hasKind(bits) ? this.#columns.countRows((kind) => (kind & bits) !== 0) : 0;
  }

  rows(): ChunkRow[] {
    const rows: ChunkRow[] = [];
    this.#texts().findAllUrls();
    // The rows share slabs, because a buffer for each value would take longer than decoding it.
    for (const row of this.#columns.kinds.keys())
      rows.push({ key: this.#keyOf(row), value: this.#valueOf(row, concatBytes) });
    return rows;
  }

  /** Finds a key among the numeric codes. Used only if all keys in the block are generated codes. */
  #findCode(key: Uint8Array): number | undefined {
    const code = codeNumber(key, codeOffset, this.#codeLength);
    if (code === undefined || key[0] !== this.#context.namespace) return undefined;
    return this.#columns.indexOfCode(code - this.#firstCode);
  }

  #findKey(key: Uint8Array): number | undefined {
    let low = 0;
    let high = this.rowCount;
    while (low < high) {
      const row = (low + high) >>> 1;
      const order = compareBytes(this.#keyOf(row), key);
      if (order === 0) return row;
      if (order < 0) low = row + 1;
      else high = row;
    }
    return undefined;
  }

  #keyOf(row: number): Uint8Array {
    const isNamed = (this.#columns.kindOf(row) & linkKinds.namedKey) !== 0;
    const named = isNamed ? this.#texts().otherOf(row, 'key') : undefined;
    const key = newBytes(codeOffset + (named?.length ?? this.#codeLength));
    key[0] = this.#context.namespace;
    if (named === undefined) {
      const code = this.#codes()[this.#columns.valueIndexOf('code', row)] ?? 0;
      writeCode(key, key.length, this.#codeLength, code);
    } else {
      key.set(named, codeOffset);
    }
    return key;
  }

  #valueOf(row: number, copy: (bytes: Uint8Array) => Uint8Array): Uint8Array {
    const columns = this.#columns;
    const { timeline } = this.#context.model;
    const kind = columns.kindOf(row);
    const flags = kind & linkFlagBits;
    if ((kind & linkKinds.opaqueValue) !== 0) return this.#texts().otherOf(row, 'value');
    if ((kind & linkKinds.dead) !== 0) {
      const revision = columns.valueOf('deadRevision', row);
      const timeMs = timeOf(timeline.timeOf(revision), columns.valueOf('deadAt', row));
      return joinLinkValue({ kind: 'dead', flags, revision, timeMs }, copy);
    }
    const isChanged = (kind & linkKinds.changed) !== 0;
    const createRevision = columns.valueOf('createRevision', row);
    const createdAtMs = timeOf(timeline.timeOf(createRevision), columns.valueOf('createdAt', row));
    const revision = isChanged ? createRevision + columns.valueOf('changeRevision', row) : createRevision;
    const updatedAtMs = isChanged ? timeOf(timeline.timeOf(revision), columns.valueOf('changedAt', row)) : createdAtMs;
    const expiresAtMs =
      (kind & linkKinds.hasExpiry) === 0 ? undefined : timeOf(createdAtMs, columns.valueOf('expiresAt', row));
    if (revision > Number.MAX_SAFE_INTEGER || updatedAtMs < createdAtMs)
      throw new DecodeError('a link has an invalid revision or update time');
    const liveIndex = columns.valueIndexOf('createRevision', row);
    const url = this.#texts().urlOf(liveIndex);
    const creator = this.#creatorOf(row);
    return joinLinkValue(
      {
        kind: 'live',
        flags,
        runMark: this.#runMarkOf(liveIndex),
        createRevision,
        revision,
        createdAtMs,
        updatedAtMs,
        expiresAtMs,
        creator,
        url,
        attributes: (kind & linkKinds.hasAttributes) === 0 ? undefined : this.#texts().attributesOf(row),
      },
      copy,
    );
  }

  #runMarkOf(liveIndex: number): Uint8Array | undefined {
    if (this.#storedMarks === undefined) return undefined;
    this.#lazyMarks ??= new RunMarks(this.#storedMarks, this.#columns.countOf('createRevision'));
    return this.#lazyMarks.at(liveIndex);
  }

  #creatorOf(row: number): Uint8Array {
    const creatorId = this.#columns.valueOf('creator', row);
    if (creatorId === unlistedCreator) return this.#texts().otherOf(row, 'creator');
    return this.#context.model.creators.nameOf(creatorId);
  }

  /** Returns the generated codes as numbers. */
  #codes(): Float64Array {
    if (this.#lazyCodes !== undefined) return this.#lazyCodes;
    const codes = new Float64Array(this.#columns.values('code'));
    const end = codeCount(this.#codeLength);
    let last = this.#firstCode;
    for (let i = 0; i < codes.length; i++) {
      last += (codes[i] ?? 0) + (i === 0 ? 0 : 1);
      if (last >= end) throw new DecodeError(`a code has more than ${this.#codeLength} digits`);
      codes[i] = last;
    }
    this.#lazyCodes = codes;
    return codes;
  }

  #texts(): LinkTexts {
    const { codec, model } = this.#context;
    this.#lazyTexts ??= new LinkTexts(
      this.#readText(codec, model.dictionary),
      this.#urlBytes,
      this.#columns,
      model.prefixes,
    );
    return this.#lazyTexts;
  }

  #readText(codec: ChunkCodec, dictionary: Uint8Array | undefined): Uint8Array {
    const reader = new ByteReader(this.#frame);
    const text = readFrame(reader, { codec, maxBytes: chunkLimits.blockMaxRawBytes, dictionary });
    reader.end();
    return text;
  }
}

/**
 * Adds a stored offset to an estimated time.
 *
 * @throws DecodeError if the result is not a valid time.
 */
function timeOf(estimateMs: number, difference: number): number {
  const timeMs = estimateMs + unzigzag(difference);
  if (timeMs < 0 || timeMs > Number.MAX_SAFE_INTEGER) throw new DecodeError(`timestamp ${timeMs} ms is out of range`);
  return timeMs;
}
