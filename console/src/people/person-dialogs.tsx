// SPDX-License-Identifier: Apache-2.0
// The dialogs that invite, change and offboard a person.
import type { Api } from '@shortlink/client';
import { ownerIdOf } from '@shortlink/client/people.ts';
import { checkKeysRevoked } from '@shortlink/client/shared-addresses.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { RoleField } from '../api-keys/role-field.tsx';
import type { Role } from '../api-keys/role-field.tsx';
import { api } from '../state/api.ts';
import { capitalize } from '../text/format.ts';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import { showToast } from '../ui/toasts.ts';
import { Integrations, useKeptReports } from './integrations.tsx';
import type { ShownInvitation } from './invitation-dialog.tsx';

interface InviteProps {
  readonly teams: readonly Api.Team[];
  readonly onInvited: (invitation: ShownInvitation) => void;
  readonly onClose: () => void;
}

export function InviteDialog({ teams, onInvited, onClose }: InviteProps): VNode {
  const [name, setName] = useState('');
  const [email, setEmail] = useState('');
  const [role, setRole] = useState<Role>('member');
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const run = async (): Promise<void> =>
    onInvited({ ...(await api.inviteUser({ body: { name, email, role, teams: chosen } })), recipient: name });
  return (
    <Dialog title="Invite a person" action={{ label: 'Invite', hasNextStep: true, run }} onClose={onClose}>
      <Field label="Name" required value={name} onChange={setName} />
      <Field
        label="Email address"
        hint="No email is sent. You get a URL to pass on."
        required
        value={email}
        onChange={setEmail}
      />
      <RoleField role={role} onChange={setRole} />
      <TeamsField teams={teams} chosen={chosen} onChange={setChosen} />
    </Dialog>
  );
}

interface PersonProps {
  readonly person: Api.User;
  readonly onClose: () => void;
}

/** Sends only the changes, which keeps those that someone else has made meanwhile. */
export function EditDialog({ person, teams, onClose }: PersonProps & Pick<InviteProps, 'teams'>): VNode {
  const saved = teams.filter(({ members }) => members?.includes(ownerIdOf(person))).map((team) => team.name);
  const [name, setName] = useState(person.name);
  const [role, setRole] = useState(person.role);
  const [chosen, setChosen] = useState<readonly string[]>(saved);
  const body = {
    ...(name !== person.name && { name }),
    ...(role !== person.role && { role }),
    addTeams: chosen.filter((team) => !saved.includes(team)),
    removeTeams: saved.filter((team) => !chosen.includes(team)),
  };
  const run = async (): Promise<unknown> => api.updateUser({ id: person.id, body });
  return (
    <Dialog title={`Edit ${person.name}`} action={{ label: 'Save', run }} onClose={onClose}>
      {person.invited ? (
        <Field label="Name" required value={name} onChange={setName} />
      ) : (
        <p class="muted">The provider decides their name and role. Their groups can add further teams.</p>
      )}
      {person.invited && role && <RoleField role={role} onChange={setRole} />}
      <TeamsField teams={teams} chosen={chosen} onChange={setChosen} />
    </Dialog>
  );
}

export function SignOutDialog({ person: { id, name, invited }, onClose }: PersonProps): VNode {
  const run = async (): Promise<void> => api.revokeUserSessions({ id });
  return (
    <Dialog title={`Sign out ${name}?`} action={{ label: 'Sign out all', isDangerous: true, run }} onClose={onClose}>
      <p class="muted">
        They are signed out on all devices. Their keys stay valid.
        {invited && ' An unused invitation stops working, so send them a new one.'}
      </p>
    </Dialog>
  );
}

export function IntegrationsDialog({ person: { id, name }, onClose }: PersonProps): VNode {
  return (
    <Dialog title={`Created by ${name}`} onClose={onClose}>
      <Integrations userId={id} />
    </Dialog>
  );
}

export function DisableDialog({ person: { id, name }, onClose }: PersonProps): VNode {
  const kept = useKeptReports();
  const run = async (): Promise<void> => {
    await kept.takeOver();
    const user = await api.updateUser({ id, body: { disabled: true } });
    if (user.revokedKeys === undefined) await warnOfKeys(user);
  };
  return (
    <Dialog title={`Disable ${name}?`} action={{ label: 'Disable', isDangerous: true, run }} onClose={onClose}>
      <p class="muted">
        They are signed out, cannot sign in, and lose their personal keys and the API keys of their address. Their links
        keep working.
      </p>
      <Integrations userId={id} kept={kept} />
    </Dialog>
  );
}

export function DeleteDialog({ person, onClose }: PersonProps): VNode {
  const { id, name, invited } = person;
  const kept = useKeptReports();
  const run = async (): Promise<void> => {
    await kept.takeOver();
    await api.deleteUser({ id });
    await warnOfKeys(person);
  };
  return (
    <Dialog title={`Delete ${name}?`} action={{ label: 'Delete', isDangerous: true, run }} onClose={onClose}>
      <p class="muted">
        Their profile, sessions and personal keys are deleted, and the API keys of their address are revoked. Their
        links keep working, but no longer show their name.
        {!invited && ' They can sign in again if the provider allows it; to prevent that, disable them instead.'}
      </p>
      <Integrations userId={id} kept={kept} />
    </Dialog>
  );
}

async function warnOfKeys(person: Api.User): Promise<void> {
  const warning = await checkKeysRevoked(api, person);
  if (warning !== undefined) showToast({ text: capitalize(warning), isError: true });
}

interface TeamsProps {
  readonly teams: readonly Api.Team[];
  readonly chosen: readonly string[];
  readonly onChange: (chosen: readonly string[]) => void;
}

function TeamsField({ teams, chosen, onChange }: TeamsProps): VNode | null {
  if (teams.length === 0) return null;
  const toggle = (name: string): void =>
    onChange(chosen.includes(name) ? chosen.filter((other) => other !== name) : [...chosen, name]);
  return (
    <div class="field" role="group" aria-label="Teams">
      <span class="label">Teams</span>
      <div class="chips">
        {teams.map(({ name }) => (
          <button
            key={name}
            type="button"
            class="chip"
            aria-pressed={chosen.includes(name)}
            onClick={() => toggle(name)}
          >
            <Icon name={chosen.includes(name) ? 'check' : 'plus'} />
            <span class="truncate">{name}</span>
          </button>
        ))}
      </div>
    </div>
  );
}
