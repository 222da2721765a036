// SPDX-License-Identifier: Apache-2.0
// Looks for another history as soon as a node starts, because a rollback always involves a start, and new links wait.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { Timers } from '../../../ports/clock.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';

const tickMs = 100;
/**
 * A cluster must accept links even if its object store hangs. The limit applies to each attempt, and exceeds the time
 * for which an attempt waits for the meta group.
 */
const attemptMaxMs = 10_000;

interface CheckPorts {
  readonly shards: { map(): { readonly clusterId: ClusterId } | undefined };
  readonly history: Pick<ChunkContext['history'], 'isOwn'>;
  readonly timers: Timers;
}

/** Resolves once `history` has a result, or the object store has failed or does not respond. */
export async function awaitFirstCheck({ shards, history, timers }: CheckPorts): Promise<void> {
  for (;;) {
    const clusterId = shards.map()?.clusterId;
    const attempt = clusterId === undefined ? undefined : history.isOwn(clusterId).then(() => true, isFinalFailure);
    if (attempt !== undefined && (await endsWait(attempt, timers))) return;
    await tick(timers);
  }
}

/** Counts ticks instead of elapsed time, so that a stalled thread is not mistaken for a store that hangs. */
async function endsWait(attempt: Promise<boolean>, timers: Timers): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < attemptMaxMs; waitedMs += tickMs) {
    const result = await Promise.race([attempt, tick(timers)]);
    if (result !== undefined) return result;
  }
  return true;
}

async function tick(timers: Timers): Promise<undefined> {
  return new Promise((resolve) => void timers.after(tickMs, () => resolve(undefined)));
}

/** After a start, the meta group has no leader at first. */
function isFinalFailure(error: unknown): boolean {
  if (error instanceof ServiceError || error instanceof ObjectStoreError) return error instanceof ObjectStoreError;
  throw error;
}
