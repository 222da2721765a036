// SPDX-License-Identifier: Apache-2.0
// Lists the stored unknown codes that still lead nowhere, and suggests the links that visitors meant.
import { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain, joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { isLive } from '@shortlink/common/links/link-status.ts';
import { isLinkCode } from '../../../core/links/codes/link-code.ts';
import { addAmount } from '../../../core/statemachine/rows/add-sums.ts';
import { remainingMs } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { LinkState } from '../../links/search/read-links.ts';
import type { SearchOptions } from '../../links/search/search.ts';
import { resolveLink } from '../../links/visit/find-link.ts';
import { newRedirectService } from '../../links/visit/redirect.ts';
import { allRecords } from '../../records/all-records.ts';
import { newRecordStore } from '../../records/records.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import type { Days } from '../click-storage/click-series.ts';
import { countsClicks } from '../clicks/click-policy.ts';
import type { AttentionContext, Entries, Entry, TaskContext } from './context.ts';
import { withoutDismissed } from './dismissals.ts';
import { finalCodeOf } from './final-code.ts';
import type { SimilarCodes } from './similar-code-cache.ts';
import { partsOfUnknownCodesId, unknownCodeRecords } from './storage/attention-records.ts';

const codesPerBatch = 100;
/** Few candidates are read to find a suggestion, and the others only for the entries of a response. */
export const candidatesPerCode = { suggestion: 5, all: 40 };

interface CodeScope {
  readonly days: Days;
  /** Undefined for all domains. */
  readonly domain?: string | undefined;
  readonly browsersOnly?: boolean;
}

/** Returns the stored codes, the most requested first. Some may have been fixed or dismissed. @throws ServiceError */
export async function requestedCodes(
  context: AttentionContext,
  { days, domain: onlyDomain, browsersOnly = false }: CodeScope,
  options: CallOptions,
): Promise<Entry[]> {
  const { settings, shards } = context;
  if (!settings.unknownCodes || !countsClicks(settings.enabled, shards.map())) return [];
  const domains = new Set([defaultDomain, ...(currentMap(shards).domains ?? []).map(({ name }) => name)]);
  const counts = new Map<string, number>();
  for (const { id, value } of await allRecords(newRecordStore(context, unknownCodeRecords), options)) {
    const { domain, day } = partsOfUnknownCodesId(id);
    if (day < days.first || !domains.has(domain) || (onlyDomain ?? domain) !== domain) continue;
    for (const { path, requests, scripted = 0 } of value)
      addAmount(counts, joinCode(path, domain), browsersOnly ? requests - scripted : requests);
  }
  return [...counts]
    .filter(([code]) => isLinkCode(code))
    .map(([code, visitors]): Entry => ({ kind: 'unknownCode', code, visitors, fix: 'createLink' }))
    .sort((a, b) => b.visitors - a.visitors);
}

/** Omits the codes that were fixed or dismissed, and stops once it has at least `limit`. @throws ServiceError */
export async function stillUnknown(
  context: AttentionContext,
  requested: readonly Entry[],
  limit: number,
  options: CallOptions,
): Promise<Entry[]> {
  const candidates = [...requested];
  const entries: Entry[] = [];
  while (candidates.length > 0 && entries.length < limit) {
    const batch = await withoutDismissed(context, candidates.splice(0, codesPerBatch), options);
    const areUnknown = await Promise.all(batch.map(async ({ code }) => leadsNowhere(context, code, options)));
    entries.push(...batch.filter((_, i) => areUnknown[i]));
  }
  return entries;
}

/** Looks up the code as a visit does, because a template or a change of the domain may also have fixed it. */
async function leadsNowhere({ shards, clock }: AttentionContext, code: string, options: CallOptions): Promise<boolean> {
  const resolver = newRedirectService(shards, {
    clock,
    consistency: 'linearizable',
    timeoutMs: remainingMs(clock, options),
  });
  const { path, domain = defaultDomain } = splitCode(code);
  const ignoresCase = currentMap(shards).domains?.find(({ name }) => name === domain)?.caseInsensitive === true;
  const { resolution } = await resolveLink(resolver, { path, rawPath: encodeURI(path), domain, ignoresCase });
  if (resolution.kind === 'unavailable') throw new ServiceError('unavailable', 'a shard is unavailable; retry later');
  return resolution.kind === 'notFound' && resolution.reason === undefined;
}

/** Adds suggestions to the unknown codes among the entries. @throws ServiceError */
export async function withSuggestions(
  { search }: AttentionContext,
  entries: readonly Entry[],
  options: CallOptions,
  index: SimilarCodes = search,
): Promise<Entries> {
  const codes = entries.filter(({ kind }) => kind === 'unknownCode').map(({ code }) => code);
  const similar = await similarLinks({ search, similar: index }, codes, candidatesPerCode.suggestion, options);
  const suggest = (entry: Entry): Entry => {
    const suggestion = similar?.get(entry.code)?.[0];
    return suggestion === undefined ? entry : { ...entry, suggestion, fix: 'addAlias' };
  };
  return { entries: entries.map(suggest), complete: similar !== undefined };
}

/** Adds the other similar links to each misprint. A member gets only those of the suggestion's owner. @throws ServiceError */
export async function withAlternatives<Page extends Entries>(
  context: TaskContext,
  page: Page,
  options: SearchOptions,
): Promise<Page> {
  const codes = page.entries.filter(({ suggestion }) => suggestion !== undefined).map(({ code }) => code);
  const similar = await similarLinks(context, codes, candidatesPerCode.all, options);
  const complete = (entry: Entry): Entry => {
    const { code, creatorId } = entry.suggestion ?? {};
    const isVisible = (link: LinkState): boolean => options.ifCreator === undefined || link.creatorId === creatorId;
    const alternatives = similar?.get(entry.code)?.filter((link) => link.code !== code && isVisible(link)) ?? [];
    return alternatives.length === 0 ? entry : { ...entry, alternatives };
  };
  return { ...page, entries: page.entries.map(complete) };
}

/** Returns the links that each code may stand for, the closest first, or undefined if the search index fails. */
async function similarLinks(
  { search, similar: index }: Pick<TaskContext, 'search' | 'similar'>,
  codes: readonly string[],
  limit: number,
  { deadlineMs }: CallOptions,
): Promise<ReadonlyMap<string, readonly LinkState[]> | undefined> {
  if (codes.length === 0) return new Map();
  // A code has the same suggestion for every caller.
  const options = { deadlineMs };
  const found = await index.similarCodes(codes, candidatesPerCode.all, options).catch(asServiceError);
  if (found instanceof ServiceError) return undefined;
  const similar = found.map((some) => some.slice(0, limit));
  const links = await search.byCodes([...new Set(similar.flat())], options);
  // An alias cannot lead to another alias, so the target of a similar alias is suggested.
  const targets = await search.byCodes([...new Set(Array.from(links.values(), finalCodeOf))], options);
  const linksOf = (candidates: readonly string[] = []): readonly LinkState[] =>
    candidates
      .flatMap((code) => links.get(code) ?? [])
      .filter(isSuitable)
      .flatMap((link) => targets.get(finalCodeOf(link)) ?? [])
      .filter(isSuitable);
  return new Map(codes.map((code, i) => [code, [...new Set(linksOf(similar[i]))]]));
}

/** @throws ServiceError */
export async function suggestionFor(
  context: AttentionContext,
  code: string,
  options: CallOptions,
): Promise<LinkState | undefined> {
  const entry = { kind: 'unknownCode', code, visitors: 0, fix: 'createLink' } as const;
  const { entries, complete } = await withSuggestions(context, [entry], options);
  if (!complete) throw new ServiceError('unavailable', 'the search index is unavailable; retry later');
  return entries[0]?.suggestion;
}

function isSuitable({ status }: LinkState): boolean {
  return isLive(status) && status !== 'blocked';
}
