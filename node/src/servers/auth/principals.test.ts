// SPDX-License-Identifier: Apache-2.0
import { createHash, generateKeyPairSync } from 'node:crypto';
import type { Permission } from '@shortlink/api/permissions.ts';
import { expect, test } from 'vitest';
import { testKeys } from '../testing/api-fixture.ts';
import { namesOfLine, newAuthenticator, parseAdminToken, parseTokens } from './authenticator.ts';
import type { AuthResult } from './authenticator.ts';
import { issuerOf, issueToken } from './issue-token.ts';
import { publicKeyText } from './signed-token.ts';
import { TokenKeys } from './token-keys.ts';

const hash = (token: string): string => createHash('sha256').update(token).digest('hex');
const minuteMs = 60_000;

function fixture(keys = testKeys()) {
  const clock = { now: 1_800_000_000_500, nowMs: () => clock.now, monotonicMs: () => clock.now };
  const file = { text: `api ${hash('a')} shop\nlimited ${hash('b')} page | read prefix=colour/, read stream=news.*` };
  const signed = { keys, clock };
  const authenticator = newAuthenticator(() => parseTokens(file.text), false, signed);
  const of = (token: string) => ({ authorization: `Bearer ${token}`, hasClientCertificate: false });
  const issue = (asker: string, grants: readonly string[], ttlSeconds = 900) => {
    const holder = authenticator.principalOf(of(asker));
    if (holder === undefined) throw new Error('the asker has no token that counts');
    return issueToken(signed, holder, { grants, ttlSeconds });
  };
  const ask = (token: string, ...wanted: readonly Permission[]): AuthResult =>
    authenticator.authorize(of(token), wanted);
  return { clock, file, signed, authenticator, of, issue, ask };
}

const colour: Permission = { action: 'read', item: 'key', value: 'colour/red' };
const shape: Permission = { action: 'read', item: 'key', value: 'shape' };

test('a signed token has its grants, the name of its issuer, and no scope', () => {
  const { issue, ask, authenticator, of } = fixture();
  const { token } = issue('a', ['read prefix=colour/']);
  expect(ask(token, colour)).toMatchObject({ kind: 'granted', actor: { name: 'shop' } });
  expect(ask(token, shape)).toEqual({ kind: 'forbidden' });
  expect(authenticator.authenticate(of(token), 'api')).toEqual({ kind: 'forbidden' });
});

test('nobody gives away more than they have, neither rights nor time', () => {
  const { issue } = fixture();
  expect(() => issue('b', ['read prefix=colour/', 'read key=shape'])).toThrow('you may not do all');
  const { token, endsAtMs } = issue('b', ['read prefix=colour/'], 60);
  expect(() => issue(token, ['read stream=news.*'])).toThrow('you may not do all');
  expect(issue(token, ['read prefix=colour/red'], 900).endsAtMs).toBe(endsAtMs);
});

test('it ends by its time, and with the rights of its issuer', () => {
  const { issue, ask, clock, file } = fixture();
  const { token } = issue('b', ['read prefix=colour/']);
  clock.now += 14 * minuteMs;
  expect(ask(token, colour).kind).toBe('granted');
  file.text = `limited ${hash('c')} page | read key=shape`;
  expect(ask(token, colour).kind).toBe('forbidden');
  file.text = `limited ${hash('c')} page | read prefix=`;
  expect(ask(token, colour).kind).toBe('granted');
  clock.now += minuteMs;
  expect(ask(token, colour)).toEqual({ kind: 'unauthenticated', hasEnded: true });
  clock.now += 24 * 60 * minuteMs;
  expect(ask(token, colour)).toEqual({ kind: 'unauthenticated' });
  file.text = '';
  expect(ask(token, colour)).toEqual({ kind: 'unauthenticated' });
});

test('it ends with the key of its node, also within a request', () => {
  const { issue, authenticator, of, signed } = fixture();
  const credentials = of(issue('a', ['read prefix=colour/']).token);
  expect(authenticator.authorize(credentials, [colour]).kind).toBe('granted');
  signed.keys.useKeys([]);
  expect(authenticator.authorize(credentials, [colour]).kind).toBe('unauthenticated');
  expect(authenticator.principalOf(credentials)).toBeUndefined();
  expect(() =>
    issueToken(signed, { ...fixtureHolder, endsAtMs: 0 }, { grants: ['read key=a'], ttlSeconds: 1 }),
  ).toThrow('the cluster map does not have the key');
});

test('a token of an unknown key may do nothing, and counts as ended until a day after its end', () => {
  const { issue, ask, signed, clock } = fixture();
  const { token } = issue('a', ['read prefix=colour/']);
  const forged = `${token.slice(0, -86)}${'A'.repeat(86)}`;
  expect(ask(forged)).toEqual({ kind: 'unauthenticated' });
  signed.keys.useKeys([]);
  expect(ask(token)).toEqual({ kind: 'unauthenticated', hasEnded: true });
  expect(ask(token.slice(1))).toEqual({ kind: 'unauthenticated' });
  clock.now += 24 * 60 * minuteMs;
  expect(ask(token)).toEqual({ kind: 'unauthenticated', hasEnded: true });
  clock.now += 15 * minuteMs;
  expect(ask(token)).toEqual({ kind: 'unauthenticated' });
});

test.each([0, 1, 2])('a token that was exchanged from node to node ends with the key of node %d', (removed) => {
  const privateKeys = [0, 1, 2].map(() => generateKeyPairSync('ed25519').privateKey);
  const publicKeys = privateKeys.map(publicKeyText);
  const nodes = privateKeys.map((key) => fixture(new TokenKeys(() => key)));
  for (const { signed } of nodes) signed.keys.useKeys(publicKeys);
  const token = nodes.reduce((asker, { issue }) => issue(asker, ['read prefix=colour/']).token, 'a');
  for (const { signed, ask } of nodes) {
    expect(ask(token, colour).kind).toBe('granted');
    signed.keys.useKeys(publicKeys.toSpliced(removed, 1));
    expect(ask(token, colour)).toEqual({ kind: 'unauthenticated', hasEnded: true });
  }
});

test('a token does not grow by being exchanged at the same node', () => {
  const { issue } = fixture();
  const { token } = issue('a', ['read key=a']);
  expect(issue(token, ['read key=a']).token).toHaveLength(token.length);
});

test.each([
  ['the admin token', 'admin token'],
  ['client certificates', 'client certificate'],
  ['another line, as far as the log keeps it', `${'x'.repeat(128)} one`],
])('it ends with its line, although that has the name of %s', (_, name) => {
  const { issue, file, signed, of } = fixture();
  const other = `api ${hash('b')} ${'x'.repeat(128)} two`;
  file.text = `api ${hash('a')} ${name}\n${other}`;
  const credentials = of(issue('a', ['read prefix=colour/']).token);
  const authenticator = newAuthenticator(() => [...parseTokens(file.text), parseAdminToken('z')], true, signed);
  expect(authenticator.authorize(credentials, [colour]).kind).toBe('granted');
  file.text = other;
  expect(authenticator.authorize(credentials, [colour])).toEqual({ kind: 'unauthenticated' });
});

const fixtureHolder = { name: 'shop', id: 'line:a', keys: [], scope: 'api', may: () => true, hasEnded: false } as const;

test.each([
  [['read key=a', 'fly'], 900, 'grants[1] is no grant'],
  [Array.from({ length: 100 }, (_, i) => `read key=${'x'.repeat(30)}${i}`), 900, 'more than 4000 characters'],
])('a wish beyond the limits is refused in words: %#', (grants, ttlSeconds, message) => {
  expect(() => fixture().issue('a', grants, ttlSeconds)).toThrow(message);
});

test('rights are checked again without a walk through all tokens, and end with their line', () => {
  const { issue, signed, of, file } = fixture();
  const clients = [of('a'), of(issue('a', ['read prefix=colour/']).token)];
  let looks = 0;
  let tokens = new Proxy(parseTokens(file.text), {
    get: (...access): unknown => {
      looks++;
      return Reflect.get(...access);
    },
  });
  const authenticator = newAuthenticator(() => tokens, false, signed);
  const check = () => clients.map((client) => authenticator.authorize(client, [colour]).kind);
  check();
  looks = 0;
  expect(check()).toEqual(['granted', 'granted']);
  expect(looks).toBe(0);
  tokens = tokens.slice(1);
  expect(check()).toEqual(['unauthenticated', 'unauthenticated']);
});

test('a denied token is refused for good, in an open request too, with those that it has asked for and no others', () => {
  const { issue, ask, signed, authenticator, of } = fixture();
  const grants = ['read prefix=colour/'];
  const [{ id, token, endsAtMs }, neighbour] = [issue('a', grants), issue('a', grants)];
  const open = of(issue(token, grants).token);
  expect(authenticator.authorize(open, [colour]).kind).toBe('granted');
  signed.keys.useDenials([{ issuer: issuerOf(namesOfLine('shop')), ids: [id], issuedUpToMs: 0, endsAtMs }]);
  expect(ask(token, colour)).toEqual({ kind: 'unauthenticated' });
  expect(authenticator.authorize(open, [colour])).toEqual({ kind: 'unauthenticated' });
  expect(ask(neighbour.token, colour).kind).toBe('granted');
});

test('a full list ends the older tokens of its issuer, which new ones mend', () => {
  const { issue, ask, signed, clock } = fixture();
  const grants = ['read prefix=colour/'];
  const [{ token, endsAtMs }, ofOther] = [issue('a', grants), issue('b', grants)];
  const issuedUpToMs = clock.now++;
  const exchanged = issue(token, grants).token;
  signed.keys.useDenials([{ issuer: issuerOf(namesOfLine('shop')), ids: [], issuedUpToMs, endsAtMs }]);
  for (const old of [token, exchanged]) expect(ask(old, colour)).toEqual({ kind: 'unauthenticated', hasEnded: true });
  for (const good of [ofOther, issue('a', grants, 5)]) expect(ask(good.token, colour).kind).toBe('granted');
});
