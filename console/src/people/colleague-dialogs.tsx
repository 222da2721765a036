// SPDX-License-Identifier: Apache-2.0
// The dialogs that add, edit and remove a person who signs in with a key.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { loopbackHost } from '../addresses/short-url.ts';
import { RoleField } from '../api-keys/role-field.tsx';
import type { Role } from '../api-keys/role-field.tsx';
import type { Colleague } from '../state/colleague-keys.ts';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import { Notice } from '../ui/states.tsx';
import { addColleague, changeTeams, removeColleague, replaceKey, teamsOf } from './colleagues.ts';
import type { Invitation } from './colleagues.ts';
import { TeamReports } from './team-reports.tsx';

export interface ColleagueContext {
  readonly teams: readonly Api.Team[];
  readonly onInvited: (invitation: Invitation) => void;
  readonly onClose: () => void;
}

interface ColleagueProps extends ColleagueContext {
  readonly colleague: Colleague;
}

const keyLoss = 'The current key stops working, as do its sessions and the reports shared with it.';

export function AddDialog({ teams, onInvited, onClose }: ColleagueContext): VNode {
  const [name, setName] = useState('');
  const [email, setEmail] = useState('');
  const [role, setRole] = useState<Role>('member');
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const run = async (): Promise<void> => onInvited(await addColleague({ name, email, role, teams: chosen }));
  return (
    <Dialog title="Add a person" action={{ label: 'Add', run }} onClose={onClose}>
      <Field label="Name" required value={name} onChange={setName} />
      <Field
        label="Email address"
        hint="Their links belong to this address. No email is sent."
        required
        value={email}
        onChange={setEmail}
      />
      <RoleField role={role} onChange={setRole} />
      <TeamsField teams={teams} chosen={chosen} onChange={setChosen} />
    </Dialog>
  );
}

export function EditDialog({ colleague, teams, onInvited, onClose }: ColleagueProps): VNode {
  const [saved, setSaved] = useState(teamsOf(colleague.creatorId, teams));
  const [role, setRole] = useState(colleague.role);
  const [chosen, setChosen] = useState(saved);
  const run = async (): Promise<void> => {
    await changeTeams(colleague.creatorId, saved, chosen);
    setSaved(chosen);
    if (role !== colleague.role) onInvited(await replaceKey(colleague, role));
  };
  return (
    <Dialog title={`Edit ${colleague.name}`} action={{ label: 'Save', run }} onClose={onClose}>
      <RoleField role={role} onChange={setRole} />
      <TeamsField teams={teams} chosen={chosen} onChange={setChosen} />
      {role !== colleague.role && <Notice tone="warn">A new role comes with a new key. {keyLoss}</Notice>}
    </Dialog>
  );
}

export function ReplaceDialog({ colleague, onInvited, onClose }: ColleagueProps): VNode {
  const run = async (): Promise<void> => onInvited(await replaceKey(colleague, colleague.role));
  return (
    <Dialog title={`Replace the key of ${colleague.name}?`} action={{ label: 'Replace key', run }} onClose={onClose}>
      <p class="muted">{keyLoss} They keep their links and teams.</p>
    </Dialog>
  );
}

export function RemoveDialog({ colleague, onClose }: ColleagueProps): VNode {
  const run = async (): Promise<void> => removeColleague(colleague);
  return (
    <Dialog title={`Remove ${colleague.name}?`} action={{ label: 'Remove', isDangerous: true, run }} onClose={onClose}>
      <p class="muted">
        Every key of {colleague.creatorId} is revoked, which signs them out and stops the reports that they shared. They
        leave their teams. Their links keep working; to give those to someone else, transfer them first.
      </p>
      <TeamReports colleagueId={colleague.creatorId} />
      {colleague.role === 'admin' && (
        <Notice tone="warn">Other API keys and webhooks that they created work until you remove them.</Notice>
      )}
    </Dialog>
  );
}

export function InvitationDialog({
  name,
  token,
  problem,
  onClose,
}: Invitation & Pick<ColleagueContext, 'onClose'>): VNode {
  const message = `Sign in at ${location.origin}${location.pathname} with this key, and keep it in your password manager:\n${token}`;
  return (
    <Dialog title={`Send this to ${name}`} onClose={onClose}>
      {problem && <Notice tone="bad">{problem}</Notice>}
      <p class="muted">The key works like a password, so send it privately. It cannot be shown again.</p>
      <div class="secret">
        <code class="grow invitation">{message}</code>
        <CopyButton text={message} />
      </div>
      {loopbackHost.test(location.hostname) && (
        <Notice tone="warn">This address works only on your computer. Replace it with one that they can reach.</Notice>
      )}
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
