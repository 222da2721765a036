// SPDX-License-Identifier: Apache-2.0
// Says in words why a stream has refused a write.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { StreamResult, StreamVerdict } from '../../core/statemachine/results/stream-result.ts';

type Refusal = Exclude<StreamVerdict, 'done' | 'exists' | 'repeated'>;

const errors: Readonly<Record<Refusal, (result: StreamResult) => ServiceError>> = {
  notFound: () => new ServiceError('notFound', 'there is no such stream or message'),
  differs: () => new ServiceError('conflict', 'the stream exists with other settings'),
  closed: () => new ServiceError('preconditionFailed', 'the stream is closed'),
  contentType: () => new ServiceError('conflict', 'the stream has another content type'),
  order: () => new ServiceError('preconditionFailed', 'the order is not greater than that of the last append'),
  expected: ({ next }) => new ServiceError('preconditionFailed', `the next message gets the number ${next}`),
  fence: () => new ServiceError('preconditionFailed', 'the stream has another fence: another writer has taken over'),
  staleEpoch: ({ epoch }) =>
    new ServiceError('preconditionFailed', `a producer with this id has taken over, with epoch ${epoch}`),
  gap: ({ sequence }) =>
    new ServiceError('preconditionFailed', `the producer has left out a batch: the next sequence is ${sequence}`),
  partsGone: () => new ServiceError('unavailable', 'the message took too long and was given up: send it again'),
  notJson: () =>
    new ServiceError('invalid', 'the messages of this stream are JSON values, in UTF-8 without a byte order mark', {
      field: 'messages',
    }),
  full: () =>
    new ServiceError(
      'tooLarge',
      'the stream would hold more than streams.maxBytes: cut off its beginning, or let it keep less',
    ),
  noNumbers: () => new ServiceError('conflict', 'the numbers of this stream are used up: go on under another name'),
  newEpoch: () => new ServiceError('invalid', 'the first batch of an epoch has the sequence 0'),
};

/** Returns why the stream has refused a write; undefined for one that has taken effect, now or earlier. */
export function refusalOf(result: StreamResult): ServiceError | undefined {
  const { verdict } = result;
  return verdict === 'done' || verdict === 'exists' || verdict === 'repeated' ? undefined : errors[verdict](result);
}

/** Returns the result of a write that has taken effect, now or earlier. @throws ServiceError for a refused one */
export function written(result: StreamResult): StreamResult {
  const refusal = refusalOf(result);
  if (refusal !== undefined) throw refusal;
  return result;
}
