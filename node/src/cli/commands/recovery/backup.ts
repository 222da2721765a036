// SPDX-License-Identifier: Apache-2.0
// Creates, lists and verifies backups (`shortlink backup …`).
import { setTimeout as sleep } from 'node:timers/promises';
import type { Backup, BackupJob, BackupStatus } from '@shortlink/client/api.gen.ts';
import { checkBackupName, latestBackup } from '@shortlink/common/admin/backup-name.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import { waitFlags, waits } from '@shortlink/common/cli/wait-flags.ts';
import { formatOption } from '@shortlink/common/config/option-values.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { noBackupsText } from '../../output/health-text.ts';
import { longProgress } from '../../output/long-progress.ts';
import { printResult } from '../../output/print-result.ts';

const pollMs = 250;
/** After this many polls without a response, the cluster is considered unreachable. */
const failuresMax = 10;

export const jobFlags = {
  ...waitFlags,
  ...clientFlags,
  timeout: { ...clientFlags.timeout, default: dayMs, max: 30 * dayMs },
} as const;

export const backupCreate = command({
  path: ['backup', 'create'],
  summary: 'Copy the cluster’s data to the backup store',
  details: [
    'The backup has every write that was acknowledged before the command. Only objects that are not yet in backup.url are ' +
      'copied. Data that is deleted later stays in the backup until the backup expires, regardless of streams.eraseWithinMs.',
    'Interrupting the command does not stop the job, and the job survives the failure of its node. While the job is ' +
      'pending, repeating the command with the same NAME resumes waiting for the job.',
  ],
  args: [{ name: 'name', optional: true, help: 'name of the backup; by default it is named after the time' }],
  flags: jobFlags,
  run: async ({ flags, args, io }) => {
    const name = args.name === undefined ? undefined : nameOf(args.name);
    const queued = await clientOf(pollingApiOf(flags)).createBackup({ body: { name } });
    if (!waits(flags)) return printQueued('backup', queued, flags, io);
    const { job, status } = await waitForJob(queued, flags, io);
    throwIfFailed(job);
    const backup = status.last?.name === job.backup ? status.last : undefined;
    const sizes = backup === undefined ? '' : `: ${backup.bytes} bytes, of which ${backup.copiedBytes} were copied`;
    if (status.problem?.reason === 'BackupUnlocked') io.err(`shortlink: warning: ${status.problem.message}`);
    return printResult(io, flags.output, { job, backup }, () =>
      [
        `backup ${job.backup} is complete${sizes}`,
        `Data that you delete from now on stays in it for ${formatDuration(status.keepMs)}, and at least until a newer backup exists.`,
      ].join('\n'),
    );
  },
});

export const backupList = command({
  path: ['backup', 'list'],
  summary: 'List the backups in the backup store',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const list = await clientOf(apiOf(flags)).listBackups();
    printResult(io, flags.output, list, () => backupTable(list.backups));
    for (const { name, problem } of list.unreadable) io.err(`shortlink: backup ${name} is damaged: ${problem}`);
  },
});

export const backupStatus = command({
  path: ['backup', 'status'],
  summary: 'Show the retention window, the last backup and verification, and pending jobs',
  details: [
    'Exits with code 0 only if the newest backup is current, and a restore would need no further flags. It fails if ' +
      'backup.url is not set, if there is no backup yet, if the last backup job failed, if another cluster makes the ' +
      'restore ambiguous, and in every critical or warning health state that affects backups.',
  ],
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const client = clientOf(apiOf(flags));
    const [status, { health }] = await Promise.all([client.getBackupStatus(), client.getCluster()]);
    printResult(io, flags.output, status, () => statusText(status));
    const problems = health.problems.filter(({ affects }) => affects.includes('backups'));
    const ofHealth = (isKnown: boolean): readonly string[] =>
      problems
        .filter(({ severity }) => (severity !== 'unknown') === isKnown)
        .map(({ meaning, message = meaning }) => message);
    // The status has just inspected the backup, so a state that is only unknown is no evidence against it.
    for (const message of ofHealth(false)) io.err(`note: ${message}`);
    const failures = new Set([absenceOf(status), status.problem?.message, status.warning, ...ofHealth(true)]);
    failures.delete(undefined);
    if (failures.size > 0) throw new CliError('failed', [...failures].join('\n'));
  },
});

function absenceOf({ url, last, problem }: BackupStatus): string | undefined {
  if (url === undefined) return noBackupsText;
  return last === undefined && problem === undefined
    ? 'this cluster has no backup yet; run "shortlink backup create"'
    : undefined;
}

export const backupVerify = command({
  path: ['backup', 'verify'],
  summary: 'Read every row of a backup as a restore would',
  details: [
    'Exits with code 1 and names the objects if any are missing or corrupt. Interrupting the command does not stop the job.',
  ],
  args: [{ name: 'name', optional: true, help: 'name of the backup; by default the newest one' }],
  flags: {
    checksums: {
      kind: 'bool',
      default: false,
      help: 'Compare the checksums of chunks instead of decoding their rows, as scheduled verifications do by default.',
    },
    ...jobFlags,
  },
  run: async ({ flags, args, io }) => {
    const queued = await clientOf(pollingApiOf(flags)).verifyBackup({
      name: nameOf(args.name ?? latestBackup),
      ...(flags.checksums && { checksums: true }),
    });
    if (!waits(flags)) return printQueued('the verification of backup', queued, flags, io);
    const { job, status } = await waitForJob(queued, flags, io);
    const { verification } = status;
    const damaged = job.state === 'failed' && verification?.backup === job.backup ? verification.damaged : [];
    if (damaged.length === 0) throwIfFailed(job);
    const evidence = flags.checksums
      ? `the checksums of ${job.bytes} bytes match`
      : `every row in ${job.bytes} bytes was read`;
    printResult(io, flags.output, { job, damaged }, () =>
      damaged.length === 0
        ? `backup ${job.backup} is intact: ${evidence}`
        : renderTable(
            ['damaged object', 'problem'],
            damaged.map(({ name, problem }) => cells(name, problem)),
          ),
    );
    return throwIfFailed(job);
  },
});

export function printQueued(subject: string, job: BackupJob, flags: RawValues<typeof jobFlags>, io: Io): void {
  const text = `${subject} ${job.backup} is queued; follow it with: shortlink backup status`;
  printResult(io, flags.output, { job }, () => text);
}

export function backupTable(backups: readonly Backup[]): string {
  const row = (one: Backup) => cells(one.name, one.startedAt, one.shards, one.bytes, one.copiedBytes, one.clusterId);
  return renderTable(['name', 'as of', 'shards', 'bytes', 'copied', 'cluster'], backups.map(row));
}

export function nameOf(text: string): string {
  const name = text.trim();
  const problem = checkBackupName(name);
  if (problem !== undefined) throw new CliError('usage', `${JSON.stringify(text)} is ${problem}`);
  return name;
}

/** Polls any node, so that waiting continues even if the node that runs the job fails. */
export async function waitForJob(
  queued: BackupJob,
  flags: RawValues<typeof jobFlags>,
  io: Io,
): Promise<{ readonly job: BackupJob; readonly status: BackupStatus }> {
  const client = clientOf(pollingApiOf(flags));
  const deadline = AbortSignal.timeout(flags.timeout);
  const show = longProgress(io);
  let failures = 0;
  try {
    while (!deadline.aborted) {
      await sleep(pollMs);
      const status = await client.getBackupStatus().catch((error: unknown) => {
        if (!(error instanceof CliError) || error.exit !== 'unavailable' || ++failures > failuresMax) throw error;
      });
      if (status === undefined) continue;
      failures = 0;
      const job = status.jobs.find(({ id }) => id === queued.id);
      if (job === undefined)
        throw new CliError('failed', 'the result of the job has expired; see shortlink backup list');
      if (job.state === 'done' || job.state === 'failed') return { job, status };
      show(job.state === 'queued' ? 'queued' : `${job.kind} ${job.backup}, bytes read`, job.bytesDone, job.bytes);
    }
  } finally {
    clearProgress(io);
  }
  throw new CliError('unavailable', 'timed out; the job continues, see shortlink backup status');
}

function formatDuration(ms: number): string {
  return formatOption(clientFlags.timeout, ms);
}

export function throwIfFailed({ state, message = 'the job failed' }: BackupJob): void {
  if (state === 'failed') throw new CliError('failed', message);
}

function statusText(status: BackupStatus): string {
  const { windowMs, earliest, url, intervalMs, keepMs, last, lockedUntil, verification, jobs } = status;
  const range = earliest === undefined ? 'start not known yet' : `restorable from ${earliest}`;
  const stores = {
    'retention window': windowMs === 0 ? 'none' : `${formatDuration(windowMs)}, ${range}`,
    'backup store': url ?? 'none',
  };
  if (url === undefined) return renderPairs(stores);
  const schedule = intervalMs === 0 ? 'on request' : `every ${formatDuration(intervalMs)}`;
  const result = verification?.damagedCount === 0 ? 'intact' : 'damaged';
  const summary = renderPairs({
    ...stores,
    schedule: `${schedule}, kept for ${formatDuration(keepMs)}`,
    'last backup': last === undefined ? 'none' : `${last.name}, as of ${last.startedAt}`,
    ...(lockedUntil !== undefined && { 'locked until': lockedUntil }),
    'last verification':
      verification === undefined ? 'none' : `${verification.backup} at ${verification.at}: ${result}`,
    ...(status.problem !== undefined && { problem: status.problem.reason }),
  });
  if (jobs.length === 0) return summary;
  const rows = jobs.map((job) =>
    cells(job.id, job.kind, job.backup, job.state, `${job.bytesDone}/${job.bytes}`, job.message),
  );
  return `${summary}\n\n${renderTable(['job', 'kind', 'backup', 'state', 'bytes', 'message'], rows)}`;
}
