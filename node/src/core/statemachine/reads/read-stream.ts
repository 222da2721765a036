// SPDX-License-Identifier: Apache-2.0
// Reads the messages of a stream, and lists streams by their names.
import { defined } from '@shortlink/common/assert.ts';
import { limits } from '@shortlink/common/limits.ts';
import { namespaces, shardStateKey } from '../rows/keys.ts';
import { decodeKvValue } from '../rows/kv-row.ts';
import { countOfMessages, messagesOf } from '../rows/stream-batch.ts';
import { decodeStreamHead, headAt } from '../rows/stream-head.ts';
import { batchNumberOf, streamBatchKey, streamHeadKey } from '../rows/stream-keys.ts';
import { hotScan } from '../state/generations.ts';
import type { HotPage, HotScan } from '../state/generations.ts';
import { decodeShardState } from '../state/shard-state.ts';
import type { BatchRow, ReadOp, ReadResult } from './reads.ts';
import { getRow, scanRows } from './tiers.ts';
import type { Tiers } from './tiers.ts';

const pageMaxRows = 1000;

/**
 * Returns the batches from the one that has the message `from` on. Numbers are dense, so it shows whether the hot rows are all there
 * are: a reader at the end of a stream asks no chunk.
 */
export function readStream(
  tiers: Tiers,
  { name, from, maxBytes, byShardTime = false }: Extract<ReadOp, { readonly type: 'stream' }>,
  readerTimeMs: number,
): ReadResult {
  // Read before the head, which is then no older.
  const timeMs = byShardTime ? shardTimeMs(tiers) : readerTimeMs;
  const row = getRow(tiers, namespaces.stream, streamHeadKey(name));
  const content = row && decodeKvValue(row).value;
  const head = headAt(content && decodeStreamHead(content), timeMs);
  if (head === undefined) return { kind: 'notFound' };
  const start = Math.max(from ?? head.next, head.first);
  if (start >= head.next) return { kind: 'streamRead', head, batches: [], more: false };
  const limit = { limit: pageMaxRows, maxBytes: Math.min(maxBytes, limits.rangePageMaxBytes) };
  const hot = batchesFrom((scan) => hotScan(tiers, namespaces.stream, scan), name, start, limit);
  const isHot = hot.batches[0] !== undefined && isComplete(hot, start, head.next);
  const { batches, more } =
    isHot || tiers.cold === undefined
      ? hot
      : batchesFrom((scan) => scanRows(tiers, namespaces.stream, scan), name, start, limit);
  return { kind: 'streamRead', head, batches, more };
}

function shardTimeMs({ reader, scope }: Tiers): number {
  return decodeShardState(defined(reader.get(shardStateKey(scope)), 'state of the shard')).timeMs;
}

interface Batches {
  readonly batches: BatchRow[];
  readonly more: boolean;
}

function batchesFrom(
  scanPage: (scan: HotScan) => HotPage,
  name: string,
  start: number,
  limit: Pick<HotScan, 'limit' | 'maxBytes'>,
): Batches {
  const before = { gte: streamBatchKey(name, 0), lt: streamBatchKey(name, start + 1), reverse: true };
  const [own] = scanPage({ ...before, limit: 1, maxBytes: 1 }).rows;
  // The last batch before a number may end before it: a message of an older one was deleted, or numbers were left out.
  const gte = own !== undefined && endOf(own) > start ? own.key : streamBatchKey(name, start);
  const { rows, more } = scanPage({ gte, lt: streamBatchKey(name, Number.MAX_SAFE_INTEGER), ...limit });
  const batches = rows.flatMap(({ key, value }): BatchRow[] => {
    const batch = decodeKvValue(value).value;
    return batch === undefined ? [] : [{ number: batchNumberOf(key), batch }];
  });
  return { batches, more };
}

function endOf({ key, value }: { readonly key: Uint8Array; readonly value: Uint8Array }): number {
  const batch = decodeKvValue(value).value;
  return batch === undefined ? 0 : batchNumberOf(key) + countOfMessages(messagesOf(batch));
}

/** Returns whether the batches begin at or before `start` and follow each other without a gap, to the end if there are no more. */
function isComplete({ batches, more }: Batches, start: number, end: number): boolean {
  let next = batches[0]?.number ?? 0;
  if (next > start) return false;
  for (const { number, batch } of batches) {
    if (number !== next) return false;
    next = number + countOfMessages(messagesOf(batch));
  }
  return more || next >= end;
}
