// SPDX-License-Identifier: Apache-2.0
// Deletes one backup, or all those of clusters that are no longer used (`shortlink backup delete`).
import type { BackupJob } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import type { RawValues } from '@shortlink/common/options.ts';
import { counted } from '@shortlink/common/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import { pollingApiOf } from '../../client/client-flags.ts';
import { confirm, showPreview } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { backupTable, nameOf, throwIfFailed, waitForJob, waitingJobFlags } from './backup.ts';

const deleteFlags = {
  replaced: {
    kind: 'bool',
    default: false,
    help: 'Delete all backups of the clusters that this one has replaced, such as the source of its restore.',
  },
  cluster: {
    kind: 'string',
    unit: 'ID',
    help: 'Delete all backups of this other cluster, even if it is still in use.',
  },
  'dry-run': { kind: 'bool', default: false, help: 'Only list what --replaced or --cluster would delete.' },
  yes: { kind: 'bool', default: false, help: 'In a terminal, skip the confirmation of --replaced or --cluster.' },
  ...waitingJobFlags,
} as const;

type Flags = RawValues<typeof deleteFlags>;

export const backupDelete = command({
  path: ['backup', 'delete'],
  summary: 'Delete a backup or an abandoned cluster’s backups, and the objects that no other backup needs',
  details: [
    'The cluster’s newest backup cannot be deleted. --replaced and --cluster require it to be intact, and never delete ' +
      'a backup of the running cluster. If you interrupt them, repeat the command.',
    '--replaced fails while one of those clusters may still be running: if it used another object store or a feature ' +
      'level below 10, and for at least 30 minutes after this cluster’s first backup. The error names the --cluster ' +
      'command that deletes its backups.',
  ],
  args: [{ name: 'name', optional: true, help: 'name of the backup' }],
  flags: deleteFlags,
  run: async ({ flags, args, io }) => {
    if ([args.name !== undefined, flags.replaced, flags.cluster !== undefined].filter(Boolean).length !== 1)
      throw new CliError('usage', 'pass exactly one of NAME, --replaced and --cluster');
    if (args.name === undefined) return deleteAbandoned(flags, io);
    if (flags['dry-run']) throw new CliError('usage', '--dry-run requires --replaced or --cluster');
    const job = await deleteOne(nameOf(args.name), flags, io);
    return printResult(io, flags.output, { job }, () => `backup ${job.backup} was deleted`);
  },
});

async function deleteAbandoned(flags: Flags, io: Io): Promise<void> {
  const cluster = flags.cluster?.trim().toLowerCase();
  // An unset variable in a script must not select other backups than were meant.
  if (cluster === '') throw new CliError('usage', '--cluster requires the ID of a cluster; see shortlink backup list');
  const isDryRun = flags['dry-run'];
  const { backups } = await clientOf(pollingApiOf(flags)).listAbandonedBackups({ cluster });
  if (!isDryRun && !flags.yes && backups.length > 0) {
    const caution = 'If this cluster is a rehearsal, or these clusters still run elsewhere, they lose these backups.';
    await showPreview(io, async () => [backupTable(backups), caution]);
    await confirm(io);
  }
  if (!isDryRun) for (const { name } of backups) await deleteOne(name, flags, io).catch(unlessGone);
  const count = counted(backups.length, 'backup');
  const outcome = isDryRun ? `dry run: ${count} would be deleted` : `deleted ${count}`;
  printResult(io, flags.output, { dryRun: isDryRun, backups }, () =>
    backups.length === 0 ? 'nothing to do: no replaced cluster has backups' : `${backupTable(backups)}\n\n${outcome}`,
  );
}

/** Another client may have deleted the backup since it was listed. */
function unlessGone(error: unknown): void {
  if (!(error instanceof CliError && error.exit === 'notFound')) throw error;
}

async function deleteOne(name: string, flags: Flags, io: Io): Promise<BackupJob> {
  const { job } = await waitForJob(await clientOf(pollingApiOf(flags)).deleteBackup({ name }), flags, io);
  throwIfFailed(job);
  return job;
}
