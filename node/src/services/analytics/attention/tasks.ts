// SPDX-License-Identifier: Apache-2.0
// Selects the entries that someone should act on. A task concerns a link and belongs to its owner. Unknown codes that
// resemble no link have no owner, and are listed separately.
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { originalCreationMs } from '@shortlink/common/links/link-origin.ts';
import { unownedCreatorId } from '@shortlink/common/links/link-status.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { anonymousCreatorId } from '../../links/fields/link-fields.ts';
import type { LinkState } from '../../links/search/read-links.ts';
import type { Days } from '../click-storage/click-series.ts';
import type { Entries, Entry, TaskContext } from './context.ts';
import { expiryNoticeMs, linkEntries } from './link-entries.ts';
import { candidatesPerCode, requestedCodes, stillUnknown, withSuggestions } from './unknown-entries.ts';

/** Whose links a caller looks after. */
export interface Responsibility {
  /** The caller's creator ID and those of their teams. Undefined for a caller without one, such as the admin token. */
  readonly owners: readonly string[] | undefined;
  /** Whether the caller may also change the links of all other owners. */
  readonly changesAll: boolean;
}

const visitsMin = 3;
/** Proofs are scanned before a launch, and a recipient may try a short-lived link several times after its expiry. */
const expectedVisitsMin = 10;
/** An expiry "in 7 days" may be chosen as the end of that day. */
const shortLifeMaxMs = expiryNoticeMs + dayMs;
/** Bounds the work of the search index for one request. */
const suggestedCodesMax = 2000;

/** Returns the tasks of these owners, or of all. @throws ServiceError */
export async function fixableTasks(
  context: TaskContext,
  days: Days,
  owners: readonly string[] | undefined,
  options: CallOptions,
): Promise<Entries> {
  if (owners?.length === 0) return { entries: [], complete: true };
  const [links, unknown] = await Promise.all([
    linkEntries(context, { owners, days, visitsMin }, options),
    browsersCodes(context, days, undefined, options),
  ]);
  const misprints = unknown.entries.filter((entry) => entry.suggestion !== undefined && isOwnedBy(owners, entry));
  return {
    entries: [...links.entries.filter(isTask), ...(await stillUnknown(context, misprints, Infinity, options))],
    complete: links.complete && unknown.complete,
  };
}

/** Returns at least `limit` of the unknown codes that resemble no link, if there are as many. @throws ServiceError */
export async function unownedCodes(
  context: TaskContext,
  days: Days,
  { domain, limit }: { readonly domain: string | undefined; readonly limit: number },
  options: CallOptions,
): Promise<Entries> {
  const { entries, complete } = await browsersCodes(context, days, domain, options);
  const unowned = entries.filter(({ suggestion }) => suggestion === undefined);
  return { entries: await stillUnknown(context, unowned, limit, options), complete };
}

/** Returns the codes of the links that visitors may have meant by a misprint that is still open. @throws ServiceError */
export async function misprintedCodes(
  context: TaskContext,
  codes: ReadonlySet<string>,
  days: Days,
  options: CallOptions,
): Promise<ReadonlySet<string>> {
  // A code is stored from its third request, so a single one on these days is enough.
  const requested = (await requestedCodes(context, { days, browsersOnly: true }, options))
    .filter(({ visitors }) => visitors > 0)
    .slice(0, suggestedCodesMax);
  const misprints = requested.map(({ code }) => code);
  const similar = await context.similar.similarCodes(misprints, candidatesPerCode.all, options);
  const meant = new Map(misprints.map((code, i) => [code, similar[i]?.filter((one) => codes.has(one)) ?? []]));
  const relevant = requested.filter(({ code }) => meant.get(code)?.length !== 0);
  const open = await stillUnknown(context, relevant, Infinity, options);
  return new Set(open.flatMap(({ code }) => meant.get(code) ?? []));
}

/** The task of a link without an owner belongs to everyone who can fix it. */
export function isOwnTask({ owners, changesAll }: Responsibility, entry: Entry): boolean {
  return isOwnedBy(owners, entry) || (changesAll && isOwnedBy([anonymousCreatorId, unownedCreatorId], entry));
}

/** A misprint belongs to the owner of its suggestion. */
function isOwnedBy(owners: readonly string[] | undefined, { link, suggestion }: Entry): boolean {
  return owners?.includes(defined(link ?? suggestion, 'the link of a task').creatorId) ?? true;
}

/** Returns the unknown codes that browsers have requested repeatedly, with their suggestions. */
async function browsersCodes(
  context: TaskContext,
  days: Days,
  domain: string | undefined,
  options: CallOptions,
): Promise<Entries> {
  const requested = await requestedCodes(context, { days, domain, browsersOnly: true }, options);
  const repeated = requested.filter(({ visitors }) => visitors >= visitsMin);
  const { entries, complete } = await withSuggestions(
    context,
    repeated.slice(0, suggestedCodesMax),
    options,
    context.similar,
  );
  return { entries, complete: complete && repeated.length <= suggestedCodesMax };
}

function isTask({ kind, visitors, ...entry }: Entry): boolean {
  const link = defined(entry.link, 'the link of an entry');
  if (kind === 'deadDestination') return true;
  if (kind === 'expiring')
    return visitors >= visitsMin && !isShortLived(link) && (link.maxVisits ?? link.expiredUrl) === undefined;
  if (link.status === 'usedUp') return false;
  const isExpected = link.status === 'scheduled' || (link.status === 'expired' && isShortLived(link));
  return visitors >= (isExpected ? expectedVisitsMin : visitsMin);
}

/** Such a link would be reported as expiring from its first day. */
function isShortLived(link: LinkState): boolean {
  const startMs = Math.max(originalCreationMs(link), link.validFromMs ?? 0);
  return (link.expiresAtMs ?? Infinity) - startMs <= shortLifeMaxMs;
}
