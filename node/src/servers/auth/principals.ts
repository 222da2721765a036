// SPDX-License-Identifier: Apache-2.0
// Finds out whom a token or a client certificate belongs to, and what it is for now.
import { createHash } from 'node:crypto';
import type { Permission, Scope } from '@shortlink/api/permissions.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Credentials, TokenEntry } from './credentials.ts';
import { isGranted } from './grants.ts';
import { signedTokenMaxLength } from './signed-token.ts';
import type { SignedToken } from './signed-token.ts';
import type { TokenKeys } from './token-keys.ts';

export interface Principal {
  /** Of the token in the tokens file; for a signed token, of the one for which it was issued. */
  readonly name: string;
  /** Of the same token; unlike names, ids do not collide. */
  readonly id: string;
  /** Of the signed token itself; undefined for all others. */
  readonly signedId?: string;
  /** Public keys with each of which it ends; none unless the token is signed. */
  readonly keys: readonly string[];
  /** Undefined: only what `may` allows. */
  readonly scope: Scope | undefined;
  /** Set if the principal may access only the links of this creator. */
  readonly owner?: string | undefined;
  readonly may: (right: Permission) => boolean;
  /** `Infinity` for what ends only when its line or file is changed. */
  readonly endsAtMs: number;
  readonly hasEnded: boolean;
}

export interface SignedTokens {
  readonly keys: TokenKeys;
  readonly clock: Clock;
}

interface HolderOptions {
  /** Returns the tokens that are valid now: the same list until they change, and then another one. */
  readonly tokens: () => readonly TokenEntry[];
  readonly acceptsCertificates: boolean;
  readonly signed: SignedTokens | undefined;
}

interface TokenIndex {
  readonly byHash: ReadonlyMap<string, TokenEntry>;
  readonly byId: ReadonlyMap<string, readonly TokenEntry[]>;
}

/** Each open watch has its token looked up again and again. */
const indexes = new WeakMap<readonly TokenEntry[], TokenIndex>();

/** After this time, a token that has ended is as good as none. */
export const rememberedMs = 24 * 60 * 60_000;
const certificateHolder = holderOfAll({ name: 'client certificate', id: 'certificate' });

/** Somebody who may do everything. */
export function holderOfAll({ name, id }: Pick<Principal, 'name' | 'id'>): Principal {
  return { name, id, keys: [], scope: 'admin', may: () => true, endsAtMs: Number.POSITIVE_INFINITY, hasEnded: false };
}

/** Returns a function that finds the holder of credentials; undefined: they do not count. */
export function newHolders(options: HolderOptions): (credentials: Credentials) => Principal | undefined {
  const { tokens, acceptsCertificates, signed } = options;
  // A signature is checked once for a request, however long it goes on.
  const read = new WeakMap<Credentials, SignedToken>();
  return (credentials) => {
    if (acceptsCertificates && credentials.hasClientCertificate) return certificateHolder;
    const token = /^Bearer ([\x21-\x7e]+)$/i.exec(credentials.authorization ?? '')?.[1] ?? '';
    if (token === '' || token.length > signedTokenMaxLength) return undefined;
    const entry = findToken(tokens(), token);
    if (entry !== undefined) return holderOfEntry(entry);
    if (signed === undefined) return undefined;
    const known = read.get(credentials) ?? signed.keys.read(token);
    if (known === undefined || !signed.keys.areKnown(known.keys)) return holderOfUnknown(token, signed);
    read.set(credentials, known);
    return holderOfSigned(known, issuersOf(known, options), signed);
  };
}

function holderOfEntry({ name, id, scope, grants }: TokenEntry): Principal {
  const all = holderOfAll({ name, id });
  if (scope !== 'limited') return { ...all, scope };
  return { ...all, scope: undefined, may: (right) => isGranted(grants ?? [], right) };
}

/** Those whose rights a signed token has a part of. They may have lost some, or all, since it was issued. */
function issuersOf({ issuerId }: SignedToken, { tokens, acceptsCertificates }: HolderOptions): readonly Principal[] {
  const entries = indexOf(tokens()).byId.get(issuerId) ?? [];
  const certificates = acceptsCertificates && issuerId === certificateHolder.id ? [certificateHolder] : [];
  return [...entries.map(holderOfEntry), ...certificates];
}

function holderOfSigned(
  { id, name, issuerId, keys, grants, endsAtMs }: SignedToken,
  issuers: readonly Principal[],
  signed: SignedTokens,
): Principal | undefined {
  const nowMs = signed.clock.nowMs();
  if (signed.keys.isDenied(id) || issuers.length === 0 || endsAtMs + rememberedMs <= nowMs) return undefined;
  const may = (right: Permission): boolean => isGranted(grants, right) && issuers.some((issuer) => issuer.may(right));
  const hasEnded = endsAtMs <= nowMs || signed.keys.hasEndedEarly(id);
  return { name, id: issuerId, signedId: id, keys, scope: undefined, may, endsAtMs, hasEnded };
}

/**
 * A key may have been replaced, or its node removed, or this node does not have the cluster map that names it yet. A new token
 * mends that, so the client is told what it would be told at the end of the token.
 */
function holderOfUnknown(token: string, { keys, clock }: SignedTokens): Principal | undefined {
  const endsAtMs = keys.endOfUnknown(token);
  if (endsAtMs === undefined || endsAtMs + rememberedMs <= clock.nowMs()) return undefined;
  return { name: 'unknown', id: 'unknown', keys: [], scope: undefined, may: () => false, endsAtMs, hasEnded: true };
}

/** Looks for the hash, so the time that it takes tells nothing about a token. */
function findToken(tokens: readonly TokenEntry[], token: string): TokenEntry | undefined {
  return indexOf(tokens).byHash.get(createHash('sha256').update(token).digest('hex'));
}

function indexOf(tokens: readonly TokenEntry[]): TokenIndex {
  const known = indexes.get(tokens);
  if (known !== undefined) return known;
  const index = {
    byHash: new Map(tokens.map((entry) => [Buffer.from(entry.hash).toString('hex'), entry])),
    byId: Map.groupBy(tokens, ({ id }) => id),
  };
  indexes.set(tokens, index);
  return index;
}
