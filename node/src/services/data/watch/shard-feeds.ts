// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { ShardFeed } from './shard-feed.ts';
import type { FeedTools } from './shard-feed.ts';

interface SharedFeed {
  readonly feed: ShardFeed;
  users: number;
}

/** The interval for polling local replicas. Polling an idle shard is almost free. */
const pollIntervalMs = 10;

/** Maintains and polls one feed for each shard that has subscribers on this thread. */
export class ShardFeeds {
  readonly #tools: FeedTools;
  readonly #feeds = new Map<ShardId, SharedFeed>();
  #isPolling = false;

  constructor(tools: FeedTools) {
    this.#tools = tools;
  }

  /** Returns a shard's feed. The caller must release it with `leave`. */
  use(shard: ShardId): ShardFeed {
    const shared = this.#feeds.get(shard) ?? { feed: new ShardFeed(shard, this.#tools), users: 0 };
    this.#feeds.set(shard, shared);
    shared.users++;
    if (!this.#isPolling) this.#schedulePoll();
    return shared.feed;
  }

  leave(shard: ShardId): void {
    const shared = defined(this.#feeds.get(shard), 'feed in use');
    shared.users--;
    if (shared.users === 0) this.#feeds.delete(shard);
  }

  #schedulePoll(): void {
    this.#isPolling = this.#feeds.size > 0;
    if (!this.#isPolling) return;
    this.#tools.timers.after(pollIntervalMs, () => {
      for (const { feed } of this.#feeds.values()) feed.poll();
      this.#schedulePoll();
    });
  }
}
