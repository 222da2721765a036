// SPDX-License-Identifier: Apache-2.0
// Scans all links, and blocks or unblocks those that match a ban. Each block records the ban as its cause, so that
// lifting the ban reverts only its own blocks. A block that has no cause, or that an earlier ban left behind, is
// reported for confirmation instead.
import { ServiceError } from '@shortlink/common/errors.ts';
import { emailAddress, normalAddress } from '@shortlink/common/people/user-ids.ts';
import type { Ban } from '../../../core/cluster/cluster-map.ts';
import { individualCause } from '../../../core/links/rows/blocked-link.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { aliasWarnings } from '../aliases/affected-aliases.ts';
import { checkDestinations } from '../fields/check-attributes.ts';
import { HostLists } from '../fields/host-lists.ts';
import { exportPage } from '../import-export/export-links.ts';
import type { ExportEntry } from '../import-export/export-links.ts';
import { blockLink } from '../write/block-link.ts';
import type { CreateContext } from '../write/new-links.ts';
import { bannedValues } from '../write/restrictions.ts';
import { hostMatcher } from './domain-destinations.ts';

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

async function findMatches(
  context: CreateContext,
  scan: Scan,
  call: WriteOptions,
): Promise<{ readonly matches: readonly (Match & { verdict: Verdict })[]; readonly nextCursor: string | undefined }> {
  // Further pages start only early in the request, so that the last one has time to finish.
  const paging = shortened(context.clock, call, { share: 0.25 });
  const matchingUrl = matcherOf(scan);
  const isRejected = rejectionTest(context, scan);
  const causes = causesOf(scan);
  const verdictOf = (link: Link | undefined): Verdict => {
    if (link?.block === undefined) return scan.blocked ? 'change' : undefined;
    if (scan.blocked) return undefined;
    if (link.blockCause === individualCause || isRejected(link)) return 'keep';
    return causes.has(link.blockCause) ? 'change' : 'unconfirmed';
  };
  let after = scan.cursor ?? '';
  for (let pages = 1; ; pages++) {
    const { entries, next } = await exportPage(context, after, call);
    const found = entries.flatMap((entry) => {
      const url = matchingUrl(entry);
      if (url === undefined) return [];
      const verdict = verdictOf(entry.link);
      return verdict === undefined ? [] : [{ code: entry.code, url, verdict }];
    });
    const matches = found.slice(0, matchesPerRequest);
    const nextCursor = found.length > matches.length ? matches.at(-1)?.code : next;
    const mayContinue = found.length === 0 && pages < pagesPerRequest && remainingMs(context.clock, paging) > 0;
    if (nextCursor === undefined || !mayContinue) return { matches, nextCursor };
    after = nextCursor;
  }
}

/** Returns a function that finds the destination by which a link matches the ban. */
function matcherOf({ kind, value, others = [], blocked }: Scan): (entry: ExportEntry) => string | undefined {
  if (kind === 'owner') {
    // After a ban is lifted, nothing lists the spelling of an address whose key is gone.
    const formOf = (id: string): string => (blocked || !emailAddress.test(id) ? id : normalAddress(id));
    const owners = new Set([value, ...others].map(formOf));
    return ({ link }) => (link !== undefined && owners.has(formOf(link.creatorId)) ? link.url : undefined);
  }
  const isOnHost = hostMatcher([value]);
  return ({ link, removal }) =>
    [link?.url, link?.expiredUrl, link?.urlTemplate, removal?.expiredUrl, ...(link?.rules ?? []).map(({ url }) => url)]
      // A template has placeholders only after its host.
      .find(isOnHost);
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
