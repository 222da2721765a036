// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { referencedObjects } from '../../../core/lifecycle/object-status.ts';
import type { FullLifecycle, ReferencedObject } from '../../../core/lifecycle/object-status.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { RepairOutcome } from '../../../ports/chunk-maintenance.ts';
import { callWithin } from '../../../ports/deadline.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { readLifecycleNow } from '../base/read-lifecycle-now.ts';
import { copySource } from '../copies/nearest-source.ts';
import { passes, verifyObject } from '../object-store/verify-object.ts';
import { restoreChunk } from './restore-chunk.ts';

const proposeTimeoutMs = 10_000;
/** How long to wait for other merges and for the repair itself. Both are limited by `chunks.bytesPerSecond`. */
const waitMaxMs = 30 * 60_000;
const pollMs = 250;
/** The maximum number of merges to wait for, including the repair itself. */
const attemptsMax = 8;

/**
 * Repairs a missing or damaged object through the normal lifecycle steps, so that the result is verified as usual:
 * - A generation's object is abandoned, and the generation is uploaded again.
 * - A merge output is abandoned together with its merge.
 * - A chunk is rewritten from a copy, by a merge with that chunk as its only input. Another node verifies the new
 *   object, which then replaces the old one. If no node has an intact copy, the object is restored from the backup store.
 */
export async function repairObject(
  context: ChunkContext,
  shard: ShardId,
  referenced: ReferencedObject,
): Promise<RepairOutcome> {
  const { kind, object } = referenced;
  try {
    if (kind === 'chunk') return await rewriteChunk(context, shard, referenced.record);
    const command: Command =
      kind === 'generation'
        ? { type: 'readback', generation: referenced.record.id, object: object.name, digest: undefined }
        : { type: 'mergeAbandoned', merge: referenced.record.id };
    await context.shards.write(shard, [command], callWithin(context.clock, proposeTimeoutMs));
    // Check the result, because the command has no effect if the object has meanwhile become a chunk.
    const after = await referenceNow(context, shard, object.name);
    if (after === undefined) return 'repaired';
    return after.kind === 'chunk' ? await rewriteChunk(context, shard, after.record) : 'failed';
  } catch (error) {
    if (!(error instanceof ServiceError || error instanceof ObjectStoreError)) throw error;
    context.observer.failed(`repairing ${object.name}`, error);
    return 'failed';
  }
}

/**
 * Returns the record that currently references an object, if any.
 * @throws ServiceError
 */
export async function referenceNow(
  context: ChunkContext,
  shard: ShardId,
  name: string,
): Promise<ReferencedObject | undefined> {
  const { records } = await readLifecycleNow(context, shard);
  return referencedObjects(records).find(({ object }) => object.name === name);
}

async function rewriteChunk(context: ChunkContext, shard: ShardId, chunk: ChunkRecord): Promise<RepairOutcome> {
  const { object } = chunk;
  if (await isLost(context, shard, chunk)) return restoreChunk(context, object);
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    // Another merge of the shard may run first, and may include this chunk.
    const view = await waitUntilNoMerge(context, shard);
    if (view === undefined) return 'failed';
    if (view.records.chunks.every((one) => one.object.name !== object.name)) {
      context.observer.count('repaired', object.sizeBytes);
      return 'repaired';
    }
    const { chunkSetVersion } = view;
    const merge: Command = { type: 'merge', node: context.self, inputs: [object.name], chunkSetVersion };
    await context.shards.write(shard, [merge], callWithin(context.clock, proposeTimeoutMs));
  }
  return 'failed';
}

/** Returns whether the shard still needs the chunk, and no node has an undamaged copy. */
async function isLost(context: ChunkContext, shard: ShardId, { object, holders }: ChunkRecord): Promise<boolean> {
  const nodes = new Set([context.self, ...holders]);
  for (const node of nodes) {
    if (await passes(verifyObject(context, object, copySource(context, object, node)))) return false;
    // The node may have dropped its copy because a merge replaced the chunk, or because the copy moved.
    const current = await referenceNow(context, shard, object.name);
    if (current?.kind !== 'chunk') return false;
    for (const holder of current.record.holders) nodes.add(holder);
  }
  return true;
}

/** Waits until no merge is in progress, and returns the lifecycle. Returns undefined on timeout. */
async function waitUntilNoMerge(context: ChunkContext, shard: ShardId): Promise<FullLifecycle | undefined> {
  const endMs = context.clock.monotonicMs() + waitMaxMs;
  while (context.clock.monotonicMs() < endMs) {
    const view = await readLifecycleNow(context, shard);
    if (view.records.merge === undefined) return view;
    await new Promise<void>((resolve) => void context.timers.after(pollMs, resolve));
  }
  return undefined;
}
