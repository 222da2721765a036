// SPDX-License-Identifier: Apache-2.0
import type { ClusterId } from '@shortlink/common/ids.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { options as nodeOptions } from '../../src/config/options.ts';
import type { ClusterMap } from '../../src/core/cluster/cluster-map.ts';
import type { ChunkEvent } from '../../src/engine/cold/base/chunk-context.ts';
import type { ChunkWorkPorts } from '../../src/engine/cold/open-chunk-work.ts';
import type { Replica } from '../../src/engine/host/replica.ts';
import { turn } from '../../src/engine/host/turn.ts';
import type { Turn } from '../../src/engine/host/turn.ts';
import { checkedBackupStore } from '../checkers/backup-store.ts';
import { checkedTurn } from '../checkers/checked-turn.ts';
import { ChunkInvariants } from '../checkers/chunk-invariants.ts';
import { Coverage } from '../checkers/coverage.ts';
import { LeaseWatch } from '../checkers/lease-watch.ts';
import { OwnerChecker } from '../checkers/owners.ts';
import { PromiseChecker } from '../checkers/promises.ts';
import { RaftInvariants } from '../checkers/raft-invariants.ts';
import { StateTimeline } from '../checkers/state-timeline.ts';
import type { Violations } from '../checkers/violations.ts';
import type { FakePlatter } from '../disk/disk.ts';
import { Network } from '../network/network.ts';
import { MemoryBucket } from '../object-store/memory-bucket.ts';
import type { ChunkWorld } from '../process/chunk-world.ts';
import { engineConfig, tickMs } from '../process/engine-configs.ts';
import { Gateway } from '../process/gateway.ts';
import type { ProcessParts } from '../process/process-parts.ts';
import { SimNode } from '../process/sim-node.ts';
import { CrashSignal } from '../process/sim-process.ts';
import type { ProcessHooks, SimProcess } from '../process/sim-process.ts';
import { WatchedChunkFiles } from '../process/watched-chunk-files.ts';
import type { World } from '../world/world.ts';
import { alteredMachines } from './altered-machines.ts';
import { ChunkFaults } from './chunk-faults.ts';
import { promisesOf } from './chunk-profile.ts';
import type { Mutation } from './mutant.ts';
import type { Profile } from './profile.ts';

export interface ClusterOptions {
  readonly world: World;
  readonly profile: Profile;
  readonly violations: Violations;
  readonly mutation: Mutation;
  /** Set if this cluster was restored from the object store of a lost cluster. */
  readonly successor?: Successor | undefined;
}

export interface Successor {
  readonly of: Cluster;
  /** The cluster ID, or undefined if the machines do not belong to a cluster yet. */
  readonly clusterId: ClusterId | undefined;
  /** The disks of the initial nodes. */
  readonly platters: readonly FakePlatter[];
}

/**
 * Builds the simulated cluster of a run: the machines, the network between them, and the checkers that observe each
 * process.
 */
export class Cluster {
  readonly world: World;
  readonly network: Network;
  readonly invariants: RaftInvariants;
  readonly promises: PromiseChecker;
  readonly owners: OwnerChecker;
  readonly chunks: ChunkInvariants;
  /** The object store's bucket, which survives the loss of all nodes. */
  readonly bucket: MemoryBucket;
  /** The backup store. It is undefined for a restored cluster. */
  readonly backups: ChunkWorld['backups'];
  readonly chunkFaults: ChunkFaults;
  readonly chunkEvents: Map<ChunkEvent, number>;
  readonly coverage: Coverage;
  readonly timeline = new StateTimeline();
  /** All nodes, starting with the initial nodes of the cluster. */
  readonly nodes: readonly SimNode[];
  /** True once the volumes have been rolled back. No other fault may make a node pause its uploads. */
  isRolledBack = false;
  readonly #gateways: Map<SimProcess, Gateway>;
  readonly #options: ClusterOptions;

  constructor(options: ClusterOptions) {
    const { world, profile, violations, successor } = options;
    const before = successor?.of;
    this.#options = options;
    this.world = world;
    this.invariants = new RaftInvariants(violations);
    this.promises = new PromiseChecker(violations);
    this.owners = new OwnerChecker(violations);
    this.chunkEvents = before?.chunkEvents ?? new Map<ChunkEvent, number>();
    this.coverage = before?.coverage ?? new Coverage();
    this.#gateways = before === undefined ? new Map<SimProcess, Gateway>() : before.#gateways;
    this.chunkFaults = before?.chunkFaults ?? new ChunkFaults(world.random('chunk faults'), profile.hasFlakyStore);
    this.bucket = before?.bucket ?? new MemoryBucket();
    this.backups =
      before === undefined && profile.isRebuilt && profile.isBackedUp ? checkedBackupStore(violations) : undefined;
    const promises = promisesOf(profile.chunks);
    const { bucket } = this;
    this.chunks = new ChunkInvariants(world, {
      bucket,
      violations,
      promises,
      clusterId: successor?.clusterId,
      map: () => this.newestMap(),
    });
    this.bucket.onDelete = (name) => this.chunks.deleting(name);
    this.network = new Network(world, {
      delayUs: profile.delayUs,
      lateFrames: true,
      snapshotCutChance: profile.snapshotCutChance,
      onSend: (_from, frame) => this.promises.sending(frame),
    });
    const names = Array.from({ length: profile.founders + profile.spares }, (_, i) => `n${i + 1}`);
    const founders = names.slice(0, profile.founders);
    const hooks = this.#hooks();
    this.nodes = names.map((name, i) => {
      const usual = engineConfig({ ...profile, name, founders, maxHotBytes: profile.chunks?.maxHotBytes });
      const regional = {
        region: founders.includes(name) ? 'eu' : 'us',
        staleMaxMs: profile.regions?.staleMaxMs ?? nodeOptions['redirect.staleMaxMs'].default,
      };
      const config = profile.regions === undefined ? usual : { ...usual, ...regional };
      const firstStart =
        before === undefined && profile.isUpgraded && founders.includes(name) ? { supportedLevel: minimumLevel } : {};
      const machine = { platter: successor?.platters[i], isSuccessor: successor !== undefined };
      return new SimNode({ world, network: this.network, config, firstStart, hooks, ...machine });
    });
    for (const remote of this.remotes)
      for (const { address } of this.founders)
        this.network.setRoundTrip(remote.address, address, profile.regions?.roundTripUs ?? 0);
  }

  /** Returns true if the cluster has an object store. */
  get hasChunks(): boolean {
    return this.#options.profile.chunks !== undefined;
  }

  get founders(): readonly SimNode[] {
    return this.nodes.slice(0, this.#options.profile.founders);
  }

  /** The nodes of the second region. */
  get remotes(): readonly SimNode[] {
    return this.#options.profile.regions === undefined ? [] : this.nodes.slice(this.#options.profile.founders);
  }

  get live(): readonly SimNode[] {
    return this.nodes.filter((node) => node.process !== undefined);
  }

  /** Returns a node's gateway, or undefined while the node is down. */
  gatewayOf(node: SimNode): Gateway | undefined {
    return node.process === undefined ? undefined : this.#gateways.get(node.process);
  }

  /** Number of redirects served under read leases, across all processes. */
  get leasedCount(): number {
    return [...this.#gateways.values()].reduce((sum, { leasedCount }) => sum + leasedCount, 0);
  }

  /** Returns the newest map that any process has. */
  newestMap(): ClusterMap | undefined {
    let newest: ClusterMap | undefined;
    for (const { process } of this.live) {
      const map = process?.engine.volume.map;
      if (map !== undefined && map.epoch > (newest?.epoch ?? 0)) newest = map;
    }
    return newest;
  }

  /** Returns the replicas of a shard in all running processes. */
  replicasOf(shard: number): Replica[] {
    return this.live.flatMap(({ process }) => {
      const replica = process?.engine.host.replicasByShard.get(shard);
      return replica === undefined ? [] : [replica];
    });
  }

  #hooks(): ProcessHooks {
    const { mutation, violations, world } = this.#options;
    const base: Turn = mutation.turn ?? turn;
    const leases = new LeaseWatch(() => this.coverage.leaseExpired());
    const checkers = {
      invariants: this.invariants,
      promises: this.promises,
      chunks: this.chunks,
      leases,
      timeline: this.timeline,
      owners: this.owners,
      coverage: this.coverage,
    };
    return {
      tickMs,
      honoursSync: mutation.honoursSync ?? true,
      linkVersionsFor: mutation.linkVersionsFor,
      turnFor: (process) => checkedTurn(alteredMachines(base, mutation, process), checkers, process),
      coldTier: mutation.coldTier ?? ((tier) => tier),
      chunks: this.#chunkWorld(),
      onLog: (message) => this.coverage.logged(message),
      onDefect: (process, error) => {
        if (error instanceof CrashSignal) return;
        const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
        violations.add('no defects', `the process of ${process.name} exited unexpectedly: ${text}`);
      },
      onStarted: (process) => {
        const engine = mutation.engineFor?.(process) ?? process.engine;
        const { hasLargeCaches, callTimeoutMs } = this.#options.profile;
        const watchedShards = mutation.watchedShards ?? ((shards) => shards);
        const region = this.remotes.some(({ name }) => name === process.name) ? 'us' : undefined;
        const settings = { region, timeoutMs: callTimeoutMs, engine, hasLargeCaches, watchedShards };
        this.#gateways.set(process, new Gateway(world, process, settings));
        for (const replica of process.engine.host.replicasByShard.values()) {
          this.invariants.recovered(replica);
          this.promises.recovered(replica);
          this.chunks.inspect(replica, process.store);
        }
      },
    };
  }
  #chunkWorld(): ChunkWorld | undefined {
    const { profile, mutation, violations } = this.#options;
    if (profile.chunks === undefined) return undefined;
    const alterPorts = (ports: ChunkWorkPorts, process: ProcessParts): ChunkWorkPorts => {
      const files = new WatchedChunkFiles(ports.files, (name, bytes) => this.chunks.copied(ports.self, name, bytes));
      const onPause = (message: string | undefined): void => {
        if (!this.isRolledBack) violations.add('one history', `${process.name} raises a false alarm: ${message}`);
        ports.onPause(message);
      };
      const watched = { ...ports, files, onPause };
      return mutation.chunkPorts?.(watched, process) ?? watched;
    };
    return {
      bucket: this.bucket,
      faults: this.chunkFaults,
      backups: this.backups,
      settings: mutation.chunkSettings?.(profile.chunks.settings) ?? profile.chunks.settings,
      caches: profile.chunks.caches,
      alterPorts,
      objectStore: mutation.objectStore ?? ((store) => store),
      coldReader: mutation.coldReader ?? ((reader) => reader),
      onEvent: (event) => {
        this.coverage.counted(event);
        this.chunkEvents.set(event, (this.chunkEvents.get(event) ?? 0) + 1);
      },
    };
  }
}
