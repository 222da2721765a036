// SPDX-License-Identifier: Apache-2.0
// Validates backup names.

/** An alias for the newest backup, accepted wherever a backup is selected. */
export const latestBackup = 'latest';

/** Returns undefined if the name is valid, and otherwise a phrase that completes the sentence "The name is …". */
export function checkBackupName(name: string): string | undefined {
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(name)
    ? undefined
    : 'not a backup name: use 1 to 63 characters (A-Z a-z 0-9 . _ -), starting with a letter or digit';
}
