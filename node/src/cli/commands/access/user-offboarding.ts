// SPDX-License-Identifier: Apache-2.0
// Disables, enables and deletes people, and lists what outlasts them.
import type { Methods, SharedReport, UserIntegrations } from '@shortlink/client/api.gen.ts';
import { tryEach } from '@shortlink/client/each-item.ts';
import { allSharedReports, reportSubject } from '@shortlink/client/shared-reports.ts';
import { defined } from '@shortlink/common/assert.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { clientOf, warningClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { requireUserId } from '../../client/find-owner.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';
import { userArgument } from './user.ts';

const offboardingFlags = {
  'keep-reports': {
    kind: 'bool',
    default: false,
    help: 'First take over their active shared reports, whose URLs then depend on your key or token. If one is rejected, the user is not changed.',
  },
  ...clientFlags,
} as const;

export const userDisable = command({
  path: ['user', 'disable'],
  summary: 'Reject a user’s sign-ins, and revoke their sessions, keys and personal reports',
  args: [userArgument],
  flags: offboardingFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const id = await requireUserId(client, args.user);
    if (flags['keep-reports']) await takeOverReports(client, io, id);
    const user = await client.updateUser({ id, body: { disabled: true } });
    const revoked = (user.revokedKeys ?? []).map((key) => `revoked API key ${key.name} (${key.id})`);
    const done = [`disabled ${user.name} (${user.id})`, ...revoked].join('\n');
    printResult(io, flags.output, user, () => withIntegrations(done, user.integrations));
    printWarnings(io, { warnings: user.remainingAccess?.map(({ message }) => message) });
    if (user.integrations === undefined) io.err(notListed(user.id));
  },
});

export const userEnable = command({
  path: ['user', 'enable'],
  summary: 'Allow a disabled user to sign in again',
  args: [userArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const user = await client.updateUser({ id: await requireUserId(client, args.user), body: { disabled: false } });
    printResult(io, flags.output, user, () => `enabled ${user.name} (${user.id})`);
  },
});

export const userDelete = command({
  path: ['user', 'delete'],
  summary: 'Delete a user’s profile, sessions, keys and personal reports',
  details: ['Their links are kept. Unlike a disabled user, they can sign in again if the provider allows it.'],
  args: [userArgument],
  flags: offboardingFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const id = await requireUserId(client, args.user);
    if (flags['keep-reports']) await takeOverReports(client, io, id);
    await warningClientOf(apiOf(flags), io).deleteUser({ id });
    const integrations = await client.getUserIntegrations({ id }).catch(() => undefined);
    printResult(io, flags.output, { id, integrations }, () => withIntegrations(`deleted ${id}`, integrations));
    if (integrations === undefined) io.err(notListed(id));
  },
});

export const userIntegrations = command({
  path: ['user', 'integrations'],
  summary: 'List the webhooks, service keys and shared reports that a user set up',
  details: [
    'Webhooks and service keys keep working after the user is disabled or deleted. For a deleted user, specify the ID.',
  ],
  args: [userArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const integrations = await client.getUserIntegrations({ id: await requireUserId(client, args.user) });
    printResult(io, flags.output, integrations, () => integrationsTable(integrations));
  },
});

/**
 * Skips suspended reports, which may have been stopped on purpose by revoking a leaked key. Offboarding revokes personal
 * reports permanently, so it must not follow if one was rejected. @throws CliError
 */
async function takeOverReports(client: Methods, io: Io, userId: string): Promise<void> {
  const { sharedReports = [] } = await client.getUserIntegrations({ id: userId });
  const ids = new Set(sharedReports.map(({ id }) => id));
  const reports = new Map((await allSharedReports(client)).filter(({ id }) => ids.has(id)).map((one) => [one.id, one]));
  const problems = await tryEach([...reports.keys()], async (id) => {
    const report = defined(reports.get(id), 'the report');
    const name = `the report ${id} of ${subjectOf(report)}`;
    if (report.status === 'active') {
      await client.updateSharedReport({ id, body: { takeOver: true } });
      io.err(`note: took over ${name}; its former sender may still know the URL`);
    } else printWarnings(io, { warnings: [`did not take over ${name}, because it is suspended`] });
  });
  if (problems.length === 0) return;
  for (const problem of problems) io.err(visibleText(`shortlink: cannot take over the report ${problem}`));
  const advice = 'repeat the command, or omit --keep-reports to continue without the rest';
  throw new CliError(
    'failed',
    `could not take over ${counted(problems.length, 'shared report')}, so the user still has access; ${advice}`,
  );
}

function subjectOf(report: Omit<SharedReport, 'status'>): string {
  return `${reportSubject(report)} (${report.creatorId ?? 'all owners'})`;
}

function integrationsTable({
  webhooks,
  serviceKeys,
  sharedReports = [],
  addressKeys = [],
  invitedUsers = [],
}: UserIntegrations): string {
  return renderTable(
    ['kind', 'id', 'url or name', 'role', 'created'],
    [
      ...webhooks.map(({ id, url, createdAt }) => cells('webhook', id, url, undefined, createdAt)),
      ...serviceKeys.map(({ id, name, role, createdAt }) => cells('service key', id, name, role, createdAt)),
      ...addressKeys.map(({ id, name, role, createdAt }) => cells('own key', id, name, role, createdAt)),
      ...invitedUsers.map(({ id, email, role, createdAt, pending }) =>
        cells(pending ? 'unused invitation' : 'invited person', id, email, role, createdAt),
      ),
      ...sharedReports.map((report) => cells('report', report.id, subjectOf(report), undefined, report.createdAt)),
    ],
  );
}

function withIntegrations(done: string, integrations: UserIntegrations | undefined): string {
  if (integrations === undefined || Object.values(integrations).flat().length === 0) return done;
  const advice =
    'Their webhooks and service keys keep working, and their team reports work again if they regain access.\n' +
    'Remove them with webhook delete, api-key revoke or report revoke. To resume a report, run report update ID --take-over.' +
    (integrations.invitedUsers
      ? '\nTheir unused invitations are invalid. The people who accepted one keep their access, so check that each is a real colleague.'
      : '');
  return `${done}\n\n${advice}\n${integrationsTable(integrations)}`;
}

function notListed(id: string): string {
  return `shortlink: warning: could not list their webhooks, service keys and reports; run shortlink user integrations ${shellWord(id)}`;
}
