// SPDX-License-Identifier: Apache-2.0
import { flushCompileCache } from 'node:module';
import { getHeapStatistics } from 'node:v8';
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import { secondMs } from '@shortlink/common/durations.ts';
import type { Logger } from 'pino';
import { dataDirPaths, prepareDataDir, removePidFile, writePidFile } from './adapters/system/data-dir.ts';
import { exitNow } from './adapters/system/exit-now.ts';
import { newLogger } from './adapters/system/logger.ts';
import { anonymousBytes } from './adapters/system/process-memory.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import { apiAddresses } from './config/api-addresses.ts';
import { apiConnections, fitToComponents, opsConnections } from './config/component-limits.ts';
import { liveAddresses } from './config/live-addresses.ts';
import { budgetReport, budgetWarnings, memorySizes } from './config/memory-budget.ts';
import type { Config } from './config/options.ts';
import { respAddresses } from './config/resp-options.ts';
import { runtimeWarnings } from './config/runtime-warnings.ts';
import { Fence, waitWhileFenced } from './fence.ts';
import type { Authenticator } from './servers/auth/authenticator.ts';
import { OpsServer } from './servers/ops-server.ts';
import { ServedHosts } from './servers/served-hosts.ts';
import { exposureProblem } from './servers/shared/listen.ts';
import { RequestLog } from './servers/shared/request-log.ts';
import { shutDown, stopSignal } from './shutdown.ts';
import type { RunningNode, StopReasons } from './shutdown.ts';
import { watchEventLoop } from './telemetry/event-loop.ts';
import { LocalMetrics } from './telemetry/local-metrics.ts';
import { MetricsHub } from './telemetry/metrics-hub.ts';
import { version } from './telemetry/version.ts';
import { ChunkThreads } from './threads/chunk/chunk-threads.ts';
import { EngineWorker } from './threads/engine/engine-worker.ts';
import { openClientAccess } from './threads/gateway/client-access.ts';
import { logUnusableOidcFiles } from './threads/gateway/single-sign-on.ts';
import { startCollector } from './threads/memory/collector.ts';
import { newRequestMemory } from './threads/memory/request-limiter.ts';
import { tuneHeaps } from './threads/memory/v8-flags.ts';
import { RedirectWorker } from './threads/redirect/redirect-worker.ts';
import { limitConnections, reportDrops } from './threads/shared/connection-budget.ts';
import { measureLimits } from './threads/shared/measure-limits.ts';
import type { EngineStart } from './threads/shared/messages.ts';
import { startFailure } from './threads/shared/start-failure.ts';

/**
 * Runs a storage node until it receives a stop signal or is fenced. A fatal error exits the process with code 1.
 * @returns why the object store may lack the node's last writes, if it missed its final checkpoint.
 */
export async function runNode(given: Config, awaitPeers: RunningNode['awaitPeers']): Promise<string | undefined> {
  const logger = newLogger({ ...given.log, node: given.node.name, thread: 'main' });
  tuneHeaps(memorySizes(given));
  const limits = measureLimits();
  const { config, warnings } = fitToComponents(given, limits);
  for (const warning of [...runtimeWarnings(process.versions.node), ...warnings, ...budgetWarnings(config)])
    logger.warn({}, warning);
  logger.info(budgetReport(config), 'memory budget in MiB');
  const metrics = new LocalMetrics();
  startCollector({ thread: 'main', limitBytes: config.node.memoryBytes }, metrics);
  metrics.set('shortlink_node_memory_limit_bytes', config.node.memoryBytes);
  try {
    const hub = new MetricsHub(metrics);
    return await runBehindFence(config, { logger, metrics, hub, openFiles: limits.openFiles, awaitPeers });
  } catch (error) {
    return exitWithError(logger, startFailure(error));
  }
}

/** Waits until the node is not fenced, then runs it until it is stopped or fenced. */
async function runBehindFence(config: Config, shared: ProcessParts): Promise<string | undefined> {
  const { logger, hub, openFiles } = shared;
  const fence = new Fence(config.node.fenceFile, logger);
  const signal = stopSignal();
  const ops = checkedHostPort(config.ops.address);
  const maxConnections = opsConnections(openFiles);
  if (!(await waitWhileFenced({ fence, ops, maxConnections, metrics: hub, logger, stop: signal }))) return undefined;
  const fenced = fence
    .until(true)
    .then(() =>
      logger.warn(
        {},
        'the node is fenced and is shutting down; after a restart, it will wait until the fence is removed',
      ),
    );
  const missed = await runUnfenced(config, shared, { signal, fenced });
  fence.stop();
  return missed;
}

interface ProcessParts extends Pick<RunningNode, 'awaitPeers'> {
  readonly logger: Logger;
  readonly metrics: LocalMetrics;
  readonly hub: MetricsHub;
  /** The process's open file limit. */
  readonly openFiles: number;
}

/**
 * Starts the node's components in sequence, then waits for a stop signal or a fence. `shutDown` drains the node and
 * stops the components in reverse order.
 */
async function runUnfenced(config: Config, shared: ProcessParts, reasons: StopReasons): Promise<string | undefined> {
  const { logger, metrics, hub, openFiles } = shared;
  const stop = Promise.race([reasons.signal, reasons.fenced]);
  const onFatal = (message: string): void => exitWithError(logger, message);
  const onError = (error: unknown): void => logger.error({ err: error }, 'request failed with an internal error');
  // Only a graceful shutdown disposes the components. After a failure, the process exits without cleanup.
  const parts = new AsyncDisposableStack();

  const access = openClientAccess(config, logger);
  void logUnusableOidcFiles(config.oidc, logger);
  parts.defer(() => access.stop());
  checkExposure(config, access.authenticator);
  prepareDataDir(config.data.dir);

  const engine = new EngineWorker(config, openFiles, {
    onFatal,
    onMetrics: (snapshot) => hub.update('engine', snapshot),
  });
  parts.defer(async () => engine.stop());

  const requests = requestServices(config, shared);
  let notice: string | undefined;
  const hosts = new ServedHosts(config.links);
  const ops = new OpsServer({
    maxConnections: opsConnections(openFiles),
    readiness: () => ({ ...engine.health, notice }),
    isStarted: () => engine.hasStarted,
    isLive: () => engine.isLive(),
    servesHost: (host) => hosts.has(host),
    metrics: hub,
    onDropped: requests.onDropped,
    onError,
  });
  engine.onHealth(() => ops.publish());
  const { port: exemptPort } = await ops.listen(checkedHostPort(config.ops.address));
  parts.defer(async () => ops.close());
  parts.defer(limitConnections({ max: apiConnections(openFiles), exemptPort, ...requests }));

  // The APIs are most of this thread's code, so they are loaded while the engine starts.
  const { ClientListeners } = await import('./client-listeners.ts');
  const started = await Promise.race([engine.started(), stop]);
  if (started === undefined) exitDuringStartup(logger);
  const { nodeId, shares } = started;
  parts.defer(holdPidFile(config));

  const redirects = loadRedirects(config, hub, onFatal);
  const onNotice = (message: string | undefined): void => void (notice = message);
  const chunks = await startChunks(config, { engine, started, metrics, hub, onNotice, onFatal });
  parts.defer(async () => chunks?.stop());
  // The first requests would otherwise load all filters and indexes at once, and time out.
  await Promise.race([chunks?.preloaded(), stop]);

  const given = { nodeId, access, engine, shares, chunks, redirects, metrics, hub, openFiles, onFatal, onError };
  const listeners = new ClientListeners(config, { ...given, requests, logger, hosts, readiness: ops.shared });
  await listeners.listen();
  parts.defer(async () => listeners.close());

  parts.defer(monitorThreads(metrics, engine));
  flushCompileCache();
  ops.open();
  metrics.set('shortlink_node_info', 1);
  metrics.set('shortlink_node_build_info', 1, { version });
  logger.info({ nodeId, version }, 'node started');

  await stop;
  const { counts } = listeners;
  return shutDown(config, reasons, { ...shared, ops, engine, listeners, counts, chunks, parts, onFatal });
}

/** @returns a function that removes the file */
function holdPidFile(config: Config): () => void {
  const paths = dataDirPaths(config.data.dir);
  writePidFile(paths, process.pid);
  return () => removePidFile(paths, process.pid);
}

/** The threads load their code while the chunk threads start. */
function loadRedirects(config: Config, hub: MetricsHub, onFatal: (message: string) => void): RedirectWorker[] {
  return Array.from(
    { length: config.redirect.threads },
    (_, i) => new RedirectWorker(config, { onFatal, onMetrics: (snapshot) => hub.update(`redirect-${i}`, snapshot) }),
  );
}

function requestServices(config: Config, { logger, metrics }: ProcessParts) {
  const onDropped = reportDrops('main', { logger, metrics });
  const requestLog = new RequestLog({ logger, metrics, clock: systemClock, slowMs: config.log.slowRequestMs });
  return { onDropped, requestLog, memory: newRequestMemory(config, metrics, onDropped) };
}

interface ChunkDependencies {
  readonly engine: EngineWorker;
  readonly started: EngineStart;
  readonly metrics: LocalMetrics;
  readonly hub: MetricsHub;
  /** Receives warnings for operators about problems that do not stop the node from serving. */
  readonly onNotice: (message: string | undefined) => void;
  readonly onFatal: (message: string) => void;
}

/** Returns undefined without an object store, in which case all rows stay in RocksDB. */
async function startChunks(
  config: Config,
  { engine, started, metrics, hub, onNotice, onFatal }: ChunkDependencies,
): Promise<ChunkThreads | undefined> {
  if (config.objectStore.url === '') return undefined;
  // Export the cold thread's gauges now, because that thread may start much later.
  metrics.set('shortlink_node_chunk_cache_bytes', 0);
  metrics.set('shortlink_node_chunk_cache_off', 0);
  const chunks = new ChunkThreads({
    config,
    handle: started.shares.handle,
    nodeId: started.nodeId,
    connectEngine: () => engine.connect(),
    onMetrics: (thread, snapshot) => hub.update(thread, snapshot),
    onNotice,
    onFatal,
  });
  // Wait until the chunk threads are running. The listeners start the live thread, which briefly sets a process-wide
  // heap flag (see `startWithHeapHeadroom`). A chunk thread that started at the same time would also get that setting.
  await chunks.started();
  engine.useColdTier(chunks.connect());
  return chunks;
}

/**
 * Once per second, publishes the main thread's event loop delay and heap size, and tracks how long the engine thread has
 * been unresponsive.
 * @returns a function that stops the timer
 */
function monitorThreads(metrics: LocalMetrics, engine: EngineWorker): () => void {
  const loop = watchEventLoop('main', metrics);
  const timer = setInterval(() => {
    engine.countSecond();
    loop.publish();
    metrics.set('shortlink_node_memory_used_bytes', anonymousBytes());
    metrics.set('shortlink_node_heap_bytes', getHeapStatistics().total_physical_size, { thread: 'main' });
  }, secondMs);
  return () => {
    clearInterval(timer);
    loop.stop();
  };
}

/** @throws Error if remote clients could use an API without a token */
function checkExposure(config: Config, authenticator: Authenticator): void {
  const problems = [...apiAddresses(config), ...liveAddresses(config), ...respAddresses(config.resp)].flatMap(
    ({ option, address }) => {
      return exposureProblem({ option, address }, authenticator.isConfigured) ?? [];
    },
  );
  if (problems.length > 0) throw new Error(problems.join('\n'));
}

/** Exiting while RocksDB is opening is safe, because it is equivalent to a power failure. */
function exitDuringStartup(logger: Logger): never {
  logger.info({}, 'node stopped during startup');
  exitNow(0);
}

function exitWithError(logger: Logger, message: string): never {
  logger.fatal({}, message);
  process.stderr.write(`shortlink: ${message}\n`);
  exitNow(1);
}
