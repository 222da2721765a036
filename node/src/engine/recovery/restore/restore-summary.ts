// SPDX-License-Identifier: Apache-2.0
// Describes what a plan restores and what it loses, for both the report of a restore and a dry run.
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { isSuperseded } from './choose-source.ts';
import { countLinks } from './count-links.ts';
import type { LinkCount } from './count-links.ts';
import { findUndone } from './find-undone.ts';
import type { Undone } from './find-undone.ts';
import { replacementsIn } from './intact-copies.ts';
import type { Replacement } from './intact-copies.ts';
import { unlessUnreadable } from './newer-states.ts';
import { findOtherClusters } from './other-clusters.ts';
import type { OtherCluster } from './other-clusters.ts';
import { planRestore } from './plan-restore.ts';
import type { RestorePlan, SourceOptions } from './plan-restore.ts';
import { newerCheckpointAtMs } from './read-backup.ts';
import type { RebuildContext } from './rebuild-context.ts';
import { findReplaced } from './replaced-clusters.ts';
import { sourcesOf } from './stored-rows.ts';
import { showsAuthentication } from './undone-rows.ts';

export interface RestoreSummary extends LinkCount {
  readonly from: ClusterId;
  /** Set if the source was written by a bulk load, so that no later changes exist. */
  readonly imported?: true | undefined;
  /** The name of the restored backup, or undefined if the source was the old cluster's object store. */
  readonly backup?: string | undefined;
  /** The time at which that backup started. It has every write that was acknowledged before then. */
  readonly backupAtMs?: number | undefined;
  /** Set if the object store has a checkpoint of the old cluster with writes that the backup lacks. */
  readonly newerCheckpointAtMs?: number | undefined;
  /** Set with that time if the old cluster is superseded, so that a restore of the checkpoint must name it. */
  readonly isSourceSuperseded?: true | undefined;
  /** The clusters besides the source that the restore supersedes. A dry run does not check whether they are running. */
  readonly superseded: readonly ClusterId[];
  /** The clusters besides the source that have backups in the backup store. */
  readonly otherClusters: readonly OtherCluster[];
  readonly undone: Undone;
  /** Whether the restored data shows that the old cluster authenticated its clients. */
  readonly hadAuthentication: boolean;
  readonly shards: readonly { readonly shard: ShardId; readonly asOfMs: number | null }[];
  /** The damaged objects that were read from another place. */
  readonly replaced: readonly Replacement[];
  /** The skipped chunks, with the reasons. */
  readonly damaged: readonly { readonly name: string; readonly problem: string }[];
  readonly problems: readonly string[];
}

/** Writes nothing. @throws RebuildError, ObjectStoreError */
export async function previewRestore(context: RebuildContext, options: SourceOptions): Promise<RestoreSummary> {
  const plan = await planRestore(context, { ...options, isDryRun: true });
  const superseded = await findReplaced(plan.context, plan.stored.map, options);
  return { ...(await summarize(plan, options, undefined)), superseded };
}

/** `copyTo` is the cluster to which the chunks have been copied, if any. */
export async function summarize(
  plan: RestorePlan,
  { atMs }: SourceOptions,
  copyTo: ClusterId | undefined,
): Promise<Omit<RestoreSummary, 'superseded'>> {
  const { context, stored, named, damaged, notes } = plan;
  const problems = [...stored.problems, ...notes];
  const isLatest = atMs === undefined && named === undefined && notes.length === 0;
  const replaced = replacementsIn(context.from);
  const linkCount = await countLinks(context, stored.shards, { copyTo, damaged });
  const objects = stored.shards.map((shard) => sourcesOf(context, shard, { copyTo, damaged }));
  // A plan that has chosen the backup has already found the later checkpoints unusable.
  const newerAtMs = named === undefined || notes.length > 0 ? undefined : await newerCheckpointAtMs(context, stored);
  const isSourceSuperseded =
    newerAtMs !== undefined && (await unlessUnreadable(async () => isSuperseded(context.to, stored.map.clusterId)));
  return {
    from: stored.map.clusterId,
    imported: stored.map.nodes.length === 0 || undefined,
    backup: named?.name,
    backupAtMs: named?.startedAtMs,
    newerCheckpointAtMs: newerAtMs,
    isSourceSuperseded: isSourceSuperseded === false ? undefined : true,
    otherClusters: await findOtherClusters(plan),
    ...linkCount,
    undone: await findUndone(context, stored, { copyTo, damaged, isLatest, ...linkCount }),
    hadAuthentication: (await unlessUnreadable(async () => showsAuthentication(objects))) ?? true,
    shards: stored.shards.map(({ info, checkpoint }) => ({ shard: info.id, asOfMs: checkpoint?.takenAtMs ?? null })),
    replaced,
    damaged: [...damaged].map(([name, problem]) => ({ name, problem })),
    problems,
  };
}
