// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { firstLevel } from '@shortlink/common/levels.ts';
import { clusterManifestName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import { withRestoredCaches } from '../../../core/cluster/apply-caches.ts';
import { levelOf, mapVersionAt } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap, ClusterPolicy } from '../../../core/cluster/cluster-map.ts';
import { initializeWithRanges } from '../../../core/cluster/initialize.ts';
import { emptyMetaState } from '../../../core/cluster/meta-state.ts';
import type { MetaState } from '../../../core/cluster/meta-state.ts';
import { timeOffsetMs } from '../../../core/cluster/retention-hold.ts';
import type { KvEngine } from '../../../ports/kv-engine.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { copyChunks } from './copy-chunks.ts';
import { countRestores } from './count-restores.ts';
import { NewVolumes } from './new-volumes.ts';
import { NewerStates } from './newer-states.ts';
import { openSource } from './open-source.ts';
import { planRestore } from './plan-restore.ts';
import type { SourceOptions } from './plan-restore.ts';
import type { StoredCluster, StoredShard } from './read-backup.ts';
import { assertDiscardable, findReplaced, markReplaced, stoppedAmong } from './replaced-clusters.ts';
import { RestoreError } from './restore-context.ts';
import type { RestoreContext } from './restore-context.ts';
import { restoreShard, timeOf } from './restore-shard.ts';
import type { RestoredShard } from './restore-shard.ts';
import { assertBackupChoice, summarize } from './restore-summary.ts';
import type { RestoreSummary } from './restore-summary.ts';
import { stageShards } from './stage-shards.ts';
import { findWithdrawals } from './withdrawals.ts';

export interface RestoreOptions extends SourceOptions {
  /** Takes over the old cluster's objects without copying them. The old cluster must be permanently gone. */
  readonly adopt: boolean;
  /** Opens an empty RocksDB for each node, in order. The caller closes them. */
  readonly openVolumes: () => Promise<readonly KvEngine[]>;
  /**
   * An optional optimization, called before `openVolumes`. Every volume must then start with the data that `fill`
   * writes to an empty RocksDB.
   */
  readonly prefillVolumes?: (<T>(fill: (store: KvEngine) => Promise<T>) => Promise<T>) | undefined;
}

export interface ShardReport {
  readonly shard: ShardId;
  readonly chunks: number;
  readonly chunkBytes: number;
  /** The rows in these chunks, including index rows and tombstones. */
  readonly chunkRows: number;
  readonly chunkSetVersion: number;
  /** The links and keys that were not in a chunk yet, including tombstones. */
  readonly checkpointRows: number;
  /**
   * The time at which the checkpoint was taken; later writes are lost. Null if there is no checkpoint, in which case
   * all rows outside chunks are lost.
   */
  readonly asOfMs: number | null;
  readonly revision: number;
}

export interface RestoreReport extends RestoreSummary {
  readonly clusterId: ClusterId;
  readonly adopted: boolean;
  readonly shards: readonly ShardReport[];
}

/**
 * Restores a cluster from its object store or a backup onto empty volumes.
 *
 * The restore selects the source, copies or adopts the chunks, writes each shard's checkpoint rows to the new replicas,
 * withdraws what a newer state has withdrawn, and publishes the new cluster map. The nodes then start as members of the
 * new cluster. The only objects written under the old cluster's prefix are the liveness probe and the `superseded-by`
 * marker. With `options.copy`, neither is.
 * @throws RestoreError, ObjectStoreError. The restore can then be retried with new volumes.
 */
export async function restoreCluster(given: RestoreContext, options: RestoreOptions): Promise<RestoreReport> {
  const isLatest = options.atMs === undefined && options.backup === undefined;
  assert(!options.adopt || (isLatest && options.copy !== true), 'only the latest chunks of a lost cluster are adopted');
  const plan = await planRestore(given, options);
  const { context } = plan;
  await assertDiscardable(context, plan.stored.map, options);
  await assertBackupChoice(plan, options);
  // The newer states are verified before the old cluster is superseded, and found again once it can add nothing to them.
  const newerStates = new NewerStates(options);
  const verified = await newerStates.read(plan);
  const { backup, clusterId, usedRevision, restoresInBackups } = await openSource(plan, options);
  const newer = options.copy === true ? verified : await newerStates.read({ ...plan, stored: backup });
  const from = backup.map.clusterId;
  const replaced = await findReplaced(context, backup.map, options);
  const stopped = await stoppedAmong(context, replaced);
  const copyTo = options.adopt ? undefined : clusterId;
  const damaged = await copyChunks(context, backup, { copyTo, skipDamaged: options.skipDamaged });
  const copied = { ...plan, stored: backup, damaged };
  const withdrawals = await findWithdrawals(copied, options, copyTo, newer);
  const summary = await summarize(copied, withdrawals, copyTo);
  const { rebuilt, revision, problems } = await countRestores(context, backup.map, clusterId, restoresInBackups);
  const policy = { ...options.policy, rebuilt: options.copy === true ? { ...rebuilt, isCopy: true } : rebuilt };
  const target = {
    copyTo,
    damaged,
    usedRevision: Math.max(usedRevision, revision),
    offsetMs: timeOffsetMs(backup.map),
    changesOf: withdrawals.changesOf,
  };
  const { shardReplicas } = { ...backup.map.policy, ...policy };
  const haveSameRows = options.nodes.length > 1 && options.nodes.length <= shardReplicas;
  const staged = haveSameRows
    ? await options.prefillVolumes?.(async (store) => stageShards(context, store, backup.shards, target))
    : undefined;
  const volumes = new NewVolumes(await options.openVolumes(), options.nodes, context.random);
  const state = newState({ ...backup, map: withdrawals.map }, { clusterId, from, nodes: volumes.nodes, policy });
  const map = defined(state.map, 'map of a new cluster');
  const shards: ShardReport[] = [];
  for (const shard of backup.shards) {
    context.onProgress('shards written', shards.length, backup.shards.length);
    const info = defined(
      map.shards.find(({ id }) => id === shard.info.id),
      `shard ${shard.info.id} of the new cluster`,
    );
    const ready = staged?.get(info.id);
    if (ready !== undefined)
      volumes.bootstrapShard(info.id, volumes.copiesOf(info.id, info.replicas, ready.slot), ready.state);
    shards.push(reportOf(shard, damaged, ready ?? (await restoreShard(context, volumes, shard, { ...target, info }))));
  }
  volumes.bootstrapMeta(map.meta, state);
  await publishMap(context, map);
  // These clusters are marked last, so that they stay usable if the restore fails.
  const superseded = await markReplaced(context, stopped, clusterId);
  volumes.join(clusterId, map);
  const left = replaced.filter((id) => !superseded.includes(id)).map(notSupersededText);
  const notes = [...summary.problems, ...problems, ...left];
  return { ...summary, clusterId, adopted: options.adopt, superseded, shards, problems: notes };
}

/** @throws RestoreError, ObjectStoreError */
async function publishMap({ to, clock }: RestoreContext, map: ClusterMap): Promise<void> {
  const { clusterId, epoch } = map;
  const manifest = { kind: 'cluster', version: documentVersion, clusterId, map, writtenAtMs: clock.nowMs() } as const;
  if ((await putDocument(to, clusterManifestName(clusterId, epoch), manifest)) !== 'exists') return;
  throw new RestoreError(
    `another rebuild has created cluster ${clusterId} in the meantime; these volumes do not belong to it`,
  );
}

function notSupersededText(clusterId: ClusterId): string {
  return `cluster ${clusterId} was not superseded, because it may still be running or its objects are inaccessible; later restores may need --cluster`;
}

function newState(
  { map, shards }: StoredCluster,
  params: {
    readonly clusterId: ClusterId;
    readonly from: ClusterId;
    readonly nodes: NewVolumes['nodes'];
    readonly policy: Partial<ClusterPolicy>;
  },
): MetaState {
  const { clusterId, nodes: founders, from } = params;
  const policy = { ...map.policy, ...params.policy };
  const record = { clusterId, founders, initialShards: map.shards.length, policy };
  const timeMs = Math.max(
    map.clock?.recordedMs ?? 0,
    ...shards.map((shard) => Math.min(shard.manifest?.timeMs ?? 0, timeOf(shard))),
  );
  const reason = `rebuilt from cluster ${from}`;
  const { state } = initializeWithRanges({ ...emptyMetaState, timeMs }, record, { ranges: map.shards, reason });
  // Keep the old cluster's feature level, because rows and chunks may use that level's formats. If it is below the
  // minimum, the cluster raises it when it starts.
  const level = levelOf(map);
  if (state.map === undefined) return state;
  const { hostsToRetire, bans } = map;
  if (level === firstLevel) return { ...state, map: { ...state.map, hostsToRetire, bans } };
  // Keep the token revocations, because a salvaged volume still has the key with which its node signed tokens.
  const { domains, retiredHosts, sharedHosts, deniedTokens, tokensEndedMs, caches } = map;
  const kept = { domains, retiredHosts, hostsToRetire, sharedHosts, bans, deniedTokens, tokensEndedMs };
  const restored = { ...state.map, version: mapVersionAt(level), level, ...kept };
  return { ...state, map: { ...withRestoredCaches(restored, caches), clock: map.clock } };
}

function reportOf(
  { info, manifest, checkpoint }: StoredShard,
  damaged: ReadonlyMap<string, string>,
  restored: RestoredShard,
): ShardReport {
  const objects = (manifest?.chunks ?? []).map(({ object }) => object).filter(({ name }) => !damaged.has(name));
  return {
    shard: info.id,
    chunks: objects.length,
    chunkBytes: objects.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    chunkRows: objects.reduce((sum, { rows }) => sum + rows, 0),
    chunkSetVersion: manifest?.chunkSetVersion ?? 0,
    checkpointRows: restored.hotRows,
    asOfMs: checkpoint?.takenAtMs ?? null,
    revision: restored.revision,
  };
}
