// SPDX-License-Identifier: Apache-2.0
// The part of a shard's state that splits and merges use (docs/spec/splits.md).
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { compareBytes, copyBytes, prefixEnd } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { divisionField } from '../../lifecycle/division.ts';
import type { Division } from '../../lifecycle/division.ts';
import { field } from '../rows/fields.ts';
import type { ValueOf } from '../rows/fields.ts';
import { readFlag, readList, readOptional, writeFlag, writeList, writeOptional } from '../rows/wire-fields.ts';

/** Only an open shard executes the commands and reads of clients. */
export type ServingState = 'open' | 'filling' | 'closed';

/** The progress of copying the rows of one source shard. */
export interface FillProgress extends ValueOf<typeof fillProgressField> {}
export const fillProgressField = field.struct({
  from: field.varint,
  /** The number of `inherit` commands applied so far. Each command takes effect only if it is next in this sequence. */
  sequence: field.varint,
  /** The rows scanned so far (those before `place`) reflect the source shard's log up to this index. */
  index: field.varint,
  /** A lower bound for the source shard's revision at `index`. */
  revision: field.varint,
  /** The position at which the scan of the source shard continues. See `copied-row.ts`. */
  place: field.copiedBytes,
  rows: field.varint,
  bytes: field.varint,
  /** The source shard's time. */
  timeMs: field.varint,
});

/** The inclusive bounds of all keys that were written in multi-key batches. */
export interface BatchSpan extends ValueOf<typeof batchSpanField> {}
export const batchSpanField = field.struct({ least: field.copiedBytes, greatest: field.copiedBytes });

/** Keeps the chunks of a source shard in place while a split divides them. A pinned shard merges no chunks. */
export interface SourcePin extends ValueOf<typeof pinField> {}
export const pinField = field.struct({
  resharding: field.varint,
  /** True if the shard also retires no generations, so that no row leaves the hot tier. */
  holdsHotRows: field.flag,
});

export interface ReshardingState {
  /** Set from a target shard's creation until it opens. */
  fill?: readonly FillProgress[] | undefined;
  /** The latest resharding for which the shard was closed, and whether it is still closed. */
  closure?: { readonly id: ShardId; readonly isClosed: boolean } | undefined;
  /**
   * True if the creator index is ordered by time. Target shards that derive their whole index use this form, because
   * the revisions of two source shards may collide.
   */
  hasTimeIndex?: boolean | undefined;
  batchSpan?: BatchSpan | undefined;
  pin?: SourcePin | undefined;
  /** Set from a target shard's first `divide` command until it opens. */
  division?: Division | undefined;
}

export function servingStateOf({ fill, closure }: ReshardingState): ServingState {
  if (fill !== undefined) return 'filling';
  return closure?.isClosed === true ? 'closed' : 'open';
}

export function hasReshardingState({ fill, closure, hasTimeIndex, batchSpan }: ReshardingState): boolean {
  return fill !== undefined || closure !== undefined || hasTimeIndex === true || batchSpan !== undefined;
}

/**
 * The maximum length of a `BatchSpan` bound. It is small because the state row is rewritten with every batch of
 * entries. Longer keys are truncated to a bound that still covers them, which can only widen the span.
 */
const boundMaxBytes = 64;

/** Returns a span that also covers these keys. */
export function widenedSpan(span: BatchSpan | undefined, keys: readonly Uint8Array[]): BatchSpan | undefined {
  let widened = span;
  for (const key of keys) {
    const low = key.subarray(0, boundMaxBytes);
    const high = key.length > boundMaxBytes ? (prefixEnd(low) ?? key) : key;
    const { least, greatest } = widened ?? { least: copyBytes(low), greatest: copyBytes(high) };
    widened = {
      least: compareBytes(low, least) < 0 ? copyBytes(low) : least,
      greatest: compareBytes(high, greatest) > 0 ? copyBytes(high) : greatest,
    };
  }
  return widened;
}

export function writeReshardingState(writer: ByteWriter, state: ReshardingState): void {
  writeOptional(writer, state.fill, (fill) => writeList(writer, fill, fillProgressField.write));
  writeOptional(writer, state.closure, ({ id, isClosed }) => writeFlag(writer.varint(id), isClosed));
  writeFlag(writer, state.hasTimeIndex === true);
  writeOptional(writer, state.batchSpan, (span) => batchSpanField.write(writer, span));
}

/** @throws DecodeError */
export function readReshardingState(reader: ByteReader): ReshardingState {
  return {
    fill: readOptional(reader, () => readList(reader, fillProgressField.read)),
    closure: readOptional(reader, () => ({ id: reader.varint(), isClosed: readFlag(reader) })),
    hasTimeIndex: readFlag(reader) ? true : undefined,
    batchSpan: readOptional(reader, () => batchSpanField.read(reader)),
  };
}

export function writeDivisionState(writer: ByteWriter, { pin, division }: ReshardingState): void {
  writeOptional(writer, pin, (one) => pinField.write(writer, one));
  writeOptional(writer, division, (one) => divisionField.write(writer, one));
}

/** @throws DecodeError */
export function readDivisionState(reader: ByteReader): ReshardingState {
  return {
    pin: readOptional(reader, () => pinField.read(reader)),
    division: readOptional(reader, () => divisionField.read(reader)),
  };
}
