// SPDX-License-Identifier: Apache-2.0
// Connects every operation to its handler. An operation without a handler is a type error.
import { openApiDocument } from '@shortlink/api/openapi.ts';
import { portableDocument } from '@shortlink/api/portable-schemas.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import type { Backups } from '../../ports/backups.ts';
import type { Clock } from '../../ports/clock.ts';
import type { EventService } from '../../services/admin/audit-log/events.ts';
import type { FailedSignIns } from '../../services/admin/audit-log/failed-sign-ins.ts';
import type { ChunkService } from '../../services/admin/cluster/chunks.ts';
import type { MaintenanceService } from '../../services/admin/cluster/maintenance-service.ts';
import type { AdminService } from '../../services/admin/cluster/nodes.ts';
import type { Webhooks } from '../../services/admin/webhooks/webhooks.ts';
import type { AttentionService } from '../../services/analytics/attention/attention.ts';
import type { ClickService } from '../../services/analytics/clicks/clicks.ts';
import type { SharedReports } from '../../services/analytics/shared-reports/shared-reports.ts';
import type { CacheService } from '../../services/data/caches/caches.ts';
import type { KvService } from '../../services/data/kv/kv.ts';
import type { SeriesService } from '../../services/data/series/series.ts';
import type { StreamService } from '../../services/data/streams/streams.ts';
import { TtlRefresher } from '../../services/data/streams/ttl-refresher.ts';
import type { ConsumerGroups } from '../../services/data/topics/consumer-groups.ts';
import type { Topics } from '../../services/data/topics/topics.ts';
import type { ChangeService } from '../../services/data/transactions/transactions.ts';
import type { BanService } from '../../services/links/bans/bans.ts';
import type { DomainService } from '../../services/links/domains/domains.ts';
import type { ImportExportService } from '../../services/links/import-export/import-export.ts';
import type { LinksService } from '../../services/links/links.ts';
import type { Presets } from '../../services/links/presets/presets.ts';
import type { SearchService } from '../../services/links/search/search.ts';
import type { Titles } from '../../services/links/titles/titles.ts';
import type { Invitations } from '../../services/people/invitations.ts';
import type { Owners } from '../../services/people/owners.ts';
import type { ScimGroups } from '../../services/people/scim-groups.ts';
import type { ScimUsers } from '../../services/people/scim-users.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import type { StoredCredentials } from '../auth/principal-resolver.ts';
import type { SignedTokens } from '../auth/principals.ts';
import { TokenRevoker } from '../auth/token-revoker.ts';
import type { UrlExplainer } from '../redirect/explain/url-explainer.ts';
import type { DesignOptions } from '../redirect/page-design.ts';
import { requestHead } from '../shared/public-url.ts';
import type { SharedReadiness } from '../shared/ready-route.ts';
import { requestTarget } from '../shared/request-target.ts';
import { apiKeyHandlers } from './access/api-key-handlers.ts';
import { deviceHandlers } from './access/device-handlers.ts';
import { invitationHandlers } from './access/invitation-handlers.ts';
import { ownerHandlers } from './access/owner-handlers.ts';
import { personalKeyHandlers } from './access/personal-key-handlers.ts';
import { sessionHandlers } from './access/session-handlers.ts';
import { signInHandlers } from './access/sign-in-handlers.ts';
import type { SingleSignOn } from './access/sign-in-handlers.ts';
import { teamHandlers } from './access/team-handlers.ts';
import { tokenHandlers } from './access/token-handlers.ts';
import { userHandlers } from './access/user-handlers.ts';
import { attentionHandlers } from './analytics/attention-handlers.ts';
import { clickHandlers } from './analytics/click-handlers.ts';
import { seriesHandlers } from './analytics/series-handlers.ts';
import { sharedReportHandlers } from './analytics/shared-report-handlers.ts';
import { backupHandlers } from './cluster/backup-handlers.ts';
import { chunkHandlers } from './cluster/chunk-handlers.ts';
import { chunkJobHandlers } from './cluster/chunk-job-handlers.ts';
import { clusterHandlers } from './cluster/cluster-handlers.ts';
import { shardHandlers } from './cluster/shard-handlers.ts';
import { eventHandlers } from './events/event-handlers.ts';
import { webhookHandlers } from './events/webhook-handlers.ts';
import { banHandlers } from './links/ban-handlers.ts';
import { domainHandlers } from './links/domain-handlers.ts';
import { domainSiteHandlers } from './links/domain-site-handlers.ts';
import { hidingDomains } from './links/hidden-domains.ts';
import { importExportHandlers } from './links/import-export-handlers.ts';
import { linkControlHandlers } from './links/link-control-handlers.ts';
import { linkHandlers } from './links/link-handlers.ts';
import { linkHistoryHandlers } from './links/link-history-handlers.ts';
import { presetHandlers } from './links/preset-handlers.ts';
import { searchHandlers } from './links/search-handlers.ts';
import { titleHandlers } from './links/title-handlers.ts';
import { JsonText } from './request/handler.ts';
import type { Context, Handlers } from './request/handler.ts';
import { cacheHandlers } from './store/cache-handlers.ts';
import { changeHandlers } from './store/change-handlers.ts';
import { keyHandlers } from './store/key-handlers.ts';
import { liveLocation } from './store/live-location.ts';
import type { LiveTarget } from './store/live-location.ts';
import { streamHandlers } from './store/stream-handlers.ts';
import { topicHandlers } from './store/topic-handlers.ts';

export interface ApiServices extends StoredCredentials {
  readonly clock: Clock;
  readonly authenticator: Authenticator;
  /** Undefined unless `oidc.issuer` is set. */
  readonly singleSignOn?: SingleSignOn | undefined;
  readonly invitations: Invitations;
  readonly owners: Owners;
  readonly scimUsers: ScimUsers;
  readonly scimGroups: ScimGroups;
  readonly links: LinksService;
  /** The URL under which the default domain's links are served, or only `:PORT` if the host is unknown. */
  readonly shortUrlBase?: string | undefined;
  /** What `shortUrlBase` would be without `links.publicUrl`. */
  readonly nodeUrlBase?: string | undefined;
  /** The `links.publicUrl` option. */
  readonly linksUrl?: string | undefined;
  /** Undefined unless `links.fetchTitles` is set. */
  readonly titles?: Titles | undefined;
  readonly domains: DomainService;
  readonly bans: BanService;
  readonly explainer: UrlExplainer;
  readonly presets: Presets;
  readonly events: EventService;
  readonly failedSignIns: FailedSignIns;
  readonly importExport: ImportExportService;
  readonly search: SearchService;
  readonly clicks: ClickService;
  readonly attention: AttentionService;
  readonly sharedReports: SharedReports;
  readonly brand?: DesignOptions | undefined;
  /** The `api.publicUrl` option. */
  readonly apiUrl?: string | undefined;
  readonly kv: KvService;
  readonly caches: CacheService;
  readonly changes: ChangeService;
  readonly series: SeriesService;
  readonly streams: StreamService;
  readonly topics: Topics;
  readonly groups: ConsumerGroups;
  readonly webhooks: Webhooks;
  readonly isReady?: () => boolean;
  readonly readiness?: SharedReadiness;
  readonly admin: AdminService;
  readonly chunks: ChunkService;
  readonly maintenance: MaintenanceService;
  readonly backups: Backups;
  readonly signed: SignedTokens;
  /**
   * This node's live listener. Undefined if the node has no live listener, or if a redirect to that listener would
   * downgrade the client from HTTPS to plain HTTP.
   */
  readonly live?: LiveTarget | undefined;
}

export function apiHandlers(services: ApiServices): Handlers<typeof operations> {
  const { admin, signed, streams } = services;
  const shortUrls = services.domains.shortUrls(services.linksUrl);
  // Without a public URL, these use the node's own address.
  const localUrls = services.domains.shortUrls(services.shortUrlBase, services.nodeUrlBase);
  let document: JsonText | undefined;
  const redirectToLive = async (_input: unknown, { message, setHeader }: Context): Promise<void> => {
    const { path, query } = requestTarget(message.url ?? '');
    setHeader('location', `${liveLocation(services.live, requestHead(message))}${path}${query && `?${query}`}`);
    setHeader('access-control-allow-origin', '*');
  };
  return hidingDomains(services, {
    ...linkHandlers(services, shortUrls, localUrls),
    ...linkHistoryHandlers(services, shortUrls),
    ...linkControlHandlers(services, shortUrls),
    ...teamHandlers(services),
    ...eventHandlers(services.events, services),
    ...importExportHandlers(services.importExport, services.clicks, services.search, localUrls),
    ...titleHandlers(services.titles),
    ...domainHandlers(services, localUrls),
    ...domainSiteHandlers(services.domains, services.brand),
    ...banHandlers(services),
    ...presetHandlers(services.presets, services.teams),
    ...searchHandlers(services, shortUrls),
    ...attentionHandlers(services, shortUrls),
    ...clickHandlers(services.clicks, localUrls),
    ...sharedReportHandlers(services, shortUrls),
    ...keyHandlers(services.kv),
    ...cacheHandlers(services.caches),
    ...changeHandlers(services.changes, shortUrls),
    ...streamHandlers(streams, new TtlRefresher(streams, signed.clock)),
    ...seriesHandlers(services.series),
    ...topicHandlers(services.topics, services.groups),
    ...tokenHandlers(signed, new TokenRevoker(admin, signed.clock, signed.keys)),
    ...apiKeyHandlers(services),
    ...sessionHandlers(services),
    ...signInHandlers(services, services.singleSignOn),
    ...userHandlers(services),
    ...ownerHandlers(services),
    ...invitationHandlers(services),
    ...deviceHandlers(services),
    ...personalKeyHandlers(services),
    ...clusterHandlers(admin, services.events, services.isReady),
    ...webhookHandlers(services.webhooks),
    ...shardHandlers(admin.resharding),
    ...chunkHandlers(services.chunks),
    ...chunkJobHandlers(services.maintenance),
    ...backupHandlers(services.backups),
    explainUrl: async ({ url }, { options }) => services.explainer.explain(url, options, services.readiness),
    getDestinationPolicy: async ({ host }) => destinationPolicyJson(services.links, host),
    watch: redirectToLive,
    subscribeToRooms: redirectToLive,
    publishToRoom: redirectToLive,
    listRoomMembers: redirectToLive,
    getDescription: async () =>
      (document ??= new JsonText(JSON.stringify(portableDocument(openApiDocument(operations))))),
  });
}

function destinationPolicyJson({ hostLists }: LinksService, host: string | undefined) {
  const { allowed = [], blocked = [], banned = [], blocklist } = hostLists ?? {};
  return {
    allowed,
    blocked: [...blocked, ...banned],
    banned: banned.length === 0 ? undefined : banned,
    hasBlocklist: blocklist?.table === undefined ? undefined : true,
    isBlocklisted: host === undefined ? undefined : blocklist?.entryFor(hostNameOf(host)) !== undefined,
  };
}
