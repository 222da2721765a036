// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { peopleWithAccess } from '@shortlink/client/people.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { GuideLink } from '../setup/guide-link.tsx';
import { api } from '../state/api.ts';
import { useOwnerNames, withNames } from '../state/owner-names.ts';
import { canAdminister, session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { refreshQueries, useQuery } from '../state/use-query.ts';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { Empty, Loaded, Notice } from '../ui/states.tsx';
import { InvitationDialog } from './invitation-dialog.tsx';
import type { ShownInvitation } from './invitation-dialog.tsx';
import { PeopleTable } from './people-table.tsx';
import { InviteDialog } from './person-dialogs.tsx';

export function PeoplePage({ user }: { readonly user: Api.Session }): VNode {
  const query = useQuery('people', async (options) => {
    const [{ users, remainingAccess }, { teams }, { bans }] = await Promise.all([
      peopleWithAccess(api, options),
      api.listTeams({}, options),
      api.listBans({}, options),
    ]);
    const bannedIds = new Set(bans.filter(({ kind }) => kind === 'owner').map(({ value }) => value));
    return { people: users, remainingAccess, teams, bannedIds };
  });
  const { oidc, invitations } = useStore(session).methods ?? {};
  const [dialog, setDialog] = useState<VNode>();
  const close = (): void => setDialog(undefined);
  const show = (invitation: ShownInvitation): void => setDialog(<InvitationDialog {...invitation} onClose={close} />);
  const invite = (): void =>
    setDialog(<InviteDialog teams={query.data?.teams ?? []} onInvited={show} onClose={close} />);
  return (
    <>
      <PageHeader
        title="People"
        subtitle={
          oidc
            ? 'With single sign-on, roles follow the provider’s groups.'
            : 'Invite your colleagues, and choose their roles and teams.'
        }
      >
        {invitations && canAdminister() && (
          <Button variant="primary" icon="plus" disabled={!query.data} onClick={invite}>
            Invite person
          </Button>
        )}
      </PageHeader>
      <Loaded query={query} subject="people">
        {({ remainingAccess, ...data }) => (
          <>
            <ExcessNotices items={remainingAccess} />
            {data.people.length === 0 ? (
              <NoPeople user={user} />
            ) : (
              <PeopleTable {...data} ownId={user.userId} setDialog={setDialog} />
            )}
          </>
        )}
      </Loaded>
      {dialog}
    </>
  );
}

function NoPeople({ user }: { readonly user: Api.Session }): VNode {
  const { oidc } = useStore(session).methods ?? {};
  if (oidc)
    return (
      <Empty icon="person" title="No one has signed in yet">
        Register <code>{oidc.redirectUri}</code> as the redirect URI with {oidc.name}.
      </Empty>
    );
  return user.authentication ? (
    <Empty icon="person" title="No people yet">
      Invite your colleagues here, or <GuideLink step={2}>turn on single sign-on</GuideLink>.
    </Empty>
  ) : (
    <Empty icon="person" title="Authentication is off">
      Anyone who can reach this port has full access. To add people, start the nodes with{' '}
      <code>auth.adminTokenFile</code>.
    </Empty>
  );
}

/** Names the keys and webhooks that have more access than those who set them up. */
function ExcessNotices({ items }: { readonly items: readonly Api.RemainingAccess[] }): VNode {
  const nameOf = useOwnerNames();
  return (
    <>
      {items.map((item) => (
        <Notice
          key={item.message}
          tone="warn"
          action={canAdminister() ? <Button onClick={async () => takeOver(item)}>Take over</Button> : undefined}
        >
          {withNames(capitalize(item.message), nameOf)}. Take it over, or remove it from the{' '}
          {item.kind === 'webhook' ? <a href="#/webhooks">webhooks</a> : <a href="#/api-keys">API keys</a>}.
        </Notice>
      ))}
    </>
  );
}

async function takeOver({ kind, id }: Api.RemainingAccess): Promise<void> {
  await api[kind === 'webhook' ? 'updateWebhook' : 'updateApiKey']({ id, body: { takeOver: true } });
  refreshQueries();
}
