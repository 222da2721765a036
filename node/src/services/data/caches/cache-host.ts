// SPDX-License-Identifier: Apache-2.0
// Holds the caches that this node owns (docs/spec/caches.md).
//
// A node serves a cache only under a claim: a random ID that this process has written to the cluster map with a
// compare-and-set. Claims are not persisted, so a restarted process, which has lost the contents, must claim the cache
// again and start a new epoch.
//
// A claim alone is not enough, because a partitioned owner does not learn that it was replaced. The owner therefore
// also needs a lease, which lasts `leaseMs` from the start of a linearizable read of the map. The next owner waits
// `takeoverMs`, unless the previous owner has stopped serving and handed over its contents.
import { toHex } from '@shortlink/common/bytes.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { cacheNamed } from '../../../core/cluster/caches.ts';
import type { CacheInfo, ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { CacheBatch, CacheReply, CacheResponse } from '../../../ports/cache-peers.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Random } from '../../../ports/random.ts';
import type { CacheDirectory } from './cache-directory.ts';
import type { CommandContext } from './commands/command.ts';
import { executeBatch } from './commands/table.ts';
import { CacheStore } from './store/cache-store.ts';

const leaseMs = 1600;
/** How long a new owner waits before serving. It exceeds `leaseMs` to allow for clocks that run at different rates. */
export const takeoverMs = 2000;
/**
 * A request renews the lease if the lease is at least this old. Only requests renew the lease, so an idle cache causes
 * no Raft traffic.
 */
const renewAfterMs = 400;
/**
 * The maximum number of expired entries that one tick removes from a cache. This bounds the pause when many entries
 * expire together.
 */
const expiriesPerTick = 20_000;

/** A cache that this node owns, or is claiming. */
export interface Holding extends CommandContext {
  readonly name: string;
  readonly claim: string;
  readonly replaces: string;
  readonly keepsContents: boolean;
  /** The time from which this node may serve the cache. Undefined until the claim appears in the cluster map. */
  servesFromMs: number | undefined;
  /** Set when a handover starts. The cache is never served under this claim again. */
  isFrozen: boolean;
  isProposing: boolean;
}

export interface CacheHostOptions {
  readonly nodeId: NodeId;
  readonly directory: CacheDirectory;
  readonly clock: Clock;
  readonly random: Random;
  /**
   * If the total size of this node's caches exceeds this capacity, the size limit of each cache is reduced
   * proportionally.
   */
  readonly capacityBytes: number;
}

export class CacheHost {
  readonly #options: CacheHostOptions;
  readonly #holdings = new Map<string, Holding>();
  /** The cache contents that other nodes are handing over to this node. They count towards `capacityBytes`. */
  readonly #arriving = new Map<string, CacheStore>();
  /** The start time of the latest successful read of the cluster map. */
  #confirmedAtMs = -Infinity;
  #renewal: Promise<void> | undefined;

  constructor(options: CacheHostOptions) {
    this.#options = options;
    options.directory.onMap((map) => this.#useMap(map));
  }

  get holdings(): ReadonlyMap<string, Holding> {
    return this.#holdings;
  }

  /**
   * Executes a batch if this node can serve the cache immediately. Otherwise it executes nothing and returns undefined.
   */
  tryExecute(batch: CacheBatch): readonly CacheReply[] | undefined {
    const holding = this.#holdings.get(batch.cache);
    if (holding?.servesFromMs === undefined || holding.isFrozen) return undefined;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs < holding.servesFromMs) return undefined;
    const ageMs = nowMs - this.#confirmedAtMs;
    if (ageMs >= renewAfterMs) this.#renewal ??= this.#renew(nowMs);
    if (ageMs >= leaseMs) return undefined;
    holding.store.nowMs = Math.floor(nowMs);
    return executeBatch(holding, batch);
  }

  /** Like `tryExecute`, but waits for a lease renewal that is in progress. */
  async execute(batch: CacheBatch): Promise<CacheResponse> {
    let replies = this.tryExecute(batch);
    if (replies === undefined && this.#renewal !== undefined) {
      await this.#renewal;
      replies = this.tryExecute(batch);
    }
    if (replies !== undefined) return { type: 'done', replies };
    const { servesFromMs = Infinity, isFrozen = false } = this.#holdings.get(batch.cache) ?? {};
    const isOwner = !isFrozen && servesFromMs <= this.#options.clock.monotonicMs();
    return { type: 'rejected', reason: isOwner ? 'its owner cannot reach the meta group' : 'its owner is changing' };
  }

  /** Proposes this node as the owner, with the contents that the current owner has handed over, if any. */
  async claim(cache: CacheInfo, contents?: CacheStore): Promise<void> {
    const { random, clock } = this.#options;
    const holding: Holding = {
      name: cache.name,
      claim: toHex(random.bytes(12)),
      replaces: cache.claim,
      keepsContents: contents !== undefined,
      store: contents ?? new CacheStore(cache.sizeBytes),
      wallMs: () => clock.nowMs(),
      cursorTag: 1 + random.int(2 ** 28),
      servesFromMs: undefined,
      isFrozen: false,
      isProposing: false,
    };
    this.#holdings.set(cache.name, holding);
    await this.#propose(holding);
  }

  /** Reserves capacity for a cache that is being handed over. Pass `undefined` to release it. */
  reserve(name: string, store: CacheStore | undefined): void {
    if (store === undefined) this.#arriving.delete(name);
    else this.#arriving.set(name, store);
    const { map } = this.#options.directory;
    if (map !== undefined) this.#resize(map);
  }

  /** Removes expired entries and proposes unconfirmed claims again. Call it about once a second. */
  tick(): void {
    for (const holding of this.#holdings.values()) {
      if (holding.servesFromMs === undefined) void this.#propose(holding);
      if (holding.isFrozen) continue;
      holding.store.nowMs = Math.floor(this.#options.clock.monotonicMs());
      holding.store.removeExpired(expiriesPerTick);
    }
  }

  async #propose(holding: Holding): Promise<void> {
    if (holding.isProposing) return;
    const { directory, nodeId } = this.#options;
    const { name, replaces, claim, keepsContents } = holding;
    holding.isProposing = true;
    await directory.propose({ type: 'claimCache', name, replaces, nodeId, claim, keepsContents });
    holding.isProposing = false;
  }

  /**
   * Renews the lease by rereading the cluster map. One lease covers all of this node's caches, because each read also
   * drops any cache that the node no longer owns.
   */
  async #renew(startMs: number): Promise<void> {
    if (await this.#options.directory.refresh()) this.#confirmedAtMs = startMs;
    this.#renewal = undefined;
  }

  #useMap(map: ClusterMap): void {
    const { nodeId, clock } = this.#options;
    for (const holding of this.#holdings.values()) {
      const claim = cacheNamed(map, holding.name)?.claim;
      if (claim === holding.claim)
        holding.servesFromMs ??= clock.monotonicMs() + (holding.keepsContents ? 0 : takeoverMs);
      else if (claim !== holding.replaces) this.#holdings.delete(holding.name);
    }
    for (const cache of map.caches ?? [])
      if (cache.owner === nodeId && !this.#holdings.has(cache.name)) void this.claim(cache);
    this.#resize(map);
  }

  #resize(map: ClusterMap): void {
    const caches = map.caches?.filter(({ name }) => this.#holdings.has(name) || this.#arriving.has(name)) ?? [];
    const share = Math.min(1, this.#options.capacityBytes / caches.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0));
    for (const { name, sizeBytes } of caches) {
      const holding = this.#holdings.get(name);
      const store = holding?.isFrozen === false ? holding.store : this.#arriving.get(name);
      store?.resize(Math.floor(sizeBytes * share));
    }
  }
}
