// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { SignInError } from '../../ports/identity-provider.ts';
import type { Claims } from '../../ports/identity-provider.ts';
import { profileOf } from './profiles.ts';
import type { ProfileRules } from './profiles.ts';

const verified = { email: 'ann@Example.com', email_verified: true };
const domain = { emailDomains: ['@example.COM'] };

async function read(claims: Claims, rules: Partial<ProfileRules> = {}, more: Claims | SignInError = {}) {
  const issuer = typeof claims['iss'] === 'string' ? claims['iss'] : 'https://id.example.com';
  const userInfo = async () => (more instanceof SignInError ? Promise.reject(more) : more);
  const identity = { issuer, subject: 's', claims, userInfo };
  return profileOf(identity, {
    groupsClaim: 'groups',
    roles: ['a=admin'],
    scimClaim: 'sub',
    emailDomains: [],
    ...rules,
  });
}

test.each([
  [{ groups: ['a', 'a', null] }, 'groups'],
  [{ 'urn:zitadel:iam:org:project:roles': { a: { 1234: 'example.com' } } }, 'urn:zitadel:iam:org:project:roles'],
  [{ groups: { a: true, b: false } }, 'groups'],
  [{ groups: 'a' }, 'groups'],
  [{ realm_access: { roles: ['a'] } }, 'realm_access.roles'],
  [{ 'https://example.com/groups': ['a'] }, 'https://example.com/groups'],
])('finds the groups in %j', async (claims, groupsClaim) => {
  expect((await read(claims, { groupsClaim })).groups).toEqual(['a']);
});

test.each([
  [{ name: ' Ann\u001B[2J\u202E ' }, 'Ann [2J'],
  [{ name: '', preferred_username: 'ann' }, 'ann'],
  [verified, 'ann@Example.com'],
  [{}, 's'],
])('derives a printable name from %j', async (claims, name) => {
  expect((await read(claims)).name).toBe(name);
});

test.each<[Claims, Partial<ProfileRules>, string]>([
  [{ _claim_names: { groups: 'src1' } }, {}, 'the provider omitted them'],
  [{ groups: Array.from({ length: 2000 }, (_, i) => String(i).padEnd(36, '-')) }, {}, 'too many groups'],
  [{}, { scimClaim: 'oid' }, 'no "oid" claim'],
  [{}, domain, 'no email address'],
  [{ email: 'ann@example.com' }, domain, 'not verified'],
  [{ email: 'ann@example.com' }, { groupsClaim: 'email' }, 'not verified'],
  [{ ...verified, email: 'ann@notexample.com' }, domain, 'not in an allowed domain'],
  [{ ...verified, email: '"@example.com"@other.example' }, domain, 'not in an allowed domain'],
  [{ ...verified, iss: 'https://accounts.google.com' }, domain, 'personal Google account'],
  [{ ...verified, iss: 'https://accounts.google.com' }, { ...domain, trustEmail: true }, 'personal Google account'],
  [{}, { ...domain, trustEmail: true }, 'no email address'],
])('rejects claims that do not satisfy the profile rules (case %#)', async (claims, rules, message) => {
  await expect(read(claims, rules)).rejects.toThrow(message);
});

test.for([false, 'false', undefined])('oidc.trustEmail verifies an address with email_verified: %j', async (flag) => {
  const claims = { email: 'Ann@example.com', email_verified: flag, groups: ['a'] };
  expect((await read(claims)).verifiedAddress).toBeUndefined();
  const noUserInfo = new SignInError('provider', 'UserInfo is unavailable.', 'Try again.');
  const profile = await read(claims, { ...domain, trustEmail: true }, noUserInfo);
  expect(profile).toMatchObject({ verifiedAddress: 'ann@example.com', isEmailUnverified: undefined });
});

test('accepts a managed Google account, and can use its email address as the group name', async () => {
  const claims = { ...verified, iss: 'https://accounts.google.com', hd: 'example.com' };
  expect((await read(claims, { ...domain, groupsClaim: 'email' })).groups).toEqual([verified.email]);
});

test('trusts email_verified from UserInfo only if UserInfo has the same email address as the ID token', async () => {
  await expect(read({ email: verified.email }, domain, verified)).resolves.toMatchObject({ email: verified.email });
  await expect(read({ email: 'boss@example.com' }, domain, verified)).rejects.toThrow('not verified');
});

test.each([
  [false, true],
  ['false', true],
  [true, undefined],
  [undefined, undefined],
])('with email_verified set to %j, isEmailUnverified is %j', async (flag, expected) => {
  expect((await read({ email: verified.email, email_verified: flag })).isEmailUnverified).toBe(expected);
});

test('numeric groups are read as text', async () => {
  expect((await read({ groups: [1001] })).groups).toEqual(['1001']);
});

test('a UserInfo failure rejects a sign-in only if the ID token lacks a claim that decides the role', async () => {
  const failure = new SignInError('provider', 'Status 401.', '');
  await expect(read({ groups: ['a'] }, {}, failure)).resolves.toMatchObject({ name: 's', groups: ['a'] });
  await expect(read(verified, { ...domain, roles: [] }, failure)).resolves.toMatchObject({ groups: [] });
  await expect(read(verified, {}, failure)).rejects.toThrow(/no "groups" claim.*Status 401/);
  await expect(read({ groups: ['a'] }, domain, failure)).rejects.toThrow('no "email" claim');
});

test('the object ID is kept only if oidc.scimClaim selects it', async () => {
  expect((await read({ oid: 'o' }, { scimClaim: 'oid' })).objectId).toBe('o');
  expect((await read({ oid: 'o' })).objectId).toBeUndefined();
});

test.each([
  [undefined, undefined],
  ['example.com', 'ann@example.com'],
])('a Google account with hd %j vouches for %j', async (hd, expected) => {
  const claims = { email: 'Ann@example.com', email_verified: true, hd };
  const identity = { issuer: 'https://accounts.google.com', subject: 's', claims, userInfo: async () => ({}) };
  const profile = await profileOf(identity, { roles: [], emailDomains: [], scimClaim: 'sub', groupsClaim: 'groups' });
  expect(profile.verifiedAddress).toBe(expected);
});
