// SPDX-License-Identifier: Apache-2.0
// Computes what a shared report would show, for each owner that it could cover, beside what the sender's screen shows.
import type { Api } from '@shortlink/client';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import { api } from '../state/api.ts';
import { chosenIn, queryOf, utmFilters, visitFilters } from './filters.ts';
import type { Chosen } from './filters.ts';
import { periodOf } from './periods.ts';
import { isAllLinks, isRestricted, ownOwners } from './report-subject.ts';
import type { Subject } from './report-subject.ts';

interface Counts {
  readonly links: number;
  readonly clicks: number;
  readonly isComplete: boolean;
}

/** The counts are without the screen's filters, which a reader can remove. */
export interface Choice extends Counts {
  /** Undefined for all owners. */
  readonly creatorId: string | undefined;
  /** The domains of the owner's matching links. Undefined for the report of one link. */
  readonly domains?: readonly string[] | undefined;
  /** The domain to which the node limits their report by default. */
  readonly defaultLimit?: string | undefined;
}

interface Preview {
  readonly screen: Counts;
  /** The best match comes first. Among equals, that is a team, whose report does not depend on the sender's sign-ins. */
  readonly choices: readonly Choice[];
}

/** Each owner costs up to three queries. */
const ownersMax = 10;

/** Divides the other filters of the screen into those that the page of a report has, and those that it lacks. */
export function filtersOf(params: URLSearchParams, { code, utmCampaign }: Subject): Record<'kept' | 'dropped', Chosen> {
  const utm = utmFilters.filter((name) => name !== 'utmCampaign' || utmCampaign === undefined);
  return {
    kept: chosenIn(params, [...utm, ...visitFilters]),
    dropped: chosenIn(params, code === undefined ? ['domain'] : ['rule', 'destination']),
  };
}

export async function loadPreview(
  params: URLSearchParams,
  subject: Subject,
  limit: string | undefined,
  options: { signal: AbortSignal },
): Promise<Preview> {
  const { kept, dropped } = filtersOf(params, subject);
  const count = async (filters: Chosen, more: Parameters<Api.Methods['getClicks']>[0] = {}): Promise<Counts> => {
    const utmCampaign = subject.utmCampaign ?? filters.utmCampaign;
    const query = { ...periodOf(params, Date.now()), ...queryOf(filters), ...subject, utmCampaign, ...more };
    const { coverage, period } = await api.getClicks(query, options);
    return { links: coverage?.links ?? 0, clicks: period.clicks, isComplete: coverage?.complete !== false };
  };
  const screen = await count({ ...kept, ...dropped }, isAllLinks(subject) ? { currentLinks: true } : {});
  if (subject.code !== undefined) {
    // Unlike the link itself, its history is readable after its expiry.
    const { versions } = await api.linkHistory({ code: subject.code }, options);
    return { screen, choices: [{ creatorId: versions[0]?.link.creatorId, ...(await count({})) }] };
  }
  const choices: (Choice & { readonly shownLinks: number })[] = [];
  for (const creatorId of ownersFor(subject, await ownOwners(options), limit)) {
    const { tag, utmCampaign } = subject;
    const { domains, defaultLimit } = await api.listReportDomains({ tag, utmCampaign, creatorId }, options);
    const boundary = { creatorId, domain: limit, excludeBlocked: true };
    const counts = await count({}, boundary);
    const shown = Object.keys(kept).length === 0 ? counts : await count(kept, boundary);
    const names = domains.map(({ name }) => name);
    choices.push({ creatorId, domains: names, defaultLimit, ...counts, shownLinks: shown.links });
  }
  return { screen, choices: choices.toSorted((a, b) => b.shownLinks - a.shownLinks) };
}

function ownersFor(
  subject: Subject,
  own: readonly string[],
  limit: string | undefined,
): readonly (string | undefined)[] {
  const { creatorId } = subject;
  if (creatorId !== undefined && (!isRestricted() || own.includes(creatorId))) return [creatorId];
  const needsOwner = isRestricted() || (isAllLinks(subject) && limit === undefined);
  return (needsOwner ? own : [...own.filter((id) => teamNameOf(id) !== undefined), undefined]).slice(-ownersMax);
}
