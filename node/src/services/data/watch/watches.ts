// SPDX-License-Identifier: Apache-2.0
// The watch service. To open a watch, it validates the watched items, decodes the resume token, and creates one
// `ShardWatch` for each shard that can hold those items. All watches on a thread share one `ShardFeed` per shard.
// `Watch` describes the events that a client then receives.
import type { Timers } from '../../../ports/clock.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { checkInterest, inOrder, interestByShard } from './interest.ts';
import type { Interest } from './interest.ts';
import { ShardFeeds } from './shard-feeds.ts';
import { initialPosition, ShardWatch } from './shard-watch.ts';
import { decodeWatchToken, encodeWatchToken, fromNow, watchedHash } from './watch-token.ts';
import { Watch } from './watch.ts';

export interface WatchService {
  /** The number of open watches. */
  readonly count: number;
  /**
   * Sends the current state of the watched items, then their changes. A token from an earlier event resumes from that
   * event, and `now` sends only changes.
   * @throws ServiceError
   */
  open(interest: Interest, token?: string): Watch;
}

type Dependencies = ServiceDependencies & { readonly timers: Timers };

/** Pass `feeds` to share them with other services on this thread. */
export function newWatchService(
  dependencies: Dependencies,
  feeds: ShardFeeds = new ShardFeeds(dependencies),
): WatchService {
  return new Watches(dependencies, feeds);
}

class Watches implements WatchService {
  readonly #dependencies: Dependencies;
  readonly #feeds: ShardFeeds;
  count = 0;

  constructor(dependencies: Dependencies, feeds: ShardFeeds) {
    this.#dependencies = dependencies;
    this.#feeds = feeds;
  }

  open(requested: Interest, token?: string): Watch {
    checkInterest(requested);
    const interest = inOrder(requested);
    const { shards, sha256 } = this.#dependencies;
    const map = currentMap(shards);
    const hash = watchedHash(sha256, map.clusterId, interest);
    const known = token === undefined ? undefined : decodeWatchToken(hash, token);
    // A token lists every shard that it covers. If a current shard is missing from the token, a split or merge has
    // happened since the token was issued. The client may then hold deleted keys and needs a reset.
    let positions = [...interestByShard(map, interest).keys()].every((shard) => known?.has(shard)) ? known : undefined;
    const beginsWithReset = token !== undefined && token !== fromNow && positions === undefined;
    const watch = new Watch({
      tools: this.#dependencies,
      parts: (wake) => {
        const parts = [...interestByShard(currentMap(shards), interest)].map(
          ([shard, part]) =>
            new ShardWatch(this.#feeds.use(shard), part, positions?.get(shard) ?? initialPosition, wake),
        );
        positions = undefined;
        return parts;
      },
      leave: ({ feed }) => this.#feeds.leave(feed.shard),
      token: (watched) => encodeWatchToken(hash, new Map(watched.map(({ feed, position }) => [feed.shard, position]))),
      beginsWithReset,
      beginsWithBookmark: token === fromNow,
      onClose: () => this.count--,
    });
    this.count++;
    return watch;
  }
}
