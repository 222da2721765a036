// SPDX-License-Identifier: Apache-2.0
// Decides whether a stream takes an append: what its producer has sent before, and what the writer demands.
import { compareBytes, utf8 } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/json-type.ts';
import type { StreamResult } from '../../results/stream-result.ts';
import { countOfMessages } from '../../rows/stream-batch.ts';
import type { StreamHead } from '../../rows/stream-head.ts';
import type { ProducerState } from '../../rows/stream-producer.ts';
import { firstKept, heldBytes } from '../../rows/stream-retention.ts';
import type { AppendStream, Producer } from './append-command.ts';
import { continued, streamResult } from './stream-state.ts';

/** Returns why a stream that exists takes nothing from this writer; undefined when it does. */
export function refusalOf(
  command: AppendStream,
  head: StreamHead,
  state: ProducerState | undefined,
): StreamResult | undefined {
  const { producer, contentType, closes } = command;
  const count = countOfMessages(command.messages);
  // First of all what was answered before: a retry gets the same answer, whatever has happened since.
  const repeated = producer && producerRefusal(producer, { head, state, count });
  if (repeated !== undefined) return repeated;
  if (head.isClosed) {
    if (!closes || count > 0 || producer !== undefined) return streamResult('closed', head);
    // Without the order: a close that is repeated names the one that it has set itself.
    return streamResult(unmetCondition({ ...command, order: undefined }, head) ?? 'done', head);
  }
  if (count > 0 && contentType !== undefined && contentType !== head.settings.contentType)
    return streamResult('contentType', head);
  return undefined;
}

/** Returns which condition of the writer is not met by the head that numbers its messages, which may be about to be created. */
export function unmetCondition(command: AppendStream, head: StreamHead): 'fence' | 'expected' | 'order' | undefined {
  const { fence, expected, order } = command;
  if (fence !== undefined && fence !== head.fence) return 'fence';
  // An append without messages makes no jump after a rebuild, and may name the number on either side of it.
  if (expected !== undefined && expected !== head.next && expected !== continued(head, command).next) return 'expected';
  if (order !== undefined && head.order !== undefined && compareBytes(utf8(order), utf8(head.order)) <= 0)
    return 'order';
  return undefined;
}

/** Returns why the messages do not fit into the stream, which may be about to be created; undefined when they do. */
export function validateMessages(
  command: AppendStream,
  head: StreamHead,
  timeMs: number,
): 'notJson' | 'full' | undefined {
  const { messages, parts, maxBytes = Infinity } = command;
  const count = countOfMessages(messages);
  if (count === 0) return undefined;
  if (isJson(head.settings.contentType) && command.isJson !== true) return 'notJson';
  // A stream that drops its oldest messages in time has room by itself, but only once it has taken the new ones.
  const { bytes: keptBytes = Infinity } = head.retention;
  // Messages that the new ones push out by their number do not count.
  const first = firstKept({ ...head, next: head.next + count }, timeMs);
  const held = keptBytes <= maxBytes ? 0 : heldBytes({ first, marks: head.marks });
  return held + messages.length + (parts?.bytes ?? 0) > maxBytes ? 'full' : undefined;
}

interface Sent {
  readonly head: StreamHead;
  readonly state: ProducerState | undefined;
  readonly count: number;
}

function producerRefusal({ epoch, sequence }: Producer, { head, state, count }: Sent): StreamResult | undefined {
  const last = state?.answers[0]?.sequence ?? -1;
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
  const answer = state.answers.find((one) => one.sequence === sequence);
  // No message has the number 0: those of this batch are forgotten, and `next` is the end of the stream.
  if (answer === undefined) return streamResult('repeated', head, { ...known, first: 0 });
  return streamResult('repeated', head, { ...known, first: Math.max(1, answer.next - count), next: answer.next });
}
