// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { allPeople, ownerIdOf } from '@shortlink/client/people.ts';
import { teamPrefix } from '@shortlink/client/team-names.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { hasAccess } from '../owners/has-access.ts';
import { OwnerName } from '../owners/owner-name.tsx';
import { TransferAllDialog, TransferOffer } from '../owners/transfer-all-dialog.tsx';
import { api } from '../state/api.ts';
import { canAdminister } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { membersOf } from './members.ts';
import { TeamDialog } from './team-dialog.tsx';

const collapsedBadges = 4;

interface Members {
  readonly everyone: readonly string[];
  /** The owner IDs of the people who cannot sign in. */
  readonly inactive: ReadonlySet<string>;
}

export function TeamsPage(): VNode {
  const query = useQuery('teams', async (options) => {
    const [{ teams }, people] = await Promise.all([api.listTeams({}, options), allPeople(api, options)]);
    const inactive = new Set(people.filter((person) => !hasAccess(person)).map(ownerIdOf));
    return teams.map((team) => ({ ...team, id: team.name, everyone: membersOf(team, people), inactive }));
  });
  const [dialog, setDialog] = useState<VNode>();
  const onClose = (): void => setDialog(undefined);
  const edit = (team?: Api.Team): void => setDialog(<TeamDialog team={team} onClose={onClose} />);
  const actions = (team: Api.Team): VNode => (
    <Menu
      label={`Actions for ${team.name}`}
      variant="quiet"
      items={[
        { label: 'Edit', icon: 'edit', onSelect: () => edit(team) },
        {
          label: 'Transfer links',
          icon: 'redirect',
          onSelect: () => setDialog(<TransferAllDialog from={team.creatorId} onClose={onClose} />),
        },
        {
          label: 'Delete',
          icon: 'trash',
          isDangerous: true,
          onSelect: () => setDialog(<DeleteDialog name={team.name} onClose={onClose} />),
        },
      ]}
    />
  );
  const hasGroups = query.data?.some(({ groups = [] }) => groups.length > 0) === true;
  const columns = {
    Team: ({ name, creatorId }: Api.Team) => (
      <a href={`#/?${new URLSearchParams({ creator: creatorId })}`}>
        <strong>{name}</strong>
      </a>
    ),
    ...(hasGroups && { Groups: ({ groups = [] }: Api.Team) => <Badges items={groups} /> }),
    Members: ({ everyone, inactive }: Members) => <Badges items={everyone} inactive={inactive} />,
    ...(canAdminister() && { Actions: actions }),
  };
  return (
    <>
      <PageHeader title="Teams" subtitle="The members of a team manage its links together.">
        {canAdminister() && (
          <Button variant="primary" icon="plus" onClick={() => edit()}>
            New team
          </Button>
        )}
      </PageHeader>
      <Loaded query={query} subject="teams">
        {(teams) =>
          teams.length === 0 ? (
            <Empty icon="team" title="No teams yet">
              A team’s links stay editable when their author leaves.
            </Empty>
          ) : (
            <div class="card access">
              <Table rows={teams} columns={columns} />
            </div>
          )
        }
      </Loaded>
      {dialog}
    </>
  );
}

function Badges({
  items,
  inactive,
}: {
  readonly items: readonly string[];
  readonly inactive?: Members['inactive'];
}): VNode {
  const [isExpanded, setExpanded] = useState(false);
  const shownBadges = isExpanded ? items.length : collapsedBadges;
  return (
    <div class="badges">
      {items.length === 0 && <span class="muted">None</span>}
      {items.slice(0, shownBadges).map((item) => (
        <span key={item} class="badge truncate">
          <OwnerName id={item} />
          {inactive?.has(item) && ' · no access'}
        </span>
      ))}
      {items.length > collapsedBadges && (
        <button type="button" class="badge" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? 'Show fewer' : `${items.length - shownBadges} more`}
        </button>
      )}
    </div>
  );
}

function DeleteDialog({ name, onClose }: { readonly name: string; readonly onClose: () => void }): VNode {
  const run = async (): Promise<void> => api.deleteTeam({ name });
  const [isTransferring, setTransferring] = useState(false);
  if (isTransferring) return <TransferAllDialog from={`${teamPrefix}${name}`} onClose={() => setTransferring(false)} />;
  return (
    <Dialog title={`Delete ${name}?`} action={{ label: 'Delete', isDangerous: true, run }} onClose={onClose}>
      <p class="muted">Its links keep working, but its members can no longer act for it.</p>
      <TransferOffer from={`${teamPrefix}${name}`} onAccept={() => setTransferring(true)} />
    </Dialog>
  );
}
