// SPDX-License-Identifier: Apache-2.0
// Loads a link, and determines whether it redirects.
import type { Api } from '@shortlink/client';
import { parseLinkUrl } from '@shortlink/client/link-aliases.gen.ts';
import { api, hasStatus } from '../state/api.ts';
import { formatDate, formatTime, plural } from '../text/format.ts';
import { targetProblem } from './target-status.ts';

export interface LinkState {
  /** For a deleted or expired link, its last version. */
  readonly link: Api.Link;
  /** Undefined if the link is live. */
  readonly removal: Removal | undefined;
  /** Undefined if the link redirects to its destination. */
  readonly obstacle: Obstacle | undefined;
}

type Removal = Api.LinkVersion & Pick<Api.LinkHistory, 'keptUntil'>;

interface Obstacle {
  readonly label: string;
  readonly explanation: string;
}

type Options = { signal: AbortSignal };

/** Returns null if there is no such link. Everything that affects the page's layout arrives together. */
export async function loadLinkState(code: string, options: Options): Promise<LinkState | null> {
  const link = await api.getLink({ code }, options).catch(ignoreMissing);
  const removal = link === undefined ? await lastRemoval(code, options) : undefined;
  const last = link ?? removal?.link;
  if (last === undefined) return null;
  // The list of domains would not tell, because a member's omits those on which they cannot create links.
  const { domain } = last;
  const isOrphan =
    domain !== undefined && (await api.getDomainBrand({ domain }, options).catch(ignoreMissing)) === undefined;
  return { link: last, removal, obstacle: removal && !last.blocked ? removalOf(removal) : obstacleOf(last, isOrphan) };
}

/** Returns the version that deleted or expired a link, if the link can be restored. */
export async function lastRemoval(code: string, options?: Options): Promise<Removal | undefined> {
  const history = await api.linkHistory({ code }, options).catch(ignoreMissing);
  const latest = history?.versions[0];
  return latest?.action === 'deleted' || latest?.action === 'expired' ? { ...history, ...latest } : undefined;
}

/** Returns the current version of a live or expired link. */
export async function latestLink(code: string): Promise<Api.Link> {
  return api.getLink({ code }).catch(async (error: unknown) => {
    const removal = hasStatus(error, 410) ? await lastRemoval(code) : undefined;
    if (removal?.action !== 'expired') throw error;
    return removal.link;
  });
}

/** Returns the status that a search reports for a link that is not deleted. The response to a write lacks it. */
export function statusOf({
  blocked,
  disabled,
  expiresAt,
  validFrom,
  maxVisits,
  usedVisits = 0,
}: Api.Link): Api.LinkStatus {
  if (expiresAt !== null && Date.parse(expiresAt) <= Date.now()) return 'expired';
  if (blocked) return 'blocked';
  if (disabled) return 'disabled';
  if (usedVisits >= (maxVisits ?? Infinity)) return 'usedUp';
  return validFrom !== undefined && Date.parse(validFrom) > Date.now() ? 'scheduled' : 'active';
}

function ignoreMissing(error: unknown): undefined {
  if (hasStatus(error, 404) || hasStatus(error, 410)) return undefined;
  throw error;
}

function removalOf({ action, at, link, keptUntil }: Removal): Obstacle {
  const until = keptUntil === undefined ? 'it is deleted' : formatDate(keptUntil);
  if (action === 'deleted')
    return {
      label: 'Deleted',
      explanation: `This link is in the trash and does not redirect. You can restore it until ${until}.`,
    };
  const explanation = `This link expired on ${formatTime(link.expiresAt ?? at)}${fallbackOf(link)}. ${keptUntil === undefined ? 'It keeps its statistics and settings' : `It will be discarded with its statistics on ${until}`}.`;
  return { label: 'Expired', explanation };
}

function obstacleOf(link: Api.Link, isOrphan: boolean): Obstacle | undefined {
  const { blocked, disabled, domain, validFrom, maxVisits, usedVisits = 0 } = link;
  if (blocked)
    return {
      label: 'Blocked',
      explanation: 'An administrator has blocked this link. It does not redirect and cannot be changed.',
    };
  if (link.banned)
    return {
      label: 'Blocked',
      explanation:
        'This link does not redirect, because its owner or one of its destinations is banned or on the blocklist.',
    };
  if (isOrphan)
    return {
      label: 'Domain removed',
      explanation: `This link does not redirect until an administrator adds ${domain} again.`,
    };
  if (disabled) return { label: 'Disabled', explanation: 'This link is disabled and does not redirect.' };
  const label = targetProblem(link);
  const parsed = parseLinkUrl(link.url);
  if (label !== undefined && parsed.kind === 'alias')
    return { label, explanation: `This alias leads to /${parsed.path}, which is not active.` };
  if (validFrom !== undefined && Date.parse(validFrom) > Date.now())
    return { label: 'Scheduled', explanation: `This link starts to redirect on ${formatTime(validFrom)}.` };
  if (maxVisits === undefined || usedVisits < maxVisits) return undefined;
  const explanation = `This link has reached its limit of ${plural(maxVisits, 'visit')}${fallbackOf(link)}. Raise the limit in Settings to allow more.`;
  return { label: 'Used up', explanation };
}

function fallbackOf({ expiredUrl, disabled, banned }: Api.Link): string {
  return expiredUrl === undefined || disabled || banned ? '' : ', and sends visitors to its fallback URL';
}
