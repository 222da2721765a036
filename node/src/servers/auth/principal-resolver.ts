// SPDX-License-Identifier: Apache-2.0
// Resolves each kind of credential to its principal.
import { hash } from 'node:crypto';
import { revocationLimits } from '@shortlink/common/people/token-id.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import { apiKeyPrefix } from '../../services/people/api-keys.ts';
import type { ApiKeys } from '../../services/people/api-keys.ts';
import type { Session, Sessions } from '../../services/people/sessions.ts';
import { keySuspension, loadHolder, personSuspension } from '../../services/people/suspensions.ts';
import type { Teams } from '../../services/people/teams.ts';
import type { Users } from '../../services/people/users.ts';
import { notReady } from '../../services/shared/find-shard.ts';
import { idOfToken } from '../../services/shared/secrets.ts';
import { bearerTokenOf } from './credentials.ts';
import type { Credentials, TokenEntry } from './credentials.ts';
import { limitedPrincipal, rememberedMs, scopedPrincipal, unforgedIdentity } from './principals.ts';
import type { Principal, SignedTokens } from './principals.ts';
import { principalOfApiKey } from './roles.ts';
import type { SignedToken } from './signed-token.ts';
import { withSelectedTeam } from './team-principals.ts';
import { principalOfKey, principalOfUser } from './user-principals.ts';

export interface StoredCredentials {
  readonly apiKeys: ApiKeys;
  readonly sessions: Sessions;
  readonly users: Users;
  readonly teams: Teams;
}

interface Sources {
  /** Returns the static tokens. It must return the same array until they change. */
  readonly tokens: () => readonly TokenEntry[];
  readonly acceptsCertificates: boolean;
  readonly signed: SignedTokens | undefined;
  readonly stored: () => StoredCredentials | undefined;
}

interface TokenIndex {
  readonly entries: readonly TokenEntry[];
  readonly byHash: ReadonlyMap<string, Principal>;
  readonly byId: ReadonlyMap<string, readonly TokenEntry[]>;
}

/**
 * The parsed form of a bearer token. It is cached for the duration of a request, because subscriptions recheck their
 * credentials often.
 */
interface Bearer {
  readonly token: string;
  readonly hash: string;
  readonly apiKeyId: string | undefined;
  /** Set once the signature has been verified. */
  claims?: SignedToken | undefined;
}

/** `use` authenticates a request, and records that the key was used. `active` only looks up an issuer. */
type KeyLookup = 'use' | 'active';

export const certificatePrincipal = scopedPrincipal({ name: 'client certificate', id: 'certificate' }, 'admin');

export class PrincipalResolver {
  readonly #sources: Sources;
  readonly #bearers = new WeakMap<Credentials, Bearer>();
  readonly #keyPrincipals = new WeakMap<ApiKey, Principal>();
  #index: TokenIndex | undefined;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Reads the records that `resolve` will need. Returns undefined if it needs none. */
  load(credentials: Credentials): Promise<void> | undefined {
    const loading = this.#loadOwn(credentials);
    const { team } = credentials;
    if (team === undefined) return loading;
    return Promise.resolve(loading).then(async () =>
      this.#resolveOwn(credentials) === undefined ? undefined : this.#sources.stored()?.teams.load(team),
    );
  }

  /** Returns undefined if the credentials are invalid. */
  resolve(credentials: Credentials): Principal | undefined {
    const principal = this.#resolveOwn(credentials);
    if (principal === undefined || credentials.team === undefined) return principal;
    return withSelectedTeam(this.#sources.stored()?.teams, credentials.team, principal);
  }

  /** Explains why a valid key or session is rejected. Other credentials get no explanation, so that guesses reveal nothing. */
  suspensionOf(credentials: Credentials): string | undefined {
    const stored = this.#sources.stored();
    if (stored === undefined) return undefined;
    const ofKey = (id: string | undefined): string | undefined => {
      const key = id === undefined ? undefined : stored.apiKeys.active(id);
      const cause = key && keySuspension(stored, key);
      return cause && `the key is suspended: ${cause}`;
    };
    const bearer = this.#bearerOf(credentials);
    if (bearer !== undefined) {
      const { apiKeyId: id } = bearer;
      return id !== undefined && stored.apiKeys.hasToken(id, bearer.hash) ? ofKey(id) : undefined;
    }
    const session = credentials.session === undefined ? undefined : stored.sessions.verify(credentials.session);
    const userId = userIdOf(session?.parentId);
    if (session === undefined || userId === undefined) return ofKey(apiKeyIdOf(session?.parentId));
    const user = stored.users.peek(userId);
    const isValid = user !== undefined && session.isParent(hash('sha256', user.invited?.sessionEpoch ?? ''));
    const cause = isValid ? personSuspension(stored.users, user) : undefined;
    return cause && `your access is suspended: ${cause}`;
  }

  /** Resolves a principal ID without a credential. It does not matter how long ago a user signed in. */
  async loadIssuers(id: string): Promise<readonly Principal[]> {
    const stored = this.#sources.stored();
    const userId = userIdOf(id);
    if (stored !== undefined) await loadParent(stored, id);
    if (stored === undefined || userId === undefined) return this.#issuersOf(id, 'active');
    const principal = principalOfUser(stored.users, userId);
    return principal === undefined ? [] : [principal];
  }

  #loadOwn(credentials: Credentials): Promise<void> | undefined {
    if (this.#hasCertificate(credentials)) return undefined;
    const bearer = this.#bearerOf(credentials);
    if (bearer !== undefined && this.#sources.signed?.keys.awaitsMap(bearer.token) === true)
      return Promise.reject(notReady());
    const stored = this.#sources.stored();
    if (stored === undefined) return undefined;
    if (bearer !== undefined) return loadKey(stored, bearer.apiKeyId ?? apiKeyIdOf(this.#claimsOf(bearer)?.issuerId));
    return credentials.session === undefined ? undefined : this.#loadSession(stored, credentials.session);
  }

  async #loadSession(stored: StoredCredentials, token: string): Promise<void> {
    await stored.sessions.load(token);
    const parentId = stored.sessions.verify(token)?.parentId;
    await loadParent(stored, parentId);
    // The session may be newer than the cached user, whom its sign-in changed on another node.
    const userId = userIdOf(parentId);
    if (userId !== undefined && this.#ofSession(token) === undefined) await stored.users.load(userId, 'reload');
  }

  #resolveOwn(credentials: Credentials): Principal | undefined {
    if (this.#hasCertificate(credentials)) return certificatePrincipal;
    const bearer = this.#bearerOf(credentials);
    if (bearer === undefined)
      return credentials.session === undefined ? undefined : this.#ofSession(credentials.session);
    // Only hashes are compared, so timing reveals nothing about a token.
    const ofToken = this.#tokenIndex().byHash.get(bearer.hash);
    if (ofToken !== undefined) return ofToken;
    if (bearer.apiKeyId === undefined) return this.#ofSignedToken(bearer);
    const isValid = this.#sources.stored()?.apiKeys.hasToken(bearer.apiKeyId, bearer.hash) === true;
    return isValid ? this.#ofApiKey(bearer.apiKeyId) : undefined;
  }

  #ofApiKey(id: string | undefined, lookup: KeyLookup = 'use'): Principal | undefined {
    const stored = this.#sources.stored();
    const key = id === undefined ? undefined : stored?.apiKeys[lookup](id);
    if (stored === undefined || key === undefined) return undefined;
    const userId = key.userId ?? stored.apiKeys.holderIdOf(key);
    if (userId === undefined) return stored.apiKeys.isUnbound(key) ? undefined : this.#ofApplicationKey(key);
    const ignoresAbsence = lookup === 'active';
    const user = stored.users.peek(userId);
    if (user === undefined || keySuspension(stored, key, { ignoresAbsence }) !== undefined) return undefined;
    const principal = principalOfKey(stored, key, user);
    const untilMs = ignoresAbsence ? Infinity : (stored.users.keysValidUntilMs(user) ?? 0);
    return principal && untilMs < principal.expiresAtMs ? { ...principal, expiresAtMs: untilMs } : principal;
  }

  #ofApplicationKey(key: ApiKey): Principal {
    const principal = this.#keyPrincipals.get(key) ?? { ...principalOfApiKey(key), isApplication: true };
    this.#keyPrincipals.set(key, principal);
    return principal;
  }

  #ofSession(token: string): Principal | undefined {
    const session = this.#sources.stored()?.sessions.verify(token);
    if (session === undefined) return undefined;
    const candidates = this.#tokenIndex().byId.get(session.parentId);
    const entry = candidates?.findLast((one) => session.isParent(one.hash.toString('hex')));
    const parent = entry === undefined ? this.#ofStoredParent(session) : principalOfEntry(entry);
    return (
      parent && { ...parent, sessionId: session.id, expiresAtMs: Math.min(parent.expiresAtMs, session.expiresAtMs) }
    );
  }

  #ofStoredParent({ parentId, isParent }: Session): Principal | undefined {
    const users = this.#sources.stored()?.users;
    const userId = userIdOf(parentId);
    if (users === undefined || userId === undefined) return this.#ofApiKey(apiKeyIdOf(parentId));
    const principal = principalOfUser(users, userId);
    // A session from single sign-on is bound to the empty text.
    return isParent(hash('sha256', principal?.user?.sessionEpoch ?? '')) ? principal : undefined;
  }

  #ofSignedToken(bearer: Bearer): Principal | undefined {
    const { signed } = this.#sources;
    if (signed === undefined) return undefined;
    const claims = this.#claimsOf(bearer);
    if (claims === undefined || !signed.keys.areKnown(claims.keys))
      return principalOfUnknownSigner(bearer.token, signed);
    const { id, name, issuerId, keys, grants, expiresAtMs } = claims;
    const nowMs = signed.clock.nowMs();
    if (signed.keys.isRevoked(id) || expiresAtMs + rememberedMs <= nowMs) return undefined;
    // A token that was issued under a clock far ahead would outlast the limit, and could not be revoked.
    if (expiresAtMs - nowMs > 2 * revocationLimits.tokenLifeMs) return undefined;
    const named = this.#issuersOf(issuerId);
    if (named.length === 0) return undefined;
    const issuers = named.filter(({ tokenHash }) => signed.keys.isParent(claims, tokenHash));
    // The parent was replaced under the same name, so its backend can issue a new token.
    if (issuers.length === 0) return renewablePrincipal(expiresAtMs);
    const own = limitedPrincipal({ name, id: issuerId }, grants);
    return {
      ...own,
      signedId: id,
      tokenHash: claims.parentProof === undefined ? undefined : issuers[0]?.tokenHash,
      keys,
      creatorId: own.creatorId ?? issuers[0]?.creatorId,
      issuerCreatorId: issuers[0]?.creatorId,
      personCreatorId: issuers[0]?.personCreatorId,
      requestsPerMinute: issuers[0]?.requestsPerMinute,
      // The issuer may have lost permissions since it requested the token.
      may: (permission) => own.may(permission) && issuers.some((issuer) => issuer.may(permission)),
      expiresAtMs,
      isExpired: expiresAtMs <= nowMs || signed.keys.isBeforeCutoff(id) || signed.keys.hasEnded(id),
    };
  }

  /**
   * Returns the principals with this issuer ID. There can be several, because static tokens with the same name share an
   * ID.
   */
  #issuersOf(id: string, lookup?: KeyLookup): readonly Principal[] {
    if (id === certificatePrincipal.id) return this.#sources.acceptsCertificates ? [certificatePrincipal] : [];
    const key = this.#ofApiKey(apiKeyIdOf(id), lookup);
    return key === undefined ? (this.#tokenIndex().byId.get(id) ?? []).map(principalOfEntry) : [key];
  }

  #hasCertificate({ hasClientCertificate }: Credentials): boolean {
    return this.#sources.acceptsCertificates && hasClientCertificate;
  }

  #bearerOf(credentials: Credentials): Bearer | undefined {
    const known = this.#bearers.get(credentials);
    if (known !== undefined) return known;
    const token = bearerTokenOf(credentials.authorization);
    if (token === undefined) return undefined;
    const bearer = { token, hash: hash('sha256', token), apiKeyId: idOfToken('slk', token) };
    this.#bearers.set(credentials, bearer);
    return bearer;
  }

  #claimsOf(bearer: Bearer): SignedToken | undefined {
    return (bearer.claims ??= this.#sources.signed?.keys.read(bearer.token));
  }

  #tokenIndex(): TokenIndex {
    const entries = this.#sources.tokens();
    if (this.#index?.entries !== entries) {
      const byHash = new Map(entries.map((entry) => [entry.hash.toString('hex'), principalOfEntry(entry)]));
      this.#index = { entries, byHash, byId: Map.groupBy(entries, ({ id }) => id) };
    }
    return this.#index;
  }
}

async function loadParent(stored: StoredCredentials, id: string | undefined): Promise<void> {
  const userId = userIdOf(id);
  await (userId === undefined ? loadKey(stored, apiKeyIdOf(id)) : stored.users.load(userId));
}

/** Also loads the key's person, and the team of a personal key. */
function loadKey(stored: StoredCredentials, id: string | undefined): Promise<void> | undefined {
  if (id === undefined) return undefined;
  return stored.apiKeys.load(id).then(async () => {
    const key = stored.apiKeys.active(id);
    if (key !== undefined) await loadHolder(stored, key);
  });
}

function principalOfEntry(entry: TokenEntry): Principal {
  const identity = unforgedIdentity(entry);
  const principal =
    entry.scope === 'limited' ? limitedPrincipal(identity, entry.grants ?? []) : scopedPrincipal(identity, entry.scope);
  return { ...principal, tokenHash: entry.hash, isApplication: true };
}

export function apiKeyIdOf(principalId: string | undefined): string | undefined {
  return principalId?.startsWith(apiKeyPrefix) === true ? principalId.slice(apiKeyPrefix.length) : undefined;
}

/**
 * Handles a token whose signing key is unknown: the key was replaced, its node was removed, or this node's cluster map
 * is stale. A new token fixes each case, so the token is reported as expired.
 */
function principalOfUnknownSigner(token: string, { keys, clock }: SignedTokens): Principal | undefined {
  const expiresAtMs = keys.unverifiedExpiry(token);
  if (expiresAtMs === undefined || expiresAtMs + rememberedMs <= clock.nowMs()) return undefined;
  return renewablePrincipal(expiresAtMs);
}

function renewablePrincipal(expiresAtMs: number): Principal {
  return { ...limitedPrincipal({ name: 'unknown', id: 'unknown' }, []), expiresAtMs, isExpired: true };
}
