// SPDX-License-Identifier: Apache-2.0
// Decides what a token may do that is not for everything: each grant names an action and what it is for.
import { keyText } from '@shortlink/api/permissions.ts';
import type { Permission } from '@shortlink/api/permissions.ts';
import { prefixEnd } from '@shortlink/common/bytes.ts';
import { coversPattern } from '../../services/watch/stream-pattern.ts';

const form = /^(?:(read|watch|write) (code|creatorId|key|prefix|stream)|(append) (stream))=(\S*)$/;

/** Reads grants such as `watch code=hello, read stream=news.*`. Values are percent-encoded where they must be. Undefined: there is a mistake. */
export function parseGrants(text: string): readonly Permission[] | undefined {
  const rights = text.split(',').map(parseGrant);
  return rights.every((right) => right !== undefined) ? rights : undefined;
}

/** Reads one grant. Undefined: there is a mistake. */
export function parseGrant(text: string): Permission | undefined {
  const [, verb, object, append, stream, encoded = ''] = form.exec(text.trim()) ?? [];
  const action = (verb ?? append) as Permission['action'] | undefined;
  const item = (object ?? stream) as Permission['item'] | undefined;
  if (action === undefined || item === undefined) return undefined;
  try {
    const value = decodeURIComponent(encoded);
    const isKey = item === 'key' || item === 'prefix';
    return { action, item, value: isKey ? Buffer.from(value).toString('latin1') : value };
  } catch {
    return undefined;
  }
}

export function isGranted(grants: readonly Permission[], wanted: Permission): boolean {
  return grants.some((grant) => includes(grant.action, wanted.action) && covers(grant, wanted));
}

function includes(granted: Permission['action'], wanted: Permission['action']): boolean {
  return (
    granted === wanted || (granted === 'read' && wanted === 'watch') || (granted === 'write' && wanted === 'append')
  );
}

function covers(grant: Permission, { item, value, end }: Permission): boolean {
  if (grant.item === 'prefix' && (item === 'key' || item === 'prefix')) return value.startsWith(grant.value);
  if (grant.item === 'prefix' && item === 'range') return value.startsWith(grant.value) && endsWithin(grant.value, end);
  if (grant.item !== item) return false;
  if (grant.value === value) return true;
  return item === 'stream' && coversPattern(grant.value, value);
}

/** Whether all keys before `end` that are not before the prefix begin with it. */
function endsWithin(prefix: string, end: string | undefined): boolean {
  const prefixEnds = prefixEnd(Buffer.from(prefix, 'latin1'));
  return prefixEnds === undefined || (end !== undefined && end <= keyText(prefixEnds));
}

/** Returns a grant that would give this permission. */
export function formatGrant({ action, item, value }: Permission): string {
  const isKey = item === 'key' || item === 'prefix' || item === 'range';
  const text = (isKey ? Buffer.from(value, 'latin1').toString() : value).replace(/[\s,#%]/g, encodeURIComponent);
  return item === 'range' ? `${action} prefix=PREFIX_OF_THE_RANGE` : `${action} ${item}=${text}`;
}
