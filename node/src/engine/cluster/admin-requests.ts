// SPDX-License-Identifier: Apache-2.0
// Handles admin requests, such as reporting status, removing a node, transferring leadership and raising the feature
// level. Most requests are validated here and then proposed to the meta group.
import { metaShardId } from '@shortlink/common/ids.ts';
import { minimumLevel, nodesBelow, releaseFor } from '@shortlink/common/levels.ts';
import { validateRegionChange } from '../../core/cluster/apply-regions.ts';
import { levelOf, liveShards } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { isHistoryToken } from '../../core/cluster/history-token.ts';
import type { AdvanceHistory } from '../../core/cluster/history-token.ts';
import { decodeMap, readShape } from '../../core/cluster/map-codec.ts';
import type { MetaCommand, MetaResult } from '../../core/cluster/meta-commands.ts';
import { replicasOf } from '../../core/cluster/meta-state.ts';
import { regionOfNode } from '../../core/cluster/regions.ts';
import type { AdminRequest, AdminResponse, NodeStatus, ReplicaStatus } from '../../ports/admin.ts';
import type { Peers } from '../../ports/peers.ts';
import type { LevelReport, RingReport } from '../../ports/ring-report.ts';
import type { EngineHealth } from '../contract/engine-api.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { ClockGuard } from '../host/clock-guard.ts';
import type { Departure } from '../host/departure.ts';
import type { Replica } from '../host/replica.ts';
import type { Replicas } from '../host/replicas.ts';
import type { Router } from '../host/router.ts';
import { historyTokenRead } from '../machines/meta-machine.ts';
import { ReshardingRequests } from '../resharding/resharding-requests.ts';
import { ShardCalls } from '../resharding/shard-calls.ts';
import { noLeader, toAdminResponse } from '../wire/admin-response.ts';
import type { NoResult } from '../wire/admin-response.ts';
import { readModes } from '../wire/shard-payload.ts';
import { handleClockRequest } from './clock-requests.ts';
import type { ClusterMember } from './cluster-member.ts';
import type { DiskSpaceGuard } from './disk-space-guard.ts';
import { encodeGroupCommand } from './group-control.ts';
import type { MapFeed } from './map-feed.ts';
import type { OwnDescription } from './own-description.ts';
import { lostShardObjection, prepareRegions } from './region-requests.ts';
import type { RegionRequest } from './region-requests.ts';
import { isRingReport } from './response-shapes.ts';
import type { RingWatch } from './ring-watch.ts';
import { ShardInspector } from './shard-inspector.ts';
import type { Volume } from './volume.ts';

/** The node components that admin requests need. */
export interface AdminDeps {
  readonly config: Pick<EngineConfig, 'name' | 'region' | 'maxHotBytes' | 'hasBackupStore'>;
  readonly clockGuard: ClockGuard;
  readonly volume: Volume;
  readonly maps: Pick<MapFeed, 'learn'>;
  readonly replicas: Replicas;
  readonly router: Router;
  readonly ring: RingWatch;
  readonly member: Pick<ClusterMember, 'driver' | 'formation' | 'problems'>;
  readonly self: Pick<OwnDescription, 'regionProblem'>;
  readonly peers: Pick<Peers, 'isConnected'>;
  readonly departure: Departure;
  readonly health: () => EngineHealth;
  readonly readNowMs: () => number;
  readonly diskSpace: Pick<DiskSpaceGuard, 'of'>;
}

const byAdministrator = { reason: 'requested by an administrator' } as const;

const notRaised: AdminResponse = {
  type: 'unavailable',
  message: 'cannot raise the feature level during a membership or leader change; try again',
};
/** Kept short, so that a hung leader does not delay a status request for long. */
const ringTimeoutMs = 1_000;

export class Admin {
  readonly inspector: ShardInspector;
  readonly #deps: AdminDeps;
  readonly #reshardings: ReshardingRequests;

  constructor(deps: AdminDeps) {
    this.#deps = deps;
    this.inspector = new ShardInspector(deps.router);
    this.#reshardings = new ReshardingRequests({
      readNowMs: deps.readNowMs,
      diskSpace: deps.diskSpace,
      maxHotBytes: deps.config.maxHotBytes,
      calls: new ShardCalls(deps.router),
      map: () => deps.volume.map,
      ringReport: async () => this.#fetchRingReport(),
      propose: async (command) => this.#send(command),
    });
  }

  async reply(request: AdminRequest): Promise<AdminResponse> {
    const { actor } = request;
    switch (request.type) {
      case 'status':
        return { type: 'status', status: this.#nodeStatus() };
      case 'reportProblems':
        this.#deps.member.problems.report(request.thread, request.problems, request.hasCheckedHistory);
        return { type: 'accepted' };
      case 'ring':
        return this.#ring();
      case 'salvage':
        if (request.survivors !== undefined) await this.#deps.departure.leave(request.survivors);
        return { type: 'salvage', state: this.#deps.departure.state() };
      case 'readMap':
        return request.shouldAdopt === true ? this.#adoptMap() : this.#readMap();
      case 'changeCaches':
      case 'changeBans':
      case 'changeDomains': {
        const message = this.#deps.member.problems.supersession;
        return message === undefined ? this.#propose({ ...request.command, actor }) : { type: 'unavailable', message };
      }
      case 'setRegions':
      case 'setShardHome':
        return this.#changeRegions(request);
      case 'takeOperatorEpoch':
        return this.#takeOperatorEpoch(actor);
      case 'raiseLevel':
        return this.#raiseLevel(request.to, actor);
      case 'previewClock':
      case 'confirmClock':
      case 'correctClock':
        return handleClockRequest(request, this.#deps, {
          readMap: async () => this.#readMap(),
          propose: async (command) => this.#propose({ ...command, actor }),
        });
      case 'order':
        return this.#executeOperatorCommand(request);
      case 'removeNode':
      case 'cancelRemoveNode':
        return this.#propose({
          ...byAdministrator,
          actor,
          type: 'setNodeState',
          nodeId: request.nodeId,
          state: request.type === 'removeNode' ? 'draining' : 'active',
        });
      case 'shardLoads':
        return { type: 'shardLoads', reports: await this.inspector.loads(this.#deps.volume.map?.shards ?? []) };
      case 'chooseCut':
        return this.inspector.chooseCut(this.#deps.volume.map, request.shard, request.force);
      case 'beginSuccession':
        return this.#reshardings.begin(request);
      case 'cancelSuccession':
        return this.#reshardings.cancel(request);
      case 'successionProgress':
        return this.#reshardings.progress();
      case 'denyTokens':
      case 'cleanUpShard':
        return this.#propose(request);
      case 'readHistoryToken':
        return this.#readHistoryToken();
      case 'advanceHistory':
        return this.#advanceHistory(request);
      case 'transferLeadership':
        return this.#transfer(request.shard, request.toNodeId);
    }
  }

  async #changeRegions(request: RegionRequest): Promise<AdminResponse> {
    const [current, ring] = await Promise.all([this.#readMap(), this.#fetchRingReport()]);
    if (current.type !== 'map') return current;
    if (ring === undefined) return noLeader;
    const invalid = validateRegionChange(current.map, request.type === 'setRegions' ? request : {});
    const message = invalid ?? lostShardObjection(current.map, request, ring);
    if (message !== undefined) return { type: 'refused', message };
    const early =
      request.type === 'setRegions' ? await prepareRegions(current.map, request, this.#reshardings) : undefined;
    return early ?? this.#propose({ ...request, ...byAdministrator });
  }

  /**
   * Takes the operator epoch for this node's region. Each operator manages one region, and calls only the nodes in it.
   */
  async #takeOperatorEpoch(actor: string | undefined): Promise<AdminResponse> {
    const { map, nodeId } = this.#deps.volume;
    const region = map?.nodes.find(({ id }) => id === nodeId)?.region;
    const result = await this.#send({ type: 'takeOperatorEpoch', actor, ...(region !== undefined && { region }) });
    return typeof result === 'object' && result.ok && result.operatorEpoch !== undefined
      ? { type: 'operatorEpoch', operatorEpoch: result.operatorEpoch }
      : toAdminResponse(result);
  }

  #forOwnRegion(report: RingReport): RingReport {
    const { map, nodeId } = this.#deps.volume;
    const own = map && report.regions?.find(({ name }) => name === regionOfNode(map, nodeId));
    return own === undefined ? report : { ...report, operatorEpoch: own.operatorEpoch, brake: own.brake };
  }

  async #propose(command: MetaCommand): Promise<AdminResponse> {
    return toAdminResponse(await this.#send(command));
  }

  async #send(command: MetaCommand): Promise<MetaResult | NoResult> {
    const { volume, member } = this.#deps;
    if (levelOf(volume.map) < minimumLevel) return 'unavailable';
    const result = await member.driver.submit(command);
    if (typeof result === 'string' || !result.ok) return result;
    // Fetch the new map before returning. The leader responds before the new map reaches this node, and the caller's
    // next request must see the change.
    await this.#adoptMap();
    return result;
  }

  async #adoptMap(): Promise<AdminResponse> {
    const current = await this.#readMap();
    if (current.type === 'map') this.#deps.maps.learn(current.map);
    return current;
  }

  async #readMap(): Promise<AdminResponse> {
    const bytes = await this.#readMeta(Uint8Array.of(readModes.linearizable));
    const map = bytes === undefined ? undefined : decodeMap(bytes);
    return map === undefined ? noLeader : { type: 'map', map };
  }

  async #readMeta(payload: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#deps.router.call({ kind: 'read', shard: metaShardId, payload, timeoutMs: ringTimeoutMs });
  }

  async #readHistoryToken(): Promise<AdminResponse> {
    const bytes = await this.#readMeta(Uint8Array.of(readModes.linearizable, historyTokenRead));
    const token = bytes && readShape(bytes, isHistoryToken);
    return token === undefined ? noLeader : { type: 'historyToken', token };
  }

  async #advanceHistory(command: AdvanceHistory): Promise<AdminResponse> {
    const result = await this.#deps.member.driver.submit(command);
    return typeof result === 'object' && result.ok && result.historyToken !== undefined
      ? { type: 'historyToken', token: result.historyToken }
      : toAdminResponse(result);
  }

  async #ring(): Promise<AdminResponse> {
    const report = await this.#fetchRingReport();
    return report === undefined ? noLeader : { type: 'ring', report: this.#forOwnRegion(report) };
  }

  async #fetchRingReport(): Promise<RingReport | undefined> {
    const own = this.#deps.ring.report();
    if (own !== undefined) return own;
    const reply = await this.#deps.router.call({
      kind: 'control',
      shard: metaShardId,
      payload: encodeGroupCommand({ type: 'ring' }),
      timeoutMs: ringTimeoutMs,
    });
    return reply === undefined ? undefined : readShape(reply, isRingReport);
  }

  async #executeOperatorCommand(request: Extract<AdminRequest, { type: 'order' }>): Promise<AdminResponse> {
    const { order } = request;
    if (order.type === 'hasten') {
      const report = await this.#fetchRingReport();
      if (report === undefined) return noLeader;
      // Reject `hasten` for a live node. Its heartbeats would readmit it, so its replicas and chunks would move
      // needlessly.
      if (report.nodes.some(({ id, state }) => id === order.nodeId && state === 'ALIVE'))
        return { type: 'refused', message: `node ${order.nodeId} is ALIVE; stop it first, or remove it` };
    }
    return this.#propose(request);
  }

  async #raiseLevel(to: number, actor: string | undefined): Promise<AdminResponse> {
    const { volume } = this.#deps;
    const report = await this.#fetchRingReport();
    if (report === undefined || volume.map === undefined) return noLeader;
    const { level } = report;
    if (to <= level.current) return { type: 'accepted' };
    if (to > level.possible) return whyNotRaised(to, level, volume.map);
    // Take the members from the leader's report, because the leader checked their levels. A newer map may list other
    // members.
    const members = report.nodes.filter(({ state }) => state !== 'OUT').map(({ id }) => id);
    const result = await this.#send({ ...byAdministrator, actor, type: 'raiseLevel', to, members });
    return result === 'unavailable' ? notRaised : toAdminResponse(result);
  }

  async #transfer(shard: number, toNodeId: string): Promise<AdminResponse> {
    const map = this.#deps.volume.map;
    const replicas = map === undefined ? undefined : replicasOf(map, shard);
    if (replicas === undefined) return { type: 'refused', message: `shard ${shard} not found` };
    const target = replicas.find((replica) => replica.nodeId === toNodeId);
    if (target?.role !== 'voter')
      return { type: 'refused', message: `node ${toNodeId} has no voting replica of shard ${shard}` };
    const reply = await this.#deps.router.submit({
      kind: 'control',
      shard,
      payload: encodeGroupCommand({ type: 'transfer', to: target.id }),
    });
    if (reply === 'timeout')
      return {
        type: 'timeout',
        message: `the leader of shard ${shard} did not respond; the transfer may still happen`,
      };
    return reply === 'unavailable'
      ? { type: 'unavailable', message: `shard ${shard} has no leader at the moment; try again` }
      : { type: 'accepted' };
  }

  #nodeStatus(): NodeStatus {
    const { config, volume, replicas, router, health, diskSpace, member, self, peers, clockGuard } = this.#deps;
    const { nodeId, map } = volume;
    const shards = [metaShardId, ...(map === undefined ? [] : liveShards(map)).map((shard) => shard.id)];
    const { waitingFor, obstacle, servesStale } = health();
    return {
      nodeId,
      name: config.name,
      waitingFor,
      obstacle,
      servesStale,
      region: map?.regions === undefined ? config.region : regionOfNode(map, nodeId),
      joinProblem: member.formation.problem ?? self.regionProblem,
      unreachable: map?.nodes.map(({ id }) => id).filter((id) => id !== nodeId && !peers.isConnected(id)),
      map,
      replicas: [...replicas.byShard.values()].map((replica) =>
        replicaStatus(replica, replicas.departure !== undefined),
      ),
      leaders: shards.flatMap((shard) => {
        const leader = router.leaderOf(shard);
        return leader === undefined ? [] : [{ shard, nodeId: leader }];
      }),
      lowDiskShards: shards.filter((shard) => diskSpace.of(shard) !== undefined),
      fullDiskShards: shards.filter((shard) => diskSpace.of(shard) === 'rows'),
      maxHotBytes: config.maxHotBytes,
      hasBackupStore: config.hasBackupStore,
      isClockUntrusted: clockGuard.trustedNowMs(map?.nodes.length ?? 1) === undefined,
      problems: member.problems.all,
    };
  }
}

/** Explains why the cluster cannot be raised to a level, and names the nodes that block it. */
function whyNotRaised(to: number, { newest, behind }: LevelReport, map: ClusterMap): AdminResponse {
  if (to > newest)
    return {
      type: 'refused',
      message: `the nodes support levels up to ${newest}; upgrade them to ${releaseFor(to)} first`,
    };
  const names = new Map(map.nodes.map(({ id, name }) => [id, name]));
  // Treat a node with an unknown level as a temporary obstacle, because a new node becomes ready before the leader
  // receives that node's first heartbeat.
  const isOneTooOld = behind.some(({ level }) => level !== undefined && level < to);
  return {
    type: isOneTooOld ? 'refused' : 'unavailable',
    message: `level ${to} requires ${releaseFor(to)} on every node that is not OUT; waiting for: ${nodesBelow(to, behind, names)}`,
  };
}

function replicaStatus(replica: Replica, hasLeftRaft: boolean): ReplicaStatus {
  const status = hasLeftRaft ? ({ ...replica.status(), role: 'follower', lead: 0 } as const) : replica.status();
  const { voters, learners } = replica.machine.confState;
  const { revision, timeMs, stateHash, wantedCheckpoint } = replica.machine.status();
  const isLearner = learners.includes(replica.key.replicaId);
  const role = status.role === 'preCandidate' ? 'candidate' : status.role;
  return {
    shard: replica.shard,
    replicaId: replica.key.replicaId,
    role: isLearner && role === 'follower' ? 'learner' : role,
    term: status.hardState.term,
    leaderReplicaId: status.lead === 0 ? undefined : status.lead,
    commitIndex: status.hardState.commit,
    appliedIndex: replica.machine.appliedIndex,
    firstIndex: status.firstIndex,
    lastIndex: status.lastIndex,
    voters,
    learners,
    revision,
    shardTimeMs: timeMs,
    stateHash,
    healthy: replica.healthy,
    wantedCheckpoint: Math.max(wantedCheckpoint ?? 0, replica.turnover.wantedCheckpoint ?? 0) || undefined,
  };
}
