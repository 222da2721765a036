// SPDX-License-Identifier: Apache-2.0
// Writes and reads ids of signed tokens. No node remembers what it has signed, so an id tells all that a denial needs.

export interface TokenId {
  /** A hash of the id of the token for which it was issued. */
  readonly issuer: string;
  readonly issuedAtMs: number;
  readonly endsAtMs: number;
}

export const tokenIdPattern = /^([\w-]{16})\.([0-9a-z]{1,9})\.([0-9a-z]{1,9})\.[\w-]{12}$/;

export function formatTokenId({ issuer, issuedAtMs, endsAtMs }: TokenId, random: string): string {
  return [issuer, Math.floor(issuedAtMs).toString(36), endsAtMs.toString(36), random].join('.');
}

export function parseTokenId(text: string): TokenId | undefined {
  const [, issuer, issuedAt = '', endsAt = ''] = tokenIdPattern.exec(text) ?? [];
  if (issuer === undefined) return undefined;
  return { issuer, issuedAtMs: Number.parseInt(issuedAt, 36), endsAtMs: Number.parseInt(endsAt, 36) };
}
