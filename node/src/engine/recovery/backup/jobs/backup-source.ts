// SPDX-License-Identifier: Apache-2.0
// Makes every shard take a checkpoint that includes all acknowledged writes, and returns the documents for a backup to
// copy.
import { assert } from '@shortlink/common/assert.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { BackedUpShard } from '../../../../core/backup/backup-contents.ts';
import { checkpointPrefix, clusterManifestPrefix, shardManifestPrefix } from '../../../../core/backup/backup-names.ts';
import type { ClusterMap } from '../../../../core/cluster/cluster-map.ts';
import { readWithin } from '../../../../ports/deadline.ts';
import { listSequence } from '../../../cold/object-store/documents.ts';
import { sequenceOf } from '../restorable-range.ts';
import { BackupError } from './backup-ports.ts';
import type { JobRun } from './backup-ports.ts';

const readTimeoutMs = 10_000;
const pollMs = { first: 200, max: 5000 };
/** A full checkpoint of a large shard takes minutes. */
const waitMaxMs = 30 * minuteMs;

/** @throws BackupError, ObjectStoreError, or ServiceError if the job should be restarted. */
export async function backupSource(
  run: JobRun,
): Promise<{ readonly map: ClusterMap; readonly shards: readonly BackedUpShard[] }> {
  const { context, clusterId } = run;
  const map = await waitFor(run, 'the cluster map', async () => {
    const maps = await sequenceOf(context, { kind: 'cluster', clusterId }, clusterManifestPrefix(clusterId));
    // Wait until a published map has the same shards and feature level as the live map, which proves that all of those
    // shards can be restored. Then use the live map, because it may have newer domains and caches.
    const published = (await maps.at(0))?.map;
    return published !== undefined && isCurrent(run, published) ? context.shards.map() : undefined;
  });
  const wantedCheckpoints: (readonly [ShardId, number])[] = [];
  const firstAccepted = new Map<ShardId, number>();
  for (const { id } of map.shards) {
    // Only a shard's leader can prove that a stored checkpoint belongs to this history, so accept only a new one.
    const [newest] = await listSequence(context, checkpointPrefix(clusterId, id));
    const committed = await committedIndex(run, id);
    const index = Math.max(committed, (newest?.sequence ?? 0) + 1);
    firstAccepted.set(id, index);
    // Another history's index may be far ahead. The leader reports that when it tries to take any checkpoint.
    wantedCheckpoints.push([id, Math.min(index, committed + 1)]);
  }
  assertCurrent(run, map);
  await run.save((state) => ({ ...state, wantedCheckpoints }));
  const shards: BackedUpShard[] = [];
  for (const [shard, index] of firstAccepted)
    shards.push(
      await waitFor(run, `a checkpoint of shard ${shard}`, async () => {
        const stored = await storedAt(run, shard, index);
        // A shard that a split or merge has replaced may never take another checkpoint.
        if (stored === undefined) assertCurrent(run, map);
        return stored;
      }),
    );
  return { map, shards };
}

/** Returns whether a map has the same feature level and shards as the live map. */
function isCurrent({ context }: JobRun, map: ClusterMap): boolean {
  const text = (one: ClusterMap | undefined): string => JSON.stringify([one?.level, one?.shards.map(({ id }) => id)]);
  return text(map) === text(context.shards.map());
}

function assertCurrent(run: JobRun, map: ClusterMap): void {
  if (!isCurrent(run, map)) throw new ServiceError('unavailable', 'the shards changed while the backup started');
}

async function committedIndex({ context }: JobRun, shard: ShardId): Promise<number> {
  const read = { type: 'changes', after: undefined, withOwners: false } as const;
  const [result] = await context.shards.read(shard, [read], readWithin(context.clock, readTimeoutMs));
  assert(result?.kind === 'changes', 'a read of changes returns an index');
  return result.index;
}

async function storedAt(
  { context, clusterId }: JobRun,
  shard: ShardId,
  index: number,
): Promise<BackedUpShard | undefined> {
  const checkpoints = await sequenceOf(context, { kind: 'checkpoint', clusterId }, checkpointPrefix(clusterId, shard));
  const checkpoint = await checkpoints.at(0);
  if (checkpoint === undefined || checkpoint.index < index) return undefined;
  const manifests = await sequenceOf(context, { kind: 'shard', clusterId }, shardManifestPrefix(clusterId, shard));
  const manifest = await manifests.at(0);
  // A checkpoint omits rows that are in chunks, so it needs a manifest of the same or a later chunk set version.
  return manifest === undefined || manifest.chunkSetVersion < checkpoint.chunkSetVersion
    ? undefined
    : { manifest, checkpoint };
}

async function waitFor<T>(run: JobRun, what: string, find: () => Promise<T | undefined>): Promise<T> {
  const { clock, timers, history } = run.context;
  const untilMs = clock.monotonicMs() + waitMaxMs;
  for (let pauseMs = pollMs.first; clock.monotonicMs() < untilMs; pauseMs = Math.min(pollMs.max, pauseMs * 1.3)) {
    const found = await find();
    // Check afterwards, because another history stores its token before its document.
    await history.assertOwn(run.clusterId, run.timeline);
    if (found !== undefined) return found;
    await new Promise<void>((resolve) => void timers.after(pauseMs, resolve));
    // This throws if another leader has taken over the job.
    await run.target.pace(0);
  }
  throw new BackupError(`${what} did not reach the object store; check the logs, and that all nodes have backup.url`);
}
