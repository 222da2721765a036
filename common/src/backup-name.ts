// SPDX-License-Identifier: Apache-2.0
// Checks the names that users give to backups.

/** Stands for the newest backup wherever a backup is selected. */
export const latestBackup = 'latest';

/** Returns what is wrong with the name, in words that follow "is"; undefined when it is valid. */
export function checkBackupName(name: string): string | undefined {
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(name)
    ? undefined
    : 'not a backup name: use 1 to 63 characters (A-Z a-z 0-9 . _ -), starting with a letter or digit';
}
