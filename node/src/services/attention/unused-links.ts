// SPDX-License-Identifier: Apache-2.0
// Finds links without a visitor since some time. People delete what this returns, so the search index only supplies
// candidates. Each is checked against its shard, and omitted if it may have had a visitor whose time is unknown.
import type { UnusedWarning } from '@shortlink/common/attention.ts';
import { isAliasUrl } from '@shortlink/common/link-aliases.ts';
import { originalCreationMs } from '@shortlink/common/link-origin.ts';
import type { Link } from '../../core/statemachine/rows/link.ts';
import { whyClicksAreHeld } from '../admin/cluster-health.ts';
import { firstKeptDay, overviewSeries } from '../click-storage/click-series.ts';
import { quarterMs } from '../click-storage/combinations.ts';
import { withFormerUrls } from '../click-storage/former-urls.ts';
import type { AttributedLink } from '../click-storage/former-urls.ts';
import { countsClicks } from '../clicks/click-policy.ts';
import { readSeries } from '../clicks/read/read-series.ts';
import type { FoundLink, SearchOptions, SearchPage, SearchQuery } from '../search/search.ts';
import { NodeReachability } from '../series/node-reachability.ts';
import { linearizable } from '../shared/dependencies.ts';
import { currentMap, retryMoved } from '../shared/find-shard.ts';
import { linkSeries } from '../shared/link-series.ts';
import type { AttentionContext } from './context.ts';
import { finalCodeOf } from './final-code.ts';
import { utcDayOf } from './storage/attention-records.ts';
import { readTurnedAway } from './turned-away.ts';

export interface UnusedQuery extends SearchQuery {
  /** Unless this is false, the result omits the links that would have the warning `new` or `scheduled`. */
  readonly omitNew?: boolean | undefined;
}

interface UnusedLink extends FoundLink {
  /** Why the link may be needed, although it has had no visitor. */
  readonly unusedWarning?: UnusedWarning | undefined;
}

export interface UnusedPage extends SearchPage {
  readonly links: readonly UnusedLink[];
  /** Why links that may be unused were omitted. */
  readonly unusedCaveat?: string | undefined;
}

const undatedCaveat =
  'links whose last click has no date were omitted, because their clicks were imported, reset, counted for another link, or not kept for that long';

/** @throws ServiceError */
export async function unusedLinks(
  context: AttentionContext,
  { omitNew = true, ...query }: UnusedQuery,
  sinceMs: number,
  options: SearchOptions,
): Promise<UnusedPage> {
  const unusedSinceMs = startOfQuarter(sinceMs);
  const createdBeforeMs = omitNew ? Math.max(0, sinceMs) : undefined;
  const page = await context.search.links({ ...query, unusedSinceMs, createdBeforeMs, includeTotal: false }, options);
  const obstacle = await whyClicksAreMissing(context);
  if (obstacle !== undefined) return { links: [], nextCursor: undefined, complete: false, unusedCaveat: obstacle };
  const { links, caveat } = await confirmUnused(context, page.links, { sinceMs, omitNew }, options);
  const isOnlyPage = query.cursor === undefined && page.nextCursor === undefined;
  return {
    ...page,
    links,
    total: query.includeTotal === true && isOnlyPage ? links.length : undefined,
    complete: page.complete && caveat === undefined,
    unusedCaveat: caveat,
  };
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

/** A link and its aliases are judged together, because deleting it also stops them. */
async function confirmUnused(
  context: AttentionContext,
  candidates: readonly FoundLink[],
  { sinceMs, omitNew }: { readonly sinceMs: number; readonly omitNew: boolean },
  options: SearchOptions,
): Promise<{ readonly links: readonly UnusedLink[]; readonly caveat: string | undefined }> {
  const targets = candidates.filter(({ url }) => !isAliasUrl(url));
  const codes = targets.map(({ code }) => code);
  const aliases = await context.search.aliasesOf(codes, options);
  if (!aliases.complete) return { links: [], caveat: 'the search index may lack aliases that have had visitors' };
  const all = [...targets, ...aliases.links];
  const use = await readUse(context, all, startOfQuarter(sinceMs), options);
  const isYoung = (link: Link): boolean => Math.max(originalCreationMs(link), link.validFromMs ?? 0) >= sinceMs;
  const young = finalCodesOf(all.filter(isYoung));
  const scheduled = finalCodesOf(all.filter(({ status }) => status === 'scheduled'));
  const warningOf = (code: string): UnusedWarning | undefined => {
    if (scheduled.has(code)) return 'scheduled';
    if (young.has(code)) return 'new';
    return use.requested.has(code) ? 'requested' : undefined;
  };
  const idle = targets.filter(({ code }) => !use.visited.has(code) && !(omitNew && young.has(code)));
  const links = idle
    .filter(({ code }) => !use.undated.has(code))
    .map((link) => ({ ...link, unusedWarning: warningOf(link.code) }));
  return { links, caveat: links.length < idle.length ? undatedCaveat : undefined };
}

function finalCodesOf(links: readonly Link[]): ReadonlySet<string> {
  return new Set(links.map(finalCodeOf));
}

/** Visits are dated to the quarter hour. */
function startOfQuarter(timeMs: number): number {
  return Math.floor(timeMs / quarterMs) * quarterMs;
}

/** Returns the codes that have had a visitor since the time, may have had one, or were requested by a program. */
async function readUse(
  context: AttentionContext,
  candidates: readonly FoundLink[],
  sinceMs: number,
  { deadlineMs }: SearchOptions,
) {
  const { shards, clock, reader } = context;
  const days = { first: utcDayOf(sinceMs), end: utcDayOf(clock.nowMs()) + 1 };
  const series = candidates.map(linkSeries);
  const [links, visits, requests, turnedAway, isCovered] = await Promise.all([
    withFormerUrls(shards, candidates, linearizable({ deadlineMs })),
    reader.lastVisits({ series, kinds: ['person', 'fallback'] }, { deadlineMs }),
    reader.lastVisits({ series, kinds: ['bot', 'preview'] }, { deadlineMs }),
    readTurnedAway(shards, candidates, days, { deadlineMs }),
    keepsClicksOf(context, days.first, { deadlineMs }),
  ]);
  const hasAlwaysCounted = currentMap(shards).policy.countsClicks === true;
  const isVisited = (link: AttributedLink): boolean =>
    turnedAway.has(link.code) || (visits.get(linkSeries(link))?.lastMs ?? -1) >= sinceMs;
  const isUndated = (link: AttributedLink): boolean => {
    if (mayLackEarlierClicks(link) && link.updatedAtMs >= sinceMs) return true;
    const visit = visits.get(linkSeries(link));
    return !isCovered && (visit === undefined ? !hasAlwaysCounted : visit.lastMs === undefined);
  };
  const isRequested = (link: AttributedLink): boolean => (requests.get(linkSeries(link))?.lastMs ?? -1) >= sinceMs;
  return {
    visited: finalCodesOf(links.filter(isVisited)),
    undated: finalCodesOf(links.filter(isUndated)),
    requested: finalCodesOf(links.filter(isRequested)),
  };
}

/** Whether the link was imported, reset or an alias. The missing clicks are only known to precede its last change. */
function mayLackEarlierClicks({ origin, resetRevision, formerUrls = [] }: AttributedLink): boolean {
  return origin !== undefined || resetRevision !== undefined || formerUrls.some(isAliasUrl);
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
