// SPDX-License-Identifier: Apache-2.0
// Runs a thread that serves redirects and does nothing else.
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import { attachReader } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import { newQueuedScrypt } from '../../adapters/system/queued-scrypt.ts';
import { sha256 } from '../../adapters/system/sha256.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { FileGeolocator } from '../../adapters/visitors/file-geolocator.ts';
import { TrustedProxies } from '../../adapters/visitors/trusted-proxies.ts';
import type { Config } from '../../config/options.ts';
import { RemoteColdTier } from '../../engine/client/remote-cold-tier.ts';
import { RemoteEngine } from '../../engine/client/remote-engine.ts';
import { ShardsClient } from '../../engine/client/shards-client.ts';
import { LeaseBoard } from '../../engine/contract/lease-board.ts';
import { LinkVersions } from '../../engine/contract/link-versions.ts';
import { ShardSignal } from '../../engine/contract/shard-signal.ts';
import { LeasedResolver } from '../../engine/links/cache/leased-resolver.ts';
import { LinkCache } from '../../engine/links/cache/link-cache.ts';
import { noColdTier } from '../../ports/cold-tier.ts';
import { captureMisses, captureVisits } from '../../servers/redirect/capture-visits.ts';
import { DomainTable } from '../../servers/redirect/domain-table.ts';
import { GoLinks } from '../../servers/redirect/go-link-pages.ts';
import { MissLimiter } from '../../servers/redirect/miss-limiter.ts';
import { RedirectServer } from '../../servers/redirect/redirect-server.ts';
import { VisitQueue } from '../../servers/redirect/visit-queue.ts';
import { configuredHosts } from '../../servers/served-hosts.ts';
import { SharedReadiness } from '../../servers/shared/ready-route.ts';
import { RemovalWatch } from '../../servers/shared/removal-watch.ts';
import { countsClicks } from '../../services/analytics/clicks/click-policy.ts';
import { VisitorClassifier } from '../../services/analytics/visitors/visitors.ts';
import { servedMap } from '../../services/links/bans/domain-destinations.ts';
import { parseTexts } from '../../services/links/domains/site/page-texts.ts';
import { goLinkDomainSet } from '../../services/links/fields/link-domains.ts';
import { LinkGate } from '../../services/links/visit/link-gate.ts';
import { newRedirectService } from '../../services/links/visit/redirect.ts';
import { StaleLinks } from '../../services/links/visit/stale-links.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { staleMaxMsOf } from '../engine/engine-settings.ts';
import { newRequestMemory } from '../memory/request-limiter.ts';
import { blocklistOf } from '../shared/blocklist-file.ts';
import { limitConnections, reportDrops } from '../shared/connection-budget.ts';
import type { BlocklistCommand, DrainThreadCommand, DrainReport, RedirectThreadData } from '../shared/messages.ts';
import { openLocalChunks } from '../shared/open-local-chunks.ts';
import { atOnce, callTime, portChannel } from '../shared/port-channel.ts';
import { ThreadRoot } from '../shared/thread-root.ts';
import { outageLog } from './outage-log.ts';

const root = new ThreadRoot<{ readonly config: Config }, DrainThreadCommand | BlocklistCommand, DrainReport>(
  'redirect',
);
const { config } = root.data;
const blocklist = blocklistOf(config.links);
const data = await receiveData();
const { shares, engine: enginePort, coldTier: coldPort, pool } = data;
const { parts, metrics } = root;
const reportIntervalMs = 1000;
/** A node without a quorum must still start, to serve stale redirects. */
const mapWaitMs = 2000;
const proxies = new TrustedProxies(config.redirect.trustedProxies);
const clientAddress = proxies.clientAddress.bind(proxies);

if (config.redirect.countryHeader !== '' && config.redirect.trustedProxies.length === 0)
  root.logger.warn({}, 'redirect.countryHeader has no effect until you set redirect.trustedProxies');

/** Separates the first table from the rest, so that it can be collected after a reload. */
async function receiveData(): Promise<RedirectThreadData> {
  const { blocklist: table, ...rest } = (await root.firstMessage()) as RedirectThreadData;
  if (blocklist !== undefined) blocklist.table = table;
  return rest;
}

function publishCache(cache: LinkCache, sink: MetricsSink): void {
  const { hits, misses, bytes } = cache.takeStats();
  sink.add('shortlink_node_link_cache_lookups_total', hits, { result: 'hit' });
  sink.add('shortlink_node_link_cache_lookups_total', misses, { result: 'miss' });
  sink.set('shortlink_node_link_cache_bytes', bytes);
}

function newGate(shards: ShardsClient): LinkGate {
  // The country database is loaded on the first visit that needs it.
  const onError = (err: unknown): void => root.logger.warn({ err }, 'country rules cannot use redirect.countryFile');
  let geolocator: FileGeolocator | undefined;
  parts.defer(() => geolocator?.stop());
  const visitors = new VisitorClassifier({
    countryOf: (...client) => (geolocator ??= new FileGeolocator(config.redirect, onError)).countryOf(...client),
  });
  const { timeoutMs } = config.request;
  const random = new SystemRandom();
  return new LinkGate({
    shards,
    clock: systemClock,
    random,
    sha256,
    scrypt: newQueuedScrypt(),
    visitors,
    clientAddress,
    timeoutMs,
  });
}

function newMissLimiter(): MissLimiter | undefined {
  const { missesPerMinute: perMinute } = config.redirect;
  if (perMinute === 0) return undefined;
  return new MissLimiter({
    perMinute,
    clientAddress,
    monotonicMs: () => systemClock.monotonicMs(),
  });
}

function newGoLinks(): GoLinks | undefined {
  const domains = goLinkDomainSet(config.redirect.goLinkDomains);
  if (domains.size === 0) return undefined;
  if (config.api.publicUrl === '')
    root.logger.warn({}, 'set api.publicUrl, so that the page for an unknown go link can offer to create it');
  return new GoLinks({ domains, apiUrl: config.api.publicUrl, linksUrl: config.links.publicUrl });
}

for (const line of parseTexts(config.redirect.texts).invalid)
  root.logger.warn(
    { line },
    'ignored a line of redirect.texts that is not LANGUAGE.NAME: TEXT with a language tag and a known name',
  );

/** Connects to the link cache, the local disk and the shards. */
function openReaders(engine: RemoteEngine) {
  const { cacheBytes } = config.redirect;
  const versions = new LinkVersions(shares.linkVersions);
  const cache = cacheBytes === 0 ? undefined : new LinkCache(versions, cacheBytes);
  const leases = new LeaseBoard(shares.leases);
  const pulse = new ShardSignal(shares.pulse);
  const reader = attachReader(shares.handle);
  const cold = coldPort && new RemoteColdTier(portChannel(coldPort), atOnce, callTime);
  const local = cold && parts.use(openLocalChunks(config.data.dir, reader, cold, metrics));
  const known =
    cache && new LeasedResolver({ leases, versions, pulse, cache, clock: systemClock, reader, chunks: local?.chunks });
  const shards = new ShardsClient({
    engine,
    clock: systemClock,
    timers: systemTimers,
    random: new SystemRandom(),
    reader,
    coldTier: cold ?? noColdTier,
    linkVersions: versions,
    leaseBoard: leases,
    linkCache: cache,
    knownLinks: known,
  });
  const poll = (): void => {
    if (cache !== undefined) publishCache(cache, metrics);
    local?.poll();
  };
  return { shards, known, poll };
}

/** The map on the volume lacks the domains that were added while the node was stopped. */
async function untilMapIsCurrent(engine: RemoteEngine): Promise<void> {
  const adopted = new Promise((resolve) => engine.admin({ type: 'readMap', shouldAdopt: true }, resolve));
  await Promise.race([adopted, sleep(mapWaitMs)]);
}

function captureHooks(visits: SharedArrayBuffer, isCounting: () => boolean) {
  const { ignoreNetworks, unknownCodes } = config.clicks;
  const { countryFile, countryHeader } = config.redirect;
  const needsAddress = ignoreNetworks.length > 0 || countryFile !== '' || countryHeader !== '';
  const options = { queue: new VisitQueue(visits), metrics: root.metrics, needsAddress, isCounting };
  return {
    onVisit: captureVisits(options),
    onMiss: captureMisses({ ...options, unknownCodes, clock: systemClock, random: new SystemRandom() }),
  };
}

root.run(async () => {
  const maxMs = staleMaxMsOf(config);
  const engine = new RemoteEngine(portChannel(enginePort), atOnce, systemTimers);
  const { shards, known, poll } = openReaders(engine);
  // Start metrics reporting before starting the server. Reporting then stops after the server has stopped, so the final
  // report includes the server's last responses.
  root.reportMetrics(reportIntervalMs, poll);
  let isCounting = false;
  engine.onMap((map) => (isCounting = countsClicks(config.clicks.enabled, map)));
  const domains = new DomainTable(configuredHosts(config.links));
  engine.onMap((map) => domains.update(servedMap(map, blocklist)));
  const onDropped = reportDrops('redirect', root);
  const memory = newRequestMemory(config, metrics, onDropped);
  const server = new RedirectServer({
    onDropped,
    inputBudget: memory?.input,
    domains,
    resolver: newRedirectService(
      shards,
      {
        consistency: 'linearizable',
        clock: systemClock,
        timeoutMs: config.request.timeoutMs,
        blocklist,
        onUnavailable: outageLog(root.logger, systemClock),
      },
      known,
      maxMs === undefined
        ? undefined
        : new StaleLinks({ afterMs: config.redirect.staleAfterMs, maxMs, clock: systemClock, timers: systemTimers }),
    ),
    gate: newGate(shards),
    misses: newMissLimiter(),
    goLinks: newGoLinks(),
    branding: config.redirect,
    removal: new RemovalWatch(data.nodeId, (listener) => engine.onMap(listener)),
    readiness: new SharedReadiness(data.readiness),
    clock: systemClock,
    metrics,
    status: config.redirect.status,
    statusWithQuery: config.redirect.statusWithQuery,
    maxAgeSeconds: config.redirect.maxAgeSeconds,
    headers: config.redirect,
    maxConnections: config.redirect.maxConnections,
    limits: { idleTimeoutMs: config.connections.idleTimeoutMs },
    sharesAddress: config.redirect.threads > 1,
    ...captureHooks(data.visits, () => isCounting),
    onError: (error) => root.logger.error({ err: error }, 'failed to resolve a redirect'),
  });
  parts.defer(limitConnections({ max: pool?.max ?? Infinity, pool, memory, onDropped }));
  await untilMapIsCurrent(engine);
  await server.listen(checkedHostPort(config.redirect.address));
  parts.defer(async () => server.close());
  return (command) => {
    if (command.type === 'drain')
      return void server.drain(config.shutdown.lameDuckMs).then(() => root.report({ type: 'drained' }));
    defined(blocklist, 'the blocklist').table = command.table;
    const map = shards.map();
    if (map !== undefined) domains.update(servedMap(map, blocklist));
  };
});
