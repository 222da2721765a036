// SPDX-License-Identifier: Apache-2.0
// Deletes one backup, or all those of a cluster that is no longer used (`shortlink backup delete`).
import type { BackupJob } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { waits } from '@shortlink/common/cli/wait-flags.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import { pollingApiOf } from '../../client/client-flags.ts';
import { confirm, showPreview } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { backupTable, jobFlags, nameOf, printQueued, throwIfFailed, waitForJob } from './backup.ts';

const deleteFlags = {
  cluster: {
    kind: 'string',
    unit: 'ID',
    help: 'Delete all backups of this other cluster, even if it is still in use.',
  },
  'dry-run': { kind: 'bool', default: false, help: 'Only list what --cluster would delete.' },
  yes: { kind: 'bool', default: false, help: 'Skip the confirmation of --cluster. Required outside a terminal.' },
  ...jobFlags,
} as const;

type Flags = RawValues<typeof deleteFlags>;

export const backupDelete = command({
  path: ['backup', 'delete'],
  summary: 'Delete a backup or an abandoned cluster’s backups, and the objects that no other backup needs',
  details: [
    'The running cluster’s newest backup cannot be deleted, and that of another cluster only with --cluster. ' +
      '--cluster requires an intact backup of the running cluster. If you interrupt it, repeat the command.',
    'The other backups of a cluster that this one has replaced expire automatically after backup.keepMs.',
  ],
  args: [{ name: 'name', optional: true, help: 'name of the backup' }],
  flags: deleteFlags,
  run: async ({ flags, args, io }) => {
    if ((args.name === undefined) === (flags.cluster === undefined))
      throw new CliError('usage', 'pass exactly one of NAME and --cluster');
    if (args.name === undefined) return deleteAbandoned(flags, io);
    if (flags['dry-run']) throw new CliError('usage', '--dry-run requires --cluster');
    const job = await deleteOne({ name: nameOf(args.name) }, flags, io);
    if (!waits(flags)) return printQueued('the deletion of backup', job, flags, io);
    return printResult(io, flags.output, { job }, () => `backup ${job.backup} was deleted`);
  },
});

async function deleteAbandoned(flags: Flags, io: Io): Promise<void> {
  const cluster = flags.cluster?.trim().toLowerCase() ?? '';
  // An unset variable in a script must not select other backups than were meant.
  if (cluster === '') throw new CliError('usage', '--cluster requires the ID of a cluster; see shortlink backup list');
  if (!waits(flags)) throw new CliError('usage', '--cluster deletes one backup after another, so it has to wait');
  const isDryRun = flags['dry-run'];
  const { backups } = await clientOf(pollingApiOf(flags)).listAbandonedBackups({ cluster });
  if (!isDryRun && !flags.yes) {
    if (io.ask === undefined)
      throw new CliError('usage', `this deletes every backup of cluster ${cluster}; check --dry-run, and pass --yes`);
    const caution = 'If this cluster is a rehearsal, or that cluster is still needed, it loses these backups.';
    await showPreview(io, async () => [backupTable(backups), caution]);
    await confirm(io);
  }
  if (!isDryRun) for (const { name } of backups) await deleteOne({ name, cluster }, flags, io).catch(unlessGone);
  const count = counted(backups.length, 'backup');
  const outcome = isDryRun ? `dry run: ${count} would be deleted` : `deleted ${count}`;
  printResult(io, flags.output, { dryRun: isDryRun, backups }, () => `${backupTable(backups)}\n\n${outcome}`);
}

/** Another client may have deleted the backup since it was listed. */
function unlessGone(error: unknown): void {
  if (!(error instanceof CliError && error.exit === 'notFound')) throw error;
}

async function deleteOne(
  backup: { readonly name: string; readonly cluster?: string },
  flags: Flags,
  io: Io,
): Promise<BackupJob> {
  const queued = await clientOf(pollingApiOf(flags)).deleteBackup(backup);
  if (!waits(flags)) return queued;
  const { job } = await waitForJob(queued, flags, io);
  throwIfFailed(job);
  return job;
}
