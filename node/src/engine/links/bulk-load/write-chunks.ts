// SPDX-License-Identifier: Apache-2.0
// Writes the staged links of one shard as a single run of chunks: first the links, then their index rows.
import { concatBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { defaultChunkFormat } from '../../../core/lifecycle/default-format.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { linkIndexes } from '../../../core/links/rows/indexes.ts';
import { decodeLinkRow } from '../../../core/links/rows/link-row.ts';
import { firstGeneration, namespaces } from '../../../core/statemachine/rows/keys.ts';
import { recordRoutingKey } from '../../../core/statemachine/rows/record-row.ts';
import { inRange } from '../../../core/statemachine/rows/routing-range.ts';
import type { KeyRange, Row } from '../../../ports/kv-engine.ts';
import type { Random } from '../../../ports/random.ts';
import { OutputWriter } from '../../cold/merge/output-writer.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { objectSource } from '../../cold/object-store/object-source.ts';
import { verifyObject } from '../../cold/object-store/verify-object.ts';
import { stagedKey } from './staged-links.ts';

export interface WriteContext extends BackupStore {
  readonly clusterId: ClusterId;
  /** Yields the staged rows of a range in key order. */
  readonly staged: (range: KeyRange) => Iterable<readonly Row[]>;
  readonly random: Random;
  /** The size at which a chunk is closed. */
  readonly targetBytes: number;
  /** Runs `verifyLoadedChunk`, possibly on another thread. Calls do not overlap. */
  readonly verify: (chunk: ChunkObject) => Promise<void>;
  /** Throws if the load was cancelled. */
  readonly yieldThread: () => Promise<void>;
}

interface Sorter {
  add(key: Uint8Array, value: Uint8Array): void;
  /** Called once, after the last `add`. */
  sorted(range: KeyRange): Iterable<readonly Row[]>;
}

const allKeys: KeyRange = { gte: Uint8Array.of(0), lt: Uint8Array.of(0xff) };

/** `onLinks` receives the number of links written since its last call. @throws ObjectStoreError, ChunkCorruptError */
export async function writeLinkChunks(
  context: WriteContext,
  shard: ShardInfo,
  onLinks: (count: number) => void,
): Promise<readonly ChunkObject[]> {
  return writeChunks(context, shard, context.staged(rangeOf(shard)), onLinks);
}

/**
 * Sorts the index rows and the shard's share of `records` in `sorter`, which must be empty.
 * @throws ObjectStoreError, ChunkCorruptError
 */
export async function writeIndexChunks(
  context: WriteContext,
  shard: ShardInfo,
  sorter: Sorter,
  records: readonly Row[],
): Promise<readonly ChunkObject[]> {
  for (const { key, value } of records)
    if (inRange(shard, recordRoutingKey(key))) sorter.add(concatBytes(Uint8Array.of(namespaces.record), key), value);
  const indexes = linkIndexes({}).map((index) => ({ index, prefix: Uint8Array.of(index.namespace) }));
  for (const page of context.staged(rangeOf(shard))) {
    for (const { key, value } of page) {
      const row = decodeLinkRow(fromUtf8(key.subarray(1)), value);
      for (const { index, prefix } of indexes) {
        const entry = index.entryOf(row);
        if (entry !== undefined) sorter.add(concatBytes(prefix, entry.key), entry.value);
      }
    }
    await context.yieldThread();
  }
  return writeChunks(context, shard, sorter.sorted(allKeys));
}

/**
 * Reads a chunk back, because a rebuild checks only the checksums of chunks, and not their rows.
 * @throws ObjectStoreError, ChunkCorruptError
 */
export async function verifyLoadedChunk(
  context: Pick<WriteContext, 'objects' | 'codec' | 'yieldThread'>,
  chunk: ChunkObject,
): Promise<void> {
  const source = objectSource(context.objects, chunk.name, chunk.sizeBytes);
  await verifyObject({ ...context, pace: async () => {} }, chunk, source);
}

/** Each chunk is verified while the next one is written. */
async function writeChunks(
  context: WriteContext,
  { id: shard }: ShardInfo,
  pages: Iterable<readonly Row[]>,
  onRows?: (count: number) => void,
): Promise<readonly ChunkObject[]> {
  const { clusterId, targetBytes, verify, yieldThread } = context;
  // Nothing can supersede a cluster before it has a manifest.
  const unlimited = { ...context, pace: async () => {}, supersession: { assertNot: async () => {} } };
  const writer = new OutputWriter(unlimited, {
    names: { generation: firstGeneration, index: 0, term: 0 },
    origin: { clusterId, shard, generations: [firstGeneration], node: '', term: 0 },
    inputs: [],
    format: defaultChunkFormat,
    targetBytes,
  });
  let verified = Promise.resolve();
  let started = 0;
  const verifyNewChunks = async (): Promise<void> => {
    for (const chunk of writer.outputs.slice(started)) {
      await verified;
      started++;
      verified = verify(chunk);
      // A later `await` reports a failure.
      verified.catch(() => {});
    }
  };
  try {
    for (const page of pages) {
      await writer.add(page);
      await verifyNewChunks();
      onRows?.(page.length);
      await yieldThread();
    }
    await writer.finish();
    await verifyNewChunks();
    return writer.outputs;
  } finally {
    await verified;
  }
}

function rangeOf({ start, end }: ShardInfo): KeyRange {
  return { gte: stagedKey(start), lt: end === undefined ? Uint8Array.of(namespaces.link + 1) : stagedKey(end) };
}
