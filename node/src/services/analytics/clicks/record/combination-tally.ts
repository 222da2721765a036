// SPDX-License-Identifier: Apache-2.0
// Collects visits between two commits, by link and combination. The series of creators and of the cluster are derived
// only when the tally is drained.
import { addAmount } from '../../../../core/statemachine/rows/add-sums.ts';
import type { CancelTimer } from '../../../../ports/clock.ts';
import { linkSeries, seriesRevision } from '../../../shared/link-series.ts';
import { overviewSeries } from '../../click-storage/click-series.ts';
import type { CountedLink, VisitTarget } from '../../click-storage/click-series.ts';
import { combinationOf, destinationKey, quarterMs, withDestination } from '../../click-storage/combinations.ts';
import type { CountedVisitor, DestinationKey } from '../../click-storage/combinations.ts';
import { afterFlushDelay } from '../../click-storage/flush-delay.ts';
import type { FlushTimes } from '../../click-storage/flush-delay.ts';
import type { ClickBuffer } from './click-buffer.ts';

interface TallyOptions extends FlushTimes {
  readonly buffer: Pick<ClickBuffer, 'add' | 'flush'>;
  /** The capacity of the buffer. */
  readonly maxBytes: number;
}

interface Tallied extends CountedLink {
  /** Visits by destination, and by the combination without it. */
  readonly counts: Map<DestinationKey, Map<string, number>>;
  visits: number;
  /** The visits by people, if the link reports them, and the time of the first. */
  clicks: { count: number; readonly atMs: number } | undefined;
}

/** If each cell counts as this many bytes, a full tally fits into a buffer that still holds part of the previous one. */
const bufferBytesPerCell = 2 * 1024;

export class CombinationTally {
  readonly #options: TallyOptions;
  #links: Tallied[] = [];
  readonly #byCode = new Map<string, Tallied>();
  /** Maps each combination to itself, so that all links share one copy of the string. */
  readonly #combinations = new Map<string, string>();
  #quarter = 0;
  #cells = 0;
  #cancelTimer: CancelTimer | undefined;

  constructor(options: TallyOptions) {
    this.#options = options;
  }

  add(link: CountedLink & VisitTarget, visitor: CountedVisitor, atMs: number): void {
    const quarter = Math.floor(atMs / quarterMs);
    if (quarter !== this.#quarter) this.drain();
    this.#quarter = quarter;
    this.#cancelTimer ??= afterFlushDelay(
      this.#options,
      () => this.#links.length,
      () => this.drain(),
    );
    const given = combinationOf(visitor, link.ruleId);
    const combination = this.#combinations.get(given) ?? given;
    this.#combinations.set(combination, combination);
    const tallied = this.#tallied(link);
    const key = destinationKey(link.destinationId, link.linkUrlId);
    let counts = tallied.counts.get(key);
    if (counts === undefined) tallied.counts.set(key, (counts = new Map()));
    const before = counts.get(combination) ?? 0;
    counts.set(combination, before + 1);
    tallied.visits++;
    if (link.reportClicks === true && visitor.kind === 'person') {
      tallied.clicks ??= { count: 0, atMs: Math.floor(atMs) };
      tallied.clicks.count++;
    }
    if (before === 0 && ++this.#cells * bufferBytesPerCell >= this.#options.maxBytes) this.drain();
  }

  /** Moves all visits to the buffer, and starts their commit. */
  drain(): void {
    if (this.#links.length === 0) return;
    this.#cancelTimer?.();
    const { buffer } = this.#options;
    const quarter = this.#quarter;
    const accepted = this.#links.filter((link) => {
      const { creatorId, externalId, clicks, visits: count } = link;
      const report = clicks && { creatorId, externalId, ...clicks };
      return buffer.add({ series: linkSeries(link), quarter, counts: countsWithDestinations(link), count, report });
    });
    const summarize = (creatorId: string | undefined, links: readonly Tallied[]): void => {
      const counts = new Map<string, number>();
      for (const link of links)
        for (const own of link.counts.values()) own.forEach((count, one) => addAmount(counts, one, count));
      buffer.add({ series: overviewSeries(creatorId), quarter, counts, count: 0, isSummary: true });
    };
    for (const [creatorId, links] of Map.groupBy(accepted, (link) => link.creatorId)) summarize(creatorId, links);
    if (accepted.length > 0) summarize(undefined, accepted);
    this.#links = [];
    this.#byCode.clear();
    this.#combinations.clear();
    this.#cells = 0;
    this.#cancelTimer = undefined;
    buffer.flush();
  }

  /** A code that was reused, transferred, reset or given another external ID meanwhile gets a second entry. */
  #tallied(counted: CountedLink): Tallied {
    const { code, creatorId, externalId } = counted;
    const createRevision = seriesRevision(counted);
    const known = this.#byCode.get(code);
    if (known?.createRevision === createRevision && known.creatorId === creatorId && known.externalId === externalId)
      return known;
    const link = { code, createRevision, creatorId, externalId, counts: new Map(), visits: 0, clicks: undefined };
    this.#byCode.set(code, link);
    this.#links.push(link);
    return link;
  }
}

function countsWithDestinations(link: Tallied): Map<string, number> {
  const counts = new Map<string, number>();
  for (const [id, own] of link.counts) own.forEach((count, one) => counts.set(withDestination(one, id), count));
  return counts;
}
