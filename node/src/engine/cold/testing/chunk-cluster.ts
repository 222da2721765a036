// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { MemoryChunkFiles } from '../../../../sim/disk/memory-chunk-files.ts';
import { changedEngine } from '../../../../sim/mutants/changed-engine.ts';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import type { ObjectFaults } from '../../../../sim/object-store/object-faults.ts';
import { SimObjectStore } from '../../../../sim/object-store/sim-object-store.ts';
import { zlibChunkCodec } from '../../../adapters/system/zlib-chunk-codec.ts';
import type { MergePolicy } from '../../../core/lifecycle/choose-merge.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import { decodeCommand } from '../../../core/statemachine/command-codec.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { Backups } from '../../../ports/backups.ts';
import type { Timers } from '../../../ports/clock.ts';
import { EngineChunkPeers } from '../../client/engine-chunk-peers.ts';
import type { EngineApi } from '../../contract/engine-api.ts';
import type { EngineConfig } from '../../contract/engine-config.ts';
import type { Engine } from '../../engine.ts';
import { TestCluster } from '../../testing/test-cluster.ts';
import type { TestVolumes } from '../../testing/test-cluster.ts';
import { decodeList } from '../../wire/shard-payload.ts';
import type { ChunkContext, ChunkEvent } from '../base/chunk-context.ts';
import type { ChunkDriver } from '../chunk-driver.ts';
import type { GarbageSettings } from '../maintenance/garbage-collector.ts';
import type { MaintenanceJobs } from '../maintenance/maintenance-jobs.ts';
import type { ErasureSettings } from '../merge/erasure-schedule.ts';
import { openChunkWork } from '../open-chunk-work.ts';
import type { ChunkWorkPorts, ChunkWorkSettings } from '../open-chunk-work.ts';
import { ChunkLibrary } from '../read/chunk-library.ts';
import type { ReadTier } from '../read/chunk-library.ts';
import { ColdService } from '../read/cold-service.ts';
import { testBackupPorts } from './backup-ports.ts';
import type { TestBackups } from './backup-ports.ts';

export interface ChunkNode {
  readonly engine: Engine;
  readonly driver: ChunkDriver;
  readonly context: ChunkContext;
  readonly maintenance: MaintenanceJobs;
  readonly backups: Backups;
  readonly files: MemoryChunkFiles;
  readonly cold: ColdService;
  readonly events: ChunkEvent[];
  readonly failures: string[];
  readonly tiers: ReadTier[];
  isUnavailable: boolean;
  mayWrite: boolean;
  /** How long the work on a slice pauses whenever it yields, as on a node with little CPU time. */
  slicePauseMs: number;
}

export interface ChunkClusterOptions extends TestVolumes {
  readonly nodes: number;
  readonly sealAfterBytes?: number | undefined;
  /** The merge policy. If it is omitted, no chunks are merged. */
  readonly merges?: MergePolicy | undefined;
  readonly checkpointEveryMs?: number | undefined;
  /** The garbage collection settings. If they are omitted, no objects are deleted. */
  readonly collector?: Partial<GarbageSettings> | undefined;
  /** The erasure settings. If they are omitted, deleted messages trigger no merges. */
  readonly erasures?: Partial<ErasureSettings> | undefined;
  /** Sends every proposal twice and drops the first response. */
  readonly losesResponses?: boolean | undefined;
  readonly faults?: ObjectFaults | undefined;
  readonly config?: Partial<EngineConfig> | undefined;
  /** Chunk work settings that override those derived from the other options. */
  readonly work?: Partial<ChunkWorkSettings> | undefined;
  /** How far the object store's clock is behind the nodes' clocks. */
  readonly storeBehindMs?: number | undefined;
  /** A backup store and its settings. */
  readonly backups?: TestBackups | undefined;
  /** The bucket of an earlier cluster. */
  readonly bucket?: MemoryBucket | undefined;
}

const noMerges: MergePolicy = { maxCandidates: Number.MAX_SAFE_INTEGER, targetBytes: Number.MAX_SAFE_INTEGER };

const noCollection: GarbageSettings = {
  minAgeMs: Number.MAX_SAFE_INTEGER,
  orphanMinAgeMs: Number.MAX_SAFE_INTEGER,
};

const noErasures: ErasureSettings = {
  rewriteAfterMs: Number.MAX_SAFE_INTEGER,
  searchEveryMs: Number.MAX_SAFE_INTEGER,
};

/** Runs engines and their chunk drivers with one shared in-memory bucket. The test triggers each driver round. */
export class ChunkCluster {
  readonly cluster: TestCluster;
  readonly bucket: MemoryBucket;
  readonly nodes: ChunkNode[] = [];
  /** Selects the driver commands to reject. */
  isHeld: (command: Command) => boolean = () => false;
  readonly #options: ChunkClusterOptions;
  readonly #timers: { atMs: number; readonly run: () => void }[] = [];

  private constructor(options: ChunkClusterOptions) {
    this.#options = options;
    this.cluster = new TestCluster(options.nodes, options.config, options);
    this.bucket = options.bucket ?? new MemoryBucket();
  }

  static async start(options: ChunkClusterOptions): Promise<ChunkCluster> {
    const made = new ChunkCluster(options);
    const { cluster } = made;
    await cluster.until('formation', () => cluster.engines.every((engine) => engine.health().ready));
    for (const engine of cluster.engines) made.#add(engine);
    return made;
  }

  /** Starts one more node, which joins the cluster. */
  join(): ChunkNode {
    return this.#add(this.cluster.start(this.nodes.length));
  }

  /** Returns the object names in the bucket that contain the substring `part`. */
  objects(part: string): string[] {
    const { objects } = this.bucket.list({ prefix: '', limit: 100_000 });
    return objects.map(({ name }) => name).filter((name) => name.includes(part));
  }

  /** Runs rounds of all drivers until `done` returns true. */
  async until(what: string, done: () => boolean, rounds = 200): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      if (done()) return;
      await this.round();
    }
    throw new Error(
      `did not happen in ${rounds} rounds: ${what}\n${JSON.stringify(this.nodes.map((n) => n.failures))}`,
    );
  }

  /** Like `until`, but starts no new driver rounds. Only work that is already running continues. */
  async untilAtRest(what: string, done: () => boolean, ticks = 1000): Promise<void> {
    for (let tick = 0; tick < ticks; tick++) {
      if (done()) return;
      await this.#tick();
    }
    throw new Error(`did not happen in ${ticks} ticks: ${what}`);
  }

  /** Advances time until `work` settles. Starts no new driver rounds. */
  async atRest<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const end = (): void => void (isOver = true);
    work.then(end, end);
    await this.untilAtRest('the pending work finishes', () => isOver);
    return work;
  }

  async round(): Promise<void> {
    const rounds = this.nodes.filter((node) => !node.isUnavailable).map((node) => ({ over: false, node }));
    for (const one of rounds) {
      void one.node.driver.round().then(
        () => (one.over = true),
        (error: unknown) => this.cluster.fatal.push(error),
      );
    }
    for (let tick = 0; tick < 100 && !rounds.every((one) => one.over); tick++) await this.#tick();
    await this.#tick();
    if (this.cluster.fatal[0] !== undefined) throw new Error('a node failed', { cause: this.cluster.fatal[0] });
  }

  /** Recreates the drivers of node `i` after its engine has restarted on the same disk. */
  restarted(i: number): ChunkNode {
    const engine = defined(this.cluster.engines[i], 'engine');
    const node = this.#node(engine, this.#options, defined(this.nodes[i], 'node').files);
    this.cluster.coldTiersByNode.set(i, node.cold);
    this.nodes[i] = node;
    return node;
  }

  #add(engine: Engine): ChunkNode {
    const node = this.#node(engine, this.#options);
    this.cluster.coldTiersByNode.set(this.nodes.length, node.cold);
    this.nodes.push(node);
    return node;
  }

  /** Rejects the commands that `isHeld` selects. */
  #unlessHeld(engine: EngineApi): EngineApi {
    return changedEngine(engine, {
      submit: (request, response) => {
        const isHeld =
          request.kind === 'write' && decodeList(request.payload, decodeCommand).some((one) => this.isHeld(one));
        if (isHeld) response('refused', utf8('held by the test'));
        else engine.submit(request, response);
      },
    });
  }

  async #tick(): Promise<void> {
    await this.cluster.run(1);
    const due = this.#timers.filter(({ atMs }) => atMs <= this.cluster.nowMs);
    for (const timer of due) {
      this.#timers.splice(this.#timers.indexOf(timer), 1);
      timer.run();
    }
  }

  #node(engine: Engine, options: ChunkClusterOptions, files = new MemoryChunkFiles()): ChunkNode {
    const events: ChunkEvent[] = [];
    const failures: string[] = [];
    const tiers: ReadTier[] = [];
    const timers: Timers = {
      after: (delayMs, run) => {
        const timer = { atMs: this.cluster.nowMs + delayMs, run };
        this.#timers.push(timer);
        return () => void this.#timers.splice(this.#timers.indexOf(timer), this.#timers.includes(timer) ? 1 : 0);
      },
    };
    const { clock, random, kv: reader } = engine.deps;
    const storeClock = {
      monotonicMs: () => clock.monotonicMs(),
      nowMs: () => clock.nowMs() - (options.storeBehindMs ?? 0),
    };
    const objects = new SimObjectStore({ bucket: this.bucket, clock: storeClock, timers, faults: options.faults });
    this.cluster.copiesByNode.set(this.cluster.engines.indexOf(engine), files);
    const policy = {
      sealAfterBytes: options.sealAfterBytes ?? 1000,
      sealAfterMs: Number.MAX_SAFE_INTEGER,
      // The sample is small so that the size of each merge output is close to the target.
      format: { ...chunkFormat, sampleBytes: 1000 },
    };
    const merges = { policy: options.merges ?? noMerges, retryAfterMs: 1000 };
    const onFatal = (error: unknown): void => void this.cluster.fatal.push(error);
    const library = new ChunkLibrary({
      files,
      peers: new EngineChunkPeers(engine, engine.nodeId),
      self: engine.nodeId,
      objects,
      codec: zlibChunkCodec,
      clock,
      tailCacheBytes: 1 << 20,
      blockCacheBytes: 1 << 20,
      onRead: (tier) => void tiers.push(tier),
      onCorruptCopy: (name) => void files.remove(name),
    });
    const cold = new ColdService({ reader, library, clock, timers, onMissing: (name) => failures.push(name), onFatal });
    const ports: ChunkWorkPorts = {
      self: engine.nodeId,
      engine: this.#unlessHeld(options.losesResponses === true ? twice(engine) : engine),
      reader,
      objects,
      files,
      codec: zlibChunkCodec,
      mayWrite: () => node.mayWrite,
      clock,
      timers,
      random,
      observer: {
        count: (event) => void events.push(event),
        failed: (work, error) => void failures.push(`${work}: ${String(error)}`),
        done: () => {},
        checkpointAges: () => {},
        deadMessageAges: () => {},
        garbageOverdue: () => {},
        scrubbed: () => {},
        round: () => {},
      },
      onPause: (message) => {
        if (message !== undefined) failures.push(message);
      },
      copied: (name) => library.trust(name),
      dropped: (name) => library.forget(name),
      yieldThread: async () => {},
      yieldBriefly: async () => {
        if (node.slicePauseMs > 0) await new Promise<void>((resolve) => void timers.after(node.slicePauseMs, resolve));
      },
      onFatal,
      backups:
        options.backups && testBackupPorts(options.backups, { engine, clock, timers, random, reader, coldTier: cold }),
    };
    const { context, driver, maintenance, backups } = openChunkWork(ports, {
      policy,
      merges,
      erasures: { ...noErasures, ...options.erasures },
      collector: { ...noCollection, ...options.collector },
      redundancy: 2,
      checkpointEveryMs: options.checkpointEveryMs ?? 1000,
      roundMs: 100,
      restMs: 100,
      bytesPerSecond: Number.POSITIVE_INFINITY,
      ...options.work,
    });
    const node = {
      engine,
      driver,
      context,
      maintenance,
      backups,
      files,
      cold,
      events,
      failures,
      tiers,
      isUnavailable: false,
      mayWrite: true,
      slicePauseMs: 0,
    };
    return node;
  }
}

function twice(engine: EngineApi): EngineApi {
  return changedEngine(engine, {
    submit: (request, response) =>
      engine.submit(request, request.kind === 'write' ? () => engine.submit(request, response) : response),
  });
}
