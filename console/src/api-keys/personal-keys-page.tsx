// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { parseOwner } from '@shortlink/client/owner-names.gen.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { ExpiryField } from '../link/expiry-field.tsx';
import { OwnerName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { fromLocalInput, plural, toLocalInput } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { Select } from '../ui/select.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { nameCell, Suspensions, usageColumns } from './key-columns.tsx';
import { RevokeDialog, TokenDialog } from './key-dialogs.tsx';

export function PersonalKeysPage({ user }: { readonly user: Api.Session }): VNode {
  const query = useQuery('personal keys', async (options) => api.listPersonalKeys({}, options));
  const days = useStore(session).methods?.oidc?.keyGraceDays;
  // `shortlink api-key create --personal` links to this page with the fields of the form.
  const { params } = useStore(route);
  const [isCreating, setCreating] = useState(false);
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const closeForm = (): void => {
    for (const name of params.keys()) setParam(name);
    setCreating(false);
  };
  const revoke = (key: Api.PersonalKey): void =>
    setDialog(
      <RevokeDialog name={key.name} revoke={async () => api.revokePersonalKey({ id: key.id })} onClose={close} />,
    );
  return (
    <>
      <PageHeader
        title="Personal keys"
        subtitle={`Use the command line and the API as yourself.${days && user.method !== 'invitation' ? ` Keys work for ${plural(days, 'day')} after each sign-in.` : ''}`}
      >
        <Button variant="primary" icon="plus" onClick={() => setCreating(true)}>
          New key
        </Button>
      </PageHeader>
      <Loaded query={query} subject="your keys">
        {({ personalKeys }) =>
          personalKeys.length === 0 ? (
            <Empty icon="key" title="No personal keys yet">
              Create one for each machine or script, so that you can revoke them separately.
            </Empty>
          ) : (
            <div class="card stack access">
              <Suspensions keys={personalKeys} />
              <Table
                rows={personalKeys}
                columns={{
                  Name: nameCell,
                  'Acts for': ({ creatorId }) =>
                    parseOwner(creatorId).kind === 'team' ? <OwnerName id={creatorId} /> : 'You',
                  ...usageColumns,
                  Actions: (key) => (
                    <Button variant="quiet" icon="trash" label={`Revoke ${key.name}`} onClick={() => revoke(key)} />
                  ),
                }}
              />
            </div>
          )
        }
      </Loaded>
      {isCreating || params.has('name') ? (
        <CreateDialog
          params={params}
          onCreated={(token) => setDialog(<TokenDialog token={token} onClose={close} />)}
          onClose={closeForm}
        />
      ) : (
        dialog
      )}
    </>
  );
}

interface CreateProps {
  readonly params: URLSearchParams;
  readonly onCreated: (token: string) => void;
  readonly onClose: () => void;
}

function CreateDialog({ params, onCreated, onClose }: CreateProps): VNode {
  const requestedExpiry = params.get('expiresAt') ?? '';
  const [name, setName] = useState(params.get('name') ?? '');
  const [expiry, setExpiry] = useState(Date.parse(requestedExpiry) > 0 ? toLocalInput(requestedExpiry) : '');
  const teamParam = params.get('team')?.trim().toLowerCase();
  const requestedTeam = teamNameOf(teamParam) ?? teamParam;
  const [team, setTeam] = useState(requestedTeam);
  const teams = useQuery('teams', async (options) => api.listTeams({}, options)).data?.teams ?? [];
  // A requested team stays selected even for a non-member, so that the request fails instead of creating another kind of key.
  const names = new Set([
    ...teams.filter(({ isMember }) => isMember).map((one) => one.name),
    ...(requestedTeam ? [requestedTeam] : []),
  ]);
  const owners = [[undefined, 'You'] as const, ...[...names].map((one) => [one, `Team ${one}`] as const)];
  const run = async (): Promise<void> => {
    const { token } = await api.createPersonalKey({ body: { name, team, expiresAt: fromLocalInput(expiry) } });
    onCreated(token);
  };
  return (
    <Dialog title="New personal key" action={{ label: 'Create key', run }} onClose={onClose}>
      <Field label="Name" hint="Where you will use it, such as “laptop”." required value={name} onChange={setName} />
      {names.size > 0 && <Select label="Acts for" value={team} options={owners} onChange={setTeam} />}
      <ExpiryField label="Expires" value={expiry} onChange={setExpiry} />
    </Dialog>
  );
}
