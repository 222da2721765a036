// SPDX-License-Identifier: Apache-2.0
// Lists every state in which a node stops or skips background work while it keeps serving requests. Threads report their
// states to the engine, heartbeats carry them to the meta group leader, and any node combines them into the cluster's
// health. The API, `shortlink info`, the console, the metrics, the operator and the reference page derive from this table.

const storeWork = ['uploads', 'checkpoints', 'backups', 'retention'] as const;
export const allWork = [...storeWork, 'clicks'] as const;
export type Work = (typeof allWork)[number];

/** Most severe first. A `critical` state stops all writes, or needs a decision about which data to keep. */
export const severities = ['critical', 'warning', 'unknown'] as const;

export interface HealthState {
  readonly severity: (typeof severities)[number];
  readonly affects: readonly Work[];
  /** The alert that fires if the state persists. */
  readonly alert: string;
  readonly meaning: string;
  /** Markdown, with links relative to docs/reference. */
  readonly todo: string;
}

/** A shard is behind once this many generations are waiting for upload. */
export const behindGenerations = 4;

/** Most severe first, and causes before their consequences. The keys are public identifiers. */
export const healthStates = {
  Superseded: {
    severity: 'critical',
    affects: storeWork,
    alert: 'ShortLinkSuperseded',
    meaning: 'Another cluster was restored from this cluster’s objects, so this one rejects writes.',
    todo: 'Decide [which cluster to keep](../operations/runbooks/ShortLinkSuperseded.md).',
  },
  HistoryDiverged: {
    severity: 'critical',
    affects: storeWork,
    alert: 'ShortLinkHistoryDiverged',
    meaning:
      'The object store contains another history of this cluster, for example after its volumes were rolled back, so new links are rejected.',
    todo: 'Decide [which history to keep](../operations/runbooks/ShortLinkHistoryDiverged.md).',
  },
  WritesRejected: {
    severity: 'critical',
    affects: [],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A node rejects every new link and key, because each shard lacks a leader or space.',
    todo: 'Fix the cause, which another state reports, such as `DiskFull` or `ShardWithoutLeader`.',
  },
  BackupStoreUnsafe: {
    severity: 'warning',
    affects: ['backups'],
    alert: 'ShortLinkBackupsNotCurrent',
    meaning: 'The backup store failed the safety check, and could lose data.',
    todo: 'Run `shortlink object-store check` on it, and use another [store](../operations/object-store.md).',
  },
  ClockSkewed: {
    severity: 'warning',
    affects: ['retention'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A node’s clock differs from that of the majority, so the node cannot lead.',
    todo: 'Fix the [time synchronization](../operations/runbooks/ShortLinkClockOff.md) of its machine.',
  },
  CertificateInvalid: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkWorkStopped',
    meaning:
      'A node’s peer certificate, peer CA or API certificate has expired or is not yet valid, so new connections fail.',
    todo: 'Check the node’s clock, and [renew the certificate](../operations/runbooks/ShortLinkCertificateExpires.md).',
  },
  ShardTimeAhead: {
    severity: 'warning',
    affects: ['retention'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'The cluster has recorded a time that is later than the clock, so links can expire early.',
    todo: 'Check the clock, and then [correct the cluster’s time](../operations/clocks.md#correct-a-wrong-time).',
  },
  ShardWithoutLeader: {
    severity: 'warning',
    affects: allWork,
    alert: 'ShortLinkWorkStopped',
    meaning: 'A node has not reached a leader of a shard for three election timeouts.',
    todo: 'See [quorum loss](../operations/node-failure.md#quorum-loss).',
  },
  PeersDisconnected: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkNodesCutOff',
    meaning: 'Two running nodes cannot reach each other, so stopping a third can cost a shard its quorum.',
    todo: 'Check the [network between them](../operations/runbooks/ShortLinkNodesCutOff.md).',
  },
  DiskFull: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkWorkStopped',
    meaning:
      'A node’s free disk space is below data.minFreeBytes. Shards reject new data unless their other nodes form a quorum.',
    todo: 'Delete data or [add disk space](../operations/runbooks/ShortLinkDiskAlmostFull.md).',
  },
  ChunkUnreadable: {
    severity: 'warning',
    affects: ['uploads'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'Some links or other data cannot be read, because no intact copy of their chunk is available.',
    todo: 'Start any nodes that are down, and [repair the chunk](../operations/object-store.md#detect-and-repair-corruption).',
  },
  ObjectStoreFailing: {
    severity: 'warning',
    affects: storeWork,
    alert: 'ShortLinkObjectStoreFailing',
    meaning:
      'The object store is unreachable, rejects requests, failed its safety check, contains none of this cluster’s objects, or is missing from a node’s options.',
    todo: 'See [object store outages](../operations/object-store.md#object-store-outages).',
  },
  ChunkObjectDamaged: {
    severity: 'warning',
    affects: ['uploads'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A chunk is missing or corrupt in the object store. Nodes serve their copies, but a restore would fail.',
    todo: 'Run `shortlink chunk scrub --repair`, and find out what modified the store.',
  },
  ChunkTaskFailing: {
    severity: 'warning',
    affects: ['uploads', 'checkpoints', 'retention'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'An upload, checkpoint, merge or deletion keeps failing for another reason, such as a damaged chunk.',
    todo: 'Fix the cause in the message. `shortlink chunk scrub` finds damaged chunks.',
  },
  UploadsBehind: {
    severity: 'warning',
    affects: ['uploads'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A shard has four or more generations waiting for upload, or one that has waited for an hour.',
    todo: 'Find out [what the upload is waiting for](../operations/runbooks/ShortLinkUploadBacklog.md).',
  },
  CheckpointOverdue: {
    severity: 'warning',
    affects: ['checkpoints'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A shard’s checkpoint is more than five minutes late.',
    todo: 'See [old checkpoints](../operations/runbooks/ShortLinkCheckpointOld.md).',
  },
  BackupsStopped: {
    severity: 'warning',
    affects: ['backups'],
    alert: 'ShortLinkBackupsNotCurrent',
    meaning: 'The cluster has made backups, but `backup.url` is missing from a node’s options.',
    todo: 'Set `backup.url` again, or set it to an empty value to [end the backups](../operations/backup.md#end-backups).',
  },
  BackupsDiverged: {
    severity: 'warning',
    affects: ['backups'],
    alert: 'ShortLinkBackupsNotCurrent',
    meaning:
      'The backup store has backups from another copy of this cluster, such as a clone, a rehearsal, or its volumes before a rollback.',
    todo: 'Decide [which copy to keep](../operations/backup.md#two-copies-share-a-backup-store).',
  },
  BackupDamaged: {
    severity: 'warning',
    affects: ['backups'],
    alert: 'ShortLinkBackupsNotCurrent',
    meaning: 'A backup has missing or corrupt objects.',
    todo: 'See [verify backups](../operations/backup.md#verify-backups).',
  },
  BackupOverdue: {
    severity: 'warning',
    affects: ['backups'],
    alert: 'ShortLinkBackupsNotCurrent',
    meaning:
      'A scheduled backup has not completed, or the newest backup is not in the backup store or has a future date.',
    todo: 'Run `shortlink backup create`, which shows the error.',
  },
  BackupFailed: {
    severity: 'warning',
    affects: ['backups'],
    alert: 'ShortLinkBackupsNotCurrent',
    meaning: 'The last attempt to create a backup or to delete expired ones failed.',
    todo: 'Fix the cause in the message, and run `shortlink backup create`.',
  },
  BackupUnlocked: {
    severity: 'warning',
    affects: ['backups'],
    alert: 'ShortLinkBackupsNotCurrent',
    meaning: 'The bucket uses Object Lock, but the locks of the last backup’s objects could not be extended.',
    todo: 'See [versioned and locked buckets](../operations/backup.md#versioned-and-locked-buckets).',
  },
  VerificationOverdue: {
    severity: 'warning',
    affects: ['backups'],
    alert: 'ShortLinkBackupsNotCurrent',
    meaning:
      'The newest backup cannot be read or failed its verification, or a scheduled verification has not completed.',
    todo: 'Run `shortlink backup verify`, which shows the error.',
  },
  PublicUrlCaptured: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkWorkStopped',
    meaning: 'The host of the public URL belongs to another domain, so it does not serve the default domain’s links.',
    todo: 'Restore `links.publicUrl`, or [free its host](../domains.md#change-the-public-url).',
  },
  BlocklistUnusable: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A node’s blocklist file is missing, empty or damaged, so the node uses an earlier version, or none.',
    todo: 'Fix the cause in the message, and [replace the file](../abuse.md#block-the-hosts-of-a-malware-feed).',
  },
  CountsDropped: {
    severity: 'warning',
    affects: ['clicks'],
    alert: 'ShortLinkCountsDropped',
    meaning: 'A node has dropped clicks or additions to series in the last five minutes.',
    todo: 'See [dropped counts](../operations/runbooks/ShortLinkCountsDropped.md).',
  },
  ClicksHeld: {
    severity: 'warning',
    affects: ['clicks'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A node holds clicks in memory, because their shard is low on space or unavailable.',
    todo: 'Free disk space, or fix the other cause in the message. The clicks are then committed.',
  },
  AdditionsHeld: {
    severity: 'warning',
    affects: ['clicks'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A node holds additions to series in memory, because their shard is low on space or unavailable.',
    todo: 'See `ClicksHeld`.',
  },
  FoldsFailing: {
    severity: 'warning',
    affects: ['clicks'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'Committed clicks cannot be folded into daily rows, so statistics become slower.',
    todo: 'Fix the cause in the message. The job is retried.',
  },
  RetentionHeld: {
    severity: 'warning',
    affects: ['retention'],
    alert: 'ShortLinkWorkStopped',
    meaning:
      'The clock has jumped ahead, or the cluster was off for a day or more. Expired data is kept until the hold ends.',
    todo: 'If the date is right, run `shortlink clock confirm`, or [wait three days](../operations/clocks.md#the-retention-hold).',
  },
  RetentionFailing: {
    severity: 'warning',
    affects: ['retention'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A job that deletes expired links, clicks or streams, or the scan for aliases, keeps failing.',
    todo: 'Fix the cause in the message. The job is retried.',
  },
  ErasureOverdue: {
    severity: 'warning',
    affects: ['retention'],
    alert: 'ShortLinkWorkStopped',
    meaning: 'Deleted data has been due for removal from the object store for six hours.',
    todo: 'Check [merges](../operations/runbooks/ShortLinkMergesFallBehind.md) and [garbage collection](../operations/runbooks/ShortLinkGarbageStays.md).',
  },
  WebhookPaused: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkWorkStopped',
    meaning: 'A webhook sends nothing, because the cluster was restored or its receiver is gone.',
    todo: 'Run `shortlink webhook resume ID`. If it must not send, as in a test copy, pause or delete it.',
  },
  WebhookLagging: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkWebhookLags',
    meaning: 'A webhook has an undelivered event that is more than 15 minutes old.',
    todo: 'Run `shortlink webhook list`, and [fix the receiver](../operations/runbooks/ShortLinkWebhookLags.md).',
  },
  WebhookEventSkipped: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkWorkStopped',
    meaning: 'In the last day, a webhook has skipped an event that its receiver kept rejecting.',
    todo: 'Make the receiver return 2xx for [events that it does not need](../webhooks.md#rejected-events).',
  },
  SearchIndexFull: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkIndexFull',
    meaning: 'A node’s search index has reached its size limit, so searches across all owners omit the oldest links.',
    todo: '[Enlarge the volume, or raise the limit](../operations/runbooks/ShortLinkIndexFull.md).',
  },
  ClickIndexFull: {
    severity: 'warning',
    affects: [],
    alert: 'ShortLinkIndexFull',
    meaning: 'A node’s click index has reached its size limit, so reports of many links are slower or incomplete.',
    todo: 'See `SearchIndexFull`.',
  },
  NodeUnknown: {
    severity: 'unknown',
    affects: allWork,
    alert: 'ShortLinkHealthUnknown',
    meaning: 'A node is unreachable, has a stalled thread, or is too old to report its health.',
    todo: '[Recover the node](../operations/node-failure.md), or finish the upgrade.',
  },
  ObjectStoreUnchecked: {
    severity: 'unknown',
    affects: storeWork,
    alert: 'ShortLinkHealthUnknown',
    meaning: 'A node has not finished checking the object store, and does not write to it yet.',
    todo: 'This is normal after a start. If it persists, check the connection to the store.',
  },
  CheckpointUnknown: {
    severity: 'unknown',
    affects: ['checkpoints'],
    alert: 'ShortLinkHealthUnknown',
    meaning: 'A shard’s leader has neither read nor written a checkpoint yet.',
    todo: 'This is normal after an election. If it persists, check the connection to the store.',
  },
  BackupsUnknown: {
    severity: 'unknown',
    affects: ['backups'],
    alert: 'ShortLinkHealthUnknown',
    meaning:
      'The state of the backups is unread, the backup store or the newest backup is unchecked, or the first scheduled backup is not complete.',
    todo: 'If this persists, run `shortlink backup status`.',
  },
} as const satisfies Readonly<Record<string, HealthState>>;

export type HealthReason = keyof typeof healthStates;
export const healthReasons = Object.keys(healthStates) as readonly HealthReason[];

/** A state that a node is in. */
export interface HealthProblem {
  readonly reason: HealthReason;
  readonly message: string;
}

export interface ClusterProblem extends HealthProblem {
  /** The names of the nodes that are in this state. The message is that of the first. */
  readonly nodes: readonly string[];
}

export function problemIf(reason: HealthReason, message: string | undefined): readonly HealthProblem[] {
  return message === undefined ? [] : [{ reason, message }];
}

/** Reads a problem from another process. A state of a later release counts as unknown, and is never ignored. */
export function knownProblem({
  reason,
  message,
}: {
  readonly reason: string;
  readonly message: string;
}): HealthProblem {
  const known = healthReasons.find((one) => one === reason);
  return known === undefined ? { reason: 'NodeUnknown', message: `${reason}: ${message}` } : { reason: known, message };
}

/** Keeps the first problem of each state, in the order of the table. */
export function onePerState<Problem extends HealthProblem>(problems: readonly Problem[]): readonly Problem[] {
  return healthReasons.flatMap((reason) => problems.find((one) => one.reason === reason) ?? []);
}
