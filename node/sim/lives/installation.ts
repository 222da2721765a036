// SPDX-License-Identifier: Apache-2.0
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { defined } from '@shortlink/common/assert.ts';
import { formatProblem } from '@shortlink/common/config/options.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { loadConfig } from '../../src/config/load.ts';
import type { Config, FlatConfig } from '../../src/config/options.ts';
import { awaitFinalCheckpoints } from '../../src/engine/recovery/backup/final-checkpoints.ts';
import { newRecentProblems } from '../../src/services/admin/cluster/cluster-health.ts';
import { FakePlatter } from '../disk/disk.ts';
import { MemoryChunkFiles } from '../disk/memory-chunk-files.ts';
import { Network } from '../network/network.ts';
import { SimClock } from '../world/sim-clock.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';
import type { Stores } from './chunk-threads.ts';
import { NodeProcess } from './node-process.ts';
import type { Machine } from './node-process.ts';
import { Store } from './store.ts';
import { dayMs, sleep } from './time.ts';

export interface InstallationOptions {
  readonly world: World;
  readonly name: string;
  readonly nodes: number;
  readonly shards: number;
  /** Whether the stores are directories, as with Docker Compose, instead of buckets. */
  readonly hasDirectories: boolean;
  readonly onDefect: (error: unknown) => void;
}

/** How long the nodes run after each stretch of skipped time. */
const awakeMs = 5000;
const jobMaxMs = 15_000;
const startMaxMs = 60_000;
const pollMs = 500;

/** A cluster with its machines and stores, and the operations that their administrator has. */
export class Installation {
  readonly options: InstallationOptions;
  readonly machines: readonly Machine[];
  /** A change takes effect on each node when it next starts. */
  stores: Stores;
  /** Another running installation, for which time passes too. */
  neighbor: Installation | undefined;
  readonly #world: World;
  readonly #network: Network;
  readonly #random: SimRandom;
  readonly #processes = new Map<Machine, NodeProcess>();
  #storeCount = 0;

  constructor(options: InstallationOptions) {
    const { world, name, nodes } = options;
    this.options = options;
    this.#world = world;
    this.#random = world.random(`${name} ${world.nowUs}`);
    this.#network = new Network(world, { delayUs: { least: 100, most: 900 }, lateFrames: false, snapshotCutChance: 0 });
    this.machines = Array.from({ length: nodes }, (_, i) => ({
      name: `${name}${i}`,
      clock: new SimClock(world, 0),
      platter: new FakePlatter(),
      files: new MemoryChunkFiles(),
    }));
    this.stores = { objects: this.newStore(), backups: this.newStore() };
  }

  get nodes(): readonly NodeProcess[] {
    return [...this.#processes.values()];
  }

  get #allNodes(): readonly NodeProcess[] {
    return [...this.nodes, ...(this.neighbor?.nodes ?? [])];
  }

  anyNode(): NodeProcess {
    return this.#random.pick(this.nodes);
  }

  newStore(): Store {
    const { name, hasDirectories } = this.options;
    const path = `${name}-${++this.#storeCount}`;
    return hasDirectories
      ? new Store(`file:///${path}`, undefined)
      : new Store(`s3://bucket/${path}`, new SimClock(this.#world, 0));
  }

  /** Starts the nodes that are down, and waits until all are ready. */
  async start(): Promise<void> {
    const shared = { network: this.#network, stores: this.stores, onDefect: this.options.onDefect };
    for (const machine of this.machines.filter((one) => !this.#processes.has(one))) {
      const random = this.#random.split(`${machine.name} ${this.#world.nowUs}`);
      this.#processes.set(machine, new NodeProcess({ ...shared, machine, random, config: this.configOf(machine) }));
    }
    for (let waitedMs = 0; waitedMs < startMaxMs; waitedMs += pollMs) {
      await sleep(this.#world, pollMs);
      const hasMetaLeader = this.nodes.some(({ engine }) => engine.replicas.leads(metaShardId));
      if (hasMetaLeader && this.nodes.every(({ engine }) => engine.health().ready)) return;
    }
    throw new Error(`a node is not ready: ${JSON.stringify(this.nodes.map(({ engine }) => engine.health()))}`);
  }

  async crash(machines: readonly Machine[] = this.machines): Promise<void> {
    await sleep(this.#world, this.#random.int(pollMs));
    this.kill(machines);
  }

  /** Stops the nodes gracefully, in turn or at once. */
  async stop(): Promise<void> {
    const groups = this.#random.chance(0.5) ? [this.machines] : this.machines.map((machine) => [machine]);
    for (const group of groups) await Promise.all(group.map(async (machine) => this.#stop(machine)));
  }

  async #stop(machine: Machine): Promise<void> {
    const { chunks, config } = defined(this.#processes.get(machine), 'a running node');
    const failure = await awaitFinalCheckpoints(chunks.context, config.shutdown.timeoutMs);
    if (failure !== undefined) this.#world.note('log', `${machine.name} stops without checkpoints: ${failure}`);
    this.kill([machine]);
  }

  kill(machines: readonly Machine[] = this.machines): void {
    for (const machine of machines) {
      this.#processes.get(machine)?.crash();
      this.#processes.delete(machine);
    }
  }

  async restart(machines: readonly Machine[] = this.machines): Promise<void> {
    await this.crash(machines);
    await this.start();
  }

  async wipe(machines: readonly Machine[] = this.machines): Promise<void> {
    await this.crash(machines);
    for (const machine of machines) {
      machine.platter = new FakePlatter();
      machine.files = new MemoryChunkFiles();
    }
  }

  /**
   * Lets running time pass. Simulating every tick of a day would take minutes, so all nodes are paused while both of
   * their clocks advance by one stride. They then run for a few seconds, and do the work that has become due.
   */
  async pass(durationMs: number, strideMs: number = dayMs): Promise<void> {
    for (let leftMs = durationMs; leftMs > 0; leftMs -= strideMs) {
      await this.#awaitBackupJobs();
      const skippedMs = Math.min(leftMs, strideMs);
      for (const node of this.#allNodes) node.pausedUntilUs = this.#world.nowUs + skippedMs * 1000;
      await sleep(this.#world, skippedMs + awakeMs);
    }
    await this.#awaitBackupJobs();
  }

  /** Returns the problems that `shortlink info` would show. */
  async problems(): Promise<readonly HealthProblem[]> {
    return newRecentProblems(this.anyNode().tools)();
  }

  /** Returns the `--cluster` flag that a restore of this running cluster from `store` needs, if any. */
  clusterFlag(store: Store): readonly string[] {
    return store.hasLostMarker ? [`--cluster=${this.anyNode().engine.volume.clusterId}`] : [];
  }

  /** Returns a stopped copy of the machines. As with Docker Compose, it includes the object store, but not the backups. */
  async snapshot(): Promise<Installation> {
    await this.crash();
    const copy = new Installation(this.options);
    copy.loadSnapshot(this);
    await this.start();
    return copy;
  }

  loadSnapshot({ machines, stores }: Installation): void {
    for (const [i, machine] of this.machines.entries()) {
      const { platter, files } = defined(machines[i], 'a machine of the snapshot');
      machine.platter = platter.fork();
      machine.files = new MemoryChunkFiles();
      for (const [name, bytes] of files.files) machine.files.files.set(name, bytes.slice());
    }
    this.stores = { ...stores, objects: stores.objects.copy() };
  }

  /** Keeps skipped time from making a job time out, unless it is stuck anyway. */
  async #awaitBackupJobs(): Promise<void> {
    for (
      let waitedMs = 0;
      waitedMs < jobMaxMs && this.#allNodes.some(({ chunks }) => chunks.hasBackupJobs());
      waitedMs += pollMs
    )
      await sleep(this.#world, pollMs);
  }

  /** All schedules and retention periods have their defaults. */
  flagsOf({ name }: Machine, initial: readonly Machine[] = this.machines): readonly string[] {
    const options: Partial<Record<keyof FlatConfig, string | number>> = {
      'node.name': name,
      'data.dir': '/data',
      'peer.advertise': `${name}:8083`,
      'cluster.initialNodes': initial.map((machine) => `${machine.name}=${machine.name}:8083`).join(','),
      'shards.initial': this.options.shards,
      'objectStore.url': this.stores.objects.url,
      'backup.url': this.stores.backups.url,
      'raft.tickMs': 200,
      // With the default limit, the log would still be growing after a century.
      'raft.compactEntries': 200,
    };
    return Object.entries(options).map(([option, value]) => `--${option}=${value}`);
  }

  configOf(machine: Machine): Config {
    const loaded = loadConfig({ argv: this.flagsOf(machine), env: {}, file: undefined });
    if ('problems' in loaded) throw new Error(loaded.problems.map(formatProblem).join('\n'));
    return loaded.config;
  }
}
