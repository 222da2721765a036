// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { ownerIdOf } from '@shortlink/client/people.ts';
import { userPrefix } from '@shortlink/client/user-ids.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { TransferAllDialog } from '../owners/transfer-all-dialog.tsx';
import { api } from '../state/api.ts';
import { canAdminister, session } from '../state/session.ts';
import { refreshQueries } from '../state/use-query.ts';
import { membersOf } from '../teams/members.ts';
import { capitalize, plural } from '../text/format.ts';
import { Field } from '../ui/field.tsx';
import { Table } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { Notice } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import { showToast } from '../ui/toasts.ts';
import { InvitationDialog } from './invitation-dialog.tsx';
import type { ShownInvitation } from './invitation-dialog.tsx';
import { MergeChoiceDialog, MergeNotices, signInText } from './merge-dialog.tsx';
import {
  DeleteDialog,
  DisableDialog,
  EditDialog,
  hasOpenInvitation,
  IntegrationsDialog,
  InviteAgainDialog,
  SignOutDialog,
} from './person-dialogs.tsx';

const shownPeople = 100;
const shownBadges = 3;

interface Context {
  readonly people: readonly Api.User[];
  readonly teams: readonly Api.Team[];
  readonly setDialog: (dialog: VNode | undefined) => void;
}

interface TableProps extends Context {
  readonly ownId: string | undefined;
  readonly bannedIds: ReadonlySet<string>;
}

export function PeopleTable({ ownId, bannedIds, ...context }: TableProps): VNode {
  const { people } = context;
  const [search, setSearch] = useState('');
  const wanted = search.trim().toLowerCase();
  const found = people.filter(
    ({ id, name, email, groups }) =>
      [id, `${userPrefix}${id}`].includes(wanted) || [name, email, ...groups].join('\n').toLowerCase().includes(wanted),
  );
  const teamsOf = (person: Api.User): readonly string[] =>
    context.teams.filter((team) => membersOf(team, [person]).includes(ownerIdOf(person))).map(({ name }) => name);
  return (
    <div class="card stack access">
      <MergeNotices {...context} />
      <SuspensionNotices people={people} />
      <Field label="Search people" placeholder="Name, email address or group" value={search} onChange={setSearch} />
      {found.length > 0 && (
        <Table
          rows={found.slice(0, shownPeople)}
          columns={{
            Name: (person) => <Name person={person} isBanned={bannedIds.has(ownerIdOf(person))} />,
            Role: ({ role, disabled, deactivated, suspended }) =>
              disabled ? (
                <span class="badge bad">{deactivated === true ? 'Deactivated' : 'Disabled'}</span>
              ) : (
                capitalize(role ?? (suspended ? 'suspended' : 'no access'))
              ),
            ...(context.teams.length > 0 && { Teams: (person: Api.User) => <Badges names={teamsOf(person)} /> }),
            ...(people.some(({ invited }) => !invited) && {
              Groups: ({ groups }: Api.User) => <Badges names={groups} />,
            }),
            'Last sign-in': (person) => <LastSignIn {...person} />,
            ...(canAdminister() && {
              Actions: (person: Api.User) => person.id !== ownId && <Actions {...context} person={person} />,
            }),
          }}
        />
      )}
      <small role="status">
        Showing {Math.min(found.length, shownPeople)} of {plural(people.length, 'account')}
      </small>
    </div>
  );
}

function Name({ person, isBanned }: { readonly person: Api.User; readonly isBanned: boolean }): VNode {
  const { name, email, addressKeys = [], duplicateIds = [] } = person;
  return (
    <>
      <strong>{name}</strong> {isBanned && <span class="badge bad">Banned</span>}
      <small>
        {email}
        {addressKeys.length > 0 && ` · ${plural(addressKeys.length, 'API key')}`}
      </small>
      {duplicateIds.length > 0 && <small class="caution">Probable duplicate · {signInText(person)}</small>}
    </>
  );
}

/** Names the people who are suspended, or soon will be. */
function SuspensionNotices({ people }: Pick<TableProps, 'people'>): VNode {
  const suspended = people.filter((person) => person.suspended).map(({ name }) => name);
  const standIns = people.filter((one) => one.standIn && !one.disabled && !one.suspended).map(({ name }) => name);
  return (
    <>
      {suspended.length > 0 && (
        <Notice tone="warn">
          These people and their <a href="#/api-keys">API keys</a> are suspended until they use single sign-on or a new
          invitation: {suspended.join(', ')}.
        </Notice>
      )}
      {standIns.length > 0 && (
        <Notice tone="warn">
          These invited administrators will be suspended once an administrator has used single sign-on:{' '}
          {standIns.join(', ')}.
        </Notice>
      )}
    </>
  );
}

function Actions({ person, people, teams, setDialog }: Context & { readonly person: Api.User }): VNode {
  const onClose = (): void => setDialog(undefined);
  const props = { person, onClose };
  const mayInvite =
    (person.invited ?? person.providerGone) === true &&
    !person.disabled &&
    (session.value.methods?.invitations !== undefined || person.standIn === true);
  const show = (invitation: ShownInvitation): void => setDialog(<InvitationDialog {...invitation} onClose={onClose} />);
  const invite = async (): Promise<void> => {
    if (person.providerGone === true || hasOpenInvitation(person))
      setDialog(<InviteAgainDialog {...props} onInvited={show} />);
    else show({ ...(await api.createInvitation({ id: person.id, body: {} })), recipient: person.name });
  };
  return (
    <Menu
      label={`Actions for ${person.name}`}
      variant="quiet"
      items={[
        { label: 'Edit', icon: 'edit', onSelect: () => setDialog(<EditDialog {...props} teams={teams} />) },
        mayInvite && { label: 'New invitation', icon: 'share', onSelect: invite },
        !person.disabled && {
          label: 'Sign out everywhere',
          icon: 'signOut',
          onSelect: () => setDialog(<SignOutDialog {...props} />),
        },
        person.disabled &&
          !person.deactivated && { label: 'Enable', icon: 'check', onSelect: async () => enable(person) },
        !person.disabled && {
          label: 'Disable',
          icon: 'block',
          onSelect: () => setDialog(<DisableDialog {...props} />),
        },
        { label: 'Webhooks and keys', icon: 'key', onSelect: () => setDialog(<IntegrationsDialog {...props} />) },
        {
          label: 'Transfer links',
          icon: 'redirect',
          onSelect: () => setDialog(<TransferAllDialog from={ownerIdOf(person)} onClose={onClose} />),
        },
        people.length > 1 && {
          label: 'Merge',
          icon: 'team',
          onSelect: () => setDialog(<MergeChoiceDialog {...props} people={people} />),
        },
        { label: 'Delete', icon: 'trash', isDangerous: true, onSelect: () => setDialog(<DeleteDialog {...props} />) },
      ]}
    />
  );
}

function LastSignIn({ pending, lastSignInAt, invitationExpiresAt, invitationInvalid }: Api.User): VNode {
  return (
    <>
      {pending ? 'Never' : <Time value={lastSignInAt} />}
      {invitationInvalid && <small class="caution">Invitation invalid: its issuer lost access</small>}
      {invitationExpiresAt && (
        <small>
          Invitation expires <Time value={invitationExpiresAt} />
        </small>
      )}
    </>
  );
}

function Badges({ names }: { readonly names: readonly string[] }): VNode | null {
  if (names.length === 0) return null;
  return (
    <div class="badges" title={names.join('\n')}>
      {names.slice(0, shownBadges).map((name) => (
        <span key={name} class="badge truncate">
          {name}
        </span>
      ))}
      {names.length > shownBadges && <span class="badge">+{names.length - shownBadges}</span>}
    </div>
  );
}

async function enable({ id, name, invited }: Api.User): Promise<void> {
  await api.updateUser({ id, body: { disabled: false } });
  const text = invited ? `${name} is enabled, and needs a new invitation` : `${name} can sign in again`;
  showToast({ text });
  refreshQueries();
}
