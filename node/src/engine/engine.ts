// SPDX-License-Identifier: Apache-2.0
// The engine runs all Raft groups of a node. Read `host/router.ts` next for a request, and `host/turn.ts` for the loop.
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';
import { levelOf } from '../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../core/cluster/cluster-map.ts';
import type { LeaseMessage } from '../core/lease/lease-message.ts';
import type { AdminRequest, AdminResponse } from '../ports/admin.ts';
import type { NodeStorageStatus, PeerFrame, PeerHandler, SnapshotSink } from '../ports/peers.ts';
import type { ChunkCounts } from '../ports/ring-report.ts';
import { ShardProbe } from './balance/shard-probe.ts';
import { Relay } from './channel/relay.ts';
import { Admin } from './cluster/admin-requests.ts';
import { AutoResharder } from './cluster/auto-resharder.ts';
import { ClusterMember } from './cluster/cluster-member.ts';
import { DiskSpaceGuard } from './cluster/disk-space-guard.ts';
import { GroupControl } from './cluster/group-control.ts';
import { MapFeed } from './cluster/map-feed.ts';
import { OwnDescription } from './cluster/own-description.ts';
import { PeerAddresses } from './cluster/peer-addresses.ts';
import { RingWatch } from './cluster/ring-watch.ts';
import { Volume } from './cluster/volume.ts';
import type { EngineApi, BarrierOutcome, ClientRequest, NodeRequest, EngineHealth } from './contract/engine-api.ts';
import type { EngineConfig } from './contract/engine-config.ts';
import type { EngineDeps } from './engine-deps.ts';
import { healthCheck } from './health.ts';
import { ClockGuard } from './host/clock-guard.ts';
import { Departure } from './host/departure.ts';
import { Forwarder } from './host/forwarder.ts';
import { GatewayLeases } from './host/gateway-leases.ts';
import { Host } from './host/host.ts';
import { isHousekeepingUrgent, proposeHousekeeping } from './host/housekeeping.ts';
import { drainLeaderships, handOverLeaderships } from './host/leaderships.ts';
import { LostLeaders } from './host/lost-leaders.ts';
import { markDiverged } from './host/mark-diverged.ts';
import { Outbox } from './host/outbox.ts';
import { QuorumLossDetector } from './host/quorum-loss-detector.ts';
import { ReadBarrier } from './host/read-barrier.ts';
import { ReplicaLifecycle } from './host/replica-lifecycle.ts';
import { Replicas } from './host/replicas.ts';
import { Router } from './host/router.ts';
import { SnapshotTransfers } from './host/snapshot-transfers.ts';
import type { HistoryFindings } from './machines/history-rejection.ts';
import { machineOpener } from './machines/open-machine.ts';
import { PeerInput } from './peer-input.ts';
import type { Respond } from './wire/respond.ts';

/**
 * The stateful core of a node: its volume, Raft groups and cluster membership. It runs on one thread, and performs all
 * I/O through ports, so that the simulator can run it deterministically.
 *
 * This class wires the components together and dispatches three kinds of input. `Router` handles requests from serving
 * threads, `PeerInput` handles traffic from other nodes, and `tick` drives timeouts and the periodic work of
 * `ClusterMember`. Each input queues work on a replica, and `Host` processes that work in turns.
 */
export class Engine implements EngineApi, PeerHandler {
  readonly deps: EngineDeps;
  readonly volume: Volume;
  readonly self: OwnDescription;
  readonly replicas: Replicas;
  readonly host: Host;
  readonly router: Router;
  readonly ring: RingWatch;
  readonly member: ClusterMember;
  readonly relay: Relay;
  /**
   * Returns the time used for expiry checks, or 0 while the clock is untrusted, in which case only shard time applies.
   */
  readonly readNowMs: () => number;
  /** Returns the status for health probes. */
  readonly health: () => EngineHealth;
  readonly #config: EngineConfig;
  readonly #clockGuard: ClockGuard;
  readonly #forwarder: Forwarder;
  readonly #gatewayLeases: GatewayLeases;
  /** The components that handle a lost leader, a lost quorum or a salvage on each tick. */
  readonly #failureHandlers: readonly { tick(ticks: number): void }[];
  readonly #barrier: ReadBarrier;
  readonly #maps: MapFeed;
  readonly #input: PeerInput;
  readonly #admin: Admin;
  readonly #resharder: AutoResharder;
  #ticks = 0;
  #onTick: (() => void)[] = [];
  #isStopped = false;

  /**
   * Opens the replicas on the volume.
   * @throws ForeignVolumeError, DecodeError or InvariantError, in which case the node must not start.
   */
  constructor(config: EngineConfig, deps: EngineDeps) {
    const { kv, peers, clock, random, observer } = deps;
    const volume = new Volume(kv, config.name, random);
    const { nodeId } = volume;
    const map = (): ClusterMap | undefined => volume.map;
    const maps = new MapFeed(volume);
    const clockGuard = new ClockGuard(clock, config.clockMaxJumpMs);
    const readNowMs = (): number => clockGuard.trustedNowMs(map()?.nodes.length ?? 1) ?? 0;
    const self = new OwnDescription(config, volume);
    const peerAddresses = new PeerAddresses({ config, self, volume, maps, peers, observer });
    const replicas = new Replicas(peerAddresses);
    const outbox = new Outbox(peers, clock, (messages) => observer.count('messageSent', messages));
    const forwarder = new Forwarder(outbox, clock, random);
    // Assemble the shared dependencies in `base`. Each component's options type lists the ones that it uses.
    const sendLease = (shard: ShardId, message: LeaseMessage): void => {
      const node = replicas.locations.nodeOf(shard, message.to);
      if (node !== undefined) outbox.lease(node, { shard, message });
    };
    const ring = new RingWatch({ nodeId, replicas, outbox, peers, clock, readNowMs, settings: config.ring });
    const diskSpace = new DiskSpaceGuard({ ...deps, nodeId, map, config, ring });
    const areCrossRegion = replicas.locations.areCrossRegion.bind(replicas.locations);
    const shared = { hasLeases: config.hasLeases, balancing: config.balancing, sendLease, areCrossRegion, diskSpace };
    const base = { ...deps, ...shared, nodeId, volume, map, maps, clockGuard, readNowMs, replicas, outbox, forwarder };

    const openMachine = machineOpener({
      ...base,
      settings: config,
      onMap: (newer) => maps.learn(newer),
      history: (): HistoryFindings => member.problems,
      onDiverged: (shard) => markDiverged(replicas.byShard.get(shard), kv),
    });
    const transfers = new SnapshotTransfers({ ...base, openMachine });
    const keptLog = { entries: config.compactEntries, bytes: config.compactBytes };
    const host = new Host({ ...base, transfers, keptLog });
    const departure = new Departure({ ...base, host });
    const lifecycle = new ReplicaLifecycle({ ...base, transfers, openMachine, settings: config.raft });
    const quorumLoss = new QuorumLossDetector({ ...base, electionTicks: config.raft.electionTicks });
    const control = new GroupControl(replicas, ring, clock, new ShardProbe(base));
    this.#gatewayLeases = new GatewayLeases(base);
    const router = new Router({ ...base, ring, quorumLoss, control, gatewayLeases: this.#gatewayLeases });
    const parts = { ...base, config, self, router, quorumLoss };
    const member = new ClusterMember({ ...parts, peerAddresses, ring, lifecycle, disk: host.disk });
    this.health = healthCheck({ ...parts, formation: member.formation });

    this.#config = config;
    this.deps = deps;
    this.volume = volume;
    this.self = self;
    this.replicas = replicas;
    this.host = host;
    this.router = router;
    this.ring = ring;
    this.member = member;
    this.relay = new Relay(base);
    this.readNowMs = readNowMs;
    this.#clockGuard = clockGuard;
    this.#forwarder = forwarder;
    this.#failureHandlers = [new LostLeaders(base), quorumLoss, departure];
    this.#maps = maps;
    this.#admin = new Admin({ ...base, maps, config, self, router, ring, member, health: this.health, departure });
    this.#resharder = new AutoResharder({ ...base, config, ring, driver: member.driver, admin: this.#admin });
    this.#barrier = new ReadBarrier({ ...base, quorumLoss });
    this.#input = new PeerInput({ ...base, router, transfers, ring, member, departure, relay: this.relay });

    lifecycle.recover();
    departure.recover();
    if (volume.map === undefined && volume.clusterId !== undefined && volume.promise !== undefined)
      lifecycle.bootstrapMeta(volume.promise);
    maps.onMap((newer) => lifecycle.useMap(newer));
  }

  get nodeId(): NodeId {
    return this.volume.nodeId;
  }

  /** The number of forwarded requests in flight, except for the polls of gateway leases. */
  get forwardsWaiting(): number {
    return this.#forwarder.waitingCount - this.#gatewayLeases.pollCount;
  }

  /** The largest offset from another node's wall clock, or undefined if there is no recent reading. */
  get clockOffsetMs(): number | undefined {
    return this.#clockGuard.worstOffsetMs;
  }

  /**
   * Advances the engine's logical time. Call it every `raft.tickMs`, or less often with several ticks at once (see
   * `IdleMode`).
   */
  tick(ticks = 1): void {
    if (this.#isStopped) return;
    this.#ticks += ticks;
    for (const handler of this.#failureHandlers) handler.tick(ticks);
    this.host.tick(ticks);
    this.#forwarder.tick();
    this.#gatewayLeases.tick();
    this.relay.tick();
    for (const run of this.#onTick.splice(0)) run();
    // Without a trusted clock, this node cannot timestamp writes, so another node should lead.
    if (this.#clockGuard.trustedNowMs(this.volume.map?.nodes.length ?? 1) === undefined)
      handOverLeaderships(this.replicas);
    this.ring.tick();
    this.member.heartbeats.tick();
    const { slowTicks, collectTicks } = this.#config;
    const collects = this.#ticks % collectTicks < ticks;
    const isSlowDue = this.#ticks % slowTicks < ticks;
    if (isSlowDue) this.#inBackground(Promise.all([this.member.attempt(), this.#resharder.attempt()]));
    const isDue = collects || isSlowDue;
    if (isDue || isHousekeepingUrgent(this.replicas))
      proposeHousekeeping(this.replicas, this.router, { nowMs: this.readNowMs(), collects, isDue });
  }

  submit(request: ClientRequest, respond: Respond): void {
    if (request.node === undefined) this.router.route({ ...request, hops: 0 }, respond);
    else this.router.routeTo(request.node, request, respond);
  }

  barrier(shard: ShardId, timeoutMs: number, respond: (outcome: BarrierOutcome) => void): void {
    this.#barrier.request(shard, timeoutMs, respond);
  }

  released(shard: ShardId, timeoutMs: number, respond: (isReleased: boolean) => void): void {
    this.#barrier.released(shard, timeoutMs, respond);
  }

  sendToNode(node: NodeId, request: NodeRequest, respond: Respond): void {
    const hops = limits.forwardMaxHops;
    this.router.sendToNode(node, { ...request, shard: metaShardId, hops }, respond);
  }

  setStorageStatus(storageStatus: NodeStorageStatus, counts: ChunkCounts): void {
    this.member.heartbeats.setStorageStatus(storageStatus);
    this.ring.setChunkCounts(counts);
  }

  admin(request: AdminRequest, respond: (response: AdminResponse) => void): void {
    this.#inBackground(this.#admin.reply(request).then(respond));
  }

  /** Withholds a map below the minimum feature level, so that the other threads neither serve requests nor run jobs. */
  onMap(listener: (map: ClusterMap) => void): void {
    this.#maps.onMap((map) => {
      if (levelOf(map) >= minimumLevel) listener(map);
    });
  }

  onFrame(from: NodeId, frame: PeerFrame): void {
    this.#input.onFrame(from, frame);
  }

  onDisconnect(node: NodeId): void {
    this.#input.onDisconnect(node);
  }

  onSnapshot(from: NodeId, header: Uint8Array): SnapshotSink {
    return this.#input.onSnapshot(from, header);
  }

  async onCall(requestBytes: Uint8Array): Promise<Uint8Array> {
    return this.#input.onCall(requestBytes);
  }

  /**
   * Transfers leadership of every group in which another replica can take over. Resolves when the transfers are
   * complete, or after `ticks` ticks at the latest.
   */
  async drain(ticks: number): Promise<void> {
    const nextTick = async (): Promise<void> => new Promise((resolve) => void this.#onTick.push(resolve));
    this.#gatewayLeases.leave();
    await drainLeaderships(this.replicas, ticks, nextTick);
    for (const replica of this.replicas.byShard.values()) replica.leases.leave();
    this.replicas.wake();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#maps.close();
    await this.host.stop();
    for (const replica of this.replicas.byShard.values()) replica.close('the node is shutting down');
  }

  /** Terminates the process if the work fails. */
  #inBackground(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.deps.onFatal(error));
  }
}
