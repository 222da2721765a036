// SPDX-License-Identifier: Apache-2.0
// Reads and exports click statistics for the APIs, and imports visits that were not served by this cluster.
import { caveatTexts } from '@shortlink/common/analytics/click-caveats.ts';
import type { Caveat } from '@shortlink/common/analytics/click-caveats.ts';
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { importedClicks } from '@shortlink/common/links/link-origin.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { UtmField } from '../../../ports/utm-values.ts';
import { whyClicksAreHeld } from '../../admin/cluster/cluster-health.ts';
import type { RecentProblems } from '../../admin/cluster/cluster-health.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { MutationOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { firstKeptDay, overviewSeries } from '../click-storage/click-series.ts';
import type { KindCounts, Visits } from '../click-storage/click-series.ts';
import { omitted, ruleIdOf } from '../click-storage/combinations.ts';
import { withFormerUrls } from '../click-storage/former-urls.ts';
import type { AttributedLink } from '../click-storage/former-urls.ts';
import { countsClicks } from './click-policy.ts';
import type { ClickSetting } from './click-policy.ts';
import { exportCombinations, exportLinkRows } from './export/export-clicks.ts';
import type { CombinationRow, ExportPage, ExportRequest, LinkRow } from './export/export-clicks.ts';
import type { TotalsOptions } from './query/click-reader.ts';
import { destinationNames } from './query/destination-names.ts';
import type { Named } from './query/destination-names.ts';
import { deletedLinks, linksOverLimit } from './query/excluded-links.ts';
import type { ExcludedLinks } from './query/excluded-links.ts';
import type { SumDependencies } from './query/link-batches.ts';
import {
  checkSelector,
  coversAllClicks,
  isWholeCluster,
  linkWithClicks,
  selectedLink,
  summarizeLinks,
} from './query/link-selection.ts';
import type { ClickOptions, LinkSelector } from './query/link-selection.ts';
import { totalsOf } from './query/link-totals.ts';
import type { LinkTotals, RankedLink } from './query/link-totals.ts';
import { namesMax } from './query/period-sums.ts';
import type { PeriodStats } from './query/period-sums.ts';
import { restrictLinks } from './query/restrict-links.ts';
import { sumLinks } from './query/sum-links.ts';
import type { SelectionTotals } from './query/sum-links.ts';
import type { Sums } from './query/sum-query.ts';
import { targetFilters, urlsOf } from './read/attribution.ts';
import { Matcher } from './read/click-filter.ts';
import type { ClickFilter } from './read/click-filter.ts';
import { lastDayOf, periodOf } from './read/click-period.ts';
import type { Period, PeriodQuery, Span } from './read/click-period.ts';
import { sumOf, withRemainder } from './read/shares.ts';
import type { Share } from './read/shares.ts';
import { importVisits } from './record/import-visits.ts';
import { aboutLink, replaceTotals } from './record/replace-totals.ts';

type Selection = LinkSelector & ClickFilter & PeriodQuery;

export interface ExportQuery extends Selection {
  /** If true, a link needs a matching visit in the period to have a row. */
  readonly omitUnvisited?: boolean | undefined;
}

export interface ClickQuery extends Selection {
  readonly includePrevious?: boolean | undefined;
  /** If false, the series of a creator or the cluster gets no imported totals. Other selections always have them. */
  readonly includeImported?: boolean | undefined;
  /** The number of most clicked links to list. */
  readonly top?: number | undefined;
}

/** Says which clicks the statistics describe. */
interface Coverage {
  /** `history` is the series of a creator or of the cluster. */
  readonly basis: 'links' | 'history';
  /** The links that were summed or ranked, and their clicks in the period. */
  readonly links: number | undefined;
  readonly linkClicks: number | undefined;
  readonly complete: boolean | undefined;
  readonly deleted?: ExcludedLinks | undefined;
  readonly overLimit?: ExcludedLinks | undefined;
}

type NamedShare = Share & Named;

export interface ClickStats {
  readonly allTime: KindCounts;
  /** The click totals that were imported with the current links, as far as the query has determined them. */
  readonly imported: number;
  readonly period: Period & Omit<PeriodStats, 'rules'> & { readonly rules: readonly NamedShare[] };
  readonly coverage: Coverage;
  /** Undefined unless requested, or if that span is beyond the retention. */
  readonly previous: (Span & Pick<PeriodStats, 'clicks' | 'series'>) | undefined;
  readonly topLinks: readonly RankedLink[] | undefined;
  readonly topTags: readonly Share[] | undefined;
  /** Undefined unless links were summed or ranked. */
  readonly utm: Readonly<Record<UtmField, readonly Share[]>> | undefined;
  readonly destinations: readonly NamedShare[] | undefined;
  /** The clicks of edited links that are attributed to the current URL, because they recorded no destination. */
  readonly assumedClicks: number;
  readonly caveats: readonly Caveat[];
  /** Whether this node counts its redirects. */
  readonly counting: boolean;
  /** True if a node was unreachable, so that recent clicks may be missing. */
  readonly partial: boolean;
  /** Why a node holds clicks in memory instead of committing them. */
  readonly clicksHeld?: string | undefined;
}

export interface ImportedVisits extends Visits {
  /** Replaces the code of the request. */
  readonly code?: string | undefined;
}

export interface ClickDependencies extends ServiceDependencies, Omit<SumDependencies, 'shards'> {
  readonly recentProblems?: RecentProblems | undefined;
}

export interface ClickSettings {
  readonly enabled: ClickSetting;
  readonly keepDays: number;
}

/** Failures are ServiceErrors. */
export class ClickService {
  readonly #dependencies: ClickDependencies;
  readonly #settings: ClickSettings;

  constructor(dependencies: ClickDependencies, settings: ClickSettings) {
    this.#dependencies = dependencies;
    this.#settings = settings;
  }

  /** The time that periods such as yesterday refer to. */
  nowMs(): number {
    return this.#dependencies.clock.nowMs();
  }

  /** Returns a service for which only some links exist. See `restrictLinks`. */
  within(isIncluded: (link: Link) => boolean): ClickService {
    const dependencies = this.#dependencies;
    return new ClickService({ ...dependencies, ...restrictLinks(dependencies, isIncluded) }, this.#settings);
  }

  /**
   * By default, an owner's statistics cover the links that they have now, so that they agree with their list after a
   * transfer. That needs search, so a node on which it is disabled reports the owner's own series.
   */
  async stats(query: ClickQuery, options: ClickOptions): Promise<ClickStats> {
    if (query.currentLinks !== undefined || !coversAllClicks(query) || isWholeCluster(query, options))
      return this.#stats(query, options);
    return this.#stats({ ...query, currentLinks: true }, options).catch(async (error: unknown) => {
      if (asServiceError(error).kind !== 'searchDisabled') throw error;
      return this.#stats(query, options);
    });
  }

  async #stats(query: ClickQuery, options: ClickOptions): Promise<ClickStats> {
    const { period, firstDay, filter } = this.#begin(query, options);
    const includePrevious = query.includePrevious === true && period.previous.fromMs >= firstDay * dayMs;
    const sums = { period, firstDay, filter, includePrevious };
    const isOfLinks = !coversAllClicks(query);
    const isSummed = query.code === undefined && isOfLinks;
    const totals = await (isSummed
      ? sumLinks(this.#dependencies, { selector: query, sums }, options)
      : this.#sumSeries(query, sums, options));
    const [examined, imports] = isOfLinks
      ? [totals, totals]
      : await Promise.all([this.#rank(query, sums, options), this.#imports(query, options)]);
    const { caveats, ...stats } = totals.stats;
    const { allTime, previousSeries } = totals;
    const [{ rules, destinations }, excluded, completeness] = await Promise.all([
      this.#name(stats.rules, examined, options),
      isSummed && query.codes === undefined ? this.#excluded(query, sums, totals, options) : {},
      this.#completeness(totals.partial),
    ]);
    const ranking = rankingOf(query.top, examined, isWholeCluster(query, options) ? stats.clicks : Infinity);
    const hasImports = isOfLinks || query.includeImported !== false;
    const applies: Readonly<Partial<Record<Caveat, boolean>>> = {
      ...Object.fromEntries(caveats.map((caveat) => [caveat, true])),
      totalsUnfiltered: !new Matcher(filter).isEmpty || totals.hasOtherTargets,
      destinationAssumed: totals.selectsAssumed,
      retention: period.fromMs < firstDay * dayMs,
      linksOmitted: !totals.hasAllVisits,
      importsOmitted: hasImports && totals.hasAllVisits && !imports.isComplete,
      topLinksIncomplete: ranking?.isExact === false,
    };
    const imported = hasImports ? imports.imported : 0;
    return {
      allTime: { ...allTime, clicks: allTime.clicks + imported },
      imported: imports.imported,
      period: { ...period, ...stats, rules },
      coverage: { ...coverageOf(query, examined), ...excluded },
      previous: includePrevious
        ? { ...period.previous, clicks: sumOf(previousSeries), series: previousSeries }
        : undefined,
      topLinks: ranking?.links,
      topTags: ranking?.tags,
      utm: examined?.utm,
      destinations,
      assumedClicks: examined?.assumedClicks ?? 0,
      caveats: (Object.keys(caveatTexts) as Caveat[]).filter((caveat) => applies[caveat] === true),
      counting: countsClicks(this.#settings.enabled, this.#dependencies.shards.map()),
      ...completeness,
    };
  }

  /** Fixes the last day of a period, so that all pages of an export agree even if it passes midnight. */
  withLastDay<Query extends PeriodQuery>(query: Query): Query {
    return { ...query, to: lastDayOf(query, this.#dependencies.clock.nowMs()) };
  }

  async exportLinks(
    query: ExportQuery,
    cursor: string | undefined,
    options: ClickOptions,
  ): Promise<ExportPage<LinkRow>> {
    const request = { ...this.#begin(query, options), omitUnvisited: query.omitUnvisited };
    return withRetention(request, await exportLinkRows(request, cursor));
  }

  async exportCombinations(
    query: Selection,
    cursor: string | undefined,
    options: ClickOptions,
  ): Promise<ExportPage<CombinationRow>> {
    const request = { ...this.#begin(query, options), omitUnvisited: true };
    return withRetention(request, await exportCombinations(request, cursor));
  }

  /** Returns the all-time clicks of each link. The caller must be allowed to see these links. */
  async totals(links: readonly Link[], { deadlineMs, orderedPage }: TotalsOptions): Promise<readonly number[]> {
    const totals = await this.#dependencies.reader.totals(links.map(linkSeries), { deadlineMs, orderedPage });
    return totals.map((clicks, i) => clicks + importedClicks(links[i] ?? {}));
  }

  /** Commits past visits. A retry with the same idempotency key adds only the counts that are still missing. */
  async import(code: string | undefined, visits: readonly ImportedVisits[], options: MutationOptions): Promise<void> {
    const { clock, shards } = this.#dependencies;
    for (const [i, one] of visits.entries()) {
      if (one.atMs > clock.nowMs())
        throw new ServiceError('invalid', 'a visit must not be in the future', { field: `visits[${i}].at` });
      if ((one.code ?? code) === undefined)
        throw new ServiceError('invalid', 'a visit needs a code if the request has none', {
          field: `visits[${i}].code`,
        });
    }
    const reading = linearizable(options);
    const byCode = Map.groupBy(visits, (one) => defined(one.code ?? code, 'code'));
    if (visits.length === 0 && code !== undefined) byCode.set(code, []);
    const found = await Promise.all(
      Array.from(byCode.keys(), async (one) =>
        linkWithClicks(this.#dependencies, one, reading).catch((error: unknown) => {
          throw one === code ? error : aboutLink(one, asServiceError(error));
        }),
      ),
    );
    const histories = await withFormerUrls(shards, found, reading);
    const links = Array.from(byCode.values(), (own, i) => ({
      link: defined(found[i], 'link'),
      visits: attributed(defined(histories[i], 'link'), own),
    }));
    await replaceTotals(this.#dependencies, links, options);
    await importVisits(this.#dependencies, links, options);
  }

  /** Returns why a node holds recent clicks in memory. Statistics and exports lack those clicks. */
  async whyHeld(): Promise<string | undefined> {
    return this.#dependencies.recentProblems?.().then(whyClicksAreHeld);
  }

  async #completeness(isPartial: boolean): Promise<Pick<ClickStats, 'partial' | 'clicksHeld'>> {
    const clicksHeld = await this.whyHeld();
    return { partial: isPartial || clicksHeld !== undefined, clicksHeld };
  }

  #begin(query: ClickQuery, options: ClickOptions): ExportRequest {
    const { clock } = this.#dependencies;
    checkSelector(query, options);
    if (query.testStart !== undefined && query.code === undefined)
      throw new ServiceError('invalid', 'testStart requires code', { field: 'testStart' });
    const period = periodOf(query, clock.nowMs());
    const firstDay = firstKeptDay(this.#settings.keepDays, clock.nowMs());
    return { ...this.#dependencies, selector: query, filter: query, period, firstDay, options };
  }

  /** Reads the series of one link, of one creator or of the cluster. */
  async #sumSeries(query: ClickQuery, sums: Sums, options: ClickOptions): Promise<SelectionTotals> {
    const { code, creatorId } = query;
    const link = code === undefined ? undefined : await selectedLink(this.#dependencies, code, query, options);
    const { deadlineMs, ifCreator } = options;
    const series = link === undefined ? overviewSeries(creatorId ?? ifCreator) : linkSeries(link);
    const summed = await this.#dependencies.reader.sum(
      { ...sums, series: [series], targets: link && targetFilters(query, [link]), mayBePartial: true },
      { deadlineMs },
    );
    return { ...totalsOf(query, link === undefined ? [] : [link], summed), hasAllVisits: true };
  }

  /** Sums the links of a creator or the cluster for `top`. Other figures need no links, so a failure only empties it. */
  async #rank(selector: ClickQuery, sums: Sums, options: ClickOptions): Promise<SelectionTotals | undefined> {
    if (selector.top === undefined) return undefined;
    const request = { selector, sums: { ...sums, includePrevious: false } };
    const ranking = shortened(this.#dependencies.clock, options, { share: 0.9 });
    const totals = await sumLinks(this.#dependencies, request, ranking).catch(asServiceError);
    return totals instanceof ServiceError ? undefined : totals;
  }

  /** The series of a creator or the cluster lacks imported totals. The search index has their sum. */
  async #imports(query: ClickQuery, options: ClickOptions): Promise<Pick<LinkTotals, 'imported' | 'isComplete'>> {
    const unknown = { imported: 0, isComplete: false };
    if (query.top === undefined && query.includeImported === false) return unknown;
    const found = await summarizeLinks(this.#dependencies, query, {}, this.#half(options)).catch(asServiceError);
    if (found instanceof ServiceError) return unknown;
    return { imported: found.summary.imported, isComplete: found.complete };
  }

  /** These figures only explain the statistics, so a failure reduces them to lower bounds of zero. */
  async #excluded(selector: LinkSelector, sums: Sums, totals: SelectionTotals, options: ClickOptions) {
    const half = this.#half(options);
    const unknown = (error: unknown): ExcludedLinks => {
      asServiceError(error);
      return { links: 0, total: 0, complete: false };
    };
    const [deleted, overLimit] = await Promise.all([
      deletedLinks(this.#dependencies, selector, sums, half).catch(unknown),
      totals.hasAllVisits ? undefined : linksOverLimit(this.#dependencies, selector, totals, half).catch(unknown),
    ]);
    return { deleted, overLimit };
  }

  async #name(rules: readonly Share[], examined: LinkTotals | undefined, options: ClickOptions) {
    if (examined === undefined) return { rules, destinations: undefined };
    const links = examined.ranked.map(({ link }) => link);
    const named = examined.destinations.filter(({ name }) => name !== omitted);
    const top = withRemainder(named.slice(0, namesMax), omitted, sumOf(examined.destinations));
    const listed = new Set(rules.map(({ name }) => name));
    const seriesByRule = [...examined.seriesByRule].filter(([name]) => listed.has(name));
    const names = await destinationNames(this.#dependencies, links, seriesByRule, options);
    return {
      rules: rules.map((share) => ({ ...share, ...names.rule(share.name) })),
      destinations: top.map((share) => ({ ...share, ...names.destination(share.name) })),
    };
  }

  #half(options: ClickOptions): ClickOptions {
    return shortened(this.#dependencies.clock, options, { share: 1 / 2 });
  }
}

function attributed(link: AttributedLink, visits: readonly Visits[]): readonly Visits[] {
  const known = new Set(urlsOf(link).map(ruleIdOf));
  const urlId = ruleIdOf(link.url);
  // The ID of a rule that the link never had would lead to no UTM values.
  return visits.map(({ visitor, atMs, count, ruleId }) => {
    const id = ruleId ?? urlId;
    const linkUrlId = (ruleId ?? link.rules) !== undefined ? urlId : 0;
    return { visitor, atMs, count, ruleId, destinationId: known.has(id) ? id : undefined, linkUrlId };
  });
}

function coverageOf(selector: LinkSelector, examined: LinkTotals | undefined): Coverage {
  const basis = coversAllClicks(selector) ? 'history' : 'links';
  return { basis, links: examined?.linkCount, linkClicks: examined?.stats.clicks, complete: examined?.isComplete };
}

/**
 * A link that was left out has at most those of `allClicks` that the examined links do not account for. The series of a
 * creator gives no such bound, because it lacks the clicks that links had before they were transferred.
 */
function rankingOf(top: number | undefined, examined: SelectionTotals | undefined, allClicks: number) {
  if (top === undefined) return undefined;
  if (examined === undefined) return { links: [], tags: [], isExact: false };
  const links = examined.ranked.filter(({ clicks }) => clicks > 0).slice(0, top);
  const isExact = examined.hasAllVisits || allClicks - examined.stats.clicks <= (links[top - 1]?.clicks ?? 0);
  return { links, tags: examined.tags.slice(0, top), isExact };
}

function withRetention<Row>({ period, firstDay }: ExportRequest, page: ExportPage<Row>): ExportPage<Row> {
  return period.fromMs < firstDay * dayMs ? { ...page, caveats: [...page.caveats, 'retention'] } : page;
}
