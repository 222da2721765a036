// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import type { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import { noFaults } from '../../../../../sim/object-store/object-faults.ts';
import type { ObjectFaults } from '../../../../../sim/object-store/object-faults.ts';
import { detectionMs } from '../../../../core/backup/backup-evidence.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import type { ObjectStore } from '../../../../ports/object-store.ts';
import { latestBackupName } from '../../restore/testing/latest-backup.ts';
import { addChunk, startBackupCluster } from '../testing/backup-cluster.ts';
import { firstNameIn, keysOf, namesIn, restoreInto } from '../testing/keys.ts';

const dayMs = 86_400_000;
const scheduled = { intervalMs: dayMs, verifyIntervalMs: 7 * dayMs };

/** Starts a cluster with a chunk, and a verified backup named `first`. */
async function start(policy = {}) {
  const requests: string[] = [];
  const store = { archived: new Set<string>(), rejectsRanges: false, hangs: false };
  const faults: ObjectFaults = {
    next: (operation, name) => {
      requests.push(operation);
      if (operation === 'delete') store.archived.delete(name);
      return store.hangs ? { delayMs: 0, fault: 'timeoutBefore' } : noFaults.next(operation, name);
    },
  };
  const onStore = (objects: ObjectStore): void => {
    const get = objects.get.bind(objects);
    objects.get = async (name, options) => {
      if (store.archived.has(name)) throw new ObjectStoreError('denied', 'rejected');
      return get(name, options);
    };
    const getRange = objects.getRange.bind(objects);
    objects.getRange = async (name, ...rest) => {
      if (store.rejectsRanges || store.archived.has(name)) throw new ObjectStoreError('denied', 'rejected');
      return getRange(name, ...rest);
    };
  };
  const started = await startBackupCluster(policy, { sealAfterBytes: 4000, faults, onStore });
  const { chunks, bucket, run, status } = started;
  await addChunk(chunks, 0);
  await run('create', 'first');
  const { id } = await run('verify');
  const health = () => defined(chunks.nodes[0], 'node').driver.backupProblems.map(({ reason }) => reason);
  const pass = async (ms: number): Promise<void> => {
    chunks.cluster.nowMs += ms;
    for (let round = 0; round < 10; round++) await chunks.round();
  };
  const expectRestorable = async (): Promise<void> => {
    expect([(await status()).problem, health()]).toEqual([undefined, []]);
    const { restored } = await restoreInto(bucket, chunks.cluster.nowMs, { backup: 'latest' });
    expect((await keysOf(restored))[0]).toBe('x'.repeat(5000));
  };
  await pass(0);
  return { ...started, id, store, requests, health, pass, expectRestorable };
}

function empty(bucket: MemoryBucket): void {
  for (const name of namesIn(bucket)) bucket.delete(name);
}

function truncateChunk(bucket: MemoryBucket): void {
  const name = firstNameIn(bucket, '/chunks/');
  bucket.delete(name);
  bucket.put(name, Uint8Array.of(1), 0);
}

it.each<[string, (bucket: MemoryBucket) => void, string]>([
  ['an empty store', empty, 'BackupOverdue'],
  ['a lost object', (bucket) => bucket.delete(firstNameIn(bucket, '/chunks/')), 'BackupDamaged'],
  ['a truncated object', truncateChunk, 'BackupDamaged'],
])('reports %s, and creates and verifies a new backup (M-I16)', async (_title, damage, reason) => {
  const { chunks, bucket, id, ended, health, expectRestorable } = await start(scheduled);
  damage(bucket);
  chunks.cluster.nowMs += detectionMs / 2;
  await chunks.until(reason, () => health()[0] === reason);
  expect(await ended(id + 1)).toMatchObject({ kind: 'create', state: 'done' });
  expect(await ended(id + 2)).toMatchObject({ kind: 'verify', state: 'done' });
  await expectRestorable();
});

it('without a schedule, omits a missing backup from the status, and names the command that replaces it', async () => {
  const { bucket, status, run, pass, expectRestorable } = await start();
  empty(bucket);
  await pass(detectionMs);
  const problem = { message: 'the newest backup, first, is not in the backup store; run "shortlink backup create"' };
  expect(await status()).toMatchObject({ last: undefined, verification: undefined, problem });
  await run('create', 'first');
  expect(await status()).toMatchObject({ last: { name: 'first' }, verification: undefined });
  await expectRestorable();
});

it('reports a failed verification, and the next backup replaces the archived objects', async () => {
  const { bucket, store, run, health, expectRestorable } = await start();
  for (const name of namesIn(bucket, '/chunks/')) store.archived.add(name);
  expect(await run('verify')).toMatchObject({ state: 'failed' });
  expect(health()).toEqual(['VerificationOverdue']);
  expect(await run('create', 'second')).toMatchObject({ state: 'done' });
  expect(await run('verify')).toMatchObject({ state: 'done' });
  await expectRestorable();
});

it('reports a store that rejects all reads of objects, and replaces none of them', async () => {
  const { bucket, store, run, health, pass } = await start();
  const stored = () => namesIn(bucket).map((name) => bucket.head(name));
  const before = stored();
  store.rejectsRanges = true;
  await pass(detectionMs);
  expect(health()).toEqual(['VerificationOverdue']);
  expect(await run('create', 'second')).toMatchObject({ state: 'failed', message: 'rejected' });
  expect(stored()).toEqual(expect.arrayContaining(before));
});

it('tolerates a store that hangs until the detection time has passed, and recovers without a new backup', async () => {
  const { store, status, health, pass } = await start(scheduled);
  store.hangs = true;
  await pass(detectionMs / 2);
  expect(health()).toEqual([]);
  await pass(detectionMs / 2);
  expect((await status()).problem?.message).toContain('cannot read backup first');
  store.hangs = false;
  await pass(detectionMs / 2);
  expect(await status()).toMatchObject({ last: { name: 'first' }, problem: undefined });
});

it('replaces backups less and less often if the store loses every one', async () => {
  const { bucket, id, status, pass } = await start({ intervalMs: dayMs });
  for (let i = 0; i < 50; i++) {
    if ((await status()).jobs.at(-1)?.state === 'done') empty(bucket);
    await pass(detectionMs / 2);
  }
  const replacements = defined((await status()).jobs.at(-1), 'job').id - id;
  expect(replacements).toBeGreaterThan(3);
  expect(replacements).toBeLessThanOrEqual(8);
});

it('keeps expired backups while the newest one lacks an object', async () => {
  const { chunks, bucket, run, names, pass } = await start({ keepMs: dayMs / 24 });
  await addChunk(chunks, 1);
  await run('create', 'second');
  bucket.delete(defined(namesIn(bucket, '/chunks/').at(-1), 'chunk'));
  await pass(dayMs / 12);
  for (let i = 0; i < 5; i++) await pass(0);
  expect(await names()).toEqual(['second', 'first']);
});

it('restores the latest backup despite a damaged manifest only if that backup is known to be older', async () => {
  const { bucket, run, expectRestorable } = await start();
  await run('create', 'second');
  await run('create', 'third');
  bucket.corrupt('backups/first.json', 200);
  await expectRestorable();
  bucket.corrupt('backups/third.json', 200);
  await expect(restoreInto(bucket, 0, { backup: 'latest' })).rejects.toThrow(/third is damaged.*may be the newest/);
});

it('restores despite the archived manifest of an older backup, and names the command that deletes it', async () => {
  const { chunks, store, run, status, expectRestorable } = await start();
  await run('create', 'second');
  store.archived.add('backups/first.json');
  const { codec, openBackupStore } = defined(chunks.nodes[0], 'node').context;
  const objects = await defined(openBackupStore, 'the backup store')();
  expect(await chunks.atRest(latestBackupName({ objects, codec }, undefined))).toBe('second');
  expect(await run('create', 'third')).toMatchObject({ state: 'done' });
  expect((await status()).problem?.message).toContain('run "shortlink backup delete first"');
  await run('delete', 'first');
  await expectRestorable();
});

// bench/README.md extrapolates these figures to a month.
it('an hour of inspections costs a node 24 listings and 24 reads, however often the status is read', async () => {
  const { requests, status, pass } = await start(scheduled);
  requests.length = 0;
  for (let i = 0; i < 24; i++) {
    await pass(150_000);
    await status();
  }
  expect(requests).toEqual(Array.from({ length: 12 }, () => ['get', 'list', 'getRange', 'list']).flat());
});

it('reports a damaged manifest that stops a restore of the latest backup, until it is deleted', async () => {
  const { bucket, chunks, health, pass, run, expectRestorable } = await start();
  bucket.put('backups/unknown.json', Uint8Array.of(1), chunks.cluster.nowMs);
  await pass(detectionMs);
  expect(health()).toEqual(['BackupDamaged']);
  await run('delete', 'unknown');
  await expectRestorable();
});

it('finds a corrupt chunk in the object store during a verification, which the backup still passes', async () => {
  const { chunks, pass, run } = await start();
  chunks.bucket.corrupt(firstNameIn(chunks.bucket, '/chunks/'), 20);
  expect(await run('verify')).toMatchObject({ state: 'done' });
  await pass(0);
  expect(chunks.nodes[0]?.driver.unreadable.problems).toMatchObject([{ reason: 'ChunkObjectDamaged' }]);
  chunks.cluster.crash(0, 0);
  chunks.cluster.start(0);
  const { driver } = chunks.restarted(0);
  await chunks.until('the same problem after a restart', () => driver.unreadable.problems.length > 0);
});
