// SPDX-License-Identifier: Apache-2.0
import { generateKeyPairSync, sign } from 'node:crypto';
import { expect, test } from 'vitest';
import { newAuthenticator } from './authenticator.ts';
import { isGranted, parseGrant } from './grants.ts';
import { principalOfApiKey, roleOf } from './roles.ts';
import { coversRooms } from './room-permissions.ts';
import { publicKeyText, readSignedToken } from './signed-token.ts';
import { parseTokens } from './tokens-file.ts';

const { privateKey } = generateKeyPairSync('ed25519');
const digest = 'a'.repeat(64);

function tokenWith(changes: object): string {
  const claims = { jti: 'id', sub: 'app', iss: 'issuer', via: [], grants: [], exp: 1, ...changes };
  const text = [{ alg: 'EdDSA', kid: publicKeyText(privateKey) }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${text}.${sign(null, Buffer.from(text), privateKey).toString('base64url')}`;
}

test.each([{ jti: 1 }, { iss: null }, { via: 'key' }, { sub: 1 }, { exp: 'never' }, { grants: ['fly'] }])(
  'a correctly signed token with %j is invalid',
  (changes) => {
    expect(readSignedToken(tokenWith({}), () => true)).toBeDefined();
    expect(readSignedToken(tokenWith(changes), () => true)).toBeUndefined();
  },
);

test.each(['watch series=a', 'watch cache=a', 'read cache=', 'read scim=users', 'write scim=all'])(
  '"%s" is not a grant',
  (text) => {
    expect(parseGrant(text)).toBeUndefined();
  },
);

test.each([
  ['line 1: an owner grant cannot be combined', `limited ${digest} app | write owner=ann, read links=all`],
  ['more than 1000 tokens', `api ${digest} app\n`.repeat(1001)],
])('a tokens file is rejected with "%s"', (message, text) => {
  expect(() => parseTokens(text)).toThrow(message);
});

test('a client certificate is an issuer only while certificates are accepted', async () => {
  expect(await newAuthenticator(() => [], true).issuersOf('certificate')).toMatchObject([{ scope: 'admin' }]);
  expect(await newAuthenticator(() => [], false).issuersOf('certificate')).toEqual([]);
});

test('only "*" covers a name that is too long for a room', () => {
  expect(['a*', '*'].map((granted) => coversRooms(granted, 'a'.repeat(10_000)))).toEqual([false, true]);
});

test('an auditor is not reported as a viewer, who has the same grants', () => {
  expect(roleOf(principalOfApiKey({ id: 'a', name: 'a', creatorId: 'a', role: 'auditor' }))).toBe('auditor');
});

test('a request for a team without membership is forbidden, even if it needs no permission', () => {
  const authenticator = newAuthenticator(() => [], true);
  const credentials = { authorization: undefined, hasClientCertificate: true, team: 'sales' };
  expect(authenticator.authorize(credentials, [])).toEqual({ kind: 'forbidden', missing: { team: 'sales' } });
});

test('a grant for a code covers its other Unicode forms', () => {
  const grant = { action: 'read', item: 'code', value: 'menü' } as const;
  expect(isGranted([grant], { ...grant, value: grant.value.normalize('NFD') })).toBe(true);
});
