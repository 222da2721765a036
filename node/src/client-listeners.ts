// SPDX-License-Identifier: Apache-2.0
// Opens the client-facing ports (redirects, the APIs and `live`), and closes them on shutdown.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import { defined } from '@shortlink/common/assert.ts';
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Logger } from 'pino';
import { flowControlWindowBytes, widenServerWindows } from './adapters/peers/server-window.ts';
import { dataDirPaths, removeSearchIndex } from './adapters/system/data-dir.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import { systemTimers } from './adapters/system/system-timers.ts';
import { countrySourceCheck } from './adapters/visitors/country-file-check.ts';
import { newApiServers } from './api-servers.ts';
import type { ListeningApi } from './api-servers.ts';
import { visitorConnections } from './config/component-limits.ts';
import { liveAddresses } from './config/live-addresses.ts';
import { memorySizes } from './config/memory-budget.ts';
import type { Config } from './config/options.ts';
import { respAddresses } from './config/resp-options.ts';
import { serveCalls } from './engine/client/calls.ts';
import { RemoteEngine } from './engine/client/remote-engine.ts';
import { callWithin } from './ports/deadline.ts';
import { loadConsoleBundle } from './servers/console/console-bundle.ts';
import { ConsoleSite, shortUrlBase } from './servers/console/console-site.ts';
import { defaultGrpcLimits } from './servers/grpc/grpc-limits.ts';
import type { ApiServerOptions } from './servers/http/api-server.ts';
import { copiesOfRequest } from './servers/memory/body-cost.ts';
import { widenUploadWindows } from './servers/memory/upload-windows.ts';
import type { ServedHosts } from './servers/served-hosts.ts';
import { checkFree } from './servers/shared/listen.ts';
import type { SharedReadiness } from './servers/shared/ready-route.ts';
import { RemovalWatch } from './servers/shared/removal-watch.ts';
import { CacheService } from './services/data/caches/caches.ts';
import type { CountBuffer } from './services/data/series/count-buffer.ts';
import { storesStreams } from './services/data/streams/stores-streams.ts';
import type { HostTable } from './services/links/blocklist/host-table.ts';
import { captureProblem, startPublicHostRecorder } from './services/links/domains/public-url.ts';
import { goLinkDomainSet } from './services/links/fields/link-domains.ts';
import type { LocalMetrics } from './telemetry/local-metrics.ts';
import type { MetricsHub } from './telemetry/metrics-hub.ts';
import { CacheWorker } from './threads/cache/cache-worker.ts';
import type { ChunkThreads } from './threads/chunk/chunk-threads.ts';
import { ClicksWorker } from './threads/clicks/clicks-worker.ts';
import type { EngineWorker } from './threads/engine/engine-worker.ts';
import type { ClientAccess } from './threads/gateway/client-access.ts';
import { newSalvageService } from './threads/gateway/salvage-service.ts';
import { newServices } from './threads/gateway/services.ts';
import type { Services } from './threads/gateway/services.ts';
import { certificateProbe } from './threads/health/certificate-probe.ts';
import { droppedCountsProbe } from './threads/health/dropped-counts.ts';
import { JobProblems } from './threads/health/job-problems.ts';
import { missingObjectStoreProbe, stoppedBackupsProbe } from './threads/health/missing-stores.ts';
import { ProblemReporter } from './threads/health/problem-reporter.ts';
import { LiveWorker } from './threads/live/live-worker.ts';
import { groupMetrics } from './threads/main/group-metrics.ts';
import { openRooms } from './threads/main/node-rooms.ts';
import type { NodeRooms } from './threads/main/node-rooms.ts';
import { http2Connections } from './threads/memory/request-limiter.ts';
import type { RedirectWorker } from './threads/redirect/redirect-worker.ts';
import { SearchWorker } from './threads/search/search-worker.ts';
import { BlocklistFile } from './threads/shared/blocklist-file.ts';
import { newConnectionPool } from './threads/shared/connection-budget.ts';
import type { ConnectionPool } from './threads/shared/connection-budget.ts';
import type { EngineShares } from './threads/shared/messages.ts';
import { atOnce, portChannel } from './threads/shared/port-channel.ts';

export interface ListenerDependencies {
  readonly nodeId: NodeId;
  readonly access: ClientAccess;
  readonly engine: EngineWorker;
  readonly shares: EngineShares;
  /** Undefined without an object store. */
  readonly chunks: ChunkThreads | undefined;
  readonly redirects: readonly RedirectWorker[];
  readonly metrics: LocalMetrics;
  readonly hub: MetricsHub;
  readonly requests: Pick<ApiServerOptions, 'memory' | 'requestLog' | 'onDropped'>;
  /** The process's open file limit. */
  readonly openFiles: number;
  readonly readiness: SharedReadiness;
  /** Updated with the list of domains whenever a new cluster map arrives. */
  readonly hosts: ServedHosts;
  readonly logger: Logger;
  readonly onFatal: (message: string) => void;
  readonly onError: (error: unknown) => void;
}

interface BackgroundJob {
  stop(): void;
}

/**
 * The client-facing listeners. The HTTP and gRPC APIs run on the main thread; redirects and watches run on their own
 * threads.
 */
export class ClientListeners {
  /** Buffered series additions and clicks. A graceful shutdown flushes them. */
  readonly counts: Pick<CountBuffer, 'beginShutdown' | 'close'>;
  readonly #config: Config;
  readonly #newApis: () => readonly ListeningApi[];
  readonly #startRedirects: () => Promise<void>;
  readonly #live: LiveWorker | undefined;
  readonly #storesStreams: () => Promise<boolean>;
  readonly #startJobs: () => readonly BackgroundJob[];
  readonly #search: SearchWorker | undefined;
  readonly #caches: CacheWorker;
  readonly #redirects: readonly RedirectWorker[];
  readonly #blocklistFile: BlocklistFile | undefined;
  #apis: readonly ListeningApi[] = [];
  #jobs: readonly BackgroundJob[] = [];
  readonly #stopWidening: () => void;

  constructor(config: Config, dependencies: ListenerDependencies) {
    const { access, engine, shares, chunks, metrics, readiness, hosts, onError } = dependencies;
    this.#stopWidening = widenWindows(config);
    this.#search = prepareSearch(config, dependencies);
    const clicks = prepareClicks(config, dependencies);
    const services = newServices(
      config,
      shares,
      {
        engine: engine.connect(),
        coldTier: chunks?.connect(),
        maintenance: chunks?.connectMaintenance(),
        backups: chunks?.connectBackups(),
        search: this.#search?.query,
        clicks: clicks.reader,
      },
      metrics,
    );
    this.counts = connectCounts(services, clicks, onError);
    services.onMap((map) => hosts.update(map.domains, map.sharedHosts));
    access.attach(services);
    services.events.onRecord((event) => dependencies.logger.info({ event }, 'audit event'));
    const rooms = openRooms(services, dependencies, memorySizes(config).queueBytes);
    this.#config = config;
    const sharesConnections = liveAddresses(config).length + respAddresses(config.resp).length > 0;
    const pool = sharesConnections ? newConnectionPool(visitorConnections(dependencies.openFiles)) : undefined;
    this.#caches = prepareCaches(config, dependencies, pool, rooms);
    services.onMap(({ caches = [] }) => void (caches.length > 0 && this.#caches.start()));
    this.#live = prepareLive(config, dependencies, pool, rooms);
    this.#storesStreams = async () => storesStreams(services.shards, callWithin(systemClock, config.request.timeoutMs));
    this.#redirects = dependencies.redirects;
    this.#startRedirects = async () => startRedirects(dependencies, pool, clicks.visits);
    this.#blocklistFile = prepareBlocklist(config, services, dependencies);
    this.#startJobs = () => startJobs(config, services, dependencies, this.#blocklistFile);
    const salvage = newSalvageService(config, services.engine, shares);
    this.#newApis = () =>
      newApiServers(config, access, {
        ...services,
        ...dependencies.requests,
        salvage,
        limits: grpcLimits(config),
        rooms: rooms.rooms,
        caches: new CacheService({
          ...services,
          clock: systemClock,
          timers: systemTimers,
          execute: this.#caches.execute,
        }),
        authenticator: access.authenticator,
        signed: access.signed,
        singleSignOn: access.singleSignOn,
        yourlsSignatures: access.yourlsSignatures,
        ...siteOptions(config),
        consoleSite: newConsoleSite(config, services),
        allowedHosts: config.auth.allowedHosts,
        strictHostCheck: config.auth.strictHostCheck,
        metrics,
        timeoutMs: config.request.timeoutMs,
        idleTimeoutMs: config.connections.idleTimeoutMs,
        clock: systemClock,
        readiness,
        isReady: () => readiness.status('') === 200,
        removal: new RemovalWatch(dependencies.nodeId, services.onMap),
        onError,
      });
  }

  /**
   * Resolves once all ports are listening.
   * @throws ListenError
   */
  async listen(): Promise<void> {
    // Check that the redirect address is free before the worker threads listen. If the address were in use, a worker
    // thread would fail with a stack trace, or silently share the address with another process.
    await checkFree(checkedHostPort(this.#config.redirect.address));
    await this.#live?.listen();
    // The first requests must already be checked against the blocklist.
    await this.#blocklistFile?.start();
    const redirecting = this.#startRedirects();
    // Creating the APIs takes longer than serving the first redirects.
    this.#apis = this.#newApis();
    for (const { server, address } of this.#apis) await server.listen(address);
    await redirecting;
    // The redirect threads have the cluster map, so it has also been sent to this thread. The next steps depend on it.
    await nextTurn();
    if (respAddresses(this.#config.resp).length > 0) await this.#caches.start();
    // Wait for the cache thread. In a rolling restart, the next node may hand over its caches as soon as this node is
    // ready.
    await this.#caches.started();
    // Stream clients reconnect as soon as the node is ready, and must not wait for the thread to start.
    if (this.#live !== undefined && (await this.#storesStreams())) await this.#live.start();
    this.#jobs = this.#startJobs();
  }

  /**
   * Moves the caches that this node owns to other nodes. Only the entries that can be sent within `timeoutMs` are
   * preserved.
   */
  async handOverCaches(timeoutMs: number): Promise<void> {
    await this.#caches.handOver(timeoutMs);
  }

  /** Closes the ports once clients have stopped connecting, and resolves when all requests have completed. */
  async drain(): Promise<void> {
    for (const job of this.#jobs) job.stop();
    const { lameDuckMs } = this.#config.shutdown;
    const workers = [...this.#redirects, this.#live, this.#caches].map(async (worker) => worker?.drain());
    await Promise.all([...this.#apis.map(async ({ server }) => server.drain(lameDuckMs)), ...workers]);
  }

  /** Closes any remaining connections. */
  async close(): Promise<void> {
    this.#stopWidening();
    this.#blocklistFile?.stop();
    for (const job of this.#jobs) job.stop();
    const workers = [...this.#redirects, this.#live, this.#caches].map(async (worker) => worker?.stop());
    await Promise.all([...this.#apis.map(async ({ server }) => server.close()), ...workers]);
    await this.#search?.stop();
  }
}

/**
 * Creates the search worker. If this node keeps no search index, deletes any index left from an earlier run and returns
 * undefined.
 */
function prepareSearch(
  config: Config,
  { engine, shares, chunks, hub, onFatal, onError }: ListenerDependencies,
): SearchWorker | undefined {
  const { enabled, nodes } = config.search;
  if (!enabled || (nodes.length > 0 && !nodes.includes(config.node.name))) {
    removeSearchIndex(dataDirPaths(config.data.dir));
    return undefined;
  }
  const connect = () => ({ config, shares, engine: engine.connect(), coldTier: chunks?.connect() });
  const worker = new SearchWorker(config, connect, {
    onFatal,
    onMetrics: (snapshot) => hub.update('search', snapshot),
  });
  serveCalls({ query: worker.query }, portChannel(engine.connectSearch()), atOnce, { clock: systemClock, onError });
  return worker;
}

/** Returns undefined if there is no blocklist. */
function prepareBlocklist(
  config: Config,
  { blocklist }: Services,
  { redirects, logger }: ListenerDependencies,
): BlocklistFile | undefined {
  if (blocklist === undefined) return undefined;
  const onTable = (table: HostTable): void => {
    blocklist.table = table;
    for (const worker of redirects) worker.useBlocklist(table);
  };
  const maxBytes = memorySizes(config).blocklistBytes;
  return new BlocklistFile({ path: config.links.blocklistFile, maxBytes, logger, onTable });
}

function prepareCaches(
  config: Config,
  { nodeId, engine, shares, chunks, hub, onFatal }: ListenerDependencies,
  pool: ConnectionPool | undefined,
  rooms: NodeRooms,
): CacheWorker {
  const ports = () => ({
    engine: engine.connect(),
    coldTier: chunks?.connect(),
    channel: engine.connectChannel('caches'),
    rooms: rooms.connect(),
  });
  return new CacheWorker(() => ({ config, nodeId, shares, pool, ...ports() }), {
    onFatal,
    onMetrics: (snapshot) => hub.update('cache', snapshot),
  });
}

/** Returns one handle on the buffers of series and of clicks. */
function connectCounts(
  services: Services,
  clicks: ClicksWorker,
  onError: (error: unknown) => void,
): ClientListeners['counts'] {
  clicks.startForFolds(services.shards, onError);
  services.onMap((map) => clicks.onMap(map));
  return {
    beginShutdown: () => {
      services.counts.beginShutdown();
      clicks.beginShutdown();
    },
    close: async (timeoutMs) => (await Promise.all([services.counts.close(timeoutMs), clicks.stop()]))[0],
  };
}

function prepareClicks(config: Config, { engine, shares, chunks, hub, onFatal }: ListenerDependencies): ClicksWorker {
  return new ClicksWorker(config, () => ({ shares, engine: engine.connect(), coldTier: chunks?.connect() }), {
    onFatal,
    onMetrics: (snapshot) => hub.update('clicks', snapshot),
  });
}

/** Returns undefined if there is no live port. */
function prepareLive(
  config: Config,
  { nodeId, engine, shares, chunks, readiness, metrics, hub, onFatal }: ListenerDependencies,
  pool: ConnectionPool | undefined,
  rooms: NodeRooms,
): LiveWorker | undefined {
  if (pool === undefined || liveAddresses(config).length === 0) return undefined;
  // Export the live thread's gauge now, because that thread may start much later.
  metrics.set('shortlink_node_stream_requests_open', 0);
  const ports = () => ({ engine: engine.connect(), coldTier: chunks?.connect(), rooms: rooms.connect() });
  return new LiveWorker(config, () => ({ config, nodeId, shares, pool, readiness: readiness.memory, ...ports() }), {
    onFatal,
    onMetrics: (snapshot) => hub.update('live', snapshot),
  });
}

async function startRedirects(
  { nodeId, engine, shares, chunks, redirects, readiness }: ListenerDependencies,
  pool: ConnectionPool | undefined,
  visitQueues: readonly SharedArrayBuffer[],
): Promise<void> {
  const listening = redirects.map(async (worker, i) => {
    const ports = { engine: engine.connect(), coldTier: chunks?.connect() };
    const visits = defined(visitQueues[i], 'the visit queue of a redirect thread');
    return worker.listen({ nodeId, shares, pool, visits, readiness: readiness.memory, ...ports });
  });
  await Promise.all(listening);
}

function widenWindows(config: Config): () => void {
  return config.node.memoryBytes === 0
    ? widenServerWindows('/shortlink.streams.v1.')
    : widenUploadWindows(flowControlWindowBytes, memorySizes(config).requestBytes / 2);
}

function siteOptions(config: Config) {
  return {
    goLinkDomains: goLinkDomainSet(config.redirect.goLinkDomains),
    shortUrlBase: shortUrlBase(config.links.publicUrl, config.redirect.address),
    nodeUrlBase: shortUrlBase('', config.redirect.address),
    linksUrl: config.links.publicUrl,
    apiUrl: config.api.publicUrl,
    brand: config.redirect,
  };
}

function grpcLimits(config: Config) {
  const { requestBytes, outputBytes } = memorySizes(config);
  const maxConnections = Math.min(defaultGrpcLimits.maxConnections, http2Connections(config));
  return { maxConnections, pipelinesMaxBytes: requestBytes / copiesOfRequest, outputMaxBytes: outputBytes };
}

function newConsoleSite({ links, redirect }: Config, { domains }: Services): ConsoleSite {
  const urls = domains.shortUrls(shortUrlBase(links.publicUrl, redirect.address), shortUrlBase('', redirect.address));
  const hasCountryDatabase = countrySourceCheck(redirect);
  return new ConsoleSite(loadConsoleBundle, () => ({
    shortUrlBase: urls.base,
    historyDays: links.historyDays,
    redirectMaxAgeSeconds: redirect.maxAgeSeconds,
    fetchesTitles: links.fetchTitles,
    hasCountryDatabase: hasCountryDatabase(),
    goLinkDomains: [...goLinkDomainSet(redirect.goLinkDomains)],
  }));
}

function startJobs(
  { links, backup, objectStore }: Config,
  services: Services,
  dependencies: ListenerDependencies,
  blocklistFile: BlocklistFile | undefined,
) {
  const { access, engine, metrics, hub, onError } = dependencies;
  const jobs = new JobProblems(metrics);
  const problems = new ProblemReporter('main', new RemoteEngine(portChannel(engine.connect()), atOnce));
  problems.watch(() => [...jobs.all, ...problemIf('AdditionsHeld', services.counts.whyHeld)]);
  problems.watch(certificateProbe('tls.api.certFile', () => access.tlsCertificate?.tls.cert, systemClock));
  problems.watch(droppedCountsProbe(hub, systemClock));
  problems.watch(() => problemIf('PublicUrlCaptured', captureProblem(links.publicUrl, services.shards.map())));
  problems.watch(() => problemIf('BlocklistUnusable', blocklistFile?.problem));
  const probePorts = { shards: services.shards, clock: systemClock, onError };
  if (objectStore.url === '') problems.watch(missingObjectStoreProbe(probePorts));
  if (!backup.isChosen) problems.watch(stoppedBackupsProbe(probePorts, services.backupRecord));
  const deliverer = services.newWebhookDeliverer(onError);
  problems.watch(() => deliverer.problems);
  return [
    problems,
    startPublicHostRecorder(
      services.shards,
      links.publicUrl,
      { clock: systemClock, timers: systemTimers, onError },
      {
        warningsFor: async (host, options) => services.domains.destinationWarnings(host, options),
        warn: (warning) => dependencies.logger.warn({}, warning),
      },
    ),
    services.newStreamJanitor({ onError, onRound: jobs.onRound }),
    services.newAliasScan({ onError, onRound: jobs.onRound }),
    services.newKeyMigration({ onError, onRound: jobs.onRound }),
    services.newExpiryJanitor({ onError, onRound: jobs.onRound }),
    deliverer,
    services.failedSignIns,
    services.newLagMonitor({ onGroups: groupMetrics(metrics), onError }),
  ];
}
