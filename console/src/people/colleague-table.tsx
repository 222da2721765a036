// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { TransferAllDialog } from '../owners/transfer-all-dialog.tsx';
import type { Colleague } from '../state/colleague-keys.ts';
import { canAdminister } from '../state/session.ts';
import { capitalize } from '../text/format.ts';
import { Card, Table } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { Time } from '../ui/time.tsx';
import { EditDialog, RemoveDialog, ReplaceDialog } from './colleague-dialogs.tsx';
import type { ColleagueContext } from './colleague-dialogs.tsx';
import { teamsOf } from './colleagues.ts';

interface TableProps extends ColleagueContext {
  readonly colleagues: readonly Colleague[];
  /** Administrators cannot change themselves here, because that could sign them out before they see their new key. */
  readonly ownId: string | undefined;
  readonly onOpen: (dialog: VNode) => void;
}

export function ColleagueTable({ colleagues, ownId, onOpen, ...context }: TableProps): VNode {
  const actions = (colleague: Colleague): VNode => {
    const props = { ...context, colleague };
    const transfer = <TransferAllDialog from={colleague.creatorId} onClose={context.onClose} />;
    return (
      <Menu
        label={`Actions for ${colleague.name}`}
        variant="quiet"
        items={[
          { label: 'Edit', icon: 'edit', onSelect: () => onOpen(<EditDialog {...props} />) },
          { label: 'Replace key', icon: 'key', onSelect: () => onOpen(<ReplaceDialog {...props} />) },
          { label: 'Transfer links', icon: 'redirect', onSelect: () => onOpen(transfer) },
          { label: 'Remove', icon: 'trash', isDangerous: true, onSelect: () => onOpen(<RemoveDialog {...props} />) },
        ]}
      />
    );
  };
  return (
    <div class="access">
      <Card title="People with a key">
        <Table
          rows={colleagues}
          columns={{
            Name: ({ name, creatorId }) => (
              <>
                <strong>{name}</strong>
                <small>{creatorId}</small>
              </>
            ),
            Role: ({ role, status }) =>
              status === 'active' ? capitalize(role) : <span class="badge bad">Key expired</span>,
            Teams: ({ creatorId }) => teamsOf(creatorId, context.teams).join(', '),
            'Last active': ({ lastUsedAt }) => (lastUsedAt ? <Time value={lastUsedAt} /> : 'Never'),
            ...(canAdminister() && { Actions: (one: Colleague) => one.creatorId !== ownId && actions(one) }),
          }}
        />
      </Card>
    </div>
  );
}
