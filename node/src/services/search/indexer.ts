// SPDX-License-Identifier: Apache-2.0
// Owns the search index of a node: keeps it current, answers queries, and rebuilds it after a failure.
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { CancelTimer, Clock, Timers } from '../../ports/clock.ts';
import type { SearchEndpoint, SearchIndex, SearchStorage } from '../../ports/search-index.ts';
import type { Shards } from '../../ports/shards.ts';
import { ClickRanking } from './click-ranking.ts';
import { FeedRunner } from './feed-runner.ts';
import { decodeIndexMessage, encodeIndexMessage, isIndexRequest } from './index-messages.ts';
import type { IndexRequest, IndexResponse } from './index-messages.ts';
import { LinkFeed } from './link-feed.ts';

export interface IndexerDependencies {
  readonly shards: Shards;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly storage: SearchStorage;
  /** Called with the reason when the index is deleted. The next query rebuilds it. */
  readonly onDiscard: (error: unknown) => void;
}

interface OpenIndex {
  readonly index: SearchIndex;
  readonly runners: readonly FeedRunner[];
}

const catchUpMaxMs = 2000;
/** Updates that a crash loses are read again from the log, so commits can be rare. */
const commitIntervalMs = 5000;

export class Indexer {
  readonly #dependencies: IndexerDependencies;
  #open: OpenIndex | undefined;
  #ranking: ClickRanking | undefined;
  #cancelCommit: CancelTimer | undefined;
  #isStopped = false;

  constructor(dependencies: IndexerDependencies) {
    this.#dependencies = dependencies;
  }

  get linkCount(): number {
    return this.#open?.index.linkCount ?? 0;
  }

  get isComplete(): boolean {
    return this.#open?.index.isTruncated === false && this.#open.runners.every((runner) => runner.isFollowing);
  }

  readonly query: SearchEndpoint = async (bytes, timeoutMs) => {
    const request = decodeIndexMessage(bytes, isIndexRequest);
    if (request === undefined) return undefined;
    const waitMs = Math.min(catchUpMaxMs, timeoutMs / 2);
    // If the first attempt finds the index damaged, the second uses a new one.
    const response = (await this.#attempt(request, waitMs)) ?? (await this.#attempt(request, waitMs));
    return response && encodeIndexMessage(response);
  };

  stop(): void {
    this.#isStopped = true;
    this.#commit();
    this.#close();
  }

  async #attempt(request: IndexRequest, waitMs: number): Promise<IndexResponse | undefined> {
    const map = this.#dependencies.shards.map();
    if (map === undefined || this.#isStopped) return undefined;
    try {
      this.#open ??= this.#start(map);
      const { index, runners } = this.#open;
      const caughtUp = await Promise.all(runners.map(async (runner) => runner.catchUp(waitMs)));
      // Only links that are already in the index get their clicks.
      if (request.byClicks === true && this.#isOpen(index)) caughtUp.push(await this.#rank(index, waitMs / 2));
      if (!this.#isOpen(index)) return undefined;
      return { ...resultsOf(index, request), complete: caughtUp.every(Boolean) && !index.isTruncated };
    } catch (error) {
      this.#discard(error);
      return undefined;
    }
  }

  async #rank(index: SearchIndex, waitMs: number): Promise<boolean> {
    const { storage, ...dependencies } = this.#dependencies;
    this.#ranking ??= new ClickRanking({
      ...dependencies,
      index,
      hasSpace: () => storage.hasSpace(),
      onFailure: (error) => this.#discard(error),
    });
    return this.#ranking.refresh(waitMs);
  }

  #isOpen(index: SearchIndex): boolean {
    return this.#open?.index === index;
  }

  #start(map: ClusterMap): OpenIndex {
    const { shards, clock, timers, storage } = this.#dependencies;
    const index = storage.open(`cluster ${map.clusterId}`);
    // Reading the progress may fail, and the index must be closed then.
    this.#open = { index, runners: [] };
    const feeds = map.shards.map((shard) => new LinkFeed({ shards, clock, index }, shard));
    const hasSpace = (): boolean => storage.hasSpace();
    const onFailure = (error: unknown): void => this.#discard(error);
    this.#scheduleCommit();
    return { index, runners: feeds.map((feed) => new FeedRunner(feed, { clock, timers, hasSpace, onFailure })) };
  }

  #scheduleCommit(): void {
    this.#cancelCommit = this.#dependencies.timers.after(commitIntervalMs, () => {
      this.#scheduleCommit();
      this.#commit();
    });
  }

  #commit(): void {
    try {
      this.#open?.index.commit();
    } catch (error) {
      this.#discard(error);
    }
  }

  #discard(error: unknown): void {
    this.#dependencies.onDiscard(error);
    this.#close();
    this.#dependencies.storage.remove();
  }

  #close(): void {
    this.#cancelCommit?.();
    this.#ranking?.stop();
    this.#ranking = undefined;
    for (const runner of this.#open?.runners ?? []) runner.stop();
    this.#open?.index.close();
    this.#open = undefined;
  }
}

function resultsOf(
  index: SearchIndex,
  { type, filter, byClicks = false, limit, after }: IndexRequest,
): Omit<IndexResponse, 'complete'> {
  if (type === 'links') return { hits: index[byClicks ? 'findByClicks' : 'find'](filter, limit, after), tags: [] };
  return { hits: [], tags: index[byClicks ? 'rankTags' : 'countTags'](filter.creatorId, limit) };
}
