// SPDX-License-Identifier: Apache-2.0
// Faults that releases have had, as changes to the current source. Some life must fail with each of them.
import type { SourceChange } from '../run/mutant.ts';
import type { Guarantee } from './violation.ts';

export interface LifeMutant {
  readonly name: string;
  readonly breaks: Guarantee;
  /** The episode that reveals the fault. Running it alone keeps the seed valid when other episodes are added. */
  readonly episode: string;
  /** The seed to try first. */
  readonly likelySeed: number;
  readonly source: readonly SourceChange[];
}

const oneHistoryPerCluster: readonly SourceChange[] = [
  {
    file: 'core/backup/backup-heads.ts',
    from: 'descendsFrom(lineage, backup.version)',
    to: 'backup.clusterId === clusterId',
  },
];

export const lifeMutants: readonly LifeMutant[] = [
  {
    name: 'a backup with a future date postpones the next one',
    breaks: 'current backups restore',
    episode: 'wrongClock',
    likelySeed: 11,
    source: [{ file: 'core/backup/backup-policy.ts', from: '|| isFuture(atMs, nowMs) ? Infinity', to: '? Infinity' }],
  },
  {
    name: 'a fast clock expires the backups in a directory',
    breaks: 'clusters recover',
    episode: 'wrongClock',
    likelySeed: 11,
    source: [
      {
        file: 'engine/recovery/backup/jobs/prune-backups.ts',
        from: 'return !isRetentionHeld(context.shards.map(), context.clock.nowMs());',
        to: 'return true;',
      },
    ],
  },
  {
    name: 'the restore of an old backup makes click positions overflow',
    breaks: 'restored clusters work',
    episode: 'restoreBackup',
    likelySeed: 27,
    source: [
      {
        file: 'engine/recovery/restore/count-restores.ts',
        from: 'const fullRateSeconds = ',
        to: 'const fullRateSeconds = Infinity * ',
      },
      { file: 'core/statemachine/rows/click-position.ts', from: 'Number.isSafeInteger(position)', to: 'true' },
    ],
  },
  {
    name: 'a backup counts as current although the configured store lacks it',
    breaks: 'current backups restore',
    episode: 'storeFaults',
    likelySeed: 243,
    source: [
      {
        file: 'engine/recovery/backup/jobs/inspect-backup.ts',
        from: "{ result: 'missing',",
        to: "{ result: 'present',",
      },
    ],
  },
  {
    name: 'an archived backup counts as current although its verification fails',
    breaks: 'current backups restore',
    episode: 'storeFaults',
    likelySeed: 625,
    source: [
      { file: 'engine/recovery/backup/jobs/inspect-backup.ts', from: 'if (oldest === undefined) return', to: 'return' },
      { file: 'core/backup/backup-policy.ts', from: 'if (verify?.message !== undefined)', to: 'if (false)' },
      { file: 'core/backup/backup-evidence.ts', from: "=== 'failed') return true;", to: "=== 'failed') return false;" },
    ],
  },
  {
    name: 'the backups of a cloned volume become the latest',
    breaks: 'current backups restore',
    episode: 'cloneVolumes',
    likelySeed: 1,
    source: oneHistoryPerCluster,
  },
  {
    name: 'a reverted volume replaces the newer backups',
    breaks: 'current backups restore',
    episode: 'revertVolumes',
    likelySeed: 1,
    source: oneHistoryPerCluster,
  },
  {
    name: 'the health ignores what latest would restore',
    breaks: 'current backups restore',
    episode: 'rehearse',
    likelySeed: 3,
    source: [
      { file: 'engine/recovery/backup/jobs/inspect-latest.ts', from: 'if (other !== undefined)', to: 'if (false)' },
    ],
  },
  {
    name: 'the restore of an empty installation succeeds beside the backups with the links',
    breaks: 'current backups restore',
    episode: 'installBeforeRestoring',
    likelySeed: 1,
    source: [
      {
        file: 'core/backup/restore/plan-restore.ts',
        from: '? headManifests(inventory, cluster) :',
        to: '? headManifests(inventory, clusterId) :',
      },
    ],
  },
  {
    name: 'a restore without --replace passes over a newer backup',
    breaks: 'current backups restore',
    episode: 'revertObjects',
    likelySeed: 1,
    source: [
      { file: 'core/backup/restore/plan-restore.ts', from: 'if (!isChosen && ', to: 'if (options.replaces && ' },
    ],
  },
  {
    name: 'a clean stop takes no checkpoint',
    breaks: 'restored clusters work',
    episode: 'stopAndRestore',
    likelySeed: 1,
    source: [
      { file: 'engine/recovery/backup/final-checkpoints.ts', from: 'if (map === undefined) return', to: 'return' },
    ],
  },
  {
    name: 'a restore revives what it can see was withdrawn',
    breaks: 'restored clusters work',
    episode: 'withdrawAndRestore',
    likelySeed: 1,
    source: [{ file: 'engine/recovery/restore/withdrawals.ts', from: 'if (options.exact === true)', to: 'if (true)' }],
  },
  {
    name: 'a restore frees the codes of later links',
    breaks: 'restored clusters work',
    episode: 'withdrawAndRestore',
    likelySeed: 1,
    source: [
      {
        file: 'engine/recovery/restore/withdrawn-links.ts',
        from: 'if (restored === undefined) return reserved(comparison, placeOf, last);',
        to: 'if (restored === undefined) return undefined;',
      },
    ],
  },
  {
    name: 'a rehearsal deletes the last backup of production',
    breaks: 'clusters recover',
    episode: 'rehearseWhileOff',
    likelySeed: 1,
    source: [
      { file: 'engine/recovery/backup/jobs/abandoned-backups.ts', from: '.flatMap(headsOf)', to: '.flatMap(() => [])' },
    ],
  },
  {
    name: 'a second restore leaves two current clusters',
    breaks: 'current backups restore',
    episode: 'restoreTwice',
    likelySeed: 1,
    source: [{ file: 'core/backup/restore/relatives.ts', from: 'replaced: copy ?', to: 'replaced: true ?' }],
  },
  {
    name: '--replace chooses between two histories',
    breaks: 'current backups restore',
    episode: 'revertVolumes',
    likelySeed: 2,
    source: [{ file: 'core/backup/restore/plan-restore.ts', from: '(hasOtherHistory || ', to: '(false || ' }],
  },
  {
    name: 'damaged checkpoints are restored as an empty shard beside an intact backup',
    breaks: 'current backups restore',
    episode: 'damageDisk',
    likelySeed: 1,
    source: [
      { file: 'cli/object-store/restore-flags.ts', from: "config.backup.url !== ''", to: 'false' },
      { file: 'core/backup/restore/plan-restore.ts', from: 'if (skipDamaged) return', to: 'return' },
    ],
  },
  {
    name: 'a correction on a slow clock hides the audit log',
    breaks: 'clusters recover',
    episode: 'followAdviceTooEarly',
    likelySeed: 1,
    source: [
      { file: 'engine/cluster/clock-requests.ts', from: 'request.force === true ? undefined', to: 'true ? undefined' },
      {
        file: 'services/admin/audit-log/read-round.ts',
        from: 'skipGap(expiryIndexSuffix(Math.max(sinceMs, keptSinceMs), emptyBytes), gapEnd)',
        to: 'expiryIndexSuffix(sinceMs + (sinceMs >= atMs ? offsetMs : 0), emptyBytes)',
      },
    ],
  },
];
