// SPDX-License-Identifier: Apache-2.0
// Waits until shards' rows can be restored from the object store, for `shortlink shard upload --wait`.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Generation, ShardChunks } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import type { Api } from './api-client.ts';
import { clientOf } from './api-client.ts';
import { stepCount, stepsDone, describeWaits } from './generation-waits.ts';
import { readAllChunks } from './read-chunks.ts';

/** A generation to wait for. The wait also covers all older generations of the same shard. 0 stands for none. */
export interface AwaitedGeneration {
  readonly shard: number;
  readonly generation: number;
}

interface Pending {
  readonly shard: number;
  /** Undefined if the generations are retired, but the manifests that name their chunks are not published yet. */
  readonly generation: Generation | undefined;
}

interface WaitOptions {
  readonly deadline: AbortSignal;
  /** Used only in the timeout message. */
  readonly timeoutMs: number;
  readonly io: Io;
}

const pollMs = 250;
/** The maximum number of generations listed in the timeout message. */
const namedMax = 10;

/**
 * Polls until the generations are retired and published, and shows progress on a terminal.
 * @throws CliError on timeout
 */
export async function waitForRetirement(
  api: Api,
  awaited: readonly AwaitedGeneration[],
  { deadline, timeoutMs, io }: WaitOptions,
): Promise<void> {
  const goals = new Map(awaited.map(({ shard, generation }) => [shard, generation]));
  let pending: readonly Pending[] | undefined;
  let failure: string | undefined;
  let total = 0;
  while (goals.size > 0) {
    const [only] = goals.size === 1 ? goals.keys() : [];
    try {
      pending = pendingOf((await readAllChunks(clientOf(api), { shard: only, limit: 0 })).shards, goals);
      failure = undefined;
      if (pending.length === 0) break;
      // Forget finished shards, because later uploads make a shard unpublished again.
      const unfinished = new Set(pending.map(({ shard }) => shard));
      for (const shard of goals.keys()) if (!unfinished.has(shard)) goals.delete(shard);
      total = Math.max(total, pending.length);
      showWaiting(io, pending, total);
    } catch (error) {
      // Keep polling, because a node may be restarting or a shard may temporarily have no leader.
      if (!(error instanceof CliError) || error.exit !== 'unavailable') throw error;
      failure = error.message;
    }
    if (deadline.aborted) throw new CliError('unavailable', timeoutText(pending ?? [], failure, timeoutMs));
    await sleep(pollMs, undefined, { signal: deadline }).catch(() => undefined);
  }
  clearProgress(io);
}

function pendingOf(shards: readonly ShardChunks[], goals: ReadonlyMap<number, number>): readonly Pending[] {
  const gone = [...goals.keys()].find((id) => shards.every(({ shard }) => shard !== id));
  if (gone !== undefined) throw new CliError('conflict', `shard ${gone} was split or merged; repeat the upload`);
  return shards.flatMap(({ shard, generations, isPublished }): readonly Pending[] => {
    const goal = goals.get(shard);
    if (goal === undefined) return [];
    const waiting = generations.filter(({ id, state }) => state !== 'active' && id <= goal);
    if (waiting.length === 0 && !isPublished) return [{ shard, generation: undefined }];
    return waiting.map((generation) => ({ shard, generation })).toReversed();
  });
}

function showWaiting(io: Io, pending: readonly Pending[], total: number): void {
  const [first] = pending;
  if (first === undefined) return;
  const done = pending.reduce((sum, { generation }) => sum + stepsDone(generation?.waitsFor ?? []), 0);
  const behind = (total - pending.length) * (stepCount + 1) + done;
  showProgress(io, pendingText(first), behind, total * (stepCount + 1));
}

function pendingText({ shard, generation }: Pending): string {
  if (generation === undefined) return `shard ${shard} waits for its manifests to reach the object store`;
  return `generation ${generation.id} of shard ${shard} waits for ${describeWaits(generation.waitsFor)}`;
}

function timeoutText(pending: readonly Pending[], failure: string | undefined, timeoutMs: number): string {
  const more = pending.length - namedMax;
  return [
    `timed out after ${timeoutMs} ms; the upload continues in the background`,
    ...pending.slice(0, namedMax).map(pendingText),
    ...(more > 0 ? [`and ${more} more`] : []),
    ...(failure === undefined ? [] : [failure]),
  ].join('\n');
}
