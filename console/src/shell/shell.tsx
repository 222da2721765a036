// SPDX-License-Identifier: Apache-2.0
// The navigation, and the screen that the route selects.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { CriticalBanner, OutageBanner, useAvailability } from '../cluster/availability.tsx';
import { JobPanel } from '../jobs/job-panel.tsx';
import { LinkPage } from '../link-page/link-page.tsx';
import { RenewalNotice } from '../people/renewal-notice.tsx';
import { useDomainUpdates } from '../state/domains.ts';
import { route } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { allLinks } from '../state/team.ts';
import { workspaceOwner } from '../state/workspace.ts';
import { PageHeader } from '../ui/layout.tsx';
import { Toaster } from '../ui/toaster.tsx';
import { AccessNotice } from './access-notice.tsx';
import { AccountMenu } from './account-menu.tsx';
import { Navigation, SystemTabs } from './navigation.tsx';
import { pages } from './pages.ts';
import { coversAllTeams, linkCodeAt, screenAt } from './screens.ts';
import { TeamSwitcher } from './team-switcher.tsx';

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
