// SPDX-License-Identifier: Apache-2.0
// The component of each screen.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { ApiKeysPage } from '../api-keys/api-keys-page.tsx';
import { PersonalKeysPage } from '../api-keys/personal-keys-page.tsx';
import { OverviewPage } from '../clicks/overview-page.tsx';
import { ClusterPage } from '../cluster/cluster-page.tsx';
import { DomainsPage } from '../domains/domains-page.tsx';
import { LinksPage } from '../links/links-page.tsx';
import { TrashPage } from '../links/trash-page.tsx';
import { DevicesPage } from '../people/devices-page.tsx';
import { TeamsPage } from '../teams/teams-page.tsx';
import { onDemand } from '../ui/on-demand.tsx';
import type { Screen } from './screens.ts';

const AuditPage = onDemand(async () => (await import('../audit/audit-page.tsx')).AuditPage);
const BansPage = onDemand(async () => (await import('../bans/bans-page.tsx')).BansPage);
const PeoplePage = onDemand(async () => (await import('../people/people-page.tsx')).PeoplePage);
const WebhooksPage = onDemand(async () => (await import('../webhooks/webhooks-page.tsx')).WebhooksPage);
const ImportExportPage = onDemand(
  async () => (await import('../import-export/import-export-page.tsx')).ImportExportPage,
);

export const pages: Readonly<Record<Screen['path'], (props: { readonly user: Api.Session }) => VNode>> = {
  '/': LinksPage,
  '/overview': OverviewPage,
  '/transfer': ImportExportPage,
  '/trash': TrashPage,
  '/personal-keys': PersonalKeysPage,
  '/devices': DevicesPage,
  '/people': PeoplePage,
  '/teams': TeamsPage,
  '/api-keys': ApiKeysPage,
  '/domains': DomainsPage,
  '/bans': BansPage,
  '/webhooks': WebhooksPage,
  '/audit': AuditPage,
  '/cluster': ClusterPage,
};
