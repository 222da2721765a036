// SPDX-License-Identifier: Apache-2.0
// The permissions that requests need and that tokens grant, shared by the HTTP, gRPC and live listeners.
import { joinCode } from '@shortlink/common/domains.ts';

/** `api` allows every data operation. `admin` also allows administration. */
export const scopes = ['api', 'admin'] as const;
export type Scope = (typeof scopes)[number];

export interface Permission {
  /** `read` includes `watch`, and `write` includes `append`. */
  readonly action: 'append' | 'read' | 'watch' | 'write';
  /** `range` can be required but not granted. It means the keys from `value` up to, but excluding, `end`. */
  readonly item:
    | 'cache'
    | 'code'
    | 'creatorId'
    | 'group'
    | 'key'
    | 'links'
    | 'owner'
    | 'prefix'
    | 'range'
    | 'room'
    | 'series'
    | 'stream';
  /** Keys and room patterns are encoded by `keyText`. */
  readonly value: string;
  /** Undefined: the range has no upper bound. */
  readonly end?: string | undefined;
}

export function read(item: Permission['item'], value: string): Permission {
  return { action: 'read', item, value };
}

export function write(item: Permission['item'], value: string): Permission {
  return { action: 'write', item, value };
}

/** A topic needs the permission on all its partitions. */
export function topicPermission(action: Permission['action'], { topic }: { readonly topic: string }): Permission {
  return { action, item: 'stream', value: `${topic}.*` };
}

export function groupPermission(
  action: 'read' | 'write',
  { topic, group }: { readonly topic: string; readonly group: string },
): Permission {
  return { action, item: 'group', value: `${topic}.${group}` };
}

/** Encodes a key with one character per byte, so that string comparison matches byte order. */
export function keyText(key: Uint8Array | string): string {
  const bytes = typeof key === 'string' ? Buffer.from(key) : Buffer.from(key.buffer, key.byteOffset, key.byteLength);
  return bytes.toString('latin1');
}

interface LinkIdentity {
  readonly code?: string | undefined;
  readonly domain?: string | undefined;
  readonly creatorId?: string | undefined;
}

/** Creating a link needs permission for the code and the creator that it names, or for all links if it names neither. */
export function permissionsForNewLink({ code = '', domain = '', creatorId = '' }: LinkIdentity): readonly Permission[] {
  const stored = code === '' || domain === '' ? code : joinCode(code, domain.trim());
  const named = [write('code', stored), write('creatorId', creatorId)].filter(({ value }) => value !== '');
  return named.length === 0 ? [write('links', 'all')] : named;
}
