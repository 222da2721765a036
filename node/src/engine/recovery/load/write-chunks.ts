// SPDX-License-Identifier: Apache-2.0
// Writes the staged links of one shard as a single run of chunks: first the links, then their index rows.
import { concatBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { defaultChunkFormat } from '../../../core/lifecycle/default-format.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { linkIndexes } from '../../../core/statemachine/rows/indexes.ts';
import { firstGeneration, namespaces } from '../../../core/statemachine/rows/keys.ts';
import { decodeLinkRow } from '../../../core/statemachine/rows/link-row.ts';
import type { KeyRange, KvEngine, KvReader, Row } from '../../../ports/kv-engine.ts';
import type { Random } from '../../../ports/random.ts';
import { OutputWriter } from '../../cold/merge/output-writer.ts';
import { objectSource } from '../../cold/object-store/object-source.ts';
import { verifyObject } from '../../cold/object-store/verify-object.ts';
import type { BackupStore } from '../backup/documents.ts';
import { stagedKey } from './staged-links.ts';

export interface WriteContext extends BackupStore {
  readonly clusterId: ClusterId;
  readonly staged: KvReader;
  readonly random: Random;
  /** The size at which a chunk is closed. */
  readonly targetBytes: number;
  /** Throws if the load was cancelled. */
  readonly yieldThread: () => Promise<void>;
}

const pageRows = 4096;
const allKeys: KeyRange = { gte: Uint8Array.of(0), lt: Uint8Array.of(0xff) };

/** `onLinks` receives the number of links written since its last call. @throws ObjectStoreError, ChunkCorruptError */
export async function writeLinkChunks(
  context: WriteContext,
  shard: ShardInfo,
  onLinks: (count: number) => void,
): Promise<readonly ChunkObject[]> {
  return writeChunks(context, shard, pagesOf(context.staged, rangeOf(shard)), onLinks);
}

/** Sorts the index rows in `sorter`, which must be empty. @throws ObjectStoreError, ChunkCorruptError */
export async function writeIndexChunks(
  context: WriteContext,
  shard: ShardInfo,
  sorter: KvEngine,
): Promise<readonly ChunkObject[]> {
  const indexes = linkIndexes({});
  for (const page of pagesOf(context.staged, rangeOf(shard))) {
    const batch = sorter.batch();
    for (const { key, value } of page) {
      const row = decodeLinkRow(fromUtf8(key.subarray(1)), value);
      for (const index of indexes) {
        const entry = index.entryOf(row);
        if (entry !== undefined)
          batch.put('state', concatBytes(Uint8Array.of(index.namespace), entry.key), entry.value);
      }
    }
    sorter.write(batch, { sync: false });
    await context.yieldThread();
  }
  return writeChunks(context, shard, pagesOf(sorter, allKeys));
}

/** Reads each chunk back, because a rebuild checks only the checksums of chunks, and not their rows. */
async function writeChunks(
  context: WriteContext,
  { id: shard }: ShardInfo,
  pages: Iterable<readonly Row[]>,
  onRows?: (count: number) => void,
): Promise<readonly ChunkObject[]> {
  const { clusterId, objects, targetBytes, yieldThread } = context;
  // Nothing can supersede a cluster before it has a manifest.
  const unlimited = { ...context, pace: async () => {}, supersession: { assertNot: async () => {} } };
  const writer = new OutputWriter(unlimited, {
    names: { generation: firstGeneration, index: 0, term: 0 },
    origin: { clusterId, shard, generations: [firstGeneration], node: '', term: 0 },
    inputs: [],
    format: defaultChunkFormat,
    targetBytes,
  });
  for (const page of pages) {
    await writer.add(page);
    onRows?.(page.length);
    await yieldThread();
  }
  const chunks = await writer.finish();
  for (const chunk of chunks) await verifyObject(unlimited, chunk, objectSource(objects, chunk.name, chunk.sizeBytes));
  return chunks;
}

function rangeOf({ start, end }: ShardInfo): KeyRange {
  return { gte: stagedKey(start), lt: end === undefined ? Uint8Array.of(namespaces.link + 1) : stagedKey(end) };
}

function* pagesOf(store: KvReader, range: KeyRange): Generator<readonly Row[]> {
  const cursor = store.cursor('state', range);
  try {
    for (let page = cursor.next(pageRows); page.length > 0; page = cursor.next(pageRows)) yield page;
  } finally {
    cursor.close();
  }
}
