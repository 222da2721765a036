// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of a stream's messages and of stream names.
import { compareBytes, fromUtf8, keyAfter, prefixEnd, textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { limits } from '@shortlink/common/limits.ts';
import { namespaces } from '../rows/keys.ts';
import { decodeKvValue } from '../rows/kv-row.ts';
import { earliestEndMs, isReservedName, reservedPrefix } from '../rows/stream-index.ts';
import { streamPoint } from '../rows/stream-keys.ts';
import type { ReadSpec } from './base/read-spec.ts';
import { readCodecs } from './base/reads.ts';
import type { ReadOp, ReadOpOf, ReadResult } from './base/reads.ts';
import { scanRows } from './base/tiers.ts';
import type { Tiers } from './base/tiers.ts';
import { readStream } from './read-stream.ts';

const pageMaxRows = 1000;
/**
 * A name that sorts after all reserved names (hidden streams and expiry reminders). A listing skips the reserved names
 * by continuing from this name.
 */
const reservedEnd = `${reservedPrefix}~`;

export const streamRead: ReadSpec<ReadOpOf<'stream'>> = {
  ...readCodecs.stream,
  revealedLink: ({ name }) => {
    const code = textOrUndefined(streamPoint(name));
    return code === undefined ? 'none' : { code };
  },
  routingKey: ({ name }) => streamPoint(name),
  execute: (operation, tiers, { state }) => readStream(tiers, operation, state.timeMs, state.heldAtMs),
};

export const streamsRead: ReadSpec<ReadOpOf<'streams'>> = {
  ...readCodecs.streams,
  revealedLink: () => 'none',
  execute: (operation, tiers, { state }) => listStreams(tiers, operation, state.timeMs),
};

/** Reads a page of the stream name index, skipping deleted and expired streams. */
function listStreams(
  tiers: Tiers,
  { prefix, after, limit }: Extract<ReadOp, { readonly type: 'streams' }>,
  timeMs: number,
): ReadResult {
  const first = utf8(prefix);
  // `after` is client input and may be outside the prefix.
  const gte = after === '' || compareBytes(utf8(after), first) < 0 ? first : keyAfter(utf8(after));
  const lt = first.length === 0 ? undefined : prefixEnd(first);
  if (lt !== undefined && compareBytes(gte, lt) >= 0) return { kind: 'streams', names: [], next: undefined };
  const scan = { gte, lt, limit: Math.min(limit, pageMaxRows), maxBytes: limits.rangePageMaxBytes };
  const { rows, more } = scanRows(tiers, namespaces.streamByName, scan);
  const names = rows.flatMap(({ key, value }) => {
    const name = fromUtf8(key);
    return exists(tiers, name, decodeKvValue(value).value, timeMs) ? [name] : [];
  });
  const last = rows.at(-1);
  const next = more && last !== undefined ? fromUtf8(last.key) : undefined;
  // Reserved names are listed only when the prefix requests them.
  if (isReservedName(prefix)) return { kind: 'streams', names, next };
  const end = next !== undefined && isReservedName(next) ? reservedEnd : next;
  return { kind: 'streams', names: names.filter((name) => !isReservedName(name)), next: end };
}

/** Returns whether a stream in the name index still exists. Reads its head only if the stream may have expired. */
function exists(tiers: Tiers, name: string, entry: Uint8Array | undefined, timeMs: number): boolean {
  if (entry === undefined) return false;
  // Round the time up to a whole minute, so that a read that is re-executed after its cold lookups needs the same
  // stream heads on each pass.
  if (earliestEndMs(entry) > Math.ceil(timeMs / minuteMs) * minuteMs) return true;
  return readStream(tiers, { type: 'stream', name, from: undefined, maxBytes: 1 }, timeMs).kind === 'streamRead';
}
