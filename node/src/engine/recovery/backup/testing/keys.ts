// SPDX-License-Identifier: Apache-2.0
// Test helpers that write and read a few keys in a cluster's first shard, and that restore the cluster.
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import type { Command } from '../../../../core/statemachine/commands/table.ts';
import { ChunkCluster } from '../../../cold/testing/chunk-cluster.ts';
import { create, engineAt, readMany, write } from '../../../testing/engine-client.ts';
import type { RestoreOptions, RestoreReport } from '../../restore/restore-cluster.ts';
import { restoreContext, restoreInMemory } from '../../restore/testing/restore-in-memory.ts';

export const keyCount = 8;

/** Sets a key, or deletes it if `text` is undefined. Returns the revision of the write. */
export async function putKey(chunks: ChunkCluster, place: number, text: string | undefined): Promise<number> {
  const { dedup } = create('unused', 'https://a.example/') as Extract<Command, { readonly type: 'createLink' }>;
  const row = { dedup, key: utf8(`0k${place}`), ifRevision: undefined };
  const command: Command =
    text === undefined ? { type: 'kvDelete', ...row } : { type: 'kvPut', ...row, value: utf8(text) };
  const result = await write(chunks.cluster, engineAt(chunks.cluster, 0), command);
  if (result.kind !== 'kv') throw new Error(`the write ended with ${result.kind}`);
  return result.revision;
}

export async function keysOf(chunks: ChunkCluster): Promise<readonly (string | undefined)[]> {
  const reads = Array.from({ length: keyCount }, (_, i) => ({ type: 'kvGet', key: utf8(`0k${i}`) }) as const);
  const mover = { until: async (what: string, done: () => boolean) => chunks.untilAtRest(what, done) };
  const results = await readMany(mover, engineAt(chunks.cluster, 0), reads);
  return results.map((result) =>
    result.kind === 'kv' && result.row !== undefined ? fromUtf8(result.row.value) : undefined,
  );
}

/** Restores a cluster from one bucket into another, and starts one node of the restored cluster. */
export async function restoreInto(
  from: MemoryBucket,
  nowMs: number,
  options: Partial<RestoreOptions>,
  bucket = new MemoryBucket(),
): Promise<{ readonly restored: ChunkCluster; readonly report: RestoreReport }> {
  const context = { ...restoreContext(from, nowMs), to: restoreContext(bucket, nowMs).to, toUrl: 's3://new' };
  const { platters, report } = await restoreInMemory(context, 1, options);
  return { restored: await ChunkCluster.start({ nodes: 1, bucket, platters }), report };
}

export function namesIn(bucket: MemoryBucket, part = ''): string[] {
  const { objects } = bucket.list({ prefix: '', limit: 100_000 });
  return objects.map(({ name }) => name).filter((name) => name.includes(part));
}

export function firstNameIn(bucket: MemoryBucket, part: string): string {
  return defined(namesIn(bucket, part)[0], `an object with ${part}`);
}
