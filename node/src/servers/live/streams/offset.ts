// SPDX-License-Identifier: Apache-2.0
// Parses and validates the offset at which a read starts.
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { isTrimmedPast, isRewound, parseOffset } from '../../../services/data/streams/stream-offset.ts';
import type { StreamOffset } from '../../../services/data/streams/stream-offset.ts';
import { Rejection } from './response.ts';

/** `now` means after the last message. */
export type Start = StreamOffset | 'now';

const beginning: StreamOffset = { number: 0, lineage: undefined };

/** `resumed` is the last event ID of a reconnecting EventSource. It overrides the offset in the query. */
export function startOf(query: URLSearchParams, resumed?: string): Start {
  const [offset = '-1', ...others] = query.getAll('offset');
  if (others.length > 0) throw new Rejection(400, 'offset must be specified only once');
  const text = resumed ?? offset;
  if (text === '-1') return beginning;
  if (text === 'now') return text;
  const place = parseOffset(text);
  if (place === undefined)
    throw new Rejection(
      400,
      `offset "${text.slice(0, 100)}" is invalid; use -1, now or the Stream-Next-Offset of a response`,
    );
  return place;
}

/** @throws Rejection if messages after the offset were trimmed or lost */
export function checkOffset(place: StreamOffset, head: StreamHead): void {
  if (isRewound(place, head))
    throw new Rejection(
      410,
      'the offset is not in this stream, possibly because messages were lost in a restore; use offset=-1 to read the remaining messages',
    );
  if (place !== beginning && isTrimmedPast(place.number, head))
    throw new Rejection(410, 'messages after this offset were trimmed; use offset=-1 to read the remaining messages');
}
