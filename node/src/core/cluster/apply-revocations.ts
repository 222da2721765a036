// SPDX-License-Identifier: Apache-2.0
// Stores the IDs of revoked tokens in the cluster map, in bounded space and without losing a revocation (ADR 0041).
import { revocationLimits, parseTokenId } from '@shortlink/common/people/token-id.ts';
import { clockLevel } from '../stored-levels.ts';
import { levelOf } from './cluster-map.ts';
import type { ClusterMap, DeniedTokens } from './cluster-map.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';
import { retentionNowMs, timeOffsetMs } from './retention-hold.ts';

export function denyTokens(
  state: MetaState,
  map: ClusterMap,
  { ids, nowMs }: { readonly ids: readonly string[]; readonly nowMs: number },
): Outcome {
  // Use the earlier of the meta group's time and the receiving node's time (`nowMs`), so that a single fast clock
  // cannot expire a revocation.
  const expiryCutoffMs =
    retentionNowMs(map, Math.min(state.timeMs, nowMs)) + timeOffsetMs(map) - revocationLimits.marginMs;
  const before = map.deniedTokens ?? [];
  const all = withIds(before, ids);
  const lists = all
    .filter(({ endsAtMs }) => endsAtMs > expiryCutoffMs)
    .map((list) => withoutExpired(list, expiryCutoffMs));
  if (lists.length > revocationLimits.issuers)
    return rejected(
      state,
      `the limit of ${revocationLimits.issuers} issuers with revoked tokens has been reached; remove the issuer from ` +
        'the tokens file instead',
    );
  let maxIds: number = revocationLimits.idsOfIssuer;
  while (countWithin(lists, maxIds) > revocationLimits.ids) maxIds--;
  const deniedTokens = lists.map((list) => shortened(list, maxIds));
  const tokensEndedMs = latestEndMs(all, expiryCutoffMs);
  if (levelOf(map) >= clockLevel && tokensEndedMs > (map.tokensEndedMs ?? 0))
    return changed(state, { ...map, deniedTokens, tokensEndedMs }, undefined);
  if (JSON.stringify(deniedTokens) === JSON.stringify(before)) return unchanged(state, map);
  return changed(state, { ...map, deniedTokens }, undefined);
}

function withIds(before: readonly DeniedTokens[], ids: readonly string[]): readonly DeniedTokens[] {
  const lists = new Map(before.map((list) => [list.issuer, list]));
  for (const id of ids) {
    const token = parseTokenId(id);
    if (token === undefined) continue;
    const { issuer, endsAtMs } = token;
    const list = lists.get(issuer) ?? { issuer, ids: [], issuedUpToMs: 0, endsAtMs };
    if (!list.ids.includes(id))
      lists.set(issuer, { ...list, ids: [...list.ids, id], endsAtMs: Math.max(list.endsAtMs, endsAtMs) });
  }
  return [...lists.values()];
}

/** Returns the latest expiry of the revocations that are dropped, or 0 if there are none. */
function latestEndMs(lists: readonly DeniedTokens[], expiryCutoffMs: number): number {
  const endsMs = lists.flatMap(({ ids, endsAtMs }) => [endsAtMs, ...ids.map(endsAtMsOf)]);
  return Math.max(0, ...endsMs.filter((endMs) => endMs <= expiryCutoffMs));
}

function withoutExpired(list: DeniedTokens, expiryCutoffMs: number): DeniedTokens {
  return { ...list, ids: list.ids.filter((id) => endsAtMsOf(id) > expiryCutoffMs) };
}

function countWithin(lists: readonly DeniedTokens[], maxIds: number): number {
  return lists.reduce((sum, { ids }) => sum + Math.min(ids.length, maxIds), 0);
}

/**
 * Shortens the list to at most `maxIds` IDs. The oldest IDs are replaced with a cutoff time, which revokes all of the
 * issuer's tokens that were issued up to that time.
 */
function shortened(list: DeniedTokens, maxIds: number): DeniedTokens {
  if (list.ids.length <= maxIds) return list;
  const newestFirst = list.ids.map(issuedAtMsOf).toSorted((a, b) => b - a);
  const issuedUpToMs = Math.max(list.issuedUpToMs, newestFirst[maxIds] ?? 0);
  // Keep the cutoff until every token that it covers has expired. A covered token must never become valid again: while
  // the token was rejected, its holder could not use it to sign out and so revoke it individually.
  const endsAtMs = Math.max(list.endsAtMs, issuedUpToMs + revocationLimits.tokenLifeMs);
  return { ...list, issuedUpToMs, endsAtMs, ids: list.ids.filter((id) => issuedAtMsOf(id) > issuedUpToMs) };
}

function issuedAtMsOf(id: string): number {
  return parseTokenId(id)?.issuedAtMs ?? 0;
}

function endsAtMsOf(id: string): number {
  return parseTokenId(id)?.endsAtMs ?? 0;
}
