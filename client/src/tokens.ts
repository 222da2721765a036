// SPDX-License-Identifier: Apache-2.0
// Issues signed tokens, and renews them in time.
import type { Transport } from './transport.ts';

export interface NewToken {
  /** Such as `watch code=hello`: at most what the token of this client is for. */
  readonly grants: readonly string[];
  /** 15 minutes by default. */
  readonly ttlSeconds?: number;
}

export interface SignedToken {
  /** For `denyToken`. */
  readonly id: string;
  readonly token: string;
  readonly expiresAt: string;
  /** How long it still counted when it was issued. */
  readonly ttlSeconds: number;
}

export async function issueToken(transport: Transport, wish: NewToken): Promise<SignedToken> {
  const headers = { 'content-type': 'application/json' };
  const response = await transport.ask({
    method: 'POST',
    path: '/api/v1/tokens',
    headers,
    body: JSON.stringify(wish),
  });
  return (await response.json()) as SignedToken;
}

export async function denyToken(transport: Transport, id: string): Promise<void> {
  await transport.ask({ method: 'DELETE', path: `/api/v1/tokens/${encodeURIComponent(id)}` });
}

/** A token is renewed when this part of its time is over. */
const usedPart = 0.75;

/**
 * For `connect({ token })`: keeps a signed token, and calls `ask` for the next one before it ends, or when a node has refused it.
 * `ask` gets it from a server that has a token of its own.
 */
export function renewedToken(ask: () => Promise<SignedToken>): (refused?: string) => Promise<string> {
  let asked: Promise<SignedToken> | undefined;
  let renewAtMs = Number.POSITIVE_INFINITY;
  /** Undefined while the next one is asked for, so that calls that are refused together ask once. */
  let kept: string | undefined;
  return async (refused) => {
    if (asked === undefined || Date.now() >= renewAtMs || (refused !== undefined && refused === kept)) {
      kept = undefined;
      renewAtMs = Number.POSITIVE_INFINITY;
      asked = ask().then((next) => {
        renewAtMs = Date.now() + next.ttlSeconds * 1000 * usedPart;
        kept = next.token;
        return next;
      });
      // The next call asks again.
      asked.catch(() => void (asked = undefined));
    }
    return (await asked).token;
  };
}
