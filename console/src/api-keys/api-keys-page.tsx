// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { userPrefix } from '@shortlink/client/user-ids.gen.ts';
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { KubernetesBadge } from '../link/managed.tsx';
import { OwnerName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { canAdminister, session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Card, PageHeader, Table } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import type { MenuItem } from '../ui/menu.tsx';
import { usePagedQuery } from '../ui/pager.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { nameCell, Suspensions, usageColumns } from './key-columns.tsx';
import { CreateDialog, DetachDialog, ExpiryDialog, RateDialog, RevokeDialog, TokenDialog } from './key-dialogs.tsx';

export function ApiKeysPage({ user }: { readonly user: Api.Session }): VNode {
  const [isCreating, setCreating] = useState(false);
  const [token, setToken] = useState<string>();
  const forPeople = useStore(session).methods?.oidc
    ? 'People create their own personal keys.'
    : 'The keys of those added under People appear here too.';
  return (
    <>
      <PageHeader title="API keys" subtitle={`Programs send a key as a bearer token. ${forPeople}`}>
        {user.authentication && canAdminister() && (
          <Button variant="primary" icon="plus" onClick={() => setCreating(true)}>
            New key
          </Button>
        )}
      </PageHeader>
      {user.authentication ? (
        <KeyTables />
      ) : (
        <Empty icon="key" title="Authentication is off">
          Anyone who can reach this port has full access. To use API keys, start the nodes with{' '}
          <code>auth.adminTokenFile</code>.
        </Empty>
      )}
      {isCreating && <CreateDialog onCreated={setToken} onClose={() => setCreating(false)} />}
      {!isCreating && token && <TokenDialog token={token} onClose={() => setToken(undefined)} />}
    </>
  );
}

async function loadKeys(page: { limit: number; cursor?: string }, options: { signal: AbortSignal }) {
  const { apiKeys, nextCursor } = await api.listApiKeys(page, options);
  return { keys: apiKeys.toSorted((a, b) => b.createdAt.localeCompare(a.createdAt)), nextCursor };
}

function roleCell({ role, grants, managed }: Api.ApiKey): VNode {
  return (
    <span title={grants?.join('\n')}>
      {capitalize(role)} {managed && <KubernetesBadge />}
    </span>
  );
}

function actions(key: Api.ApiKey, setDialog: (dialog: VNode | undefined) => void): VNode {
  const onClose = (): void => setDialog(undefined);
  const revoke = (
    <RevokeDialog name={key.name} revoke={async () => api.revokeApiKey({ id: key.id })} onClose={onClose} />
  );
  const isDetachable = key.userId === undefined && (key.holderId !== undefined || key.status === 'suspended');
  const items: readonly (MenuItem | false)[] = [
    { label: 'Set expiry', icon: 'edit', onSelect: () => setDialog(<ExpiryDialog apiKey={key} onClose={onClose} />) },
    {
      label: 'Set rate limit',
      icon: 'options',
      onSelect: () => setDialog(<RateDialog apiKey={key} onClose={onClose} />),
    },
    isDetachable && {
      label: 'Give to an application',
      icon: 'key',
      onSelect: () => setDialog(<DetachDialog apiKey={key} onClose={onClose} />),
    },
    { label: 'Revoke', icon: 'trash', isDangerous: true, onSelect: () => setDialog(revoke) },
  ];
  return <Menu label={`Actions for ${key.name}`} variant="quiet" items={items} />;
}

function KeyTables(): VNode {
  const query = usePagedQuery('keys', loadKeys);
  const [dialog, setDialog] = useState<VNode>();
  const table = (
    title: string,
    rows: readonly Api.ApiKey[],
    second: Record<string, (key: Api.ApiKey) => ComponentChildren>,
  ) =>
    rows.length > 0 && (
      <Card title={title}>
        <Table
          rows={rows}
          columns={{
            Name: nameCell,
            ...second,
            ...usageColumns,
            Limit: (key) => (key.requestsPerMinute ? `${key.requestsPerMinute}/min` : 'None'),
            ...(canAdminister() && {
              Actions: (key: Api.ApiKey) => key.status !== 'revoked' && actions(key, setDialog),
            }),
          }}
        />
      </Card>
    );
  return (
    <>
      <Loaded query={query} subject="API keys">
        {({ keys }) =>
          keys.length === 0 ? (
            <Empty icon="key" title="No API keys yet">
              Create one key for each program, so that you can revoke them separately.
            </Empty>
          ) : (
            <div class="stack access">
              <Suspensions keys={keys} />
              {table(
                'Service keys',
                keys.filter(({ userId, holderId }) => (userId ?? holderId) === undefined),
                { Role: roleCell },
              )}
              {table(
                'Keys that were created for people',
                keys.filter(({ holderId }) => holderId !== undefined),
                { Person: (key) => <OwnerName id={`${userPrefix}${key.holderId}`} />, 'Highest role': roleCell },
              )}
              {table(
                'Personal keys',
                keys.filter(({ userId }) => userId !== undefined),
                { Person: (key) => <OwnerName id={`${userPrefix}${key.userId}`} /> },
              )}
            </div>
          )
        }
      </Loaded>
      {query.pager}
      {dialog}
    </>
  );
}
