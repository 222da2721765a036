// SPDX-License-Identifier: Apache-2.0
// Converts rejected stream writes to errors.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { StreamResult, StreamVerdict } from '../../../core/statemachine/results/stream-result.ts';

type Rejection = Exclude<StreamVerdict, 'done' | 'exists' | 'repeated'>;

const errors: Readonly<Record<Rejection, (result: StreamResult) => ServiceError>> = {
  notFound: () => new ServiceError('notFound', 'stream or message not found'),
  differs: () => new ServiceError('conflict', 'the stream already exists with different settings'),
  closed: () => new ServiceError('preconditionFailed', 'the stream is closed'),
  contentType: () => new ServiceError('conflict', 'the content type does not match the stream’s'),
  order: () =>
    new ServiceError(
      'preconditionFailed',
      'the sequence value (Stream-Seq) must be greater than that of the previous append',
    ),
  expected: ({ next }) =>
    new ServiceError('preconditionFailed', `expected number mismatch: the next message number is ${next}`),
  fence: () => new ServiceError('preconditionFailed', 'fence mismatch: another writer has taken over the stream'),
  staleEpoch: ({ epoch }) =>
    new ServiceError('preconditionFailed', `stale producer epoch: the current epoch is ${epoch}`),
  gap: ({ sequence }) => new ServiceError('preconditionFailed', `producer sequence gap: expected sequence ${sequence}`),
  partsGone: () => new ServiceError('unavailable', 'the upload expired before it completed; send the message again'),
  notJson: () =>
    new ServiceError('invalid', 'messages in this stream must be valid JSON, in UTF-8 without a byte order mark', {
      field: 'messages',
    }),
  full: () => new ServiceError('tooLarge', 'the stream would exceed streams.maxBytes; trim it or reduce its retention'),
  noNumbers: () => new ServiceError('conflict', 'the stream has run out of message numbers; use a new stream name'),
  newEpoch: () => new ServiceError('invalid', 'the first batch of a producer epoch must have sequence 0'),
};

/** Returns the error for a rejected write; undefined for a successful or duplicate one. */
export function rejectionOf(result: StreamResult): ServiceError | undefined {
  const { verdict } = result;
  return verdict === 'done' || verdict === 'exists' || verdict === 'repeated' ? undefined : errors[verdict](result);
}

/** Returns the result of a successful or duplicate write. @throws ServiceError if the write was rejected */
export function written(result: StreamResult): StreamResult {
  const rejection = rejectionOf(result);
  if (rejection !== undefined) throw rejection;
  return result;
}
