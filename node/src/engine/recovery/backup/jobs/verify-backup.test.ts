// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ObjectFaults } from '../../../../../sim/object-store/object-faults.ts';
import { zlibChunkCodec as codec } from '../../../../adapters/system/zlib-chunk-codec.ts';
import type { BackupPolicy } from '../../../../core/backup/backup-policy.ts';
import { decodeDocument, encodeDocument } from '../../../../core/backup/manifests.ts';
import { ChunkReader } from '../../../../core/chunk/chunk-reader.ts';
import { ChunkCorruptError } from '../../../../core/chunk/format/chunk-corrupt-error.ts';
import type { ChunkClusterOptions } from '../../../cold/testing/chunk-cluster.ts';
import { addChunk, startBackupCluster } from '../testing/backup-cluster.ts';
import { namesIn } from '../testing/keys.ts';

const dayMs = 86_400_000;

/** Backs up three chunks as `first`. From then on, each read of them takes two seconds. */
async function start(policy: Partial<BackupPolicy> = {}, options: Partial<ChunkClusterOptions> = {}) {
  const objects: string[] = [];
  const reads: number[] = [];
  const hooks = { onRead: (): void => {} };
  const faults: ObjectFaults = {
    next: (operation, name) => {
      if (operation !== 'getRange' || !objects.includes(name)) return { delayMs: 0, fault: undefined };
      reads.push(objects.indexOf(name));
      hooks.onRead();
      return { delayMs: 2000, fault: undefined };
    },
  };
  const started = await startBackupCluster(policy, { sealAfterBytes: 4000, ...options, faults });
  const { chunks, bucket, run } = started;
  for (let i = 0; i < 3; i++) await addChunk(chunks, i);
  await run('create', 'first');
  objects.push(...namesIn(bucket, '/chunks/').slice(0, 3));
  const untilReading = async (chunk: number) => chunks.until('the chunk is read', () => reads.includes(chunk), 1000);
  const stopLeader = async (): Promise<void> => {
    const i = chunks.nodes.findIndex(({ engine }) => engine.host.replicasByShard.get(metaShardId)?.isLeader);
    const leader = defined(chunks.nodes[i], 'leader');
    leader.isUnavailable = true;
    leader.driver.stop();
    await chunks.cluster.stop(i);
    reads.length = 0;
  };
  return { ...started, objects, reads, hooks, untilReading, stopLeader };
}

describe('a verification', { tags: ['integration'] }, () => {
  it('lets a due backup finish first, keeps its expired backup, and then continues', async () => {
    const { chunks, submit, ended, status, names, reads, untilReading } = await start({
      intervalMs: dayMs,
      keepMs: dayMs / 2,
    });
    const dueMs = defined((await status()).last, 'backup').startedAtMs + dayMs;
    chunks.cluster.nowMs += dueMs - 5000 - defined(chunks.nodes[0], 'node').context.clock.nowMs();
    const { id } = await submit('verify');
    await untilReading(0);
    expect(await ended(id + 1)).toMatchObject({ kind: 'create', state: 'done' });
    expect((await status()).verification).toBeUndefined();
    expect(await names()).toContain('first');
    expect(await ended(id)).toMatchObject({ state: 'done', attempts: 1 });
    // Inspections also read the first chunk, which is the oldest object.
    expect(reads.filter((chunk) => chunk > 0)).toEqual([1, 1, 2, 2]);
    expect((await status()).verification).toMatchObject({ backup: 'first', damagedCount: 0 });
    expect(await ended(id + 2)).toMatchObject({ kind: 'prune' });
    expect(await names()).not.toContain('first');
  });

  it('continues with the unfinished object under a new leader (M-I15)', async () => {
    const { submit, ended, reads, untilReading, stopLeader } = await start({}, { nodes: 3 });
    const { id } = await submit('verify');
    await untilReading(2);
    await stopLeader();
    expect(await ended(id)).toMatchObject({ state: 'done', attempts: 2 });
    expect(reads).toEqual([2, 2]);
  });

  it('reports the damage that a former leader had found (M-I15)', async () => {
    const { bucket, objects, submit, ended, status, untilReading, stopLeader } = await start({}, { nodes: 3 });
    const name = defined(objects[0], 'chunk');
    bucket.corrupt(name, 20);
    const { id } = await submit('verify', 'first', true);
    await untilReading(2);
    await stopLeader();
    expect(await ended(id)).toMatchObject({ state: 'failed', attempts: 2 });
    expect((await status()).verification).toMatchObject({ damagedCount: 1, damaged: [{ name }] });
  });

  it('starts over if another backup has taken the name (M-I15)', async () => {
    const { bucket, submit, ended, reads, untilReading, stopLeader } = await start({}, { nodes: 3 });
    const { id } = await submit('verify');
    await untilReading(2);
    await stopLeader();
    const name = 'backups/first.json';
    const sha256 = (bytes: Uint8Array): Uint8Array => codec.sha256Of(bytes);
    const manifest = decodeDocument(
      defined(bucket.get(name), name),
      { kind: 'backup', clusterId: undefined, name },
      sha256,
    );
    bucket.delete(name);
    bucket.put(name, encodeDocument({ ...manifest, jobId: 99 }, sha256), 0);
    await ended(id);
    expect(reads).toEqual([0, 0, 1, 1, 2, 2]);
  });

  it('survives more than ten interruptions if it advances between them', async () => {
    const { chunks, submit, ended, reads, hooks } = await start();
    hooks.onRead = () => {
      const tries = reads.filter((chunk) => chunk === reads.at(-1)).length;
      if (tries <= 4) throw new ServiceError('unavailable', 'interrupted');
    };
    const { id } = await submit('verify');
    await chunks.until('the last read', () => reads.length === 18, 2000);
    expect(await ended(id)).toMatchObject({ state: 'done', attempts: 13 });
  });

  it('compares checksums if it is scheduled, which does not satisfy a request to read every row', async () => {
    const { chunks, bucket, submit, ended } = await start({ verifyIntervalMs: dayMs });
    await ended(2);
    const byChecksum = vi.spyOn(ChunkReader.prototype, 'checkBlocks');
    onTestFinished(() => byChecksum.mockRestore());
    chunks.cluster.nowMs += dayMs;
    await chunks.until('the next verification', () => byChecksum.mock.calls.length > 0);
    expect([(await submit('verify', 'first', true)).id, (await submit('verify', 'first')).id]).toEqual([3, 4]);
    expect(await ended(4)).toMatchObject({ state: 'done' });
    // The scheduled job compares the checksums in both stores, and the other job only those in the object store.
    expect(byChecksum).toHaveBeenCalledTimes(3 * namesIn(bucket, '/chunks/').length);
  });

  it('decodes every row on schedule with backup.verifyRows', async () => {
    const { ended } = await start({ verifyIntervalMs: dayMs, verifyRows: true });
    const job = await ended(2);
    expect(job).toMatchObject({ kind: 'verify', state: 'done' });
    expect(job).not.toHaveProperty('checksums');
  });

  it('by checksums detects a missing chunk, and a valid chunk under the wrong name', async () => {
    const { bucket, objects, submit, ended, status } = await start();
    const [missing = '', replaced = ''] = objects;
    const bytes = defined(bucket.get(missing), 'chunk');
    for (const name of [missing, replaced]) bucket.delete(name);
    bucket.put(replaced, bytes, 0);
    await ended((await submit('verify', 'first', true)).id);
    expect((await status()).verification?.damaged).toMatchObject([{ name: missing }, { name: replaced }]);
  });

  it('by checksums does not clear damage that only decoding reveals', async () => {
    const { objects, submit, run, ended, status } = await start();
    const rows = vi.spyOn(ChunkReader.prototype, 'rows').mockImplementation(() => {
      throw new ChunkCorruptError('a row cannot be decoded');
    });
    onTestFinished(() => rows.mockRestore());
    const damaged = async () => (await status()).verification?.damaged.map(({ name }) => name);
    await run('verify');
    await ended((await submit('verify', 'first', true)).id);
    expect(await damaged()).toEqual(expect.arrayContaining(objects));
    rows.mockRestore();
    await ended((await submit('verify', 'first', true)).id);
    expect(await damaged()).toEqual([]);
  });
});
