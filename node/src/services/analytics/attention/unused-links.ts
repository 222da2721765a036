// SPDX-License-Identifier: Apache-2.0
// Decides whether links are unused: neither requested nor changed since some time. People delete such links, so the
// search index only supplies candidates. Each is judged by its shard's data, and a conditional write judges it again. A
// link that may have had a visitor whose time is unknown does not count as unused.
import { unusedCandidatesMax } from '@shortlink/common/analytics/attention.ts';
import type { UnusedWarning } from '@shortlink/common/analytics/attention.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { originalCreationMs } from '@shortlink/common/links/link-origin.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import { whyClicksAreHeld } from '../../admin/cluster/cluster-health.ts';
import { NodeReachability } from '../../data/series/node-reachability.ts';
import { findInRecords } from '../../links/aliases/affected-aliases.ts';
import { pageMaxBytes, responseBytes } from '../../links/response-size.ts';
import { withStatus } from '../../links/search/read-links.ts';
import type { FoundLink, SearchOptions, SearchPage, SearchQuery } from '../../links/search/search.ts';
import { linearizable } from '../../shared/dependencies.ts';
import { currentMap, retryMoved } from '../../shared/find-shard.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { firstKeptDay, overviewSeries } from '../click-storage/click-series.ts';
import { quarterMs } from '../click-storage/combinations.ts';
import { wasEdited, withFormerUrls } from '../click-storage/former-urls.ts';
import type { AttributedLink } from '../click-storage/former-urls.ts';
import { countsClicks } from '../clicks/click-policy.ts';
import { readSeries } from '../clicks/read/read-series.ts';
import type { AttentionContext, TaskContext } from './context.ts';
import { finalCodeOf } from './final-code.ts';
import { utcDayOf } from './storage/attention-records.ts';
import { misprintedCodes } from './tasks.ts';
import { isTurnedAway, readMisses } from './turned-away.ts';

export interface UnusedQuery extends SearchQuery {
  /** Unless this is false, the result omits the links that would have a warning. */
  readonly omitNew?: boolean | undefined;
}

interface UnusedLink extends FoundLink {
  /** Why the link is in use, although it has had no visitor. */
  readonly unusedWarning?: UnusedWarning | undefined;
}

export interface UnusedPage extends SearchPage {
  readonly links: readonly UnusedLink[];
  /** Why links that may be unused were omitted. If the page is not complete, this is the cause. */
  readonly unusedCaveat?: string | undefined;
}

/** `unknown` means that the search index may lack aliases of the link. */
type Use = UnusedWarning | 'visited' | 'misprinted' | 'undated' | 'alias' | 'unknown';

const useTexts: Readonly<Record<Use, string>> = {
  visited: 'it has had a visitor since that time',
  misprinted: 'a misprint of its code has had a visitor since that time',
  scheduled: 'it or one of its aliases has not started yet',
  new: 'it or one of its aliases was created or started since that time',
  changed: 'it or one of its aliases was changed since that time',
  requested: 'it was requested since that time',
  undated: 'its last click has no date',
  alias: 'it is an alias, whose visitors are counted for its target',
  unknown: 'the search index may lack aliases that have had visitors',
};

const undatedCaveat =
  'links whose last click has no date were omitted, because their clicks were imported, reset, counted for another link, or not kept for that long';

const candidatesPerRound = 250;

/** @throws ServiceError */
export async function unusedLinks(
  context: TaskContext,
  query: UnusedQuery,
  sinceMs: number,
  options: SearchOptions,
): Promise<UnusedPage> {
  const page = await scan(context, query, sinceMs, options);
  const obstacle = await whyClicksAreMissing(context);
  if (obstacle !== undefined) return { links: [], nextCursor: undefined, complete: false, unusedCaveat: obstacle };
  // Until here, the total is that of the candidates.
  if (page.total === undefined) return page;
  if (query.cursor === undefined && page.nextCursor === undefined) return { ...page, total: page.links.length };
  if (page.total > unusedCandidatesMax) return { ...page, total: undefined };
  // The page is useful without its total, which takes much longer.
  const counting = shortened(context.clock, options, { share: 0.5 });
  const whole = { ...query, cursor: undefined, limit: Infinity, maxBytes: Infinity };
  const all = await scan(context, whole, sinceMs, counting).catch(asServiceError);
  const isCounted = !(all instanceof ServiceError) && all.nextCursor === undefined;
  if (!isCounted) return { ...page, total: undefined };
  // The total also omits links of the other pages, which needs the same explanation.
  const { complete, unusedCaveat } = page.complete ? all : page;
  return { ...page, complete, unusedCaveat, total: all.links.length };
}

/**
 * Judges candidates until the page is full, so that those which are in use do not leave it empty. The page ends earlier
 * if too many candidates are in use, or if three quarters of the time have passed.
 */
async function scan(
  context: TaskContext,
  { omitNew = true, limit, maxBytes = pageMaxBytes, ...query }: UnusedQuery & { readonly maxBytes?: number },
  sinceMs: number,
  options: SearchOptions,
): Promise<UnusedPage> {
  const reserveMs = remainingMs(context.clock, options) / 4;
  const createdBeforeMs = omitNew ? Math.max(0, sinceMs) : undefined;
  const search = { ...query, unusedSinceMs: startOfQuarter(sinceMs), createdBeforeMs, withCursors: true };
  const first = await context.search.links({ ...search, limit: candidatesPerRound }, options);
  const links: UnusedLink[] = [];
  let { complete } = first;
  const omitted = new Set<Use>();
  let bytes = 0;
  const pageUntil = (nextCursor: string | undefined): UnusedPage => {
    const page = { ...first, links, nextCursor, complete };
    if (omitted.has('unknown')) return { ...page, complete: false, unusedCaveat: useTexts.unknown };
    // The result is the links that are known to be unused, so it is whole without the undated ones.
    return { ...page, unusedCaveat: complete && omitted.has('undated') ? undatedCaveat : undefined };
  };
  for (let round = first, examined = candidatesPerRound; ; examined += candidatesPerRound) {
    // After an import, most candidates are undated. Judging them only decides whether the page has a caveat.
    const candidates = round.links.filter((link) => !omitted.has('undated') || !hasUndatedClicks(link, sinceMs));
    const useOf = await judge(context, candidates, sinceMs, options);
    for (const link of candidates) {
      const use = useOf(link, omitNew);
      if (use !== undefined && (omitNew || !isWarning(use))) {
        omitted.add(use);
        continue;
      }
      if (links.length === limit || bytes >= maxBytes) return pageUntil(links.at(-1)?.cursor);
      links.push({ ...link, unusedWarning: use });
      bytes += responseBytes(link);
    }
    const cursor = round.nextCursor;
    const isOutOfTime = remainingMs(context.clock, options) < reserveMs;
    if (cursor === undefined || examined >= unusedCandidatesMax || isOutOfTime) return pageUntil(cursor);
    round = await context.search.links({ ...search, includeTotal: false, limit: candidatesPerRound, cursor }, options);
    complete &&= round.complete;
  }
}

function isWarning(use: Use): use is UnusedWarning {
  return use === 'scheduled' || use === 'new' || use === 'changed' || use === 'requested';
}

/** @throws ServiceError preconditionFailed unless a search for unused links would find the link */
export async function checkUnused(
  context: TaskContext,
  link: FoundLink,
  sinceMs: number,
  options: SearchOptions,
): Promise<void> {
  const use = (await judge(context, [link], sinceMs, options))(link, true);
  const cause = use === undefined ? await whyClicksAreMissing(context) : useTexts[use];
  if (cause !== undefined)
    throw new ServiceError('preconditionFailed', `the link does not count as unused, because ${cause}`, {
      field: 'ifUnusedSince',
    });
}

async function whyClicksAreMissing({
  shards,
  clock,
  settings,
  recentProblems,
}: AttentionContext): Promise<string | undefined> {
  if (!countsClicks(settings.enabled, shards.map())) return 'clicks are not counted; see clicks.enabled';
  if (!(await new NodeReachability(shards, clock).areAllReachable()))
    return 'a node is unreachable, and may hold recent clicks';
  const cause = await recentProblems?.().then(whyClicksAreHeld);
  return cause && `recent clicks are held in memory: ${cause}`;
}

/**
 * Returns a function that tells why a candidate is not unused. A link and its aliases are judged together, because
 * deleting it also stops them. If `omitNew` is set, a warning takes precedence over an undated click, because it
 * settles the question.
 */
async function judge(
  context: TaskContext,
  candidates: readonly FoundLink[],
  sinceMs: number,
  options: SearchOptions,
): Promise<(candidate: Link, omitNew: boolean) => Use | undefined> {
  const targets = candidates.filter(({ url }) => !isAliasUrl(url));
  const codes = targets.map(({ code }) => code);
  const aliases = await aliasesOf(context, codes, options);
  if (!aliases.complete) return () => 'unknown';
  const all = [...targets, ...aliases.links];
  const { visited, undated, requested } = await readUse(context, all, startOfQuarter(sinceMs), options);
  const days = { first: utcDayOf(sinceMs), end: utcDayOf(context.clock.nowMs()) + 1 };
  const meant = await misprintedCodes(context, new Set(all.map(({ code }) => code)), days, {
    deadlineMs: options.deadlineMs,
  });
  const misprinted = finalCodesOf(all.filter(({ code }) => meant.has(code)));
  const isNew = (link: Link): boolean => Math.max(originalCreationMs(link), link.validFromMs ?? 0) >= sinceMs;
  const warnings: readonly (readonly [UnusedWarning, ReadonlySet<string>])[] = [
    ['scheduled', finalCodesOf(all.filter(({ status }) => status === 'scheduled'))],
    ['new', finalCodesOf(all.filter(isNew))],
    ['changed', finalCodesOf(all.filter((link) => wasEdited(link) && link.updatedAtMs >= sinceMs))],
    ['requested', requested],
  ];
  return ({ code, url }, omitNew) => {
    if (isAliasUrl(url)) return 'alias';
    if (visited.has(code)) return 'visited';
    if (misprinted.has(code)) return 'misprinted';
    const warning = warnings.find(([, some]) => some.has(code))?.[0];
    return undated.has(code) && (warning === undefined || !omitNew) ? 'undated' : warning;
  };
}

/** Until all aliases are recorded, as after an upgrade, the search index may know them all. */
async function aliasesOf(
  context: AttentionContext,
  codes: readonly string[],
  { deadlineMs }: SearchOptions,
): Promise<Pick<SearchPage, 'links' | 'complete'>> {
  const { links, gap } = await findInRecords(context, codes, { deadlineMs });
  if (gap !== undefined) return context.search.aliasesOf(codes, { deadlineMs });
  return { links: await withStatus(context, links, linearizable({ deadlineMs })), complete: true };
}

function finalCodesOf(links: readonly Link[]): ReadonlySet<string> {
  return new Set(links.map(finalCodeOf));
}

/** Visits are dated to the quarter hour. */
function startOfQuarter(timeMs: number): number {
  return Math.floor(timeMs / quarterMs) * quarterMs;
}

/** Returns the codes that have had a visitor since the time, may have had one, or were requested without a click. */
async function readUse(
  context: AttentionContext,
  candidates: readonly FoundLink[],
  sinceMs: number,
  { deadlineMs }: SearchOptions,
) {
  const { shards, clock, reader } = context;
  const days = { first: utcDayOf(sinceMs), end: utcDayOf(clock.nowMs()) + 1 };
  const series = candidates.map(linkSeries);
  const [links, visits, requests, misses, isCovered] = await Promise.all([
    withFormerUrls(shards, candidates, linearizable({ deadlineMs })),
    reader.lastVisits({ series, kinds: ['person', 'fallback'] }, { deadlineMs }),
    reader.lastVisits({ series, kinds: ['bot', 'preview'] }, { deadlineMs }),
    readMisses(shards, candidates, days, { deadlineMs }),
    keepsClicksOf(context, days.first, { deadlineMs }),
  ]);
  const hasAlwaysCounted = currentMap(shards).policy.countsClicks === true;
  const isVisited = (link: AttributedLink): boolean =>
    misses.get(link.code)?.some(isTurnedAway) === true || (visits.get(linkSeries(link))?.lastMs ?? -1) >= sinceMs;
  const isUndated = (link: AttributedLink): boolean => {
    if (hasUndatedClicks(link, sinceMs)) return true;
    const visit = visits.get(linkSeries(link));
    return !isCovered && (visit === undefined ? !hasAlwaysCounted : visit.lastMs === undefined);
  };
  const isRequested = (link: AttributedLink): boolean =>
    misses.has(link.code) || (requests.get(linkSeries(link))?.lastMs ?? -1) >= sinceMs;
  return {
    visited: finalCodesOf(links.filter(isVisited)),
    undated: finalCodesOf(links.filter(isUndated)),
    requested: finalCodesOf(links.filter(isRequested)),
  };
}

/** A link that was imported, reset or an alias may lack clicks, which are only known to precede its last change. */
function hasUndatedClicks(link: AttributedLink, sinceMs: number): boolean {
  const { origin, resetRevision, formerUrls = [], updatedAtMs } = link;
  return updatedAtMs >= sinceMs && (origin !== undefined || resetRevision !== undefined || formerUrls.some(isAliasUrl));
}

/**
 * Whether the statistics reach back to a day. The options may have been different in the past, so this also requires
 * evidence: a visit to any link on an earlier day.
 */
async function keepsClicksOf(
  { shards, clock, settings }: AttentionContext,
  day: number,
  options: SearchOptions,
): Promise<boolean> {
  if (day < firstKeptDay(settings.keepDays, clock.nowMs())) return false;
  return retryMoved(async () => {
    const parts = readSeries(shards, [overviewSeries(undefined)], { first: 0, end: day }, () => linearizable(options));
    for await (const { blocks, dailySums } of parts) if (blocks.length + dailySums.length > 0) return true;
    return false;
  });
}
