// SPDX-License-Identifier: Apache-2.0
import { generateKeyPairSync, webcrypto } from 'node:crypto';
import { expect, test } from 'vitest';
import { publicKeyText, readSignedToken, signToken } from './signed-token.ts';

const { privateKey, publicKey } = generateKeyPairSync('ed25519');
const claims = {
  id: 'one',
  name: 'Ann’s page',
  issuerId: 'line:a',
  grants: ['watch code=hello', 'read stream=news.*'],
  expiresAtMs: 1_800_000_000_000,
};
const token = signToken(privateKey, claims);
const knowsAll = () => true;

test('claims survive a round trip', () => {
  expect(readSignedToken(token, (key) => key === publicKeyText(publicKey))).toEqual({
    id: 'one',
    name: 'Ann’s page',
    grants: [
      { action: 'watch', item: 'code', value: 'hello' },
      { action: 'read', item: 'stream', value: 'news.*' },
    ],
    expiresAtMs: 1_800_000_000_000,
    issuerId: 'line:a',
    keys: [publicKeyText(privateKey)],
  });
});

test('a token is a standard EdDSA JWT that WebCrypto can verify', async () => {
  const [header = '', payload = '', signature = ''] = token.split('.');
  const { alg, typ, kid } = JSON.parse(Buffer.from(header, 'base64url').toString());
  expect({ alg, typ }).toEqual({ alg: 'EdDSA', typ: 'JWT' });
  const jwk = { kty: 'OKP', crv: 'Ed25519', x: kid };
  const key = await webcrypto.subtle.importKey('jwk', jwk, 'Ed25519', false, ['verify']);
  const signed = Buffer.from(`${header}.${payload}`);
  expect(await webcrypto.subtle.verify('Ed25519', key, Buffer.from(signature, 'base64url'), signed)).toBe(true);
});

test('rejects a token that is malformed, altered, too long, or signed with an unknown key or another algorithm', () => {
  const [header = '', payload = '', signature = ''] = token.split('.');
  const encode = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const more = encode({ sub: 'Ann’s page', iss: 'line:a', via: [], grants: ['write prefix='], exp: 1_800_000_000 });
  const unsigned = encode({ alg: 'none', typ: 'JWT', kid: publicKeyText(publicKey) });
  const short = encode({ alg: 'EdDSA', typ: 'JWT', kid: 'AAAA' });
  expect(readSignedToken(token, () => false)).toBeUndefined();
  for (const wrong of [
    `${header}.${more}.${signature}`,
    `${unsigned}.${payload}.${signature}`,
    `${unsigned}.${payload}.`,
    `${short}.${payload}.${signature}`,
    `${token}.`,
    `${header}.${payload}`,
    signToken(privateKey, { ...claims, grants: ['fly'] }),
    signToken(privateKey, { ...claims, grants: Array.from({ length: 300 }, () => 'watch code=hello') }),
  ])
    expect(readSignedToken(wrong, knowsAll), wrong.slice(0, 80)).toBeUndefined();
});
