// SPDX-License-Identifier: Apache-2.0
// Manages the people who have signed in through the identity provider (`shortlink user …`).
import type { User, UserIntegrations } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { userIdOf, userPrefix } from '@shortlink/common/user-ids.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

type Client = ReturnType<typeof clientOf>;

const userArgument = { name: 'user', help: 'user ID or email address, as shown by user list' } as const;

export const userList = command({
  path: ['user', 'list'],
  summary: 'List the people who have signed in',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const users = (await allUsers(clientOf(apiOf(flags)))).toSorted((a, b) => a.name.localeCompare(b.name));
    printResult(io, flags.output, { users }, () =>
      renderTable(
        ['id', 'name', 'email', 'role', 'status', 'last sign-in'],
        users.map(({ id, name, email, role, disabled, deactivated, lastSignInAt }) => {
          const status = disabled ? 'disabled' : 'enabled';
          return cells(id, name, email, role, deactivated === true ? 'deactivated' : status, lastSignInAt);
        }),
      ),
    );
  },
});

function switchCommand(verb: 'disable' | 'enable', summary: string) {
  return command({
    path: ['user', verb],
    summary,
    args: [userArgument],
    flags: clientFlags,
    run: async ({ flags, args, io }) => {
      const client = clientOf(apiOf(flags));
      const user = await client.updateUser({
        id: await idOf(client, args.user),
        body: { disabled: verb === 'disable' },
      });
      const done = `${verb}d ${user.name} (${user.id})`;
      printResult(io, flags.output, user, () => withIntegrations(done, user.integrations));
      if (verb === 'disable' && user.integrations === undefined) io.err(notListed(user.id));
    },
  });
}

export const userDisable = switchCommand(
  'disable',
  'Reject a user’s sign-ins, and revoke their sessions, personal keys and personal reports',
);
export const userEnable = switchCommand('enable', 'Allow a disabled user to sign in again');

export const userDelete = command({
  path: ['user', 'delete'],
  summary: 'Delete a user’s profile, sessions, personal keys and personal reports',
  details: ['Their links are kept. Unlike a disabled user, they can sign in again if the provider allows it.'],
  args: [userArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const id = await idOf(client, args.user);
    await client.deleteUser({ id });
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
    const integrations = await client.getUserIntegrations({ id: await idOf(client, args.user) });
    printResult(io, flags.output, integrations, () => integrationsTable(integrations));
  },
});

function integrationsTable({ webhooks, serviceKeys, sharedReports = [] }: UserIntegrations): string {
  return renderTable(
    ['kind', 'id', 'url or name', 'role', 'created'],
    [
      ...webhooks.map(({ id, url, createdAt }) => cells('webhook', id, url, undefined, createdAt)),
      ...serviceKeys.map(({ id, name, role, createdAt }) => cells('service key', id, name, role, createdAt)),
      ...sharedReports.map(({ id, code, tag, utmCampaign, creatorId = 'all owners', createdAt }) =>
        cells(
          'report',
          id,
          `${code ?? (tag === undefined ? `campaign ${utmCampaign}` : `tag ${tag}`)} (${creatorId})`,
          undefined,
          createdAt,
        ),
      ),
    ],
  );
}

function withIntegrations(done: string, integrations: UserIntegrations | undefined): string {
  if (integrations === undefined || Object.values(integrations).flat().length === 0) return done;
  const advice =
    'Their webhooks and service keys keep working, and their team reports work again if they regain access.\n' +
    'Remove them with webhook delete, api-key revoke or report revoke.';
  return `${done}\n\n${advice}\n${integrationsTable(integrations)}`;
}

function notListed(id: string): string {
  return `shortlink: warning: could not list their webhooks, service keys and reports; run shortlink user integrations ${id}`;
}

async function allUsers(client: Client): Promise<readonly User[]> {
  const users: User[] = [];
  let cursor: string | undefined;
  do {
    const page = await client.listUsers({ cursor, limit: 1000 });
    users.push(...page.users);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  return users;
}

/** @throws CliError unless the text is an ID, a creator ID, or the email address of exactly one user */
async function idOf(client: Client, given: string): Promise<string> {
  const text = given.trim().toLowerCase();
  const id = userIdOf(text) ?? userIdOf(`${userPrefix}${text}`);
  if (id !== undefined) return id;
  const ids = (await allUsers(client)).filter(({ email }) => email?.toLowerCase() === text).map((user) => user.id);
  if (ids.length > 1)
    throw new CliError('usage', `several users have the address ${text}; specify one of ${ids.join(', ')}`);
  if (ids[0] === undefined)
    throw new CliError('notFound', `no user has the ID or email address ${text}; see shortlink user list`);
  return ids[0];
}
