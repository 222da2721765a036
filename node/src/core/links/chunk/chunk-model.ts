// SPDX-License-Identifier: Apache-2.0
// Encodes the dictionaries and tables (URL prefixes, creators, times) that a chunk stores once for all its blocks.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import type { ChunkCodec } from '../../chunk/format/chunk-codec.ts';
import { chunkLimits } from '../../chunk/format/chunk-limits.ts';
import { copyBuffer } from '../../chunk/format/copy-buffer.ts';
import type { Allocate } from '../../chunk/format/copy-buffer.ts';
import { readFrame, writeFrame } from '../../chunk/format/frame.ts';
import type { Compression } from '../../chunk/format/frame.ts';
import { decodeNumbers, encodeNumbers, unzigzag, zigzag } from '../../chunk/format/number-column.ts';
import { CreatorTable, decodeCreatorTable } from './creator-table.ts';
import type { CreatorTableData } from './creator-table.ts';
import type { ReadableLinkModel, WritableLinkModel } from './link-model.ts';
import { Timeline } from './timeline.ts';
import type { TimelineData, TimelineKnot } from './timeline.ts';
import { UrlPrefixes } from './url-prefixes.ts';

/** Data that all blocks of a chunk share and that is needed to decode them. */
export interface ChunkModel {
  readonly links: ReadableLinkModel;
  /** The dictionary for generic row blocks. */
  readonly rowDictionary: Uint8Array | undefined;
  /** Approximate memory after decoding. */
  readonly memoryBytes: number;
}

/** A decoded model as plain data, so that threads can share its memory. */
export interface ChunkModelData {
  readonly prefixes: readonly Uint8Array[];
  readonly timeline: TimelineData;
  readonly creators: CreatorTableData;
  readonly dictionary: Uint8Array | undefined;
  readonly rowDictionary: Uint8Array | undefined;
}

export interface WritableChunkModel {
  /** Undefined if the chunk has no links. */
  readonly links: WritableLinkModel | undefined;
  readonly rowDictionary: Uint8Array | undefined;
}

export function encodeChunkModel({ links, rowDictionary }: WritableChunkModel, compression: Compression): Uint8Array {
  const writer = new ByteWriter();
  const prefixes = links?.prefixes.list ?? [];
  writer.varint(prefixes.length);
  for (const prefix of prefixes) writer.bytes(prefix);
  writeTimeline(writer, links?.timeline.knots() ?? []);
  writer.varint(links?.creators.count ?? 0);
  writeFrame(writer, links?.creators.names() ?? empty, compression);
  writeFrame(writer, links?.dictionary ?? empty, compression);
  writeFrame(writer, rowDictionary ?? empty, compression);
  return writer.finish();
}

/**
 * Decodes a model.
 * @throws DecodeError
 */
export function decodeChunkModel(bytes: Uint8Array, codec: ChunkCodec): ChunkModelData {
  const reader = new ByteReader(bytes);
  const prefixes = readPrefixes(reader);
  const timeline = readTimeline(reader);
  const creatorCount = countOf(reader, chunkLimits.creatorsMax, 'creators');
  const names = readFrame(reader, { codec, maxBytes: chunkLimits.creatorsMaxBytes });
  const creators = decodeCreatorTable(names, creatorCount);
  const dictionary = readDictionary(reader, codec);
  const rowDictionary = readDictionary(reader, codec);
  reader.end();
  return { prefixes, timeline, creators, dictionary, rowDictionary };
}

/** Uses the data without copying it. */
export function chunkModelOf(data: ChunkModelData): ChunkModel {
  const { dictionary, rowDictionary } = data;
  const prefixes = new UrlPrefixes(data.prefixes);
  const timeline = new Timeline(data.timeline);
  const creators = new CreatorTable(data.creators);
  const dictionaryBytes = (dictionary?.length ?? 0) + (rowDictionary?.length ?? 0);
  const memoryBytes = timeline.memoryBytes + creators.memoryBytes + dictionaryBytes;
  return { links: { prefixes, timeline, creators, dictionary }, rowDictionary, memoryBytes };
}

/** Returns the model with its large arrays in memory from `allocate`. */
export function copyModelData(data: ChunkModelData, allocate: Allocate): ChunkModelData {
  const { prefixes, timeline, creators, dictionary, rowDictionary } = data;
  const copy = (array: ArrayBufferView): ArrayBufferLike => copyBuffer(array, allocate);
  return {
    prefixes,
    timeline: { revisions: new Float64Array(copy(timeline.revisions)), times: new Float64Array(copy(timeline.times)) },
    creators: { names: new Uint8Array(copy(creators.names)), starts: new Uint32Array(copy(creators.starts)) },
    dictionary: dictionary && new Uint8Array(copy(dictionary)),
    rowDictionary: rowDictionary && new Uint8Array(copy(rowDictionary)),
  };
}

const empty = new Uint8Array(0);

function readPrefixes(reader: ByteReader): Uint8Array[] {
  const count = countOf(reader, chunkLimits.urlPrefixesMax, 'URL prefixes');
  return Array.from({ length: count }, () => {
    const prefix = reader.bytes();
    if (prefix.length === 0 || prefix.length > chunkLimits.urlPrefixMaxBytes)
      throw new DecodeError(`invalid URL prefix length ${prefix.length}`);
    // A view would keep the stored model in memory.
    return copyBytes(prefix);
  });
}

/**
 * Writes the timeline's knots as two delta-encoded columns. The first holds `revision - previousRevision - 1` for each
 * knot, and the second holds the zigzag-encoded time deltas.
 */
function writeTimeline(writer: ByteWriter, knots: readonly TimelineKnot[]): void {
  const revisions: number[] = [];
  const times: number[] = [];
  let last: TimelineKnot = { revision: -1, timeMs: 0 };
  for (const knot of knots) {
    revisions.push(knot.revision - last.revision - 1);
    times.push(zigzag(knot.timeMs - last.timeMs));
    last = knot;
  }
  writer.varint(knots.length).bytes(encodeNumbers(revisions)).bytes(encodeNumbers(times));
}

function readTimeline(reader: ByteReader): TimelineData {
  const count = countOf(reader, chunkLimits.timelineMaxKnots, 'knots');
  const revisions = decodeNumbers(reader.bytes(), count);
  const times = decodeNumbers(reader.bytes(), count);
  let revision = -1;
  let timeMs = 0;
  for (let i = 0; i < count; i++) {
    revision += (revisions[i] ?? 0) + 1;
    timeMs += unzigzag(times[i] ?? 0);
    if (!Number.isSafeInteger(revision) || !Number.isSafeInteger(timeMs))
      throw new DecodeError('a timeline point exceeds 2^53');
    revisions[i] = revision;
    times[i] = timeMs;
  }
  return { revisions, times };
}

function readDictionary(reader: ByteReader, codec: ChunkCodec): Uint8Array | undefined {
  const bytes = readFrame(reader, { codec, maxBytes: chunkLimits.dictionaryMaxBytes });
  return bytes.length === 0 ? undefined : bytes;
}

function countOf(reader: ByteReader, max: number, what: string): number {
  const count = reader.varint();
  if (count > max) throw new DecodeError(`found ${count} ${what}, but the limit is ${max}`);
  return count;
}
