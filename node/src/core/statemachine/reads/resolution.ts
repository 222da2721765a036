// SPDX-License-Identifier: Apache-2.0
// Decides whether a visitor is redirected, or told that the link does not exist (also if it is disabled) or is gone
// (deleted or expired).
import type { Link } from '../rows/link.ts';
import type { ReadResult } from './reads.ts';

/** Attributes a visit to its link, even if the code is reused later, and to the link's creator. */
export type LinkIdentity = Pick<Link, 'createRevision' | 'creatorId'>;

/** Where a code leads, as its shard knows it. Plain data, since it crosses threads. */
export type LinkResolution =
  | ({ readonly kind: 'found'; readonly url: string; readonly expiresAtMs: number | undefined } & LinkIdentity)
  /** The link never existed or is disabled; visitors are not told which. */
  | { readonly kind: 'notFound' }
  | { readonly kind: 'gone' };

const notFound: LinkResolution = { kind: 'notFound' };
const gone: LinkResolution = { kind: 'gone' };

/** Converts the result of reading a link into the answer for a visitor. */
export function resolutionOf(result: ReadResult): LinkResolution {
  if (result.kind === 'gone') return gone;
  if (result.kind !== 'link' || result.link.disabled) return notFound;
  const { url, expiresAtMs, createRevision, creatorId } = result.link;
  return { kind: 'found', url, expiresAtMs, createRevision, creatorId };
}

/** Returns what an earlier resolution has become at `timeMs`, provided that the link has not been changed. */
export function resolutionAt(resolution: LinkResolution, timeMs: number): LinkResolution {
  const isExpired =
    resolution.kind === 'found' && resolution.expiresAtMs !== undefined && resolution.expiresAtMs <= timeMs;
  return isExpired ? gone : resolution;
}
