// SPDX-License-Identifier: Apache-2.0
// Encodes per-producer state, which lets a retried batch receive its original result.
import { decodeRow, encodeRow, field } from './fields.ts';
import type { ValueOf } from './fields.ts';

const resultField = field.struct({
  sequence: field.varint,
  /** Number of the message after the batch. */
  next: field.varint,
});

export interface ProducerState extends ValueOf<typeof stateField> {}
const stateField = field.struct({
  /**
   * The stream incarnation that this state applies to. A recreated stream ignores the producer state of earlier
   * incarnations.
   */
  incarnation: field.varint,
  epoch: field.varint,
  /** The results of the most recent batches, newest first. */
  results: field.list(resultField),
});

const formatVersion = 1;
/** The number of results kept per producer. It equals the number of batches that a client may have in flight. */
const resultsMax = 8;

export function encodeProducer(state: ProducerState): Uint8Array {
  return encodeRow(formatVersion, stateField, { ...state, results: state.results.slice(0, resultsMax) });
}

/** @throws DecodeError */
export function decodeProducer(bytes: Uint8Array): ProducerState {
  return decodeRow(formatVersion, stateField, bytes, 'producer of a stream');
}
