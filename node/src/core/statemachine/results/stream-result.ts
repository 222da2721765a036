// SPDX-License-Identifier: Apache-2.0
// Defines and encodes what became of a write to a stream.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { readFlag, readName, writeFlag } from '../rows/wire-fields.ts';

/** In the order of their numbers on the wire: new ones go to the end. */
export const streamVerdicts = [
  'done',
  /** The stream was created before, with the same settings. */
  'exists',
  /** The producer has sent this batch before: nothing was written now. */
  'repeated',
  'notFound',
  /** The stream exists with other settings. */
  'differs',
  'closed',
  'contentType',
  /** `order` is not greater than the last one. */
  'order',
  /** The next message has another number than the writer expects. */
  'expected',
  'fence',
  /** A producer with a later epoch has taken over. */
  'staleEpoch',
  /** A batch of the producer is missing before this one. */
  'gap',
  /** A new epoch begins with the number 0. */
  'newEpoch',
  /** The parts of a large message are not there any more: its writer has waited too long. */
  'partsGone',
  /** A stream of JSON takes no other messages. */
  'notJson',
  /** The stream would hold more than it may. */
  'full',
  /** The numbers of the name would pass the safe integers. */
  'noNumbers',
] as const;
export type StreamVerdict = (typeof streamVerdicts)[number];

export interface StreamResult {
  readonly kind: 'stream';
  readonly verdict: StreamVerdict;
  /** Numbers of the first message that was written, and of the one after the last. */
  readonly first: number;
  readonly next: number;
  readonly lineage: number;
  readonly isClosed: boolean;
  /** Of the producer, as the stream knows it now. */
  readonly epoch: number;
  readonly sequence: number;
}

export function writeStreamResult(writer: ByteWriter, result: StreamResult): void {
  writer.uint8(streamVerdicts.indexOf(result.verdict)).varint(result.first).varint(result.next).varint(result.lineage);
  writeFlag(writer, result.isClosed);
  writer.varint(result.epoch).varint(result.sequence);
}

/** @throws DecodeError */
export function readStreamResult(reader: ByteReader): StreamResult {
  return {
    kind: 'stream',
    verdict: readName(reader, streamVerdicts),
    first: reader.varint(),
    next: reader.varint(),
    lineage: reader.varint(),
    isClosed: readFlag(reader),
    epoch: reader.varint(),
    sequence: reader.varint(),
  };
}
