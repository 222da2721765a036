// SPDX-License-Identifier: Apache-2.0
// Resolves a clock jump (`shortlink clock confirm` and `clock correct`). Neither prompts, because scripts use them.
import type { ClockStatus } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { printResult } from '../../output/print-result.ts';

type Client = ReturnType<typeof clientOf>;

const dryRunFlag = { kind: 'bool', default: false, help: 'Only show the times and the consequences.' } as const;
const anyBackups = 'any backups that are older than backup.keepMs, except the newest';
const dryRunText = 'dry run: nothing was changed';

export const clockConfirm = command({
  path: ['clock', 'confirm'],
  summary: 'Resume deleting expired data after a long downtime',
  args: [],
  flags: { 'dry-run': dryRunFlag, ...clientFlags },
  run: async ({ flags, io }) => {
    const client = clientOf(apiOf(flags));
    const isDryRun = flags['dry-run'];
    const status = await client.getClock();
    // Only a dry run waits for the backup store, which may be unavailable.
    const backups = isDryRun && status.confirm.changes ? await expiringBackups(status.clock, client) : anyBackups;
    io.err([...timeLines(status), ...confirmationLines(status, backups)].join('\n'));
    if (isDryRun) throwIfRejected(status.confirm.rejection);
    else await client.confirmClock();
    const text = isDryRun ? dryRunText : 'the clock is confirmed, and retention is running';
    printResult(io, flags.output, { confirmed: !isDryRun, before: status }, () => text);
  },
});

export const clockCorrect = command({
  path: ['clock', 'correct'],
  summary: 'Set the cluster’s time back after a clock was ahead',
  args: [],
  flags: {
    'dry-run': dryRunFlag,
    force: { kind: 'bool', default: false, help: 'Accept a time that cannot be right, such as 1970.' },
    ...clientFlags,
  },
  run: async ({ flags, io }) => {
    const client = clientOf(apiOf(flags));
    const isDryRun = flags['dry-run'];
    const input = flags.force ? { force: true } : {};
    const status = await client.getClock(input);
    io.err([...timeLines(status), ...correctionLines(status)].join('\n'));
    if (isDryRun) throwIfRejected(status.correct.rejection);
    else await client.correctClock(input);
    const text = isDryRun ? dryRunText : 'the cluster’s time matches the clock';
    printResult(io, flags.output, { corrected: !isDryRun, before: status }, () => text);
  },
});

function throwIfRejected(rejection: string | undefined): void {
  if (rejection !== undefined) throw new CliError('conflict', rejection);
}

function timeLines({ clock, clusterTime }: ClockStatus): readonly string[] {
  return [`Clock:               ${clock}`, `Last recorded time:  ${clusterTime}`];
}

function confirmationLines({ clock, heldAt, confirm }: ClockStatus, backups: string): readonly string[] {
  if (confirm.rejection !== undefined) return [];
  if (!confirm.changes) return ['Retention is not held, so there is nothing to confirm.'];
  return [
    `Confirming permanently deletes everything whose retention ended between ${heldAt} and ${clock}:`,
    `- ${backups}, and the earlier times to which the cluster can be restored`,
    '- audit events, link history, the trash, click statistics, series and stream messages',
  ];
}

async function expiringBackups(clock: string, client: Client): Promise<string> {
  try {
    const { url, last, keepMs } = await client.getBackupStatus();
    if (url === undefined) return 'no backups';
    const own = (await client.listBackups()).backups.filter(({ clusterId }) => clusterId === last?.clusterId);
    const expired = own.filter(
      ({ name, startedAt }) => name !== last?.name && Date.parse(clock) - Date.parse(startedAt) >= keepMs,
    );
    return `${expired.length} of this cluster’s ${counted(own.length, 'backup')}`;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return anyBackups;
  }
}

function correctionLines({ clock, clusterTime, correct }: ClockStatus): readonly string[] {
  if (correct.rejection !== undefined) return [];
  if (!correct.changes) return ['The cluster’s time is not ahead of the clock, so there is nothing to correct.'];
  return [
    `Correcting sets the cluster’s time back from ${clusterTime} to ${clock}, and ends the retention hold:`,
    '- Links, keys and reports that expired early work again; if you offboarded someone, run: shortlink user integrations USER',
    '- Existing data keeps its dates.',
    '- If the clock is in fact behind, new audit events and deleted links get its date, and can expire early once it is fixed.',
  ];
}
