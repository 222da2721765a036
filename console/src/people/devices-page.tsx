// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { signOut } from '../state/session.ts';
import { refreshQueries, useQuery } from '../state/use-query.ts';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { Loaded } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import { InvitationDialog } from './invitation-dialog.tsx';

function nameOf({ browser = 'Unknown browser', os }: Api.SessionList['sessions'][number]): string {
  if (os === undefined) return browser;
  return `${browser} on ${os.endsWith('os') ? os.replace(/os$/, 'OS') : capitalize(os)}`;
}

export function DevicesPage({ user }: { readonly user: Api.Session }): VNode {
  const query = useQuery('sessions', async (options) => api.listSessions({}, options));
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const isInvited = user.method === 'invitation';
  const add = async (): Promise<void> => setDialog(<InvitationDialog {...await api.addDevice()} onClose={close} />);
  const run = async (): Promise<void> => api.revokeSessions().then(signOut);
  const confirmation = (
    <Dialog title="Sign out on all devices?" action={{ label: 'Sign out all', isDangerous: true, run }} onClose={close}>
      <p class="muted">
        This includes this browser. Your personal keys stay valid.
        {isInvited && ' You will need a new invitation from an administrator.'}
      </p>
    </Dialog>
  );
  return (
    <>
      <PageHeader title="Devices" subtitle="The browsers in which you are signed in.">
        <Button onClick={() => setDialog(confirmation)}>Sign out everywhere</Button>
        {isInvited && (
          <Button variant="primary" icon="plus" onClick={add}>
            Add device
          </Button>
        )}
      </PageHeader>
      <Loaded query={query} subject="your devices">
        {({ sessions }) => (
          <div class="card access">
            <Table
              rows={sessions}
              columns={{
                Device: (one) => (
                  <>
                    <strong>{nameOf(one)}</strong>
                    {one.current && <small>This browser</small>}
                  </>
                ),
                'Signed in': ({ createdAt }) => createdAt && <Time value={createdAt} />,
                Expires: ({ expiresAt }) => <Time value={expiresAt} />,
                Actions: (one) =>
                  !one.current && (
                    <Button
                      variant="quiet"
                      icon="signOut"
                      label={`Sign out ${nameOf(one)}`}
                      onClick={async () => api.revokeSession({ id: one.id }).finally(refreshQueries)}
                    />
                  ),
              }}
            />
          </div>
        )}
      </Loaded>
      {dialog}
    </>
  );
}
