// SPDX-License-Identifier: Apache-2.0
// Describes what a plan restores and what it loses, for both the report of a restore and a dry run.
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import type { SourceOptions } from '../../../core/backup/restore/source-options.ts';
import { countLinks } from './count-links.ts';
import type { LinkCount } from './count-links.ts';
import { madeBackups, pausedWebhooks, wasOpen } from './inherited-settings.ts';
import { replacementsIn } from './intact-copies.ts';
import type { Replacement } from './intact-copies.ts';
import type { LostHost } from './lost-hosts.ts';
import { unlessUnreadable } from './newer-states.ts';
import type { OpenSource } from './open-source.ts';
import { findOtherClusters } from './other-clusters.ts';
import type { OtherCluster } from './other-clusters.ts';
import { newerCheckpointAtMs } from './read-backup.ts';
import { rowsOfState } from './state-rows.ts';
import type { Withdrawals, Withdrawn } from './withdrawals.ts';

/** What the user has to set up again. A list is undefined if it could not be determined. */
export interface Undone {
  readonly hosts: readonly LostHost[] | undefined;
  readonly pausedWebhooks: readonly string[] | undefined;
}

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
  /** What stays withdrawn. Undefined for an exact restore. */
  readonly withdrawn: Withdrawn | undefined;
  /** False only if there was no old cluster, or the restored data shows that it accepted every client. */
  readonly hadAuthentication: boolean;
  readonly shards: readonly { readonly shard: ShardId; readonly asOfMs: number | null }[];
  /** The damaged objects that were read from another place. */
  readonly replaced: readonly Replacement[];
  /** The skipped chunks, with the reasons. */
  readonly damaged: readonly { readonly name: string; readonly problem: string }[];
  readonly problems: readonly string[];
}

/** @throws RestoreError if the restore would end the backups of a cluster, without the user's decision. */
export async function assertBackupChoice(
  source: OpenSource,
  { missingBackupFlag: flag }: SourceOptions,
): Promise<void> {
  if (flag === undefined) return;
  const { context, stored, named, damaged } = source;
  const { clusterId } = stored.map;
  const rows = rowsOfState(context, stored.shards, { copyTo: undefined, damaged });
  if (named === undefined && (await unlessUnreadable(async () => madeBackups(rows, clusterId))) !== true) return;
  throw new RestoreError(
    `cluster ${clusterId} made backups, but its options are not stored; continue them with ${flag} and the ` +
      `other backup options, or end them with an empty value for ${flag}`,
  );
}

/** `copyTo` is the cluster to which the chunks have been copied, if any. */
export async function summarize(
  source: OpenSource,
  { withdrawn, hosts, removedLinks, webhooks }: Withdrawals,
  copyTo: ClusterId | undefined,
): Promise<Omit<RestoreSummary, 'superseded'>> {
  const { context, inventory, stored, named, damaged } = source;
  const { notes } = source.plan;
  const problems = [...stored.problems, ...notes, ...source.plan.unread];
  const isImported = stored.map.nodes.length === 0;
  const replaced = replacementsIn(context.from);
  const linkCount = await countLinks(context, stored.shards, { copyTo, damaged });
  const rows = rowsOfState(context, stored.shards, { copyTo, damaged });
  // A plan that has chosen the backup has already found the later checkpoints unusable.
  const newerAtMs = named === undefined || notes.length > 0 ? undefined : await newerCheckpointAtMs(context, stored);
  const isSourceSuperseded = newerAtMs !== undefined && inventory.target.markers.has(stored.map.clusterId);
  return {
    from: stored.map.clusterId,
    imported: isImported || undefined,
    backup: named?.name,
    backupAtMs: named?.startedAtMs,
    newerCheckpointAtMs: newerAtMs,
    isSourceSuperseded: isSourceSuperseded || undefined,
    otherClusters: await findOtherClusters(source),
    ...linkCount,
    links: linkCount.links - removedLinks,
    undone: { hosts, pausedWebhooks: await unlessUnreadable(async () => pausedWebhooks(rows, webhooks)) },
    withdrawn,
    hadAuthentication: !isImported && (await unlessUnreadable(async () => wasOpen(rows))) !== true,
    shards: stored.shards.map(({ info, checkpoint }) => ({ shard: info.id, asOfMs: checkpoint?.takenAtMs ?? null })),
    replaced,
    damaged: [...damaged].map(([name, problem]) => ({ name, problem })),
    problems,
  };
}
