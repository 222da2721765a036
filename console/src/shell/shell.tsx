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
import { session, signOut } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { TeamSwitcher } from '../teams/team-switcher.tsx';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { Toaster } from '../ui/toaster.tsx';
import { Navigation } from './navigation.tsx';
import { administrationScreens, mainScreens, secondaryScreens } from './screens.ts';
import type { Screen } from './screens.ts';
import { switchTheme } from './theme.ts';

export function Shell({ user }: { readonly user: Api.Session }): VNode {
  const { path } = useStore(route);
  const availability = useAvailability();
  useDomainUpdates(path);
  const main = useRef<HTMLElement>(null);
  // Keyboard and screen reader users continue at the top of the new screen, unless it has focused a field.
  useLayoutEffect(() => {
    if (!main.current?.contains(document.activeElement)) main.current?.focus();
    scrollTo(0, 0);
  }, [path]);
  const isAllowed = (screen: Screen): boolean => screen.isAllowed?.(user) ?? true;
  const screens = {
    main: mainScreens.filter(isAllowed),
    secondary: secondaryScreens.filter(isAllowed),
    administration: administrationScreens.filter(isAllowed),
  };
  const code = /^\/links\/(.+)$/.exec(path)?.[1];
  const section = code === undefined ? `/${path.split('/')[1]}` : '/';
  const current = Object.values(screens)
    .flat()
    .find((screen) => screen.path === section);
  const Page = current?.Page ?? NotFound;
  return (
    <div class="shell">
      <header class="sidebar">
        <a class="brand" href="#/">
          <img src="logo.svg" alt="" />
          Shortlink
        </a>
        <TeamSwitcher />
        <Navigation {...screens} current={current} availability={availability} />
        <div class="account">
          <div class="grow">
            <strong class="truncate">{user.authentication ? user.name : 'Open access'}</strong>
            <small>{user.authentication ? capitalize(user.role) : 'No authentication'}</small>
          </div>
          <Button variant="quiet" icon="theme" label="Switch theme" onClick={switchTheme} />
          {user.authentication && <Button variant="quiet" icon="signOut" label="Sign out" onClick={confirmSignOut} />}
        </div>
      </header>
      <main ref={main} tabIndex={-1}>
        {availability && <OutageBanner {...availability} />}
        {availability?.health === 'critical' && user.role === 'admin' && section !== '/cluster' && <CriticalBanner />}
        <div key={user.creatorId} class="page stack">
          <RenewalNotice />
          {code === undefined ? <Page user={user} /> : <LinkPage key={code} code={code} />}
        </div>
        <JobPanel />
        <Toaster />
      </main>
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

function NotFound(): VNode {
  return (
    <PageHeader title="Page not found" subtitle="This page does not exist, or your role does not have access to it." />
  );
}
