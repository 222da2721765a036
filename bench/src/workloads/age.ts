// SPDX-License-Identifier: Apache-2.0
// Measures what a shard costs in each year of steady use. Read `age/aging-node.ts` next.
import { defined } from '@shortlink/common/assert.ts';
import { zlibChunkCodec } from '../../../node/src/adapters/system/zlib-chunk-codec.ts';
import { openTail } from '../../../node/src/core/chunk/chunk-source.ts';
import type { ChunkObject } from '../../../node/src/core/lifecycle/types.ts';
import { startAgingNode } from '../age/aging-node.ts';
import { ChunkBucket } from '../age/chunk-bucket.ts';
import { DailyUse } from '../age/daily-use.ts';
import type { Usage } from '../age/daily-use.ts';
import { renderTable } from '../report/text.ts';
import type { BenchPlan } from './plan.ts';

interface Life extends Usage {
  readonly chunkBytes: number;
  readonly periods: number;
  readonly periodDays: number;
}

export interface Period {
  /** At the end of the period. */
  readonly chunks: number;
  readonly residentBytes: number;
  /** Daily averages. `storedBytes` includes replaced chunks that are not yet deleted. */
  readonly shardBytes: number;
  readonly storedBytes: number;
  /** Totals of the period. */
  readonly rewrittenBytes: number;
  readonly uploadedBytes: number;
  readonly backedUpBytes: number;
}

const decade = { periods: 10, periodDays: 365, chunkBytes: 64 * 1024 };
const lives: Readonly<Record<string, Life>> = {
  'creates and expiry': { ...decade, createsPerDay: 20, clicksPerDay: 0, purgeEveryDays: Infinity },
  // A link gets about as many clicks as at the design load. Their rows take most of the time, so there are fewer links.
  'with clicks and purges': { ...decade, createsPerDay: 2, clicksPerDay: 33, purgeEveryDays: 91 },
};

export async function benchAge(plan: BenchPlan): Promise<{ readonly text: string }> {
  const tables: string[] = [];
  for (const [name, life] of Object.entries(lives).filter(([row]) => plan.isSelected(row))) {
    const rows: string[][] = [];
    plan.progress(`${name}, year 1`);
    for await (const year of periodsOf(life)) {
      rows.push([String(rows.length + 1), ...cellsOf(year)]);
      plan.progress(`${name}, year ${rows.length + 1}`);
    }
    const sizes = ['shard', 'stored', 'resident', 'rewritten', 'uploaded', 'backed up'].map((size) => `${size} kB`);
    const table = renderTable(['year', 'chunks', ...sizes, 'shard sizes rewritten'], rows);
    tables.push(`${name}, ${life.createsPerDay} links per day\n${table}`);
  }
  return { text: tables.join('\n\n') };
}

function cellsOf(year: Period): string[] {
  const { chunks, shardBytes, storedBytes, residentBytes, rewrittenBytes, uploadedBytes, backedUpBytes } = year;
  const sizes = [shardBytes, storedBytes, residentBytes, rewrittenBytes, uploadedBytes, backedUpBytes];
  return [String(chunks), ...sizes.map((bytes) => (bytes / 1000).toFixed(0)), (rewrittenBytes / shardBytes).toFixed(1)];
}

export async function* periodsOf(life: Life, objects: ChunkBucket = new ChunkBucket()): AsyncGenerator<Period> {
  const backups = new ChunkBucket();
  const node = await startAgingNode({ objects, backups, chunkBytes: life.chunkBytes });
  const use = new DailyUse(node, life);
  for (let period = 0; period < life.periods; period++) {
    const before = {
      rewritten: objects.rewrittenBytes,
      uploaded: objects.writtenBytes,
      backedUp: backups.writtenBytes,
    };
    let shardBytes = 0;
    let storedBytes = 0;
    for (let day = 0; day < life.periodDays; day++) {
      await node.finish(use.day());
      await node.passDay();
      shardBytes += node.chunks().reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) / life.periodDays;
      storedBytes += objects.storedBytes / life.periodDays;
    }
    const chunks = node.chunks();
    yield {
      chunks: chunks.length,
      shardBytes,
      storedBytes,
      residentBytes: await residentBytesOf(objects, chunks),
      rewrittenBytes: objects.rewrittenBytes - before.rewritten,
      uploadedBytes: objects.writtenBytes - before.uploaded,
      backedUpBytes: backups.writtenBytes - before.backedUp,
    };
  }
}

/** Returns the memory that a replica needs to read these chunks, without the optional filters and index pages. */
async function residentBytesOf(objects: ChunkBucket, chunks: readonly ChunkObject[]): Promise<number> {
  let bytes = 0;
  for (const { name, sizeBytes: chunkBytes } of chunks) {
    const body = defined(objects.get(name), name);
    const source = { read: async (offset: number, length: number) => body.slice(offset, offset + length) };
    bytes += (await openTail(source, { codec: zlibChunkCodec, chunkBytes })).requiredBytes;
  }
  return bytes;
}
