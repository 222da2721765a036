// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parseAzureSecret, parseGoogleKey } from './cloud-secrets.ts';
import { secretClient } from './secret-client.ts';

const read = (credentialsFile: string, secret?: string) =>
  secretClient({ credentialsFile, secret }, ['TEST_KEY', 'TEST_TOKEN'], (text) => text)();

it('prefers a given secret to the environment, and ignores empty variables', () => {
  vi.stubEnv('TEST_KEY', '');
  expect(read('')).toBeUndefined();
  vi.stubEnv('TEST_TOKEN', 'token\n');
  expect(read('', '')).toBe('token');
  expect(read('', 'given')).toBe('given');
});

it('reads a file or a directory, and never falls back to other credentials', () => {
  const directory = mkdtempSync(join(tmpdir(), 'secret-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'TEST_TOKEN');
  vi.stubEnv('TEST_KEY', 'key');
  expect(() => read(directory)).toThrow('must contain the file TEST_KEY or TEST_TOKEN');
  expect(() => read(file)).toThrow('ENOENT');
  writeFileSync(file, '\n');
  expect(() => read(file)).toThrow('is empty');
  for (const encoding of ['utf8', 'utf16le'] as const) {
    writeFileSync(file, '\uFEFFtoken\r\n', encoding);
    expect([read(file), read(directory)]).toEqual(['token', 'token']);
  }
});

it.each([
  ['"a2V5+/=="', { accountKey: 'a2V5+/==' }],
  ['AccountName=a;AccountKey=a2V5==;EndpointSuffix=example', { accountKey: 'a2V5==' }],
  ['?sp=r&sig=a%3D', { sasToken: 'sp=r&sig=a%3D' }],
  ['BlobEndpoint=https://a.example/;SharedAccessSignature=sp=r&sig=a', { sasToken: 'sp=r&sig=a' }],
])('accepts the Azure secret %s', (text, secret) => {
  expect(parseAzureSecret(text)).toEqual(secret);
});

it.each(['{"type":"external_account"}', 'null', '{"private_key": hidden'])('rejects the Google key %s', (text) => {
  expect(() => parseGoogleKey(text)).toThrow(/^the Google credentials are not a service account key/);
});
