// SPDX-License-Identifier: Apache-2.0
// Parses grants such as `read stream=news.*`, and decides which permissions they cover.
import { keyText } from '@shortlink/api/permissions.ts';
import type { Permission } from '@shortlink/api/permissions.ts';
import { prefixEnd } from '@shortlink/common/bytes.ts';
import { cacheNamePattern } from '@shortlink/common/data/cache-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { isPersonName, literalWarning } from '@shortlink/common/people/owner-names.ts';
import { coversPattern, patternProblem, patternWarning } from '../../services/data/watch/stream-pattern.ts';
import { normalizeCode } from '../../services/links/fields/link-codes.ts';
import { coversRooms } from './room-permissions.ts';

const form =
  /^(append|read|watch|write) (cache|code|creatorId|group|key|links|owner|prefix|room|scim|series|stream)=(\S*)$/;
/** Grants on these items take name patterns. */
const patternItems: ReadonlySet<string | undefined> = new Set(['group', 'series', 'stream']);
const byteItems: ReadonlySet<string | undefined> = new Set(['key', 'prefix', 'room']);
const linkItems: ReadonlySet<Permission['item']> = new Set(['code', 'creatorId', 'links', 'owner']);

/** Parses a comma-separated list. Returns undefined if any grant is invalid. */
export function parseGrants(text: string): readonly Permission[] | undefined {
  const grants = text.split(',').map(parseGrant);
  return grants.every((grant) => grant !== undefined) ? grants : undefined;
}

/** The value may be percent-encoded. Returns undefined if the grant is invalid. */
export function parseGrant(text: string): Permission | undefined {
  const [, action, item, encoded] = form.exec(text.trim()) ?? [];
  if (encoded === undefined || (action === 'append' && item !== 'series' && item !== 'stream')) return undefined;
  if (action === 'watch' && item === 'series') return undefined;
  if (item === 'cache' && (action === 'watch' || !cacheNamePattern.test(encoded))) return undefined;
  if ((item === 'links' && encoded !== 'all') || (item === 'owner' && encoded === '')) return undefined;
  if (item === 'scim' && (action !== 'write' || encoded !== 'users')) return undefined;
  if (item === 'room' && (action === 'watch' || encoded === '')) return undefined;
  try {
    const value = decodeURIComponent(encoded);
    return { action, item, value: byteItems.has(item) ? keyText(value) : value } as Permission;
  } catch {
    return undefined;
  }
}

/** Parses the `grants` field of a request. @throws ServiceError invalid */
export function checkGrants(texts: readonly string[]): readonly Permission[] {
  const grants = texts.map((text, i) => {
    const grant = parseGrant(text);
    const field = `grants[${i}]`;
    if (grant === undefined) {
      const message = `${field} must be a grant such as "watch code=hello" or "read links=all"`;
      throw new ServiceError('invalid', message, { field });
    }
    // The value was percent-decoded, and an owner grant becomes the credential's creator ID.
    if (linkItems.has(grant.item) && /\p{Cc}/u.test(grant.value))
      throw new ServiceError('invalid', `${field} must not contain control characters`, { field });
    return grant;
  });
  const problem = ownerProblem(grants);
  if (problem !== undefined) throw new ServiceError('invalid', problem, { field: 'grants' });
  return grants;
}

/** Parses a grant if it has a `person:` name in place of a creator ID. */
export function personGrant(text: string): Permission | undefined {
  const grant = parseGrant(text);
  return (grant?.item === 'owner' || grant?.item === 'creatorId') && isPersonName(grant.value) ? grant : undefined;
}

/** Like `grantWarning`, for signed and static tokens, which work without a lookup of people. */
export function tokenGrantWarning(text: string): string | undefined {
  const grant = personGrant(text);
  return grant === undefined ? grantWarning(text) : literalWarning(grant.value);
}

/** Explains why a valid grant probably does not cover what its author intended. */
export function grantWarning(text: string): string | undefined {
  const [grant, , item, encoded = ''] = form.exec(text.trim()) ?? [];
  if (patternItems.has(item)) return patternProblem(encoded) ?? patternWarning(encoded);
  if (item === 'room') return encoded.endsWith('>') ? `">" is not a wildcard in "${grant}"; use "*"` : undefined;
  if (!encoded.includes('*')) return undefined;
  const instead = item === 'key' || item === 'prefix' ? 'prefix= without "*"' : 'links=all or owner=ID';
  return `"*" is not a wildcard in "${grant}"; use ${instead}, or %2A for a literal asterisk`;
}

/** Returns the creator ID in the owner grant, if any. The token can access only that creator's links. */
export function ownerOf(grants: readonly Permission[]): string | undefined {
  return grants.find(({ item }) => item === 'owner')?.value;
}

/**
 * Returns an error message if an owner grant is combined with other grants on links. Those grants could not take
 * effect, because an owner grant restricts every link operation of the token.
 */
export function ownerProblem(grants: readonly Permission[]): string | undefined {
  const owner = ownerOf(grants);
  const conflicts = ({ item, value }: Permission): boolean =>
    linkItems.has(item) && (item !== 'owner' || value !== owner);
  if (owner === undefined || !grants.some(conflicts)) return undefined;
  return 'an owner grant cannot be combined with another owner, or with code, creatorId or links grants';
}

export function isGranted(grants: readonly Permission[], required: Permission): boolean {
  return grants.some((grant) => includes(grant.action, required.action) && covers(grant, required));
}

function includes(granted: Permission['action'], required: Permission['action']): boolean {
  return (
    granted === required ||
    (granted === 'read' && required === 'watch') ||
    (granted === 'write' && required === 'append')
  );
}

function covers(grant: Permission, { item, value, end }: Permission): boolean {
  if (grant.item === 'links') return linkItems.has(item);
  if (grant.item === 'owner' && item === 'creatorId') return grant.value === value;
  if (grant.item === 'prefix' && (item === 'key' || item === 'prefix')) return value.startsWith(grant.value);
  if (grant.item === 'prefix' && item === 'range') return value.startsWith(grant.value) && endsWithin(grant.value, end);
  if (grant.item !== item) return false;
  if (item === 'code') return normalizeCode(grant.value) === normalizeCode(value);
  if (item === 'room') return coversRooms(grant.value, value);
  return grant.value === value || (patternItems.has(item) && coversPattern(grant.value, value));
}

/** Whether a range that starts inside the prefix also ends inside it. */
function endsWithin(prefix: string, end: string | undefined): boolean {
  const limit = prefixEnd(Buffer.from(prefix, 'latin1'));
  return limit === undefined || (end !== undefined && end <= keyText(limit));
}

/** The inverse of `parseGrant`. */
export function formatGrant({ action, item, value }: Permission): string {
  const text = byteItems.has(item) ? Buffer.from(value, 'latin1').toString() : value;
  return `${action} ${item}=${text.replace(/[\s,#%]/g, encodeURIComponent)}`;
}
