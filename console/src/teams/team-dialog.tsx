// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { mayNamePerson } from '@shortlink/client/owner-names.gen.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { OwnerName } from '../owners/owner-name.tsx';
import { useOwners } from '../owners/use-owners.ts';
import { api, hasStatus } from '../state/api.ts';
import { session } from '../state/session.ts';
import { Dialog } from '../ui/dialog.tsx';
import { Disclosure } from '../ui/disclosure.tsx';
import { Field } from '../ui/field.tsx';
import { Icon } from '../ui/icon.tsx';
import { Select } from '../ui/select.tsx';
import { showToast } from '../ui/toasts.ts';

const linesOf = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

/** Creates a team, or edits `team`. */
export function TeamDialog({
  team,
  onClose,
}: {
  readonly team: Api.Team | undefined;
  readonly onClose: () => void;
}): VNode {
  const { groups: oldGroups = [], members = [], revision: ifRevision = 0 } = team ?? {};
  const [name, setName] = useState(team?.name ?? '');
  const [groups, setGroups] = useState(oldGroups.join('\n'));
  const [people, setPeople] = useState<readonly string[]>(members.filter(mayNamePerson));
  const [keys, setKeys] = useState(members.filter((member) => !mayNamePerson(member)).join('\n'));
  /** The name for which the server has asked for confirmation. */
  const [usedName, setUsedName] = useState<string>();
  const adopt = usedName === name;
  const run = async (): Promise<void> => {
    const body = {
      groups: linesOf(groups),
      members: [...new Set([...people, ...linesOf(keys)])],
      adopt,
    };
    const text = name.trim().toLowerCase().replaceAll(/\s+/g, '-');
    const { warnings } = await api
      .setTeam({ name: teamNameOf(text) ?? text, body, ifRevision })
      .catch((error: unknown) => {
        if (hasStatus(error, 412) && (error as { field?: string }).field === 'ifRevision')
          throw new Error(team ? 'someone else has changed this team; open it again' : 'this team already exists');
        if (!hasStatus(error, 409) || (error as { field?: string }).field !== 'adopt') throw error;
        setUsedName(name);
        throw new Error(`${(error as Error).message}; confirm, or choose another name`);
      });
    if (warnings !== undefined) showToast({ text: `Saved the team, but ${warnings.join('; ')}`, isError: true });
  };
  const hasGroups = session.value.methods?.oidc !== undefined || oldGroups.length > 0;
  const label = team ? 'Save' : adopt ? 'Create and adopt them' : 'Create team';
  return (
    <Dialog title={team ? `Edit ${team.name}` : 'New team'} action={{ label, run }} onClose={onClose}>
      {!team && <Field label="Name" placeholder="marketing" required value={name} onChange={setName} />}
      {hasGroups && (
        <Field
          label="Provider groups"
          type="multiline"
          hint="One per line. Everyone in these groups is a member."
          value={groups}
          onChange={setGroups}
        />
      )}
      <People people={people} onChange={setPeople} />
      <Disclosure title="Programs" hint="API keys that act for the team" startsOpen={keys !== ''}>
        <Field
          label="API keys"
          type="multiline"
          hint="The names or creator IDs of keys, one per line."
          value={keys}
          onChange={setKeys}
        />
      </Disclosure>
    </Dialog>
  );
}

interface PeopleProps {
  readonly people: readonly string[];
  readonly onChange: (people: readonly string[]) => void;
}

function People({ people, onChange }: PeopleProps): VNode {
  const owners = useOwners();
  const others = owners.filter(({ value }) => mayNamePerson(value) && !people.includes(value));
  return (
    <>
      {others.length > 0 && (
        <Select
          label="Add a person"
          value=""
          options={[['', 'Choose…'], ...others.map(({ value, text }) => [value, text] as const)]}
          onChange={(person) => onChange([...people, person])}
        />
      )}
      {people.length > 0 && (
        <div class="chips" role="group" aria-label="People">
          {people.map((person) => (
            <button
              key={person}
              type="button"
              class="chip"
              title="Remove from the team"
              onClick={() => onChange(people.filter((other) => other !== person))}
            >
              <OwnerName id={person} />
              {owners.some(({ value, lacksAccess }) => value === person && lacksAccess) && ' · no access'}
              <Icon name="close" />
            </button>
          ))}
        </div>
      )}
    </>
  );
}
