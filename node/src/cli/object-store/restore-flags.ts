// SPDX-License-Identifier: Apache-2.0
// Defines the flags that choose what `shortlink cluster rebuild` restores, and checks their combinations.
import { checkBackupName } from '@shortlink/common/admin/backup-name.ts';
import { bucketServiceOf, isSameObjectStore } from '@shortlink/common/admin/object-store-url.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { OptionTable, RawValues } from '@shortlink/common/config/options.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { backupStoreSettings } from '../../config/backup-options.ts';
import type { Config } from '../../config/options.ts';
import { flagNames } from '../../core/backup/restore/restore-error.ts';
import type { SettingNames } from '../../core/backup/restore/restore-error.ts';
import type { RestoreRequest } from '../../offline/restore-volumes.ts';
import { parseRestoreTime } from './restore-time.ts';

/** Flags shared by the commands that restore a lost cluster. */
export const restoreFlags = {
  cluster: { kind: 'string', help: 'ID of the lost cluster, if --from contains several clusters or their backups.' },
  at: {
    kind: 'string',
    unit: 'TIME',
    check: (text: string) =>
      parseRestoreTime(text) === undefined
        ? 'not a time with a zone, such as 2030-01-31T14:05Z or 2030-01-31T15:05:00+01:00'
        : undefined,
    help: 'Restore the state as of this time, which must be in the retention window, such as 2030-01-31T14:05:00Z.',
  },
  backup: {
    kind: 'string',
    unit: 'NAME',
    check: checkBackupName,
    help: 'Restore this backup, or the newest one with "latest". With this flag, --from is the backup.url.',
  },
  copy: {
    kind: 'bool',
    default: false,
    help: 'Leave the source cluster untouched, so that it can keep running. Requires an unused objectStore.url.',
  },
  adopt: {
    kind: 'bool',
    default: false,
    help:
      'Use the chunks in place instead of copying them. Use this only if the old cluster is permanently gone, ' +
      'because the new cluster deletes chunks that it no longer needs.',
  },
  again: { kind: 'bool', default: false, help: 'Rebuild the cluster even if it has been rebuilt before.' },
  'take-over': {
    kind: 'bool',
    default: false,
    help: 'Do not check whether the source cluster is still running. If it is, its uploads and backups stop.',
  },
  'skip-damaged': {
    kind: 'bool',
    default: false,
    help: 'Skip missing or corrupt chunks, checkpoints and manifests instead of failing. Their data is lost.',
  },
  exact: {
    kind: 'bool',
    default: false,
    help: 'Do not compare with a newer state. Revoked keys, ended sessions and purged links return, and later codes are free.',
  },
  'dry-run': {
    kind: 'bool',
    default: false,
    help: 'Verify the data, print what would be restored and lost, and change nothing. The source cluster may be running.',
  },
} as const satisfies OptionTable;

type Choice = Pick<
  RestoreRequest,
  | 'from'
  | 'backups'
  | 'cluster'
  | 'atMs'
  | 'backup'
  | 'copy'
  | 'adopt'
  | 'again'
  | 'takeOver'
  | 'skipDamaged'
  | 'exact'
  | 'historyMs'
>;

/**
 * Validates the flags and returns the restore source and mode. `config` is the configuration of a new node.
 * @throws CliError
 */
export function restoreChoice(
  flags: RawValues<typeof restoreFlags>,
  url: string,
  config: Config,
  names: SettingNames = flagNames,
): Choice {
  const { cluster, at, backup, copy, adopt, again, exact } = flags;
  if (at !== undefined && backup !== undefined)
    throw new CliError(
      'usage',
      `${names.at} cannot be combined with ${names.backup}, because a backup holds a single point in time`,
    );
  if (adopt && (at !== undefined || backup !== undefined || copy))
    throw new CliError('usage', `${names.adopt} cannot be combined with ${names.at}, ${names.backup} or ${names.copy}`);
  const takeOver = flags['take-over'];
  if (takeOver && copy) throw new CliError('usage', `${names.takeOver} cannot be combined with ${names.copy}`);
  // The objectStore.* options cannot describe a source at another storage service, so the backup.* options do.
  const [source, target] = [url, config.objectStore.url].map(bucketServiceOf);
  const isOtherService = source !== undefined && target !== undefined && source !== target;
  const from =
    backup !== undefined || isOtherService ? backupStoreSettings(config, url) : { ...config.objectStore, url };
  if ((copy || backup !== undefined) && isSameObjectStore(from, config.objectStore)) {
    const flag = backup === undefined ? names.copy : names.backup;
    throw new CliError('usage', `${flag} requires an objectStore.url for the new cluster that differs from ${url}`);
  }
  const atMs = at === undefined ? undefined : parseRestoreTime(at);
  const backups = backup === undefined && config.backup.url !== '' ? backupStoreSettings(config) : undefined;
  const skipDamaged = flags['skip-damaged'];
  const historyMs = config.links.historyDays * dayMs;
  return { from, backups, cluster, atMs, backup, copy, adopt, again, takeOver, skipDamaged, exact, historyMs };
}
