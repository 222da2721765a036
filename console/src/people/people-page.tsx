// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { TransferAllDialog } from '../owners/transfer-all-dialog.tsx';
import { allUsers } from '../owners/use-owners.ts';
import { GuideLink } from '../setup/guide-link.tsx';
import { api } from '../state/api.ts';
import { isColleague, unrevokedKeys } from '../state/colleague-keys.ts';
import { canAdminister, session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { refreshQueries, useQuery } from '../state/use-query.ts';
import { capitalize, plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import { showToast } from '../ui/toasts.ts';
import { AddDialog, InvitationDialog } from './colleague-dialogs.tsx';
import { ColleagueTable } from './colleague-table.tsx';
import type { Invitation } from './colleagues.ts';
import { Integrations } from './integrations.tsx';

const shownPeople = 100;
const shownGroups = 3;

async function loadPeople(options: { signal: AbortSignal }) {
  const [people, keys, list] = await Promise.all([
    allUsers(options),
    unrevokedKeys(options),
    api.listTeams({}, options),
  ]);
  return { ...list, people, colleagues: keys.filter(isColleague) };
}

export function PeoplePage({ user }: { readonly user: Api.Session }): VNode {
  const query = useQuery('people', loadPeople);
  const { oidc } = useStore(session).methods ?? {};
  const [dialog, setDialog] = useState<VNode>();
  const [invitation, setInvitation] = useState<Invitation>();
  const context = { teams: query.data?.teams ?? [], onInvited: setInvitation, onClose: () => setDialog(undefined) };
  return (
    <>
      <PageHeader
        title="People"
        subtitle={
          oidc
            ? 'Everyone who has used single sign-on. Roles follow the provider’s groups.'
            : 'Each person signs in with a key of their own.'
        }
      >
        {!oidc && user.authentication && canAdminister() && (
          <Button
            variant="primary"
            icon="plus"
            disabled={!query.data}
            onClick={() => setDialog(<AddDialog {...context} />)}
          >
            Add person
          </Button>
        )}
      </PageHeader>
      <Loaded query={query} subject="people">
        {({ people, colleagues, memberId }) => (
          <>
            {people.length > 0 && <PeopleTable people={people} ownId={user.userId} />}
            {people.length === 0 && (oidc !== undefined || colleagues.length === 0) && <NoPeople user={user} />}
            {colleagues.length > 0 && (
              <ColleagueTable {...context} colleagues={colleagues} ownId={memberId} onOpen={setDialog} />
            )}
          </>
        )}
      </Loaded>
      {dialog ?? (invitation && <InvitationDialog {...invitation} onClose={() => setInvitation(undefined)} />)}
    </>
  );
}

function NoPeople({ user }: { readonly user: Api.Session }): VNode {
  const { oidc } = useStore(session).methods ?? {};
  if (oidc)
    return (
      <Empty icon="person" title="No one has signed in yet">
        Register <code>{oidc.redirectUri}</code> as the redirect URI with {oidc.name}.
      </Empty>
    );
  return user.authentication ? (
    <Empty icon="person" title="No people yet">
      Add your colleagues here, or <GuideLink step={2}>turn on single sign-on</GuideLink>.
    </Empty>
  ) : (
    <Empty icon="person" title="Authentication is off">
      Anyone who can reach this port has full access. To add people, start the nodes with{' '}
      <code>auth.adminTokenFile</code>.
    </Empty>
  );
}

function PeopleTable({
  people,
  ownId,
}: {
  readonly people: readonly Api.User[];
  readonly ownId: string | undefined;
}): VNode {
  const [search, setSearch] = useState('');
  const [dialog, setDialog] = useState<VNode>();
  const wanted = search.trim().toLowerCase();
  const found = people.filter(
    ({ id, name, email, groups }) =>
      [id, `user:${id}`].includes(wanted) || [name, email, ...groups].join('\n').toLowerCase().includes(wanted),
  );
  const actions = (person: Api.User): VNode => {
    const props = { person, onClose: () => setDialog(undefined) };
    return (
      <Menu
        label={`Actions for ${person.name}`}
        variant="quiet"
        items={[
          person.disabled
            ? person.deactivated !== true && { label: 'Enable', icon: 'check', onSelect: async () => enable(person) }
            : { label: 'Disable', icon: 'block', onSelect: () => setDialog(<DisableDialog {...props} />) },
          { label: 'Webhooks and keys', icon: 'key', onSelect: () => setDialog(<IntegrationsDialog {...props} />) },
          {
            label: 'Transfer links',
            icon: 'redirect',
            onSelect: () => setDialog(<TransferAllDialog from={`user:${person.id}`} onClose={props.onClose} />),
          },
          { label: 'Delete', icon: 'trash', isDangerous: true, onSelect: () => setDialog(<DeleteDialog {...props} />) },
        ]}
      />
    );
  };
  return (
    <div class="card stack access">
      <Field label="Search people" placeholder="Name, email address or group" value={search} onChange={setSearch} />
      {found.length > 0 && (
        <Table
          rows={found.slice(0, shownPeople)}
          columns={{
            Name: ({ name, email }) => (
              <>
                <strong>{name}</strong>
                <small>{email}</small>
              </>
            ),
            Role: ({ role, disabled, deactivated }) =>
              disabled ? (
                <span class="badge bad">{deactivated === true ? 'Deactivated' : 'Disabled'}</span>
              ) : (
                capitalize(role ?? 'no access')
              ),
            Groups: ({ groups }) => <Groups groups={groups} />,
            'Last sign-in': ({ lastSignInAt }) => <Time value={lastSignInAt} />,
            ...(canAdminister() && { Actions: (person: Api.User) => person.id !== ownId && actions(person) }),
          }}
        />
      )}
      <small role="status">
        Showing {Math.min(found.length, shownPeople)} of {plural(people.length, 'account')}
      </small>
      {dialog}
    </div>
  );
}

function Groups({ groups }: Pick<Api.User, 'groups'>): VNode {
  return (
    <div class="badges" title={groups.join('\n')}>
      {groups.slice(0, shownGroups).map((group) => (
        <span key={group} class="badge truncate">
          {group}
        </span>
      ))}
      {groups.length > shownGroups && <span class="badge">+{groups.length - shownGroups}</span>}
    </div>
  );
}

async function enable({ id, name }: Api.User): Promise<void> {
  await api.updateUser({ id, body: { disabled: false } });
  showToast({ text: `${name} can sign in again` });
  refreshQueries();
}

interface PersonProps {
  readonly person: Api.User;
  readonly onClose: () => void;
}

function IntegrationsDialog({ person: { id, name }, onClose }: PersonProps): VNode {
  return (
    <Dialog title={`Created by ${name}`} onClose={onClose}>
      <Integrations userId={id} />
    </Dialog>
  );
}

function DisableDialog({ person: { id, name }, onClose }: PersonProps): VNode {
  const run = async (): Promise<unknown> => api.updateUser({ id, body: { disabled: true } });
  return (
    <Dialog title={`Disable ${name}?`} action={{ label: 'Disable', isDangerous: true, run }} onClose={onClose}>
      <p class="muted">They are signed out, cannot sign in, and lose their personal keys. Their links keep working.</p>
      <Integrations userId={id} />
    </Dialog>
  );
}

function DeleteDialog({ person: { id, name }, onClose }: PersonProps): VNode {
  const run = async (): Promise<unknown> => api.deleteUser({ id });
  return (
    <Dialog title={`Delete ${name}?`} action={{ label: 'Delete', isDangerous: true, run }} onClose={onClose}>
      <p class="muted">
        Their profile, sessions and personal keys are deleted. Their links keep working, but no longer show their name.
        They can sign in again if the provider allows it; to prevent that, disable them instead.
      </p>
      <Integrations userId={id} />
    </Dialog>
  );
}
