// SPDX-License-Identifier: Apache-2.0
// Lists the bans of destination hosts and owners, and adds and lifts them.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { canAdminister } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { Button } from '../ui/button.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { AddBanDialog } from './add-ban-dialog.tsx';
import { LiftBanDialog } from './lift-ban-dialog.tsx';

export function BansPage(): VNode {
  const query = useQuery('bans', async (options) => api.listBans({}, options));
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const ownerName = useOwnerNames();
  const nameOf = ({ kind, value }: Api.Ban): string => (kind === 'owner' ? ownerName(value) : value);
  const actions = (ban: Api.Ban, allBans: readonly Api.Ban[]): VNode => (
    <div class="actions">
      <Button
        label={`Lift the ban of ${nameOf(ban)}`}
        onClick={() => setDialog(<LiftBanDialog ban={ban} allBans={allBans} name={nameOf(ban)} onClose={close} />)}
      >
        Lift
      </Button>
    </div>
  );
  return (
    <>
      <PageHeader title="Bans" subtitle="Take down every link to a host, or of an owner, and reject new ones.">
        {canAdminister() && (
          <Button variant="primary" icon="plus" onClick={() => setDialog(<AddBanDialog onClose={close} />)}>
            New ban
          </Button>
        )}
      </PageHeader>
      <Loaded query={query} subject="bans">
        {({ bans }) =>
          bans.length === 0 ? (
            <Empty icon="block" title="No bans">
              {canAdminister() && 'To take down a single link, use Block on its page.'}
            </Empty>
          ) : (
            <div class="card">
              <Table
                rows={bans.map((ban) => ({ ...ban, id: `${ban.kind} ${ban.value}` }))}
                columns={{
                  Banned: (ban) => <strong class="breakable">{nameOf(ban)}</strong>,
                  Kind: ({ kind }) => (kind === 'host' ? 'Destination host' : 'Owner'),
                  'Matching links': ({ stopsLinks }) => (stopsLinks ? 'Stopped' : 'Redirect unless blocked'),
                  ...(canAdminister() && { Actions: (ban: Api.Ban) => actions(ban, bans) }),
                }}
              />
            </div>
          )
        }
      </Loaded>
      {dialog}
    </>
  );
}
