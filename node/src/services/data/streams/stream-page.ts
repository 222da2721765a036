// SPDX-License-Identifier: Apache-2.0
import type { BatchRow } from '../../../core/statemachine/reads/base/reads.ts';
import { decodeBatch } from '../../../core/statemachine/rows/stream-batch.ts';
import type { NewMessage } from '../../../core/statemachine/rows/stream-batch.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';

export interface NumberedMessage extends NewMessage {
  readonly number: number;
  readonly timeMs: number;
}

export interface StreamPage {
  readonly head: StreamHead;
  /**
   * The lineage of the responding cluster, set only in pages for clients. It can differ from `head.lineage`, which
   * belongs to the cluster that made the last append.
   */
  readonly clusterLineage?: number;
  /** In ascending order. Gaps are deleted messages. */
  readonly messages: readonly NumberedMessage[];
  /** The numbers of individually deleted messages in this page. */
  readonly holes: readonly number[];
  /** Where the next page begins. */
  readonly next: number;
  /** True if the page reaches the end of the stream. */
  readonly isAtEnd: boolean;
}

/**
 * The maximum total number of messages, holes and headers per page. This limit keeps a response within gRPC's default 4
 * MiB limit. A response consists of up to 3 MiB of batches, plus 30 bytes of overhead per item. It may also report the
 * holes that a deletion search found in one earlier page, at 8 bytes per hole.
 */
const pageMaxItems = 25_000;

/** Decodes batches into a page of messages that starts at `from`. */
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
      // End the page after a large message. Large values are read separately, and a response contains at most one large
      // value.
      if (message.parts !== undefined)
        return { head, messages, holes, next: number + 1, isAtEnd: number + 1 >= head.next };
    }
    next = Math.max(next, Math.min(head.next, first + all.length));
  }
  return { head, messages, holes, next: more ? next : Math.max(next, head.next), isAtEnd: !more };
}

/** Returns the part of a page that starts at `from`, or undefined if the page ends before that. */
export function pageFrom(page: StreamPage, from: number): StreamPage | undefined {
  if (page.next < from || (page.next === from && !page.isAtEnd)) return undefined;
  const holes = page.holes.filter((number) => number >= from);
  return { ...page, holes, messages: page.messages.filter(({ number }) => number >= from) };
}
