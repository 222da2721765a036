// SPDX-License-Identifier: Apache-2.0
// Owns a node's search index: keeps it current, serves queries, and rebuilds it if it is corrupt.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { CancelTimer, Timers } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { IndexLimit, SearchEndpoint, SearchIndex, SearchStorage } from '../../../ports/search-index.ts';
import type { ReadOptions } from '../../../ports/shards.ts';
import { retryMoved } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { ClickRanking } from './click-ranking.ts';
import type { RankingKind } from './click-ranking.ts';
import { mayLackLinks, readEvictedLinks, truncationMs } from './evicted-links.ts';
import type { EvictedLinks } from './evicted-links.ts';
import { FeedRunner } from './feed-runner.ts';
import { decodeIndexMessage, encodeIndexMessage, isIndexRequest } from './index-messages.ts';
import type { IndexRequest, IndexResponse } from './index-messages.ts';
import { LinkFeed } from './link-feed.ts';
import type { LinkSource } from './read-links.ts';

export interface IndexerDependencies extends LinkSource {
  readonly timers: Timers;
  readonly storage: SearchStorage;
  /**
   * Called when an index operation fails. If `isDiscarded` is true, the index is deleted and the next query rebuilds
   * it.
   */
  readonly onFailure: (error: unknown, isDiscarded: boolean) => void;
}

interface OpenIndex {
  readonly index: SearchIndex;
  readonly runners: Map<ShardId, FeedRunner>;
}

const catchUpMaxMs = 2000;
/** Updates lost in a crash are read again from the log, so commits can be infrequent. */
const commitIntervalMs = 5000;
/** A scan changes most pages of the index within seconds, and each commit copies all changed pages. */
const scanCommitIntervalMs = 30_000;

export class Indexer {
  readonly #dependencies: IndexerDependencies;
  #open: OpenIndex | undefined;
  #rankings: Partial<Record<RankingKind, ClickRanking>> = {};
  #cancelCommit: CancelTimer | undefined;
  #limitReached: IndexLimit | undefined;
  #isStopped = false;

  constructor(dependencies: IndexerDependencies) {
    this.#dependencies = dependencies;
  }

  get linkCount(): number {
    return this.#open?.index.linkCount ?? 0;
  }

  get isComplete(): boolean {
    const open = this.#open;
    return open?.index.isTruncated === false && [...open.runners.values()].every((runner) => runner.isFollowing);
  }

  get limitReached(): IndexLimit | undefined {
    return this.#limitReached;
  }

  /** Opens the index and keeps it current. The first query also does so. */
  open(): void {
    if (!this.#isStopped) this.#write((open) => this.#followShards(open), this.#dependencies.shards.map());
  }

  /** Deletes the index to release its disk space. If it was in use, a smaller one is built. */
  giveWay(): void {
    this.#reopen(() => this.#dependencies.storage.remove());
  }

  readonly query: SearchEndpoint = async (bytes, timeoutMs) => {
    const request = decodeIndexMessage(bytes, isIndexRequest);
    if (request === undefined) return undefined;
    const waitMs = Math.min(catchUpMaxMs, timeoutMs / 2);
    const reading = readWithin(this.#dependencies.clock, (timeoutMs * 3) / 4);
    // If the first attempt finds that the index is corrupt, the second attempt uses a newly created index.
    const response = (await this.#attempt(request, waitMs, reading)) ?? (await this.#attempt(request, waitMs, reading));
    return response && encodeIndexMessage(response);
  };

  stop(): void {
    this.#isStopped = true;
    this.#write(({ index }) => index.commit());
    this.#close();
  }

  async #attempt(request: IndexRequest, waitMs: number, reading: ReadOptions): Promise<IndexResponse | undefined> {
    this.open();
    const open = this.#open;
    if (open === undefined) return undefined;
    const { index, runners } = open;
    const caughtUp = await Promise.all(
      [...runners.values()].map(async (runner) =>
        request.isForAliases === true ? runner.catchUpWithAliases(waitMs) : runner.catchUp(waitMs),
      ),
    );
    // Rank after catching up, because clicks are recorded only for links that are already indexed.
    if (request.byClicks === true && this.#open === open)
      caughtUp.push(await this.#rank(index, request.type === 'tags' ? 'tagClicks' : 'clicks', waitMs / 2));
    if (request.byLastClick === true && this.#open === open)
      caughtUp.push(await this.#rank(index, 'lastClick', waitMs / 2));
    // Missing clicks only add candidates to this filter, and the caller checks each of them.
    else if (request.filter.unusedSinceMs !== undefined && this.#open === open)
      await this.#rank(index, 'lastClick', waitMs / 2);
    const evicted = mayLackLinks(index, request)
      ? await retryMoved(async () => readEvictedLinks({ ...this.#dependencies, index }, request, reading)).catch(
          asServiceError,
        )
      : undefined;
    if (this.#open !== open) return undefined;
    try {
      if (evicted instanceof ServiceError) return { ...resultsOf(index, request), complete: false };
      const results = resultsWith(open, request, evicted);
      const indexedLinks = [...runners.values()].some((runner) => runner.isBuilding) ? index.linkCount : undefined;
      return { ...results, indexedLinks, complete: caughtUp.every(Boolean) && results.truncated === undefined };
    } catch (error) {
      // A query that changes nothing is no reason to close the index. A failed write may undo earlier updates.
      if (evicted !== undefined || this.#dependencies.storage.isUnusable(error)) this.#fail(error);
      else this.#dependencies.onFailure(error, false);
      return undefined;
    }
  }

  async #rank(index: SearchIndex, by: RankingKind, waitMs: number): Promise<boolean> {
    const { storage, ...dependencies } = this.#dependencies;
    this.#rankings[by] ??= new ClickRanking({
      ...dependencies,
      index,
      by,
      hasSpace: () => storage.hasSpace(),
      onFailure: (error) => this.#fail(error),
    });
    return this.#rankings[by].refresh(waitMs);
  }

  /** Runs `use` if the index is open. If `map` is given, the index is opened first. */
  #write(use: (open: OpenIndex) => void, map?: ClusterMap): void {
    try {
      if (map !== undefined) this.#open ??= this.#start(map);
      if (this.#open !== undefined) use(this.#open);
    } catch (error) {
      this.#fail(error);
    }
  }

  #reopen(whileClosed: () => void): void {
    const map = this.#open && this.#dependencies.shards.map();
    this.#close();
    whileClosed();
    this.#write((open) => this.#followShards(open), map);
  }

  #start(map: ClusterMap): OpenIndex {
    // Without `keepsExpiredLinks`, an index that names the default retention has discarded expired links.
    const unlimited = map.policy.keepsExpiredLinks === true ? 'default' : 'Infinity';
    const { storage, historyMs, keepExpiredMs = unlimited } = this.#dependencies;
    const index = storage.open(
      `cluster ${map.clusterId}, ${historyMs} ms of history, retention ${keepExpiredMs}, original creation times`,
    );
    this.#limitReached = index.limitReached;
    this.#scheduleCommit();
    return { index, runners: new Map() };
  }

  /** Keeps one feed for each shard. After a split or merge, the old entries stay searchable while the new shards are scanned. */
  #followShards({ index, runners }: OpenIndex): void {
    const { shards, clock, timers, storage, historyMs, keepExpiredMs } = this.#dependencies;
    const current = shards.map()?.shards ?? [];
    for (const [id, runner] of runners) {
      if (current.some((shard) => shard.id === id)) continue;
      runner.stop();
      runners.delete(id);
    }
    const hasSpace = (): boolean => storage.hasSpace();
    const onFailure = (error: unknown): void => this.#fail(error);
    const added = current.filter(({ id }) => !runners.has(id));
    if (added.length > 0) index.keepProgress(current.map(({ id }) => id));
    for (const shard of added) {
      const feed = new LinkFeed({ shards, clock, index, historyMs, keepExpiredMs }, shard);
      runners.set(shard.id, new FeedRunner(feed, { clock, timers, hasSpace, onFailure }));
    }
  }

  #scheduleCommit(uncommittedMs = commitIntervalMs): void {
    this.#cancelCommit = this.#dependencies.timers.after(commitIntervalMs, () => {
      const isBuilding = this.#open !== undefined && isScanning(this.#open);
      const isDue = !isBuilding || uncommittedMs >= scanCommitIntervalMs;
      this.#scheduleCommit((isDue ? 0 : uncommittedMs) + commitIntervalMs);
      this.#write((open) => {
        if (isDue) open.index.commit();
        const needsNewFeeds = !isBuilding && open.index.rescanIfRoom();
        this.#limitReached = open.index.limitReached;
        if (needsNewFeeds) this.#reopen(() => {});
        else this.#followShards(open);
      });
    });
  }

  /**
   * Closes the index after a failure. Closing discards the uncommitted updates. The next query reopens the index and
   * reads those updates from the Raft log again.
   */
  #fail(error: unknown): void {
    const { storage, onFailure } = this.#dependencies;
    const isUnusable = storage.isUnusable(error);
    onFailure(error, isUnusable);
    this.#close();
    if (isUnusable) storage.remove();
  }

  #close(): void {
    this.#cancelCommit?.();
    for (const ranking of Object.values(this.#rankings)) ranking.stop();
    this.#rankings = {};
    for (const runner of this.#open?.runners.values() ?? []) runner.stop();
    this.#open?.index.close();
    this.#open = undefined;
  }
}

function isScanning({ runners }: OpenIndex): boolean {
  return [...runners.values()].some((runner) => runner.isScanning);
}

type Results = Omit<IndexResponse, 'complete'>;

function resultsWith({ index }: OpenIndex, request: IndexRequest, evicted: EvictedLinks | undefined): Results {
  const { links = [], clicks = [] } = evicted ?? {};
  const truncatedAtMs = truncationMs(index, request);
  const truncated = mayLackLinks(index, request) || undefined;
  return index.including(links, () => {
    if (clicks.length > 0) index.setClicks(clicks);
    return { ...resultsOf(index, request), truncated, truncatedAtMs };
  });
}

function resultsOf(index: SearchIndex, request: IndexRequest): Results {
  const { type, filter, each, summarize, byClicks = false, countUpTo, limit, after } = request;
  if (type === 'creators')
    return { hits: [], tags: [], creators: index.countCreators(filter, limit, request.afterTag) };
  if (type === 'tags')
    return { hits: [], tags: index[byClicks ? 'rankTags' : 'countTags'](filter, limit, request.afterTag) };
  if (each !== undefined) {
    const codes = each.map((one) => index.find(one, limit).map(({ code }) => code));
    return { hits: [], tags: [], codes };
  }
  if (request.similarTo !== undefined)
    return { hits: [], tags: [], codes: request.similarTo.map((code) => index.similarCodes(code, limit)) };
  if (summarize !== undefined)
    return { hits: [], tags: [], summary: index.summarize({ ...filter, ...summarize }, byClicks) };
  const hits = index[finderOf(request)](filter, limit, after);
  return { hits, tags: [], total: countUpTo && index.count(filter, countUpTo) };
}

function finderOf({ byClicks, byLastClick, byRelevance, oldestFirst }: IndexRequest) {
  if (byClicks === true) return 'findByClicks';
  if (byLastClick === true) return 'findByLastClick';
  if (byRelevance === true) return 'findByRelevance';
  return oldestFirst === true ? 'findOldest' : 'find';
}
