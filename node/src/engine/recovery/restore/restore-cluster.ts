// SPDX-License-Identifier: Apache-2.0
// Restores a cluster from its object store or a backup onto empty volumes. A restore observes the stores once
// (`read-inventory.ts`), decides from that inventory (`core/backup/restore/plan-restore.ts`), and then acts in the numbered
// stages of `restoreCluster`. A dry run ends before the first write.
import { assert, defined } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import { clusterManifestName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import type { SourceOptions } from '../../../core/backup/restore/source-options.ts';
import type { StoredCluster, StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { withRestoredCaches } from '../../../core/cluster/apply-caches.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap, ClusterPolicy, Rebuilt, RestoredState } from '../../../core/cluster/cluster-map.ts';
import { initializeWithRanges } from '../../../core/cluster/initialize.ts';
import { emptyMetaState } from '../../../core/cluster/meta-state.ts';
import type { MetaState } from '../../../core/cluster/meta-state.ts';
import { timeOffsetMs } from '../../../core/cluster/retention-hold.ts';
import type { KvEngine } from '../../../ports/kv-engine.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { copyChunks } from './copy-chunks.ts';
import { countRestores, laterRevision } from './count-restores.ts';
import { keptFields } from './map-rules.ts';
import { missingIdEntries } from './missing-ids.ts';
import { NewVolumes } from './new-volumes.ts';
import { NewerStates } from './newer-states.ts';
import type { Comparison } from './newer-states.ts';
import { openSource, reopenSource } from './open-source.ts';
import type { OpenSource } from './open-source.ts';
import { readInventory } from './read-inventory.ts';
import type { RestoreContext } from './restore-context.ts';
import { restoreShard, timeOf } from './restore-shard.ts';
import type { RestoredShard, ShardTarget } from './restore-shard.ts';
import { assertBackupChoice, summarize } from './restore-summary.ts';
import type { RestoreSummary } from './restore-summary.ts';
import { stageShards } from './stage-shards.ts';
import { claimCopy, markReplaced, stoppedAmong, supersedeSource } from './supersede.ts';
import { findWithdrawals } from './withdrawals.ts';

/** The feature level from which a map has `rebuilt.sources` and `rebuilt.hasIdRecords`. */
const sourcesLevel = 13;
const sourcesMax = 4;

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

/** Returns what `restoreCluster` would restore, and writes nothing. @throws RestoreError, ObjectStoreError */
export async function previewRestore(context: RestoreContext, options: SourceOptions): Promise<RestoreSummary> {
  const source = await openSource(context, { ...options, isDryRun: true });
  await assertBackupChoice(source, options);
  const withdrawals = await findWithdrawals(source, options, undefined, await new NewerStates(options).read(source));
  const superseded = source.plan.replaced.map(({ clusterId }) => clusterId);
  return { ...(await summarize(source, withdrawals, undefined)), superseded };
}

/**
 * Writes the volumes of a new cluster, whose nodes then start as its members. The only objects written under the old
 * cluster's prefix are the liveness probe and the `superseded-by` marker. With `options.copy`, neither is.
 * @throws RestoreError, ObjectStoreError. The restore can then be retried with new volumes.
 */
export async function restoreCluster(given: RestoreContext, options: RestoreOptions): Promise<RestoreReport> {
  const { copy = false, adopt, skipDamaged } = options;
  const isLatest = options.atMs === undefined && options.backup === undefined;
  assert(!adopt || (isLatest && !copy), 'only the latest chunks of a lost cluster are adopted');

  // 1. Plan, and verify the source and the newer states. A failure up to here leaves the old cluster usable.
  const planned = await openSource(given, options);
  await assertBackupChoice(planned, options);
  const newerStates = new NewerStates(options);
  const verified = await newerStates.read(planned);

  // 2. Supersede the source, and read it and the newer states again, now that it can add nothing to them.
  const { clusterId, inventory } = copy
    ? { clusterId: await claimCopy(planned), inventory: planned.inventory }
    : await supersedeSource(planned, options, async () => readInventory(given, options, planned.inventory));
  const final = copy ? planned : await reopenSource(planned, inventory, options);
  const newer = copy ? verified : await newerStates.read(final);
  const { context, stored } = final;
  const replaced = final.plan.replaced.map((cluster) => cluster.clusterId);
  const stopped = await stoppedAmong(context, replaced);

  // 3. Copy the chunks to the new cluster's prefix, or verify them in place.
  const copyTo = adopt ? undefined : clusterId;
  const source = { ...final, damaged: await copyChunks(context, stored, { copyTo, skipDamaged }) };

  // 4. Compare with the newer states.
  const withdrawals = await findWithdrawals(source, options, copyTo, newer);
  const summary = await summarize(source, withdrawals, copyTo);

  // 5. Write each shard's rows to the new volumes, followed by what stays withdrawn and the missing external IDs.
  const { rebuilt, revision, problems } = await countRestores(source, clusterId);
  const idEntries = await missingIdEntries(source, copyTo, withdrawals.purged);
  const findings = (written: readonly ShardReport[]) =>
    levelOf(withdrawals.map) >= sourcesLevel && {
      sources: sourcesAfter(source, options, newer, written),
      hasIdRecords: idEntries !== undefined,
    };
  const { volumes, map, shards } = await writeVolumes(context, { ...stored, map: withdrawals.map }, options, {
    clusterId,
    policy: { ...options.policy },
    rebuiltAfter: (written) => ({ ...rebuilt, ...(copy && { isCopy: true }), ...findings(written) }),
    copyTo,
    damaged: source.damaged,
    usedRevision: Math.max(revision, await laterRevision(source, options)),
    offsetMs: timeOffsetMs(stored.map),
    async *changesOf(shard) {
      yield* withdrawals.changesOf(shard);
      yield idEntries?.get(shard.info.id) ?? [];
    },
  });

  // 6. Publish the new cluster. The other clusters that it replaces are marked last, so that a failure leaves them usable.
  await publishMap(context, map);
  const superseded = await markReplaced(context, stopped, clusterId);
  volumes.join(clusterId, map);
  const left = replaced.filter((id) => !superseded.includes(id)).map(notSupersededText);
  return {
    ...summary,
    clusterId,
    adopted: adopt,
    superseded,
    shards,
    problems: [...summary.problems, ...problems, ...left],
  };
}

/** A later restore needs these to tell the new cluster's own changes from what this restore has rolled back. */
function sourcesAfter(
  { stored, named }: OpenSource,
  options: SourceOptions,
  { states }: Comparison,
  written: readonly ShardReport[],
): readonly RestoredState[] {
  const atMs = named?.startedAtMs ?? options.atMs;
  const source = { clusterId: stored.map.clusterId, atMs: atMs && Math.floor(atMs), backup: named?.name };
  const compared = states.flatMap(({ stamp }) => stamp ?? []);
  const revisions = stored.shards.map(({ info }, i) => ({
    start: toHex(info.start),
    revision: defined(written[i], 'a written shard').revision,
  }));
  return [...(rebuiltOf(stored.map).sources ?? []), { ...source, compared, revisions }].slice(-sourcesMax);
}

interface NewCluster extends Omit<ShardTarget, 'info'> {
  readonly clusterId: ClusterId;
  /** Settings that override those of the old cluster. */
  readonly policy: Partial<ClusterPolicy>;
  readonly rebuiltAfter: (written: readonly ShardReport[]) => Rebuilt;
}

async function writeVolumes(
  context: RestoreContext,
  stored: StoredCluster,
  options: RestoreOptions,
  target: NewCluster,
): Promise<{ readonly volumes: NewVolumes; readonly map: ClusterMap; readonly shards: readonly ShardReport[] }> {
  const { shardReplicas } = { ...stored.map.policy, ...target.policy };
  const haveSameRows = options.nodes.length > 1 && options.nodes.length <= shardReplicas;
  const staged = haveSameRows
    ? await options.prefillVolumes?.(async (store) => stageShards(context, store, stored.shards, target))
    : undefined;
  const volumes = new NewVolumes(await options.openVolumes(), options.nodes, context.random);
  const state = newState(stored, { ...target, from: stored.map.clusterId, nodes: volumes.nodes });
  const initial = defined(state.map, 'map of a new cluster');
  const shards: ShardReport[] = [];
  for (const shard of stored.shards) {
    context.onProgress('shards written', shards.length, stored.shards.length);
    const info = defined(
      initial.shards.find(({ id }) => id === shard.info.id),
      `shard ${shard.info.id} of the new cluster`,
    );
    const ready = staged?.get(info.id);
    if (ready !== undefined)
      volumes.bootstrapShard(info.id, volumes.copiesOf(info.id, info.replicas, ready.slot), ready.state);
    const restored = ready ?? (await restoreShard(context, volumes, shard, { ...target, info }));
    shards.push(reportOf(shard, target.damaged, restored));
  }
  const map = { ...initial, policy: { ...initial.policy, rebuilt: target.rebuiltAfter(shards) } };
  volumes.bootstrapMeta(map.meta, { ...state, map });
  return { volumes, map, shards };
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
  const { caches, ...kept } = keptFields(map);
  return { ...state, map: withRestoredCaches({ ...defined(state.map, 'map of a new cluster'), ...kept }, caches) };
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
