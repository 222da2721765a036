// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// The states in which a shard's leader must neither write nor delete checkpoints and manifests.
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  checkpointName,
  checkpointRowsName,
  shardManifestName,
  shardManifestPrefix,
} from '../../../core/backup/backup-names.ts';
import type { CheckpointManifest } from '../../../core/backup/manifests.ts';
import { encodeEntry } from '../../../core/statemachine/entry-codec.ts';
import { appendStream } from '../../../core/statemachine/testing/stream-commands.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { entryIndexOf } from '../../storage/engine-keys.ts';
import { encodeLogEntry } from '../../storage/log-codec.ts';
import { CheckpointOrphans } from './checkpoint-orphans.ts';
import { ClusterManifests } from './cluster-manifests.ts';
import { positionOf } from './led-shard.ts';
import { ManifestThinning } from './manifest-thinning.ts';
import { restorableSinceMs } from './restorable-range.ts';
import { ShardBackup } from './shard-backup.ts';
import { ShardCheckpoints } from './shard-checkpoints.ts';
import { ShardHistory } from './shard-history.ts';
import { ShardManifests } from './shard-manifests.ts';
import { ShardSnapshot } from './shard-snapshot.ts';
import { listOf } from './testing/checkpoints.ts';
import { namesIn } from './testing/keys.ts';
import { pausedCluster } from './testing/paused-cluster.ts';
import { touchedLimits, touchedRows } from './touched-rows.ts';
import { WindowSweep } from './window-sweep.ts';

const open = pausedCluster();
const ages = { rewriteAfterMs: Infinity, garbageMinAgeMs: 0, orphanMinAgeMs: 0 };
const outage = new ObjectStoreError('unavailable', 'the store is down');

async function start() {
  const cluster = await open();
  const { context, led, bucket, clusterId, manifest } = cluster;
  const { shard } = led.scope;
  const snapshot = defined(ShardSnapshot.open(context.reader, led.scope), 'snapshot');
  onTestFinished(() => snapshot.close());
  vi.spyOn(context.history, 'reportDivergence').mockRejectedValue(new Error('diverged'));
  const history = new ShardHistory(context, led);
  /** Stores a checkpoint that is `ahead` entries ahead of the replica. */
  async function store(ahead: number, change: Partial<CheckpointManifest> = {}): Promise<string> {
    const index = snapshot.state.appliedIndex + ahead;
    const name = checkpointName(clusterId, shard, index);
    bucket.delete(name);
    const { checkpoint } = defined(manifest.shards[0], 'shard');
    await putDocument(context, name, { ...checkpoint, ...positionOf(snapshot), index, ...change });
    return name;
  }
  const manifests = new ShardManifests(
    context,
    history,
    async () => true,
    () => {},
  );
  const checkpoints = new ShardCheckpoints(context, led, ages, history);
  const prefix = shardManifestPrefix(clusterId, shard);
  const manifestName = shardManifestName(clusterId, shard, snapshot.state.chunkSetVersion);
  return { ...cluster, snapshot, history, store, checkpoints, manifests, prefix, manifestName };
}

describe('a stored checkpoint', () => {
  test.each([
    ['is ahead of the leader', 1000, {}],
    ['has another term at the same index', 0, { term: 99 }],
    ['has another time at the same index', 0, { timeMs: 1 }],
  ])('belongs to another history if it %s', async (_, ahead, change) => {
    const { chunks, history, store } = await start();
    await store(ahead, change);
    await expect(chunks.atRest(history.verify())).rejects.toThrow('diverged');
  });

  test('is compared without a leadership check if the replica has applied it', async () => {
    const { context, history } = await start();
    vi.spyOn(context.shards, 'read').mockRejectedValue(new Error('no quorum'));
    await history.verify();
    expect(history.isVerified).toBe(true);
  });

  test('is neither continued nor cleaned up by a replica that is behind it', async () => {
    const { checkpoints, snapshot, store } = await start();
    await store(1000, { garbage: [{ name: await store(0), unlinkedAtMs: 0 }] });
    await expect(checkpoints.take(snapshot)).rejects.toThrow('waiting to catch up');
    expect(checkpoints.deletable(snapshot.state)).toEqual([]);
  });

  test('is not treated as damaged during an outage', async () => {
    const { context, checkpoints } = await start();
    vi.spyOn(context.objects, 'get').mockRejectedValue(outage);
    await expect(checkpoints.load()).rejects.toBe(outage);
  });

  test('cannot be restored without a manifest', async () => {
    const { context, clusterId, bucket, prefix, store } = await start();
    await store(0, { windowMs: 1000 });
    for (const name of namesIn(bucket, prefix)) bucket.delete(name);
    expect(await restorableSinceMs(context, clusterId)).toBeUndefined();
  });
});

describe('the backup of a shard', () => {
  test('lasts for one term, and has nothing to check before its first checkpoint', async () => {
    const { context, led } = await start();
    const backup = new ShardBackup(context, led, ages);
    expect([backup.update(led), backup.update({ ...led, term: led.term + 1 })]).toEqual([true, false]);
    await backup.checks.checkNext();
    await backup.orphans.search();
    expect(backup.checks.hasCheckedAll).toBe(false);
  });

  test('stops when its replica has been removed', async () => {
    const { context, led } = await start();
    const backup = new ShardBackup(context, { ...led, scope: { ...led.scope, slot: 99 } }, ages);
    await expect(backup.takeCheckpoint()).rejects.toThrow('no longer leads');
    vi.spyOn(backup.history, 'verify').mockResolvedValue();
    expect(await backup.takeCheckpoint()).toBe(false);
  });

  test('deletes no garbage without a confirmed leadership', async () => {
    const { chunks, context, led, bucket, store } = await start();
    const old = await store(-1);
    await store(0, { garbage: [{ name: old, unlinkedAtMs: 0 }] });
    const backup = new ShardBackup(context, led, ages);
    const original = context.shards.admin.bind(context.shards);
    const admin = vi
      .spyOn(context.shards, 'admin')
      .mockImplementation(async (request, options) =>
        request.type === 'status' ? { type: 'accepted' } : original(request, options),
      );
    await chunks.atRest(backup.takeCheckpoint());
    expect(bucket.head(old)).toBeDefined();
    admin.mockRestore();
    await chunks.atRest(backup.takeCheckpoint());
    expect(bucket.head(old)).toBeUndefined();
  });

  test('does not replace a damaged manifest after its term', async () => {
    const { chunks, context, led, bucket, manifestName } = await start();
    bucket.corrupt(manifestName, 50);
    const backup = new ShardBackup(context, { ...led, term: led.term - 1 }, ages);
    await expect(chunks.atRest(backup.publishManifest())).rejects.toThrow('leader changed');
  });
});

describe('an existing manifest', () => {
  test('is read only once if it is intact', async () => {
    const { chunks, context, led, manifests, snapshot, manifestName } = await start();
    const get = vi.spyOn(context.objects, 'get');
    for (let round = 0; round < 2; round++) await chunks.atRest(manifests.publish(led, snapshot));
    expect(get.mock.calls.filter(([name]) => name === manifestName)).toHaveLength(1);
  });

  test.each([false, true])(
    'is not published if it vanishes for readers (after a damaged read: %s)',
    async (isDamaged) => {
      const { chunks, context, led, bucket, manifests, snapshot, manifestName } = await start();
      bucket.corrupt(manifestName, 50);
      const original = context.objects.get.bind(context.objects);
      const get = vi.spyOn(context.objects, 'get').mockResolvedValue(undefined);
      if (isDamaged) get.mockImplementationOnce(original);
      await expect(chunks.atRest(manifests.publish(led, snapshot))).rejects.toThrow('exists, but could not be read');
    },
  );
});

test.each([
  ['nothing is wrong', true],
  ['retention is held', false],
  ['leadership is not confirmed', false],
  ['few were published', false],
])('if %s, manifests are thinned: %s', async (state, expected) => {
  const { context, clusterId, bucket, nowMs, changeMap } = await start();
  for (let version = 1; version <= 200; version++)
    bucket.put(shardManifestName(clusterId, 9, version), Uint8Array.of(0), 0);
  changeMap({
    clock: { recordedMs: nowMs, hold: state === 'retention is held' ? { fromMs: 0, ranMs: 0 } : undefined },
  });
  const prefix = shardManifestPrefix(clusterId, 9);
  const thinning = new ManifestThinning(context, prefix, { sequence: state === 'few were published' ? 1 : 15 });
  await thinning.published(async () => state !== 'leadership is not confirmed');
  expect(namesIn(bucket, prefix).length < 200).toBe(expected);
});

test.each([
  ['nothing is wrong', { checkpoints: true, parts: true }],
  ['the window has been turned off', { checkpoints: false, parts: false }],
  ['the anchor is damaged', { checkpoints: true, parts: false }],
  ['another leader has a newer checkpoint', { checkpoints: false, parts: false }],
  ['leadership is not confirmed', { checkpoints: false, parts: false }],
])('if %s, a sweep deletes %j', async (state, expected) => {
  const { context, bucket, checkpoints, manifest, nowMs, store } = await start();
  const old = await store(0);
  const anchor = await store(1, { parts: [] });
  await checkpoints.load();
  if (state === 'the anchor is damaged') bucket.corrupt(anchor, 50);
  if (state === 'another leader has a newer checkpoint') await store(2);
  vi.spyOn(context.storeClock, 'nowMs').mockResolvedValue(nowMs + 10_000);
  const window = { lengthMs: state === 'the window has been turned off' ? 0 : 1000, graceMs: 0, sweepEveryMs: 1000 };
  await new WindowSweep(
    { ...context, window },
    checkpoints,
    async () => state !== 'leadership is not confirmed',
  ).sweep();
  const part = defined(manifest.shards[0]?.checkpoint.parts[0], 'part').object.name;
  expect({ checkpoints: bucket.head(old) === undefined, parts: bucket.head(part) === undefined }).toEqual(expected);
});

test.each([
  ['nothing is wrong', true],
  ['retention is held', false],
  ['a recent checkpoint is damaged', false],
  ['another leader has a newer checkpoint', false],
])('if %s, an old unreferenced part is an orphan: %s', async (state, expected) => {
  const { context, clusterId, bucket, checkpoints, nowMs, store, changeMap } = await start();
  const part = checkpointRowsName(clusterId, 1, { generation: 1, index: 1, random: '0123456789abcdef' });
  bucket.put(part, Uint8Array.of(0), 0);
  const recent = await store(1);
  await store(2);
  await checkpoints.load();
  if (state === 'retention is held') changeMap({ clock: { recordedMs: nowMs, hold: { fromMs: 0, ranMs: 0 } } });
  if (state === 'a recent checkpoint is damaged') bucket.corrupt(recent, 50);
  if (state === 'another leader has a newer checkpoint') await store(3);
  const abandon = vi.spyOn(checkpoints, 'abandon');
  await new CheckpointOrphans(context, checkpoints, { minAgeMs: 1, everyMs: 1000 }).search();
  expect(abandon.mock.calls.flat(2).includes(part)).toBe(expected);
});

test('a truncated log or appends to too many streams require a full checkpoint', async () => {
  const { context } = await start();
  const replica = { shard: 1, replicaId: 99 };
  const lastBatch = async () =>
    (await listOf(touchedRows(context.reader, replica, { after: 0, index: 2 }, context.yieldThread))).at(-1);
  expect(await lastBatch()).toBeUndefined();
  const commands = ['a', 'b', 'c'].map((name) => appendStream(name, ['text']));
  const data = encodeEntry({ timeMs: 1, idempotencyWindowMs: 1, commands });
  vi.spyOn(context.reader, 'scan').mockImplementation((_, { gte: key }) => [
    { key, value: encodeLogEntry({ type: 'normal', index: entryIndexOf(key), term: 1, data }) },
  ]);
  expect((await lastBatch())?.appended.get('a')).toBe(2);
  using _ = vi.spyOn(touchedLimits, 'batchRows', 'get').mockReturnValue(2 as never);
  expect(await lastBatch()).toBeUndefined();
});

test.each([
  [[1], false],
  [[], true],
])(
  'if a shard without a checkpoint has the predecessors %j, its map is published: %s',
  async (predecessors, expected) => {
    const { chunks, context, role, led } = await start();
    const shards = [{ ...led.info, id: 9, predecessors }];
    const map = { ...role.map, epoch: role.map.epoch + 100, shards, retired: [{ ...led.info, retiredAtMs: 0 }] };
    const manifests = new ClusterManifests(context);
    await chunks.atRest(manifests.publish(map));
    expect(manifests.publishedEpoch === map.epoch).toBe(expected);
  },
);
