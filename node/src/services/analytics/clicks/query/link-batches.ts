// SPDX-License-Identifier: Apache-2.0
// Reads the links of a selection in batches, and adds each batch to the totals, until no link is left or the query's
// time is used up. The statistics of one owner are never partial, so they fail in that case.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { remainingMs, shortened } from '../../../../ports/deadline.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import type { AttributedLink } from '../../click-storage/former-urls.ts';
import { targetFilters } from '../read/attribution.ts';
import type { ClickReader, VisitedTotals } from './click-reader.ts';
import { listLinks } from './link-selection.ts';
import type { ClickOptions, LinkSelector, SelectionDependencies } from './link-selection.ts';
import { mergedNamesMax, mergeTotals, totalsOf, withUnvisitedLinks } from './link-totals.ts';
import type { LinkTotals } from './link-totals.ts';
import { withTopNames } from './merge-stats.ts';
import { namesMax } from './period-sums.ts';
import type { Sums } from './sum-query.ts';

export interface SumDependencies extends SelectionDependencies {
  readonly reader: ClickReader;
  /** A selection that fits in one batch is small. */
  readonly batchLinks?: number;
}

export interface SumRequest {
  readonly selector: LinkSelector;
  readonly sums: Sums;
  readonly deleted?: 'only';
}

interface Batch {
  readonly links: readonly AttributedLink[];
  readonly isLast: boolean;
}

/** Adds links to the totals, and returns those that it has left for another call. */
type AddLinks = (links: readonly AttributedLink[]) => Promise<readonly AttributedLink[]> | readonly AttributedLink[];

export const defaultBatchLinks = 2000;
const pagesPerBatch = 4;
/** The rest of a query's time is for naming destinations, and for measuring what was left out. */
const summingShare = 0.7;
/** A step that runs out of time may fail slightly before its deadline. */
const batchMinMs = 50;

export class Batches {
  readonly #dependencies: SumDependencies;
  readonly #request: SumRequest;
  readonly #size: number;
  readonly #summing: ClickOptions;
  readonly #addedSeries = new Set<string>();
  /** The first batch may use all of the query's time, because there is no result without it. */
  #options: ClickOptions;
  #totals: LinkTotals | undefined;

  constructor(dependencies: SumDependencies, request: SumRequest, options: ClickOptions) {
    this.#dependencies = dependencies;
    this.#request = request;
    this.#size = dependencies.batchLinks ?? defaultBatchLinks;
    this.#summing = shortened(dependencies.clock, options, { share: summingShare });
    this.#options = options;
  }

  get totals(): LinkTotals {
    const totals = defined(this.#totals, 'the totals of the first batch');
    return { ...totals, stats: withTopNames(totals.stats, namesMax) };
  }

  /** Returns whether it has added all matches. */
  async addListed(): Promise<boolean> {
    return this.#addMatches(async (links) => this.#sum(links));
  }

  /** Completes the totals of the visited links. Returns whether it has added all other matches. */
  async addUnvisited({ totals, codes }: VisitedTotals): Promise<boolean> {
    return this.#addMatches((links) => {
      this.#totals = withUnvisitedLinks(this.#totals ?? totals, this.#request.selector, links);
      return [];
    }, codes);
  }

  async #addMatches(add: AddLinks, knownCodes?: ReadonlySet<string>): Promise<boolean> {
    const { selector, deleted } = this.#request;
    const limit = Math.ceil(this.#size / pagesPerBatch);
    const isOfOwner = Boolean(selector.creatorId ?? this.#options.ifCreator);
    let cursor: string | undefined;
    let isComplete = true;
    const next = async (): Promise<Batch> => {
      const links: AttributedLink[] = [];
      for (let pages = 0; pages < pagesPerBatch; pages++) {
        const page = await listLinks(
          this.#dependencies,
          selector,
          // A report has no time to scan the links of all owners.
          { limit, cursor, deleted, knownCodes, anyOrder: isOfOwner },
          this.#options,
        );
        links.push(...page.links);
        isComplete &&= page.complete;
        cursor = page.nextCursor;
        if (cursor === undefined) break;
      }
      return { links, isLast: cursor === undefined };
    };
    if (await this.#addAll(next, add)) return isComplete;
    if (!isOfOwner) return false;
    throw new ServiceError(
      'unavailable',
      'the statistics cover too many links to finish in time without the click index, which is being built, is full or is disabled; try again, or export the clicks',
    );
  }

  /** Returns false if time ran out. */
  async #addAll(next: () => Promise<Batch>, add: AddLinks): Promise<boolean> {
    let pending: readonly AttributedLink[] = [];
    let isLast = false;
    try {
      while (pending.length > 0 || !isLast) {
        if (this.#isOutOfTime()) return false;
        if (pending.length === 0) ({ links: pending, isLast } = await next());
        pending = await add(pending);
        this.#options = this.#summing;
      }
      return true;
    } catch (error) {
      if (error instanceof ServiceError && this.#isOutOfTime()) return false;
      throw error;
    }
  }

  /** Returns the links that exceeded the limits of one read. */
  async #sum(given: readonly AttributedLink[]): Promise<readonly AttributedLink[]> {
    const { selector, sums } = this.#request;
    const bySeries = new Map(given.map((link) => [linkSeries(link), link]));
    const links = [...bySeries].flatMap(([series, link]) => (this.#addedSeries.has(series) ? [] : [link]));
    const query = { ...sums, series: links.map(linkSeries), targets: targetFilters(selector, links) };
    const summed = await this.#dependencies.reader.sum(
      { ...query, mayBePartial: false, maxNames: mergedNamesMax },
      { deadlineMs: this.#options.deadlineMs },
    );
    const isSummed = (link: AttributedLink): boolean => summed.bySeries.has(linkSeries(link));
    const added = totalsOf(selector, links.filter(isSummed), summed);
    for (const series of summed.bySeries.keys()) this.#addedSeries.add(series);
    this.#totals = this.#totals === undefined ? added : mergeTotals(this.#totals, added);
    return links.filter((link) => !isSummed(link));
  }

  #isOutOfTime(): boolean {
    return this.#totals !== undefined && remainingMs(this.#dependencies.clock, this.#summing) < batchMinMs;
  }
}
