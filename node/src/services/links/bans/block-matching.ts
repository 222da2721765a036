// SPDX-License-Identifier: Apache-2.0
// Blocks or unblocks the links that match a ban. Those of a host are found by a scan of all links, and those of an owner
// through the creator index (`owned-links.ts`). Each block records the ban as its cause, so that lifting the ban reverts
// only its own blocks. A block that has no cause, or that an earlier ban left behind, is reported for confirmation instead.
import { compareUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { emailAddress, normalAddress } from '@shortlink/common/people/user-ids.ts';
import { levelOf, stoppingBanLevel } from '../../../core/cluster/cluster-map.ts';
import type { Ban } from '../../../core/cluster/cluster-map.ts';
import { individualCause } from '../../../core/links/rows/blocked-link.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { aliasWarnings } from '../aliases/affected-aliases.ts';
import { banMatcher } from '../fields/banned-links.ts';
import { checkDestinations } from '../fields/check-attributes.ts';
import { HostLists } from '../fields/host-lists.ts';
import { exportPage } from '../import-export/export-links.ts';
import type { ExportEntry } from '../import-export/export-links.ts';
import { blockLink } from '../write/block-link.ts';
import type { CreateContext } from '../write/new-links.ts';
import { bannedValues } from '../write/restrictions.ts';
import { isOwnedCursor, ownedLinks } from './owned-links.ts';

export interface Scan extends Ban {
  /** The further creator IDs of a banned owner. */
  readonly others?: readonly string[];
  /** False unblocks. */
  readonly blocked: boolean;
  readonly dryRun: boolean;
  /** Makes a dry run ignore this ban, to show what unblocking would do after it is lifted. */
  readonly asIfLifted?: boolean | undefined;
  readonly includeUnconfirmed?: boolean | undefined;
  readonly cursor?: string | undefined;
}

type Match = Pick<Link, 'code' | 'url'>;

export interface ScanPage {
  readonly value: string;
  /** The links whose state was changed. */
  readonly codes: readonly string[];
  readonly examples: readonly Match[];
  readonly unconfirmed: readonly Match[];
  /** The number of links that stay blocked individually, or because of a ban or a host list. */
  readonly kept: number;
  /** Names the aliases of the links that were blocked. */
  readonly warnings?: readonly string[] | undefined;
  /** Undefined after the last link. */
  readonly nextCursor: string | undefined;
}

/** Undefined if the link is already in the requested state. */
type Verdict = 'change' | 'unconfirmed' | 'keep' | undefined;

interface Matches {
  readonly matches: readonly (Match & { readonly verdict: Verdict })[];
  readonly nextCursor: string | undefined;
}

const matchesPerRequest = 200;
const examplesMax = 5;
/** Bounds a request that finds nothing, even if the clock stands still. */
const pagesPerRequest = 100;

/** The ban must be in canonical form. @throws ServiceError */
export async function blockMatching(context: CreateContext, scan: Scan, options: WriteOptions): Promise<ScanPage> {
  if (scan.asIfLifted === true && !scan.dryRun)
    throw new ServiceError('invalid', 'asIfLifted requires dryRun', { field: 'asIfLifted' });
  const call = { deadlineMs: options.deadlineMs, actor: options.actor, banCause: causeOf(scan) };
  const { matches, nextCursor } = await findMatches(context, scan, call);
  const having = (...verdicts: readonly Verdict[]): readonly Match[] =>
    matches.filter(({ verdict }) => verdicts.includes(verdict)).map(({ code, url }) => ({ code, url }));
  const changed = scan.includeUnconfirmed === true ? having('change', 'unconfirmed') : having('change');
  if (!scan.dryRun) await Promise.all(changed.map(async ({ code }) => blockLink(context, code, scan.blocked, call)));
  const codes = changed.map(({ code }) => code);
  const warnings = scan.blocked ? await aliasWarnings(context, codes, call) : [];
  return {
    value: scan.value,
    codes,
    warnings: warnings.length === 0 ? undefined : warnings,
    examples: changed.slice(0, examplesMax),
    unconfirmed: having('unconfirmed'),
    kept: having('keep').length,
    nextCursor,
  };
}

function causeOf({ kind, value }: Ban): string {
  return `${kind}:${value}`;
}

function causesOf({ kind, value: first, others = [] }: Scan): ReadonlySet<string | undefined> {
  return new Set([first, ...others].map((value) => causeOf({ kind, value })));
}

async function findMatches(context: CreateContext, scan: Scan, call: WriteOptions): Promise<Matches> {
  // Further pages start only early in the request, so that the last one has time to finish.
  const paging = shortened(context.clock, call, { share: 0.25 });
  const mayContinue = (pages: number): boolean => pages < pagesPerRequest && remainingMs(context.clock, paging) > 0;
  const matchesIn = judge(context, scan);
  let cursor = scan.cursor ?? '';
  if (usesCreatorIndex(context, scan)) {
    const owners = [scan.value, ...(scan.others ?? [])];
    const matches: Matches['matches'][number][] = [];
    for (let pages = 1; ; pages++) {
      const limit = matchesPerRequest - matches.length;
      const { links, next } = await ownedLinks(context, { owners, cursor, limit }, call);
      matches.push(...matchesIn(links.map((link) => ({ code: link.code, link }))));
      if (next === undefined || matches.length === matchesPerRequest || !mayContinue(pages))
        return { matches: matches.sort((a, b) => compareUtf8(a.code, b.code)), nextCursor: next };
      cursor = next;
    }
  }
  const sieve = scan.kind === 'host' ? { kind: scan.kind, values: [scan.value] } : undefined;
  for (let pages = 1; ; pages++) {
    const { entries, next } = await exportPage(context, cursor, call, sieve);
    const found = matchesIn(entries);
    const matches = found.slice(0, matchesPerRequest);
    const nextCursor = found.length > matches.length ? matches.at(-1)?.code : next;
    if (nextCursor === undefined || found.length > 0 || !mayContinue(pages)) return { matches, nextCursor };
    cursor = nextCursor;
  }
}

/** A scan continues as it began. Below `stoppingBanLevel`, its next request may reach a node that takes any cursor for a code. */
function usesCreatorIndex({ shards }: CreateContext, scan: Scan): boolean {
  if (scan.kind !== 'owner') return false;
  if (scan.cursor) return isOwnedCursor(scan.cursor);
  return levelOf(currentMap(shards)) >= stoppingBanLevel && !matchesAnySpelling(scan);
}

/** After a ban is lifted, nothing lists the spelling of an address whose key is gone, so all links are compared. */
function matchesAnySpelling({ kind, value, others = [], blocked }: Scan): boolean {
  return kind === 'owner' && !blocked && [value, ...others].some((id) => emailAddress.test(id));
}

/** Returns a function that selects the links that match the ban and are not in the requested state. */
function judge(context: CreateContext, scan: Scan): (entries: readonly ExportEntry[]) => Matches['matches'] {
  const { kind, value, others = [] } = scan;
  const ignoresSpelling = matchesAnySpelling(scan);
  const formOf = (id: string): string => (ignoresSpelling && emailAddress.test(id) ? normalAddress(id) : id);
  const matchingUrl = banMatcher([value, ...others].map((one) => ({ kind, value: formOf(one) })));
  const isRejected = rejectionTest(context, scan);
  const causes = causesOf(scan);
  const verdictOf = (link: Link | undefined): Verdict => {
    if (link?.block === undefined) return scan.blocked ? 'change' : undefined;
    if (scan.blocked) return undefined;
    if (link.blockCause === individualCause || isRejected(link)) return 'keep';
    return causes.has(link.blockCause) ? 'change' : 'unconfirmed';
  };
  return (entries) =>
    entries.flatMap(({ code, link, removal }) => {
      const compared = link && ignoresSpelling ? { ...link, creatorId: formOf(link.creatorId) } : link;
      const url = matchingUrl(compared ?? { expiredUrl: removal?.expiredUrl });
      if (url === undefined) return [];
      const verdict = verdictOf(link);
      return verdict === undefined ? [] : [{ code, url, verdict }];
    });
}

/** Returns a function that tests whether a ban or the destination policy rejects a link. */
function rejectionTest({ shards, policy }: CreateContext, scan: Scan): (link: Link) => boolean {
  const causes = causesOf(scan);
  const bans = currentMap(shards).bans?.filter((ban) => scan.asIfLifted !== true || !causes.has(causeOf(ban)));
  const owners = new Set(bannedValues(bans, 'owner'));
  const { allowed = [], blocked = [] } = policy.destinations.hostLists ?? {};
  const hostLists = new HostLists({ allowed, blocked, banned: bannedValues(bans, 'host') });
  const destinations = { ...policy.destinations, hostLists };
  return (link) => {
    try {
      checkDestinations(link, destinations);
      return owners.has(link.creatorId);
    } catch (error) {
      if (error instanceof ServiceError) return true;
      throw error;
    }
  };
}
