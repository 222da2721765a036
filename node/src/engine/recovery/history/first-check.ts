// SPDX-License-Identifier: Apache-2.0
// Looks for another history as soon as a node starts, because a rollback always involves a start, and new links wait.
import { ServiceError } from '@shortlink/common/errors.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';

const retryMs = 50;
/** A cluster must accept links even if its object store hangs or its meta group has no quorum. */
const waitMaxMs = 10_000;

/** Resolves once `context.history` has a result, the object store has failed, or `waitMaxMs` have passed. */
export async function awaitFirstCheck({ shards, history, timers }: ChunkContext): Promise<void> {
  const wait = { isOver: false };
  const check = async (): Promise<void> => {
    while (!wait.isOver) {
      const clusterId = shards.map()?.clusterId;
      if (clusterId !== undefined && (await history.isOwn(clusterId).then(() => true, isFinalFailure))) return;
      await new Promise<void>((resolve) => void timers.after(retryMs, resolve));
    }
  };
  const expiry = Promise.withResolvers<void>();
  const cancel = timers.after(waitMaxMs, expiry.resolve);
  await Promise.race([check(), expiry.promise]).finally(() => {
    wait.isOver = true;
    cancel();
  });
}

/** After a start, the meta group has no leader at first. */
function isFinalFailure(error: unknown): boolean {
  if (error instanceof ServiceError || error instanceof ObjectStoreError) return error instanceof ObjectStoreError;
  throw error;
}
