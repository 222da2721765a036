// SPDX-License-Identifier: Apache-2.0
// Encodes the IDs of signed tokens. Nodes do not store these tokens, so the ID holds everything that revocation needs.
import { dayMs, minuteMs } from '../durations.ts';

/** Both times include the offset of the cluster's time corrections (docs/spec/time.md). */
export interface TokenId {
  /** A hash of the issuer's principal ID. */
  readonly issuer: string;
  readonly issuedAtMs: number;
  readonly endsAtMs: number;
}

/** All replicas must apply the same limits, so changing them requires a feature level. */
export const revocationLimits = {
  idsOfIssuer: 256,
  ids: 1024,
  /**
   * The maximum number of issuers with revoked tokens. It is about twice the maximum number of entries in a tokens
   * file.
   */
  issuers: 2048,
  /** How long a revocation is kept after its token expires, to cover nodes whose clocks are behind. */
  marginMs: 5 * minuteMs,
  /** The maximum lifetime of a token. */
  tokenLifeMs: dayMs,
} as const;

export const signedTokenLimits = {
  defaultTtlSeconds: 15 * 60,
  maxTtlSeconds: revocationLimits.tokenLifeMs / 1000,
  maxGrants: 100,
} as const;

export const tokenIdPattern = /^([\w-]{16})\.([0-9a-z]{1,9})\.([0-9a-z]{1,9})\.[\w-]{12}$/;

export function formatTokenId({ issuer, issuedAtMs, endsAtMs }: TokenId, random: string): string {
  return [issuer, Math.floor(issuedAtMs).toString(36), endsAtMs.toString(36), random].join('.');
}

export function parseTokenId(text: string): TokenId | undefined {
  const [, issuer, issuedAt = '', endsAt = ''] = tokenIdPattern.exec(text) ?? [];
  if (issuer === undefined) return undefined;
  return { issuer, issuedAtMs: Number.parseInt(issuedAt, 36), endsAtMs: Number.parseInt(endsAt, 36) };
}
