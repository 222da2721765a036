// SPDX-License-Identifier: Apache-2.0
// Runs the thread that serves watches, streams and rooms.
import { assert } from '@shortlink/common/assert.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import { TokenRevoker } from '../../servers/auth/token-revoker.ts';
import { LiveServer } from '../../servers/live/live-server.ts';
import { roomRoutes } from '../../servers/live/rooms/room-routes.ts';
import { meterStreamRoute } from '../../servers/live/streams/metered-route.ts';
import { newStreamRoute } from '../../servers/live/streams/stream-route.ts';
import { signOutRoute, tokenRoute } from '../../servers/live/token-route.ts';
import { watchRoute } from '../../servers/live/watch/watch-route.ts';
import { countLostAppends } from '../../servers/shared/lost-appends.ts';
import { SharedReadiness } from '../../servers/shared/ready-route.ts';
import { RemovalWatch } from '../../servers/shared/removal-watch.ts';
import { RequestLog } from '../../servers/shared/request-log.ts';
import { roomsObserver } from '../../servers/shared/rooms-observer.ts';
import { stuckAfterMs } from '../../services/data/watch/watch.ts';
import { openClientAccess } from '../gateway/client-access.ts';
import { RemoteRooms } from '../gateway/rooms-bridge.ts';
import { newServices } from '../gateway/services.ts';
import { newRequestMemory } from '../memory/request-limiter.ts';
import { countConnection, limitConnections, reportDrops } from '../shared/connection-budget.ts';
import { measureLimits } from '../shared/measure-limits.ts';
import type { DrainReport, LiveThreadCommand, LivePort, LiveThreadData } from '../shared/messages.ts';
import { portChannel } from '../shared/port-channel.ts';
import { ThreadRoot } from '../shared/thread-root.ts';

const root = new ThreadRoot<LiveThreadData, LiveThreadCommand, DrainReport>('live');
const { config, shares, engine, coldTier, pool } = root.data;
const { parts, metrics, logger } = root;
const reportIntervalMs = 1000;
const watchesMax = 20_000;
/** The heap used by one idle watch, including garbage. Watches may use half of the heap in total. */
const watchBytes = 32 * 1024;
/** Caps live connections at 95% of the shared pool, which reserves the rest for redirects. */
const maxConnections = Math.ceil(pool.max * 0.95);
/** Leaves spare connections, so that a client over the watch limit still gets a response that says when to retry. */
const watchShareOfConnections = 0.95;
const { watchesBytes, outputBytes } = memorySizes(config);
const onDropped = reportDrops('live', root);
const memory = newRequestMemory(config, metrics, onDropped);
const maxWatches = Math.min(
  watchesMax,
  Math.floor(Math.min(measureLimits().heapBytes / 2, watchesBytes) / watchBytes),
  Math.ceil(maxConnections * watchShareOfConnections),
);

const requestLog = new RequestLog({ logger, metrics, clock: systemClock, slowMs: config.log.slowRequestMs });
const requestServices = { memory, requestLog, onDropped, clock: systemClock, timeoutMs: config.request.timeoutMs };

root.run(async () => {
  const access = openClientAccess(config, logger);
  parts.defer(() => access.stop());
  const services = newServices(config, shares, { engine, coldTier, maintenance: undefined }, metrics);
  access.attach(services);
  services.events.onRecord((event) => logger.info({ event }, 'audit event'));
  const onError = (error: unknown): void =>
    logger.error({ err: error }, 'watch or stream request failed with an internal error');
  const random = new SystemRandom();
  const tools = { clock: systemClock, timers: systemTimers, random };
  const revoker = new TokenRevoker(services.admin, systemClock, access.signed.keys);
  const tokens = { ...access, origins: config.live.origins, revoker };
  const onLostAppend = countLostAppends(metrics, onError);
  const streamOptions = { tails: services.streamTails, onLostAppend, timeoutMs: config.request.timeoutMs };
  const routes = [
    watchRoute({ ...services, ...requestServices, random, metrics, maxWatches, stuckAfterMs, onError }),
    ...roomRoutes({
      ...tools,
      rooms: new RemoteRooms(portChannel(root.data.rooms)),
      observer: roomsObserver(metrics),
      maxSubscribers: maxWatches,
      outputMaxBytes: outputBytes,
      stuckAfterMs,
      timeoutMs: config.request.timeoutMs,
    }),
    tokenRoute(tokens),
    signOutRoute({ ...tokens, events: services.events }, config.request.timeoutMs),
    meterStreamRoute(newStreamRoute({ ...tools, ...services, ...streamOptions }), metrics),
  ];
  root.reportMetrics(reportIntervalMs);
  parts.defer(limitConnections({ max: maxConnections, pool, memory, onDropped }));
  const drainRoutes = (): void => routes.forEach((route) => route.drain());
  const removal = new RemovalWatch(root.data.nodeId, services.onMap);
  removal.onRemoved(drainRoutes);
  const servers: LiveServer[] = [];
  const serve = async ({ isTls, server: listening, accepted }: LivePort): Promise<void> => {
    const certificate = isTls ? access.tlsCertificate : access.certificate;
    assert(!isTls || certificate !== undefined, 'option validation guarantees that a TLS port has a certificate');
    const server = new LiveServer({
      routes,
      readiness: new SharedReadiness(root.data.readiness),
      authenticator: access.authenticator,
      origins: config.live.origins,
      allowedHosts: config.auth.allowedHosts,
      strictHostCheck: config.auth.strictHostCheck,
      maxConnections,
      idleTimeoutMs: config.connections.idleTimeoutMs,
      tls: certificate?.tls,
      removal,
      ...requestServices,
      onError,
    });
    certificate?.onChange((next) => server.useCertificate(next));
    servers.push(server);
    parts.defer(async () => server.close());
    await server.adopt(listening, accepted);
    for (const socket of accepted) countConnection(socket);
  };
  const drain = async (): Promise<void> => {
    drainRoutes();
    await Promise.all(servers.map(async (server) => server.drain(config.shutdown.lameDuckMs)));
    root.report({ type: 'drained' });
  };
  return (command) =>
    void (command.type === 'drain' ? drain() : Promise.all(command.ports.map(serve))).catch(root.fatal);
});
