// SPDX-License-Identifier: Apache-2.0
// Invites and manages people (`shortlink user …`).
import type { SharedReport, User, UserIntegrations } from '@shortlink/client/api.gen.ts';
import { allPeople } from '@shortlink/client/people.ts';
import { checkKeysRevoked } from '@shortlink/client/shared-addresses.ts';
import { allSharedReports } from '@shortlink/client/shared-reports.ts';
import { defined } from '@shortlink/common/assert.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { invitationUrl } from '@shortlink/common/invitation-url.ts';
import type { Role } from '@shortlink/common/roles.ts';
import { roles, rolesHelp } from '@shortlink/common/roles.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { expiryFlags, expiryOf } from '../../client/expiry-flags.ts';
import { idIn, usersAt } from '../../client/find-owner.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

type Client = ReturnType<typeof clientOf>;

const userArgument = { name: 'user', help: 'user ID or email address, as shown by user list' } as const;

export const userList = command({
  path: ['user', 'list'],
  summary: 'List people',
  args: [],
  flags: {
    'key-holders': {
      kind: 'bool',
      default: false,
      help: 'In JSON output, also list email addresses that only have an API key, which may belong to an application.',
    },
    ...clientFlags,
  },
  run: async ({ flags, io }) => {
    const users = await allPeople(clientOf(apiOf(flags)));
    // A script that disables every unknown user would permanently revoke the keys of applications.
    const listed = users.filter(({ keysOnly }) => flags['key-holders'] || keysOnly !== true);
    printResult(io, flags.output, { users: listed }, () =>
      renderTable(
        ['id', 'name', 'email', 'role', 'status', 'last sign-in'],
        users.map((user) =>
          cells(
            user.id,
            user.name,
            user.email,
            user.role,
            statusOf(user),
            user.pending ? undefined : user.lastSignInAt,
          ),
        ),
      ),
    );
    printWarnings(io, { warnings: users.flatMap((user) => keyWarnings(user)) });
  },
});

function keyWarnings(user: User): readonly string[] {
  const { email, disabled, addressKeys = [], keyIdsAboveRole = [] } = user;
  const ids = disabled ? addressKeys.filter(({ status }) => status === 'active').map(({ id }) => id) : keyIdsAboveRole;
  const problem = disabled
    ? `${email} is ${statusOf(user)}, but an API key of that address still works`
    : `an API key of ${email} exceeds their role`;
  return ids.map((id) => `${problem}; to revoke it, run shortlink api-key revoke ${id}`);
}

function statusOf({ deactivated, disabled, pending, addressKeys = [] }: User): string {
  if (deactivated === true) return 'deactivated';
  if (disabled) return 'disabled';
  return pending === true && addressKeys.length === 0 ? 'invited' : 'enabled';
}

const nameFlag = { kind: 'string', verbatim: true, unit: 'NAME', help: 'The person’s name.' } as const;
const roleFlag = { kind: 'string', unit: 'ROLE', help: rolesHelp } as const;
const teamsFlag = { kind: 'list', default: [], maxItems: 100, unit: 'NAME,NAME', help: 'Teams to join.' } as const;

export const userInvite = command({
  path: ['user', 'invite'],
  summary: 'Print a single-use URL that signs a person in',
  details: [
    'A new person is a member unless you specify --role. For an existing person, the URL replaces their unused one.',
    'It expires after 7 days by default, and 30 at most. No email is sent.',
  ],
  args: [{ name: 'email', help: 'the person’s email address' }],
  flags: { name: nameFlag, role: roleFlag, teams: teamsFlag, ...expiryFlags, ...clientFlags },
  run: async ({ flags, args: { email }, io }) => {
    const { name, teams } = flags;
    const role = roleOf(flags.role);
    const expiresAt = expiryOf(flags);
    const api = apiOf(flags);
    const client = clientOf(api);
    const known = usersAt(await allPeople(client), email).find(({ invited }) => invited);
    if (known?.role !== undefined && ((role ?? known.role) !== known.role || (name ?? known.name) !== known.name))
      throw new CliError(
        'conflict',
        `${known.email} already belongs to ${known.name}, with the role ${known.role}; omit --name and --role, or run shortlink user update`,
      );
    if (known !== undefined && teams.length > 0) await client.updateUser({ id: known.id, body: { addTeams: teams } });
    const invitation = await (known === undefined
      ? client.inviteUser({ body: { email, name, role: role ?? 'member', teams, expiresAt } })
      : client.createInvitation({ id: known.id, body: { expiresAt } }));
    const { url = invitationUrl(defined(api.endpoints[0], 'an API address'), invitation.token) } = invitation;
    printResult(
      io,
      flags.output,
      { ...invitation, url },
      () => `${url}\n\nSend this URL privately. It signs in once, and expires at ${invitation.expiresAt}.`,
    );
    if (invitation.url === undefined)
      io.err(
        'shortlink: warning: api.publicUrl is not set, so the URL starts with --api; check that they can reach it',
      );
  },
});

export const userUpdate = command({
  path: ['user', 'update'],
  summary: 'Change a user’s role, name or teams',
  details: [
    'Their sessions, keys and reports stay valid. With single sign-on, the provider decides the name and role.',
  ],
  args: [userArgument],
  flags: {
    name: nameFlag,
    role: roleFlag,
    'add-teams': teamsFlag,
    'remove-teams': { ...teamsFlag, help: 'Teams to leave. Membership through a provider group remains.' },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const { name, 'add-teams': addTeams, 'remove-teams': removeTeams } = flags;
    const role = roleOf(flags.role);
    if ((name ?? role ?? addTeams[0] ?? removeTeams[0]) === undefined)
      throw new CliError('usage', 'nothing to change; specify --name, --role, --add-teams or --remove-teams');
    const client = clientOf(apiOf(flags));
    const user = await client.updateUser({
      id: await idOf(client, args.user),
      body: { name, role, addTeams, removeTeams },
    });
    printResult(io, flags.output, user, () => `updated ${user.name} (${user.id})`);
  },
});

export const userSignOut = command({
  path: ['user', 'sign-out'],
  summary: 'Revoke a user’s sessions and unused invitation',
  details: ['Their keys stay valid. Without single sign-on, they need a new URL from user invite.'],
  args: [userArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const id = await idOf(client, args.user);
    await client.revokeUserSessions({ id });
    printResult(io, flags.output, { id }, () => `signed out ${id} on all devices`);
  },
});

/** @throws CliError */
function roleOf(text: string | undefined): Role | undefined {
  const role = roles.find((one) => one === text?.toLowerCase());
  if (text !== undefined && role === undefined)
    throw new CliError('usage', `--role must be one of ${roles.join(', ')}`);
  return role;
}

const offboardingFlags = {
  'keep-reports': {
    kind: 'bool',
    default: false,
    help: 'First take over their active shared reports, whose URLs then depend on your key or token.',
  },
  ...clientFlags,
} as const;

export const userDisable = command({
  path: ['user', 'disable'],
  summary: 'Reject a user’s sign-ins, and revoke their sessions, personal keys, address keys and personal reports',
  args: [userArgument],
  flags: offboardingFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const id = await idOf(client, args.user);
    if (flags['keep-reports']) await takeOverReports(client, io, id);
    const user = await client.updateUser({ id, body: { disabled: true } });
    const revoked = (user.revokedKeys ?? []).map((key) => `revoked API key ${key.name} (${key.id})`);
    const done = [`disabled ${user.name} (${user.id})`, ...revoked].join('\n');
    printResult(io, flags.output, user, () => withIntegrations(done, user.integrations));
    if (user.integrations === undefined) io.err(notListed(user.id));
    if (user.revokedKeys === undefined) await warnOfKeys(client, io, user);
  },
});

export const userEnable = command({
  path: ['user', 'enable'],
  summary: 'Allow a disabled user to sign in again',
  args: [userArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const user = await client.updateUser({ id: await idOf(client, args.user), body: { disabled: false } });
    printResult(io, flags.output, user, () => `enabled ${user.name} (${user.id})`);
  },
});

export const userDelete = command({
  path: ['user', 'delete'],
  summary: 'Delete a user’s profile, sessions, personal keys, address keys and personal reports',
  details: ['Their links are kept. Unlike a disabled user, they can sign in again if the provider allows it.'],
  args: [userArgument],
  flags: offboardingFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const id = await idOf(client, args.user);
    const user = await client.getUser({ id });
    if (flags['keep-reports']) await takeOverReports(client, io, id);
    await client.deleteUser({ id });
    const integrations = await client.getUserIntegrations({ id }).catch(() => undefined);
    printResult(io, flags.output, { id, integrations }, () => withIntegrations(`deleted ${id}`, integrations));
    if (integrations === undefined) io.err(notListed(id));
    await warnOfKeys(client, io, user);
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

/** Skips suspended reports, which may have been stopped on purpose by revoking a leaked key. */
async function takeOverReports(client: Client, io: Io, userId: string): Promise<void> {
  const { sharedReports = [] } = await client.getUserIntegrations({ id: userId });
  const ids = new Set(sharedReports.map(({ id }) => id));
  for (const report of (await allSharedReports(client)).filter(({ id }) => ids.has(id))) {
    const name = `the report ${report.id} of ${subjectOf(report)}`;
    if (report.status === 'active') {
      await client.updateSharedReport({ id: report.id, body: { takeOver: true } });
      io.err(`note: took over ${name}; its former sender may still know the URL`);
    } else printWarnings(io, { warnings: [`did not take over ${name}, because it is suspended`] });
  }
}

function subjectOf({ code, tag, utmCampaign, creatorId = 'all owners' }: Omit<SharedReport, 'status'>): string {
  const subject = code ?? (tag && `tag ${tag}`) ?? (utmCampaign && `campaign ${utmCampaign}`) ?? 'all links';
  return `${subject} (${creatorId})`;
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
      ...addressKeys.map(({ id, name, role, createdAt }) => cells('address key', id, name, role, createdAt)),
      ...invitedUsers.map(({ id, email, role, createdAt }) => cells('invited person', id, email, role, createdAt)),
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
      ? '\nThe people whom they invited keep their access. Check that each is a real colleague.'
      : '');
  return `${done}\n\n${advice}\n${integrationsTable(integrations)}`;
}

async function warnOfKeys(client: Client, io: Io, user: User): Promise<void> {
  const warning = await checkKeysRevoked(client, user);
  if (warning !== undefined) printWarnings(io, { warnings: [`${warning}; see shortlink api-key list`] });
}

function notListed(id: string): string {
  return `shortlink: warning: could not list their webhooks, service keys and reports; run shortlink user integrations ${id}`;
}

/** @throws CliError unless the text is an ID, a creator ID, or the email address of exactly one user */
async function idOf(client: Client, given: string): Promise<string> {
  const text = given.trim().toLowerCase();
  const id = idIn(text);
  if (id !== undefined) return id;
  const ids = usersAt(await allPeople(client), text).map((user) => user.id);
  if (ids.length > 1)
    throw new CliError('usage', `several users have the address ${text}; specify one of ${ids.join(', ')}`);
  if (ids[0] === undefined)
    throw new CliError('notFound', `no user has the ID or email address ${text}; see shortlink user list`);
  return ids[0];
}
