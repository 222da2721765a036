// SPDX-License-Identifier: Apache-2.0
// Creates the services behind the APIs, and connects them to the other threads.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { MessagePort } from 'node:worker_threads';
import { dayMs } from '@shortlink/common/durations.ts';
import { hmacSha256 } from '../../adapters/hmac.ts';
import { GuardedHttpSender } from '../../adapters/outbound/guarded-http-sender.ts';
import { linkMatcher } from '../../adapters/search/link-matcher.ts';
import { newQueuedScrypt } from '../../adapters/system/queued-scrypt.ts';
import { sha256 } from '../../adapters/system/sha256.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import type { Config } from '../../config/options.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { RemoteEngine } from '../../engine/client/remote-engine.ts';
import { remoteSearch } from '../../engine/client/remote-search.ts';
import type { BackupRecord, Backups } from '../../ports/backups.ts';
import type { SearchEndpoint } from '../../ports/search-index.ts';
import type { Shards } from '../../ports/shards.ts';
import { UrlExplainer } from '../../servers/redirect/explain/url-explainer.ts';
import { EventService } from '../../services/admin/audit-log/events.ts';
import { FailedSignIns } from '../../services/admin/audit-log/failed-sign-ins.ts';
import { newBackupRecord } from '../../services/admin/cluster/backup-record.ts';
import { newChunkService } from '../../services/admin/cluster/chunks.ts';
import type { ChunkService } from '../../services/admin/cluster/chunks.ts';
import { newRecentProblems } from '../../services/admin/cluster/cluster-health.ts';
import { newMaintenanceService } from '../../services/admin/cluster/maintenance-service.ts';
import type { MaintenanceService } from '../../services/admin/cluster/maintenance-service.ts';
import { noBackups } from '../../services/admin/cluster/no-backups.ts';
import { newAdminService } from '../../services/admin/cluster/nodes.ts';
import type { AdminService } from '../../services/admin/cluster/nodes.ts';
import { AttentionService } from '../../services/analytics/attention/attention.ts';
import { ClickService } from '../../services/analytics/clicks/clicks.ts';
import type { ClickDependencies } from '../../services/analytics/clicks/clicks.ts';
import { newClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import type { ClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import { SharedReports } from '../../services/analytics/shared-reports/shared-reports.ts';
import { Acks } from '../../services/data/acks/acks.ts';
import { newKvService } from '../../services/data/kv/kv.ts';
import type { KvService } from '../../services/data/kv/kv.ts';
import { newCountBuffer } from '../../services/data/series/count-buffer.ts';
import type { CountBuffer } from '../../services/data/series/count-buffer.ts';
import { SeriesReader } from '../../services/data/series/series-reader.ts';
import { newSeriesService } from '../../services/data/series/series.ts';
import type { SeriesService } from '../../services/data/series/series.ts';
import { newLargeMessages } from '../../services/data/streams/large/large-messages.ts';
import type { LargeMessages } from '../../services/data/streams/large/large-messages.ts';
import { StreamJanitor } from '../../services/data/streams/maintenance/stream-janitor.ts';
import { StreamTails } from '../../services/data/streams/stream-tails.ts';
import { newStreamService } from '../../services/data/streams/streams.ts';
import type { StreamService } from '../../services/data/streams/streams.ts';
import { ConsumerGroups } from '../../services/data/topics/consumer-groups.ts';
import { LagMonitor } from '../../services/data/topics/lag-monitor.ts';
import type { LagListener } from '../../services/data/topics/lag-monitor.ts';
import { Topics } from '../../services/data/topics/topics.ts';
import { newChangeService } from '../../services/data/transactions/transactions.ts';
import type { ChangeService } from '../../services/data/transactions/transactions.ts';
import { ShardFeeds } from '../../services/data/watch/shard-feeds.ts';
import { newWatchService } from '../../services/data/watch/watches.ts';
import type { WatchService } from '../../services/data/watch/watches.ts';
import { AliasScan } from '../../services/links/aliases/alias-scan.ts';
import { newBanService } from '../../services/links/bans/bans.ts';
import type { BanService } from '../../services/links/bans/bans.ts';
import { DomainService } from '../../services/links/domains/domains.ts';
import type { LinkPolicy } from '../../services/links/fields/link-fields.ts';
import { retentionOf } from '../../services/links/fields/link-retention.ts';
import { newImportExportService } from '../../services/links/import-export/import-export.ts';
import type { ImportExportService } from '../../services/links/import-export/import-export.ts';
import { newLinksService } from '../../services/links/links.ts';
import type { LinksService } from '../../services/links/links.ts';
import { Presets } from '../../services/links/presets/presets.ts';
import { ExpiryJanitor } from '../../services/links/retention/expiry-janitor.ts';
import { newIndexRouter } from '../../services/links/search/index-router.ts';
import type { IndexLocations } from '../../services/links/search/index-router.ts';
import { newSearchService } from '../../services/links/search/search.ts';
import type { SearchService } from '../../services/links/search/search.ts';
import { Titles } from '../../services/links/titles/titles.ts';
import { ApiKeys } from '../../services/people/api-keys.ts';
import { Invitations } from '../../services/people/invitations.ts';
import { KeyMigration } from '../../services/people/key-migration.ts';
import { ManagedKeys } from '../../services/people/managed-keys.ts';
import { Owners } from '../../services/people/owners.ts';
import { ScimGroups } from '../../services/people/scim-groups.ts';
import { ScimUsers } from '../../services/people/scim-users.ts';
import { Sessions } from '../../services/people/sessions.ts';
import { Teams } from '../../services/people/teams.ts';
import { Users } from '../../services/people/users.ts';
import type { ServiceDependencies } from '../../services/shared/dependencies.ts';
import type { JobTools } from '../../services/shared/leader-jobs.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { version } from '../../telemetry/version.ts';
import { connectBackups, connectMaintenance } from '../chunk/chunk-clients.ts';
import { blocklistOf } from '../shared/blocklist-file.ts';
import { connectShards } from '../shared/connect-shards.ts';
import type { ShardPorts } from '../shared/connect-shards.ts';
import type { EngineShares } from '../shared/messages.ts';
import { atIterationEnd } from '../shared/port-channel.ts';
import { linkPolicy } from './link-policy.ts';
import { newWebhookServices } from './webhook-services.ts';
import type { WebhookServices } from './webhook-services.ts';

type JobListener = Pick<JobTools, 'onError' | 'onRound'>;

export interface Services extends WebhookServices, Pick<ServiceDependencies, 'declared' | 'blocklist'> {
  readonly engine: RemoteEngine;
  readonly shards: Shards;
  readonly links: LinksService;
  readonly titles: Titles | undefined;
  readonly domains: DomainService;
  readonly managedKeys: ManagedKeys;
  readonly bans: BanService;
  readonly explainer: UrlExplainer;
  readonly events: EventService;
  readonly failedSignIns: FailedSignIns;
  readonly importExport: ImportExportService;
  readonly search: SearchService;
  readonly clicks: ClickService;
  readonly attention: AttentionService;
  readonly sharedReports: SharedReports;
  readonly apiKeys: ApiKeys;
  readonly sessions: Sessions;
  readonly users: Users;
  readonly owners: Owners;
  readonly invitations: Invitations;
  /** Creates and starts the migration of stored keys. One per process is enough. */
  readonly newKeyMigration: (listener: JobListener) => KeyMigration;
  readonly scimUsers: ScimUsers;
  readonly scimGroups: ScimGroups;
  readonly teams: Teams;
  readonly presets: Presets;
  readonly kv: KvService;
  readonly changes: ChangeService;
  readonly counts: CountBuffer;
  readonly seriesReader: SeriesReader;
  readonly series: SeriesService;
  readonly watches: WatchService;
  readonly streams: StreamService;
  readonly topics: Topics;
  readonly groups: ConsumerGroups;
  readonly backupRecord: BackupRecord;
  /** Creates and starts the monitor of consumer group lag. One per process is enough. */
  readonly newLagMonitor: (listener: LagListener) => LagMonitor;
  readonly acks: Acks;
  readonly largeMessages: LargeMessages;
  /** Creates and starts the background cleanup of streams. One per process is enough. */
  readonly newStreamJanitor: (listener: JobListener) => StreamJanitor;
  /** Creates and starts the background scan for aliases. One per process is enough. */
  readonly newAliasScan: (listener: JobListener) => AliasScan;
  /** Creates and starts the background retention of expired links. One per process is enough. */
  readonly newExpiryJanitor: (listener: JobListener) => ExpiryJanitor;
  readonly streamTails: StreamTails;
  readonly admin: AdminService;
  readonly chunks: ChunkService;
  readonly maintenance: MaintenanceService;
  readonly backups: Backups;
  /** Calls `listener` with the current cluster map and with every update. */
  readonly onMap: (listener: (map: ClusterMap) => void) => void;
}

/** Channels to the other threads. */
export interface ServicePorts extends ShardPorts {
  readonly maintenance: MessagePort | undefined;
  readonly backups?: MessagePort | undefined;
  /** Undefined if this node keeps no search index. */
  readonly search?: SearchEndpoint | undefined;
  /** Without it, click statistics are computed on the calling thread. */
  readonly clicks?: ClickReader | undefined;
}

function searchService(
  config: Config,
  { policy, ...dependencies }: ServiceDependencies & { readonly policy: LinkPolicy },
  indexes: IndexLocations,
): SearchService {
  const router = config.search.enabled ? newIndexRouter(dependencies, indexes) : undefined;
  const bases = { publicUrl: config.links.publicUrl, ownHosts: policy.destinations.ownHosts };
  return newSearchService({ ...dependencies, ...retentionOf(config.links), matcherOf: linkMatcher }, router, bases);
}

function titlesOf({ fetchTitles, titleNetworks }: Config['links'], { destinations }: LinkPolicy): Titles | undefined {
  if (!fetchTitles) return undefined;
  const sender = new GuardedHttpSender({ allowedNetworks: titleNetworks, setting: 'links.titleNetworks' });
  return new Titles({ sender, clock: systemClock, destinations, userAgent: `shortlink-title-bot/${version}` });
}

/** The longest interval between commits of clicks, and one more flush interval for the commit itself. */
function clickDelay({ counters, clicks }: Config) {
  return { maxMs: Math.max(counters.flushMs, clicks.maxFlushMs) + counters.flushMs, timers: systemTimers };
}

/** The file is read on every call, because only rare administrative requests need it. */
function declaredIn(file: string): ServiceDependencies['declared'] {
  return file === '' ? undefined : () => readFileSync(file, 'utf8').split(/\s+/);
}

function systemDependencies(config: Config, shards: Services['shards']) {
  return {
    shards,
    clock: systemClock,
    random: new SystemRandom(),
    sha256,
    scrypt: newQueuedScrypt(),
    streamMaxBytes: config.streams.maxBytes,
    declared: declaredIn(config.node.declaredFile),
    blocklist: blocklistOf(config.links),
    region: config.node.region === '' ? undefined : config.node.region,
  };
}

/** Creates the services for the calling thread. */
export function newServices(config: Config, shares: EngineShares, ports: ServicePorts, metrics: MetricsSink): Services {
  const { engine, shards } = connectShards(shares, ports, { dataDir: config.data.dir, metrics });
  const dependencies = systemDependencies(config, shards);
  const timedDependencies = { ...dependencies, timers: systemTimers };
  const feeds = new ShardFeeds(timedDependencies);
  const streams = newStreamService(dependencies);
  const events = new EventService(dependencies, config.events.keepDays * dayMs);
  const topics = new Topics(dependencies, streams);
  const groups = new ConsumerGroups(dependencies, topics, streams);
  const partsTools = {
    ...timedDependencies,
    newSha256: () => createHash('sha256'),
    maxMessageBytes: config.streams.maxMessageBytes,
  };
  const policy = linkPolicy(config, shards, (listener) => engine.onMap(listener), dependencies.blocklist);
  const indexes = { local: ports.search, nodes: config.search.nodes, remote: remoteSearch(engine) };
  const counts = newCountBuffer({ ...timedDependencies, ...config.counters, metrics });
  const seriesReader = new SeriesReader(dependencies, counts);
  const search = searchService(config, { ...dependencies, policy }, indexes);
  const links = newLinksService(
    { ...dependencies, search, metrics, clickDelay: clickDelay(config) },
    policy,
    atIterationEnd,
  );
  const maintenance = ports.maintenance && connectMaintenance(ports.maintenance);
  const clicks = clickServices(
    { ...dependencies, links, search, reader: ports.clicks ?? newClickReader(dependencies) },
    config,
  );
  return {
    engine,
    shards,
    declared: dependencies.declared,
    blocklist: dependencies.blocklist,
    links,
    ...clicks,
    search,
    ...accessServices(dependencies, config, events, { ...clicks, links, search, policy }),
    kv: newKvService(dependencies),
    events,
    failedSignIns: new FailedSignIns(events, systemTimers, config.node.name),
    titles: titlesOf(config.links, policy),
    importExport: newImportExportService({ ...dependencies, search }, policy),
    changes: newChangeService({ ...dependencies, search }, policy),
    counts,
    seriesReader,
    series: newSeriesService(dependencies, counts, seriesReader),
    watches: newWatchService(timedDependencies, feeds),
    streams,
    topics,
    groups,
    backupRecord: newBackupRecord(timedDependencies),
    newLagMonitor: (listener) => new LagMonitor({ ...timedDependencies, ...listener, topics, groups }),
    acks: new Acks(dependencies, streams, memorySizes(config).queueBytes / 2),
    largeMessages: newLargeMessages(partsTools, streams),
    newAliasScan: (listener) => new AliasScan({ ...timedDependencies, ...listener }),
    newExpiryJanitor: (listener) => new ExpiryJanitor({ ...timedDependencies, ...listener, retention: policy }),
    newStreamJanitor: (listener) => new StreamJanitor({ ...timedDependencies, ...listener }),
    streamTails: new StreamTails({ ...timedDependencies, feeds, streams }),
    ...newWebhookServices(config.webhooks, { ...dependencies, events }, metrics),
    admin: newAdminService(dependencies),
    maintenance: newMaintenanceService(maintenance),
    backups: ports.backups === undefined ? noBackups : connectBackups(ports.backups),
    onMap: (listener) => engine.onMap(listener),
    chunks: newChunkService(shards, maintenance),
  };
}

function clickServices(dependencies: ClickDependencies & Pick<Services, 'links' | 'search'>, config: Config) {
  const recentProblems = newRecentProblems(dependencies);
  const clicks = new ClickService({ ...dependencies, recentProblems }, config.clicks);
  const attention = new AttentionService({ ...dependencies, recentProblems, settings: config.clicks });
  return { clicks, attention, sharedReports: new SharedReports({ ...dependencies, clicks, hmacSha256 }) };
}

function accessServices(
  dependencies: ServiceDependencies,
  config: Config,
  events: EventService,
  {
    sharedReports,
    links,
    search,
    policy,
  }: Pick<Services, 'sharedReports' | 'links' | 'search'> & { readonly policy: LinkPolicy },
) {
  const stores = {
    apiKeys: new ApiKeys(dependencies),
    sessions: new Sessions(dependencies, config.auth, events),
    users: new Users(dependencies, { ...config.auth, ...config.oidc }, events),
    teams: new Teams(dependencies),
    presets: new Presets(dependencies),
    domains: new DomainService({ ...dependencies, search }, policy.destinations, config.links.publicUrl),
    bans: newBanService({ ...dependencies, search, policy }),
    explainer: new UrlExplainer(dependencies, config),
  };
  const managedKeys = new ManagedKeys(dependencies, stores.apiKeys);
  const invitations = new Invitations(dependencies, { ...stores, sharedReports });
  const scimUsers = new ScimUsers(dependencies, { ...stores, sharedReports });
  const owners = new Owners({ ...dependencies, ...stores, sharedReports, links });
  return {
    ...stores,
    managedKeys,
    owners,
    invitations,
    scimUsers,
    scimGroups: new ScimGroups(dependencies, { ...stores, scimUsers }),
    newKeyMigration: (listener: JobListener) =>
      new KeyMigration({ ...dependencies, ...stores, ...listener, timers: systemTimers }),
  };
}
