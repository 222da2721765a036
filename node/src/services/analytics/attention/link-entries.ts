// SPDX-License-Identifier: Apache-2.0
// Finds the links that need attention. Flags and the search index only name candidates. Each is then judged by its
// current state, so an entry disappears as soon as its link is fixed, by whatever means.
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { LinkState } from '../../links/search/read-links.ts';
import type { SearchOptions } from '../../links/search/search.ts';
import { listRecords } from '../../records/records.ts';
import { linearizable } from '../../shared/dependencies.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import type { Days } from '../click-storage/click-series.ts';
import { ruleIdOf } from '../click-storage/combinations.ts';
import { periodOf } from '../clicks/read/click-period.ts';
import type { AttentionContext, Entries, Entry } from './context.ts';
import { withoutDismissed } from './dismissals.ts';
import { codeOfEntryId, deadUrlIds, entryId } from './storage/attention-records.ts';
import { isTurnedAway, readMisses } from './turned-away.ts';
import type { TurnedAway } from './turned-away.ts';

const flagsMax = 10_000;
const flagsPerRead = 1000;
export const expiryNoticeMs = 7 * dayMs;

interface LinkScope {
  /** Undefined for the links of all owners. */
  readonly owners: readonly string[] | undefined;
  readonly days: Days;
  /** The caller needs no expiring link with fewer clicks. */
  readonly visitsMin: number;
}

/** @throws ServiceError */
export async function linkEntries(context: AttentionContext, scope: LinkScope, options: CallOptions): Promise<Entries> {
  const { owners = [undefined], days, visitsMin } = scope;
  const found = await Promise.all([
    flaggedEntries(context, scope, options),
    ...owners.map(async (ifCreator) => expiringEntries(context, visitsMin, { ...options, ifCreator })),
  ]);
  const candidates = await withoutDismissed(
    context,
    found.flatMap((one) => one.entries),
    options,
  );
  const counted = await withClicks(
    context,
    candidates.filter(({ kind }) => kind !== 'turnedAway'),
    days,
    options,
  );
  const entries = [...candidates.filter(({ kind }) => kind === 'turnedAway'), ...counted.entries];
  return {
    entries: entries.filter(({ kind, visitors }) => visitors > 0 || kind === 'deadDestination'),
    complete: [...found, counted].every(({ complete }) => complete),
  };
}

async function flaggedEntries(
  context: AttentionContext,
  { owners, days }: LinkScope,
  options: CallOptions,
): Promise<Entries> {
  const entries: Entry[] = [];
  let after: string | undefined;
  for (let read = 0; read < flagsMax; read += flagsPerRead) {
    const records = await listRecords(context, 'linkFlag', { after, limit: flagsPerRead }, linearizable(options));
    const flags = new Map(records.map(({ id, value }) => [id, value]));
    const codes = new Set(records.map(({ id }) => codeOfEntryId(id)));
    const links = [...(await context.search.byCodes([...codes], options)).values()].filter(
      ({ block, creatorId }) => block === undefined && (owners?.includes(creatorId) ?? true),
    );
    const closed = links.filter((link) => flags.has(entryId(link.code, 'turnedAway')) && turnsAway(link));
    const counts = await readMisses(context.shards, closed, days, options);
    entries.push(
      ...closed.map((link) => turnedAwayEntry(link, counts.get(link.code)?.filter(isTurnedAway))),
      ...links.flatMap((link) => deadEntry(link, flags.get(entryId(link.code, 'deadDestination'))) ?? []),
    );
    after = records[flagsPerRead - 1]?.id;
    if (after === undefined) break;
  }
  return { entries, complete: after === undefined };
}

function hasEnded({ status }: LinkState): boolean {
  return status === 'expired' || status === 'usedUp';
}

function turnsAway(link: LinkState): boolean {
  return hasEnded(link) ? link.expiredUrl === undefined || link.disabled : link.status !== 'active';
}

function turnedAwayEntry(link: LinkState, counts: readonly TurnedAway[] = []): Entry {
  const { code, status } = link;
  const visitors = counts.filter(({ reason }) => reason === status).reduce((sum, day) => sum + day.visitors, 0);
  const fix = status === 'expired' ? 'changeExpiry' : status === 'deleted' ? 'restore' : 'edit';
  return { kind: 'turnedAway', code, link, visitors, fix };
}

function deadEntry(link: LinkState, flag: Uint8Array | undefined): Entry | undefined {
  if (flag === undefined || link.disabled || link.status === 'deleted') return undefined;
  const ids = deadUrlIds.decode(flag);
  const urls = destinationsOf(hasEnded(link) ? { expiredUrl: link.expiredUrl } : link).map(({ url }) => url);
  const deadUrls = [...new Set(urls)].filter((url) => ids.includes(ruleIdOf(url)));
  if (deadUrls.length === 0) return undefined;
  return { kind: 'deadDestination', code: link.code, link, visitors: 0, fix: 'edit', deadUrls };
}

/** Ranking scans the totals of all links, so it is used only if too many links expire to examine them all. */
async function expiringEntries(
  { search, clock }: AttentionContext,
  visitsMin: number,
  options: SearchOptions,
): Promise<Entries> {
  const changesByMs = Math.floor(clock.nowMs()) + expiryNoticeMs;
  const query = { statuses: ['active'], changesByMs, limit: limits.listMaxLinks } as const;
  const page = await search
    .links(query, options)
    .then(async (all) => (all.nextCursor === undefined ? all : search.links({ ...query, byClicks: true }, options)))
    .catch(asServiceError);
  if (page instanceof ServiceError) return { entries: [], complete: false };
  return {
    entries: page.links
      .filter(({ expiresAtMs = Infinity }) => expiresAtMs <= changesByMs)
      .map((link) => ({ kind: 'expiring', code: link.code, link, visitors: 0, fix: 'changeExpiry' })),
    complete: page.complete && (page.nextCursor === undefined || (page.links.at(-1)?.clicks ?? Infinity) < visitsMin),
  };
}

/** The visitors of a link that still redirects are its recent clicks. */
async function withClicks(
  { reader, clock }: AttentionContext,
  entries: readonly Entry[],
  days: Days,
  { deadlineMs }: CallOptions,
): Promise<Entries> {
  if (entries.length === 0) return { entries, complete: true };
  const seriesOf = ({ link }: Entry): string => linkSeries(defined(link, 'the link of an entry'));
  const series = [...new Set(entries.map(seriesOf))];
  const period = periodOf({ from: { ms: days.first * dayMs, isDate: true }, interval: 'day' }, clock.nowMs());
  const query = { series, period, firstDay: days.first, filter: {}, includePrevious: false, mayBePartial: false };
  const { bySeries } = await reader.sum(query, { deadlineMs });
  return {
    entries: entries.map((entry) => ({ ...entry, visitors: bySeries.get(seriesOf(entry))?.clicks ?? 0 })),
    complete: bySeries.size === series.length,
  };
}
