// SPDX-License-Identifier: Apache-2.0
// Follows the changes of one shard for all watches of a thread. The feed polls the shard's log for the rows that
// changed, and notifies the subscribers that watch those rows. Subscribers then read the current rows through the feed.
// The feed batches these reads, and advances its log position with each read.
import { assert, defined } from '@shortlink/common/assert.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { findShard } from '../../../core/cluster/cluster-map.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Changes } from '../../../core/statemachine/reads/base/change-log.ts';
import type { RangePage, ReadOp, ReadResult } from '../../../core/statemachine/reads/base/reads.ts';
import { readOf } from '../../../core/statemachine/reads/changed-rows.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import { pointId } from '../../../core/statemachine/rows/point-id.ts';
import type { Clock, Timers } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { Shards } from '../../../ports/shards.ts';
import { creatorPageOf, creatorRead, placeOfLink } from '../../links/creator-places.ts';
import type { CreatorPage } from '../../links/creator-places.ts';
import { changeOf } from './changes.ts';
import type { Change } from './changes.ts';
import { ColdReads } from './cold-reads.ts';
import { InterestTable } from './interest-table.ts';
import type { KeyBounds, ShardInterest } from './interest.ts';
import { SharedLog } from './shared-log.ts';
import type { Missed } from './shared-log.ts';
import { SharedReads } from './shared-reads.ts';
import { SharedStates } from './shared-states.ts';
import type { ExactState, ShardChanges } from './shared-states.ts';

export interface FeedTools {
  readonly shards: Shards;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** A subscriber to one shard's feed. */
export interface Subscriber {
  /** Reports that a watched item may have changed after log index `after`. */
  onChange(id: string, point: PointRow, after: number): void;
  /**
   * Reports that any watched item may have changed, because the log was compacted, a changed link's creator is unknown,
   * or the shard was split or merged.
   */
  onChangesLost(): void;
}

const readTimeoutMs = 5000;
/** The polling interval for a shard with no local replica. */
const remotePollIntervalMs = 250;
/** The maximum log reads per poll, so that a burst of changes cannot block the thread. */
const readsPerPollMax = 4;
const pageMaxRows = 1000;
const pageMaxBytes = 128 * 1024;

/**
 * Tracks the changes of one shard. `position` is the log index up to which every subscriber has been notified. While
 * `isWhole` is true, nothing read through this feed is newer than that index.
 */
export class ShardFeed {
  readonly shard: ShardId;
  readonly #tools: FeedTools;
  readonly #subscribers = new InterestTable<Subscriber>();
  readonly #reads: SharedReads;
  readonly #coldReads: ColdReads;
  readonly #log: SharedLog<Subscriber>;
  readonly #states: SharedStates<Subscriber>;
  #position: number | undefined;
  /** The shard revision at `position`, valid while `isWhole`. */
  #revision: Revision = 0;
  /** The highest revision read so far. Responses can arrive out of order. */
  #readRevision: Revision = 0;
  #isWhole = false;
  #isRetired = false;
  #confirmedMs = Number.NEGATIVE_INFINITY;
  #polledMs = Number.NEGATIVE_INFINITY;

  constructor(shard: ShardId, tools: FeedTools) {
    this.shard = shard;
    this.#tools = tools;
    this.#reads = new SharedReads(async (points) => this.#readPoints(points, true), tools.timers);
    this.#coldReads = new ColdReads(async (point) => {
      const [change] = await this.#readPoints([point], false);
      return defined(change, 'row of a cold read');
    }, tools.clock);
    this.#log = new SharedLog(this.#subscribers, async (index) => this.#changesAfter(index));
    this.#states = new SharedStates(this.#subscribers, async (index) => this.#rowsAfter(index));
  }

  get position(): number {
    assert(this.#position !== undefined, 'the feed was not started');
    return this.#position;
  }

  /**
   * Whether the feed has caught up. False while changes after `position` are known to exist, because the rows read so
   * far may then reflect different log indexes.
   */
  get isWhole(): boolean {
    return this.#isWhole && this.#revision >= this.#readRevision;
  }

  /**
   * True once the shard has been split or merged. The feed reports no further changes, and subscribers must switch to
   * the new shards.
   */
  get isRetired(): boolean {
    return this.#isRetired;
  }

  subscribe(interest: ShardInterest, subscriber: Subscriber): void {
    this.#subscribers.add(interest, subscriber);
  }

  unsubscribe(interest: ShardInterest, subscriber: Subscriber): void {
    this.#subscribers.remove(interest, subscriber);
  }

  /** Resolves once a quorum has confirmed, within the last `maxAgeMs`, that the feed is complete up to `position`. */
  async confirm(maxAgeMs: number): Promise<void> {
    if (this.#tools.clock.monotonicMs() - this.#confirmedMs > maxAgeMs) await this.refresh();
  }

  /** Fetches all changes up to now. */
  async refresh(): Promise<void> {
    await this.#reads.refresh();
  }

  /** The maximum number of rows per `read`. */
  get batchLimit(): number {
    return this.#reads.batchSize;
  }

  /**
   * Reads rows in a batch shared with other watches. Cold rows are read separately, so one watch never waits for
   * another watch's cold reads.
   */
  async read(points: readonly PointRow[]): Promise<readonly Change[]> {
    const changes = await this.#reads.read(points);
    return Promise.all(points.map(async (point, i) => changes[i] ?? this.#coldReads.read(point)));
  }

  /** Reads the next keys of a range. */
  async page({ gte, lt }: KeyBounds): Promise<RangePage> {
    const size = { limit: pageMaxRows, maxBytes: pageMaxBytes };
    const [page] = await this.#execute([{ type: 'kvRange', gte, lt, reverse: false, keysOnly: false, ...size }]);
    assert(page?.kind === 'kvRange', 'a range read returns rows');
    return page;
  }

  /**
   * Reads the next page of a creator's links, in creation order. `placeOf` returns the value to pass as `after` in
   * order to resume after a given link.
   */
  async linksOf(creatorId: string, after: Uint8Array): Promise<CreatorPage & { placeOf(link: Link): Uint8Array }> {
    const info = findShard(this.#tools.shards.map(), this.shard) ?? {};
    const [page] = await this.#execute([creatorRead(info, creatorId, after, limits.listMaxLinks)]);
    return { ...creatorPageOf(page), placeOf: (link) => placeOfLink(info, link) };
  }

  /** Reads the next stream names with a prefix. */
  async streamsFrom(prefix: string, after: string): Promise<Extract<ReadResult, { readonly kind: 'streams' }>> {
    const [page] = await this.#execute([{ type: 'streams', prefix, after, limit: pageMaxRows }]);
    assert(page?.kind === 'streams', 'a stream listing returns names');
    return page;
  }

  /**
   * Resolves with the changes that a subscriber missed after log index `index` and before it subscribed to this feed.
   */
  async missedBy(subscriber: Subscriber, index: number): Promise<Missed> {
    return this.#log.missedBy(subscriber, index);
  }

  /**
   * Resolves with a consistent snapshot of a subscriber's changes after `index`; undefined if it would be too large.
   */
  async stateFor(subscriber: Subscriber, index: number): Promise<ExactState | undefined> {
    return this.#states.stateFor(subscriber, index);
  }

  async #rowsAfter(after: number): Promise<ShardChanges | undefined> {
    const [read] = await this.#execute([{ type: 'changedRows', after, withOwners: this.#subscribers.hasCreators }]);
    assert(read?.kind === 'changedRows', 'a changedRows read returns changed rows');
    const rows = read.rows?.map(({ point, result }) => ({ point, change: this.#changeOf(point, result) }));
    return rows && { index: read.index, rows };
  }

  async #changesAfter(index: number): Promise<Changes> {
    const options = readWithin(this.#tools.clock, readTimeoutMs);
    const [changes] = await this.#tools.shards.read(
      this.shard,
      [{ type: 'changes', after: index, withOwners: true }],
      options,
    );
    assert(changes?.kind === 'changes', 'a log read returns changes');
    return changes;
  }

  /** Notifies subscribers of newly applied entries. Polls another node if the local replica is missing or lagging. */
  poll(): void {
    if (this.#checkRetired()) return;
    for (let i = 0; i < readsPerPollMax && this.#position !== undefined; i++) {
      const withOwners = this.#subscribers.hasCreators;
      const changes = this.#tools.shards.localChanges(this.shard, this.#position, withOwners);
      if (changes === undefined || changes.index < this.#position) return this.#pollRemote();
      this.#advance(changes);
      if (changes.isWhole) return;
    }
  }

  #checkRetired(): boolean {
    if (this.#isRetired || this.#tools.shards.map()?.shards.some(({ id }) => id === this.shard) !== false)
      return this.#isRetired;
    this.#isRetired = true;
    // Subscribers may unsubscribe when they are notified.
    for (const subscriber of Array.from(this.#subscribers.members)) subscriber.onChangesLost();
    return true;
  }

  #pollRemote(): void {
    const nowMs = this.#tools.clock.monotonicMs();
    if (nowMs - Math.max(this.#polledMs, this.#confirmedMs) < remotePollIntervalMs) return;
    this.#polledMs = nowMs;
    // A failure surfaces in the watch's next read.
    this.#reads.refresh().catch(() => {});
  }

  /** If `isHot` is true, rows that require a cold read are skipped, and their result is undefined. */
  async #readPoints(points: readonly PointRow[], isHot: boolean): Promise<readonly (Change | undefined)[]> {
    const results = await this.#execute(points.map(readOf), isHot);
    return points.map((point, i) => this.#changeOf(point, results[i]));
  }

  #changeOf(point: PointRow, result: ReadResult | undefined): Change | undefined {
    return result?.kind === 'cold' ? undefined : changeOf(point, result, this.#revision);
  }

  /** Executes the reads and advances the feed to the state that they observed. */
  async #execute(operations: readonly ReadOp[], isHot = false): Promise<readonly ReadResult[]> {
    const { shards, clock } = this.#tools;
    const options = { ...readWithin(this.#tools.clock, readTimeoutMs), isHot };
    const startedMs = clock.monotonicMs();
    const withOwners = this.#subscribers.hasCreators;
    const all = [...operations, { type: 'changes', after: this.#position, withOwners } as const];
    const results = await shards.read(this.shard, all, options);
    const changes = results.at(-1);
    assert(changes?.kind === 'changes', 'a log read returns changes');
    // A watch by creator was added during the read, and it needs the link owners, which this read did not fetch. Do not
    // advance the feed: the next poll reads these changes again, with the owners.
    if (!withOwners && this.#subscribers.hasCreators) this.#isWhole = false;
    else this.#advance(changes);
    this.#confirmedMs = startedMs;
    return results;
  }

  #advance({ index, revision, isWhole, points }: Changes): void {
    this.#readRevision = Math.max(this.#readRevision, revision);
    const before = this.#position ?? index;
    if (index < before) return;
    this.#position = index;
    this.#revision = revision;
    this.#isWhole = isWhole;
    const lost = points === undefined ? this.#subscribers.members : this.#subscribers.possiblyAffected(points);
    for (const subscriber of lost) subscriber.onChangesLost();
    for (const point of points ?? []) {
      const id = pointId(point);
      this.#subscribers.each(point, id, (subscriber) => subscriber.onChange(id, point, before));
    }
  }
}
