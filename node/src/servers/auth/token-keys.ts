// SPDX-License-Identifier: Apache-2.0
// Signs tokens with the key of this node, and verifies tokens from any node with the keys in the cluster map.
import { scryptSync } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { parseTokenId } from '@shortlink/common/people/token-id.ts';
import type { ClusterMap, DeniedTokens } from '../../core/cluster/cluster-map.ts';
import { publicKeyText, readSignedToken, readUnverifiedToken, signToken } from './signed-token.ts';
import type { SignedToken, TokenClaims } from './signed-token.ts';

export class TokenKeys {
  readonly #openKey: () => KeyObject;
  /** By signing key and token hash. Only the configured tokens that have issued a signed token get an entry. */
  readonly #proofs = new Map<string, string>();
  #own: KeyObject | undefined;
  #known: ReadonlySet<string> = new Set();
  #hasKeys = false;
  #revoked: ReadonlySet<string> = new Set();
  #issuedUpToMs: ReadonlyMap<string, number> = new Map();
  #endedMs = 0;
  #offsetMs = 0;

  /** `openKey` returns the private key of this node. It is called when the first token is signed. */
  constructor(openKey: () => KeyObject) {
    this.#openKey = openKey;
  }

  /** Converts a wall clock time to the time in a token ID, which a correction of the cluster's time never lowers. */
  idTimeMs(timeMs: number): number {
    return timeMs + this.#offsetMs;
  }

  useMap(map: Pick<ClusterMap, 'nodes' | 'deniedTokens' | 'tokensEndedMs' | 'clock'>): void {
    const { nodes, deniedTokens = [], tokensEndedMs = 0 } = map;
    this.#endedMs = tokensEndedMs;
    this.#offsetMs = map.clock?.correction?.offsetMs ?? 0;
    this.useKeys(nodes.flatMap(({ tokenKey }) => tokenKey ?? []));
    this.useRevocations(deniedTokens);
  }

  useRevocations(lists: readonly DeniedTokens[]): void {
    this.#revoked = new Set(lists.flatMap(({ ids }) => ids));
    const withCutoff = lists.filter(({ issuedUpToMs }) => issuedUpToMs > 0);
    this.#issuedUpToMs = new Map(withCutoff.map(({ issuer, issuedUpToMs }) => [issuer, issuedUpToMs]));
  }

  isRevoked(id: string): boolean {
    return this.#revoked.has(id);
  }

  /**
   * Whether the token was issued at or before its issuer's cutoff time, which makes it invalid. A cutoff is set when
   * the issuer's revocation list overflows.
   */
  isBeforeCutoff(id: string): boolean {
    const token = this.#issuedUpToMs.size === 0 ? undefined : parseTokenId(id);
    return token !== undefined && token.issuedAtMs <= (this.#issuedUpToMs.get(token.issuer) ?? -1);
  }

  /** Whether the token's revocation may have been dropped, because the cluster has seen the token expire. */
  hasEnded(id: string): boolean {
    return this.#endedMs > 0 && (parseTokenId(id)?.endsAtMs ?? Infinity) <= this.#endedMs;
  }

  useKeys(publicKeys: readonly string[]): void {
    this.#known = new Set(publicKeys);
    this.#hasKeys = true;
  }

  /** Whether this is a signed token, which the node can neither accept nor reject before it has a cluster map. */
  awaitsMap(token: string): boolean {
    return !this.#hasKeys && readUnverifiedToken(token) !== undefined;
  }

  /** Whether a token that depends on these keys is still valid. */
  areKnown(keys: readonly string[]): boolean {
    return keys.every((key) => this.#known.has(key));
  }

  /** @throws ServiceError unavailable if other nodes cannot verify this node's tokens yet */
  sign(claims: Omit<TokenClaims, 'parentProof'>, parentHash?: Buffer): string {
    this.#own ??= this.#openKey();
    const key = publicKeyText(this.#own);
    if (!this.#known.has(key))
      throw new ServiceError('unavailable', "this node's signing key is not in the cluster map yet; try again");
    return signToken(this.#own, { ...claims, parentProof: parentHash && this.#proofOf(parentHash, key) });
  }

  /** Whether the credential with this hash may be the one that requested the token. */
  isParent({ parentProof, keys: [key] }: SignedToken, tokenHash: Buffer | undefined): boolean {
    if (parentProof === undefined) return true;
    return tokenHash !== undefined && this.#proofOf(tokenHash, defined(key, 'the signing key')) === parentProof;
  }

  /** Every visitor of a page can read its signed token, so a fast hash would let them guess a weak parent offline. */
  #proofOf(tokenHash: Buffer, key: string): string {
    const id = `${key} ${tokenHash.toString('hex')}`;
    const proof = this.#proofs.get(id) ?? scryptSync(tokenHash, key, 12).toString('base64url');
    this.#proofs.set(id, proof);
    return proof;
  }

  /**
   * Returns the token's claims, or undefined if no node of this cluster signed the token. Does not check whether the
   * token has expired.
   */
  read(token: string): SignedToken | undefined {
    return readSignedToken(token, (key) => this.#known.has(key));
  }

  /** Returns the claimed expiry of a token that depends on an unknown key. */
  unverifiedExpiry(token: string): number | undefined {
    const claimed = readUnverifiedToken(token);
    return claimed === undefined || this.areKnown(claimed.keys) ? undefined : claimed.expiresAtMs;
  }
}
