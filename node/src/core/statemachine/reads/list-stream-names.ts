// SPDX-License-Identifier: Apache-2.0
// Reads a page of the index of streams, without those that were deleted or have ended.
import { compareBytes, fromUtf8, keyAfter, prefixEnd, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { namespaces } from '../rows/keys.ts';
import { decodeKvValue } from '../rows/kv-row.ts';
import { earliestEndMs, isReservedName, reservedPrefix } from '../rows/stream-index.ts';
import { readStream } from './read-stream.ts';
import type { ReadOp, ReadResult } from './reads.ts';
import { scanRows } from './tiers.ts';
import type { Tiers } from './tiers.ts';

const pageMaxRows = 1000;
/** A name behind those of all hidden streams and reminders: their pages are left out. */
const reservedEnd = `${reservedPrefix}~`;
const minuteMs = 60_000;

export function listStreams(
  tiers: Tiers,
  { prefix, after, limit }: Extract<ReadOp, { readonly type: 'streams' }>,
  timeMs: number,
): ReadResult {
  const first = utf8(prefix);
  // `after` comes from clients, and may lie outside the prefix.
  const gte = after === '' || compareBytes(utf8(after), first) < 0 ? first : keyAfter(utf8(after));
  const lt = first.length === 0 ? undefined : prefixEnd(first);
  if (lt !== undefined && compareBytes(gte, lt) >= 0) return { kind: 'streams', names: [], next: undefined };
  const scan = { gte, lt, limit: Math.min(limit, pageMaxRows), maxBytes: limits.rangePageMaxBytes };
  const { rows, more } = scanRows(tiers, namespaces.streamByName, scan);
  const names = rows.flatMap(({ key, value }) => {
    const name = fromUtf8(key);
    return isThere(tiers, name, decodeKvValue(value).value, timeMs) ? [name] : [];
  });
  const last = rows.at(-1);
  const next = more && last !== undefined ? fromUtf8(last.key) : undefined;
  // Reserved names are listed only for those who ask for them.
  if (isReservedName(prefix)) return { kind: 'streams', names, next };
  const end = next !== undefined && isReservedName(next) ? reservedEnd : next;
  return { kind: 'streams', names: names.filter((name) => !isReservedName(name)), next: end };
}

/** Reads the head only of a stream that may have ended. */
function isThere(tiers: Tiers, name: string, entry: Uint8Array | undefined, timeMs: number): boolean {
  if (entry === undefined) return false;
  // Rounded, so that a read that is made again with the answers of chunks does not need further heads each time.
  if (earliestEndMs(entry) > Math.ceil(timeMs / minuteMs) * minuteMs) return true;
  return readStream(tiers, { type: 'stream', name, from: undefined, maxBytes: 1 }, timeMs).kind === 'streamRead';
}
