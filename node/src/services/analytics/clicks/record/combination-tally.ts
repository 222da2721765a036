// SPDX-License-Identifier: Apache-2.0
// Collects visits between two commits, by link and combination. The series of creators and of the cluster are derived
// only when the tally is drained. Under uniform traffic, it holds tens of thousands of links with one visit each. They
// outlive the young generation, so each link must consist of few and small objects.
import type { Cell, CellList, Terms } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { CancelTimer } from '../../../../ports/clock.ts';
import { linkSeries, seriesRevision } from '../../../shared/link-series.ts';
import { overviewSeries } from '../../click-storage/click-series.ts';
import type { CountedLink, VisitTarget } from '../../click-storage/click-series.ts';
import { destinationKey, quarterMs, routeTerm, visitorTerms } from '../../click-storage/combinations.ts';
import type { CountedVisitor, DestinationKey } from '../../click-storage/combinations.ts';
import { afterFlushDelay } from '../../click-storage/flush-delay.ts';
import type { FlushTimes } from '../../click-storage/flush-delay.ts';
import type { ClickBuffer } from './click-buffer.ts';

interface TallyOptions extends FlushTimes {
  readonly buffer: Pick<ClickBuffer, 'add' | 'flush'>;
  /** The capacity of the buffer. */
  readonly maxBytes: number;
}

/** The visits to one link that have the same combination and destination. */
interface Count {
  /** All counts of a combination share this object. */
  readonly terms: Terms;
  readonly destination: DestinationKey;
  visits: number;
  /** The link's count with the same combination and another destination. */
  readonly next: Count | undefined;
}

interface Tallied extends CountedLink {
  /** The counts by combination. A link needs the map only once it has a second combination. */
  counts: Map<Terms, Count> | Count | undefined;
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
  /** The combinations by profile, country and referrer. A key of all three would have to be built for every visit. */
  readonly #terms = new Map<string, Map<string, Map<string, Terms>>>();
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
    const tallied = this.#tallied(link);
    const terms = this.#shared(visitorTerms(visitor, link.ruleId));
    const count = countOf(tallied, terms, destinationKey(link.destinationId, link.linkUrlId));
    count.visits++;
    tallied.visits++;
    if (link.reportClicks === true && visitor.kind === 'person') {
      tallied.clicks ??= { count: 0, atMs: Math.floor(atMs) };
      tallied.clicks.count++;
    }
    if (count.visits === 1 && ++this.#cells * bufferBytesPerCell >= this.#options.maxBytes) this.drain();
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
      return buffer.add({ series: linkSeries(link), quarter, cells: cellsOfLink(link, quarter), count, report });
    });
    const summarize = (creatorId: string | undefined, links: readonly Tallied[]): void => {
      const cells = summedCells(links, quarter);
      buffer.add({ series: overviewSeries(creatorId), quarter, cells, count: 0, isSummary: true });
    };
    for (const [creatorId, links] of Map.groupBy(accepted, (link) => link.creatorId)) summarize(creatorId, links);
    if (accepted.length > 0) summarize(undefined, accepted);
    this.#links = [];
    this.#byCode.clear();
    this.#terms.clear();
    this.#cells = 0;
    this.#cancelTimer = undefined;
    buffer.flush();
  }

  /** Returns the same object for equal terms. */
  #shared(terms: Terms): Terms {
    const [profile, country, referrer] = terms;
    const byReferrer = innerMap(innerMap(this.#terms, profile), country);
    const known = byReferrer.get(referrer);
    if (known === undefined) byReferrer.set(referrer, terms);
    return known ?? terms;
  }

  /** A code that was reused, transferred, reset or given another external ID meanwhile gets a second entry. */
  #tallied(counted: CountedLink): Tallied {
    const { code, creatorId, externalId } = counted;
    const createRevision = seriesRevision(counted);
    const known = this.#byCode.get(code);
    if (known?.createRevision === createRevision && known.creatorId === creatorId && known.externalId === externalId)
      return known;
    const link = { code, createRevision, creatorId, externalId, counts: undefined, visits: 0, clicks: undefined };
    this.#byCode.set(code, link);
    this.#links.push(link);
    return link;
  }
}

function innerMap<Value>(maps: Map<string, Map<string, Value>>, key: string): Map<string, Value> {
  let map = maps.get(key);
  if (map === undefined) maps.set(key, (map = new Map()));
  return map;
}

/** Returns the link's count for a combination and a destination, which is added if it is missing. */
function countOf(link: Tallied, terms: Terms, destination: DestinationKey): Count {
  if (link.counts !== undefined && !(link.counts instanceof Map) && link.counts.terms !== terms)
    link.counts = new Map([[link.counts.terms, link.counts]]);
  const first = link.counts instanceof Map ? link.counts.get(terms) : link.counts;
  for (let count = first; count !== undefined; count = count.next) if (count.destination === destination) return count;
  const added = { terms, destination, visits: 0, next: first };
  if (link.counts instanceof Map) link.counts.set(terms, added);
  else link.counts = added;
  return added;
}

function countsOf({ counts }: Tallied): Count[] {
  const all = counts instanceof Map ? [...counts.values()] : counts === undefined ? [] : [counts];
  for (const { next } of all) if (next !== undefined) all.push(next);
  return all;
}

function cellsOfLink(link: Tallied, quarter: number): CellList {
  return countsOf(link).map(({ terms: [profile, country, referrer], destination, visits }) => ({
    quarter,
    profile,
    country: routeTerm(country, destination),
    referrer,
    count: visits,
  }));
}

/** Sums the visits to several links, without their destinations. */
function summedCells(links: readonly Tallied[], quarter: number): CellList {
  const sums = new Map<Terms, Cell<string>>();
  for (const link of links)
    for (const { terms, visits } of countsOf(link)) {
      const [profile, country, referrer] = terms;
      const sum = sums.get(terms);
      if (sum === undefined) sums.set(terms, { quarter, profile, country, referrer, count: visits });
      else sum.count += visits;
    }
  return [...sums.values()];
}
