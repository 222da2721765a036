// SPDX-License-Identifier: Apache-2.0
// How authentication works. A listener collects a request's credentials, and the authenticator resolves them to a
// principal, which has either a scope or a list of grants. There are five kinds of credential:
//
// - Client certificates and static tokens are checked against local files, so they work without quorum.
// - API keys and sessions are replicated records. `load` reads them into a cache.
// - Signed tokens are JWTs, verified with the public keys in the cluster map.
//
// Sessions and signed tokens depend on a parent credential, which is looked up on every check, so revoking the parent
// revokes them too. All checks after `load` are synchronous. Long-lived requests repeat them every `recheckMs`, which is
// how a revocation closes subscriptions.
import type { Permission, Scope } from '@shortlink/api/permissions.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamNameOf, teamPrefix } from '@shortlink/common/people/team-names.ts';
import { RateLimiter } from '@shortlink/common/throttling/rate-limiter.ts';
import { freshMs } from '../../services/people/record-cache.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import {
  callerOf,
  hasScope,
  missingGrant,
  missingPermission,
  missingScope,
  missingToken,
  notMember,
} from './authorization.ts';
import type { Credentials, TokenEntry } from './credentials.ts';
import { PrincipalResolver } from './principal-resolver.ts';
import type { StoredCredentials } from './principal-resolver.ts';
import { scopedPrincipal } from './principals.ts';
import type { Principal, SignedTokens } from './principals.ts';

type Rejection =
  /** `isExpired` means that the client can fix the rejection by renewing its signed token. */
  | { readonly kind: 'unauthenticated'; readonly isExpired?: true; readonly suspension?: string }
  | { readonly kind: 'forbidden'; readonly missing: Scope | Permission | { readonly team: string } };

export type AuthResult = { readonly kind: 'granted'; readonly actor: Caller } | Rejection;

export interface Authenticator {
  /** If false, every request is allowed, so the listeners must bind to loopback addresses. */
  readonly isConfigured: boolean;
  /**
   * Loads the API key or session records that the credentials depend on. Call it before the other methods. Returns
   * undefined if there is nothing to load.
   * @throws ServiceError unavailable
   */
  load(credentials: Credentials): Promise<void> | undefined;
  authenticate(credentials: Credentials, required: Scope): AuthResult;
  /**
   * Checks that the client has all of the `required` permissions. If the result has `actor.owner` set, the code that
   * calls this method must restrict the request to that creator's links.
   */
  authorize(credentials: Credentials, required: readonly Permission[]): AuthResult;
  /** Returns undefined if the credentials are invalid or expired. */
  principalOf(credentials: Credentials): Principal | undefined;
  /** Returns the error for credentials that `principalOf` rejects. */
  rejectionOf(credentials: Credentials): ServiceError;
  /**
   * Returns the current principals of the user, key or static tokens with this principal ID: none if it has lost access.
   * A user who has not signed in for `oidc.keyGraceDays` is included, as are their keys.
   * @throws ServiceError unavailable
   */
  issuersOf(id: string): Promise<readonly Principal[]>;
  /** Returns the grants of all static tokens. */
  staticGrants(): readonly Permission[];
  /**
   * Counts one request against the rate limit of the client's API key. Returns an error if the request exceeds the
   * limit.
   */
  charge(credentials: Credentials): ServiceError | undefined;
}

/**
 * How often long-lived requests recheck their credentials. Including the time needed to notice a changed file or
 * record, a revoked subscription is closed within 5 s.
 */
export const recheckMs = 2000;
const limitedKeysMax = 100_000;
/** The caller identity of every request when authentication is disabled. */
export const anonymousCaller: Caller = { name: 'anonymous' };

/**
 * `tokens` returns the current static tokens. If neither `tokens` nor client certificates are configured,
 * authentication is disabled.
 */
export function newAuthenticator(
  tokens: (() => readonly TokenEntry[]) | undefined,
  acceptsCertificates = false,
  signed?: SignedTokens,
  stored: () => StoredCredentials | undefined = () => undefined,
): Authenticator {
  if (tokens === undefined && !acceptsCertificates) {
    const granted = { kind: 'granted', actor: anonymousCaller } as const;
    const principal = scopedPrincipal({ name: anonymousCaller.name, id: 'anonymous' }, 'admin');
    return {
      isConfigured: false,
      load: () => undefined,
      authenticate: () => granted,
      authorize: () => granted,
      principalOf: ({ team }) => {
        if (team === undefined) return principal;
        const creatorId = teamNameOf(teamPrefix + team) && teamPrefix + team;
        return { ...principal, creatorId, selectedOwner: creatorId };
      },
      rejectionOf: () => missingToken(),
      issuersOf: async () => [],
      staticGrants: () => [],
      charge: () => undefined,
    };
  }
  const resolver = new PrincipalResolver({ tokens: tokens ?? (() => []), acceptsCertificates, signed, stored });
  const limiter = new RateLimiter(limitedKeysMax);
  const decide = (
    credentials: Credentials,
    findMissing: (principal: Principal) => Scope | Permission | undefined,
  ): AuthResult => {
    const principal = resolver.resolve(credentials);
    if (principal === undefined) {
      const suspension = resolver.suspensionOf(credentials);
      return { kind: 'unauthenticated', ...(suspension !== undefined && { suspension }) };
    }
    if (principal.isExpired) return { kind: 'unauthenticated', isExpired: true };
    if (principal.deniedTeam !== undefined) return { kind: 'forbidden', missing: { team: principal.deniedTeam } };
    const missing = findMissing(principal);
    return missing === undefined ? { kind: 'granted', actor: callerOf(principal) } : { kind: 'forbidden', missing };
  };
  return {
    isConfigured: true,
    load: (credentials) => resolver.load(credentials),
    authenticate: (credentials, scope) => decide(credentials, (one) => (hasScope(one, scope) ? undefined : scope)),
    authorize: (credentials, required) => decide(credentials, (one) => missingPermission(one, required)),
    principalOf: (credentials) => {
      const principal = resolver.resolve(credentials);
      return principal?.isExpired === true ? undefined : principal;
    },
    rejectionOf: (credentials) => missingToken(resolver.suspensionOf(credentials)),
    issuersOf: async (id) => resolver.loadIssuers(id),
    staticGrants: () => (tokens?.() ?? []).flatMap(({ grants = [] }) => grants),
    charge: (credentials) => charge(limiter, resolver.resolve(credentials)),
  };
}

function charge(limiter: RateLimiter, principal: Principal | undefined): ServiceError | undefined {
  if (principal?.requestsPerMinute === undefined || principal.isExpired) return undefined;
  const { id, requestsPerMinute: burst } = principal;
  // The rate is part of the key, so that a changed limit starts a new bucket.
  const retryAfterMs = limiter.take(`${burst} ${id}`, { perSecond: burst / 60, burst }, performance.now());
  if (retryAfterMs === 0) return undefined;
  const message = `this API key is limited to ${burst} requests per minute; retry in ${Math.ceil(retryAfterMs / 1000)} s`;
  return new ServiceError('rateLimited', message, { retryAfterMs });
}

/**
 * Periodically reloads the credential records of a long-lived request, until the returned function is called. `onError`
 * must end the request.
 */
export function keepLoaded(
  authenticator: Authenticator,
  credentials: Credentials,
  onError: (error: unknown) => void,
): () => void {
  const timer = setInterval(() => void authenticator.load(credentials)?.catch(onError), freshMs).unref();
  return () => clearInterval(timer);
}

export function errorOfRejection(rejection: Rejection): ServiceError {
  if (rejection.kind === 'unauthenticated') return missingToken(rejection.suspension);
  const { missing } = rejection;
  if (typeof missing === 'string') return missingScope(missing);
  return 'team' in missing ? notMember(missing.team) : missingGrant(missing);
}
