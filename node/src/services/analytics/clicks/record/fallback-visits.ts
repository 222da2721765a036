// SPDX-License-Identifier: Apache-2.0
// Counts the people whom an expired or used-up link sends to its fallback URL. The redirect thread does not know the
// identity of an expired link, so these visits wait here and are looked up in batches, which adds no read to a redirect.
import type { Link } from '../../../../core/links/rows/link.ts';
import type { CancelTimer } from '../../../../ports/clock.ts';
import { callWithin } from '../../../../ports/deadline.ts';
import type { CallOptions, Shards } from '../../../../ports/shards.ts';
import type { BufferOptions } from '../../../data/series/batch-buffer.ts';
import { currentMap, retryMoved, shardOfCode } from '../../../shared/find-shard.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { ruleIdOf } from '../../click-storage/combinations.ts';
import type { Visitor } from '../../visitors/visitors.ts';
import type { CombinationTally } from './combination-tally.ts';

export interface FallbackOptions extends BufferOptions {
  readonly shards: Pick<Shards, 'map' | 'read' | 'write'>;
}

interface Waiting {
  readonly code: string;
  readonly visitor: Visitor;
  readonly atMs: number;
}

const waitingMax = 10_000;
const collectMs = 200;
const lookupMaxMs = 2000;
/** This many histories of the maximum size fit in one message between nodes. */
const historiesPerRead = 50;

export class FallbackVisits {
  readonly #options: FallbackOptions;
  readonly #tally: CombinationTally;
  #waiting: Waiting[] = [];
  /** Includes the visits whose lookup has started. */
  #uncounted = 0;
  #counting: Promise<void> = Promise.resolve();
  #cancelTimer: CancelTimer | undefined;

  constructor(options: FallbackOptions, tally: CombinationTally) {
    this.#options = options;
    this.#tally = tally;
  }

  get isEmpty(): boolean {
    return this.#uncounted === 0;
  }

  add(code: string, visitor: Visitor, atMs: number): void {
    const { timers, metrics } = this.#options;
    if (visitor.kind !== 'person') return;
    if (this.#uncounted === waitingMax) return metrics.add('shortlink_node_visits_dropped_total', 1);
    this.#uncounted++;
    this.#waiting.push({ code, visitor, atMs });
    this.#cancelTimer ??= timers.after(collectMs, () => void this.flush());
  }

  /** Resolves once all visits are in the tally, or were dropped because their link could not be read. */
  async flush(): Promise<void> {
    const visits = this.#waiting;
    this.#waiting = [];
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    const { deadlineMs } = callWithin(this.#options.clock, lookupMaxMs);
    this.#counting = this.#counting.then(async () => this.#count(visits, deadlineMs));
    await this.#counting;
  }

  async #count(visits: readonly Waiting[], deadlineMs: number): Promise<void> {
    const { shards } = this.#options;
    const links = new Map<string, Parameters<CombinationTally['add']>[0]>();
    const codes = new Set(visits.map(({ code }) => code));
    await retryMoved(async () => {
      // The visit belongs to the campaign of the link, not to that of the fallback URL.
      for await (const { code, createRevision, resetRevision, creatorId, url } of lastVersions(shards, codes, {
        deadlineMs,
      }))
        links.set(code, { code, createRevision, resetRevision, creatorId, destinationId: ruleIdOf(url) });
    }).catch((error: unknown) => {
      asServiceError(error);
      const lost = visits.filter(({ code }) => !links.has(code));
      this.#options.metrics.add('shortlink_node_visits_dropped_total', lost.length);
    });
    for (const { code, visitor, atMs } of visits) {
      const link = links.get(code);
      if (link !== undefined) this.#tally.add(link, { ...visitor, kind: 'fallback' }, atMs);
    }
    this.#uncounted -= visits.length;
  }
}

/** The reads are stale, so that they need no quorum. A purged link has no version. */
export async function* lastVersions(
  shards: FallbackOptions['shards'],
  codes: ReadonlySet<string>,
  { deadlineMs }: CallOptions,
): AsyncGenerator<Link> {
  const map = currentMap(shards);
  for (const [shard, own] of Map.groupBy(codes, (code) => shardOfCode(map, code)))
    while (own.length > 0) {
      const reads = own.splice(0, historiesPerRead).map((code) => ({ type: 'linkHistory', code }) as const);
      for (const result of await shards.read(shard, reads, { deadlineMs, consistency: 'stale' }))
        if (result.kind === 'linkHistory' && result.versions[0] !== undefined) yield result.versions[0].link;
    }
}
