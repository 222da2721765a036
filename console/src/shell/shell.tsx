// SPDX-License-Identifier: Apache-2.0
// The navigation, and the screen that the route selects.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { ApiKeysPage } from '../api-keys/api-keys-page.tsx';
import { OverviewPage } from '../clicks/overview-page.tsx';
import { ClusterPage } from '../cluster/cluster-page.tsx';
import { DomainsPage } from '../domains/domains-page.tsx';
import { LinkPage } from '../link/link-page.tsx';
import { LinksPage } from '../links/links-page.tsx';
import { TrashPage } from '../links/trash-page.tsx';
import { route } from '../state/route.ts';
import { signOut } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { capitalize } from '../text/format.ts';
import { TransferPage } from '../transfer/transfer-page.tsx';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import type { IconName } from '../ui/icon.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { Toaster } from '../ui/toaster.tsx';
import { switchTheme } from './theme.ts';

interface Screen {
  readonly path: string;
  readonly label: string;
  readonly icon: IconName;
  readonly Page: (props: { readonly user: Api.Session }) => VNode;
  readonly isAllowed?: (user: Api.Session) => boolean;
}

const screens: readonly Screen[] = [
  { path: '/', label: 'Links', icon: 'link', Page: LinksPage },
  { path: '/overview', label: 'Overview', icon: 'chart', Page: OverviewPage },
  { path: '/transfer', label: 'Import', icon: 'upload', Page: TransferPage },
  { path: '/trash', label: 'Trash', icon: 'trash', Page: TrashPage },
  { path: '/domains', label: 'Domains', icon: 'globe', Page: DomainsPage, isAllowed: (user) => user.role === 'admin' },
  { path: '/api-keys', label: 'API keys', icon: 'key', Page: ApiKeysPage, isAllowed: (user) => user.role === 'admin' },
  {
    path: '/cluster',
    label: 'Cluster',
    icon: 'cluster',
    Page: ClusterPage,
    isAllowed: (user) => user.scope !== undefined,
  },
];

export function Shell({ user }: { readonly user: Api.Session }): VNode {
  const { path } = useStore(route);
  const main = useRef<HTMLElement>(null);
  // Keyboard and screen reader users continue at the top of the new screen.
  useLayoutEffect(() => {
    main.current?.focus();
    scrollTo(0, 0);
  }, [path]);
  const allowed = screens.filter((screen) => screen.isAllowed?.(user) ?? true);
  const code = /^\/links\/(.+)$/.exec(path)?.[1];
  const current = allowed.find((screen) => screen.path === (code === undefined ? path : '/'));
  const Page = current?.Page ?? NotFound;
  return (
    <div class="shell">
      <header class="sidebar">
        <a class="brand" href="#/">
          <img src="logo.svg" alt="" />
          Shortlink
        </a>
        <nav aria-label="Main">
          {allowed.map((screen) => (
            <a key={screen.path} href={`#${screen.path}`} aria-current={screen === current ? 'page' : undefined}>
              <Icon name={screen.icon} />
              {screen.label}
            </a>
          ))}
        </nav>
        <div class="account">
          <div class="grow">
            <strong class="truncate">{user.authentication ? user.name : 'Open access'}</strong>
            <small>{user.authentication ? capitalize(user.role) : 'No authentication'}</small>
          </div>
          <Button variant="quiet" icon="theme" label="Switch theme" onClick={switchTheme} />
          {user.authentication && <Button variant="quiet" icon="signOut" label="Sign out" onClick={signOut} />}
        </div>
      </header>
      <main ref={main} tabIndex={-1}>
        <div class="page stack">{code === undefined ? <Page user={user} /> : <LinkPage key={code} code={code} />}</div>
        <Toaster />
      </main>
    </div>
  );
}

function NotFound(): VNode {
  return (
    <PageHeader title="Page not found" subtitle="This page does not exist, or your role does not have access to it." />
  );
}
