// SPDX-License-Identifier: Apache-2.0
// Holds back writes to the object store until it has passed a safety check and proved to be the cluster's store.
import { leftoverTestObjects } from '@shortlink/common/admin/store-check-messages.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import type { Logger } from 'pino';
import type { ChunkContext } from '../../engine/cold/base/chunk-context.ts';
import { storeContents } from '../../engine/cold/maintenance/store-contents.ts';
import type { ObjectStoreHealth } from '../../engine/cold/object-store/object-store-health.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { ObjectStore } from '../../ports/object-store.ts';
import type { Random } from '../../ports/random.ts';
import { RepeatedCheck, verdictLine } from '../../services/admin/object-store-check/check-object-store.ts';

export interface ObjectStoreGate {
  readonly random: Random;
  readonly logger: Logger;
  readonly sleep: (durationMs: number) => Promise<void>;
  /** Called with the reason after each unsuccessful check. */
  readonly onProblem: (why: string) => void;
  readonly isStopped: () => boolean;
}

const callTimeoutMs = 15_000;
const pauseMs = 5000;
/** A check makes hundreds of requests, and a versioned bucket keeps its deleted test objects. */
const backoffMaxMs = 10 * minuteMs;
const unsafeAdvice = 'run "shortlink object-store check", fix or replace the object store, and restart the node';
/** The pause while the cluster is forming or its shards are starting. */
const startingPauseMs = 500;
const emptyStore =
  'the object store contains none of this cluster’s objects: mount it, or correct objectStore.url. If the objects ' +
  'are lost, upload the nodes’ copies with "shortlink chunk scrub --repair"';

/**
 * Enables uploads once the object store passes its safety check, and either has this cluster's objects or is being
 * repaired. Until then, replicas only compare the digests of sealed generations.
 */
export async function openGate(
  gate: { isSafe: boolean; isOpen: boolean },
  storeHealth: ObjectStoreHealth,
  context: ChunkContext,
  { logger, isStopping }: { readonly logger: Logger; readonly isStopping: () => boolean },
): Promise<void> {
  const checks: ObjectStoreGate = {
    logger,
    random: context.random,
    sleep: async (durationMs) => new Promise((resolve) => void context.timers.after(durationMs, resolve)),
    onProblem: (why) => storeHealth.closed(why),
    isStopped: () => isStopping() || gate.isOpen,
  };
  gate.isSafe = await objectStoreIsSafe(context.objects, checks);
  if (!gate.isSafe) return;
  storeHealth.closed(undefined);
  if (await objectStoreIsOwn(context, checks)) gate.isOpen = true;
  storeHealth.closed(undefined);
}

/**
 * Repeats the object store check, with the scope `short`, until its guarantees hold. Returns false if the
 * node stops first, or if the store could lose data. That verdict is final, because a faulty store can pass by chance.
 */
export async function objectStoreIsSafe(
  store: ObjectStore,
  { random, logger, sleep, onProblem, isStopped }: ObjectStoreGate,
): Promise<boolean> {
  const check = new RepeatedCheck(random, { scope: 'short', timeoutMs: callTimeoutMs });
  let backoffMs = pauseMs;
  while (!isStopped()) {
    const report = await check.run(store).catch(storeError);
    if (report instanceof ObjectStoreError) {
      onProblem(`the safety check could not run: ${report.message}`);
      logger.warn(
        { reason: report.message },
        'cannot check the object store; uploads are paused until the check passes',
      );
      await sleep(pauseMs);
    } else if (report.verdict === 'safe') {
      logger.info({}, 'object store check passed');
      return true;
    } else if (report.verdict === 'unsafe') {
      const reason = `${unsafeAdvice}. ${verdictLine(report)}`;
      onProblem(reason);
      logger.error({ reason }, 'the object store is unsafe; uploads are paused');
      return false;
    } else {
      const { leftBehind } = report;
      const reason = leftBehind === undefined ? verdictLine(report) : `${leftoverTestObjects}: ${leftBehind}`;
      onProblem(reason);
      logger.warn({ reason }, 'the object store is failing; uploads are paused');
      await sleep(backoffMs);
      backoffMs = Math.min(2 * backoffMs, backoffMaxMs);
    }
  }
  return false;
}

/** Waits until the store has the objects that the cluster expects there. Returns false if the node stops first. */
async function objectStoreIsOwn(
  context: Pick<ChunkContext, 'shards' | 'clock' | 'objects'>,
  { logger, sleep, onProblem, isStopped }: ObjectStoreGate,
): Promise<boolean> {
  while (!isStopped()) {
    const contents = await storeContents(context).catch(storeError);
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

function storeError(error: unknown): ObjectStoreError {
  if (error instanceof ObjectStoreError) return error;
  throw error;
}
