// SPDX-License-Identifier: Apache-2.0
// Signs and verifies tokens: JSON Web Tokens (RFC 7519) with Ed25519 (RFC 8037).
import { createPublicKey, sign, verify } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import type { Permission } from '@shortlink/api/permissions.ts';
import { isListOf, isText } from '@shortlink/common/shape.ts';
import { parseGrant } from './grants.ts';

export interface SignedToken {
  /** Used for revocation. A derived token has its parent's ID. */
  readonly id: string;
  /** The name of the static token or API key that requested this token. */
  readonly name: string;
  /** The principal ID of the static token or API key that requested this token. */
  readonly issuerId: string;
  /** Identifies the secret of the static token that requested this token. Undefined if the token is bound only to `issuerId`. */
  readonly parentProof: string | undefined;
  readonly grants: readonly Permission[];
  readonly expiresAtMs: number;
  /** The key that signed this token, followed by the keys that signed its ancestors. */
  readonly keys: readonly string[];
}

export interface TokenClaims {
  readonly id: string;
  readonly name: string;
  readonly issuerId: string;
  readonly parentProof?: string | undefined;
  /**
   * The signing keys that the parent token depends on. If a derived token did not record these keys, it would stay
   * valid after one of them was replaced.
   */
  readonly earlierKeys?: readonly string[];
  /** In the text form that `parseGrant` reads. */
  readonly grants: readonly string[];
  readonly expiresAtMs: number;
}

/** Browsers reject cookies larger than 4,096 bytes. */
export const signedTokenMaxLength = 4000;

const isTexts = isListOf(isText);

/** Returns the public key in the encoding used by the cluster map and token headers. */
export function publicKeyText(key: KeyObject): string {
  const { x = '' } = (key.type === 'private' ? createPublicKey(key) : key).export({ format: 'jwk' });
  return x;
}

export function signToken(key: KeyObject, request: TokenClaims): string {
  const { id, name, issuerId, parentProof: par, earlierKeys = [], grants, expiresAtMs } = request;
  const header = { alg: 'EdDSA', typ: 'JWT', kid: publicKeyText(key) };
  const via = earlierKeys.filter((earlier) => earlier !== header.kid);
  const claims = { jti: id, sub: name, iss: issuerId, par, via, grants, exp: Math.floor(expiresAtMs / 1000) };
  const text = `${encode(header)}.${encode(claims)}`;
  return `${text}.${sign(null, Buffer.from(text), key).toString('base64url')}`;
}

/** Returns undefined unless `isKnown` accepts all keys of the token, and the signature is valid. Does not check expiry. */
export function readSignedToken(token: string, isKnown: (key: string) => boolean): SignedToken | undefined {
  const parts = partsOf(token);
  if (parts === undefined || !isKnown(parts.key)) return undefined;
  const { key, header, claims, signature } = parts;
  const read = verifySignature(key, `${header}.${claims}`, signature) ? claimsOf(decode(claims), key) : undefined;
  return read?.keys.every(isKnown) === true ? read : undefined;
}

/** Decodes without verifying the signature. Never grant access based on the result. */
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

function verifySignature(key: string, text: string, signature: string): boolean {
  try {
    const publicKey = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: key }, format: 'jwk' });
    return verify(null, Buffer.from(text), publicKey, Buffer.from(signature, 'base64url'));
  } catch {
    // `key` is not a valid public key.
    return false;
  }
}

/** Rejects tokens with grants that this node does not know. */
function claimsOf(claims: Readonly<Record<string, unknown>>, key: string): SignedToken | undefined {
  const { jti, sub, iss, par, via, grants, exp } = claims;
  if (typeof jti !== 'string' || typeof iss !== 'string' || !isTexts(via)) return undefined;
  if (typeof sub !== 'string' || typeof exp !== 'number' || !Array.isArray(grants)) return undefined;
  if (par !== undefined && typeof par !== 'string') return undefined;
  const permissions = grants.map((grant) => (typeof grant === 'string' ? parseGrant(grant) : undefined));
  if (!permissions.every((permission) => permission !== undefined)) return undefined;
  return {
    id: jti,
    name: sub,
    issuerId: iss,
    parentProof: par,
    grants: permissions,
    expiresAtMs: exp * 1000,
    keys: [key, ...via],
  };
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
