// SPDX-License-Identifier: Apache-2.0
// Keeps a node in its cluster. Read `formation.ts` next for how it joins, and then `membership-driver.ts`.
import { metaShardId } from '@shortlink/common/ids.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { Clock } from '../../ports/clock.ts';
import type { FormationGuard } from '../../ports/formation-guard.ts';
import type { Peers } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { ClockGuard } from '../host/clock-guard.ts';
import type { DiskProbe } from '../host/disk-probe.ts';
import type { Forwarder } from '../host/forwarder.ts';
import type { Outbox } from '../host/outbox.ts';
import type { QuorumLossDetector } from '../host/quorum-loss-detector.ts';
import type { ReplicaLifecycle } from '../host/replica-lifecycle.ts';
import type { Replicas } from '../host/replicas.ts';
import type { Router } from '../host/router.ts';
import { ReshardingDriver } from '../resharding/resharding-driver.ts';
import { ShardCalls } from '../resharding/shard-calls.ts';
import { CacheKeeper } from './cache-keeper.ts';
import type { DiskSpaceGuard } from './disk-space-guard.ts';
import type { Formation } from './formation.ts';
import { encodeGroupCommand } from './group-control.ts';
import { Heartbeats } from './heartbeats.ts';
import { LevelKeeper } from './level-keeper.ts';
import type { MapFeed } from './map-feed.ts';
import { MapWatch } from './map-watch.ts';
import { MembershipDriver } from './membership-driver.ts';
import { newFormation } from './new-formation.ts';
import { NodeProblems } from './node-problems.ts';
import type { OwnDescription } from './own-description.ts';
import type { PeerAddresses } from './peer-addresses.ts';
import { RingKeeper } from './ring-keeper.ts';
import type { RingWatch } from './ring-watch.ts';
import { TimeKeeper } from './time-keeper.ts';
import type { Volume } from './volume.ts';

export interface ClusterMemberOptions {
  readonly config: EngineConfig;
  readonly volume: Volume;
  readonly self: OwnDescription;
  readonly peerAddresses: PeerAddresses;
  readonly maps: MapFeed;
  readonly ring: RingWatch;
  readonly replicas: Replicas;
  readonly quorumLoss: QuorumLossDetector;
  readonly router: Router;
  readonly forwarder: Forwarder;
  readonly outbox: Outbox;
  readonly disk: DiskProbe;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly clockGuard: ClockGuard;
  readonly random: Random;
  readonly observer: EngineObserver;
  readonly onFatal: (error: unknown) => void;
  readonly formationGuard?: FormationGuard | undefined;
  readonly diskFreeBytes: () => number | undefined;
  readonly diskSpace: DiskSpaceGuard;
  readonly readNowMs: () => number;
  readonly lifecycle: ReplicaLifecycle;
}

/**
 * Runs a node's periodic cluster work. Every node forms or joins a cluster, sends heartbeats and keeps its map current.
 * The meta group leader also drives membership, the ring, the feature level, cache ownership and resharding.
 *
 * Each task has an `attempt` method that performs its next step, if any. The engine calls `attempt` periodically, so a
 * failed step is simply retried.
 */
export class ClusterMember {
  readonly driver: MembershipDriver;
  readonly heartbeats: Heartbeats;
  readonly problems: NodeProblems;
  readonly formation: Formation;
  readonly #volume: Volume;
  readonly #replicas: Replicas;
  readonly #peerAddresses: PeerAddresses;
  readonly #keeper: RingKeeper;
  readonly #levelKeeper: LevelKeeper;
  readonly #timeKeeper: TimeKeeper;
  readonly #cacheKeeper: CacheKeeper;
  readonly #mapWatch: MapWatch;
  readonly #reshardings: ReshardingDriver;
  readonly #supportedLevel: number;
  #isInitializing = false;

  constructor(options: ClusterMemberOptions) {
    const { config, volume, ring, replicas, peerAddresses } = options;
    this.#peerAddresses = peerAddresses;
    this.#volume = volume;
    this.#replicas = replicas;
    this.#supportedLevel = config.supportedLevel;
    this.driver = new MembershipDriver({
      ...options,
      map: () => volume.map,
      leadership: () => ring.view(),
      hasUnapplied: () => {
        const meta = replicas.byShard.get(metaShardId);
        return meta !== undefined && meta.status().lastIndex > meta.machine.appliedIndex;
      },
      isAnyHeld: () => ring.isAnyHeld(),
      onReaderLags: (readers) => ring.setReaderLags(readers),
      balancing: config.balancing,
      drainUploadMs: config.drainUploadMs,
      removalNoticeMs: config.removalNoticeMs,
    });
    this.#timeKeeper = new TimeKeeper({ ...options, driver: this.driver, map: () => volume.map });
    this.problems = new NodeProblems({
      ...options,
      awaitsHistoryCheck: config.awaitsHistoryCheck,
      time: this.#timeKeeper,
      map: () => volume.map,
    });
    this.heartbeats = new Heartbeats({
      ...options,
      problems: this.problems,
      nodeId: volume.nodeId,
      suspectAfterMs: config.ring.suspectAfterMs,
      tickMs: config.tickMs,
      supportedLevel: config.supportedLevel,
      eventsKeepMs: config.eventsKeepMs,
      map: () => volume.map,
      onOwn: (heartbeat) => ring.onOwnHeartbeat(heartbeat),
      onStall: () => ring.restart(),
    });
    const parts = { ...options, driver: this.driver };
    this.#keeper = new RingKeeper({ ...parts, settings: config.ring });
    this.#levelKeeper = new LevelKeeper({ ...parts, levelSoakMs: config.levelSoakMs });
    this.#cacheKeeper = new CacheKeeper(parts);
    this.#reshardings = new ReshardingDriver({
      ...options,
      calls: new ShardCalls(options.router),
      map: () => volume.map,
      isLeader: () => replicas.leads(metaShardId),
      nodeStates: () => ring.view()?.liveness.nodes ?? [],
      storedTimes: () => ring.view()?.state.reshardingTimes,
      throttle: async (shard, intervalMs) =>
        options.router.call({ kind: 'control', shard, payload: encodeGroupCommand({ type: 'throttle', intervalMs }) }),
      propose: async (command) => this.driver.propose(command),
    });
    this.#mapWatch = new MapWatch(parts);
    this.formation = newFormation(parts);
  }

  /** Attempts the next step of every background task. Rejects if a task fails with an unrecoverable error. */
  async attempt(): Promise<void> {
    const steps = [
      this.formation.attempt(),
      this.#peerAddresses.attempt(),
      this.#initialize(),
      this.#levelKeeper.attempt(),
    ];
    this.#mapWatch.refresh();
    // Below the minimum level, nothing else may change, so that a rollback to an older release remains possible.
    if (levelOf(this.#volume.map) >= minimumLevel)
      steps.push(
        this.#keeper.attempt(),
        this.#timeKeeper.attempt(),
        this.#cacheKeeper.attempt(),
        this.driver.attempt(),
        this.#reshardings.attempt(),
        this.#mapWatch.announce(),
      );
    await Promise.all(steps);
  }

  /** Fetches the cluster map from a node that has a newer one. */
  fetchMap(from: NodeId): void {
    this.#mapWatch.fetch(from);
  }

  /**
   * Proposes the meta group's first entry, from which its replicas build the first map. The same entry raises the
   * feature level, so that no node ever sees the cluster at a lower one.
   */
  async #initialize(): Promise<void> {
    const record = this.#volume.promise;
    const isDue = record !== undefined && this.#volume.map === undefined && this.#replicas.leads(metaShardId);
    if (this.#isInitializing || !isDue) return;
    this.#isInitializing = true;
    const policy = { ...record.policy, countsClicks: true, keepsExpiredLinks: true, aliasRecordRebuilds: 0 } as const;
    // A volume may hold the promise of an interrupted formation at any level.
    const to = Math.min(Math.max(record.level ?? 0, minimumLevel), this.#supportedLevel);
    await this.driver.propose(
      { type: 'initialize', record: { ...record, policy } },
      { type: 'raiseLevel', to, members: record.founders.map(({ id }) => id), reason: 'the cluster is new' },
    );
    this.#isInitializing = false;
  }
}
