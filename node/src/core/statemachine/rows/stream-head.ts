// SPDX-License-Identifier: Apache-2.0
// Encodes a stream's head: the metadata row that holds its number range, settings and state.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter, varintSize } from '@shortlink/common/byte-writer.ts';
import type { Deletions, DeletionSpan } from './stream-deletions.ts';
import { firstKept } from './stream-retention.ts';
import type { NumberingGap, Retention, RetentionSample } from './stream-retention.ts';
import { expectVersion } from './wire-fields.ts';

/** Settings fixed when the stream is created. */
export interface StreamSettings {
  readonly contentType: string;
  /** The stream expires after this long without a read or write. */
  readonly ttlSeconds: number | undefined;
  /** The stream expires at this time. */
  readonly expiresAtMs: number | undefined;
  readonly startsClosed: boolean;
}

export interface StreamHead {
  readonly settings: StreamSettings;
  /** Incremented each time a stream with this name is created. */
  readonly incarnation: number;
  /** Identifies the cluster that last wrote to the stream (see `lineageOf`). */
  readonly lineage: number;
  /** The number of times that the cluster has been restored from backup. Undefined if it has never been restored. */
  readonly rebuilds?: number | undefined;
  /** Number of the first message that is kept. */
  readonly first: number;
  /** The next message number. It never decreases, so numbers are never reused. */
  readonly next: number;
  readonly isDeleted: boolean;
  readonly isClosed: boolean;
  /** The shard time from which the TTL counts: that of the last append, or of the last refresh plus `ttlMarginMs`. */
  readonly usedMs: number;
  /** The last `Stream-Seq` value. The next value must be greater. */
  readonly order: string | undefined;
  /** The fencing token. Appends that specify a fence must match it. */
  readonly fence: string | undefined;
  /** The points at which each restore from backup interrupted the numbering, newest first. */
  readonly rewinds: readonly Rewind[];
  readonly retention: Retention;
  /** Retention samples, oldest first. The last one is at the stream's end. */
  readonly marks: readonly RetentionSample[];
  /** Undefined until an individual message is deleted. */
  readonly deletions?: Deletions | undefined;
  /** For a hidden stream, the message that owns its parts. Undefined until that message is committed. */
  readonly partsOf?: PartsOwner | undefined;
}

export interface PartsOwner {
  /** Name of the stream. */
  readonly stream: string;
  /** Number of the message. */
  readonly number: number;
}

export interface Rewind extends NumberingGap {
  readonly lineage: number;
}

const formatVersion = 1;
const deleted = 1;
const closed = 2;
const startsClosed = 4;
const rewindsMax = 8;

/** Tags of optional fields. Never change or reuse one. Decoders skip unknown tags. */
const tags = {
  ttlSeconds: 1,
  expiresAtMs: 2,
  order: 3,
  fence: 4,
  rewind: 5,
  keptMessages: 6,
  keptSeconds: 7,
  keptBytes: 8,
  mark: 9,
  partsOf: 10,
  deletions: 11,
  rebuilds: 12,
  deletionSpans: 13,
} as const;

export function encodeStreamHead(head: StreamHead): Uint8Array {
  const { settings, order, fence, retention } = head;
  const flags =
    (head.isDeleted ? deleted : 0) | (head.isClosed ? closed : 0) | (settings.startsClosed ? startsClosed : 0);
  const writer = new ByteWriter().uint8(formatVersion).uint8(flags).varint(head.incarnation).varint(head.lineage);
  writer.varint(head.first).varint(head.next).varint(head.usedMs).text(settings.contentType);
  const tagged = (tag: number, value: Uint8Array): void => void writer.varint(tag).bytes(value);
  const number = (value: number): Uint8Array => new ByteWriter().varint(value).finish();
  const text = (value: string): Uint8Array => new ByteWriter().text(value).finish();
  if (settings.ttlSeconds !== undefined) tagged(tags.ttlSeconds, number(settings.ttlSeconds));
  if (settings.expiresAtMs !== undefined) tagged(tags.expiresAtMs, number(settings.expiresAtMs));
  if (order !== undefined) tagged(tags.order, text(order));
  if (fence !== undefined) tagged(tags.fence, text(fence));
  for (const rewind of head.rewinds.slice(0, rewindsMax)) tagged(tags.rewind, encodeRewind(rewind));
  if (retention.messages !== undefined) tagged(tags.keptMessages, number(retention.messages));
  if (retention.seconds !== undefined) tagged(tags.keptSeconds, number(retention.seconds));
  if (retention.bytes !== undefined) tagged(tags.keptBytes, number(retention.bytes));
  for (const mark of head.marks) writeSample(writer.varint(tags.mark), mark);
  if (head.partsOf !== undefined)
    tagged(tags.partsOf, new ByteWriter().text(head.partsOf.stream).varint(head.partsOf.number).finish());
  if (head.deletions !== undefined) {
    tagged(tags.deletions, encodeDeletions(head.deletions));
    tagged(tags.deletionSpans, encodeSpans(head.deletions.spans));
  }
  if (head.rebuilds !== undefined) tagged(tags.rebuilds, number(head.rebuilds));
  return writer.finish();
}

/** @throws DecodeError */
export function decodeStreamHead(bytes: Uint8Array): StreamHead {
  const reader = new ByteReader(bytes);
  expectVersion(reader, formatVersion, 'head of a stream');
  const flags = reader.uint8();
  if (flags > (deleted | closed | startsClosed)) throw new DecodeError(`stream head has unknown flags ${flags}`);
  const incarnation = reader.varint();
  const lineage = reader.varint();
  const first = reader.varint();
  const next = reader.varint();
  const usedMs = reader.varint();
  const contentType = reader.text();
  const found = new Map<number, Uint8Array>();
  const rewinds: Rewind[] = [];
  const marks: RetentionSample[] = [];
  while (reader.remaining > 0) {
    const tag = reader.varint();
    if (tag === tags.mark) marks.push(readSample(reader));
    else if (tag === tags.rewind) rewinds.push(readRewind(reader.bytes()));
    else found.set(tag, reader.bytes());
  }
  const number = (tag: number): number | undefined => {
    const value = found.get(tag);
    return value && new ByteReader(value).varint();
  };
  const text = (tag: number): string | undefined => {
    const value = found.get(tag);
    return value && new ByteReader(value).text();
  };
  const deletions = found.get(tags.deletions);
  const owner = found.get(tags.partsOf);
  return {
    incarnation,
    lineage,
    rebuilds: number(tags.rebuilds),
    first,
    next,
    usedMs,
    settings: {
      contentType,
      ttlSeconds: number(tags.ttlSeconds),
      expiresAtMs: number(tags.expiresAtMs),
      startsClosed: (flags & startsClosed) !== 0,
    },
    isDeleted: (flags & deleted) !== 0,
    isClosed: (flags & closed) !== 0,
    order: text(tags.order),
    fence: text(tags.fence),
    rewinds,
    retention: {
      messages: number(tags.keptMessages),
      seconds: number(tags.keptSeconds),
      bytes: number(tags.keptBytes),
    },
    marks,
    ...(deletions === undefined ? {} : { deletions: readDeletions(deletions, found.get(tags.deletionSpans)) }),
    ...(owner === undefined ? {} : { partsOf: readOwner(owner) }),
  };
}

function encodeDeletions({ count, digest, last }: Deletions): Uint8Array {
  const writer = new ByteWriter().varint(count).varint(digest);
  for (const number of last) writer.varint(number);
  return writer.finish();
}

function readDeletions(value: Uint8Array, spans: Uint8Array | undefined): Deletions {
  const reader = new ByteReader(value);
  const mark = { count: reader.varint(), digest: reader.varint() };
  const last: number[] = [];
  while (reader.remaining > 0) last.push(reader.varint());
  return { ...mark, last, spans: spans === undefined ? [] : readSpans(spans) };
}

function encodeSpans(spans: readonly DeletionSpan[]): Uint8Array {
  const writer = new ByteWriter();
  for (const { count, from, end } of spans) writer.varint(count).varint(from).varint(end);
  return writer.finish();
}

function readSpans(value: Uint8Array): readonly DeletionSpan[] {
  const reader = new ByteReader(value);
  const spans: DeletionSpan[] = [];
  while (reader.remaining > 0) spans.push({ count: reader.varint(), from: reader.varint(), end: reader.varint() });
  return spans;
}

function readOwner(value: Uint8Array): PartsOwner {
  const reader = new ByteReader(value);
  return { stream: reader.text(), number: reader.varint() };
}

/** Writes a length-prefixed sample directly, without a temporary buffer, because every append rewrites all samples. */
export function writeSample(writer: ByteWriter, { number, timeMs, bytes }: RetentionSample): void {
  writer.varint(varintSize(number) + varintSize(timeMs) + varintSize(bytes));
  writer.varint(number).varint(timeMs).varint(bytes);
}

export function readSample(reader: ByteReader): RetentionSample {
  const length = reader.varint();
  const end = reader.offset + length;
  const mark = { number: reader.varint(), timeMs: reader.varint(), bytes: reader.varint() };
  if (reader.offset > end) throw new DecodeError('a retention sample is longer than its field');
  reader.skip(end - reader.offset);
  return mark;
}

function encodeRewind({ lineage, next, jumps }: Rewind): Uint8Array {
  const writer = new ByteWriter().varint(lineage).varint(next);
  return (jumps === undefined ? writer : writer.varint(jumps)).finish();
}

function readRewind(value: Uint8Array): Rewind {
  const reader = new ByteReader(value);
  return { lineage: reader.varint(), next: reader.varint(), jumps: reader.remaining > 0 ? reader.varint() : undefined };
}

/** Reads within this time after a refresh need no further one. It is a tenth of the TTL. */
export function ttlMarginMs({ settings }: StreamHead): number {
  return 100 * (settings.ttlSeconds ?? 0);
}

/** Returns when the stream expires unless its TTL is refreshed; undefined if it never expires. */
export function streamEndMs({ settings, usedMs }: StreamHead): number | undefined {
  const { ttlSeconds, expiresAtMs } = settings;
  return ttlSeconds === undefined ? expiresAtMs : usedMs + 1000 * ttlSeconds;
}

/**
 * Returns the head as of `timeMs`, or undefined if the stream does not exist then. Deleted and expired streams keep
 * their head row so that their numbers are not reused.
 */
export function headAt(head: StreamHead | undefined, timeMs: number): StreamHead | undefined {
  if (head === undefined || head.isDeleted || (streamEndMs(head) ?? Infinity) <= timeMs) return undefined;
  const first = firstKept(head, timeMs);
  return first === head.first ? head : { ...head, first };
}
