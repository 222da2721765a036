// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { describe, expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { supersededName } from '../../../core/backup/backup-names.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import { chunkPrefix } from '../../../core/lifecycle/chunk-names.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, read, readOne, write } from '../../testing/engine-client.ts';
import { readBackup } from './read-backup.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';
import type { RestoredInMemory } from './testing/restore-in-memory.ts';

let dedup = 1_000_000;
function remove(code: string): Command {
  dedup++;
  const key = Uint8Array.from({ length: 16 }, (_, i) => (i < 4 ? (dedup >>> (8 * i)) & 0xff : 99));
  return { type: 'deleteLink', dedup: { key, fingerprint: new Uint8Array(8) }, code, ifRevision: undefined };
}

async function load(chunks: ChunkCluster, prefix: string, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const command = create(`${prefix}${i}`, `https://x/${prefix}${i}`);
    expect((await write(chunks.cluster, engineAt(chunks.cluster, 0), command)).kind).toBe('link');
  }
}

function isQuiet(chunks: ChunkCluster): boolean {
  return chunks.nodes.every(({ driver }) => driver.watch.latest[0]?.view.generations.length === 1);
}

async function chunked(chunks: ChunkCluster): Promise<void> {
  const count = chunks.objects('/chunks/').length;
  await chunks.until('a chunk', () => chunks.objects('/chunks/').length > count && isQuiet(chunks));
}

async function checkpointed(chunks: ChunkCluster): Promise<void> {
  const count = chunks.objects('/checkpoints/').length;
  await chunks.until('a checkpoint', () => chunks.objects('/checkpoints/').length > count);
}

/**
 * Starts a cluster that has 30 links in chunks. The cluster's checkpoint holds five more links, one deletion, and the
 * history record of that deletion.
 */
async function oldCluster(options: Partial<ChunkClusterOptions> = {}): Promise<ChunkCluster> {
  const old = await ChunkCluster.start({ nodes: 3, ...options });
  await load(old, 'a', 30);
  await chunked(old);
  await load(old, 'b', 5);
  await write(old.cluster, engineAt(old.cluster, 0), remove('a3'));
  await checkpointed(old);
  return old;
}

async function rebuild(
  old: ChunkCluster,
  options: Parameters<typeof restoreInMemory>[2] = {},
  nodes = 1,
): Promise<RestoredInMemory> {
  return restoreInMemory(restoreContext(old.bucket, old.cluster.nowMs, dedup++), nodes, options);
}

async function started(old: ChunkCluster, { platters }: RestoredInMemory): Promise<ChunkCluster> {
  return ChunkCluster.start({ nodes: platters.length, bucket: old.bucket, platters });
}

async function expectAll(chunks: ChunkCluster, without: readonly string[] = []): Promise<void> {
  for (const engine of chunks.cluster.engines) {
    for (let i = 0; i < 35; i++) {
      const code = i < 30 ? `a${i}` : `b${i - 30}`;
      const kind = code === 'a3' ? 'gone' : 'link';
      expect((await read(chunks.cluster, engine, code)).kind, code).toBe(without.includes(code) ? 'notFound' : kind);
    }
  }
}

describe('a restored cluster', () => {
  it('contains the data from chunks and checkpoints, and has a new cluster ID and new node IDs', async () => {
    const old = await oldCluster();
    const retry = create('b9', 'https://x/b9');
    const first = await write(old.cluster, engineAt(old.cluster, 0), retry);
    await checkpointed(old);
    await load(old, 'late', 1);
    const made = await rebuild(old, {}, 3);
    const { report } = made;
    expect(report).toMatchObject({ problems: [], damaged: [], adopted: false });
    expect(report.shards).toMatchObject([{ shard: 1, checkpointRows: 8, asOfMs: expect.any(Number) as number }]);
    const { map } = await readBackup(restoreContext(old.bucket, old.cluster.nowMs, dedup++), report.clusterId);
    expect(map.level, 'the restored rows may use the formats of that level').toBe(newestLevel);
    const fresh = await started(old, made);
    const ids = new Set(fresh.cluster.engines.map(({ nodeId }) => nodeId));
    expect(old.cluster.engines.filter(({ nodeId }) => ids.has(nodeId))).toEqual([]);
    expect(fresh.cluster.engines.map((engine) => engine.volume.clusterId)).toEqual(Array(3).fill(report.clusterId));
    await expectAll(fresh);
    const { cluster } = fresh;
    expect((await read(cluster, engineAt(cluster, 0), 'late0')).kind).toBe('notFound');
    const again = await write(cluster, engineAt(cluster, 1), create('a3', 'https://other/'));
    expect(again).toMatchObject({ kind: 'taken', dead: true });
    expect(await write(cluster, engineAt(cluster, 1), retry), 'a retry returns the stored response').toEqual(first);
    const all = await readOne(cluster, engineAt(cluster, 0), {
      type: 'links',
      creatorId: 'me',
      afterRevision: 0,
      limit: 100,
    });
    expect(all.kind === 'links' && all.links.map(({ code }) => code)).toHaveLength(35);
    const before = Math.max(
      ...old.cluster.engines.map((engine) => engine.host.replicasByShard.get(1)?.machine.status().revision ?? 0),
    );
    const made2 = await write(cluster, engineAt(cluster, 2), create('new', 'https://new/'));
    expect(made2.kind === 'link' && made2.link.revision).toBeGreaterThan(before);
  });

  it('exports chunks, takes checkpoints, and can itself be restored', async () => {
    const old = await oldCluster();
    const fresh = await started(old, await rebuild(old, {}, 3));
    await load(fresh, 'c', 20);
    await chunked(fresh);
    await load(fresh, 'd', 1);
    await checkpointed(fresh);
    const last = await started(old, await rebuild(old));
    await expectAll(last);
    expect((await read(last.cluster, engineAt(last.cluster, 0), 'c19')).kind).toBe('link');
  });

  it("leaves the source cluster's objects unchanged, and only adds the probe and the superseded marker to them", async () => {
    const old = await oldCluster();
    const before = old.objects('');
    const { report } = await rebuild(old);
    const now = old.objects(`${report.from}/`);
    expect(now.filter((name) => !before.includes(name))).toEqual([
      `${report.from}/liveness/probe`,
      supersededName(report.from),
    ]);
    expect(before.filter((name) => !now.includes(name))).toEqual([]);
    expect(old.objects(chunkPrefix(report.clusterId, 1))).toHaveLength(old.objects(chunkPrefix(report.from, 1)).length);
  });

  it('reads adopted chunks from their original location', async () => {
    const old = await oldCluster();
    const { report, platters } = await rebuild(old, { adopt: true });
    expect(old.objects(chunkPrefix(report.clusterId, 1))).toEqual([]);
    await expectAll(await started(old, { report, platters }));
  });
});

describe('an old cluster that is still running after a restore', () => {
  it('stops uploading and reports the reason, but continues to serve requests', async () => {
    const old = await oldCluster();
    await rebuild(old);
    const names = old.objects('');
    await load(old, 'd', 30);
    for (let round = 0; round < 60; round++) await old.round();
    expect(old.objects('').filter((name) => !names.includes(name))).toEqual([]);
    expect(old.nodes.some(({ failures }) => failures.some((text) => text.includes('was superseded by')))).toBe(true);
    await expectAll(old);
    expect((await read(old.cluster, engineAt(old.cluster, 0), 'd7')).kind).toBe('link');
  });
});

describe('a restore', () => {
  it('resumes under the same cluster ID after an interruption', async () => {
    const old = await oldCluster();
    const broken = rebuild(old, { openVolumes: async () => Promise.reject(new Error('the disk is full')) });
    await expect(broken).rejects.toThrow('the disk is full');
    const [mark] = old.objects('superseded-by');
    const made = await rebuild(old);
    expect(old.objects('superseded-by')).toEqual([mark]);
    expect(Buffer.from(defined(old.bucket.get(mark ?? ''), 'superseded marker')).toString()).toContain(
      made.report.clusterId,
    );
    await expectAll(await started(old, made));
  });

  it('rejects a source cluster that has already been restored, unless `again` is set', async () => {
    const old = await oldCluster();
    const { report } = await rebuild(old);
    const cluster = report.from;
    await expect(rebuild(old, { cluster })).rejects.toThrow(`was already rebuilt as cluster ${report.clusterId}`);
    const again = await rebuild(old, { cluster, again: true });
    expect([report.clusterId, report.from]).not.toContain(again.report.clusterId);
    await expectAll(await started(old, again));
  });

  it('can be resumed only with the target object store in which it was started', async () => {
    const old = await oldCluster();
    const [first, second] = [new MemoryBucket(), new MemoryBucket()];
    const into = async (bucket: MemoryBucket, options: Parameters<typeof rebuild>[1] = {}) => {
      const context = restoreContext(old.bucket, old.cluster.nowMs, dedup++);
      const toUrl = bucket === first ? 's3://first' : 's3://second';
      return restoreInMemory({ ...context, to: restoreContext(bucket, 0).to, toUrl }, 1, options);
    };
    const broken = into(first, { openVolumes: async () => Promise.reject(new Error('the disk is full')) });
    await expect(broken).rejects.toThrow('the disk is full');
    const { clusterId } = (await into(first)).report;
    await expect(rebuild(old)).rejects.toThrow(`as cluster ${clusterId} was already started in s3://first`);
    await expect(into(second)).rejects.toThrow(`as cluster ${clusterId} was already started in s3://first`);
    expect((await into(second, { again: true })).report.clusterId).not.toBe(clusterId);
  });

  it('rejects a new target store if the cluster was already restored into the source store', async () => {
    const old = await oldCluster();
    const { clusterId } = (await rebuild(old)).report;
    const other = { to: restoreContext(new MemoryBucket(), 0).to, toUrl: 's3://other' };
    const context = { ...restoreContext(old.bucket, old.cluster.nowMs, dedup++), ...other };
    await expect(restoreInMemory(context, 1)).rejects.toThrow(
      `as cluster ${clusterId} was already started in the --from object store`,
    );
  });

  it('rejects a source cluster that was created by a restore and has never run', async () => {
    const old = await oldCluster();
    const { report } = await rebuild(old);
    const { from, clusterId } = report;
    await expect(rebuild(old)).rejects.toThrow(
      `cluster ${from} was already rebuilt as cluster ${clusterId}, whose nodes have not uploaded anything yet: start them, or rebuild ${from} again with --cluster ${from} --again`,
    );
    const again = await rebuild(old, { cluster: from, again: true });
    await expect(rebuild(old), 'the second restored cluster has never run, so it cannot be a source').rejects.toThrow(
      `cluster ${from} was already rebuilt as`,
    );
    await expectAll(await started(old, again));
  });

  it('starts over automatically if a restored volume is lost before its node has ever started', async () => {
    const old = await oldCluster();
    const { report } = await rebuild(old);
    await expect(
      rebuild(old, { resumes: true, nodes: [] }),
      'the restored cluster may already be running on another node',
    ).rejects.toThrow('was already rebuilt as cluster');
    const second = await rebuild(old, { resumes: true });
    const third = await rebuild(old, { resumes: true });
    expect([second.report.from, third.report.from]).toEqual([report.from, report.from]);
    expect(new Set([report, second.report, third.report].map(({ clusterId }) => clusterId)).size).toBe(3);
    const fresh = await started(old, third);
    await expectAll(fresh);
    await checkpointed(fresh);
    expect((await rebuild(old, { resumes: true })).report.from).toBe(third.report.clusterId);
  });

  it('requires --cluster if a previously restored cluster has no checkpoint for a shard yet', async () => {
    const old = await oldCluster();
    const made = await rebuild(old);
    const { from, clusterId } = made.report;
    const fresh = await started(old, made);
    await checkpointed(fresh);
    for (const name of old.objects(`${clusterId}/checkpoints/`)) old.bucket.delete(name);
    await expect(rebuild(old)).rejects.toThrow(
      `cluster ${clusterId} has no usable checkpoint for shard 1, and the object store also contains ${from}: choose one with --cluster`,
    );
    await expect(rebuild(old, { cluster: clusterId })).rejects.toThrow('--skip-damaged');
    // A restored shard had rows, even if none of its objects remain.
    for (const part of ['checkpoint-rows/', 'manifests/0', 'chunks/'])
      for (const name of old.objects(`${clusterId}/${part}`)) old.bucket.delete(name);
    await expect(rebuild(old, { cluster: clusterId })).rejects.toThrow('--skip-damaged');
  });

  it('requires --cluster if the object store contains several clusters, and fails if the store is empty', async () => {
    const old = await oldCluster();
    const other = await ChunkCluster.start({ nodes: 1, bucket: old.bucket, seed: 77 });
    await checkpointed(other);
    await expect(rebuild(old)).rejects.toThrow(/multiple clusters: .*choose one with --cluster/);
    const cluster = old.cluster.engines[0]?.volume.clusterId;
    expect((await rebuild(old, { cluster })).report.from).toBe(cluster);
    const empty = await ChunkCluster.start({ nodes: 1 });
    await expect(rebuild(empty)).rejects.toThrow('contains no cluster manifest');
    await expect(rebuild(old, { cluster: 'none' })).rejects.toThrow('no manifest for cluster none; it contains');
  });

  it('shows the time of each cluster’s last checkpoint if the superseded-by marker is lost', async () => {
    const old = await oldCluster();
    const made = await rebuild(old);
    const { from, clusterId } = made.report;
    await checkpointed(await started(old, made));
    for (const name of [`${from}/superseded-by`, ...old.objects(`${from}/checkpoints/`)]) old.bucket.delete(name);
    const times = old.objects(`${clusterId}/checkpoints/`).map((name) => old.bucket.head(name)?.modifiedMs ?? 0);
    const time = new Date(Math.max(...times)).toISOString();
    const ambiguous = rebuild(old);
    await expect(ambiguous).rejects.toThrow(`cluster ${from} has no checkpoint`);
    await expect(ambiguous).rejects.toThrow(`cluster ${clusterId} stored its last checkpoint at ${time}`);
  });

  it('fails on a corrupt chunk unless skipDamaged is set', async () => {
    const old = await oldCluster();
    const [chunk = ''] = old.objects('/chunks/');
    old.bucket.corrupt(chunk, 100);
    const failed = await rebuild(old).catch((error: unknown) => error);
    expect(failed).toBeInstanceOf(RestoreError);
    expect(String(failed)).toContain(`1 of ${old.objects('/chunks/').length / 2} chunks are missing or corrupt`);
    const made = await rebuild(old, { skipDamaged: true });
    expect(made.report.damaged).toMatchObject([{ name: chunk }]);
    const fresh = await started(old, made);
    expect((await read(fresh.cluster, engineAt(fresh.cluster, 0), 'b1')).kind).toBe('link');
  });

  it('fails even with skipDamaged if a chunk is intact but its new copy is corrupt', async () => {
    const old = await oldCluster();
    const context = restoreContext(old.bucket, old.cluster.nowMs, dedup++);
    const known = new Set(old.objects('/chunks/'));
    const { objects } = context.to;
    const getRange = objects.getRange.bind(objects);
    objects.getRange = async (name, range, options) => {
      if (name.includes('/chunks/') && !known.has(name)) old.bucket.corrupt(name, 100);
      known.add(name);
      return getRange(name, range, options);
    };
    await expect(restoreInMemory(context, 1, { skipDamaged: true })).rejects.toThrow(
      /is intact, but its copy is corrupt/,
    );
  });

  it('falls back to an older checkpoint if the newest is corrupt, and reports the corruption', async () => {
    const old = await oldCluster();
    await load(old, 'e', 2);
    await checkpointed(old);
    old.bucket.corrupt(old.objects('/checkpoints/').at(-1) ?? '', 200);
    const made = await rebuild(old);
    expect(made.report.problems.join()).toContain('checksum mismatch');
    await expectAll(await started(old, made));
    const other = await oldCluster();
    await load(other, 'e', 2);
    await checkpointed(other);
    other.bucket.corrupt(other.objects('/checkpoint-rows/').at(-1) ?? '', 60);
    const without = await rebuild(other);
    expect(without.report.problems.join()).toMatch(/checkpoint at \d+ of shard 1/);
    await expectAll(await started(other, without));
  });
});
