// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { beforeAll, expect, it, vi } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { backupManifestName } from '../../../core/backup/backup-names.ts';
import { hasAllWrites, hasLaterWrites } from '../../../core/backup/restore/stored-state.ts';
import { mapVersionAt } from '../../../core/cluster/cluster-map.ts';
import type { Domain } from '../../../core/cluster/cluster-map.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { create, engineAt, write } from '../../testing/engine-client.ts';
import { during } from '../../testing/large-messages.ts';
import { readBackupManifest } from '../backup/catalog.ts';
import { firstNameIn, namesIn } from '../backup/testing/keys.ts';
import { readBackup, readMap } from './read-backup.ts';
import { previewRestore } from './restore-cluster.ts';
import type { RestoreOptions } from './restore-cluster.ts';
import type { RestoreContext } from './restore-context.ts';
import { backedUpCluster } from './testing/backed-up-cluster.ts';
import { latestBackupName } from './testing/latest-backup.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

/** `earlier` is the object store with 12 links. The other two stores have 13. */
let stores: Readonly<Record<'earlier' | 'objects' | 'backups', MemoryBucket>>;
let nowMs: number;
let sourceId: string;

beforeAll(async () => {
  const source = await backedUpCluster();
  const { chunks, backups } = source;
  const earlier = copyOf(chunks.bucket);
  await write(chunks, engineAt(chunks.cluster, 0), create('later', 'https://x/'));
  const requests = defined(chunks.nodes[0], 'node').backups;
  await during(chunks, requests.submit({ kind: 'create', backup: 'second' }, { deadlineMs: Infinity }));
  await chunks.until('the backup', () => namesIn(backups, 'backups/').length === 2);
  stores = { earlier, objects: copyOf(chunks.bucket), backups: copyOf(backups) };
  nowMs = chunks.cluster.nowMs;
  sourceId = source.clusterId;
});

function copyOf(bucket: MemoryBucket): MemoryBucket {
  const copy = new MemoryBucket();
  for (const { name, modifiedMs } of bucket.list({ prefix: '', limit: Infinity }).objects)
    copy.put(name, defined(bucket.get(name), name), modifiedMs);
  return copy;
}

function damaged(bucket: MemoryBucket, part: string): MemoryBucket {
  const copy = copyOf(bucket);
  for (const name of namesIn(copy, part)) copy.corrupt(name, 20);
  return copy;
}

function contextOf(objects: MemoryBucket, backups: MemoryBucket = stores.backups): RestoreContext {
  return { ...restoreContext(objects, nowMs), backups: restoreContext(backups, nowMs).from };
}

async function restore(context: RestoreContext, options: Partial<RestoreOptions> = {}) {
  return (await restoreInMemory(context, 1, options)).report;
}

it.each([{}, { replaces: true }, { adopt: true }, { skipDamaged: true }])(
  'takes damaged objects from the backup store with %o',
  async (options) => {
    const objects = damaged(stores.objects, '.chunk');
    const report = await restore(contextOf(objects), options);
    expect(report).toMatchObject({ links: 13, backup: undefined, damaged: [] });
    const name = firstNameIn(stores.backups, '/chunks/');
    expect(report.replaced).toContainEqual(expect.objectContaining({ name, source: 'the backup store' }));
    expect(objects.get(report.adopted ? name : name.replace(report.from, report.clusterId))).toEqual(
      stores.backups.get(name),
    );
  },
);

it('takes the damaged objects of a backup from the object store', async () => {
  const { from } = restoreContext(damaged(stores.backups, '.chunk'), nowMs);
  const context = { ...restoreContext(copyOf(stores.objects), nowMs), from };
  expect(await restore(context, { backup: 'latest' })).toMatchObject({ links: 13, backup: 'second' });
});

it('takes a chunk that is damaged in both stores from the volume', async () => {
  const context = contextOf(damaged(stores.objects, '/chunks/'), damaged(stores.backups, '/chunks/'));
  await expect(restore(context, { replaces: true })).rejects.toThrow('--skip-damaged');
  const emptyVolume = { ...context, chunkCopies: { read: async () => undefined } };
  await expect(restore(emptyVolume, { replaces: true })).rejects.toThrow('--skip-damaged');
  const read = async (name: string, offset: number, length: number) =>
    stores.objects.get(name)?.slice(offset, offset + length);
  expect(await restore({ ...context, chunkCopies: { read } })).toMatchObject({ links: 13, damaged: [] });
});

it('needs consent for a shard whose checkpoints are lost, and changes nothing without it', async () => {
  const objects = damaged(stores.objects, '/checkpoints/');
  const context = contextOf(objects, new MemoryBucket());
  await expect(restore(context, { choosesStore: true })).rejects.toThrow(/--skip-damaged.*contains no backup/s);
  expect(namesIn(objects)).toEqual(namesIn(stores.objects));
  expect((await restore(context, { skipDamaged: true })).shards).toMatchObject([{ asOfMs: null }]);
});

it.each(['damaged', 'empty'])(
  'uses the backup instead of an object store that is %s, unless that was named',
  async (fault) => {
    const context = contextOf(fault === 'empty' ? new MemoryBucket() : damaged(stores.objects, '/checkpoints/'));
    await expect(restore(context)).rejects.toThrow('--backup second restores');
    expect(await restore(context, { choosesStore: true })).toMatchObject({ links: 13, backup: 'second' });
  },
);

it('uses the backup of the named cluster if the object store has only another cluster', async () => {
  const objects = copyOf(stores.objects);
  const { from: cluster } = await restore(contextOf(objects));
  for (const name of namesIn(objects).filter((one) => one.startsWith(cluster))) objects.delete(name);
  const report = await restore(contextOf(objects), { choosesStore: true, cluster, again: true });
  expect(report).toMatchObject({ links: 13, backup: 'second' });
});

it('does not take a chunk for lost because the store rejects its reads', async () => {
  const context = contextOf(copyOf(stores.objects), new MemoryBucket());
  const { objects } = context.from;
  const denied = new ObjectStoreError('denied', 'no access');
  const getRange = objects.getRange.bind(objects);
  vi.spyOn(objects, 'getRange').mockImplementation(async (name, ...rest) => {
    if (name.includes('/chunks/')) throw denied;
    return getRange(name, ...rest);
  });
  const options = { cluster: undefined, again: false, resumes: false, skipDamaged: true, nodes: [] };
  await expect(previewRestore(context, options)).rejects.toBe(denied);
});

it('compares a backup with a state that has other shards, or belongs to another cluster', async () => {
  const context = contextOf(stores.objects);
  const backup = await readBackupManifest(defined(context.backups, 'store'), 'second');
  if (backup instanceof Error) throw backup;
  const stored = await readBackup(context, backup.clusterId);
  const withShardId = (id: number) => ({
    ...stored,
    shards: stored.shards.map((shard) => ({ ...shard, info: { ...shard.info, id } })),
  });
  expect(hasAllWrites(backup, stored)).toBe(true);
  expect(hasAllWrites({ ...backup, clusterId: 'other' }, stored)).toBe(false);
  expect(hasAllWrites(backup, withShardId(2))).toBe(false);
  expect(hasLaterWrites(backup, withShardId(2))).toBe(false);
  expect(hasLaterWrites(backup, withShardId(0))).toBe(true);
});

it.each([{ choosesStore: true }, {}, { skipDamaged: true }, { adopt: true }, { copy: true }])(
  'does not choose between an intact state and a newer backup with %o (M-I19)',
  async (options) => {
    const objects = copyOf(stores.earlier);
    await expect(restore(contextOf(objects), options)).rejects.toThrow(/cloned or reverted.*--backup second/s);
    expect(namesIn(objects)).toEqual(namesIn(stores.earlier));
  },
);

it('restores less than a backup has only if both the store and the cluster are named', async () => {
  const context = contextOf(copyOf(stores.earlier));
  await expect(restore(context, { choosesStore: true, cluster: sourceId })).rejects.toThrow(`--cluster ${sourceId}`);
  const report = await restore(context, { cluster: sourceId });
  expect(report).toMatchObject({ links: 12, problems: [expect.stringContaining('--backup second')] });
});

it.each([true, false])('does not restore a cluster beside the backups of an unrelated one', async (choosesStore) => {
  const context = contextOf(copyOf(stores.objects), (await backedUpCluster({ seed: 77 })).backups);
  await expect(restore(context, { choosesStore })).rejects.toThrow(/backups of another cluster.*--backup first/s);
  const report = await restore(context, { choosesStore, cluster: sourceId });
  expect(report).toMatchObject({ links: 13, otherClusters: [{ backup: 'first', links: 12 }] });
});

it('warns of a backup store that cannot be read', async () => {
  const context = contextOf(copyOf(stores.objects));
  vi.spyOn(defined(context.backups, 'store').objects, 'list').mockRejectedValue(
    new ObjectStoreError('denied', 'no access'),
  );
  expect(await restore(context, { choosesStore: true })).toMatchObject({
    links: 13,
    problems: [expect.stringContaining('no access')],
  });
});

it('predicts the loss in a dry run, which writes nothing', async () => {
  const objects = damaged(stores.objects, '/chunks/');
  const context = contextOf(objects, new MemoryBucket());
  const summary = await previewRestore(context, {
    cluster: undefined,
    again: false,
    resumes: false,
    skipDamaged: true,
    nodes: [],
  });
  expect(summary.links).toBeLessThan(13);
  expect(namesIn(objects)).toEqual(namesIn(stores.objects));
  expect(await restore(context, { skipDamaged: true })).toMatchObject(summary);
});

it('takes a damaged shard manifest from a backup, but only if that was made from this object store', async () => {
  const report = await restore(contextOf(damaged(stores.objects, '/manifests/0')), { choosesStore: true });
  expect(report).toMatchObject({ links: 13, backup: undefined });
  await expect(restore(contextOf(damaged(stores.earlier, '/manifests/0')))).rejects.toThrow('shard manifests');
});

it('falls back to an older checkpoint with a warning while the backup store cannot be read', async () => {
  const context = contextOf(damaged(stores.objects, defined(namesIn(stores.objects, '/checkpoints/').at(-1), 'name')));
  vi.spyOn(defined(context.backups, 'store').objects, 'list').mockRejectedValue(
    new ObjectStoreError('denied', 'no access'),
  );
  const { problems } = await restore(context, { choosesStore: true });
  expect(problems.join()).toMatch(/falling back.*no access/);
});

/** Adds the backup `other`, which is from another history with fewer writes. */
async function withOtherHistory(domains?: readonly Domain[]): Promise<MemoryBucket> {
  const bucket = copyOf(stores.backups);
  const store = restoreContext(bucket, nowMs).from;
  const first = await readBackupManifest(store, 'first');
  if (first instanceof Error) throw first;
  const lineage = [{ branch: 'other', number: 1, id: 'other' }];
  const map = { ...first.map, domains };
  await putDocument(store, backupManifestName('other'), { ...first, name: 'other', lineage, map });
  return bucket;
}

it('does not choose between two histories, even if the object store has more writes', async () => {
  const context = contextOf(copyOf(stores.objects), await withOtherHistory());
  const advice = /objectStore.url to --from.*discards that data.*--backup other/s;
  await expect(restore(context, { choosesStore: true })).rejects.toThrow(advice);
  await expect(restore(context)).rejects.toThrow(advice);
  expect((await restore(context, { cluster: sourceId })).problems.join()).toMatch(
    /2 histories.*--backup other --again/,
  );
});

it('begins with the backup store if neither store has anything to restore', async () => {
  const context = { ...contextOf(new MemoryBucket(), new MemoryBucket()), backupsUrl: 'file:///backups' };
  const options = { choosesStore: true };
  await expect(restore(context, options)).rejects.toThrow(/^.* backup.url file:\/\/\/backups contains no backup/);
  const denied = new ObjectStoreError('denied', 'wrong key');
  vi.spyOn(defined(context.backups, 'store').objects, 'list').mockRejectedValue(denied);
  await expect(restore(context, options)).rejects.toThrow(/^.*backups cannot be read: wrong key/);
});

it('among several current clusters, chooses that of the latest backup only if it has the last checkpoint', async () => {
  const rivalId = 'eeeeeeee-eeee-4eee-8eee-eeeeeeeeeeee';
  const withRival = (offsetMs: number): RestoreContext => {
    const objects = copyOf(stores.objects);
    for (const { name, modifiedMs } of objects.list({ prefix: sourceId, limit: Infinity }).objects)
      objects.put(name.replace(sourceId, rivalId), defined(objects.get(name), name), modifiedMs + offsetMs);
    return contextOf(objects);
  };
  expect(await restore(withRival(-1000))).toMatchObject({ from: sourceId, links: 13 });
  await expect(restore(withRival(1000))).rejects.toThrow('multiple clusters');
});

it('asks for the name of a backup, not for a cluster, if one cluster has two histories', async () => {
  const store = restoreContext(await withOtherHistory(), nowMs).from;
  await expect(latestBackupName(store, undefined)).rejects.toThrow(/^2 histories .* pass a name to --backup/);
});

it.each([undefined, 'first', 'second'])('retires the hosts of a shorter history with --backup %s', async (backup) => {
  const context = contextOf(copyOf(stores.objects), await withOtherHistory([{ name: 'b.test', aliases: [] }]));
  const { clusterId } = await restore(context, { backup, cluster: sourceId });
  expect((await readMap(context.from, clusterId))?.retiredHosts).toEqual([{ host: 'b.test', domain: 'b.test' }]);
});

it.each([1, 8])('keeps the later hosts of a backup at level %i, without raising the level', async (level) => {
  const context = contextOf(new MemoryBucket(), await withOtherHistory([{ name: 'b.test', aliases: [] }]));
  const store = defined(context.backups, 'store');
  for (const name of ['first', 'second', 'other']) {
    const manifest = await readBackupManifest(store, name);
    if (manifest instanceof Error) throw manifest;
    await store.objects.delete(backupManifestName(name), { timeoutMs: 1000 });
    const map = { ...manifest.map, version: mapVersionAt(level), level: level === 1 ? undefined : level };
    await putDocument(store, backupManifestName(name), { ...manifest, map });
  }
  const map = await readMap(context.from, (await restore(context, { backup: 'first' })).clusterId);
  expect(map?.hostsToRetire).toEqual([{ host: 'b.test', domain: 'b.test' }]);
  expect(map?.retiredHosts).toBeUndefined();
  expect(map?.level).toBe(level === 1 ? undefined : level);
});

it.each(['/manifests/0', '/chunks/'])('needs consent for deleted checkpoints while %s remains', async (evidence) => {
  const objects = copyOf(stores.objects);
  const context = contextOf(objects, new MemoryBucket());
  for (const part of ['/checkpoint', '/manifests/0', '/chunks/'].filter((one) => one !== evidence))
    for (const name of namesIn(objects, part)) objects.delete(name);
  await expect(restore(context)).rejects.toThrow('the checkpoints of shard 1 are missing');
  for (const name of namesIn(objects, evidence)) objects.delete(name);
  expect(await restore(context)).toMatchObject({ links: 0 });
});

it('reports the damage when it asks for a choice between the stores', async () => {
  const name = defined(namesIn(stores.objects, '/checkpoints/').at(-1), 'name');
  const context = contextOf(damaged(stores.objects, name), await withOtherHistory());
  await expect(restore(context, { choosesStore: true })).rejects.toThrow(/Compare them first.*falling back/s);
});
