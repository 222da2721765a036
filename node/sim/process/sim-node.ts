// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { EngineConfig } from '../../src/engine/contract/engine-config.ts';
import type { NewNode } from '../../src/engine/recovery/restore/new-volumes.ts';
import { FakePlatter } from '../disk/disk.ts';
import { MemoryChunkFiles } from '../disk/memory-chunk-files.ts';
import type { Network } from '../network/network.ts';
import { SimClock } from '../world/sim-clock.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';
import type { ProcessHooks } from './sim-process.ts';
import { SimProcess } from './sim-process.ts';

/** Keeps the drift between two clocks below the supported maximum of 2%. Real quartz clocks drift far less. */
const clockDriftMaxPpm = 9_000;

export interface SimNodeOptions {
  readonly world: World;
  readonly network: Network;
  readonly config: EngineConfig;
  /** Settings that apply only when the node starts for the first time. */
  readonly firstStart: Partial<EngineConfig>;
  readonly hooks: ProcessHooks;
  /** The disk's contents before the first start; empty by default. */
  readonly platter?: FakePlatter | undefined;
  /** Set if an earlier machine had the same name. This one must not draw the same IDs. */
  readonly isSuccessor?: boolean;
}

/** A simulated machine with a disk. It runs one process at a time, and can be started, crashed and wiped. */
export class SimNode {
  readonly name: string;
  readonly clock: SimClock;
  readonly #options: SimNodeOptions;
  readonly #random: SimRandom;
  #platter: FakePlatter;
  #copies = new MemoryChunkFiles();
  #process: SimProcess | undefined;
  #starts = 0;

  constructor(options: SimNodeOptions) {
    this.#options = options;
    this.#platter = options.platter ?? new FakePlatter();
    this.name = options.config.name;
    const since = options.isSuccessor === true ? ` since ${options.world.nowUs}` : '';
    this.#random = options.world.random(`node ${this.name}${since}`);
    const rate = 1 + this.#random.split('rate').between(-clockDriftMaxPpm, clockDriftMaxPpm) / 1_000_000;
    this.clock = new SimClock(options.world, this.#random.between(-200, 200), rate);
  }

  /** The chunk copies on the node's disk. */
  get copies(): MemoryChunkFiles {
    return this.#copies;
  }

  get address(): string {
    return this.#options.config.addresses.peer;
  }

  /** The name, zone, weight and addresses that the node registers with a cluster. */
  get description(): NewNode {
    const { name, zone = '', weight, addresses } = this.#options.config;
    return { name, zone, weight, addresses };
  }

  /** The running process, or undefined while the node is down. */
  get process(): SimProcess | undefined {
    return this.#process?.isAlive === true ? this.#process : undefined;
  }

  /** The node ID of the most recently started process; undefined before the first start. */
  get lastNodeId(): NodeId | undefined {
    return this.#process?.nodeId;
  }

  start(): void {
    if (this.process !== undefined) return;
    const { world, network, config, firstStart, hooks } = this.#options;
    this.#starts++;
    world.note('start', `${this.name} ${this.#starts}`);
    this.#process = new SimProcess({
      world,
      network,
      config: this.#starts === 1 ? { ...config, ...firstStart } : config,
      hooks,
      name: this.name,
      clock: this.clock,
      platter: this.#platter,
      copies: this.#copies,
      random: this.#random.split(`start ${this.#starts}`),
    });
  }

  /** Kills the process; unsynced data may be lost. */
  crash(): void {
    this.process?.crash('killed');
  }

  /** Replaces the disk with a snapshot of another machine's disk. */
  restoreSnapshotOf(other: SimNode): void {
    this.wipe();
    this.#platter = other.#platter.fork();
    for (const [name, bytes] of other.copies.files) this.#copies.files.set(name, bytes);
  }

  /** Replaces the disk with an empty one. The node gets a new ID when it restarts. */
  wipe(): void {
    this.crash();
    this.#options.world.note('wipe', this.name);
    this.#platter = new FakePlatter();
    this.#copies = new MemoryChunkFiles();
  }
}
