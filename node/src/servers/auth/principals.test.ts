// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { createHash, generateKeyPairSync } from 'node:crypto';
import type { Permission } from '@shortlink/api/permissions.ts';
import { defined } from '@shortlink/common/assert.ts';
import { expect, test } from 'vitest';
import { testKeys } from '../testing/api-fixture.ts';
import { newAuthenticator } from './authenticator.ts';
import type { AuthResult } from './authenticator.ts';
import { issuerOf, issueToken } from './issue-token.ts';
import { publicKeyText } from './signed-token.ts';
import { TokenKeys } from './token-keys.ts';
import { identityOf, parseAdminToken, parseTokens } from './tokens-file.ts';

const hash = (token: string): string => createHash('sha256').update(token).digest('hex');
const minuteMs = 60_000;

function fixture(keys = testKeys()) {
  const clock = { now: 1_800_000_000_500, nowMs: () => clock.now, monotonicMs: () => clock.now };
  const file = { text: `api ${hash('a')} shop\nlimited ${hash('b')} page | read prefix=colour/, read stream=news.*` };
  const signed = { keys, clock };
  const authenticator = newAuthenticator(() => parseTokens(file.text), false, signed);
  const of = (token: string) => ({ authorization: `Bearer ${token}`, hasClientCertificate: false });
  const issue = (caller: string, grants: readonly string[], ttlSeconds = 900) => {
    const principal = authenticator.principalOf(of(caller));
    if (principal === undefined) throw new Error('the caller has no valid token');
    return issueToken(signed, principal, { grants, ttlSeconds });
  };
  const authorize = (token: string, ...wanted: readonly Permission[]): AuthResult =>
    authenticator.authorize(of(token), wanted);
  return { clock, file, signed, authenticator, of, issue, authorize };
}

const colour: Permission = { action: 'read', item: 'key', value: 'colour/red' };
const shape: Permission = { action: 'read', item: 'key', value: 'shape' };

test("a signed token has its own grants and its issuer's name, but no scope", () => {
  const { issue, authorize, authenticator, of } = fixture();
  const { token } = issue('a', ['read prefix=colour/']);
  expect(authorize(token, colour)).toMatchObject({ kind: 'granted', actor: { name: 'shop' } });
  expect(authorize(token, shape)).toMatchObject({ kind: 'forbidden' });
  expect(authenticator.authenticate(of(token), 'api')).toMatchObject({ kind: 'forbidden' });
});

test('a signed token cannot have more permissions or a later expiry than the token that issued it', () => {
  const { issue } = fixture();
  expect(() => issue('b', ['read prefix=colour/', 'read key=shape'])).toThrow('exceeds your permissions');
  const { token, expiresAtMs } = issue('b', ['read prefix=colour/'], 60);
  expect(() => issue(token, ['read stream=news.*'])).toThrow('exceeds your permissions');
  expect(issue(token, ['read prefix=colour/red'], 900).expiresAtMs).toBe(expiresAtMs);
});

test("a signed token is limited by its expiry time and by its issuer's current permissions", () => {
  const { issue, authorize, clock, file } = fixture();
  const { token } = issue('b', ['read prefix=colour/']);
  clock.now += 14 * minuteMs;
  expect(authorize(token, colour).kind).toBe('granted');
  file.text = `limited ${hash('b')} page | read key=shape`;
  expect(authorize(token, colour).kind).toBe('forbidden');
  file.text = `limited ${hash('b')} page | read prefix=`;
  expect(authorize(token, colour).kind).toBe('granted');
  clock.now += minuteMs;
  expect(authorize(token, colour)).toEqual({ kind: 'unauthenticated', isExpired: true });
  clock.now += 24 * 60 * minuteMs;
  expect(authorize(token, colour)).toEqual({ kind: 'unauthenticated' });
  file.text = '';
  expect(authorize(token, colour)).toEqual({ kind: 'unauthenticated' });
});

test('replacing a static token under the same name ends its signed tokens, and those derived from them', () => {
  const { issue, authorize, file } = fixture();
  const { token } = issue('a', ['read prefix=colour/']);
  const tokens = [token, issue(token, ['read prefix=colour/']).token];
  file.text = `api ${hash('new')} shop\napi ${hash('a')} shop`;
  for (const one of tokens) expect(authorize(one, colour).kind).toBe('granted');
  const renewed = issue('new', ['read prefix=colour/']).token;
  file.text = `api ${hash('new')} shop`;
  for (const one of tokens) expect(authorize(one, colour)).toEqual({ kind: 'unauthenticated', isExpired: true });
  expect(authorize(renewed, colour).kind).toBe('granted');
});

test('replacing the admin token ends its signed tokens', () => {
  const { signed, of } = fixture();
  const withAdmin = (secret: string) => newAuthenticator(() => [parseAdminToken(secret)], false, signed);
  const parent = defined(withAdmin('leaked').principalOf(of('leaked')), 'the administrator');
  const { token } = issueToken(signed, parent, { grants: ['read prefix=colour/'], ttlSeconds: 60 });
  expect(withAdmin('leaked').authorize(of(token), [colour]).kind).toBe('granted');
  expect(withAdmin('new').authorize(of(token), [colour]).kind).toBe('unauthenticated');
});

test('a node without a cluster map is unavailable for signed tokens, instead of rejecting them', async () => {
  const { privateKey } = generateKeyPairSync('ed25519');
  const [ready, waiting] = [fixture(new TokenKeys(() => privateKey)), fixture(new TokenKeys(() => privateKey))];
  ready.signed.keys.useKeys([publicKeyText(privateKey)]);
  const credentials = ready.of(ready.issue('a', ['read prefix=colour/']).token);
  await expect(waiting.authenticator.load(credentials)).rejects.toMatchObject({ kind: 'unavailable' });
  for (const token of ['a', 'wrong']) expect(waiting.authenticator.load(waiting.of(token))).toBeUndefined();
  waiting.signed.keys.useKeys([publicKeyText(privateKey)]);
  await waiting.authenticator.load(credentials);
  expect(waiting.authenticator.authorize(credentials, [colour]).kind).toBe('granted');
});

test('removing a signing key invalidates the tokens that it signed, even during an open request', () => {
  const { issue, authenticator, of, signed } = fixture();
  const credentials = of(issue('a', ['read prefix=colour/']).token);
  expect(authenticator.authorize(credentials, [colour]).kind).toBe('granted');
  signed.keys.useKeys([]);
  expect(authenticator.authorize(credentials, [colour]).kind).toBe('unauthenticated');
  expect(authenticator.principalOf(credentials)).toBeUndefined();
  expect(() =>
    issueToken(signed, { ...fixturePrincipal, expiresAtMs: 0 }, { grants: ['read key=a'], ttlSeconds: 1 }),
  ).toThrow('not in the cluster map');
});

test('a token with an unknown signing key is reported as expired until one day after its expiry time', () => {
  const { issue, authorize, signed, clock } = fixture();
  const { token } = issue('a', ['read prefix=colour/']);
  const forged = `${token.slice(0, -86)}${'A'.repeat(86)}`;
  expect(authorize(forged)).toEqual({ kind: 'unauthenticated' });
  signed.keys.useKeys([]);
  expect(authorize(token)).toEqual({ kind: 'unauthenticated', isExpired: true });
  expect(authorize(token.slice(1))).toEqual({ kind: 'unauthenticated' });
  clock.now += 24 * 60 * minuteMs;
  expect(authorize(token)).toEqual({ kind: 'unauthenticated', isExpired: true });
  clock.now += 15 * minuteMs;
  expect(authorize(token)).toEqual({ kind: 'unauthenticated' });
});

test.each([0, 1, 2])(
  'if three nodes exchange a token in turn, removing the signing key of node %d invalidates the final token',
  (removed) => {
    const privateKeys = [0, 1, 2].map(() => generateKeyPairSync('ed25519').privateKey);
    const publicKeys = privateKeys.map(publicKeyText);
    const nodes = privateKeys.map((key) => fixture(new TokenKeys(() => key)));
    for (const { signed } of nodes) signed.keys.useKeys(publicKeys);
    const token = nodes.reduce((caller, { issue }) => issue(caller, ['read prefix=colour/']).token, 'a');
    for (const { signed, authorize } of nodes) {
      expect(authorize(token, colour).kind).toBe('granted');
      signed.keys.useKeys(publicKeys.toSpliced(removed, 1));
      expect(authorize(token, colour)).toEqual({ kind: 'unauthenticated', isExpired: true });
    }
  },
);

test('a token does not grow when it is exchanged at the node that signed it', () => {
  const { issue } = fixture();
  const { token } = issue('a', ['read key=a']);
  expect(issue(token, ['read key=a']).token).toHaveLength(token.length);
});

test.each([
  ['the admin token', 'admin token'],
  ['the client certificate identity', 'client certificate'],
  ['another token (after truncation)', `${'x'.repeat(128)} one`],
])(
  'if a static token has the same name as %s, removing the static token still invalidates its derived tokens',
  (_, name) => {
    const { issue, file, signed, of } = fixture();
    const other = `api ${hash('b')} ${'x'.repeat(128)} two`;
    file.text = `api ${hash('a')} ${name}\n${other}`;
    const credentials = of(issue('a', ['read prefix=colour/']).token);
    const authenticator = newAuthenticator(() => [...parseTokens(file.text), parseAdminToken('z')], true, signed);
    expect(authenticator.authorize(credentials, [colour]).kind).toBe('granted');
    file.text = other;
    expect(authenticator.authorize(credentials, [colour])).toEqual({ kind: 'unauthenticated' });
  },
);

const fixturePrincipal = {
  name: 'shop',
  id: 'line:a',
  keys: [],
  scope: 'api',
  may: () => true,
  isExpired: false,
} as const;

test.each([
  [['read key=a', 'fly'], 900, 'grants[1] must be a grant'],
  [Array.from({ length: 100 }, (_, i) => `read key=${'x'.repeat(30)}${i}`), 900, 'more than 4000 characters'],
])('an invalid token request is rejected with a reason: %#', (grants, ttlSeconds, message) => {
  expect(() => fixture().issue('a', grants, ttlSeconds)).toThrow(message);
});

test('repeated authorization checks do not scan all tokens, but still detect a removed token', () => {
  const { issue, signed, of, file } = fixture();
  const clients = [of('a'), of(issue('a', ['read prefix=colour/']).token)];
  let lookups = 0;
  let tokens = new Proxy(parseTokens(file.text), {
    get: (...access): unknown => {
      lookups++;
      return Reflect.get(...access);
    },
  });
  const authenticator = newAuthenticator(() => tokens, false, signed);
  const check = () => clients.map((client) => authenticator.authorize(client, [colour]).kind);
  check();
  lookups = 0;
  expect(check()).toEqual(['granted', 'granted']);
  expect(lookups).toBe(0);
  tokens = tokens.slice(1);
  expect(check()).toEqual(['unauthenticated', 'unauthenticated']);
});

test('revoking a token invalidates its derived tokens, even in open requests, but not unrelated tokens', () => {
  const { issue, authorize, signed, authenticator, of } = fixture();
  const grants = ['read prefix=colour/'];
  const [{ id, token, expiresAtMs }, neighbour] = [issue('a', grants), issue('a', grants)];
  const open = of(issue(token, grants).token);
  expect(authenticator.authorize(open, [colour]).kind).toBe('granted');
  signed.keys.useRevocations([
    { issuer: issuerOf(identityOf('shop')), ids: [id], issuedUpToMs: 0, endsAtMs: expiresAtMs },
  ]);
  expect(authorize(token, colour)).toEqual({ kind: 'unauthenticated' });
  expect(authenticator.authorize(open, [colour])).toEqual({ kind: 'unauthenticated' });
  expect(authorize(neighbour.token, colour).kind).toBe('granted');
});

test("when an issuer's revocation list overflows, the issuer's existing tokens expire but new tokens are valid", () => {
  const { issue, authorize, signed, clock } = fixture();
  const grants = ['read prefix=colour/'];
  const [{ token, expiresAtMs }, ofOther] = [issue('a', grants), issue('b', grants)];
  const issuedUpToMs = clock.now++;
  const exchanged = issue(token, grants).token;
  signed.keys.useRevocations([{ issuer: issuerOf(identityOf('shop')), ids: [], issuedUpToMs, endsAtMs: expiresAtMs }]);
  for (const old of [token, exchanged])
    expect(authorize(old, colour)).toEqual({ kind: 'unauthenticated', isExpired: true });
  for (const good of [ofOther, issue('a', grants, 5)]) expect(authorize(good.token, colour).kind).toBe('granted');
});
