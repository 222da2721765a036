// SPDX-License-Identifier: Apache-2.0
import { createHash, generateKeyPairSync } from 'node:crypto';
import { roles } from '@shortlink/common/people/roles.ts';
import { hmacSha256 } from '../../adapters/hmac.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import type { ChunkMaintenance } from '../../ports/chunk-maintenance.ts';
import { EventService } from '../../services/admin/audit-log/events.ts';
import { FailedSignIns } from '../../services/admin/audit-log/failed-sign-ins.ts';
import { newChunkService } from '../../services/admin/cluster/chunks.ts';
import { newMaintenanceService } from '../../services/admin/cluster/maintenance-service.ts';
import { noBackups } from '../../services/admin/cluster/no-backups.ts';
import { newAdminService } from '../../services/admin/cluster/nodes.ts';
import { SalvageJobs } from '../../services/admin/cluster/salvage-jobs.ts';
import { webhookTools } from '../../services/admin/webhooks/testing/webhook-tools.ts';
import { Webhooks } from '../../services/admin/webhooks/webhooks.ts';
import { AttentionService } from '../../services/analytics/attention/attention.ts';
import { ClickService } from '../../services/analytics/clicks/clicks.ts';
import type { ClickDependencies } from '../../services/analytics/clicks/clicks.ts';
import { newClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import type { IndexReader } from '../../services/analytics/clicks/query/click-reader.ts';
import { SharedReports } from '../../services/analytics/shared-reports/shared-reports.ts';
import { Acks } from '../../services/data/acks/acks.ts';
import { memoryCaches } from '../../services/data/caches/testing/memory-caches.ts';
import { newKvService } from '../../services/data/kv/kv.ts';
import { localRooms } from '../../services/data/rooms/testing/local-rooms.ts';
import { newCountBuffer } from '../../services/data/series/count-buffer.ts';
import { SeriesReader } from '../../services/data/series/series-reader.ts';
import { newSeriesService } from '../../services/data/series/series.ts';
import { newLargeMessages } from '../../services/data/streams/large/large-messages.ts';
import { StreamTails } from '../../services/data/streams/stream-tails.ts';
import { newStreamService } from '../../services/data/streams/streams.ts';
import { ConsumerGroups } from '../../services/data/topics/consumer-groups.ts';
import { Topics } from '../../services/data/topics/topics.ts';
import { newChangeService } from '../../services/data/transactions/transactions.ts';
import { ShardFeeds } from '../../services/data/watch/shard-feeds.ts';
import { newWatchService } from '../../services/data/watch/watches.ts';
import { newBanService } from '../../services/links/bans/bans.ts';
import { Blocklist } from '../../services/links/blocklist/blocklist.ts';
import { DomainService } from '../../services/links/domains/domains.ts';
import type { LinkPolicy } from '../../services/links/fields/link-fields.ts';
import { newImportExportService } from '../../services/links/import-export/import-export.ts';
import { newLinksService } from '../../services/links/links.ts';
import type { LinksService } from '../../services/links/links.ts';
import { Presets } from '../../services/links/presets/presets.ts';
import type { SearchService } from '../../services/links/search/search.ts';
import { withBannedHosts } from '../../services/links/write/restrictions.ts';
import { ApiKeys } from '../../services/people/api-keys.ts';
import { Invitations } from '../../services/people/invitations.ts';
import { ManagedKeys } from '../../services/people/managed-keys.ts';
import { Owners } from '../../services/people/owners.ts';
import { ScimGroups } from '../../services/people/scim-groups.ts';
import { ScimUsers } from '../../services/people/scim-users.ts';
import { Sessions } from '../../services/people/sessions.ts';
import { Teams } from '../../services/people/teams.ts';
import type { UserPolicy } from '../../services/people/user-policy.ts';
import { Users } from '../../services/people/users.ts';
import type { ServiceDependencies } from '../../services/shared/dependencies.ts';
import { FakeShards, fakeDependencies } from '../../services/testing/fake-shards.ts';
import { memorySearch } from '../../services/testing/memory-search.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { newAuthenticator } from '../auth/authenticator.ts';
import type { TokenEntry } from '../auth/credentials.ts';
import { parseGrants } from '../auth/grants.ts';
import { publicKeyText } from '../auth/signed-token.ts';
import { TokenKeys } from '../auth/token-keys.ts';
import { identityOf } from '../auth/tokens-file.ts';
import type { ApiServerOptions } from '../http/api-server.ts';
import { ApiServer } from '../http/api-server.ts';
import { isScimPath } from '../http/serve-scim.ts';
import { UrlExplainer } from '../redirect/explain/url-explainer.ts';
import { checkResponse } from './check-response.ts';
import { FakeMaintenance } from './fake-maintenance.ts';

const fixedPolicy = {
  destinations: { schemes: new Set(['http', 'https']), ownHosts: new Set(['go.example.com']) },
  codeLength: 8,
  hasCountryDatabase: () => false,
  historyMs: 30 * 86_400_000,
  eraseWithinMs: 30 * 86_400_000,
  backupKeepMs: 10 * 86_400_000,
};

/**
 * Each role is granted to the group with the corresponding name. For example, the group `admins` has the role `admin`.
 */
export const userPolicy = {
  issuer: 'https://id.example.com',
  roles: roles.map((role) => `${role}s=${role}`),
  defaultRole: 'none',
  emailDomains: [],
  keyGraceDays: 30,
  scimClaim: 'sub',
  invitations: true,
} as const;

export const apiToken = 'api-token';
export const adminToken = 'admin-token';
export const pageToken = 'page-token';
const pageGrants =
  'read code=hello, write code=hello, read creatorId=ann, write creatorId=ann, read prefix=colour/, write prefix=colour/, read stream=news.*, append stream=news.*';

/** Returns a token entry that has no permissions other than `grants`. */
export function pageEntry(grants = pageGrants): TokenEntry {
  const hash = createHash('sha256').update(pageToken).digest();
  return { scope: 'limited', hash, ...identityOf('page'), grants: parseGrants(grants) ?? [] };
}

export const testTokens: readonly TokenEntry[] = [
  { scope: 'api', hash: createHash('sha256').update(apiToken).digest(), ...identityOf('app') },
  { scope: 'admin', hash: createHash('sha256').update(adminToken).digest(), ...identityOf('root') },
  pageEntry(),
];

/** The claims of a signed token that the app has issued. */
export const forApp = { id: 'of-the-app', name: 'app', issuerId: identityOf('app').id } as const;

/** Returns the token keys of a single-node cluster. */
export function testKeys(): TokenKeys {
  const { privateKey } = generateKeyPairSync('ed25519');
  const keys = new TokenKeys(() => privateKey);
  keys.useKeys([publicKeyText(privateKey)]);
  return keys;
}

/** Creates all services on a fake cluster with two shards. */
export function fakeServices(
  hasObjectStore = true,
  eventsKeepMs = 0,
  declared?: ServiceDependencies['declared'],
  settings: NodeSettings = {},
) {
  const { shards = new FakeShards(['i']) } = settings;
  shards.eventsKeepMs = eventsKeepMs;
  const jobs = new FakeMaintenance(shards);
  const blocklist = new Blocklist();
  const services = servicesOver(
    // The fake random source would repeat the IDs of the earlier services.
    { ...fakeDependencies(shards), ...(settings.shards && { random: new SystemRandom() }), declared, blocklist },
    hasObjectStore ? jobs : undefined,
    eventsKeepMs,
    settings,
  );
  return { ...services, shards, jobs, blocklist };
}

function clickServices(
  dependencies: ClickDependencies & { readonly links: LinksService; readonly search: SearchService },
) {
  const settings = { enabled: 'true', keepDays: 0, unknownCodes: true } as const;
  const clicks = new ClickService(dependencies, settings);
  const attention = new AttentionService({ ...dependencies, settings });
  return { clicks, attention, sharedReports: new SharedReports({ ...dependencies, clicks, hmacSha256 }) };
}

/** What a real node derives from its options. */
interface NodeSettings {
  /** The data of earlier services, as after a restart. */
  readonly shards?: FakeShards | undefined;
  readonly keys?: TokenKeys;
  readonly linkPolicy?: LinkPolicy;
  readonly policy?: Partial<UserPolicy>;
  readonly publicUrl?: string;
  readonly indexes?: Indexes | undefined;
}

interface Indexes {
  readonly searchMaxLinks?: number;
  readonly clicks?: IndexReader;
}

function fixedPolicyOver({ shards, blocklist }: ServiceDependencies): LinkPolicy {
  const destinations = withBannedHosts(shards, fixedPolicy.destinations, { allowed: [], blocked: [], blocklist });
  return { ...fixedPolicy, destinations };
}

function explainerOver(dependencies: ServiceDependencies, { publicUrl = '' }: NodeSettings): UrlExplainer {
  const redirect = { status: 302, statusWithQuery: false, goLinkDomains: [] } as const;
  return new UrlExplainer(dependencies, { links: { publicUrl, ownHosts: [] }, redirect });
}

export function servicesOver(
  dependencies: ServiceDependencies,
  jobs?: ChunkMaintenance,
  eventsKeepMs = 0,
  settings: NodeSettings = {},
) {
  const { keys = testKeys(), linkPolicy = fixedPolicyOver(dependencies) } = settings;
  const { shards } = dependencies;
  const signed = { keys, clock: systemClock };
  const followed = { ...dependencies, clock: systemClock, timers: systemTimers };
  const feeds = new ShardFeeds(followed);
  const streams = newStreamService(dependencies);
  const events = new EventService(dependencies, eventsKeepMs);
  const counts = newCountBuffer({ ...followed, metrics: noMetrics });
  const search = memorySearch(dependencies, settings.indexes?.searchMaxLinks);
  const seriesReader = new SeriesReader(dependencies, counts);
  const topics = new Topics(dependencies, streams);
  const links = newLinksService({ ...dependencies, search }, linkPolicy);
  const stored = {
    apiKeys: new ApiKeys(dependencies),
    sessions: new Sessions(dependencies, { sessionHours: 12, invitedSessionDays: 30 }, events),
    users: new Users(dependencies, { ...userPolicy, ...settings.policy }, events),
    teams: new Teams(dependencies),
    domains: new DomainService({ ...dependencies, search }, linkPolicy.destinations, settings.publicUrl),
    bans: newBanService({ ...dependencies, search, policy: linkPolicy }),
  };
  const reader = newClickReader(dependencies, settings.indexes?.clicks);
  const clicks = clickServices({ ...dependencies, links, search, reader });
  const scimUsers = new ScimUsers(dependencies, { ...stored, ...clicks });
  return {
    ...stored,
    managedKeys: new ManagedKeys(dependencies, stored.apiKeys),
    presets: new Presets(dependencies),
    explainer: explainerOver(dependencies, settings),
    scimGroups: new ScimGroups(dependencies, { ...stored, scimUsers }),
    owners: new Owners({ ...dependencies, ...stored, ...clicks, links }),
    invitations: new Invitations(dependencies, { ...stored, ...clicks }),
    scimUsers,
    authenticator: newAuthenticator(
      () => testTokens,
      false,
      signed,
      () => stored,
    ),
    signed,
    maintenance: newMaintenanceService(jobs),
    backups: noBackups,
    salvage: new SalvageJobs(async () => Promise.reject(new Error('this node has no volume'))),
    links,
    ...clicks,
    search,
    kv: newKvService(dependencies),
    caches: memoryCaches().service,
    events,
    failedSignIns: new FailedSignIns(events, systemTimers, 'links-0'),
    importExport: newImportExportService({ ...dependencies, search }, linkPolicy),
    changes: newChangeService({ ...dependencies, search }, linkPolicy),
    counts,
    seriesReader,
    series: newSeriesService(dependencies, counts, seriesReader),
    watches: newWatchService(followed, feeds),
    streams,
    topics,
    groups: new ConsumerGroups(dependencies, topics, streams),
    acks: new Acks(dependencies, streams),
    largeMessages: newLargeMessages(
      {
        ...dependencies,
        timers: systemTimers,
        newSha256: () => createHash('sha256'),
        maxMessageBytes: 8 * 1024 * 1024,
      },
      streams,
    ),
    clock: dependencies.clock,
    streamTails: new StreamTails({ ...followed, feeds, streams }),
    webhooks: new Webhooks(webhookTools(dependencies, eventsKeepMs)),
    rooms: localRooms(),
    admin: newAdminService(dependencies),
    chunks: newChunkService(shards, jobs),
  };
}

export interface ApiFixture extends ReturnType<typeof fakeServices> {
  readonly server: ApiServer;
  readonly errors: unknown[];
  readonly origin: string;
  /** Sends a request with the app's token, unless `init` overrides it. */
  readonly request: (method: string, path: string, init?: RequestOptions) => Promise<ApiResponse>;
}

export interface RequestOptions {
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly token?: string | undefined;
}

export interface ApiResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body: unknown;
}

/** Starts an HTTP API on a free loopback port. */
export async function startApi({
  hasObjectStore,
  eventsKeepMs,
  userOptions: policy = {},
  restartedShards: shards,
  indexes,
  ...options
}: Partial<ApiServerOptions> & {
  readonly hasObjectStore?: boolean;
  readonly eventsKeepMs?: number;
  readonly userOptions?: Partial<UserPolicy>;
  readonly restartedShards?: FakeShards;
  readonly indexes?: Indexes;
} = {}): Promise<ApiFixture> {
  const services = fakeServices(hasObjectStore, eventsKeepMs, undefined, { policy, shards, indexes });
  const errors: unknown[] = [];
  const server = new ApiServer({
    ...services,
    metrics: noMetrics,
    timeoutMs: 5000,
    idleTimeoutMs: 60_000,
    onError: (error) => errors.push(error),
    ...options,
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const origin = `http://127.0.0.1:${port}`;
  const request = async (method: string, path: string, init: RequestOptions = {}): Promise<ApiResponse> => {
    const token = 'token' in init ? init.token : apiToken;
    const response = await fetch(`${origin}${path}`, {
      method,
      redirect: 'manual',
      headers: {
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        ...(init.body === undefined ? {} : { 'content-type': 'application/json' }),
        ...init.headers,
      },
      ...(init.body === undefined
        ? {}
        : { body: typeof init.body === 'string' ? init.body : JSON.stringify(init.body) }),
    });
    const text = await response.text();
    const body: unknown = text === '' ? undefined : JSON.parse(text);
    if (response.ok && body !== undefined && !isScimPath(path)) checkResponse(method, path, body);
    return { status: response.status, headers: response.headers, body };
  };
  return { ...services, server, errors, origin, request };
}
