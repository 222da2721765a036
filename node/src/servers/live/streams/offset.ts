// SPDX-License-Identifier: Apache-2.0
// Finds the place from which a client wants to read.
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { isOvertaken, isRewound, parsePlace } from '../../../services/streams/stream-offset.ts';
import type { StreamPlace } from '../../../services/streams/stream-offset.ts';
import { Refusal } from './answer.ts';

/** `now`: behind the last message. */
export type Start = StreamPlace | 'now';

const beginning: StreamPlace = { number: 0, lineage: undefined };

/** `resumed`: the last id that a browser got before it connected again. */
export function startOf(query: URLSearchParams, resumed?: string): Start {
  const [offset = '-1', ...others] = query.getAll('offset');
  if (others.length > 0) throw new Refusal(400, 'there is more than one offset');
  const text = resumed ?? offset;
  if (text === '-1') return beginning;
  if (text === 'now') return text;
  const place = parsePlace(text);
  if (place === undefined)
    throw new Refusal(400, 'offset is -1, now, or what the header stream-next-offset of an answer says');
  return place;
}

/** @throws Refusal when messages behind the place are gone */
export function checkPlace(place: StreamPlace, head: StreamHead): void {
  if (isRewound(place, head))
    throw new Refusal(
      410,
      'the stream does not reach this offset: messages were lost with the cluster that had them; offset=-1 reads all that are left',
    );
  if (place !== beginning && isOvertaken(place.number, head))
    throw new Refusal(410, 'messages behind this offset were cut off; offset=-1 reads all that are left');
}
