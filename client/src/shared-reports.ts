// SPDX-License-Identifier: Apache-2.0
import type { CreatedSharedReport, Methods, ReportDomains, SharedReport } from './api.gen.ts';
import { defaultDomain } from './codes.ts';
import { allPages } from './pages.ts';

interface ReportQuery extends Readonly<Partial<Record<'code' | 'tag' | 'utmCampaign', string | undefined>>> {
  /** Only the reports that are limited to this owner. */
  readonly owner?: string | undefined;
  readonly includeTokens?: boolean | undefined;
}

/** Returns the shared reports of a subject, or all that the caller can see. */
export async function allSharedReports(
  api: Methods,
  { code, tag, utmCampaign, owner, includeTokens }: ReportQuery = {},
  options?: { readonly signal: AbortSignal },
): Promise<readonly SharedReport[]> {
  const query = { code, tag, utmCampaign, creatorId: owner, includeTokens };
  const pages = await allPages(async (cursor) => api.listSharedReports({ ...query, cursor }, options));
  return pages.flatMap(({ reports }) => reports);
}

/** Returns the URL for readers. `consoleUrl` is used if the node has no `api.publicUrl`. */
export function reportUrl(
  { token, url, view }: Pick<CreatedSharedReport, 'token' | 'url' | 'view'>,
  consoleUrl: string,
): string {
  const page = url ?? new URL(`#/shared/${token}`, consoleUrl).href;
  return view ? `${page}?${view}` : page;
}

/**
 * Returns the domains of the reports that have links on several, by report ID. It only describes the reports, so after a
 * failure, as on a node without search, it returns what it has found.
 */
export async function spannedDomains(
  api: Methods,
  reports: readonly SharedReport[],
  options?: { readonly signal: AbortSignal },
): Promise<ReadonlyMap<string, readonly string[]>> {
  const spanned = new Map<string, readonly string[]>();
  const bySelection = new Map<string, ReportDomains>();
  for (const { id, code, domain, tag, utmCampaign, creatorId } of reports) {
    if ((code ?? domain) !== undefined) continue;
    const query = { tag, utmCampaign, creatorId };
    const key = JSON.stringify(query);
    const found = bySelection.get(key) ?? (await api.listReportDomains(query, options).catch(() => undefined));
    if (found === undefined) break;
    bySelection.set(key, found);
    if (found.domains.length > 1)
      spanned.set(
        id,
        found.domains.map(({ name }) => name),
      );
  }
  return spanned;
}

/** Names the links of a report, as in "tag sale". */
export function reportSubject({
  code,
  tag,
  utmCampaign,
  domain,
}: Pick<SharedReport, 'code' | 'tag' | 'utmCampaign' | 'domain'>): string {
  const links = code ?? (tag && `tag ${tag}`) ?? (utmCampaign && `campaign ${utmCampaign}`) ?? 'all links';
  if (domain === undefined) return links;
  return domain === defaultDomain ? `${links} on the default domain` : `${links} on the domain ${domain}`;
}
