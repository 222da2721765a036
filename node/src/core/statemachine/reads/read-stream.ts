// SPDX-License-Identifier: Apache-2.0
// Reads the messages of a stream.
import { limits } from '@shortlink/common/limits.ts';
import { namespaces, shardStateKey } from '../rows/keys.ts';
import { decodeKvValue } from '../rows/kv-row.ts';
import { countOfMessages, messagesOf } from '../rows/stream-batch.ts';
import type { StreamHead } from '../rows/stream-head.ts';
import { decodeStreamHead, headAt } from '../rows/stream-head.ts';
import { batchNumberOf, streamBatchKey, streamHeadKey } from '../rows/stream-keys.ts';
import { hotScan, mergePages } from '../state/generations.ts';
import type { HotPage, HotScan } from '../state/generations.ts';
import { decodeShardState } from '../state/shard-state.ts';
import type { StateRow } from '../state/state-reader.ts';
import type { BatchRow, ReadOp, ReadResult } from './base/reads.ts';
import { getRow, scanKnownRows } from './base/tiers.ts';
import type { Tiers } from './base/tiers.ts';

const pageMaxRows = 1000;

/**
 * Returns a stream's batches, starting with the one that contains message `from`. Message numbers are consecutive, so a
 * gap in the hot tier shows that chunks must be read. A consumer at the end of the stream never reads a chunk.
 */
export function readStream(
  tiers: Tiers,
  operation: Extract<ReadOp, { readonly type: 'stream' }>,
  readerTimeMs: number,
  heldAtMs = Infinity,
): ReadResult {
  const { name, from, maxBytes, byShardTime = false } = operation;
  // Read the shard time before the head, so that the head includes every change made up to that time.
  const timeMs = byShardTime ? Math.min(shardTimeMs(tiers), heldAtMs) : readerTimeMs;
  const head = readHead(tiers, name, timeMs);
  if (head === undefined) return { kind: 'notFound' };
  const start = Math.max(from ?? head.next, head.first);
  if (start >= head.next) return { kind: 'streamRead', head, batches: [], more: false };
  const limit = { limit: pageMaxRows, maxBytes: Math.min(maxBytes, limits.rangePageMaxBytes) };
  const hot = batchesFrom((scan) => hotScan(tiers, namespaces.stream, scan), name, start, limit);
  const isHot = hot.batches[0] !== undefined && isComplete(hot, start, head.next);
  if (!isHot && tiers.cold === undefined) {
    // Batches may have been freed since the head was read. Read the head again, and start over if the stream's first
    // retained message is now after `start`.
    const laterMs = Math.max(timeMs, Math.min(shardTimeMs(tiers), heldAtMs));
    const firstNow = readHead(tiers, name, laterMs)?.first ?? Infinity;
    if (firstNow > start) return readStream(tiers, operation, laterMs, heldAtMs);
  }
  const { batches, more } =
    isHot || tiers.cold === undefined
      ? hot
      : batchesFrom((scan) => scanKnownRows(tiers, namespaces.stream, scan), name, start, limit);
  return { kind: 'streamRead', head, batches, more };
}

function readHead(tiers: Tiers, name: string, timeMs: number): StreamHead | undefined {
  const row = getRow(tiers, namespaces.stream, streamHeadKey(name));
  const content = row && decodeKvValue(row).value;
  return headAt(content && decodeStreamHead(content), timeMs);
}

/** Returns the shard time, or 0 if the replica was removed during the read. In that case, the read is retried. */
function shardTimeMs({ reader, scope }: Tiers): number {
  const row = reader.get(shardStateKey(scope));
  return row === undefined ? 0 : decodeShardState(row).timeMs;
}

/**
 * Scans one page. Returns undefined if the page needs a cold lookup, in which case the read is re-executed after that
 * lookup completes.
 */
type ScanPage = (scan: HotScan) => HotPage | undefined;

interface Batches {
  readonly batches: BatchRow[];
  readonly more: boolean;
}

function batchesFrom(
  scanPage: ScanPage,
  name: string,
  start: number,
  limit: Pick<HotScan, 'limit' | 'maxBytes'>,
): Batches {
  const scan = { gte: streamBatchKey(name, start), lt: streamBatchKey(name, Number.MAX_SAFE_INTEGER), ...limit };
  const page = scanPage(scan);
  if (page === undefined) return { batches: [], more: false };
  const [first] = page.rows;
  // Most reads start on a batch boundary and need no second scan.
  const own = first && batchNumberOf(first.key) === start ? undefined : batchAround(scanPage, name, start);
  const { rows, more } = own === undefined ? page : mergePages([{ rows: [own], more: false }, page], scan);
  const batches = rows.flatMap(({ key, value }): BatchRow[] => {
    const batch = decodeKvValue(value).value;
    return batch === undefined ? [] : [{ number: batchNumberOf(key), batch }];
  });
  return { batches, more };
}

/**
 * Returns the batch that starts before message `number` and contains it. Returns undefined if the batch was freed or
 * the number was skipped.
 */
function batchAround(scanPage: ScanPage, name: string, number: number): StateRow | undefined {
  const before = { gte: streamBatchKey(name, 0), lt: streamBatchKey(name, number), reverse: true };
  const row = scanPage({ ...before, limit: 1, maxBytes: 1 })?.rows[0];
  return row !== undefined && endOf(row) > number ? row : undefined;
}

function endOf({ key, value }: StateRow): number {
  const batch = decodeKvValue(value).value;
  return batch === undefined ? 0 : batchNumberOf(key) + countOfMessages(messagesOf(batch));
}

/**
 * Returns whether the batches include message `start` and are contiguous. On the last page, they must also reach the
 * stream's end.
 */
function isComplete({ batches, more }: Batches, start: number, end: number): boolean {
  let next = batches[0]?.number ?? 0;
  if (next > start) return false;
  for (const { number, batch } of batches) {
    if (number !== next) return false;
    next = number + countOfMessages(messagesOf(batch));
  }
  return more || next >= end;
}
