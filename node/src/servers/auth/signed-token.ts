// SPDX-License-Identifier: Apache-2.0
// Writes and reads tokens that a node has signed: JSON Web Tokens (RFC 7519) with Ed25519 (RFC 8037).
import { createPublicKey, sign, verify } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import type { Permission } from '@shortlink/api/permissions.ts';
import { isListOf, isText } from '@shortlink/common/shape.ts';
import { parseGrant } from './grants.ts';

export interface SignedToken {
  /** By which it is denied; the same as that of the signed token that it stems from. */
  readonly id: string;
  /** Name of the token for which it was issued. */
  readonly name: string;
  /** Id of that token. */
  readonly issuerId: string;
  readonly grants: readonly Permission[];
  readonly endsAtMs: number;
  /** The public key that its signature fits, then those of the signed tokens that it stems from. */
  readonly keys: readonly string[];
}

export interface TokenClaims {
  readonly id: string;
  readonly name: string;
  readonly issuerId: string;
  /** Keys of the signed token that asks for this one. Else an exchange would let a token outlive its key. */
  readonly earlierKeys?: readonly string[];
  /** As `parseGrant` reads them. */
  readonly grants: readonly string[];
  readonly endsAtMs: number;
}

/** Browsers keep no cookie of more than 4,096 bytes. */
export const signedTokenMaxLength = 4000;

const isTexts = isListOf(isText);

/** Returns the public key of a private or public one as the cluster map and the header of tokens have it. */
export function publicKeyText(key: KeyObject): string {
  const { x = '' } = (key.type === 'private' ? createPublicKey(key) : key).export({ format: 'jwk' });
  return x;
}

export function signToken(key: KeyObject, wanted: TokenClaims): string {
  const { id, name, issuerId, earlierKeys = [], grants, endsAtMs } = wanted;
  const header = { alg: 'EdDSA', typ: 'JWT', kid: publicKeyText(key) };
  const via = earlierKeys.filter((earlier) => earlier !== header.kid);
  const claims = { jti: id, sub: name, iss: issuerId, via, grants, exp: Math.floor(endsAtMs / 1000) };
  const text = `${encode(header)}.${encode(claims)}`;
  return `${text}.${sign(null, Buffer.from(text), key).toString('base64url')}`;
}

/** Returns undefined unless `isKnown` accepts all keys of the token, and the signature fits. The token may have ended. */
export function readSignedToken(token: string, isKnown: (key: string) => boolean): SignedToken | undefined {
  const parts = partsOf(token);
  if (parts === undefined || !isKnown(parts.key)) return undefined;
  const { key, header, claims, signature } = parts;
  const read = fits(key, `${header}.${claims}`, signature) ? claimsOf(decode(claims), key) : undefined;
  return read?.keys.every(isKnown) === true ? read : undefined;
}

/** Returns what anybody may have written: nothing may be allowed by it. */
export function readUnverifiedToken(token: string): SignedToken | undefined {
  const parts = partsOf(token);
  return parts && claimsOf(decode(parts.claims), parts.key);
}

function partsOf(token: string) {
  const [, header, claims, signature] = /^([\w-]+)\.([\w-]+)\.([\w-]{86})$/.exec(token) ?? [];
  if (header === undefined || claims === undefined || signature === undefined) return undefined;
  if (token.length > signedTokenMaxLength) return undefined;
  const { alg, kid } = decode(header);
  return alg === 'EdDSA' && typeof kid === 'string' ? { key: kid, header, claims, signature } : undefined;
}

function fits(key: string, text: string, signature: string): boolean {
  try {
    const publicKey = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: key }, format: 'jwk' });
    return verify(null, Buffer.from(text), publicKey, Buffer.from(signature, 'base64url'));
  } catch {
    // Not a key.
    return false;
  }
}

/** What a node has signed is well-formed, unless a later release says more: then the token does not count here. */
function claimsOf(claims: Readonly<Record<string, unknown>>, key: string): SignedToken | undefined {
  const { jti, sub, iss, via, grants, exp } = claims;
  if (typeof jti !== 'string' || typeof iss !== 'string' || !isTexts(via)) return undefined;
  if (typeof sub !== 'string' || typeof exp !== 'number' || !Array.isArray(grants)) return undefined;
  const rights = grants.map((grant) => (typeof grant === 'string' ? parseGrant(grant) : undefined));
  if (!rights.every((right) => right !== undefined)) return undefined;
  return { id: jti, name: sub, issuerId: iss, grants: rights, endsAtMs: exp * 1000, keys: [key, ...via] };
}

function encode(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}

function decode(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(Buffer.from(text, 'base64url').toString());
    return typeof value === 'object' && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
