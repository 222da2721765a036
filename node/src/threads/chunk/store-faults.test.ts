// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Rejects or hangs each kind of request in turn, during a start, uploads, a backup, a verification and a restore.
import { defined } from '@shortlink/common/assert.ts';
import { pino } from 'pino';
import { describe, expect, test } from 'vitest';
import { MemoryBucket } from '../../../sim/object-store/memory-bucket.ts';
import type { CallOutcome, ObjectFaults, ObjectOperation } from '../../../sim/object-store/object-faults.ts';
import { SimObjectStore } from '../../../sim/object-store/sim-object-store.ts';
import { SimRandom } from '../../../sim/world/sim-random.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { zlibChunkCodec } from '../../adapters/system/zlib-chunk-codec.ts';
import { ChunkCluster } from '../../engine/cold/testing/chunk-cluster.ts';
import { addChunk, startBackupCluster } from '../../engine/recovery/backup/testing/backup-cluster.ts';
import { keysOf, namesIn, putKey } from '../../engine/recovery/backup/testing/keys.ts';
import { restoredValues, runFor } from '../../engine/recovery/history/testing/two-histories.ts';
import { restoreContext, restoreInMemory } from '../../engine/recovery/restore/testing/restore-in-memory.ts';
import { during } from '../../engine/testing/large-messages.ts';
import type { Timers } from '../../ports/clock.ts';
import { callWithin } from '../../ports/deadline.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import { BackupStoreCheck } from '../health/backup-store-check.ts';
import { objectStoreIsSafe } from './object-store-gate.ts';

const uploads = ['startUpload', 'writePart', 'complete'] as const;
const cleanups: readonly ObjectOperation[] = ['abort', 'abortUploads'];
const operations = ['put', ...uploads, 'get', 'getRange', 'head', 'list', 'delete', ...cleanups] as const;
const cause = /key is disabled|no response/;

interface Row {
  readonly operation: ObjectOperation;
  readonly mode: 'is rejected' | 'hangs';
}

/** Lets a hung request reach its deadline at once. */
const instantTimers: Timers = {
  after: (_, run) => {
    const timer = setImmediate(run);
    return () => clearImmediate(timer);
  },
};

class Fault implements ObjectFaults {
  isActive = false;
  readonly #row: Row;

  constructor(row: Row) {
    this.#row = row;
  }

  next(operation: ObjectOperation): CallOutcome {
    if (!this.isActive || operation !== this.#row.operation) return { delayMs: 0, fault: undefined };
    if (this.#row.mode === 'hangs') return { delayMs: 0, fault: 'timeoutBefore' };
    throw new ObjectStoreError('invalid', '400 the key is disabled');
  }

  storeOn(bucket: MemoryBucket) {
    const objects = new SimObjectStore({ bucket, clock: systemClock, timers: instantTimers, faults: this });
    return { objects, codec: zlibChunkCodec };
  }
}

const rows = operations.flatMap((operation): Row[] => [
  { operation, mode: 'is rejected' },
  { operation, mode: 'hangs' },
]);

describe.each(rows)('at startup, if $operation $mode', (row) => {
  test('the node reports the cause, backs off, adds no test objects, and recovers', async () => {
    const fault = new Fault(row);
    const bucket = new MemoryBucket();
    const problems: string[] = [];
    const counts = new Set<number>();
    let pauseMs = 0;
    fault.isActive = true;
    const isSafe = await objectStoreIsSafe(fault.storeOn(bucket).objects, {
      random: new SimRandom(1),
      logger: pino({ enabled: false }),
      sleep: async (durationMs) => {
        pauseMs = durationMs;
        counts.add(namesIn(bucket).length);
        fault.isActive = problems.length < 3;
      },
      onProblem: (why) => void problems.push(why),
      isStopped: () => problems.length > 3,
    });
    expect(isSafe).toBe(true);
    const failures = cleanups.includes(row.operation) ? 0 : 3;
    expect(problems).toEqual(Array.from({ length: failures }, () => expect.stringMatching(cause)));
    // A check whose first listing fails writes nothing.
    expect(pauseMs > 5000).toBe(failures > 0 && row.operation !== 'list');
    expect(counts.size).toBeLessThanOrEqual(1);
    expect(namesIn(bucket)).toEqual([]);
  });

  test('the backup store is not called unsafe, and gains no test objects', async () => {
    const fault = new Fault(row);
    const bucket = new MemoryBucket();
    const openStore = async () => fault.storeOn(bucket).objects;
    const check = new BackupStoreCheck({ openStore, clock: systemClock, random: new SimRandom(1) });
    fault.isActive = true;
    await check.refresh();
    const leftBehind = namesIn(bucket);
    await Promise.allSettled([check.require()]);
    expect(namesIn(bucket)).toEqual(leftBehind);
    expect(check.problems.map(({ reason }) => reason)).not.toContain('BackupStoreUnsafe');
    fault.isActive = false;
    await check.require();
    expect(check.problems).toEqual([]);
  });
});

describe.each(rows)('on a running cluster, if $operation $mode', (row) => {
  const options = { tags: row.mode === 'hangs' ? ['slow'] : [] };

  test('requests are served, retries do not fill the bucket, and uploads resume', options, async () => {
    const fault = new Fault(row);
    const chunks = await ChunkCluster.start({ nodes: 1, faults: fault });
    await addChunk(chunks, 0);
    fault.isActive = true;
    await putKey(chunks, 1, 'y'.repeat(5000));
    await putKey(chunks, 2, 'during');
    await runFor(chunks, 10_000);
    const stored = chunks.objects('').length;
    await runFor(chunks, row.mode === 'hangs' ? 200_000 : 20_000);
    expect(chunks.objects('').length).toBeLessThanOrEqual(stored + 2);
    expect(await keysOf(chunks)).toContain('during');
    fault.isActive = false;
    await runFor(chunks, row.mode === 'hangs' ? 200_000 : 20_000);
    expect(await restoredValues(chunks.bucket)).toContain('during');
  });

  test('a backup and a verification succeed or name the cause, and checkpoints continue', options, async () => {
    const fault = new Fault(row);
    const { chunks, bucket, run, ended } = await startBackupCluster({}, { faults: fault, checkpointEveryMs: 1000 });
    await addChunk(chunks, 0);
    await run('create', 'before');
    await addChunk(chunks, 1);
    fault.isActive = true;
    for (const [kind, backup] of [
      ['create', 'during'],
      ['verify', 'before'],
    ] as const) {
      const { backups, context } = defined(chunks.nodes[0], 'node');
      const queued = during(chunks, backups.submit({ kind, backup }, callWithin(context.clock, 5000)));
      const outcome = await queued
        .then(async ({ id }) => {
          // A request for a document times out after a minute, which is longer than `ended` waits.
          if (row.mode === 'hangs') await runFor(chunks, 60_000);
          return ended(id);
        })
        .then(({ state, message }) => `${state} ${message}`, String);
      expect(outcome).toMatch(new RegExp(`^done|${cause.source}`));
    }
    await putKey(chunks, 2, 'during');
    await runFor(chunks);
    expect(await restoredValues(chunks.bucket)).toContain('during');
    fault.isActive = false;
    expect(await run('create', 'after')).toMatchObject({ state: 'done' });
    expect(await run('verify', 'after')).toMatchObject({ state: 'done' });
    expect(await restoredValues(bucket, { backup: 'after' })).toHaveLength(3);
  });

  test('a restore does not supersede it, and loses nothing once it has stopped (M-I14)', options, async () => {
    const fault = new Fault(row);
    const chunks = await ChunkCluster.start({ nodes: 1, faults: fault });
    await addChunk(chunks, 0);
    await runFor(chunks);
    fault.isActive = true;
    // A node that restarts during the fault does not pass its safety check.
    defined(chunks.nodes[0], 'node').mayWrite = false;
    const healthy = restoreContext(chunks.bucket, chunks.cluster.nowMs);
    const faulty = { ...healthy, from: fault.storeOn(chunks.bucket), to: fault.storeOn(chunks.bucket) };
    const sleep = async (durationMs: number) => runFor(chunks, durationMs);
    await expect(restoreInMemory({ ...faulty, sleep }, 1)).rejects.toThrow(
      new RegExp(`is still running|${cause.source}`),
    );
    await expect(restoreInMemory({ ...healthy, sleep }, 1)).rejects.toThrow('is still running');
    expect(chunks.objects('superseded-by')).toEqual([]);

    const { platters } = await restoreInMemory(faulty, 1).catch(async (error: unknown) => {
      if (!cause.test(String(error))) throw error;
      return restoreInMemory(healthy, 1);
    });
    const restored = await ChunkCluster.start({ nodes: 1, bucket: chunks.bucket, platters });
    expect(await keysOf(restored)).toContain('x'.repeat(5000));
  });
});
