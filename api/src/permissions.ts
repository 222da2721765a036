// SPDX-License-Identifier: Apache-2.0
// The permissions that requests need and that tokens grant, shared by the HTTP, gRPC and live listeners.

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
    | 'scim'
    | 'series'
    | 'stream';
  /** Keys and room patterns are encoded by `keyText`. */
  readonly value: string;
  /** Undefined: the range has no upper bound. */
  readonly end?: string | undefined;
  /** The request field that needs the permission, which the error then names. */
  readonly field?: string;
}

export function read(item: Permission['item'], value: string): Permission {
  return { action: 'read', item, value };
}

export function write(item: Permission['item'], value: string): Permission {
  return { action: 'write', item, value };
}

/** Encodes a key with one character per byte, so that string comparison matches byte order. */
export function keyText(key: Uint8Array | string): string {
  const bytes = typeof key === 'string' ? Buffer.from(key) : Buffer.from(key.buffer, key.byteOffset, key.byteLength);
  return bytes.toString('latin1');
}
