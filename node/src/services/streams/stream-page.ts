// SPDX-License-Identifier: Apache-2.0
import type { BatchRow } from '../../core/statemachine/reads/reads.ts';
import { decodeBatch } from '../../core/statemachine/rows/stream-batch.ts';
import type { NewMessage } from '../../core/statemachine/rows/stream-batch.ts';
import type { StreamHead } from '../../core/statemachine/rows/stream-head.ts';

export interface NumberedMessage extends NewMessage {
  readonly number: number;
  readonly timeMs: number;
}

export interface StreamPage {
  readonly head: StreamHead;
  /** Of the cluster that has answered, in pages for clients. The head has that of the last append. */
  readonly clusterLineage?: number;
  /** In the order of their numbers. Numbers in between were deleted. */
  readonly messages: readonly NumberedMessage[];
  /** Numbers of the messages of this page that were deleted one by one. */
  readonly holes: readonly number[];
  /** Where the next page begins. */
  readonly next: number;
  /** True when these are all messages that there are. */
  readonly isAtEnd: boolean;
}

/**
 * Messages, holes and headers after which a page ends. Its batches have up to 3 MiB, and in gRPC each of these takes up to 30 bytes more: a client
 * with the default limit of 4 MiB must be able to read it, together with the holes of another page at 8 bytes each.
 */
const pageMaxItems = 25_000;

/** Takes a page of messages from the number `from` on out of the batches that hold them. */
export function pageOf(
  { head, batches, more }: { readonly head: StreamHead; readonly batches: readonly BatchRow[]; readonly more: boolean },
  from: number,
): StreamPage {
  const messages: NumberedMessage[] = [];
  const holes: number[] = [];
  let next = Math.max(from, head.first);
  let items = 0;
  for (const { number: first, batch } of batches) {
    const { timeMs, messages: all } = decodeBatch(batch);
    for (const [i, message] of all.entries()) {
      const number = first + i;
      if (number < from || number < head.first || number >= head.next) continue;
      if (items >= pageMaxItems) return { head, messages, holes, next: number, isAtEnd: false };
      items += 1 + (message?.headers.length ?? 0);
      if (message === undefined) {
        holes.push(number);
        continue;
      }
      messages.push({ headers: message.headers, value: message.value, parts: message.parts, number, timeMs });
      // Its value is read apart, and nobody gets two of them in one answer.
      if (message.parts !== undefined)
        return { head, messages, holes, next: number + 1, isAtEnd: number + 1 >= head.next };
    }
    next = Math.max(next, Math.min(head.next, first + all.length));
  }
  return { head, messages, holes, next: more ? next : Math.max(next, head.next), isAtEnd: !more };
}

/** Returns the part of a page from the number `from` on; undefined when the page does not reach that far. */
export function pageFrom(page: StreamPage, from: number): StreamPage | undefined {
  if (page.next < from || (page.next === from && !page.isAtEnd)) return undefined;
  const holes = page.holes.filter((number) => number >= from);
  return { ...page, holes, messages: page.messages.filter(({ number }) => number >= from) };
}
