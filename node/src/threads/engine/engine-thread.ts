// SPDX-License-Identifier: Apache-2.0
// Runs the engine thread, which owns RocksDB, the Raft groups and the peer connections.
import { X509Certificate } from 'node:crypto';
import { assert } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { DiskChunkReader } from '../../adapters/chunk-files/disk-chunk-files.ts';
import { createGrpcPeers } from '../../adapters/peers/grpc-peers.ts';
import type { GrpcPeers } from '../../adapters/peers/grpc-peers.ts';
import { PeerCertificates } from '../../adapters/peers/peer-certificates.ts';
import type { PeersObserver } from '../../adapters/peers/peers-observer.ts';
import { flowControlWindowBytes } from '../../adapters/peers/server-window.ts';
import { dataDirPaths, writeNodeIdFile } from '../../adapters/system/data-dir.ts';
import { diskSpace, freeBytes } from '../../adapters/system/disk-space.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { openTokenKey } from '../../adapters/system/token-key.ts';
import { peerConnections } from '../../config/component-limits.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import { initialNodes } from '../../config/normalize.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import { regionOfNode } from '../../core/cluster/regions.ts';
import { serveEngine } from '../../engine/client/engine-server.ts';
import { RemoteColdTier } from '../../engine/client/remote-cold-tier.ts';
import { delayedPeers } from '../../engine/cluster/delayed-peers.ts';
import { zoneOf } from '../../engine/cluster/own-description.ts';
import { ForeignVolumeError, Volume } from '../../engine/cluster/volume.ts';
import type { EngineHealth } from '../../engine/contract/engine-api.ts';
import { LeaseBoard } from '../../engine/contract/lease-board.ts';
import { LinkVersions } from '../../engine/contract/link-versions.ts';
import { ShardSignal } from '../../engine/contract/shard-signal.ts';
import { Engine } from '../../engine/engine.ts';
import { IdleMode } from '../../engine/host/idle-mode.ts';
import { noColdTier } from '../../ports/cold-tier.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import { StoreCorruptError, StoreFailedError } from '../../ports/kv-engine.ts';
import type { PeerHandler, Peers } from '../../ports/peers.ts';
import type { SearchEndpoint } from '../../ports/search-index.ts';
import { publicKeyText } from '../../servers/auth/signed-token.ts';
import { certificateProbe } from '../health/certificate-probe.ts';
import { problemPublisher, problemsToPublish } from '../health/problem-publisher.ts';
import type { Probe } from '../health/problem-reporter.ts';
import { http2Connections, newRequestMemory } from '../memory/request-limiter.ts';
import { connectSearch } from '../search/connect-search.ts';
import { limitPeerConnections, limitPeerMemory, reportDrops } from '../shared/connection-budget.ts';
import { shortageOf } from '../shared/disk-shortage.ts';
import type { EngineThreadCommand, EngineReport, EngineThreadData } from '../shared/messages.ts';
import { atOnce, callTime, portChannel, soon } from '../shared/port-channel.ts';
import { ThreadRoot } from '../shared/thread-root.ts';
import { watchTls } from '../shared/tls-files.ts';
import { diskProbe, diskSpaceLog } from './disk-space-log.ts';
import { EngineGauges, meteredObserver } from './engine-metrics.ts';
import { engineConfig } from './engine-settings.ts';
import { formationGuard } from './formation-guard.ts';
import { MemberMonitor } from './member-monitor.ts';
import { closeKv, logTornTails, openKv } from './open-kv.ts';
import { PartitionDetector } from './partition-detector.ts';
import { Ticker } from './ticker.ts';
import { ZoneFile } from './zone-file.ts';

const root = new ThreadRoot<EngineThreadData, EngineThreadCommand, EngineReport>('engine', {
  needsNoStack: (error) =>
    error instanceof ForeignVolumeError || error instanceof StoreCorruptError || error instanceof StoreFailedError,
});
const { config, keeper, openFiles } = root.data;
const { parts, metrics, logger, fatal } = root;
const onDropped = reportDrops('engine', root);
const memory = newRequestMemory(config, metrics, onDropped);
const reportIntervalMs = 1000;
const healthIntervalMs = 500;
/**
 * A placeholder that is replaced once the cold thread has started. A node without an object store has no cold thread
 * and keeps the placeholder.
 */
let coldTier: ColdTier = noColdTier;
/** Set if this node keeps a search index. */
let search: SearchEndpoint | undefined;
/** Empty without mutual TLS. */
const certificateProbes: Probe[] = [];

/** Loads and watches the certificates for mutual TLS between nodes. Returns undefined if none are configured. */
function peerCertificates(): PeerCertificates | undefined {
  const { caFile, certFile, keyFile } = config.tls.peer;
  if (caFile === '') return undefined;
  const publishValidity = (certificate: Buffer): void => {
    const { validFromDate, validToDate } = new X509Certificate(certificate);
    metrics.set('shortlink_node_tls_certificate_start_timestamp_seconds', validFromDate.getTime() / 1000);
    metrics.set('shortlink_node_tls_certificate_expiry_timestamp_seconds', validToDate.getTime() / 1000);
  };
  const paths = { ca: caFile, cert: certFile, key: keyFile };
  const files = watchTls(paths, {
    onChange: (tls) => {
      logger.info({}, 'reloaded the peer certificate for new connections');
      certificates.replace(tls);
      publishValidity(tls.cert);
    },
    onError: (error) =>
      logger.error({ err: error }, 'cannot reload peer certificates; keeping the previous certificates'),
    onProblem: (flaw) => logger.error({ err: flaw }, 'peer connections may fail because of a certificate problem'),
  });
  const certificates = new PeerCertificates(files.value);
  publishValidity(files.value.cert);
  certificateProbes.push(
    certificateProbe('tls.peer.caFile', () => files.value.ca, systemClock),
    certificateProbe('tls.peer.certFile', () => files.value.cert, systemClock),
  );
  return certificates;
}

/**
 * Watches the file that contains this node's zone, or returns undefined if none is configured. Waits for the file
 * unless the zone is already known from the configuration or an earlier run.
 */
async function ownZone(volume: Volume): Promise<ZoneFile | undefined> {
  const { zoneFile, zoneWaitMs, zone } = config.node;
  if (zoneFile === '') return undefined;
  const file = new ZoneFile(zoneFile, logger);
  if (zone !== '' || zoneOf(volume) !== undefined) return file;
  await file.wait(zoneWaitMs, () => {
    const waitingFor = `this node’s zone to appear in ${zoneFile}, for at most ${zoneWaitMs / 1000} s`;
    root.report({ type: 'health', health: { ready: false, waitingFor } });
  });
  return file;
}

interface OpenParts {
  readonly engine?: Engine;
  readonly ticker?: Ticker;
}

/** Passes incoming peer traffic to the engine. Peers may connect before the engine is open. */
function peerHandler(open: OpenParts): PeerHandler {
  return {
    onFrame: (from, frame) => open.engine?.onFrame(from, frame),
    onDisconnect: (from) => {
      open.engine?.onDisconnect(from);
      open.ticker?.wake();
    },
    onSnapshot: (from, header) => {
      assert(open.engine !== undefined, 'the engine is not open yet');
      return open.engine.onSnapshot(from, header);
    },
    onCall: async (question) => {
      assert(open.engine !== undefined, 'the engine is not open yet');
      return open.engine.onCall(question);
    },
  };
}

function newTransport(nodeId: string, open: OpenParts, observer: PeersObserver, random: SystemRandom): GrpcPeers {
  const founders = initialNodes(config).filter(({ name }) => name !== config.node.name);
  return createGrpcPeers({
    self: {
      nodeId,
      clusterId: () => open.engine?.volume.clusterId,
      level: () => levelOf(open.engine?.volume.map),
    },
    listen: config.peer.address,
    tls: peerCertificates(),
    allowedNames: config.tls.peer.allowedNames,
    configuredAddresses: [...founders.map(({ address }) => address), ...config.cluster.join],
    snapshotBytesPerSecond: config.snapshot.bytesPerSecond,
    maxSnapshots: Math.floor(memorySizes(config).snapshotBytes / flowControlWindowBytes),
    memory,
    queueMaxBytes: 2 * config.raft.maxInflightBytes,
    handler: peerHandler(open),
    observer,
    onDropped,
    clock: systemClock,
    timers: systemTimers,
    random,
  });
}

/** Reports the engine's health to the main thread whenever it changes. */
function reportHealth(engine: Engine): void {
  const partitions = new PartitionDetector(engine, { name: config.node.name, downAfterMs: config.ring.downAfterMs });
  const diskProblems = diskProbe(() => diskSpace(config.data.dir), config);
  let reported = '';
  const poll = (): void => {
    const problems = certificateProbes.flatMap((probe) => probe());
    engine.member.problems.report('engine', [...problems, ...partitions.sample(), ...diskProblems()]);
    const health = withCause(engine.health(), problems[0]?.message);
    const text = JSON.stringify(health);
    if (text !== reported) root.report({ type: 'health', health });
    reported = text;
  };
  const timer = setInterval(poll, healthIntervalMs);
  parts.defer(() => clearInterval(timer));
}

/** Adds the probable cause to the report of a node that is not ready. */
function withCause(health: EngineHealth, cause: string | undefined): EngineHealth {
  if (cause === undefined || health.waitingFor === undefined) return health;
  return { ...health, waitingFor: `${health.waitingFor} (${cause})` };
}

/** Samples the engine and its volume periodically, for the metrics and the log. */
function reportState(engine: Engine): void {
  const gauges = new EngineGauges(engine, metrics, () => diskSpace(config.data.dir));
  const members = new MemberMonitor(engine, metrics, engine.deps.observer);
  const publishProblems = problemPublisher(metrics, logger);
  const logDiskSpace = diskSpaceLog(config, engine.deps.observer);
  root.reportMetrics(reportIntervalMs, () => {
    gauges.publish();
    members.sample();
    publishProblems(problemsToPublish(engine));
    logDiskSpace(diskSpace(config.data.dir));
  });
}

function withSimulatedDelay(peers: Peers, open: OpenParts): Peers {
  const oneWayMs = Math.round(config.peer.simulatedRoundTripMs / 2);
  const isRemote = (node: NodeId): boolean => {
    const { map, nodeId } = open.engine?.volume ?? {};
    return map !== undefined && regionOfNode(map, node) !== regionOfNode(map, nodeId);
  };
  return oneWayMs === 0 ? peers : delayedPeers(peers, { oneWayMs, isRemote, timers: systemTimers });
}

async function start(): Promise<(command: EngineThreadCommand) => void> {
  const kv = await openKv(config, keeper);
  logTornTails(kv, logger);
  parts.defer(async () => closeKv(kv, logger));
  const random = new SystemRandom();
  const volume = new Volume(kv, config.node.name, random);
  const { nodeId } = volume;
  writeNodeIdFile(dataDirPaths(config.data.dir), nodeId);
  const zone = await ownZone(volume);
  const open: { -readonly [Part in keyof OpenParts]: OpenParts[Part] } = {};
  const nameOf = (node: NodeId) => open.engine?.volume.map?.nodes.find(({ id }) => id === node)?.name;
  const observer = meteredObserver(metrics, logger, systemClock, nameOf);
  const transport = newTransport(nodeId, open, observer, random);
  parts.defer(async () => transport.peers.close());
  const linkVersions = new LinkVersions();
  const pulse = new ShardSignal();
  const leaseBoard = new LeaseBoard();
  const settings = engineConfig(config);
  const engine = new Engine(
    { ...settings, zone: zone?.zone ?? settings.zone, tokenKey: publicKeyText(openTokenKey(config.data.dir)) },
    {
      kv,
      linkVersions,
      pulse,
      leaseBoard,
      peers: withSimulatedDelay(transport.peers, open),
      // This thread serves chunk copies to other nodes, because the chunk thread can be busy for seconds.
      chunkCopies: new DiskChunkReader(dataDirPaths(config.data.dir).chunks),
      formationGuard: formationGuard(config, fatal),
      coldTier: { query: async (query, timeoutMs) => coldTier.query(query, timeoutMs) },
      search: async (request, timeoutMs) => search?.(request, timeoutMs),
      clock: systemClock,
      random,
      observer,
      soon,
      timers: systemTimers,
      diskFreeBytes: () => freeBytes(config.data.dir),
      diskShortage: () => shortageOf(diskSpace(config.data.dir), config),
      onFatal: fatal,
    },
  );
  parts.defer(async () => engine.stop());
  open.engine = engine;
  if (config.objectStore.url !== '')
    engine.member.problems.report('chunk', [{ reason: 'ObjectStoreUnchecked', message: 'the node is starting' }]);
  zone?.onZone((name) => engine.self.useZone(name));
  parts.defer(() => zone?.stop());
  const maxConnections = Math.min(peerConnections(openFiles), http2Connections(config));
  parts.defer(limitPeerConnections(maxConnections, observer, systemClock, onDropped));
  if (memory !== undefined) parts.defer(limitPeerMemory(memory, onDropped));
  await transport.start();
  open.ticker = new Ticker(engine, new IdleMode(engine, config.raft), config.raft.tickMs);
  parts.defer(() => open.ticker?.stop());
  reportState(engine);
  reportHealth(engine);
  const shares = { handle: kv.handle, linkVersions: linkVersions.words, leases: leaseBoard.words, pulse: pulse.words };
  root.report({ type: 'opened', start: { nodeId: engine.nodeId, shares } });

  return (command) => handleCommand(engine, command);
}

function handleCommand(engine: Engine, command: EngineThreadCommand): void {
  switch (command.type) {
    case 'serve':
      return serveEngine(engine, portChannel(command.port), atOnce);
    case 'coldTier':
      coldTier = new RemoteColdTier(portChannel(command.port), atOnce, callTime);
      return undefined;
    case 'search':
      search = connectSearch(command.port);
      return undefined;
    case 'channel':
      return engine.relay.attach(command.service, portChannel(command.port));
    case 'drain':
      return void engine
        .drain(Math.ceil(command.timeoutMs / config.raft.tickMs))
        .then(() => root.report({ type: 'drained' }));
  }
}

root.run(start);
