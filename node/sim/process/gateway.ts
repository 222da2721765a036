// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { options } from '../../src/config/options.ts';
import type { Link } from '../../src/core/links/rows/link.ts';
import type { KvRow } from '../../src/core/statemachine/reads/base/reads.ts';
import type { FromEngine, ToEngine } from '../../src/engine/client/channel.ts';
import { serveEngine } from '../../src/engine/client/engine-server.ts';
import { RemoteEngine } from '../../src/engine/client/remote-engine.ts';
import { ShardsClient } from '../../src/engine/client/shards-client.ts';
import type { EngineApi } from '../../src/engine/contract/engine-api.ts';
import { LeasedResolver } from '../../src/engine/links/cache/leased-resolver.ts';
import { LinkCache } from '../../src/engine/links/cache/link-cache.ts';
import type { LocalChunkReader } from '../../src/engine/links/cache/local-chunk-reader.ts';
import type { AdminRequest, AdminResponse } from '../../src/ports/admin.ts';
import type { Timers } from '../../src/ports/clock.ts';
import type { Shards } from '../../src/ports/shards.ts';
import { EventService } from '../../src/services/admin/audit-log/events.ts';
import { Acks } from '../../src/services/data/acks/acks.ts';
import { newKvService } from '../../src/services/data/kv/kv.ts';
import type { KvService } from '../../src/services/data/kv/kv.ts';
import type { KvWriteResult, KvWriteRequest } from '../../src/services/data/kv/write-many.ts';
import { newCountBuffer } from '../../src/services/data/series/count-buffer.ts';
import type { CountBuffer } from '../../src/services/data/series/count-buffer.ts';
import { SeriesReader } from '../../src/services/data/series/series-reader.ts';
import { newSeriesService } from '../../src/services/data/series/series.ts';
import type { SeriesService } from '../../src/services/data/series/series.ts';
import { StreamTails } from '../../src/services/data/streams/stream-tails.ts';
import { newStreamService } from '../../src/services/data/streams/streams.ts';
import type { StreamService } from '../../src/services/data/streams/streams.ts';
import { newChangeService } from '../../src/services/data/transactions/transactions.ts';
import type { ChangeService } from '../../src/services/data/transactions/transactions.ts';
import { ShardFeeds } from '../../src/services/data/watch/shard-feeds.ts';
import { newWatchService } from '../../src/services/data/watch/watches.ts';
import type { WatchService } from '../../src/services/data/watch/watches.ts';
import type { NewLink } from '../../src/services/links/fields/link-fields.ts';
import { newImportLinks } from '../../src/services/links/import-export/import-links.ts';
import type { ImportLinks } from '../../src/services/links/import-export/import-links.ts';
import type { ImportedLink } from '../../src/services/links/import-export/imported-link.ts';
import { newLinksService } from '../../src/services/links/links.ts';
import type { LinksService } from '../../src/services/links/links.ts';
import { newRedirectService } from '../../src/services/links/visit/redirect.ts';
import type { Resolution, Resolver } from '../../src/services/links/visit/redirect.ts';
import { StaleLinks } from '../../src/services/links/visit/stale-links.ts';
import type { CreateOutcome } from '../../src/services/links/write/create-request.ts';
import type { ServiceDependencies } from '../../src/services/shared/dependencies.ts';
import type { World } from '../world/world.ts';
import type { SimProcess } from './sim-process.ts';
import type { SimThread } from './sim-thread.ts';
import { connectThreads, soonOf } from './threads.ts';

const linearizable = 'linearizable';
/** The time that a request takes to reach the serving thread. */
const arrivalUs = 100;
/** How many recently used links are resolved again along with each redirect. */
const recentCodes = 12;

export interface GatewayOptions {
  readonly region?: string | undefined;
  readonly engine: EngineApi;
  readonly timeoutMs: number;
  /** True if every process's serving threads read RocksDB directly and can cache all links. */
  readonly hasLargeCaches: boolean;
  /** Wraps the shard client that is used by watches. */
  readonly watchedShards: (shards: Shards) => Shards;
}

/**
 * Serves the simulated clients of a node. It runs the production services for links, keys and streams. These services
 * call the engine as if they ran on another thread.
 */
export class Gateway {
  readonly timeoutMs: number;
  /** Resolves to undefined when the process crashes. */
  readonly death: Promise<undefined>;
  readonly links: LinksService;
  readonly changes: ChangeService;
  readonly events: EventService;
  readonly watches: WatchService;
  readonly streams: StreamService;
  readonly streamTails: StreamTails;
  readonly #acks: Acks;
  /** What services need to run on this gateway's thread. */
  readonly tools: Pick<ServiceDependencies, 'shards' | 'clock' | 'random'> & { readonly timers: Timers };
  readonly counts: CountBuffer;
  readonly seriesReader: SeriesReader;
  readonly series: SeriesService;
  /**
   * Resolves redirects and, as in production by default, falls back to stale reads. The gateway's other methods have no
   * such fallback, because they must stay linearizable.
   */
  readonly staleRedirects: Resolver;
  readonly #world: World;
  readonly #thread: SimThread;
  readonly #shards: ShardsClient;
  readonly #kv: KvService;
  readonly #importLinks: ImportLinks;
  readonly #redirects: Resolver;
  readonly #localChunks: LocalChunkReader | undefined;
  /** Number of redirects served from memory under a read lease. */
  leasedCount = 0;
  #reads = 0;
  #recentCodes: readonly string[] = [];

  constructor(world: World, process: SimProcess, settings: GatewayOptions) {
    const { engine, timeoutMs, hasLargeCaches, watchedShards, region } = settings;
    this.timeoutMs = timeoutMs;
    this.#world = world;
    this.#thread = process.newThread();
    this.death = process.death.then(() => undefined);
    const { clock, store } = process;
    const { timers } = this.#thread;
    const random = process.random.split('gateway');
    const soon = soonOf(world, this.#thread, random.split('soon'));
    const ends = { near: this.#thread, far: process };
    const [near, far] = connectThreads<ToEngine, FromEngine>(world, ends);
    serveEngine(engine, far, soonOf(world, process, random.split('answers')));
    // In half of the processes, the serving threads read RocksDB directly. In the other half, they send each read to
    // the engine.
    const reader = random.chance(0.5) || hasLargeCaches ? store : undefined;
    // Some caches are so small that links are evicted all the time.
    const cacheBytes = random.pick([1_000, 3_000, 1_000_000]);
    const linkCache = new LinkCache(process.linkVersions, hasLargeCaches ? 1_000_000 : cacheBytes);
    this.#localChunks = process.localChunks(this.#thread);
    const { leaseBoard: leases, linkVersions: versions } = process;
    const known = new LeasedResolver({
      leases,
      versions,
      pulse: process.pulse,
      cache: linkCache,
      clock,
      reader: store,
      chunks: this.#localChunks,
    });
    const engineThread = new RemoteEngine(near, soon);
    this.#shards = new ShardsClient({
      engine: engineThread,
      clock,
      timers,
      random,
      reader,
      coldTier: process.connectColdTier(this.#thread),
      linkVersions: process.linkVersions,
      pulse: process.pulse,
      leaseBoard: process.leaseBoard,
      linkCache,
      knownLinks: known,
    });
    const policy = { clock, timeoutMs, consistency: linearizable } as const;
    this.#redirects = newRedirectService(this.#shards, policy, known);
    const [afterMs, maxMs] = [options['redirect.staleAfterMs'].default, options['redirect.staleMaxMs'].default];
    const stale = new StaleLinks({ afterMs, maxMs, clock, timers });
    this.staleRedirects = newRedirectService(this.#shards, policy, known, stale);
    const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();
    const dependencies = { shards: this.#shards, clock, random, sha256, region };
    const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
    this.links = newLinksService(dependencies, { codeLength: 8, destinations });
    this.changes = newChangeService(dependencies, { codeLength: 8, destinations });
    this.#importLinks = newImportLinks({ ...dependencies, policy: { codeLength: 8, destinations } });
    this.events = new EventService(dependencies, 0);
    this.#kv = newKvService(dependencies);
    this.tools = { ...dependencies, timers };
    this.counts = newCountBuffer({ ...dependencies, timers, metrics: { add() {}, set() {} } });
    this.seriesReader = new SeriesReader(dependencies, this.counts);
    this.series = newSeriesService(dependencies, this.counts, this.seriesReader);
    const followed = { ...dependencies, timers, shards: watchedShards(this.#shards) };
    const feeds = new ShardFeeds(followed);
    this.watches = newWatchService(followed, feeds);
    this.streams = newStreamService(dependencies);
    this.#acks = new Acks(dependencies, this.streams);
    this.streamTails = new StreamTails({ ...followed, feeds, streams: this.streams });
  }

  /** The deadline of a request that arrives now. */
  get deadlineMs(): number {
    return this.tools.clock.monotonicMs() + this.timeoutMs;
  }

  /**
   * Returns true if the thread or its machine has been paused since `timeUs`. In that case, a late response is not a
   * violation.
   */
  wasPausedSince(timeUs: number): boolean {
    return this.#thread.pausedUntilUs >= timeUs;
  }

  /** Pauses the serving thread, while the engine continues. */
  pause(durationUs: number): void {
    this.#thread.pause(durationUs);
  }

  /** Resolves after the time that a request needs to reach the serving thread. */
  async arrival(): Promise<void> {
    return new Promise((resolve) => {
      this.#world.after(arrivalUs, resolve, this.#thread);
    });
  }

  /** Creates a link and returns its code. */
  async create(link: NewLink, idempotencyKey: string | undefined, near?: string): Promise<string> {
    const { code } = await this.links.create(link, { deadlineMs: this.deadlineMs, idempotencyKey, near });
    return code;
  }

  routingHint(): string | undefined {
    return this.links.routingHint();
  }

  /** Creates links in one request. Without an idempotency key, the gateway generates one. */
  async createBatch(links: readonly NewLink[], idempotencyKey?: string): Promise<readonly CreateOutcome[]> {
    return this.links.createBatch(links, { deadlineMs: this.deadlineMs, idempotencyKey });
  }

  /** Imports new links, and returns the code of each one that then exists. */
  async importBatch(links: readonly ImportedLink[]): Promise<readonly (string | undefined)[]> {
    const results = await this.#importLinks(links, { deadlineMs: this.deadlineMs, onConflict: 'fail' });
    return results.map(({ status, code }) => (status === 'created' || status === 'exists' ? code : undefined));
  }

  async listLinks(creatorId: string): Promise<readonly Link[]> {
    const query = { creatorId, limit: limits.listMaxLinks };
    const { links } = await this.links.list(query, { deadlineMs: this.deadlineMs, consistency: linearizable });
    return links;
  }

  /** Returns a link's destination, alternating between the API and the redirect path. */
  async destinationOf(code: string): Promise<string> {
    if (this.#reads++ % 2 === 0)
      return (await this.links.get(code, { deadlineMs: this.deadlineMs, consistency: linearizable })).url;
    // Also resolve recently used links, as other visitors would. Those links are then already in the cache when they
    // change.
    const recent = this.#recentCodes.slice(-recentCodes);
    this.#recentCodes = [...recent, code];
    const [resolution] = await Promise.all((await this.#redirects.resolve([code, ...recent])).map(async (one) => one));
    if (isCurrent(resolution)) return resolution.url;
    throw rejectionOf(resolution, code);
  }

  /** Reads a destination from any one replica, and reports the age of the result to `onAge`. */
  async staleDestinationOf(code: string, onAge: (ageMs: number) => void): Promise<string> {
    return (await this.links.get(code, { deadlineMs: this.deadlineMs, consistency: 'stale', onAge })).url;
  }

  /**
   * Returns a link's destination through the redirect path. Every fourth read uses a lease read through the API
   * instead.
   */
  async follow(code: string): Promise<string> {
    if (this.#reads++ % 4 === 0)
      return (await this.links.get(code, { deadlineMs: this.deadlineMs, consistency: 'lease' })).url;
    return this.redirect(code);
  }

  async redirect(code: string): Promise<string> {
    this.#localChunks?.sweep();
    const known = this.#redirects.now?.(code);
    if (known !== undefined) this.leasedCount++;
    const resolution = known ?? (await (await this.#redirects.resolve([code]))[0]);
    if (isCurrent(resolution)) return resolution.url;
    throw rejectionOf(resolution, code);
  }

  async updateLink(code: string, url: string, idempotencyKey: string | undefined): Promise<void> {
    // Give some links optional attributes, so that snapshots, chunks and backups contain rows with and without
    // attributes. The link caches then hold both plain and conditional resolutions.
    const title = url.endsWith('/titled') ? url : undefined;
    const forwardQuery = title === undefined ? undefined : true;
    await this.links.update(code, { url, title, forwardQuery }, { deadlineMs: this.deadlineMs, idempotencyKey });
  }

  async deleteLink(code: string, idempotencyKey: string | undefined): Promise<void> {
    await this.links.delete(code, { deadlineMs: this.deadlineMs, idempotencyKey });
  }

  async restoreLink(code: string, idempotencyKey: string | undefined): Promise<void> {
    await this.links.restore(code, { deadlineMs: this.deadlineMs, idempotencyKey });
  }

  /** Gives a live or deleted link a destination by an import, which needs no idempotency key to be repeated. */
  async replaceLink(code: string, url: string): Promise<void> {
    const row = { code, url, source: { emptyFields: ['forwardQuery'] } };
    const [result] = await this.#importLinks([row], {
      deadlineMs: this.deadlineMs,
      onConflict: 'update',
      keepEdits: false,
    });
    if (result?.status !== 'updated' && result?.status !== 'restored' && result?.status !== 'exists')
      throw new Error(`the import of ${code} returned ${JSON.stringify(result)}`);
  }

  async getKey(key: Uint8Array): Promise<KvRow | undefined> {
    const { row } = await this.#kv.get(key, { deadlineMs: this.deadlineMs, consistency: linearizable });
    return row;
  }

  async putKey(
    key: Uint8Array,
    value: Uint8Array,
    {
      idempotencyKey,
      ifRevision,
    }: { readonly idempotencyKey: string | undefined; readonly ifRevision: number | undefined },
  ): Promise<void> {
    await this.#kv.put({ key, value, ifRevision }, { deadlineMs: this.deadlineMs, idempotencyKey });
  }

  /** Resolves with the new revision once every replica has applied the write. */
  async putKeyEverywhere(key: Uint8Array, idempotencyKey: string): Promise<number> {
    const { deadlineMs } = this;
    return this.#acks.run('all', { deadlineMs, actor: { name: 'writer' } }, async (actor) => {
      return (await this.#kv.put({ key, value: key }, { deadlineMs, idempotencyKey, actor })).revision;
    });
  }

  /** Returns a key's revision as stored on one node's replica. Does not confirm that the replica is up to date. */
  async staleRevisionOf(key: Uint8Array, node: NodeId): Promise<number> {
    return (await this.#kv.get(key, { deadlineMs: this.deadlineMs, consistency: 'stale', node })).row?.revision ?? 0;
  }

  /** Writes and deletes keys in one request. Each key gets a separate result. */
  async writeKeys(
    requests: readonly KvWriteRequest[],
    settle: (index: number, response: KvWriteResult) => void,
  ): Promise<void> {
    await this.#kv.writeMany(requests, { deadlineMs: this.deadlineMs }, settle);
  }

  /** Deletes a key. Returns false if there was nothing to delete. */
  async deleteKey(key: Uint8Array, idempotencyKey: string | undefined): Promise<boolean> {
    const { existed } = await this.#kv.delete(key, { deadlineMs: this.deadlineMs, idempotencyKey });
    return existed;
  }

  async admin(request: AdminRequest): Promise<AdminResponse> {
    return this.#shards.admin(request, { deadlineMs: this.deadlineMs });
  }
}

function isCurrent(resolution: Resolution | undefined): resolution is Extract<Resolution, { readonly url: string }> {
  return (resolution?.kind === 'found' || resolution?.kind === 'conditional') && !('ageMs' in resolution);
}

function rejectionOf(resolution: Resolution | undefined, code: string): ServiceError {
  const kind = resolution?.kind === 'impossibleCode' ? 'notFound' : resolution?.kind;
  const isExpected = kind === 'notFound' || kind === 'gone' || kind === 'unavailable';
  return new ServiceError(isExpected ? kind : 'internal', `following ${code}`);
}
