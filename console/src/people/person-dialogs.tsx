// SPDX-License-Identifier: Apache-2.0
// The dialogs that invite, change and offboard a person.
import type { Api } from '@shortlink/client';
import { describeHoldings, ownerIdOf, withdrawAccess } from '@shortlink/client/people.ts';
import { userIdOf } from '@shortlink/client/user-ids.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { RoleField } from '../api-keys/role-field.tsx';
import type { Role } from '../api-keys/role-field.tsx';
import { TransferAllDialog, TransferOffer } from '../owners/transfer-all-dialog.tsx';
import { api, transport } from '../state/api.ts';
import { Checkbox } from '../ui/checkbox.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import { Notice } from '../ui/states.tsx';
import { Integrations, useKeptReports } from './integrations.tsx';
import type { ShownInvitation } from './invitation-dialog.tsx';
import { Warnings } from './warnings.tsx';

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
  const [offer, setOffer] = useState<Api.Holdings>();
  const [adopt, setAdopt] = useState(false);
  const isOfPredecessor = userIdOf(offer?.creatorIds[0]) !== undefined;
  const run = async (): Promise<void> => {
    const adoptable = offer === undefined ? (await api.getAdoptable({ email })).adoptable : undefined;
    if (adoptable !== undefined) return setOffer(adoptable);
    const body = { name, email, role, teams: chosen, adopt: offer && adopt };
    onInvited({ ...(await api.inviteUser({ body })), recipient: name });
  };
  if (offer !== undefined)
    return (
      <Dialog
        key="offer"
        title={`Invite ${name}?`}
        action={{ label: 'Invite', hasNextStep: true, run }}
        onClose={onClose}
      >
        <p>
          {isOfPredecessor ? `A deleted person at ${email} left` : `The address ${email} already has`}{' '}
          {describeHoldings(offer)}.
        </p>
        <Checkbox
          label={`Give this to ${name}`}
          hint="Select this only if the address was not someone else’s."
          checked={adopt}
          onChange={setAdopt}
        />
      </Dialog>
    );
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

export function hasOpenInvitation({ invitationExpiresAt, invitationInvalid }: Api.User): boolean {
  return (
    invitationExpiresAt !== undefined && Date.parse(invitationExpiresAt) > Date.now() && invitationInvalid !== true
  );
}

/** Replaces an open invitation, or invites someone whose provider is no longer configured, and who therefore has no role. */
export function InviteAgainDialog({ person, onInvited, onClose }: PersonProps & Pick<InviteProps, 'onInvited'>): VNode {
  const { id, name, emailUnverified, providerGone = false } = person;
  const [role, setRole] = useState<Role>('member');
  const run = async (): Promise<void> =>
    onInvited({ ...(await api.createInvitation({ id, body: providerGone ? { role } : {} })), recipient: name });
  return (
    <Dialog title={`Invite ${name}`} action={{ label: 'Invite', hasNextStep: true, run }} onClose={onClose}>
      {hasOpenInvitation(person) && (
        <Notice tone="warn">They have an unused invitation. Its URL stops working, so send them the new one.</Notice>
      )}
      {providerGone && (
        <>
          <p class="muted">Their provider is no longer configured. They keep their links, keys and reports.</p>
          {emailUnverified && (
            <Notice tone="warn">
              The provider reported their address as unverified. Check who used this account, because its personal keys
              will work again.
            </Notice>
          )}
          <RoleField role={role} onChange={setRole} />
        </>
      )}
    </Dialog>
  );
}

/** Returns a function that closes the dialog after a change, unless there are warnings to show in `outcome`. */
function useRemainingAccess(
  done: string,
  onClose: () => void,
): {
  readonly outcome: VNode | undefined;
  readonly finish: (remaining: string | readonly Api.RemainingAccess[] | undefined) => void;
} {
  const [warnings, setWarnings] = useState<readonly string[]>();
  return {
    outcome: warnings && (
      <Dialog key="outcome" title={`${done}, but some access remains`} onClose={onClose}>
        <Warnings warnings={warnings} />
      </Dialog>
    ),
    finish: (remaining) =>
      remaining === undefined
        ? onClose()
        : setWarnings(typeof remaining === 'string' ? [remaining] : remaining.map(({ message }) => message)),
  };
}

function DuplicateNotice({ person: { duplicateIds = [] } }: Pick<PersonProps, 'person'>): VNode | null {
  if (duplicateIds.length === 0) return null;
  return (
    <Notice tone="warn">
      Another person has the same address, and may keep their access. If the two are one person, merge them first.
    </Notice>
  );
}

/** Sends only the changes, which keeps those that someone else has made meanwhile. */
export function EditDialog({ person, teams, onClose }: PersonProps & Pick<InviteProps, 'teams'>): VNode {
  const saved = teams.filter(({ members }) => members?.includes(ownerIdOf(person))).map((team) => team.name);
  const [name, setName] = useState(person.name);
  const [email, setEmail] = useState(person.email ?? '');
  const [role, setRole] = useState(person.role);
  const [chosen, setChosen] = useState<readonly string[]>(saved);
  const body = {
    ...(name !== person.name && { name }),
    ...(email !== (person.email ?? '') && { email }),
    ...(role !== person.role && { role }),
    addTeams: chosen.filter((team) => !saved.includes(team)),
    removeTeams: saved.filter((team) => !chosen.includes(team)),
  };
  const { outcome, finish } = useRemainingAccess('Saved', onClose);
  const run = async (): Promise<void> => finish((await api.updateUser({ id: person.id, body })).remainingAccess);
  if (outcome) return outcome;
  return (
    <Dialog title={`Edit ${person.name}`} action={{ label: 'Save', hasNextStep: true, run }} onClose={onClose}>
      {(person.invited ?? person.providerGone) ? (
        <>
          <Field label="Name" required value={name} onChange={setName} />
          <Field
            label="Email address"
            hint="They keep their links, keys and sessions."
            required={person.email !== undefined}
            value={email}
            onChange={setEmail}
          />
        </>
      ) : (
        <p class="muted">The provider decides their name, address and role. Their groups can add further teams.</p>
      )}
      {person.invited && role && <RoleField role={role} onChange={setRole} />}
      <TeamsField teams={teams} chosen={chosen} onChange={setChosen} />
    </Dialog>
  );
}

export function SignOutDialog({ person, onClose }: PersonProps): VNode {
  const { id, name, invited } = person;
  const { outcome, finish } = useRemainingAccess('Signed out', onClose);
  const run = async (): Promise<void> => finish(await withdrawAccess(transport, 'revokeUserSessions', id));
  if (outcome) return outcome;
  return (
    <Dialog
      title={`Sign out ${name}?`}
      action={{ label: 'Sign out all', isDangerous: true, hasNextStep: true, run }}
      onClose={onClose}
    >
      <p class="muted">
        They are signed out on all devices. Their keys and shared reports are suspended until they sign in again.
        {invited && ' An unused invitation stops working, so send them a new one.'}
      </p>
      <DuplicateNotice person={person} />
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

export function DisableDialog({ person, onClose }: PersonProps): VNode {
  const { id, name } = person;
  const { outcome, finish } = useRemainingAccess('Saved', onClose);
  const kept = useKeptReports();
  const run = async (): Promise<void> => {
    await kept.takeOver();
    const user = await api.updateUser({ id, body: { disabled: true } });
    finish(user.remainingAccess);
  };
  if (outcome) return outcome;
  return (
    <Dialog
      title={`Disable ${name}?`}
      action={{ label: 'Disable', isDangerous: true, hasNextStep: true, run }}
      onClose={onClose}
    >
      <p class="muted">
        They are signed out, cannot sign in, and lose their personal keys and the API keys that were created for them.
        Their links keep working.
      </p>
      <DuplicateNotice person={person} />
      <Integrations userId={id} kept={kept} />
    </Dialog>
  );
}

export function DeleteDialog({ person, onClose }: PersonProps): VNode {
  const { id, name, invited } = person;
  const { outcome, finish } = useRemainingAccess('Deleted', onClose);
  const kept = useKeptReports();
  const run = async (): Promise<void> => {
    await kept.takeOver();
    const warning = await withdrawAccess(transport, 'deleteUser', id);
    finish(warning);
  };
  const [isTransferring, setTransferring] = useState(false);
  if (outcome) return outcome;
  if (isTransferring) return <TransferAllDialog from={ownerIdOf(person)} onClose={() => setTransferring(false)} />;
  return (
    <Dialog
      title={`Delete ${name}?`}
      action={{ label: 'Delete', isDangerous: true, hasNextStep: true, run }}
      onClose={onClose}
    >
      <p class="muted">
        Their profile, sessions and personal keys are deleted, and the API keys that were created for them are revoked.
        Their links keep working, but no longer show their name.
        {!invited && ' They can sign in again if the provider allows it; to prevent that, disable them instead.'}
      </p>
      <TransferOffer from={ownerIdOf(person)} onAccept={() => setTransferring(true)} />
      <DuplicateNotice person={person} />
      <Integrations userId={id} kept={kept} />
    </Dialog>
  );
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
