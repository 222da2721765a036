// SPDX-License-Identifier: Apache-2.0
// Lists, invites and changes people (`shortlink user …`).
import type { Invitation, RemainingAccess, User } from '@shortlink/client/api.gen.ts';
import { describeHoldings, peopleWithAccess, replacementOf } from '@shortlink/client/people.ts';
import { defined } from '@shortlink/common/assert.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { invitationUrl } from '@shortlink/common/people/invitation-url.ts';
import { roles, rolesHelp } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { clientOf, warningClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { expiryFlags, expiryOf } from '../../client/expiry-flags.ts';
import { peopleNamed, requireUserId } from '../../client/find-owner.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';

export const userArgument = { name: 'user', help: 'user ID or email address, as shown by user list' } as const;

export const userList = command({
  path: ['user', 'list'],
  summary: 'List people',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const { users, remainingAccess } = await peopleWithAccess(clientOf(apiOf(flags)));
    printResult(io, flags.output, { users, ...(remainingAccess.length > 0 && { remainingAccess }) }, () =>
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
    const warnings = [...remainingAccess.map(accessWarning), ...users.flatMap((user) => personWarnings(user, users))];
    printWarnings(io, { warnings: [...invitationWarnings(users), ...warnings] });
  },
});

function invitationWarnings(users: readonly User[]): readonly string[] {
  const namesOf = (people: readonly User[]): string => people.map(({ name }) => name).join(', ');
  const suspended = users.filter((user) => user.suspended);
  const standIns = users.filter((user) => user.standIn && !user.disabled && !user.suspended);
  return [
    suspended.length > 0 &&
      `these people and their keys are suspended until they use single sign-on or a new invitation: ${namesOf(suspended)}`,
    standIns.length > 0 &&
      `these invited administrators will be suspended once an administrator has used single sign-on: ${namesOf(standIns)}`,
  ].filter((text) => text !== false);
}

function accessWarning({ kind, id, message }: RemainingAccess): string {
  return kind === 'webhook'
    ? `${message}; run shortlink webhook delete ${shellWord(id)}, or keep it with webhook update --take-over`
    : `${message}; run shortlink api-key revoke ${shellWord(id)}, or keep it with api-key take-over`;
}

function personWarnings(user: User, users: readonly User[]): readonly string[] {
  const { id, name, email = name, duplicateIds = [], unfinishedMerge, invitationInvalid } = user;
  const isOpen = (other: User): boolean => !user.disabled || !other.disabled;
  const warnings = duplicateIds
    .flatMap((otherId) => users.filter((other) => other.id === otherId && id < otherId && isOpen(other)))
    .map((other) => `${id} and ${other.id} share an address; if both are ${email}, ${duplicateAdvice(user, other)}`);
  if (unfinishedMerge !== undefined)
    warnings.push(
      `a merge into ${name} was interrupted; run shortlink user merge ${shellWord(unfinishedMerge)} --into ${shellWord(id)}`,
    );
  if (invitationInvalid === true)
    warnings.push(
      `the invitation of ${email} is invalid, because its issuer has lost access; repeat shortlink user invite`,
    );
  return warnings;
}

function duplicateAdvice(user: User, other: User): string {
  const replacement = replacementOf(user, other);
  if (replacement === undefined) return 'see shortlink user merge --help';
  const { former, current } = replacement;
  return `run shortlink link transfer --from person:${shellWord(former.id)} --to person:${shellWord(current.id)}, and then shortlink user delete ${shellWord(former.id)}`;
}

function statusOf({ deactivated, disabled, suspended, pending, addressKeys = [] }: User): string {
  if (deactivated === true) return 'deactivated';
  if (disabled) return 'disabled';
  if (suspended === true) return 'suspended';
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
  flags: {
    name: nameFlag,
    role: roleFlag,
    teams: teamsFlag,
    adopt: {
      kind: 'bool',
      default: false,
      help: 'A new person gets the links, teams and bans of their address, or of a deleted person there.',
    },
    ...expiryFlags,
    ...clientFlags,
  },
  run: async ({ flags, args: { email }, io }) => {
    const { name, teams } = flags;
    const role = roleOf(flags.role);
    const expiresAt = expiryOf(flags);
    const api = apiOf(flags);
    const client = clientOf(api);
    const people = await peopleNamed(client, email);
    const known =
      people.find(({ invited }) => invited) ??
      people.find(({ providerGone, emailUnverified }) => providerGone && !emailUnverified);
    // The node explains what to do about someone who was offboarded, and changes nothing.
    if (known?.disabled === true) await client.createInvitation({ id: known.id, body: {} });
    if (known !== undefined && flags.adopt && known.creatorId === undefined)
      throw new CliError(
        'conflict',
        `${email} is already a user; run shortlink user merge ${shellWord(email)} --into ${shellWord(known.id)}`,
      );
    const isReturning = known?.providerGone === true;
    if (isReturning && role === undefined)
      throw new CliError(
        'usage',
        `the role of ${email} came from a provider that is no longer configured; specify --role`,
      );
    if (known?.role !== undefined && ((role ?? known.role) !== known.role || (name ?? known.name) !== known.name))
      throw new CliError(
        'conflict',
        `${known.email} is already listed with the name "${known.name}" and the role ${known.role}; omit --name and --role, or run shortlink user update`,
      );
    if (known !== undefined && teams.length > 0) await client.updateUser({ id: known.id, body: { addTeams: teams } });
    const invitation = await (known === undefined
      ? client.inviteUser({
          body: { email, name, role: role ?? 'member', teams, expiresAt, adopt: flags.adopt || undefined },
        })
      : client.createInvitation({ id: known.id, body: { expiresAt, role } }));
    if (known !== undefined && name !== undefined) await client.updateUser({ id: invitation.userId, body: { name } });
    const { url = invitationUrl(defined(api.endpoints[0], 'an API address'), invitation.token) } = invitation;
    printResult(
      io,
      flags.output,
      { ...invitation, url },
      () => `${url}\n\nSend this URL privately. It signs in once, and expires at ${invitation.expiresAt}.`,
    );
    printAdoption(io, invitation);
    if (invitation.url === undefined)
      io.err(
        'shortlink: warning: api.publicUrl is not set, so the URL starts with --api; check that they can reach it',
      );
  },
});

function printAdoption(io: Io, { userId, adopted, adoptable, warnings }: Invitation): void {
  if (adopted !== undefined) io.err(`note: they get ${describeHoldings(adopted)} from their address`);
  printWarnings(io, { warnings });
  for (const id of adoptable?.creatorIds ?? [])
    io.err(`note: to give them what ${id} owns, run shortlink user merge ${shellWord(id)} --into ${shellWord(userId)}`);
}

export const userUpdate = command({
  path: ['user', 'update'],
  summary: 'Change a user’s role, name, address or teams',
  details: [
    'Their sessions, keys and reports stay valid. With single sign-on, the provider decides the name, address and role.',
  ],
  args: [userArgument],
  flags: {
    name: nameFlag,
    email: { kind: 'string', unit: 'ADDRESS', help: 'The person’s new email address.' },
    role: roleFlag,
    'add-teams': teamsFlag,
    'remove-teams': { ...teamsFlag, help: 'Teams to leave. Membership through a provider group remains.' },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const { name, email, 'add-teams': addTeams, 'remove-teams': removeTeams } = flags;
    const role = roleOf(flags.role);
    if ((name ?? email ?? role ?? addTeams[0] ?? removeTeams[0]) === undefined)
      throw new CliError('usage', 'nothing to change; specify --name, --email, --role, --add-teams or --remove-teams');
    const client = clientOf(apiOf(flags));
    const user = await client.updateUser({
      id: await requireUserId(client, args.user),
      body: { name, email, role, addTeams, removeTeams },
    });
    printResult(io, flags.output, user, () => `updated ${user.name} (${user.id})`);
    printWarnings(io, { warnings: user.remainingAccess?.map(({ message }) => message) });
  },
});

export const userSignOut = command({
  path: ['user', 'sign-out'],
  summary: 'Revoke a user’s sessions and unused invitation, and suspend their keys',
  details: [
    'Their keys and shared reports work again after their next sign-in. Without single sign-on, they need a new URL from user invite.',
  ],
  args: [userArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const id = await requireUserId(client, args.user);
    await warningClientOf(apiOf(flags), io).revokeUserSessions({ id });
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
