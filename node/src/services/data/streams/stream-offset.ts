// SPDX-License-Identifier: Apache-2.0
// Encodes stream offsets as strings that sort in offset order.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { numberAfter, numbersAfterRewind } from '../../../core/statemachine/rows/stream-retention.ts';
import type { Sha256 } from '../../shared/dependencies.ts';

/** A position between two messages. */
export interface StreamOffset {
  /** The number of the next message. */
  readonly number: number;
  /** The stream's lineage (see `lineageOf`) when the offset was issued; undefined if the client does not know it. */
  readonly lineage: number | undefined;
}

const numberDigits = 16;
/** Every append needs the lineages of its cluster and of that cluster's origin, so they are cached. */
const lineages = new WeakMap<Sha256, Map<ClusterId, number>>();

/**
 * Returns the cluster's *lineage*, which is a hash of the cluster ID and is recorded in each stream. A cluster restored
 * from a backup has a new lineage and skips ahead in the message numbering.
 */
export function lineageOf(sha256: Sha256, clusterId: ClusterId): number {
  const known = lineages.get(sha256) ?? new Map<ClusterId, number>();
  const lineage = known.get(clusterId) ?? new ByteReader(sha256(utf8(clusterId))).uint32();
  lineages.set(sha256, known.set(clusterId, lineage));
  return lineage;
}

export function formatOffset({ number, lineage = 0 }: StreamOffset): string {
  return `${number.toString().padStart(numberDigits, '0')}_${lineage.toString(16).padStart(8, '0')}`;
}

/** Returns undefined for any string that `formatOffset` cannot produce. */
export function parseOffset(text: string): StreamOffset | undefined {
  const [, number, lineage] = /^(\d{16})_([0-9a-f]{8})$/.exec(text) ?? [];
  if (lineage === undefined || Number(number) >= Number.MAX_SAFE_INTEGER) return undefined;
  return { number: Number(number), lineage: Number.parseInt(lineage, 16) };
}

type Numbered = Pick<StreamHead, 'lineage' | 'next' | 'rewinds'>;

/** Returns whether messages before the offset were lost in a restore from backup. */
export function isRewound(offset: StreamOffset, head: Numbered): boolean {
  return firstLost(offset, head) !== undefined;
}

/**
 * Returns the first message number before the offset that is not part of this stream's history. Returns undefined if
 * there is no such number.
 */
export function firstLost({ number, lineage }: StreamOffset, head: Numbered): number | undefined {
  const isSame = lineage === undefined || lineage === head.lineage;
  const end = isSame ? head.next : head.rewinds.find((rewind) => rewind.lineage === lineage)?.next;
  if (end === undefined) return 1;
  // The offset is past the end of this history. Nothing was lost if the offset is exactly the number at which a
  // restored cluster resumes numbering, even if no message has that number yet.
  if (number > end) return lineage === undefined && (number - end) % numbersAfterRewind === 0 ? undefined : end;
  // If the offset is in a range of numbers that a restore skipped, the offset must have been issued by the original
  // cluster, before the restore.
  return lineage === undefined
    ? head.rewinds.find((rewind) => number > rewind.next && number < numberAfter(rewind))?.next
    : undefined;
}

/** Returns whether any message at or after this number was trimmed. Numbers skipped by a restore do not count. */
export function isTrimmedPast(number: number, { first, rewinds }: Pick<StreamHead, 'first' | 'rewinds'>): boolean {
  const skipped = rewinds.find((rewind) => number >= rewind.next && number < numberAfter(rewind));
  return first > (skipped === undefined ? number : numberAfter(skipped));
}
