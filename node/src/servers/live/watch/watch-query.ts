// SPDX-License-Identifier: Apache-2.0
// Parses the query string of a watch request.
import type { Permission } from '@shortlink/api/permissions.ts';
import { policy } from '@shortlink/api/policy.ts';
import { fromUtf8, isUtf8, prefixEnd } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { checkInterest } from '../../../services/data/watch/interest.ts';
import type { Interest, KeyBounds } from '../../../services/data/watch/interest.ts';

export interface WatchQuery {
  readonly interest: Interest;
  /** The permissions that the watch requires. */
  readonly permissions: readonly Permission[];
  /** The resume token. */
  readonly from: string | undefined;
}

const known = ['code', 'key', 'prefix', 'creatorId', 'stream', 'from', 'lastEventId', 'access_token'];

/** @throws ServiceError malformed or invalid */
export function readWatchQuery(query: string): WatchQuery {
  const codes: string[] = [];
  const keys: Uint8Array[] = [];
  const ranges: KeyBounds[] = [];
  const creators: string[] = [];
  const streams: string[] = [];
  const permissions: Permission[] = [];
  let from: string | undefined;
  for (const { name, value } of parametersOf(query)) {
    const permission = permissionFor(name, value);
    if (permission !== undefined) permissions.push(permission);
    if (name === 'code') codes.push(textOf(name, value));
    else if (name === 'key') keys.push(value);
    else if (name === 'prefix') ranges.push({ gte: value, lt: prefixEnd(value) });
    else if (name === 'creatorId') creators.push(textOf(name, value));
    else if (name === 'stream') streams.push(textOf(name, value));
    else if (name === 'from') from = textOf(name, value);
    else if (!known.includes(name))
      throw new ServiceError('invalid', `unknown query parameter "${name}"; expected one of: ${known.join(', ')}`, {
        field: name,
      });
  }
  const interest = { codes, keys, ranges, creators, streams };
  checkInterest(interest);
  return { interest, permissions, from: from === '' ? undefined : from };
}

function permissionFor(name: string, value: Uint8Array): Permission | undefined {
  const isItem = name === 'key' || name === 'prefix' || name === 'code' || name === 'creatorId' || name === 'stream';
  return isItem ? policy.watch(name, value) : undefined;
}

interface Parameter {
  readonly name: string;
  readonly value: Uint8Array;
}

/** Parses a form-encoded query. Values remain bytes, because keys can be binary. */
function parametersOf(query: string): readonly Parameter[] {
  return query
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair) => {
      const at = pair.indexOf('=');
      const [name, value] = at < 0 ? [pair, ''] : [pair.slice(0, at), pair.slice(at + 1)];
      return { name: textOf('a parameter name', decodePercent(name)), value: decodePercent(value) };
    });
}

function textOf(name: string, bytes: Uint8Array): string {
  if (isUtf8(bytes)) return fromUtf8(bytes);
  throw new ServiceError('malformed', `${name} in the query must be percent-encoded UTF-8`);
}

/** @throws ServiceError malformed */
function decodePercent(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit !== 0x25) {
      bytes[length++] = unit === 0x2b ? 0x20 : unit;
      continue;
    }
    const digits = text.slice(i + 1, i + 3);
    if (!/^[0-9A-Fa-f]{2}$/.test(digits))
      throw new ServiceError('malformed', 'the query contains an invalid percent escape; write a literal % as %25');
    bytes[length++] = Number.parseInt(digits, 16);
    i += 2;
  }
  return bytes.slice(0, length);
}
