// SPDX-License-Identifier: Apache-2.0
// Caches and renews signed tokens.

export interface NewToken {
  /** For example `watch code=hello`. The grants must not exceed the caller's permissions. */
  readonly grants: readonly string[];
  /** 15 minutes by default. */
  readonly ttlSeconds?: number;
}

export interface SignedToken {
  /** Pass this to `denyToken` to revoke the token. */
  readonly id: string;
  readonly token: string;
  readonly expiresAt: string;
  /** The token's lifetime when it was issued. */
  readonly ttlSeconds: number;
  /** Grants that probably do not match what was intended. */
  readonly warnings?: readonly string[];
}

/** A token is renewed after this fraction of its lifetime. */
const renewAfterShare = 0.75;

/**
 * Creates a token source for `connect({ token })`. It caches a signed token and renews it before it expires or when a
 * node rejects it. The callback should fetch a new token from your backend.
 */
export function renewedToken(ask: () => Promise<SignedToken>): (refused?: string) => Promise<string> {
  let asked: Promise<SignedToken> | undefined;
  let renewAtMs = Number.POSITIVE_INFINITY;
  /** Undefined during a renewal, so that concurrently rejected calls share one renewal. */
  let kept: string | undefined;
  return async (refused) => {
    if (asked === undefined || Date.now() >= renewAtMs || (refused !== undefined && refused === kept)) {
      kept = undefined;
      renewAtMs = Number.POSITIVE_INFINITY;
      asked = ask().then((next) => {
        renewAtMs = Date.now() + next.ttlSeconds * 1000 * renewAfterShare;
        kept = next.token;
        return next;
      });
      // After a failure, the next call retries.
      asked.catch(() => void (asked = undefined));
    }
    return (await asked).token;
  };
}
