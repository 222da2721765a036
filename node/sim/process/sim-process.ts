// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { EngineConfig } from '../../src/engine/contract/engine-config.ts';
import { silentObserver } from '../../src/engine/contract/engine-observer.ts';
import { LeaseBoard } from '../../src/engine/contract/lease-board.ts';
import { LinkVersions } from '../../src/engine/contract/link-versions.ts';
import { ShardSignal } from '../../src/engine/contract/shard-signal.ts';
import { Engine } from '../../src/engine/engine.ts';
import type { Turn } from '../../src/engine/host/turn.ts';
import type { LocalChunkReader } from '../../src/engine/links/cache/local-chunk-reader.ts';
import { guardRetryPolicy, newFormationGuard } from '../../src/engine/recovery/backup/formation-guard.ts';
import type { Backups } from '../../src/ports/backups.ts';
import type { ChunkMaintenance } from '../../src/ports/chunk-maintenance.ts';
import { noChunkCopies } from '../../src/ports/chunk-peers.ts';
import type { Clock } from '../../src/ports/clock.ts';
import { noColdTier } from '../../src/ports/cold-tier.ts';
import type { ColdTier } from '../../src/ports/cold-tier.ts';
import type { FormationGuard } from '../../src/ports/formation-guard.ts';
import { StoreFailedError } from '../../src/ports/kv-engine.ts';
import type { PeerHandler } from '../../src/ports/peers.ts';
import { FakeDisk } from '../disk/disk.ts';
import type { FakePlatter } from '../disk/disk.ts';
import type { MemoryChunkFiles } from '../disk/memory-chunk-files.ts';
import { SimStore } from '../disk/sim-store.ts';
import type { Endpoint } from '../network/endpoint.ts';
import type { Network } from '../network/network.ts';
import { SimPeers } from '../network/sim-peers.ts';
import type { SimClock } from '../world/sim-clock.ts';
import { SimTimers } from '../world/sim-clock.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';
import type { ChunkWorld } from './chunk-world.ts';
import { simulatedObjects } from './process-objects.ts';
import type { ProcessParts } from './process-parts.ts';
import { SimChunks } from './sim-chunks.ts';
import { SimThread } from './sim-thread.ts';

/** Hooks that let the simulation, the checkers and the mutants control a process. */
export interface ProcessHooks {
  /** The length of a tick. */
  readonly tickMs: number;
  /** Returns the implementation of the turn (one main loop iteration) for a process. */
  readonly turnFor: (process: SimProcess) => Turn;
  readonly honoursSync: boolean;
  /**
   * Lets a mutant give the engine its own LinkVersions object. By default, the engine shares one object with the
   * serving threads.
   */
  readonly linkVersionsFor?: (() => LinkVersions) | undefined;
  /** Wraps each cold tier client of the process. */
  readonly coldTier: (tier: ColdTier, process: SimProcess) => ColdTier;
  /** Undefined if the cluster has no object store. */
  readonly chunks?: ChunkWorld | undefined;
  /** Called for each line that the engine logs. */
  readonly onLog?: ((message: string) => void) | undefined;
  /** Called if the engine exits with an error that the simulation did not inject. */
  readonly onDefect: (process: SimProcess, error: unknown) => void;
  readonly onStarted: (process: SimProcess) => void;
}

export interface ProcessOptions {
  readonly world: World;
  readonly network: Network;
  readonly config: EngineConfig;
  readonly hooks: ProcessHooks;
  readonly name: string;
  /** The clocks of the machine. */
  readonly clock: SimClock;
  readonly platter: FakePlatter;
  readonly copies: MemoryChunkFiles;
  readonly random: SimRandom;
}

/** Thrown to abort the turn of a process that has just crashed. */
export class CrashSignal extends Error {
  override readonly name = 'CrashSignal';
}

/** Makes the process crash before or after one of its next writes. */
interface CrashPlan {
  writesLeft: number;
  readonly place: 'before' | 'after';
  /** If true, only synchronous writes count. */
  readonly sync: boolean;
}

/**
 * Runs the production engine in a simulated process. The process can be killed at any moment, even in the middle of a
 * turn.
 */
export class SimProcess implements Endpoint, ProcessParts {
  readonly name: string;
  readonly address: string;
  readonly engine: Engine;
  readonly timers: SimTimers;
  readonly store: SimStore;
  readonly clock: Clock;
  readonly random: SimRandom;
  readonly linkVersions = new LinkVersions();
  readonly pulse = new ShardSignal();
  readonly leaseBoard = new LeaseBoard();
  /** Resolves when the process crashes or exits. Either event breaks the connections of its clients. */
  readonly death: Promise<void>;
  pausedUntilUs = 0;
  /** Set if the process has a cache thread. */
  handOverCaches: (() => Promise<void>) | undefined;
  readonly #options: ProcessOptions;
  readonly #disk: FakeDisk;
  #isAlive = true;
  #isDiskBroken = false;
  #crashPlan: CrashPlan | undefined;
  #chunkStepsLeft: number | undefined;
  #resolveExit: () => void;
  readonly #chunks: SimChunks | undefined;

  constructor(options: ProcessOptions) {
    const { world, network, config, hooks, clock, random } = options;
    this.#options = options;
    this.name = options.name;
    this.address = config.addresses.peer;
    this.random = random;
    // A monotonic clock counts from boot, and the machine may have been up for weeks.
    this.clock = clock.countingFrom(random.split('clock').int(2 ** 32));
    const { promise, resolve } = Promise.withResolvers<void>();
    this.death = promise;
    this.#resolveExit = resolve;
    this.timers = new SimTimers(world, this, clock.rate);
    this.#disk = new FakeDisk(options.platter);
    this.store = new SimStore(this.#disk, {
      beforeWrite: (sync) => {
        this.#applyCrashPlan('before', sync);
        if (this.#isDiskBroken) this.#disk.failNextWrite();
      },
      afterWrite: (sync) => {
        if (sync) world.note('sync', this.name);
        this.#applyCrashPlan('after', sync);
      },
      honoursSync: hooks.honoursSync,
    });
    let coldTier: ColdTier = noColdTier;
    this.engine = new Engine(config, {
      // The chunk threads start after the engine, as in production.
      coldTier: { query: async (query, timeoutMs) => coldTier.query(query, timeoutMs) },
      formationGuard: this.#formationGuard(),
      chunkCopies: hooks.chunks === undefined ? noChunkCopies : options.copies,
      kv: this.store,
      peers: new SimPeers(network, () => this),
      clock: this.clock,
      timers: this.timers,
      random: random.split('engine'),
      linkVersions: hooks.linkVersionsFor?.() ?? this.linkVersions,
      leaseBoard: this.leaseBoard,
      pulse: this.pulse,
      observer: { ...silentObserver, log: (level, message, fields) => this.#log(level, message, fields) },
      diskFreeBytes: () => undefined,
      soon: (run) => world.after(random.int(100), run, this),
      onFatal: (error) => this.failed(error),
      turn: hooks.turnFor(this),
    });
    this.#chunks = hooks.chunks && new SimChunks(world, this, options.copies, hooks.chunks);
    coldTier = this.connectColdTier();
    network.attach(this);
    hooks.onStarted(this);
    this.#tickLater(random.int(hooks.tickMs * 1000));
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get nodeId(): NodeId {
    return this.engine.nodeId;
  }

  get handler(): PeerHandler {
    return this.engine;
  }

  /** Undefined without an object store. */
  get maintenance(): ChunkMaintenance | undefined {
    return this.#chunks?.maintenance;
  }

  /** Undefined without an object store. */
  get backups(): Backups | undefined {
    return this.#chunks?.backups;
  }

  /** Creates a new simulated thread in this process. */
  newThread(): SimThread {
    return new SimThread(this.#options.world, this, this.#options.clock.rate);
  }

  /** Returns a cold tier client for `user`, a thread of the process. */
  connectColdTier(user: SimThread | SimProcess = this): ColdTier {
    const { coldTier } = this.#options.hooks;
    return this.#chunks === undefined ? noColdTier : coldTier(this.#chunks.connect(user), this);
  }

  /** Returns a synchronous reader of the local chunk copies for `user`, or undefined without an object store. */
  localChunks(user: SimThread): LocalChunkReader | undefined {
    return this.#chunks?.localReader(user, this.#options.copies.blocking);
  }

  /** Pauses the machine: nothing runs, and everything that arrives meanwhile is handled afterwards. */
  pause(durationUs: number): void {
    // A pause cannot be shortened, because the events that it has delayed stay at its end.
    this.pausedUntilUs = Math.max(this.pausedUntilUs, this.#options.world.nowUs + durationUs);
    this.#options.world.note('pause', `${this.name} ${durationUs}`);
  }

  /** Kills the process at one of its next writes, in the middle of its current work. */
  crashAtWrite(writes: number, plan: Omit<CrashPlan, 'writesLeft'>): void {
    this.#crashPlan = { writesLeft: writes, ...plan };
  }

  /** Kills the process after this many steps of chunk work. */
  crashInChunkWork(steps: number): void {
    this.#chunkStepsLeft = steps;
  }

  /**
   * Counts a step of chunk work.
   * @returns false if the process has just crashed.
   */
  stepInChunkWork(): boolean {
    if (this.#chunkStepsLeft !== undefined && this.#chunkStepsLeft-- === 0) this.crash('during chunk work');
    return this.#isAlive;
  }

  /** Makes the next write fail. The process must then exit, because the state of the disk is unknown. */
  failNextWrite(): void {
    this.#isDiskBroken = true;
  }

  /** Cancels the faults that were planned for the next writes. */
  disarm(): void {
    this.#crashPlan = undefined;
    this.#chunkStepsLeft = undefined;
    this.#isDiskBroken = false;
  }

  crash(why: string): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#options.world.note('crash', `${this.name} ${why}`);
    this.#disk.crash(this.random);
    this.#options.network.detach(this);
    this.#resolveExit();
  }

  /** Shuts down gracefully: transfers leaderships and closes RocksDB. */
  async shutDown(): Promise<void> {
    this.#options.world.note('shut down', this.name);
    if (this.handOverCaches !== undefined) await this.handOverCaches();
    this.#chunks?.stop();
    await this.engine.drain(20);
    await this.engine.stop();
    await this.store.close();
    this.crash('shut down');
  }

  failed(error: unknown): void {
    if (!this.#isAlive) return;
    if (this.#isDiskBroken && error instanceof StoreFailedError) return this.crash('disk failed');
    this.crash('defect');
    this.#options.hooks.onDefect(this, error);
  }

  #applyCrashPlan(place: CrashPlan['place'], sync: boolean): void {
    const plan = this.#crashPlan;
    if (plan?.place !== place || plan.sync !== sync || plan.writesLeft-- > 0) return;
    this.crash(`${place} a write`);
    throw new CrashSignal(`${this.name} dies ${place} a write`);
  }

  #tickLater(delayUs: number): void {
    const { world, hooks } = this.#options;
    const tick = (): void => {
      // Timers fire up to a millisecond late, and never early.
      this.timers.after(hooks.tickMs + this.random.int(1_000) / 1_000, tick);
      this.engine.tick();
    };
    world.after(delayUs, tick, this);
  }

  #formationGuard(): FormationGuard | undefined {
    const { hooks, world } = this.#options;
    const { chunks } = hooks;
    if (chunks === undefined) return undefined;
    const user = { clock: this.clock, timers: this.timers, random: this.random.split('formation guard') };
    return newFormationGuard('sim', async () => simulatedObjects(world, chunks, user, guardRetryPolicy));
  }

  #log(level: string, message: string, fields: Readonly<Record<string, unknown>> | undefined): void {
    this.#options.hooks.onLog?.(message);
    this.#options.world.note(
      'log',
      `${this.name} ${level} ${message}${fields === undefined ? '' : ` ${JSON.stringify(fields)}`}`,
    );
  }
}
