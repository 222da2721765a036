// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import type { Permission } from '@shortlink/api/permissions.ts';
import { expect, test } from 'vitest';
import { exposureProblem } from '../shared/listen.ts';
import { newAuthenticator } from './authenticator.ts';
import { parseAdminToken, parseTokens } from './tokens-file.ts';

const hash = (token: string) => createHash('sha256').update(token).digest('hex');
const file = `# tokens\napi ${hash('a')} the app\r\n\nadmin ${hash('b').toUpperCase()} root # on call\n`;

test('parses one token per line of a tokens file', () => {
  expect(parseTokens(file).map(({ scope, name }) => [scope, name])).toEqual([
    ['api', 'the app'],
    ['admin', 'root'],
  ]);
});

test('a long name is truncated at a character boundary', () => {
  const [entry] = parseTokens(`api ${hash('a')} a${'ä'.repeat(100)}`);
  expect(entry?.name).toBe(`a${'ä'.repeat(63)}`);
});

test.each([
  'root 00 x',
  `api ${hash('a')}`,
  `api ${hash('a').slice(1)} x`,
  'api',
  `live ${hash('a')} x`,
  `live ${hash('a')} x |`,
  `live ${hash('a')} x | delete stream=a`,
  `limited ${hash('a')} x | watch code=a, append code=b`,
  `live ${hash('a')} x | watch key=%`,
])('the error for the invalid line %j gives the line number but not the content', (line) => {
  expect(() => parseTokens(`# first\n${line}`)).toThrow(
    'tokens file: line 2 must have the form "api|admin sha256hex name" or "limited',
  );
});

test('a token grants only its own scope, except that the admin scope includes the api scope', () => {
  const authenticator = newAuthenticator(() => parseTokens(file));
  const kindOf = (authorization: string | undefined, scope: 'api' | 'admin') =>
    authenticator.authenticate({ authorization, hasClientCertificate: true }, scope).kind;
  expect(kindOf('Bearer a', 'api')).toBe('granted');
  expect(kindOf('bearer a', 'admin')).toBe('forbidden');
  expect(kindOf('Bearer b', 'api')).toBe('granted');
  expect(kindOf('Bearer b', 'admin')).toBe('granted');
  for (const wrong of [undefined, '', 'a', 'Bearer', 'Bearer c', 'Bearer a b', 'Basic a', `Bearer ${hash('a')}`]) {
    expect(kindOf(wrong, 'api')).toBe('unauthenticated');
  }
});

test('an empty tokens file rejects all clients, but a node without authentication admits all clients', () => {
  const credentials = { authorization: 'Bearer a', hasClientCertificate: false };
  expect(newAuthenticator(() => []).authenticate(credentials, 'api').kind).toBe('unauthenticated');
  expect(newAuthenticator(undefined)).toMatchObject({ isConfigured: false });
  expect(newAuthenticator(undefined).authenticate(credentials, 'admin').kind).toBe('granted');
});

test('changes to the tokens take effect immediately', () => {
  let tokens = parseTokens(`admin ${hash('old')} one`);
  const authenticator = newAuthenticator(() => tokens);
  const kindOf = (token: string) =>
    authenticator.authenticate({ authorization: `Bearer ${token}`, hasClientCertificate: false }, 'admin').kind;
  expect([kindOf('old'), kindOf('new')]).toEqual(['granted', 'unauthenticated']);
  tokens = [parseAdminToken('new\n')];
  expect([kindOf('old'), kindOf('new')]).toEqual(['unauthenticated', 'granted']);
});

test.each(['', ' \n', 'two words', 'a\nb', 'ü'])('%j is not a valid admin token', (text) => {
  expect(() => parseAdminToken(text)).toThrow('must contain one token');
});

test('an accepted client certificate grants the admin scope', () => {
  const authenticator = newAuthenticator(undefined, true);
  const kindOf = (hasClientCertificate: boolean) =>
    authenticator.authenticate({ authorization: undefined, hasClientCertificate }, 'admin').kind;
  expect(kindOf(true)).toBe('granted');
  expect(kindOf(false)).toBe('unauthenticated');
});

test('without authentication, the APIs may listen only on a loopback address', () => {
  const problem = (host: string, hasAuthentication = false) => {
    return exposureProblem({ option: 'api.address', address: { host, port: 8081 } }, hasAuthentication);
  };
  for (const host of ['127.0.0.1', '127.0.0.2', '::1', 'localhost']) expect(problem(host)).toBeUndefined();
  for (const host of ['0.0.0.0', '::', '10.0.0.1', 'example.com', '127.example.com']) {
    expect(problem(host), host).toMatch(/not a loopback address.*set auth\.tokensFile/);
    expect(problem(host, true)).toBeUndefined();
  }
});

test.each(['limited', 'live'])('a token with the %s scope is permitted only what its grants list', (scope) => {
  const grants =
    'watch code=hello, watch prefix=colour/, watch creatorId=ann, read stream=news.*, append stream=news.ann, write code=new';
  const authenticator = newAuthenticator(() => parseTokens(`${scope} ${hash('a')} Ann’s page | ${grants}`));
  const credentials = { authorization: 'Bearer a', hasClientCertificate: false };
  const may = (action: Permission['action'], item: Permission['item'], value: string): boolean =>
    authenticator.authorize(credentials, [{ action, item, value }]).kind === 'granted';
  const granted = [
    may('watch', 'code', 'hello'),
    may('watch', 'key', 'colour/a'),
    may('watch', 'prefix', 'colour/a'),
    may('watch', 'creatorId', 'ann'),
    may('read', 'stream', 'news.bob'),
    may('read', 'stream', 'news.*'),
    may('watch', 'stream', 'news.bob'),
    may('append', 'stream', 'news.ann'),
    may('write', 'code', 'new'),
  ];
  const rejected = [
    may('read', 'code', 'hello'),
    may('watch', 'code', 'new'),
    may('watch', 'code', 'hell'),
    may('watch', 'key', 'colour'),
    may('watch', 'prefix', ''),
    may('watch', 'creatorId', 'bob'),
    may('read', 'stream', 'news.ann.private'),
    may('read', 'stream', 'news.>'),
    may('append', 'stream', 'news.bob'),
    may('write', 'stream', 'news.ann'),
  ];
  expect([new Set(granted), new Set(rejected)]).toEqual([new Set([true]), new Set([false])]);
  expect(authenticator.authenticate(credentials, 'api').kind).toBe('forbidden');
});

test('a wildcard that can never match causes a warning, but the tokens file still loads', () => {
  const warnings: string[] = [];
  const line = `limited ${'0'.repeat(64)} page | watch code=*, read stream=news/*, read stream=news.*, read key=%2A`;
  expect(parseTokens(line, (warning) => warnings.push(warning))).toHaveLength(1);
  expect(warnings).toEqual([expect.stringContaining('code=*'), expect.stringContaining('news/*')]);
});
