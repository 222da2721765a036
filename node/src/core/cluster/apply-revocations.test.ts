// SPDX-License-Identifier: Apache-2.0
import { revocationLimits, formatTokenId } from '@shortlink/common/people/token-id.ts';
import { expect, it } from 'vitest';
import { clockLevel, signedTokenLevel } from '../stored-levels.ts';
import { applyMetaCommand } from './apply-meta.ts';
import { decodeMap, encodeJson } from './map-codec.ts';
import type { MetaState } from './meta-state.ts';
import { formed, mapOf, run } from './testing/maps.ts';

const old = formed({ nodes: 1, shards: 1 });
const empty = run(old, { type: 'raiseLevel', to: signedTokenLevel, members: ['n0'] });
const endsAtMs = 900_000;

function idsOf(issuer: number, count: number): readonly string[] {
  const parts = { issuer: String(issuer).padStart(16, '0'), endsAtMs };
  return Array.from({ length: count }, (_, i) => formatTokenId({ ...parts, issuedAtMs: i + 1 }, 'r'.repeat(12)));
}

function revoke(state: MetaState, ids: readonly string[], nowMs = 0, entryMs = nowMs) {
  const outcome = applyMetaCommand(state, { type: 'denyTokens', ids, nowMs }, entryMs);
  return { ...outcome, lists: mapOf(outcome.state).deniedTokens ?? [] };
}

it('revoking the same token twice changes the cluster map once, and does not affect the ring or the event log', () => {
  const { state, lists } = revoke(revoke(empty, idsOf(1, 1)).state, [...idsOf(1, 1), 'no id']);
  expect(lists).toMatchObject([{ ids: idsOf(1, 1), issuedUpToMs: 0 }]);
  expect(mapOf(state)).toEqual({ ...mapOf(empty), epoch: mapOf(empty).epoch + 1, deniedTokens: lists });
  expect(state.events).toEqual(empty.events);
  expect(decodeMap(encodeJson(state.map))).toEqual(state.map);
});

it('a revocation is rejected below the feature level for signed tokens', () => {
  expect(revoke(old, idsOf(1, 1))).toMatchObject({ result: { ok: false }, lists: [] });
});

it('a revocation is dropped only when the token has expired, with a margin, on both the leader and the gateway', () => {
  const { state } = revoke(empty, idsOf(1, 1));
  const overMs = endsAtMs + revocationLimits.marginMs;
  expect(revoke(state, [], overMs - 1, overMs).lists).toHaveLength(1);
  expect(revoke(state, [], overMs, overMs - 1).lists).toHaveLength(1);
  expect(revoke(state, [], overMs).lists).toEqual([]);
  expect(mapOf(revoke(state, [], overMs).state)).not.toHaveProperty('tokensEndedMs');
});

it('a revocation survives a jump of all clocks', () => {
  const { state } = revoke(run(old, { type: 'raiseLevel', to: clockLevel, members: ['n0'] }), idsOf(1, 1));
  expect(revoke(state, [], 365 * 86_400_000).lists).toHaveLength(1);
});

it("when an issuer's revocation list is full, a cutoff time replaces the list's oldest IDs", () => {
  const many = idsOf(2, revocationLimits.idsOfIssuer + 10);
  expect(revoke(empty, [...idsOf(1, 200), ...many.toReversed()]).lists).toMatchObject([
    { ids: idsOf(1, 200), issuedUpToMs: 0 },
    { ids: many.slice(10).toReversed(), issuedUpToMs: 10 },
  ]);
});

it('the longest revocation lists are shortened when the total number of IDs exceeds the limit', () => {
  const { lists } = revoke(
    empty,
    [24, 250, 250, 250, 250, 250].flatMap((count, i) => idsOf(i, count)),
  );
  expect(lists.map(({ ids }) => ids.length)).toEqual([24, 200, 200, 200, 200, 200]);
  expect(lists.map(({ issuedUpToMs }) => issuedUpToMs)).toEqual([0, 50, 50, 50, 50, 50]);
});

it('if the number of issuers is at its limit, a revocation for a new issuer is rejected and changes no list', () => {
  const full = revoke(empty, Array.from({ length: revocationLimits.issuers }, (_, i) => idsOf(i, 1)).flat());
  expect(full.lists.filter(({ issuedUpToMs }) => issuedUpToMs === 1)).toHaveLength(revocationLimits.issuers);
  expect(revoke(full.state, idsOf(revocationLimits.issuers, 1))).toMatchObject({
    result: { ok: false },
    lists: full.lists,
  });
});

it('a cutoff time is kept until all the tokens that it revokes have expired', () => {
  const { state } = revoke(empty, idsOf(1, revocationLimits.idsOfIssuer + 1));
  const dayMs = 86_400_000;
  expect(revoke(state, [], dayMs).lists).toMatchObject([{ ids: [], issuedUpToMs: 1 }]);
  expect(revoke(state, [], 1 + dayMs + revocationLimits.marginMs).lists).toEqual([]);
});
