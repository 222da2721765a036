// SPDX-License-Identifier: Apache-2.0
// Finds the link that a visitor's path refers to. The candidates are, in order: the exact code, its repairs
// (`pasted-code.ts`), the same in lower case on case-insensitive domains, and the first path segment, if that link
// accepts a remainder. They are resolved concurrently, and the first that exists decides, even if it does not redirect.
//
// Without a quorum, a miss is only known to have been true some time ago. A template or a lower-case code may then
// still redirect, with that age, but every other outcome is `unavailable`.
import { defined } from '@shortlink/common/assert.ts';
import { joinCode } from '@shortlink/common/links/domains.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { acceptsRemainder, remainderOf } from '@shortlink/common/links/url-template.ts';
import { isCodePath } from '../fields/link-codes.ts';
import { pastedCode } from './pasted-code.ts';
import type { Resolution, Resolver } from './redirect.ts';

export interface LinkQuery {
  /** The decoded path. */
  readonly path: string;
  /** The path as it was requested. It is needed only if `path` contains a slash. */
  readonly rawPath: string;
  readonly domain: string | undefined;
  readonly ignoresCase: boolean;
}

export interface Match {
  readonly code: string;
  readonly resolution: Resolution;
  readonly remainder?: string | undefined;
  /** Set if the path was not found, but its first segment is a removed link, which may have accepted the rest. */
  readonly removedPrefix?: { readonly code: string; readonly reason: 'expired' | 'deleted' };
}

export interface Lookups {
  /** Returns undefined if the resolution is not known yet. */
  resolve(code: string): Resolution | undefined;
}

interface Candidate {
  readonly code: string;
  readonly kind: 'exact' | 'repair' | 'lowerCase' | 'prefix';
  /** Whether the code is the first of several path segments. A repair can be that too. */
  readonly isFirstSegment: boolean;
  resolution: Resolution | undefined;
}

const notFound: Match = { code: '', resolution: { kind: 'notFound' } };
const unavailable: Match = { code: '', resolution: { kind: 'unavailable' } };

/** Returns undefined if the match depends on a resolution that is not known yet. */
export function findLink(lookups: Lookups, given: LinkQuery): Match | undefined {
  const query = withoutLeadingSlashes(given);
  const candidates = candidatesOf(query);
  for (const candidate of candidates) {
    candidate.resolution = lookups.resolve(candidate.code);
    const match = firstMatch(candidates, query);
    if (match !== undefined) return match;
  }
  return candidates.length === 0 ? notFound : undefined;
}

/** Like `findLink`, for a caller that can wait until all candidates are resolved. */
export async function resolveLink(resolver: Resolver, query: LinkQuery): Promise<Match> {
  const codes = candidatesOf(withoutLeadingSlashes(query)).map(({ code }) => code);
  const resolutions = await Promise.all((await resolver.resolve(codes)).map(async (one) => one));
  return defined(findLink({ resolve: (code) => resolutions[codes.indexOf(code)] }, query), 'a match');
}

export function isAlias(resolution: Resolution): boolean {
  return 'url' in resolution && isAliasUrl(resolution.url);
}

/** Proxies and base URLs that end with a slash add these. */
function withoutLeadingSlashes(query: LinkQuery): LinkQuery {
  if (!query.path.startsWith('/')) return query;
  return { ...query, path: query.path.replace(/^\/+/, ''), rawPath: query.rawPath.replace(/^(?:\/|%2f)+/i, '') };
}

/** Returns the last spelling that `findLink` tries for a path, without what was pasted around it. */
export function repairedPath(path: string): string {
  return defined(spellingsOf(path.replace(/^\/+/, '')).at(-1), 'a spelling');
}

function spellingsOf(path: string): readonly string[] {
  const spellings = [path];
  for (let next = pastedCode(path); next !== undefined; next = pastedCode(next)) spellings.push(next);
  return spellings;
}

function candidatesOf({ path, domain, ignoresCase }: LinkQuery): readonly Candidate[] {
  const first = path.includes('/') ? path.slice(0, path.indexOf('/')) : '';
  const candidates: Candidate[] = [];
  const add = (kind: Candidate['kind'], text: string): void => {
    const code = joinCode(text, domain);
    if (!isCodePath(text) || candidates.some((other) => other.code === code)) return;
    // The slash in `docs</a>` belongs to the pasted text, and does not start a remainder.
    const isFirstSegment = text === first || text === first.toLowerCase();
    candidates.push({ code, kind, isFirstSegment, resolution: undefined });
  };
  const spellings = spellingsOf(path);
  for (const text of spellings) add(text === path ? 'exact' : 'repair', text);
  if (ignoresCase) for (const text of spellings) add('lowerCase', text.toLowerCase());
  add('prefix', first);
  if (ignoresCase) add('prefix', first.toLowerCase());
  return candidates;
}

/** Returns undefined if the result depends on a candidate that is not resolved yet. */
function firstMatch(candidates: readonly Candidate[], query: LinkQuery): Match | undefined {
  let missAgeMs: number | undefined;
  let match = notFound;
  for (const candidate of candidates) {
    const { code, kind, resolution } = candidate;
    // Only a repair can follow a disabled code, because a pasted link may spell one by accident.
    if (match !== notFound && kind !== 'repair') break;
    if (resolution === undefined) return undefined;
    if (resolution.kind === 'unavailable' && resolution.missAgeMs !== undefined) {
      missAgeMs = Math.max(missAgeMs ?? 0, resolution.missAgeMs);
    } else if (resolution.kind === 'notFound') {
      if (resolution.reason !== undefined) match = { code, resolution };
      // The owner of a blocked link may also own its repair.
      if (resolution.reason === 'blocked') break;
    } else if (resolution.kind !== 'impossibleCode') {
      if (kind === 'repair' && missAgeMs !== undefined) return unavailable;
      match = matchOf(candidate, resolution, query);
      break;
    }
  }
  return missAgeMs === undefined ? match : afterStaleMiss(match, missAgeMs);
}

function matchOf({ code, kind, isFirstSegment }: Candidate, resolution: Resolution, query: LinkQuery): Match {
  if (!isFirstSegment || resolution.kind === 'unavailable') return { code, resolution };
  if (kind === 'prefix' && resolution.kind === 'gone')
    return { ...notFound, removedPrefix: { code, reason: resolution.reason ?? 'deleted' } };
  const options = resolution.kind === 'conditional' ? resolution.options : {};
  if (!acceptsRemainder(options) && !isAlias(resolution)) return kind === 'prefix' ? notFound : { code, resolution };
  const remainder = remainderOf(query.rawPath, options);
  if (remainder === undefined) return notFound;
  // A repair drops the `)` of `docs/)`, but must not drop the search term of `find/<div>`.
  const isPunctuation = kind !== 'prefix' && !/\/.*[\p{L}\p{N}]/su.test(query.path);
  return { code, resolution, remainder: isPunctuation ? undefined : remainder };
}

function afterStaleMiss(match: Match, missAgeMs: number): Match {
  const { resolution } = match;
  const ageMs = Math.max(missAgeMs, 'ageMs' in resolution ? resolution.ageMs : 0);
  if (resolution.kind === 'found' || resolution.kind === 'stale')
    return { ...match, resolution: { ...resolution, kind: 'stale', ageMs } };
  // As for any stale link, a limited visit is not spent on a guess.
  if (resolution.kind !== 'conditional' || resolution.isEarly || resolution.options.maxVisits !== undefined)
    return unavailable;
  return { ...match, resolution: { ...resolution, ageMs } };
}
