// SPDX-License-Identifier: Apache-2.0
// Reads and exports click statistics for the APIs, and imports visits that were not served by this cluster.
import { caveatTexts } from '@shortlink/common/click-caveats.ts';
import type { Caveat } from '@shortlink/common/click-caveats.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { features } from '@shortlink/common/features.ts';
import { importedClicks } from '@shortlink/common/link-origin.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';
import { shortened } from '../../ports/deadline.ts';
import type { UtmField } from '../../ports/utm-values.ts';
import { dayMs, firstKeptDay, overviewSeries } from '../click-storage/click-series.ts';
import type { KindCounts, Visits } from '../click-storage/click-series.ts';
import { ruleIdOf } from '../click-storage/combinations.ts';
import { withFormerUrls } from '../click-storage/former-urls.ts';
import type { MutationOptions, ServiceDependencies } from '../shared/dependencies.ts';
import { linkSeries } from '../shared/link-series.ts';
import { requireLevel } from '../shared/require-level.ts';
import { asServiceError } from '../shared/result-errors.ts';
import { countsClicks } from './click-policy.ts';
import type { ClickSetting } from './click-policy.ts';
import { exportCombinations, exportLinkRows } from './export/export-clicks.ts';
import type { CombinationRow, ExportPage, ExportRequest, LinkRow } from './export/export-clicks.ts';
import type { ClickReader, SumQuery, Summed, TotalsOptions } from './query/click-reader.ts';
import { destinationNames } from './query/destination-names.ts';
import type { Named } from './query/destination-names.ts';
import { deletedLinks, linksOverLimit } from './query/excluded-links.ts';
import type { ExcludedLinks } from './query/excluded-links.ts';
import { checkSelector, findLinks, isHistory, selectedLink } from './query/link-selection.ts';
import type { ClickOptions, LinkSelector, SelectionDependencies } from './query/link-selection.ts';
import type { PeriodStats } from './query/period-sums.ts';
import { restrictLinks } from './query/restrict-links.ts';
import {
  assumedTargets,
  destinationShares,
  hasOtherTargets,
  selectsAssumed,
  utmShares,
} from './query/target-shares.ts';
import type { LinkTargets } from './query/target-shares.ts';
import { targetFilters, urlsOf } from './read/attribution.ts';
import { Matcher } from './read/click-filter.ts';
import type { ClickFilter } from './read/click-filter.ts';
import { periodOf } from './read/click-period.ts';
import type { Period, PeriodQuery, Span } from './read/click-period.ts';
import { sharesOf, sumOf } from './read/shares.ts';
import type { Share } from './read/shares.ts';
import { importVisits } from './record/import-visits.ts';

type Selection = LinkSelector & ClickFilter & PeriodQuery;

export interface ClickQuery extends Selection {
  readonly includePrevious?: boolean | undefined;
  /** The number of most clicked links to list. */
  readonly top?: number | undefined;
}

interface LinkTotal extends LinkTargets {
  /** In the period. */
  readonly clicks: number;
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
  readonly period: Period & Omit<PeriodStats, 'rules'> & { readonly rules: readonly NamedShare[] };
  readonly coverage: Coverage;
  /** Undefined unless requested, or if that span is beyond the retention. */
  readonly previous: (Span & Pick<PeriodStats, 'clicks' | 'series'>) | undefined;
  readonly topLinks: readonly LinkTotal[] | undefined;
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
}

export interface ClickDependencies extends ServiceDependencies, Omit<SelectionDependencies, 'shards'> {
  readonly reader: ClickReader;
}

export interface ClickSettings {
  readonly enabled: ClickSetting;
  readonly keepDays: number;
}

type Sums = Omit<SumQuery, 'series' | 'mayBePartial'>;

interface Totals extends Summed {
  /** Set if the totals were computed from the series of single links. */
  readonly links: readonly LinkTotal[] | undefined;
  /** False if selected links were left out. */
  readonly isComplete: boolean;
}

const requirement = features.clicks;

/** Failures are ServiceErrors. */
export class ClickService {
  readonly #dependencies: ClickDependencies;
  readonly #settings: ClickSettings;

  constructor(dependencies: ClickDependencies, settings: ClickSettings) {
    this.#dependencies = dependencies;
    this.#settings = settings;
  }

  /** Returns a service for which only the links that pass the test exist. Its queries must select links. */
  within(isIncluded: (link: Link) => boolean): ClickService {
    const dependencies = this.#dependencies;
    return new ClickService({ ...dependencies, ...restrictLinks(dependencies, isIncluded) }, this.#settings);
  }

  async stats(query: ClickQuery, options: ClickOptions): Promise<ClickStats> {
    const { period, firstDay, filter } = await this.#begin(query, options);
    const includePrevious = query.includePrevious === true && period.previous.fromMs >= firstDay * dayMs;
    const sums = { period, firstDay, filter, includePrevious };
    const isSummed = query.code === undefined && !isHistory(query);
    const totals = await (isSummed ? this.#sumLinks(query, sums, options) : this.#sumSeries(query, sums, options));
    const ranking = await this.#rank(query, { ...sums, includePrevious: false }, totals, options);
    const { caveats, ...stats } = totals.stats;
    const { links, previousSeries } = totals;
    const examined = links === undefined ? ranking?.examined : totals;
    const [{ rules, destinations }, excluded] = await Promise.all([
      this.#name(stats.rules, examined, options),
      isSummed && query.codes === undefined ? this.#excluded(query, sums, totals, options) : {},
    ]);
    const applies: Readonly<Partial<Record<Caveat, boolean>>> = {
      ...Object.fromEntries(caveats.map((caveat) => [caveat, true])),
      totalsUnfiltered: !new Matcher(filter).isEmpty || hasOtherTargets(query, links ?? []),
      destinationAssumed: selectsAssumed(query, links ?? []),
      retention: period.fromMs < firstDay * dayMs,
      linksOmitted: !totals.isComplete,
      topLinksIncomplete: ranking?.isExact === false,
    };
    const allTime = (kind: keyof KindCounts): number =>
      [...totals.bySeries.values()].reduce((sum, counts) => sum + counts.allTime[kind], 0);
    const imported = links?.reduce((sum, { link }) => sum + importedClicks(link), 0) ?? 0;
    const ranked = examined?.links ?? [];
    const tags = ranked.flatMap(({ link, clicks }) => (link.tags ?? []).map((name) => ({ name, clicks })));
    return {
      allTime: { clicks: allTime('clicks') + imported, bots: allTime('bots'), previews: allTime('previews') },
      period: { ...period, ...stats, rules },
      coverage: {
        basis: links === undefined ? 'history' : 'links',
        links: examined?.links?.length,
        linkClicks: examined?.stats.clicks,
        complete: examined?.isComplete,
        ...excluded,
      },
      previous: includePrevious
        ? { ...period.previous, clicks: sumOf(previousSeries), series: previousSeries }
        : undefined,
      topLinks: ranking?.links,
      topTags: ranking && sharesOf(tags).slice(0, query.top),
      utm: examined && utmShares(ranked),
      destinations,
      assumedClicks: sumOf(assumedTargets(ranked)),
      caveats: (Object.keys(caveatTexts) as Caveat[]).filter((caveat) => applies[caveat] === true),
      counting: countsClicks(this.#settings.enabled, this.#dependencies.shards.map()),
      partial: totals.partial,
    };
  }

  /** Fixes the last day of a period, so that all pages of an export agree even if it passes midnight. */
  withLastDay<Query extends PeriodQuery>(query: Query): Query {
    return { ...query, to: query.to ?? { ms: this.#dependencies.clock.nowMs(), isDate: false } };
  }

  async exportLinks(query: Selection, cursor: string | undefined, options: ClickOptions): Promise<ExportPage<LinkRow>> {
    const request = await this.#begin(query, options);
    return withRetention(request, await exportLinkRows(request, cursor));
  }

  async exportCombinations(
    query: Selection,
    cursor: string | undefined,
    options: ClickOptions,
  ): Promise<ExportPage<CombinationRow>> {
    const request = await this.#begin(query, options);
    return withRetention(request, await exportCombinations(request, cursor));
  }

  /** Returns the all-time clicks of each link. The caller must be allowed to see these links. */
  async totals(links: readonly Link[], { deadlineMs, orderedPage }: TotalsOptions): Promise<readonly number[]> {
    const totals = await this.#dependencies.reader.totals(links.map(linkSeries), { deadlineMs, orderedPage });
    return totals.map((clicks, i) => clicks + importedClicks(links[i] ?? {}));
  }

  /** Commits past visits. A retry with the same idempotency key adds only the counts that are still missing. */
  async import(code: string, visits: readonly Visits[], options: MutationOptions): Promise<void> {
    const { clock, links, shards } = this.#dependencies;
    const future = visits.findIndex(({ atMs }) => atMs > clock.nowMs());
    if (future !== -1)
      throw new ServiceError('invalid', 'a visit must not be in the future', { field: `visits[${future}].at` });
    await requireLevel(this.#dependencies, requirement, options);
    const reading = { deadlineMs: options.deadlineMs, consistency: 'linearizable' } as const;
    const link = await links.get(code, reading);
    const known = new Set((await withFormerUrls(shards, [link], reading)).flatMap(urlsOf).map(ruleIdOf));
    // The ID of a rule that the link never had would lead to no UTM values.
    const attributed = visits.map((one) => {
      const id = one.ruleId ?? ruleIdOf(link.url);
      return { ...one, destinationId: known.has(id) ? id : undefined };
    });
    await importVisits(this.#dependencies, { link, keepDays: this.#settings.keepDays }, attributed, options);
  }

  async #begin(query: ClickQuery, options: ClickOptions): Promise<ExportRequest> {
    const { clock } = this.#dependencies;
    checkSelector(query, options);
    const period = periodOf(query, clock.nowMs());
    await requireLevel(this.#dependencies, requirement, options);
    const firstDay = firstKeptDay(this.#settings.keepDays, clock.nowMs());
    return { ...this.#dependencies, selector: query, filter: query, period, firstDay, options };
  }

  /** Reads the series of one link, of one creator or of the cluster. */
  async #sumSeries(query: ClickQuery, sums: Sums, options: ClickOptions): Promise<Totals> {
    const { code, creatorId } = query;
    const link = code === undefined ? undefined : await selectedLink(this.#dependencies, code, query, options);
    const { deadlineMs, ifCreator } = options;
    const series = link === undefined ? overviewSeries(creatorId ?? ifCreator) : linkSeries(link);
    const summed = await this.#dependencies.reader.sum(
      { ...sums, series: [series], targets: link && targetFilters(query, [link]), mayBePartial: true },
      { deadlineMs },
    );
    const targets = summed.bySeries.get(series)?.targets ?? [];
    return { ...summed, links: link && [{ link, targets, clicks: summed.stats.clicks }], isComplete: true };
  }

  async #sumLinks(selector: LinkSelector, sums: Sums, options: ClickOptions): Promise<Totals> {
    const found = await findLinks(this.#dependencies, selector, options);
    const targets = targetFilters(selector, found.links);
    const query = { ...sums, series: found.links.map(linkSeries), targets, mayBePartial: false };
    const summed = await this.#dependencies.reader.sum(query, { deadlineMs: options.deadlineMs });
    const links = found.links.flatMap((link) => {
      const counts = summed.bySeries.get(linkSeries(link));
      return counts === undefined ? [] : [{ link, clicks: counts.clicks, targets: counts.targets }];
    });
    return { ...summed, links, isComplete: found.isComplete && links.length === found.links.length };
  }

  /** Lists the most clicked links, if requested. Other statistics need no search index, so a failure only empties the list. */
  async #rank(query: ClickQuery, sums: Sums, totals: Totals, options: ClickOptions) {
    const { top } = query;
    if (top === undefined) return undefined;
    const half = this.#half(options);
    const found = totals.links === undefined ? await this.#sumLinks(query, sums, half).catch(asServiceError) : totals;
    if (found instanceof ServiceError) return { links: [], isExact: false, examined: undefined };
    const { links: all = [], isComplete } = found;
    const links = all
      .filter(({ clicks }) => clicks > 0)
      .toSorted((a, b) => b.clicks - a.clicks)
      .slice(0, top);
    // An omitted link has at most the clicks that the other links do not account for.
    const unaccounted = totals.links === undefined ? totals.stats.clicks - sumOf(all) : Infinity;
    return { links, isExact: isComplete || unaccounted <= (links[top - 1]?.clicks ?? 0), examined: found };
  }

  /** These figures only explain the statistics, so a failure reduces them to lower bounds of zero. */
  async #excluded(selector: LinkSelector, sums: Sums, totals: Totals, options: ClickOptions) {
    const half = this.#half(options);
    const included = (totals.links ?? []).map(({ link }) => link);
    const unknown = (error: unknown): ExcludedLinks => {
      asServiceError(error);
      return { links: 0, total: 0, complete: false };
    };
    const [deleted, overLimit] = await Promise.all([
      deletedLinks(this.#dependencies, selector, sums, half).catch(unknown),
      totals.isComplete ? undefined : linksOverLimit(this.#dependencies, selector, included, half).catch(unknown),
    ]);
    return { deleted, overLimit };
  }

  async #name(rules: readonly Share[], examined: Totals | undefined, options: ClickOptions) {
    if (examined?.links === undefined) return { rules, destinations: undefined };
    const links = examined.links.map(({ link }) => link);
    const listed = new Set(rules.map(({ name }) => name));
    const seriesByRule = [...examined.seriesByRule].filter(([name]) => listed.has(name));
    const names = await destinationNames(this.#dependencies, links, seriesByRule, options);
    return {
      rules: rules.map((share) => ({ ...share, ...names.rule(share.name) })),
      destinations: destinationShares(examined.links).map((share) => ({ ...share, ...names.destination(share.name) })),
    };
  }

  #half(options: ClickOptions): ClickOptions {
    return shortened(this.#dependencies.clock, options, { share: 1 / 2 });
  }
}

function withRetention<Row>({ period, firstDay }: ExportRequest, page: ExportPage<Row>): ExportPage<Row> {
  return period.fromMs < firstDay * dayMs ? { ...page, caveats: [...page.caveats, 'retention'] } : page;
}
