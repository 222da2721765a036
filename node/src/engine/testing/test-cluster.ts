// SPDX-License-Identifier: Apache-2.0
import { newestLevel } from '@shortlink/common/levels.ts';
import { FakeDisk, FakePlatter } from '../../../sim/disk/disk.ts';
import { SimStore } from '../../../sim/disk/sim-store.ts';
import { testBalancing } from '../../core/balance/testing/settings.ts';
import type { ChunkCopies } from '../../ports/chunk-peers.ts';
import type { CancelTimer } from '../../ports/clock.ts';
import { noColdTier } from '../../ports/cold-tier.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import type { Shortage } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import { silentObserver } from '../contract/engine-observer.ts';
import { LeaseBoard } from '../contract/lease-board.ts';
import { LinkVersions } from '../contract/link-versions.ts';
import { ShardSignal } from '../contract/shard-signal.ts';
import { Engine } from '../engine.ts';
import { DirectNetwork } from './direct-peers.ts';
import { steppedHandler, steppedPeers } from './stepped-peers.ts';

/** Small limits, so that a few entries trigger a compaction. */
export const testConfig: Omit<EngineConfig, 'name' | 'addresses' | 'initialNodes'> = {
  zone: '',
  weight: 100,
  joinAddresses: [],
  initialShards: 1,
  shardReplicas: 3,
  reuseDeadCodes: false,
  idempotencyWindowMs: 60_000,
  clockMaxJumpMs: 10_000,
  hasLeases: true,
  raft: {
    electionTicks: 10,
    heartbeatTicks: 1,
    maxSizePerMsgBytes: 64 * 1024,
    maxCommittedSizePerReadyBytes: 1024 * 1024,
    maxUncommittedEntriesSizeBytes: 1024 * 1024,
    maxInflightMsgs: 64,
    maxInflightBytes: 1024 * 1024,
  },
  ring: { suspectAfterMs: 5_000, downAfterMs: 15_000, outAfterMs: 600_000, brakePercent: 34 },
  balancing: testBalancing,
  maxHotBytes: undefined,
  drainUploadMs: 0,
  removalNoticeMs: 0,
  supportedLevel: newestLevel,
  levelSoakMs: 0,
  compactEntries: 50,
  compactBytes: 1024 * 1024,
  tickMs: 100,
  historyMs: 3_600_000,
  eventsKeepMs: 0,
  stateHashIntervalEntries: 64,
  slowTicks: 5,
  collectTicks: 10,
};

const { tickMs } = testConfig;
/** The longest time for which messages or writes are delayed. */
const shortMs = 5;

export interface TestVolumes {
  /** Existing disks for the first nodes. The remaining nodes start with empty disks. */
  readonly platters?: readonly FakePlatter[] | undefined;
  /** Clusters with different seeds have different IDs. */
  readonly seed?: number | undefined;
  /**
   * Called whenever node `i` completes a step whose effect is visible to other nodes or survives a restart. A test may
   * crash the node at that point.
   */
  readonly onStep?: ((i: number, cluster: TestCluster) => void) | undefined;
}

/** A cluster of engines on fake disks in one process. The test controls the clock. */
export class TestCluster {
  readonly network = new DirectNetwork();
  readonly engines: Engine[] = [];
  readonly platters: FakePlatter[] = [];
  readonly fatal: unknown[] = [];
  readonly #disks: FakeDisk[] = [];
  readonly #crashed = new Set<Engine>();
  readonly #onStep: TestVolumes['onStep'];
  /** The cold tier that all nodes share, like an object store. */
  coldTier: ColdTier = noColdTier;
  /** Replaces the shared cold tier for some nodes. */
  readonly coldTiersByNode = new Map<number, ColdTier>();
  readonly copiesByNode = new Map<number, ChunkCopies>();
  /** The disk shortage that each node reports. */
  readonly shortagesByNode = new Map<number, Shortage>();
  readonly freeBytesByNode = new Map<number, number>();
  /** How far each node's wall clock is ahead of `nowMs`. */
  readonly aheadMsByNode = new Map<number, number>();
  /**
   * The reason why the formation guard rejects a new cluster. If it is undefined, the guard allows the cluster to form.
   */
  rejection: string | undefined | Promise<never>;
  nowMs = 1_700_000_000_000;
  #soon: (() => void)[] = [];
  readonly #timers = new Set<{ readonly atMs: number; readonly run: () => void }>();
  #seed: number;
  readonly #initial: readonly { name: string; address: string }[];
  readonly #overrides: Partial<EngineConfig>;

  constructor(nodes: number, overrides: Partial<EngineConfig> = {}, found: TestVolumes = {}) {
    const { platters = [], seed = 1, onStep } = found;
    this.#onStep = onStep;
    this.#seed = seed;
    this.#initial = Array.from({ length: nodes }, (_, i) => ({ name: `n${i}`, address: `n${i}:1` }));
    this.#overrides = overrides;
    for (let i = 0; i < nodes; i++) this.platters.push(platters[i] ?? new FakePlatter());
    for (let i = 0; i < nodes; i++) this.start(i);
  }

  /** Starts node `i` with the data that is on its simulated disk. */
  start(i: number, more: Partial<EngineConfig> = {}): Engine {
    const name = `n${i}`;
    const platter = (this.platters[i] ??= new FakePlatter());
    let engine: Engine | undefined = undefined;
    const address = more.addresses?.peer ?? `${name}:1`;
    const onStep = (): void => this.#onStep?.(i, this);
    const isCrashed = (): boolean => engine !== undefined && this.#crashed.has(engine);
    const peers = steppedPeers(
      this.network.peersOf(() => engine?.nodeId ?? ''),
      { isCrashed, onStep },
    );
    const disk = new FakeDisk(platter);
    this.#disks[i] = disk;
    engine = new Engine(
      {
        ...testConfig,
        ...this.#overrides,
        ...more,
        name,
        addresses: { peer: address, redirect: address, api: address, grpc: address },
        initialNodes: more.initialNodes ?? this.#initial,
        joinAddresses:
          more.joinAddresses ?? (i < this.#initial.length ? [] : this.#initial.map((node) => node.address)),
      },
      {
        kv: new SimStore(disk, { beforeWrite: () => {}, afterWrite: onStep, honoursSync: true }),
        peers,
        chunkCopies: { read: async (...range) => (await this.copiesByNode.get(i)?.read(...range)) ?? undefined },
        coldTier: {
          query: async (query, timeoutMs) => (this.coldTiersByNode.get(i) ?? this.coldTier).query(query, timeoutMs),
        },
        clock: { nowMs: () => this.nowMs + (this.aheadMsByNode.get(i) ?? 0), monotonicMs: () => this.nowMs },
        timers: { after: (delayMs, run) => this.#after(delayMs, run) },
        random: this.#random(),
        formationGuard: {
          rejectionReason: async () =>
            typeof this.rejection === 'string' ? { message: this.rejection, isInUse: true } : this.rejection,
        },
        observer: silentObserver,
        diskFreeBytes: () => this.freeBytesByNode.get(i),
        diskShortage: () => this.shortagesByNode.get(i),
        linkVersions: new LinkVersions(),
        pulse: new ShardSignal(),
        leaseBoard: new LeaseBoard(),
        soon: (run) => void this.#soon.push(run),
        // A process that has crashed reports no errors.
        onFatal: (error) => void (isCrashed() || this.fatal.push(error)),
      },
    );
    this.network.attach(engine.nodeId, address, steppedHandler(engine, onStep));
    this.engines[i] = engine;
    return engine;
  }

  /** Stops node `i` gracefully. `start` restarts the node with the same disk. */
  async stop(i: number): Promise<void> {
    const engine = this.engines[i];
    if (engine !== undefined) this.network.detach(engine.nodeId);
    await engine?.stop();
    await engine?.deps.kv.close();
  }

  /** Cuts the power of node `i`. Of the records that were not fsynced, the first `keep` survive. */
  crash(i: number, keep: number): void {
    const engine = this.engines[i];
    if (engine === undefined) return;
    this.#crashed.add(engine);
    this.network.detach(engine.nodeId);
    this.#disks[i]?.crash({ int: (bound) => Math.min(keep, bound - 1), bytes: (length) => new Uint8Array(length) });
    void engine.stop();
  }

  /** Runs `ticks` ticks on every engine, and delivers all messages. */
  async run(ticks: number): Promise<void> {
    for (let tick = 0; tick < ticks; tick++) {
      await this.pass(shortMs);
      this.nowMs += tickMs - shortMs;
      for (const engine of this.engines) engine.tick();
      await this.pass(0);
    }
  }

  /** Advances the clock without a tick, and delivers all messages. */
  async pass(ms: number): Promise<void> {
    this.nowMs += ms;
    for (const timer of this.#timers) {
      if (timer.atMs > this.nowMs) continue;
      this.#timers.delete(timer);
      this.#soon.push(timer.run);
    }
    for (let round = 0; round < 20; round++) await this.#settle();
  }

  /** Runs ticks until `done` returns true. Throws after `ticks` ticks. */
  async until(what: string, done: () => boolean, ticks = 300): Promise<void> {
    for (let tick = 0; tick < ticks; tick++) {
      if (done()) return;
      await this.run(1);
      if (this.fatal[0] !== undefined) throw new Error('an engine failed', { cause: this.fatal[0] });
    }
    throw new Error(`did not happen in ${ticks} ticks: ${what}`);
  }

  #after(delayMs: number, run: () => void): CancelTimer {
    const timer = { atMs: this.nowMs + delayMs, run };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  async #settle(): Promise<void> {
    const soon = this.#soon;
    this.#soon = [];
    for (const run of soon) run();
    for (let i = 0; i < 10; i++) await Promise.resolve();
    this.network.deliver();
    for (let i = 0; i < 10; i++) await Promise.resolve();
  }

  #random(): Random {
    let state = this.#seed++ * 0x9e37_79b9;
    const next = (): number => {
      state = (Math.imul(state ^ (state >>> 15), 0x2c1b_3c6d) + 0x6d2b_79f5) | 0;
      return (state ^ (state >>> 13)) >>> 0;
    };
    return { int: (bound) => next() % bound, bytes: (length) => Uint8Array.from({ length }, () => next() & 0xff) };
  }
}
