// SPDX-License-Identifier: Apache-2.0
// API keys, sessions, invitations and shared reports have tokens of the form PREFIX_ID_SECRET. The ID locates the record,
// which stores only the token's SHA-256 hash. The secret has 256 random bits, so a slow password hash would add nothing.
import { toHex, utf8 } from '@shortlink/common/bytes.ts';
import type { ServiceDependencies } from './dependencies.ts';

type Prefix = 'sli' | 'slk' | 'slr' | 'sls';

const idBytes = 8;
const userIdDigits = 24;
const parentDigits = 6;
const secretBytes = 32;
const tokenForm = /^(sl[krs])_([0-9a-f]{16})_[0-9a-f]{64}$/;

/** Returns a random ID or, if a seed is given, an ID derived from the seed. */
export function newId({ random, sha256 }: ServiceDependencies, seed?: Uint8Array): string {
  return toHex(seed === undefined ? random.bytes(idBytes) : sha256(seed).subarray(0, idBytes));
}

/**
 * The IDs of one parent's sessions, and of the keys of one user or Kubernetes resource, start with the same digits, so one range read lists them.
 * The range can also contain the records of other parents.
 */
export function idRangeOf(dependencies: ServiceDependencies, parentId: string): { after: string; before: string } {
  const prefix = hashOf(dependencies, parentId).slice(0, parentDigits);
  return { after: prefix, before: `${prefix}g` };
}

/** Returns a random ID within the range of a parent. */
export function newChildId(dependencies: ServiceDependencies, parentId: string): string {
  return idRangeOf(dependencies, parentId).after + newId(dependencies).slice(parentDigits);
}

export function newToken({ random }: ServiceDependencies, prefix: Prefix, id: string): string {
  return `${prefix}_${id}_${toHex(random.bytes(secretBytes))}`;
}

/** Extracts the ID from a token. Returns undefined if the token is malformed or has another prefix. */
export function idOfToken(prefix: Prefix, token: string): string | undefined {
  const [, found, id] = tokenForm.exec(token) ?? [];
  return found === prefix ? id : undefined;
}

export function hashOf({ sha256 }: ServiceDependencies, text: string): string {
  return toHex(sha256(utf8(text)));
}

/** An invited user has no issuer, and their address is the subject. */
export function derivedUserId(dependencies: ServiceDependencies, subject: string, issuer = ''): string {
  return hashOf(dependencies, JSON.stringify([issuer, subject])).slice(0, userIdDigits);
}
