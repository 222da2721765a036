// SPDX-License-Identifier: Apache-2.0
// What a shared report covers, and who may share it.
import type { Api } from '@shortlink/client';
import { defaultDomain } from '@shortlink/client/codes.ts';
import { allSharedReports } from '@shortlink/client/shared-reports.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import { api, apiFor } from '../state/api.ts';
import { session } from '../state/session.ts';
import { t } from '../text/language.ts';
import { linkName } from '../text/link-name.ts';
import { readableHostOf } from '../text/primary-hosts.ts';

export type Subject = Readonly<Partial<Record<'code' | 'tag' | 'utmCampaign' | 'creatorId', string | undefined>>>;

/** Whether the subject is all links of an owner or domain. */
export function isAllLinks({ code, tag, utmCampaign }: Subject): boolean {
  return (code ?? tag ?? utmCampaign) === undefined;
}

export function subjectName({ code, tag, utmCampaign }: Subject): string {
  if (code !== undefined) return linkName(code);
  if (utmCampaign === undefined) return tag === undefined ? 'All links' : t('Tag “{tag}”', { tag });
  if (tag === undefined) return t('Campaign “{utmCampaign}”', { utmCampaign });
  return t('Campaign “{utmCampaign}”, tag “{tag}”', { utmCampaign, tag });
}

export function domainLabel(name: string): string {
  return name === defaultDomain ? 'Default domain' : readableHostOf(name);
}

/** The heading of a report. Without a title, it names the brand or the domain, because the owner is private. */
export function reportTitle(report: Api.SharedStats): string {
  if (report.title !== undefined) return report.title;
  if (!isAllLinks(report)) return subjectName(report);
  const { domain = defaultDomain } = report;
  const organization = report.organization ?? (domain === defaultDomain ? undefined : readableHostOf(domain));
  return organization === undefined ? t('Link statistics') : t('Link statistics for {organization}', { organization });
}

/** Returns the reports of a subject, newest first. */
export async function allReports(
  subject: Subject & { readonly includeTokens?: true },
  options: { signal: AbortSignal },
): Promise<readonly Api.SharedReport[]> {
  const reports = await allSharedReports(api, { ...subject, owner: subject.creatorId }, options);
  return reports.toSorted((a, b) => b.createdAt.localeCompare(a.createdAt));
}

/** Whether the user can share only their own links, or those of their teams. */
export function isRestricted(): boolean {
  const role = session.value.user?.role;
  return role === 'member' || role === 'contributor';
}

/** Returns the creator IDs of the user's teams and of the user. A member sees only the one that they act for. */
export async function ownOwners(options: { signal: AbortSignal }): Promise<readonly string[]> {
  const { role, creatorId } = session.value.user ?? {};
  const list = role === 'member' ? undefined : await api.listTeams({}, options);
  const teams = (list?.teams ?? []).filter(({ isMember }) => isMember).map((team) => team.creatorId);
  return [...new Set([...teams, list?.memberId ?? creatorId])].filter((id) => id !== undefined);
}

/** Returns the client that creates, changes and revokes the reports of an owner. */
export function apiOf(creatorId: string | undefined): typeof api {
  const isOther = creatorId !== undefined && creatorId !== session.value.user?.creatorId;
  return isOther && isRestricted() ? apiFor(teamNameOf(creatorId)) : api;
}
