// SPDX-License-Identifier: Apache-2.0
// Maps a link lookup to an outcome for the visitor: a redirect, not found (also for a disabled link), or gone (deleted
// or expired).
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { attributeNamesIn, cardOf, responseOptionsOf } from '@shortlink/common/links/link-attributes.ts';
import type { LinkCard, LinkOptions } from '@shortlink/common/links/link-attributes.ts';
import type { ReadResult } from '../../statemachine/reads/base/reads.ts';
import type { Link } from '../rows/link.ts';

/** The fields that attribute a visit to a link and its creator, even if the code is reused or the clicks are reset. */
export type LinkIdentity = Pick<Link, 'createRevision' | 'resetRevision' | 'creatorId' | 'reportClicks' | 'externalId'>;

/** The fields that do not affect a person's redirect. `externalId` is set only together with `reportClicks`. */
export interface LinkExtras extends Pick<LinkIdentity, 'reportClicks' | 'externalId'> {
  readonly card?: LinkCard | undefined;
}

/** The owner and the destinations of a link, by which a ban matches it. */
export interface BannableLink extends Pick<Link, 'expiredUrl' | 'urlTemplate' | 'rules'> {
  readonly creatorId?: string | undefined;
  readonly url?: string | undefined;
}

interface Destination extends LinkIdentity, LinkExtras {
  readonly url: string;
  readonly expiresAtMs: number | undefined;
}

/**
 * A link with options. It has its own `kind`, so that callers cannot redirect to its `url` without evaluating the
 * options.
 */
export interface ConditionalLink extends Destination {
  readonly kind: 'conditional';
  readonly options: LinkOptions;
  /** Whether `validFromMs` is still in the future, according to the same clock that is used for expiry. */
  readonly isEarly: boolean;
}

/** The outcome of resolving a code on its shard. It is plain data, because it is passed between threads. */
export type LinkResolution =
  | ({ readonly kind: 'found' } & Destination)
  | ConditionalLink
  /** The link never existed, unless `reason` is set. Visitors cannot distinguish a disabled link from an unknown code. */
  | { readonly kind: 'notFound'; readonly reason?: 'disabled' | 'blocked'; readonly expiresAtMs?: number | undefined }
  /** The link was deleted, unless `reason` is set. */
  | {
      readonly kind: 'gone';
      readonly reason?: 'expired';
      readonly expiredUrl?: string;
      /** The URL of an expired alias, whose `expiredUrl` applies only while its target is not blocked. */
      readonly aliasUrl?: string;
      /** Set together with `expiredUrl`, if the shard has returned the link's fields. */
      readonly link?: BannableLink;
      readonly isBlocked?: true;
    };

type Gone = Extract<LinkResolution, { readonly kind: 'gone' }>;

const notFound: LinkResolution = { kind: 'notFound' };
const deleted: Gone = { kind: 'gone' };
const expired: Gone = { kind: 'gone', reason: 'expired' };

/** Converts the result of reading a link into the outcome for a visitor. */
export function resolutionOf(result: ReadResult): LinkResolution {
  if (result.kind === 'gone') {
    const { reason, expiredUrl, aliasUrl, link } = result;
    const gone = reason === 'expired' ? expiredTo(expiredUrl, link?.url ?? aliasUrl, link) : deleted;
    return result.isBlocked === true ? { ...gone, isBlocked: true } : gone;
  }
  if (result.kind !== 'link') return notFound;
  const { url, expiresAtMs, createRevision, resetRevision, creatorId, disabled, block } = result.link;
  if (disabled) return { kind: 'notFound', reason: block === undefined ? 'disabled' : 'blocked', expiresAtMs };
  const found = { kind: 'found', url, expiresAtMs, createRevision, resetRevision, creatorId } as const;
  if (attributeNamesIn(result.link).length === 0) return found;
  const { reportClicks, externalId } = result.link;
  const extended = Object.assign(found, extrasOf({ reportClicks, externalId, card: cardOf(result.link) }));
  const options = responseOptionsOf(result.link);
  if (options === undefined) return extended;
  return { ...extended, kind: 'conditional', options, isEarly: result.isEarly === true };
}

/** Returns undefined if the link neither reports its clicks nor has a card. */
export function extrasOf({ reportClicks, externalId, card }: LinkExtras): LinkExtras | undefined {
  if (reportClicks !== true) return card && { card };
  return { reportClicks, ...(externalId !== undefined && { externalId }), ...(card && { card }) };
}

function expiredTo(expiredUrl: string | undefined, url: string | undefined, link: BannableLink | undefined): Gone {
  if (expiredUrl === undefined) return expired;
  const gone = isAliasUrl(url) ? { ...expired, expiredUrl, aliasUrl: url } : { ...expired, expiredUrl };
  if (link === undefined) return gone;
  const { creatorId, urlTemplate, rules } = link;
  return {
    ...gone,
    link: { creatorId, url, expiredUrl, ...(urlTemplate && { urlTemplate }), ...(rules && { rules }) },
  };
}

/** Returns the fields that a ban can match, or undefined if the resolution leads nowhere. */
export function bannableLinkOf(resolution: LinkResolution): BannableLink | undefined {
  switch (resolution.kind) {
    case 'found':
      return resolution;
    case 'conditional': {
      const { expiredUrl, urlTemplate, rules } = resolution.options;
      return { creatorId: resolution.creatorId, url: resolution.url, expiredUrl, urlTemplate, rules };
    }
    case 'gone':
      return resolution.expiredUrl === undefined ? undefined : (resolution.link ?? resolution);
    case 'notFound':
      return undefined;
  }
}

export function isLive(resolution: LinkResolution | undefined): resolution is Extract<LinkResolution, Destination> {
  return resolution?.kind === 'found' || resolution?.kind === 'conditional';
}

/** Re-evaluates an earlier resolution at `timeMs`, assuming that the link has not changed. */
export function resolutionAt(resolution: LinkResolution, timeMs: number): LinkResolution {
  if (resolution.kind === 'gone') return resolution;
  if (resolution.expiresAtMs !== undefined && resolution.expiresAtMs <= timeMs) return afterExpiry(resolution);
  if (resolution.kind !== 'conditional') return resolution;
  const { validFromMs = 0 } = resolution.options;
  return resolution.isEarly && validFromMs <= timeMs ? { ...resolution, isEarly: false } : resolution;
}

function afterExpiry(resolution: Exclude<LinkResolution, Gone>): Gone {
  if (resolution.kind === 'conditional')
    return expiredTo(resolution.options.expiredUrl, resolution.url, bannableLinkOf(resolution));
  return resolution.kind === 'notFound' && resolution.reason === 'blocked' ? { ...expired, isBlocked: true } : expired;
}
