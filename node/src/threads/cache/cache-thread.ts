// SPDX-License-Identifier: Apache-2.0
// Runs the thread that holds this node's caches and serves Redis clients.
import { assert } from '@shortlink/common/assert.ts';
import { BufferBudget } from '@shortlink/common/throttling/buffer-budget.ts';
import { cacheCodec } from '../../adapters/peers/cache-codec.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { heapCacheBytes } from '../../config/component-limits.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import { respAddresses } from '../../config/resp-options.ts';
import { serveCalls } from '../../engine/client/calls.ts';
import { callWithin } from '../../ports/deadline.ts';
import { connectionCommands } from '../../servers/resp/connection-commands.ts';
import { pubsubCommands } from '../../servers/resp/pubsub-commands.ts';
import type { RespCaches } from '../../servers/resp/resp-command.ts';
import { RespServer } from '../../servers/resp/resp-server.ts';
import { RemovalWatch } from '../../servers/shared/removal-watch.ts';
import { CacheDirectory } from '../../services/data/caches/cache-directory.ts';
import { CacheNode } from '../../services/data/caches/cache-node.ts';
import { channelCachePeers, serveCachePeers } from '../../services/data/caches/channel-peers.ts';
import { openClientAccess } from '../gateway/client-access.ts';
import { RemoteRooms } from '../gateway/rooms-bridge.ts';
import { newServices } from '../gateway/services.ts';
import { newRequestMemory } from '../memory/request-limiter.ts';
import { limitConnections, reportDrops } from '../shared/connection-budget.ts';
import { measureLimits } from '../shared/measure-limits.ts';
import { openNodeChannel } from '../shared/open-node-channel.ts';
import { atOnce, portChannel } from '../shared/port-channel.ts';
import { ThreadRoot } from '../shared/thread-root.ts';
import { cacheGauges } from './cache-gauges.ts';
import type { CacheThreadCommand, CacheReport, CacheThreadData } from './cache-messages.ts';

const root = new ThreadRoot<CacheThreadData, CacheThreadCommand, CacheReport>('cache');
const { config, shares, engine, coldTier, nodeId, pool } = root.data;
const { parts, metrics, logger } = root;
const tickMs = 1000;
/** Matches the Redis default. */
const maxConnections = 10_000;
const services = newServices(config, shares, { engine, coldTier, maintenance: undefined }, metrics);

function startCaches(): CacheNode {
  const channel = openNodeChannel(root.data.channel, nodeId);
  const directory = new CacheDirectory(services.shards, systemClock);
  const node = new CacheNode({
    nodeId,
    directory,
    peers: channelCachePeers(channel, cacheCodec),
    clock: systemClock,
    timers: systemTimers,
    random: new SystemRandom(),
    capacityBytes: Math.min(heapCacheBytes(measureLimits().heapBytes), memorySizes(config).cachesBytes),
    onHandover: (cache, outcome) => {
      metrics.add('shortlink_node_cache_handovers_total', 1, { outcome });
      logger[outcome === 'complete' ? 'info' : 'warn']({ cache, outcome }, 'cache handover finished');
    },
  });
  // Connect to peers only once the cluster has a cache. Before that, other nodes may not be running a cache thread.
  let isListening = false;
  directory.onMap(({ caches }) => {
    if (isListening || caches === undefined) return;
    isListening = true;
    serveCachePeers(channel, cacheCodec, async (request) => node.handle(request));
  });
  services.onMap((map) => directory.learn(map));
  return node;
}

async function startResp(node: CacheNode): Promise<readonly RespServer[]> {
  const access = openClientAccess(config, logger);
  parts.defer(() => access.stop());
  access.attach(services);
  const caches: RespCaches = {
    list: () => node.directory.map?.caches ?? [],
    refresh: async () => node.directory.refresh(),
    tryExecute: (batch) => node.host.tryExecute(batch),
    execute: async (batch) => node.execute(batch, callWithin(systemClock, config.request.timeoutMs)),
  };
  const commands = { ...connectionCommands(caches), ...pubsubCommands(new RemoteRooms(portChannel(root.data.rooms))) };
  const max = Math.min(maxConnections, Math.ceil((pool?.max ?? Infinity) / 2));
  const onDropped = reportDrops('cache', root);
  const memory = newRequestMemory(config, metrics, onDropped);
  parts.defer(limitConnections({ max, pool, memory, onDropped }));
  const servers: RespServer[] = [];
  const outputBudget = new BufferBudget(memorySizes(config).outputBytes, { onEvicted: () => onDropped('buffers') });
  for (const { isTls, address } of respAddresses(config.resp)) {
    const certificate = isTls ? access.tlsCertificate : access.certificate;
    assert(!isTls || certificate !== undefined, 'option validation guarantees that a TLS port has a certificate');
    const server = new RespServer({
      caches,
      commands,
      outputBudget,
      onDropped,
      inputBudget: memory?.input,
      authenticator: access.authenticator,
      authenticationTimeoutMs: config.connections.idleTimeoutMs,
      tls: certificate?.tls,
      onError: (error) => logger.error({ err: error }, 'RESP command failed with an internal error'),
    });
    certificate?.onChange((next) => server.useCertificate(next));
    await server.listen(address);
    parts.defer(async () => server.close());
    servers.push(server);
  }
  new RemovalWatch(root.data.nodeId, services.onMap).onRemoved(() => servers.forEach((one) => one.closeConnections()));
  return servers;
}

root.run(async () => {
  const node = startCaches();
  const servers = respAddresses(config.resp).length === 0 ? [] : await startResp(node);
  const publishCaches = cacheGauges(node.host, metrics);
  root.reportMetrics(tickMs, () => {
    node.tick();
    publishCaches();
    for (const server of servers) server.publish(metrics);
    metrics.set(
      'shortlink_node_resp_connections',
      servers.reduce((sum, server) => sum + server.connectionCount, 0),
    );
  });
  const handleMessage = async (command: CacheThreadCommand): Promise<CacheReport> => {
    if (command.type === 'drain') {
      await Promise.all(servers.map(async (server) => server.drain()));
      return { type: 'drained' };
    }
    await node.handovers.leave(command.timeoutMs);
    return { type: 'handedOver' };
  };
  serveCalls<Pick<CacheNode, 'execute'>>(node, portChannel(root.data.calls), atOnce, {
    clock: systemClock,
    onError: root.fatal,
  });
  return (command) => void handleMessage(command).then((report) => root.report(report), root.fatal);
});
