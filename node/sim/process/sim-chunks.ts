// SPDX-License-Identifier: Apache-2.0
import { serveCalls } from '../../src/engine/client/calls.ts';
import type { Call, Reply } from '../../src/engine/client/calls.ts';
import type { FromEngine, ToEngine } from '../../src/engine/client/channel.ts';
import { EngineChunkPeers } from '../../src/engine/client/engine-chunk-peers.ts';
import { serveEngine } from '../../src/engine/client/engine-server.ts';
import { RemoteColdTier } from '../../src/engine/client/remote-cold-tier.ts';
import { RemoteEngine } from '../../src/engine/client/remote-engine.ts';
import { ShardsClient } from '../../src/engine/client/shards-client.ts';
import type { ChunkObserver } from '../../src/engine/cold/base/chunk-context.ts';
import { openChunkWork } from '../../src/engine/cold/open-chunk-work.ts';
import type { ChunkWork, ChunkWorkPorts } from '../../src/engine/cold/open-chunk-work.ts';
import { ChunkLibrary } from '../../src/engine/cold/read/chunk-library.ts';
import { ColdService } from '../../src/engine/cold/read/cold-service.ts';
import { DiskCache } from '../../src/engine/cold/read/disk-cache.ts';
import type { EngineApi } from '../../src/engine/contract/engine-api.ts';
import { LocalChunkReader } from '../../src/engine/links/cache/local-chunk-reader.ts';
import type { BackupPorts } from '../../src/engine/recovery/backup/jobs/backup-ports.ts';
import type { Backups } from '../../src/ports/backups.ts';
import type { BlockingChunkReader, ChunkFiles } from '../../src/ports/chunk-files.ts';
import type { ChunkMaintenance } from '../../src/ports/chunk-maintenance.ts';
import type { Timers } from '../../src/ports/clock.ts';
import type { ColdTier, TailSharing } from '../../src/ports/cold-tier.ts';
import type { ObjectStore } from '../../src/ports/object-store.ts';
import { newBackupRecord } from '../../src/services/admin/cluster/backup-record.ts';
import { damagedCacheFiles } from '../disk/damaged-cache-files.ts';
import { MemoryCacheFiles } from '../disk/memory-cache-files.ts';
import type { Owner } from '../world/event-queue.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';
import type { ChunkWorld } from './chunk-world.ts';
import { simulatedObjects } from './process-objects.ts';
import type { ProcessParts } from './process-parts.ts';
import { simCodec } from './sim-codec.ts';
import type { SimThread } from './sim-thread.ts';
import { connectThreads, soonOf } from './threads.ts';

type Thread = Owner & { readonly timers: Timers };

/**
 * The disk cache sizes to choose from. The first disables the cache, the second keeps it always full, and the third is
 * large enough for a whole run.
 */
const diskCacheSizes = [0, 200_000, 10_000_000];

/** The delay between two steps of chunk work. Other events, such as a crash, can happen in between. */
const stepDelayMs = 3;

/** How often a blocking read is slow enough to make its thread read asynchronously. */
const slowReadChance = 0.003;
const slowReadMs = 10;

/** A notification about a local chunk copy. It is sent between the worker thread and the reader thread. */
interface CopyNotice {
  readonly type: 'copied' | 'dropped' | 'corrupt';
  readonly name: string;
}

/**
 * Uploads, merges and reads chunks in a simulated process. It runs the same two threads as production, with simulated
 * ports.
 */
export class SimChunks {
  readonly #world: World;
  readonly #process: ProcessParts;
  readonly #shared: ChunkWorld;
  readonly #random: SimRandom;
  /** The thread that uploads, merges and deletes chunks. */
  readonly #worker: SimThread;
  /** The thread that reads chunks for the other threads. */
  readonly #reader: SimThread;
  readonly #work: ChunkWork;
  readonly #cold: ColdService;

  constructor(world: World, process: ProcessParts, files: ChunkFiles, shared: ChunkWorld) {
    this.#world = world;
    this.#process = process;
    this.#shared = shared;
    this.#random = process.random.split('chunks');
    this.#worker = process.newThread();
    this.#reader = process.newThread();
    const ends = { near: this.#worker, far: this.#reader };
    const [working, reading] = connectThreads<CopyNotice, CopyNotice>(world, ends);
    const ports: ChunkWorkPorts = {
      ...this.#ports(files),
      copied: (name) => working.post([{ type: 'copied', name }]),
      dropped: (name) => working.post([{ type: 'dropped', name }]),
    };
    const altered = shared.alterPorts(ports, process);
    working.onBatch((corrupt) => {
      for (const { name } of corrupt)
        void this.#work.context.dropCopy(name).catch((error: unknown) => process.failed(error));
    });
    const library = this.#library(altered.files, (name) => reading.post([{ type: 'corrupt', name }]));
    reading.onBatch((notices) => {
      for (const { type, name } of notices) {
        if (type === 'copied') library.trust(name);
        else library.forget(name);
      }
    });
    const { timers } = this.#reader;
    const reader = shared.coldReader(process.store);
    const onMissing = (message: string): void => this.#note(message);
    this.#cold = new ColdService({
      reader,
      library,
      clock: process.clock,
      timers,
      onMissing,
      onFatal: altered.onFatal,
    });
    this.#work = openChunkWork({ ...altered, backups: this.#backupPorts(altered) }, shared.settings);
    this.#work.driver.start();
  }

  /** Returns a cold tier client for `user`, another thread of the process. */
  connect(user: Thread): RemoteColdTier {
    const ends = { near: user, far: this.#reader };
    const [near, far] = connectThreads<Call, Reply>(this.#world, ends);
    const { clock } = this.#process;
    const onError = (error: unknown): void => this.#process.failed(error);
    serveCalls<ColdTier & TailSharing>(this.#cold, far, this.#soon(this.#reader), { clock, onError });
    return new RemoteColdTier(near, this.#soon(user), { clock, timers: user.timers });
  }

  /** Returns a reader with which `user`, a serving thread, reads the local copies synchronously. */
  localReader(user: Thread, copies: BlockingChunkReader): LocalChunkReader {
    const random = this.#random.split('blocking reads');
    let blockedMs = 0;
    const read: BlockingChunkReader['read'] = (...range) => {
      if (random.chance(slowReadChance)) blockedMs += slowReadMs;
      return copies.read(...range);
    };
    return new LocalChunkReader({
      reader: this.#shared.coldReader(this.#process.store),
      files: { read, closeFiles: () => copies.closeFiles() },
      tails: this.connect(user),
      codec: simCodec,
      clock: { monotonicMs: () => this.#process.clock.monotonicMs() + blockedMs, cpuWaitMs: () => 0 },
      onRead: (bytes) => this.#note(`reads ${bytes} bytes, blocking`),
      onSlowRead: () => this.#note('a blocking read is slow'),
    });
  }

  /** Runs garbage collection and scrubs on request. */
  get maintenance(): ChunkMaintenance {
    return this.#work.maintenance;
  }

  get backups(): Backups {
    return this.#work.backups;
  }

  stop(): void {
    this.#work.driver.stop();
  }

  #ports(files: ChunkFiles): Omit<ChunkWorkPorts, 'copied' | 'dropped'> {
    const { clock, store, engine } = this.#process;
    const stepDelays = this.#random.split('breaths');
    const timers = this.#workTimers();
    return {
      self: engine.nodeId,
      engine: this.#engine(this.#worker),
      reader: store,
      objects: this.#objects('work', timers),
      files,
      codec: simCodec,
      mayWrite: () => true,
      clock,
      timers,
      random: this.#random,
      observer: this.#observer(),
      onPause: (message) => this.#note(message ?? 'uploads resume'),
      yieldThread: async () =>
        new Promise((resolve) => {
          timers.after(stepDelays.int(stepDelayMs), resolve);
        }),
      onFatal: (error) => this.#process.failed(error),
    };
  }

  /** Backups run only on request, so that the cluster can become idle. */
  #backupPorts({ engine, clock, timers, reader }: ChunkWorkPorts): BackupPorts | undefined {
    const { backups } = this.#shared;
    if (backups === undefined) return undefined;
    const random = this.#random.split('backups');
    const coldTier = this.connect(this.#worker);
    const shards = new ShardsClient({ engine, clock, timers, random, reader, coldTier });
    const store = simulatedObjects(this.#world, backups, { clock, timers, random });
    return {
      url: 's3://backups',
      policy: { intervalMs: 0, verifyIntervalMs: 0, keepMs: Number.MAX_SAFE_INTEGER },
      record: newBackupRecord({ shards, clock, random, sha256: (bytes) => simCodec.sha256Of(bytes) }),
      observer: {
        seen: () => {},
        damaged: () => {},
        ended: ({ kind, state }) => this.#note(`${kind} backup: ${state}`),
      },
      openStore: async () => store,
    };
  }

  #library(files: ChunkFiles, onCorruptCopy: (name: string) => void): ChunkLibrary {
    return new ChunkLibrary({
      files,
      peers: new EngineChunkPeers(this.#engine(this.#reader), this.#process.engine.nodeId),
      self: this.#process.engine.nodeId,
      objects: this.#objects('reads', this.#reader.timers),
      codec: simCodec,
      clock: this.#process.clock,
      ...this.#shared.caches,
      diskCache: this.#diskCache(),
      onRead: (tier, bytes) => this.#note(`reads ${bytes} bytes, ${tier}`),
      onCorruptCopy: (name) => {
        this.#note(`${name} is corrupt`);
        onCorruptCopy(name);
      },
    });
  }

  /** As in production, this cache's files are lost when the process exits. */
  #diskCache(): DiskCache {
    const random = this.#random.split('disk cache');
    return new DiskCache({
      files: damagedCacheFiles(new MemoryCacheFiles(), random),
      maxBytes: random.pick(diskCacheSizes),
      clock: this.#process.clock,
      crc32: (bytes) => simCodec.crc32(bytes),
      observer: {
        onSize: () => {},
        switchedOff: (problem) => this.#note(`the disk cache is ${problem ?? 'enabled again'}`),
        damaged: () => this.#note('the disk cache is damaged'),
      },
    });
  }

  /** Returns timers that count each callback as a step of chunk work. The process can then crash at any callback. */
  #workTimers(): Timers {
    const { timers } = this.#worker;
    return {
      after: (delayMs, run) =>
        timers.after(delayMs, () => {
          if (this.#process.stepInChunkWork()) run();
        }),
    };
  }

  /** Returns an engine client for `user`, another thread of the process. */
  #engine(user: Owner): EngineApi {
    const ends = { near: user, far: this.#process };
    const [near, far] = connectThreads<ToEngine, FromEngine>(this.#world, ends);
    serveEngine(this.#process.engine, far, this.#soon(this.#process));
    return new RemoteEngine(near, this.#soon(user));
  }

  #soon(thread: Owner): (run: () => void) => void {
    return soonOf(this.#world, thread, this.#random.split('soon'));
  }

  #objects(purpose: string, timers: Timers): ObjectStore {
    const user = { clock: this.#process.clock, timers, random: this.#random.split(purpose) };
    return simulatedObjects(this.#world, this.#shared, user);
  }

  #observer(): ChunkObserver {
    return {
      count: (event) => {
        this.#shared.onEvent(event);
        this.#note(event);
      },
      failed: (work, error) => this.#note(`${work}: ${error instanceof Error ? error.message : String(error)}`),
      done: () => {},
      checkpointAges: () => {},
      deadMessageAges: () => {},
      garbageOverdue: () => {},
      scrubbed: () => {},
      round: () => {},
    };
  }

  #note(what: string): void {
    this.#world.note('chunks', `${this.#process.name} ${what}`);
  }
}
