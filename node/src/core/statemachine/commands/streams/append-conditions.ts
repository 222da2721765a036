// SPDX-License-Identifier: Apache-2.0
// Checks an append against the producer's history and the writer's preconditions.
import { compareBytes, utf8 } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import type { StreamResult } from '../../results/stream-result.ts';
import { countOfMessages } from '../../rows/stream-batch.ts';
import type { StreamHead } from '../../rows/stream-head.ts';
import type { ProducerState } from '../../rows/stream-producer.ts';
import { firstKept, heldBytes } from '../../rows/stream-retention.ts';
import type { AppendStream, Producer } from './append-command.ts';
import { continueNumbering, streamResult } from './stream-state.ts';

/** Returns the result if an existing stream rejects or deduplicates the append; otherwise undefined. */
export function checkAppend(
  command: AppendStream,
  head: StreamHead,
  state: ProducerState | undefined,
): StreamResult | undefined {
  const { producer, contentType, closes } = command;
  const count = countOfMessages(command.messages);
  // Check for duplicates first, so that a retry gets the original result even if the stream has changed since.
  const repeated = producer && checkProducer(producer, { head, state, count });
  if (repeated !== undefined) return repeated;
  if (head.isClosed) {
    if (!closes || count > 0 || producer !== undefined) return streamResult('closed', head);
    // Skip the order check, because the first attempt of a retried close has already stored the same `order` value.
    return streamResult(unmetCondition({ ...command, order: undefined }, head) ?? 'done', head);
  }
  if (count > 0 && contentType !== undefined && contentType !== head.settings.contentType)
    return streamResult('contentType', head);
  return undefined;
}

/** Returns the first failed precondition. `head` may belong to a stream that is about to be created. */
export function unmetCondition(command: AppendStream, head: StreamHead): 'fence' | 'expected' | 'order' | undefined {
  const { fence, expected, order } = command;
  if (fence !== undefined && fence !== head.fence) return 'fence';
  // After a restore, the first non-empty append skips ahead to a new range of message numbers. Accept either the old or
  // the new next number as `expected`.
  if (expected !== undefined && expected !== head.next && expected !== continueNumbering(head, command).next)
    return 'expected';
  if (order !== undefined && head.order !== undefined && compareBytes(utf8(order), utf8(head.order)) <= 0)
    return 'order';
  return undefined;
}

/** Checks the messages against the stream's content type and size limit. The stream may be about to be created. */
export function validateMessages(
  command: AppendStream,
  head: StreamHead,
  timeMs: number,
): 'notJson' | 'full' | undefined {
  const { messages, parts, maxBytes = Infinity } = command;
  const count = countOfMessages(messages);
  if (count === 0) return undefined;
  if (isJson(head.settings.contentType) && command.isJson !== true) return 'notJson';
  // If the stream's size-based retention limit is at most `maxBytes`, retention frees space automatically after the
  // append, so the existing messages are not counted.
  const { bytes: keptBytes = Infinity } = head.retention;
  // Exclude messages that this append evicts under the count limit.
  const first = firstKept({ ...head, next: head.next + count }, timeMs);
  const held = keptBytes <= maxBytes ? 0 : heldBytes({ first, marks: head.marks });
  return held + messages.length + (parts?.bytes ?? 0) > maxBytes ? 'full' : undefined;
}

interface Sent {
  readonly head: StreamHead;
  readonly state: ProducerState | undefined;
  readonly count: number;
}

function checkProducer({ epoch, sequence }: Producer, { head, state, count }: Sent): StreamResult | undefined {
  const last = state?.results[0]?.sequence ?? -1;
  const known = { epoch: state?.epoch ?? 0, sequence: Math.max(0, last) };
  if (state !== undefined && epoch < state.epoch) return streamResult('staleEpoch', head, known);
  if (state === undefined || epoch > state.epoch) {
    if (sequence === 0) return undefined;
    return state === undefined
      ? streamResult('gap', head, { epoch, sequence: 0 })
      : streamResult('newEpoch', head, known);
  }
  if (sequence === last + 1) return undefined;
  if (sequence > last) return streamResult('gap', head, { epoch, sequence: last + 1 });
  const response = state.results.find((one) => one.sequence === sequence);
  // The stored result of this duplicate batch has been evicted. Report `first` as 0, which is never a message number,
  // and the stream's end as `next`.
  if (response === undefined) return streamResult('repeated', head, { ...known, first: 0 });
  return streamResult('repeated', head, { ...known, first: Math.max(1, response.next - count), next: response.next });
}
