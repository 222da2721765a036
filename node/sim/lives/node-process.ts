// SPDX-License-Identifier: Apache-2.0
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Config } from '../../src/config/options.ts';
import { ShardsClient } from '../../src/engine/client/shards-client.ts';
import { silentObserver } from '../../src/engine/contract/engine-observer.ts';
import { LeaseBoard } from '../../src/engine/contract/lease-board.ts';
import { LinkVersions } from '../../src/engine/contract/link-versions.ts';
import { ShardSignal } from '../../src/engine/contract/shard-signal.ts';
import { Engine } from '../../src/engine/engine.ts';
import type { Clock, Timers } from '../../src/ports/clock.ts';
import type { ColdTier } from '../../src/ports/cold-tier.ts';
import { callWithin } from '../../src/ports/deadline.ts';
import type { PeerHandler } from '../../src/ports/peers.ts';
import type { CallOptions } from '../../src/ports/shards.ts';
import { ClickFolder } from '../../src/services/analytics/clicks/fold/click-folder.ts';
import { ClickRecorder } from '../../src/services/analytics/clicks/record/click-recorder.ts';
import { AliasScan } from '../../src/services/links/aliases/alias-scan.ts';
import { newLinksService } from '../../src/services/links/links.ts';
import type { LinksService } from '../../src/services/links/links.ts';
import { ExpiryJanitor } from '../../src/services/links/retention/expiry-janitor.ts';
import type { ServiceDependencies } from '../../src/services/shared/dependencies.ts';
import { noMetrics } from '../../src/telemetry/sink.ts';
import { engineConfig } from '../../src/threads/engine/engine-settings.ts';
import { linkPolicy } from '../../src/threads/gateway/link-policy.ts';
import { JobProblems } from '../../src/threads/health/job-problems.ts';
import { FakeDisk } from '../disk/disk.ts';
import type { FakePlatter } from '../disk/disk.ts';
import type { MemoryChunkFiles } from '../disk/memory-chunk-files.ts';
import type { Endpoint } from '../network/endpoint.ts';
import type { Network } from '../network/network.ts';
import { SimPeers } from '../network/sim-peers.ts';
import { SimTimers } from '../world/sim-clock.ts';
import type { SimClock } from '../world/sim-clock.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { startChunkThreads } from './chunk-threads.ts';
import type { ChunkThreads, Stores } from './chunk-threads.ts';
import { sha256 } from './store.ts';

/** What outlives a node's process. */
export interface Machine {
  readonly name: string;
  readonly clock: SimClock;
  platter: FakePlatter;
  files: MemoryChunkFiles;
}

interface NodeOptions {
  readonly network: Network;
  readonly machine: Machine;
  readonly config: Config;
  readonly stores: Stores;
  readonly random: SimRandom;
  /** Called with an error that would end a real process, or that it would log as an internal error. */
  readonly onDefect: (error: unknown) => void;
}

const reportMs = 1000;

/**
 * Runs a node from its configuration, with its scheduled jobs and health reports. Unlike in `SimProcess`, its threads
 * call each other directly, because a life tests what happens over days, not the order of messages.
 */
export class NodeProcess implements Endpoint {
  readonly config: Config;
  readonly address: string;
  readonly engine: Engine;
  readonly tools: ServiceDependencies & { readonly timers: Timers };
  readonly chunks: ChunkThreads;
  readonly links: LinksService;
  readonly recorder: ClickRecorder;
  isAlive = true;
  pausedUntilUs = 0;
  readonly #options: NodeOptions;
  readonly #disk: FakeDisk;
  readonly #jobs: readonly (AliasScan | ClickFolder | ExpiryJanitor)[];

  constructor(options: NodeOptions) {
    const { network, machine, config, stores, random } = options;
    const { world } = network;
    this.#options = options;
    this.config = config;
    this.address = config.peer.advertise;
    this.#disk = new FakeDisk(machine.platter);
    const startUs = world.nowUs;
    const clock: Clock = { nowMs: () => machine.clock.nowMs(), monotonicMs: () => (world.nowUs - startUs) / 1000 };
    const timers = new SimTimers(world, this);
    const log = (message: string): void => world.note('log', `${machine.name} ${message}`);
    const onFatal = (error: unknown): void => this.failed(error);
    const coldTier: ColdTier = { query: async (query, timeoutMs) => this.chunks.cold.query(query, timeoutMs) };
    const shares = { linkVersions: new LinkVersions(), leaseBoard: new LeaseBoard(), pulse: new ShardSignal() };
    const ports = { ...shares, clock, timers, random, coldTier, reader: this.#disk, onFatal };
    const engine = new Engine(engineConfig(config), {
      ...ports,
      kv: this.#disk,
      chunkCopies: machine.files,
      peers: new SimPeers(network, () => this),
      observer: { ...silentObserver, log: (_level, message) => log(message) },
      diskFreeBytes: () => undefined,
      soon: (run) => world.after(1, run, this),
    });
    this.engine = engine;
    const shards = new ShardsClient({ ...ports, engine });
    this.tools = { shards, clock, timers, random, sha256 };
    this.chunks = startChunkThreads({ ...ports, config, engine, shards, stores, files: machine.files, log });
    const policy = linkPolicy(config, shards, (listener) => engine.onMap(listener));
    this.links = newLinksService(this.tools, policy);
    const jobs = new JobProblems(noMetrics);
    const jobTools = { ...this.tools, metrics: noMetrics, onError: onFatal, onRound: jobs.onRound };
    this.recorder = new ClickRecorder({ ...jobTools, ...config.counters, ...config.clicks });
    this.#jobs = [
      new ClickFolder({ ...jobTools, ...config.clicks }),
      new AliasScan(jobTools),
      new ExpiryJanitor({ ...jobTools, retention: policy }),
    ];
    network.attach(this);
    this.#repeat(config.raft.tickMs, () => engine.tick());
    this.#repeat(reportMs, () => {
      engine.member.problems.report('chunk', this.chunks.problems(), this.chunks.hasCheckedHistory());
      engine.member.problems.report('clicks', [...jobs.all, ...problemIf('ClicksHeld', this.recorder.whyHeld)]);
    });
  }

  get nodeId(): NodeId {
    return this.engine.nodeId;
  }

  get handler(): PeerHandler {
    return this.engine;
  }

  /** The options of a request that arrives now. */
  get call(): CallOptions {
    return callWithin(this.tools.clock, this.config.request.timeoutMs);
  }

  /** Cuts the power, which may lose writes that were not fsynced. */
  crash(): void {
    this.isAlive = false;
    for (const job of this.#jobs) job.stop();
    this.#disk.crash(this.#options.random);
    this.#options.network.detach(this);
  }

  failed(error: unknown): void {
    if (this.isAlive) this.#options.onDefect(error);
  }

  #repeat(intervalMs: number, run: () => void): void {
    run();
    this.tools.timers.after(intervalMs, () => this.#repeat(intervalMs, run));
  }
}
