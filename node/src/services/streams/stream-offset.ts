// SPDX-License-Identifier: Apache-2.0
// Encodes places in a stream as texts, which sort as the places do.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { StreamHead } from '../../core/statemachine/rows/stream-head.ts';
import { numberAfter, numbersAfterRewind } from '../../core/statemachine/rows/stream-retention.ts';
import type { Sha256 } from '../shared/dependencies.ts';

/** A place between two messages. */
export interface StreamPlace {
  /** Number of the message after it. */
  readonly number: number;
  /** Of the stream when the place was named; undefined where the client knows none. */
  readonly lineage: number | undefined;
}

const numberDigits = 16;
/** Each append asks for the lineage. */
let last: { readonly sha256: Sha256; readonly clusterId: ClusterId; readonly lineage: number } | undefined;

/** Names a cluster in streams. One that was made anew from a bucket has another lineage, and numbers its messages far behind the old ones. */
export function lineageOf(sha256: Sha256, clusterId: ClusterId): number {
  if (last?.clusterId !== clusterId || last.sha256 !== sha256)
    last = { sha256, clusterId, lineage: new ByteReader(sha256(utf8(clusterId))).uint32() };
  return last.lineage;
}

export function formatPlace({ number, lineage = 0 }: StreamPlace): string {
  return `${number.toString().padStart(numberDigits, '0')}_${lineage.toString(16).padStart(8, '0')}`;
}

/** Returns undefined for what `formatPlace` never gives. */
export function parsePlace(text: string): StreamPlace | undefined {
  const [, number, lineage] = /^(\d{16})_([0-9a-f]{8})$/.exec(text) ?? [];
  if (lineage === undefined || Number(number) >= Number.MAX_SAFE_INTEGER) return undefined;
  return { number: Number(number), lineage: Number.parseInt(lineage, 16) };
}

type Numbered = Pick<StreamHead, 'lineage' | 'next' | 'rewinds'>;

/** Returns whether messages before the place were lost with the cluster that had them. */
export function isRewound(place: StreamPlace, head: Numbered): boolean {
  return firstLost(place, head) !== undefined;
}

/** Returns from which number on the messages before the place are not those of this stream; undefined when all are. */
export function firstLost({ number, lineage }: StreamPlace, head: Numbered): number | undefined {
  const isSame = lineage === undefined || lineage === head.lineage;
  const end = isSame ? head.next : head.rewinds.find((rewind) => rewind.lineage === lineage)?.next;
  if (end === undefined) return 1;
  // The number of the first message after a rebuild has nothing lost before it, also while there is no such message yet.
  if (number > end) return lineage === undefined && (number - end) % numbersAfterRewind === 0 ? undefined : end;
  // Only a lost cluster can have given a number that was left out.
  return lineage === undefined
    ? head.rewinds.find((rewind) => number > rewind.next && number < numberAfter(rewind))?.next
    : undefined;
}

/** Returns whether messages from this number on were cut off. Numbers that a rebuilt cluster has left out are no messages. */
export function isOvertaken(number: number, { first, rewinds }: Pick<StreamHead, 'first' | 'rewinds'>): boolean {
  const leftOut = rewinds.find((rewind) => number >= rewind.next && number < numberAfter(rewind));
  return first > (leftOut === undefined ? number : numberAfter(leftOut));
}
