// SPDX-License-Identifier: Apache-2.0
// Signs tokens with the key of this node, and checks those of all nodes with the keys in the cluster map.
import type { KeyObject } from 'node:crypto';
import { ServiceError } from '@shortlink/common/errors.ts';
import { signedTokenLevel } from '@shortlink/common/levels.ts';
import { parseTokenId } from '@shortlink/common/token-id.ts';
import type { ClusterMap, DeniedTokens } from '../../core/cluster/cluster-map.ts';
import { publicKeyText, readSignedToken, readUnverifiedToken, signToken } from './signed-token.ts';
import type { SignedToken, TokenClaims } from './signed-token.ts';

export class TokenKeys {
  readonly #openKey: () => KeyObject;
  #own: KeyObject | undefined;
  #known: ReadonlySet<string> = new Set();
  #denied: ReadonlySet<string> = new Set();
  #issuedUpToMs: ReadonlyMap<string, number> = new Map();

  /** `openKey` returns the private key of this node. It is called when the first token is signed. */
  constructor(openKey: () => KeyObject) {
    this.#openKey = openKey;
  }

  useMap({ nodes, deniedTokens = [] }: Pick<ClusterMap, 'nodes' | 'deniedTokens'>): void {
    this.useKeys(nodes.flatMap(({ tokenKey }) => tokenKey ?? []));
    this.useDenials(deniedTokens);
  }

  useDenials(lists: readonly DeniedTokens[]): void {
    this.#denied = new Set(lists.flatMap(({ ids }) => ids));
    const overflown = lists.filter(({ issuedUpToMs }) => issuedUpToMs > 0);
    this.#issuedUpToMs = new Map(overflown.map(({ issuer, issuedUpToMs }) => [issuer, issuedUpToMs]));
  }

  isDenied(id: string): boolean {
    return this.#denied.has(id);
  }

  /** Whether a token is as old as a denied one of its issuer for whose id there is no room. */
  hasEndedEarly(id: string): boolean {
    const token = this.#issuedUpToMs.size === 0 ? undefined : parseTokenId(id);
    return token !== undefined && token.issuedAtMs <= (this.#issuedUpToMs.get(token.issuer) ?? -1);
  }

  useKeys(publicKeys: readonly string[]): void {
    this.#known = new Set(publicKeys);
  }

  /** Whether a token that depends on these keys still counts. */
  areKnown(keys: readonly string[]): boolean {
    return keys.every((key) => this.#known.has(key));
  }

  /** @throws ServiceError unavailable while other nodes could not check the token */
  sign(claims: TokenClaims): string {
    this.#own ??= this.#openKey();
    if (!this.#known.has(publicKeyText(this.#own)))
      throw new ServiceError(
        'unavailable',
        `the cluster map does not have the key of this node yet; signed tokens need level ${signedTokenLevel} of the cluster`,
      );
    return signToken(this.#own, claims);
  }

  /** Returns undefined unless a node of this cluster has signed the token. It may have ended. */
  read(token: string): SignedToken | undefined {
    return readSignedToken(token, (key) => this.#known.has(key));
  }

  /** Returns when a token ends by its own words that has a key which is not known, or not any more. */
  endOfUnknown(token: string): number | undefined {
    const claimed = readUnverifiedToken(token);
    return claimed === undefined || this.areKnown(claimed.keys) ? undefined : claimed.endsAtMs;
  }
}
