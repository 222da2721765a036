// SPDX-License-Identifier: Apache-2.0
// The navigation, and the screen that the route selects.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { CriticalBanner, OutageBanner, useAvailability } from '../cluster/availability.tsx';
import { JobPanel } from '../jobs/job-panel.tsx';
import { isJobRunning } from '../jobs/jobs.ts';
import { LinkPage } from '../link-page/link-page.tsx';
import { hasUnsavedEdits } from '../link/link-form.tsx';
import { RenewalNotice } from '../people/renewal-notice.tsx';
import { useDomainUpdates } from '../state/domains.ts';
import { route } from '../state/route.ts';
import { accessNotice, followRole, session, signOut } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { allLinks } from '../state/team.ts';
import { useQuery } from '../state/use-query.ts';
import { workspaceOwner } from '../state/workspace.ts';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { Notice } from '../ui/states.tsx';
import { Toaster } from '../ui/toaster.tsx';
import { Navigation, SystemTabs } from './navigation.tsx';
import { pages } from './pages.ts';
import { coversAllTeams, linkCodeAt, screenAt, screensIn } from './screens.ts';
import { TeamSwitcher } from './team-switcher.tsx';
import { switchTheme } from './theme.ts';

export function Shell({ user }: { readonly user: Api.Session }): VNode {
  const { path } = useStore(route);
  useStore(allLinks);
  const owner = workspaceOwner();
  const availability = useAvailability();
  useDomainUpdates(path);
  const main = useRef<HTMLElement>(null);
  // Keyboard and screen reader users continue at the top of the new screen, unless it has focused a field.
  useLayoutEffect(() => {
    if (!main.current?.contains(document.activeElement)) main.current?.focus();
    scrollTo(0, 0);
  }, [path]);
  const code = linkCodeAt(path);
  const current = screenAt(path, user);
  const Page = current === undefined ? NotFound : pages[current.path];
  return (
    <div class="shell">
      <header class="sidebar">
        <a class="brand" href="#/">
          <img src="logo.svg" alt="" />
          Shortlink
        </a>
        <TeamSwitcher owner={owner} />
        <Navigation user={user} current={current} availability={availability} />
        <AccountMenu user={user} />
      </header>
      <main ref={main} tabIndex={-1}>
        {availability && <OutageBanner {...availability} />}
        {availability?.health === 'critical' &&
          availability.changes === 'available' &&
          user.role === 'admin' &&
          current?.path !== '/cluster' && <CriticalBanner />}
        <AccessNotice />
        <div key={`${user.creatorId} ${owner}`} class="page stack">
          <RenewalNotice />
          {current?.place === 'system' && <SystemTabs user={user} current={current} />}
          {owner !== undefined && current && coversAllTeams(current) && <small>This screen covers all teams.</small>}
          {code === undefined ? <Page user={user} /> : <LinkPage key={code} code={code} />}
        </div>
        <div class="notifications">
          <JobPanel />
          <Toaster />
        </div>
      </main>
    </div>
  );
}

function NotFound(): VNode {
  return (
    <PageHeader title="Page not found" subtitle="This page does not exist, or your role does not have access to it." />
  );
}

/** Follows changes of the user's role and teams. Unlike a toast, the notice is still there when they look up. */
function AccessNotice(): VNode | null {
  useQuery('role', followRole, { everyMs: 5000 });
  const text = useStore(accessNotice);
  if (text === undefined) return null;
  return (
    <div class="outage">
      <Notice tone="warn" action={<Button onClick={() => accessNotice.set(undefined)}>Got it</Button>}>
        {text}
      </Notice>
    </div>
  );
}

function AccountMenu({ user }: { readonly user: Api.Session }): VNode {
  const name = user.authentication ? user.name : 'Open access';
  const role = user.authentication ? capitalize(user.role) : 'No authentication';
  const screens = screensIn('account', user).map(({ path, label, icon }) => ({
    label,
    icon,
    onSelect: () => location.assign(`#${path}`),
  }));
  return (
    <div class="account">
      <Menu
        variant="quiet"
        label={`Account: ${name}, ${role}`}
        items={[
          ...screens,
          { label: 'Switch theme', icon: 'theme', onSelect: switchTheme },
          user.authentication && { label: 'Sign out', icon: 'signOut', onSelect: confirmSignOut },
        ]}
      >
        <Icon name="person" />
        <span class="grow">
          <strong class="truncate">{name}</strong> <small>{role}</small>
        </span>
      </Menu>
    </div>
  );
}

async function confirmSignOut(): Promise<void> {
  const isInvited = session.value.user?.method === 'invitation';
  const losses = [
    isJobRunning() && 'stops the running task',
    hasUnsavedEdits() && 'discards your unsaved changes',
    isInvited && 'means that you need a new URL, from another device or an administrator, to sign in here again',
  ];
  const text = losses.filter(Boolean).join(' and ');
  if (text === '' || confirm(`Signing out ${text}. Sign out?`)) await signOut();
}
