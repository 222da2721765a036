// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { usePagedQuery } from '../ui/pager.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import { CreateDialog, ExpiryDialog, RateDialog, RevokeDialog, TokenDialog } from './key-dialogs.tsx';

export function ApiKeysPage({ user }: { readonly user: Api.Session }): VNode {
  const [isCreating, setCreating] = useState(false);
  const [token, setToken] = useState<string>();
  return (
    <>
      <PageHeader title="API keys" subtitle="People sign in with a key. Programs send it as a bearer token.">
        {user.authentication && (
          <Button variant="primary" icon="plus" onClick={() => setCreating(true)}>
            New key
          </Button>
        )}
      </PageHeader>
      {user.authentication ? (
        <KeyTable />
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

function KeyTable(): VNode {
  const query = usePagedQuery('keys', async (page, options) => api.listApiKeys(page, options));
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const actions = (key: Api.ApiKey): VNode => (
    <div class="badges">
      <Button
        label={`Set expiry of ${key.name}`}
        onClick={() => setDialog(<ExpiryDialog apiKey={key} onClose={close} />)}
      >
        Set expiry
      </Button>
      <Button label={`Set limit of ${key.name}`} onClick={() => setDialog(<RateDialog apiKey={key} onClose={close} />)}>
        Set limit
      </Button>
      <Button label={`Revoke ${key.name}`} onClick={() => setDialog(<RevokeDialog apiKey={key} onClose={close} />)}>
        Revoke
      </Button>
    </div>
  );
  return (
    <>
      <Loaded query={query} subject="API keys">
        {({ apiKeys }) =>
          apiKeys.length === 0 ? (
            <Empty icon="key" title="No API keys yet">
              Create one key for each person or program, so that you can revoke them separately.
            </Empty>
          ) : (
            <div class="card">
              <Table
                rows={apiKeys.toSorted((a, b) => b.createdAt.localeCompare(a.createdAt))}
                columns={{
                  Name: (key) => (
                    <>
                      <strong>{key.name}</strong>
                      <small>
                        <code>{key.id}</code>
                      </small>
                    </>
                  ),
                  Role: (key) => <span title={key.grants?.join('\n')}>{capitalize(key.role)}</span>,
                  Status: (key) => (
                    <span class={key.status === 'active' ? 'badge good' : 'badge'}>{capitalize(key.status)}</span>
                  ),
                  'Last used': (key) => (key.lastUsedAt ? <Time value={key.lastUsedAt} /> : 'Never'),
                  Expires: (key) => (key.expiresAt ? <Time value={key.expiresAt} /> : 'Never'),
                  Limit: (key) => (key.requestsPerMinute ? `${key.requestsPerMinute}/min` : 'None'),
                  Actions: (key) => key.status !== 'revoked' && actions(key),
                }}
              />
            </div>
          )
        }
      </Loaded>
      {query.pager}
      {dialog}
    </>
  );
}
