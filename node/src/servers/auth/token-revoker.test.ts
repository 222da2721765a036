// SPDX-License-Identifier: Apache-2.0
import { revocationLimits, formatTokenId } from '@shortlink/common/people/token-id.ts';
import { expect, test } from 'vitest';
import { issuerOf } from './issue-token.ts';
import { scopedPrincipal } from './principals.ts';
import type { Principal } from './principals.ts';
import { TokenRevoker } from './token-revoker.ts';

const admin = scopedPrincipal({ name: 'root', id: 'line:root' }, 'admin');
const shop: Principal = { ...admin, name: 'shop', id: 'line:shop', scope: 'api' };
const idOf = (issuedAtMs: number): string =>
  formatTokenId({ issuer: issuerOf(shop), issuedAtMs, endsAtMs: 900_000 }, 'r'.repeat(12));
const page = (i: number): Principal => ({ ...shop, scope: undefined, signedId: idOf(i) });

function fixture() {
  const batches: (readonly string[])[] = [];
  const clock = { nowMs: () => 0, monotonicMs: () => 0 };
  const revoker = new TokenRevoker({ denyTokens: async (ids) => void batches.push(ids) }, clock, {
    idTimeMs: (ms) => ms,
  });
  return { batches, revoke: async (caller: Principal, id: string) => revoker.revoke(caller, id, 1000) };
}

test('a token can be revoked only by its issuer, an admin or its bearer', async () => {
  const { revoke, batches } = fixture();
  for (const other of [page(2), { ...shop, id: 'line:other' }])
    await expect(revoke(other, idOf(1))).rejects.toMatchObject({ kind: 'forbidden' });
  await Promise.all([shop, admin, page(1)].map(async (caller) => revoke(caller, idOf(1))));
  expect(batches).toEqual([[idOf(1)], [idOf(1)], [idOf(1)]]);
});

test.each(['', 'a.b', idOf(1e12)])('rejects the invalid ID %j', async (id) => {
  await expect(fixture().revoke(admin, id)).rejects.toMatchObject({ kind: 'invalid' });
});

test("concurrent sign-outs share one cluster map change, and cannot block the issuer's revocations", async () => {
  const { revoke, batches } = fixture();
  const waiting = Array.from({ length: revocationLimits.idsOfIssuer }, async (_, i) => revoke(page(i), idOf(i)));
  await expect(revoke(page(999), idOf(999))).rejects.toMatchObject({ kind: 'overloaded' });
  await Promise.all([...waiting, revoke(shop, idOf(999))]);
  expect(batches.map(({ length }) => length)).toEqual([revocationLimits.idsOfIssuer, 1]);
});
