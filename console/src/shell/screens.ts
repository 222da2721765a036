// SPDX-License-Identifier: Apache-2.0
// The screens of the console, in the order of the navigation.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { ApiKeysPage } from '../api-keys/api-keys-page.tsx';
import { PersonalKeysPage } from '../api-keys/personal-keys-page.tsx';
import { AuditPage } from '../audit/audit-page.tsx';
import { BansPage } from '../bans/bans-page.tsx';
import { OverviewPage } from '../clicks/overview-page.tsx';
import { ClusterPage } from '../cluster/cluster-page.tsx';
import { DomainsPage } from '../domains/domains-page.tsx';
import { LinksPage } from '../links/links-page.tsx';
import { TrashPage } from '../links/trash-page.tsx';
import { DevicesPage } from '../people/devices-page.tsx';
import { PeoplePage } from '../people/people-page.tsx';
import { TeamsPage } from '../teams/teams-page.tsx';
import type { IconName } from '../ui/icon.tsx';
import { onDemand } from '../ui/on-demand.tsx';
import { WebhooksPage } from '../webhooks/webhooks-page.tsx';

export interface Screen {
  /** The screen also receives the paths below this one. */
  readonly path: string;
  readonly label: string;
  readonly icon: IconName;
  readonly Page: (props: { readonly user: Api.Session }) => VNode;
  readonly isAllowed?: (user: Api.Session) => boolean;
}

const ImportExportPage = onDemand(
  async () => (await import('../import-export/import-export-page.tsx')).ImportExportPage,
);

const isAdmin = (user: Api.Session): boolean => user.role === 'admin';
const mayAudit = (user: Api.Session): boolean => isAdmin(user) || user.role === 'auditor';
const isPerson = (user: Api.Session): boolean => user.userId !== undefined;
const hasDevices = (user: Api.Session): boolean => user.method !== undefined;
const hasScope = (user: Api.Session): boolean => user.scope !== undefined;

/** The tab bar of a narrow display has these, and the others under "More". */
export const mainScreens: readonly Screen[] = [
  { path: '/', label: 'Links', icon: 'link', Page: LinksPage },
  { path: '/overview', label: 'Analytics', icon: 'chart', Page: OverviewPage },
];

export const secondaryScreens: readonly Screen[] = [
  { path: '/transfer', label: 'Import and export', icon: 'upload', Page: ImportExportPage },
  { path: '/trash', label: 'Trash', icon: 'trash', Page: TrashPage },
  { path: '/personal-keys', label: 'Personal keys', icon: 'key', Page: PersonalKeysPage, isAllowed: isPerson },
  { path: '/devices', label: 'Devices', icon: 'device', Page: DevicesPage, isAllowed: hasDevices },
];

export const administrationScreens: readonly Screen[] = [
  { path: '/people', label: 'People', icon: 'person', Page: PeoplePage, isAllowed: mayAudit },
  { path: '/teams', label: 'Teams', icon: 'team', Page: TeamsPage, isAllowed: mayAudit },
  { path: '/api-keys', label: 'API keys', icon: 'key', Page: ApiKeysPage, isAllowed: mayAudit },
  { path: '/domains', label: 'Domains', icon: 'globe', Page: DomainsPage, isAllowed: isAdmin },
  { path: '/bans', label: 'Bans', icon: 'block', Page: BansPage, isAllowed: isAdmin },
  { path: '/webhooks', label: 'Webhooks', icon: 'webhook', Page: WebhooksPage, isAllowed: isAdmin },
  { path: '/audit', label: 'Audit log', icon: 'audit', Page: AuditPage, isAllowed: mayAudit },
  { path: '/cluster', label: 'Cluster', icon: 'cluster', Page: ClusterPage, isAllowed: hasScope },
];
