// SPDX-License-Identifier: Apache-2.0
// Defines the result of a stream write.
import { field } from '../rows/fields.ts';
import type { Values } from '../rows/fields.ts';

/** The wire format stores the array index, so only append to this list. */
export const streamVerdicts = [
  'done',
  /** The stream already exists with the same settings. */
  'exists',
  /** A duplicate producer batch; nothing was written. */
  'repeated',
  'notFound',
  /** The stream exists with different settings. */
  'differs',
  'closed',
  'contentType',
  /** The append's `order` value is not greater than that of the previous append. */
  'order',
  /** The next message number differs from the expected one. */
  'expected',
  'fence',
  /** A producer with a later epoch has taken over. */
  'staleEpoch',
  /** The producer skipped a sequence number. */
  'gap',
  /** A new epoch must start at sequence 0. */
  'newEpoch',
  /** The parts of a large message expired before it was committed. */
  'partsGone',
  /** A JSON stream accepts only JSON messages. */
  'notJson',
  /** The stream would exceed its size limit. */
  'full',
  /** Message numbers would exceed the safe integer range. */
  'noNumbers',
] as const;
export type StreamVerdict = (typeof streamVerdicts)[number];

export interface StreamResult extends Values<typeof streamResultFields> {
  readonly kind: 'stream';
}
export const streamResultFields = {
  verdict: field.oneOf(streamVerdicts),
  /** The range [first, next) of the message numbers that were written. */
  first: field.varint,
  next: field.varint,
  lineage: field.varint,
  isClosed: field.flag,
  /** The producer's current epoch. */
  epoch: field.varint,
  sequence: field.varint,
};
