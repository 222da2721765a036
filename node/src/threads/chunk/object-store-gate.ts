// SPDX-License-Identifier: Apache-2.0
// Holds back writes to the object store until it has passed a safety check and proved to be the cluster's store.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { ChunkContext } from '../../engine/cold/base/chunk-context.ts';
import { storeContents } from '../../engine/cold/maintenance/store-contents.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { ObjectStore } from '../../ports/object-store.ts';
import type { Random } from '../../ports/random.ts';
import {
  checkObjectStore,
  enforcedVerdict,
  verdictLine,
} from '../../services/object-store-check/check-object-store.ts';
import type { StoreReport } from '../../services/object-store-check/check-object-store.ts';

export interface ObjectStoreGate {
  readonly random: Random;
  readonly logger: Logger;
  /** Called with the reason after each unsuccessful check. */
  readonly onProblem: (why: string) => void;
  /** Called with the verdict if the node writes to a store that violates a guarantee. */
  readonly onUnsafe: (verdict: string) => void;
  readonly isStopped: () => boolean;
}

const callTimeoutMs = 15_000;
const pauseMs = 5000;
/** The pause while the cluster is forming or its shards are starting. */
const startingPauseMs = 500;
const emptyStore =
  'the object store contains none of this cluster’s objects: mount it, or correct objectStore.url. If the objects ' +
  'are lost, upload the nodes’ copies with "shortlink chunk scrub --repair"';

/**
 * Repeats the object store check, with the scope `short`, until its enforced guarantees hold. Returns false if the
 * node stops first.
 * @throws Error if the store could lose data and must not be written to
 */
export async function objectStoreIsSafe(
  store: ObjectStore,
  { random, logger, onProblem, onUnsafe, isStopped }: ObjectStoreGate,
): Promise<boolean> {
  while (!isStopped()) {
    const report = await check(store, random);
    if (typeof report === 'string') {
      onProblem(`the safety check could not run: ${report}`);
      logger.warn({ reason: report }, 'cannot check the object store; uploads are paused until the check passes');
    } else if (report.verdict === 'safe') {
      logger.info({}, 'object store check passed');
      return true;
    } else if (enforcedVerdict(report) === 'safe') {
      if (report.verdict === 'unsafe') onUnsafe(verdictLine(report));
      logger.warn({ reason: verdictLine(report) }, 'the object store did not pass every check; uploads continue');
      return true;
    } else if (enforcedVerdict(report) === 'unsafe') {
      throw new Error(
        `${verdictLine(report)}. Run "shortlink object-store check" for details, and use another object store`,
      );
    } else {
      onProblem(verdictLine(report));
      logger.warn({ reason: verdictLine(report) }, 'the object store is failing; uploads are paused');
    }
    await sleep(pauseMs);
  }
  return false;
}

/** Waits until the store has the objects that the cluster expects there. Returns false if the node stops first. */
export async function objectStoreIsOwn(
  context: Pick<ChunkContext, 'shards' | 'clock' | 'objects'>,
  { logger, onProblem, isStopped }: ObjectStoreGate,
): Promise<boolean> {
  while (!isStopped()) {
    const contents = await storeContents(context).catch((error: unknown) => {
      if (error instanceof ObjectStoreError) return error;
      throw error;
    });
    if (contents === 'expected') return true;
    if (contents !== 'unknown') {
      const reason = contents === 'missing' ? emptyStore : contents.message;
      onProblem(reason);
      logger.warn({ reason }, 'cannot find this cluster in the object store; uploads are paused');
    }
    await sleep(contents === 'unknown' ? startingPauseMs : pauseMs);
  }
  return false;
}

async function check(store: ObjectStore, random: Random): Promise<StoreReport | string> {
  try {
    return await checkObjectStore(store, random, { scope: 'short', timeoutMs: callTimeoutMs });
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    return error.message;
  }
}
