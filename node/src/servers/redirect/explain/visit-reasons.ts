// SPDX-License-Identifier: Apache-2.0
// Names the reason for the outcome of a visit, and puts it into words.
import type { Json } from '@shortlink/api/operation.ts';
import type { explainedVisit } from '@shortlink/api/resources/explanations.ts';
import { parseLinkUrl } from '@shortlink/common/links/link-aliases.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { Blocklist } from '../../../services/links/blocklist/blocklist.ts';
import { banMatcher, blocklistEntryOf } from '../../../services/links/fields/banned-links.ts';
import type { Match } from '../../../services/links/visit/find-link.ts';
import type { Holder } from '../../../services/shared/code-holders.ts';
import type { Outcome, VisitRequest } from '../decide-visit.ts';
import { noDomain } from '../domain-table.ts';

export type ExplainedVisit = Json<typeof explainedVisit>;
export type Reason = ExplainedVisit['reason'];
type Stop = Pick<ExplainedVisit, 'ban' | 'blocklistEntry'>;

export const reasonTexts: Readonly<Record<Reason, string>> = {
  redirect: 'the link redirects',
  alias: 'the link is an alias, and sends visitors to its target',
  password: 'the link asks for its password',
  confirmation: 'the link shows a button, which the visitor must press',
  preview: 'the URL shows the preview page of the link',
  scheduled: 'the link has not reached its start time',
  expired: 'the link has expired',
  usedUp: 'the link has used up its visits',
  deleted: 'the link was deleted',
  disabled: 'the link is disabled',
  blocked: 'an administrator has blocked the link',
  banned: 'a ban stops the link',
  blocklisted: 'the blocklist stops the link',
  brokenAlias: 'the link is an alias whose target is blocked, is missing, or does not accept this path',
  noPreview: 'the link has no preview page, because it is restricted or does not redirect',
  unknownCode: 'no link has this code',
  root: 'the URL has no code',
  retiredHost: 'this host serves no links, because it is not, or no longer, one of the hosts of a domain',
  file: 'the URL is that of a file, not of a link',
  healthCheck: 'the URL is the health check for load balancers, whose status depends on the node',
  malformed: 'the URL is malformed or too long',
};

const reasonsOfOutcomes: Partial<Record<Outcome['kind'], Reason>> = {
  redirect: 'redirect',
  admitted: 'redirect',
  alias: 'alias',
  askPassword: 'password',
  confirm: 'confirmation',
  preview: 'preview',
  readiness: 'healthCheck',
};

/** Reports a link that a ban or the blocklist stops as `blocked`, because the decision does not tell them apart. */
export function reasonOf(outcome: Outcome, { resolution, removedPrefix }: Match, request: VisitRequest): Reason {
  if (outcome.kind === 'gone') return outcome.reason;
  if (outcome.kind !== 'notFound') return reasonsOfOutcomes[outcome.kind] ?? 'file';
  if (request.domain === noDomain) return 'retiredHost';
  if (outcome.miss?.reason === 'scheduled') return 'scheduled';
  if (resolution.kind === 'notFound' || resolution.kind === 'impossibleCode') {
    const reason = 'reason' in resolution ? resolution.reason : removedPrefix?.reason;
    return reason ?? (request.path === '' ? 'root' : 'unknownCode');
  }
  if (request.domain?.previewPage === true && request.path.endsWith('+')) return 'noPreview';
  const url = 'url' in resolution ? resolution.url : resolution.kind === 'gone' ? resolution.aliasUrl : undefined;
  return parseLinkUrl(url).kind === 'alias' ? 'brokenAlias' : 'disabled';
}

/** Returns the ban and the entry of the blocklist that match a link. A ban that only rejects new links may have blocked it. */
export function stopOf({ link, isBlocked }: Holder, { bans }: ClusterMap, blocklist: Blocklist | undefined): Stop {
  if (link === undefined) return {};
  const ban = bans?.find((one) => (one.stopsLinks === true || isBlocked) && banMatcher([one])(link) !== undefined);
  return { ban: ban && { kind: ban.kind, value: ban.value }, blocklistEntry: blocklistEntryOf(link, blocklist) };
}

/** Lists everything that stops a link, because each cause must be removed. */
export function stopTexts({ ban, blocklistEntry }: Stop, isBlocked: boolean): readonly string[] {
  return [
    ban && `an administrator has banned the ${ban.kind} ${ban.value}`,
    blocklistEntry && `a destination of the link is on the blocklist, as ${blocklistEntry}`,
    isBlocked ? reasonTexts.blocked : undefined,
  ].filter((text) => text !== undefined);
}
