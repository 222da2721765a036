// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { ApiKey } from '../../../core/access/stored-key.ts';
import type { StoredUser } from '../../../core/access/stored-user.ts';
import { noAccount, tombstone } from '../../../services/people/user-record.ts';
import { laterPerson, remainingKey, remainingPerson, remainingReport, remainingTeam } from './access-rules.ts';

const key: ApiKey = { id: 'k', name: 'ci', role: 'editor', creatorId: 'ci', hashes: [], createdAtMs: 1, createdBy: '' };
const base = { ...noAccount, id: 'a', name: 'Ann', disabled: false, createdAtMs: 1, lastSignInAtMs: 1 };
const invitation = { role: 'editor', sessionEpoch: '1', invitedBy: [] } as const;
const invited: StoredUser = { ...base, invited: invitation };
const signedIn: StoredUser = { ...base, issuer: 'https://id.test', subject: 'ann', groups: ['admins', 'staff'] };

it.each<[Partial<ApiKey>, Partial<ApiKey>]>([
  [{ revokedAtMs: 5 }, { revokedAtMs: 5 }],
  [{ role: 'viewer' }, { role: 'viewer' }],
  [{ role: 'auditor' }, { role: 'viewer' }],
  [{ requestsPerMinute: 1 }, { requestsPerMinute: 1 }],
  [{ creatorId: 'key:k', isApplication: true }, { creatorId: 'key:k' }],
  [{ expiresAtMs: 7 }, { expiresAtMs: 7 }],
  [{ role: 'admin', creatorId: 'other', lastUsedAtMs: 3 }, {}],
])('of the later change %j to a key, %j remains', (change, kept) => {
  expect(remainingKey(key, { ...key, ...change })).toEqual({ ...key, ...kept });
});

it('a key keeps its earlier expiry', () => {
  const expiring = { ...key, expiresAtMs: 7 };
  expect(remainingKey(expiring, key)).toBe(expiring);
});

it('a viewer and a member have no access in common', () => {
  expect(remainingKey({ ...key, role: 'member' }, { ...key, role: 'viewer' }).expiresAtMs).toBe(key.createdAtMs);
  const as = (role: 'member' | 'viewer'): StoredUser => ({ ...invited, invited: { ...invitation, role } });
  expect(remainingPerson(as('member'), as('viewer'), undefined)).toEqual({ ...as('member'), disabled: true });
});

it.each<[string, StoredUser, StoredUser, Partial<StoredUser>]>([
  ['is disabled', signedIn, { ...signedIn, disabled: true }, { disabled: true }],
  ['is enabled', { ...signedIn, disabled: true }, signedIn, {}],
  ['loses a group', signedIn, { ...signedIn, groups: ['staff'] }, { groups: ['staff'] }],
  ['gains a group', { ...signedIn, groups: ['staff'] }, signedIn, {}],
  [
    'gets an address that is not confirmed',
    { ...signedIn, email: 'ann@a.test', isEmailConfirmed: true },
    { ...signedIn, email: 'boss@a.test' },
    { isEmailConfirmed: false },
  ],
  ['moves to the provider', invited, signedIn, { ...signedIn, invited: undefined, groups: [] }],
  ['changes groups', signedIn, { ...signedIn, groups: ['staff', 'auditors'] }, { groups: ['staff'] }],
  ['is suspended', signedIn, { ...signedIn, suspendedAtMs: 2 }, { suspendedAtMs: 2 }],
  ['is suspended below level 13', { ...signedIn, lastSignInAtMs: 9 }, signedIn, { lastSignInAtMs: 1 }],
  ['gets a shorter grace period', signedIn, { ...signedIn, keysLapseAtMs: 2 }, { keysLapseAtMs: 2 }],
  ['is promoted', invited, { ...invited, invited: { ...invitation, role: 'admin' } }, {}],
  ...[{ role: 'member' } as const, { sessionEpoch: '2' }, { externalId: 'leaver', issuer: 'https://id.test' }].map(
    (change): [string, StoredUser, StoredUser, Partial<StoredUser>] => {
      const after = { invited: { ...invitation, ...change } };
      return [`gets ${JSON.stringify(change)}`, invited, { ...invited, ...after }, after];
    },
  ),
  [
    'returns after a deletion, and is disabled',
    tombstone('a'),
    { ...signedIn, disabled: true },
    { ...signedIn, disabled: true, isTombstone: undefined },
  ],
])('a person who later %s', (_, restored, newer, kept) => {
  expect(remainingPerson(restored, newer, newer)).toEqual({ ...restored, ...kept });
});

it('a deleted person stays deleted, and a merged one has no more access than the target', () => {
  expect(remainingPerson(signedIn, tombstone('a'), undefined)).toEqual(tombstone('a'));
  const merged = tombstone('a', 'b');
  expect(remainingPerson(signedIn, merged, signedIn)).toBe(signedIn);
  expect(remainingPerson(signedIn, merged, { ...signedIn, disabled: true })).toEqual({ ...signedIn, disabled: true });
  expect(remainingPerson(signedIn, merged, tombstone('b')).disabled).toBe(true);
  expect(remainingPerson(invited, merged, signedIn).disabled).toBe(true);
});

it('a person who came later is kept only if they are disabled', () => {
  expect([laterPerson(signedIn), laterPerson(tombstone('a', 'b'))]).toEqual([undefined, undefined]);
  expect(laterPerson({ ...signedIn, disabled: true })).toEqual({ ...signedIn, disabled: true });
});

it('a later holder of restored keys is kept if those keys would give them more access', () => {
  const deactivated = { ...invited, invited: { ...invitation, externalId: 'leaver' } };
  expect(laterPerson(invited, ['viewer', 'editor'])).toBeUndefined();
  expect(laterPerson(invited, ['viewer', 'admin'])).toEqual(invited);
  expect(laterPerson(deactivated, ['viewer'])).toEqual(deactivated);
  expect(laterPerson({ ...signedIn, formerIds: ['b'], formerCreatorIds: ['user:b'] }, ['viewer'])).toEqual(signedIn);
  expect(laterPerson(tombstone('a', 'b'), ['viewer'])).toEqual(tombstone('a'));
});

it('a team keeps only the members and groups of both states', () => {
  const team = { name: 'news', members: ['a', 'b'], groups: ['staff'] };
  expect(remainingTeam(team, { ...team, members: ['b', 'c'], groups: ['staff', 'all'] })).toEqual({
    ...team,
    members: ['b'],
  });
  expect(remainingTeam(team, { ...team, members: ['a', 'b', 'c'] })).toBe(team);
});

it('a report keeps a later limit, and regains one that was lifted', () => {
  const open = { hash: '', issuerId: '', createdBy: '', createdAtMs: 0 };
  const limited = { ...open, domain: 'a.test' };
  expect([remainingReport(open, limited), remainingReport(limited, open)]).toEqual([limited, limited]);
});
