// SPDX-License-Identifier: Apache-2.0
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterMap } from '../../src/core/cluster/cluster-map.ts';
import type { CacheArgs, CacheReply } from '../../src/ports/cache-peers.ts';
import { callWithin } from '../../src/ports/deadline.ts';
import { startCacheThread } from '../process/cache-thread.ts';
import type { CacheThread } from '../process/cache-thread.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimProcess } from '../process/sim-process.ts';
import type { Connections } from './call-node.ts';

export interface CacheUsersOptions extends Connections {
  readonly nodes: readonly SimNode[];
  readonly newestMap: () => ClusterMap | undefined;
  readonly isWanted: boolean;
}

interface Write {
  readonly calledUs: number;
  /**
   * The time of the acknowledgement. It is Infinity while the outcome is unknown, because such a write may take effect
   * at any later time.
   */
  ackedUs: number;
}

const cache = 'sim';
const timeoutMs = 3000;
const thinkUs = 300_000;
const ttlMs = 3000;
/** The maximum real duration of the TTL. It is longer than `ttlMs`, because a node's clock may run up to 1% slow. */
const ttlMaxUs = ttlMs * 1020;

/**
 * Simulates a cache client at each node. The clients overwrite and delete one key, let a second key expire, and
 * increment counters. A cache may lose any key, but it must never serve an outdated value or apply an increment twice.
 */
export class CacheUsers {
  readonly #options: CacheUsersOptions;
  readonly #threads = new WeakMap<SimProcess, CacheThread>();
  /** The writes to each key. The value that a write stores is the index of that write in the list. */
  readonly #writes = { changing: [] as Write[], expiring: [] as Write[] };
  #increments = 0;
  #isStopped = false;

  constructor(options: CacheUsersOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#options.isWanted) for (const node of this.#options.nodes) void this.#use(node);
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #use(node: SimNode): Promise<void> {
    const { world, newestMap, violations } = this.#options;
    const random = world.random(`cache user at ${node.name}`);
    const operations = [
      async () => this.#write(node, 'changing', (value) => ['set', 'changing', value]),
      async () => this.#write(node, 'changing', () => ['del', 'changing']),
      async () => this.#write(node, 'expiring', (value) => ['set', 'expiring', value, 'px', String(ttlMs), 'nx']),
      async () => this.#increment(node),
    ];
    for (; !this.#isStopped; await world.sleep(random.int(thinkUs))) {
      const { process } = node;
      const map = newestMap();
      if (process === undefined || map === undefined) continue;
      if (!this.#threads.has(process)) this.#threads.set(process, startCacheThread(world, process));
      const command = { type: 'putCache', cache: { name: cache, sizeBytes: cacheLimits.minBytes } } as const;
      if (map.caches === undefined) void this.#threads.get(process)?.node.directory.propose(command);
      const operation = random.chance(0.5) ? random.pick(operations)() : this.#read(node);
      await operation.catch((error: unknown) => violations.add('responses', `a cache client failed: ${String(error)}`));
    }
  }

  async #write(node: SimNode, key: 'changing' | 'expiring', argsOf: (value: string) => CacheArgs): Promise<void> {
    const { world } = this.#options;
    const write = { calledUs: world.nowUs, ackedUs: Infinity };
    const index = this.#writes[key].push(write) - 1;
    if ((await this.#call(node, [argsOf(String(index))])) !== undefined) write.ackedUs = world.nowUs;
  }

  /** Each increment has its own key, so a result above 1 means that the increment was applied more than once. */
  async #increment(node: SimNode): Promise<void> {
    const [sum = 1] = (await this.#call(node, [['incr', `counter ${this.#increments++}`]])) ?? [];
    if (sum !== 1)
      this.#options.violations.add('cached increments', `an increment sent to ${node.name} was applied more than once`);
  }

  async #read(node: SimNode): Promise<void> {
    const { world, violations } = this.#options;
    const calledUs = world.nowUs;
    const [changing, expiring] =
      (await this.#call(node, [
        ['get', 'changing'],
        ['get', 'expiring'],
      ])) ?? [];
    const ackedUsOf = (writes: readonly Write[], value: unknown): number =>
      typeof value === 'string' ? (writes[Number(value)]?.ackedUs ?? Infinity) : Infinity;
    const writtenUs = ackedUsOf(this.#writes.changing, changing);
    if (this.#writes.changing.some((later) => later.calledUs > writtenUs && later.ackedUs < calledUs))
      violations.add('cached values', `${node.name} served a value that had been overwritten or deleted`);
    if (calledUs > ackedUsOf(this.#writes.expiring, expiring) + ttlMaxUs)
      violations.add('cached values', `${node.name} served a value after its TTL`);
  }

  /** Runs cache commands atomically on a node. Returns undefined if the call failed. */
  async #call({ process }: SimNode, commands: readonly CacheArgs[]): Promise<readonly CacheReply[] | undefined> {
    const thread = process && this.#threads.get(process);
    if (process === undefined || thread === undefined) return undefined;
    const replies = thread
      .arrival()
      .then(async () => thread.node.execute({ cache, commands, isAtomic: true }, callWithin(process.clock, timeoutMs)));
    return Promise.race([replies, process.death.then(() => undefined)]).catch((error: unknown) => {
      if (error instanceof ServiceError) return undefined;
      throw error;
    });
  }
}
