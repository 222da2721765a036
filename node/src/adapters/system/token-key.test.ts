// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openTokenKey } from './token-key.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'token-key-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

test("a node's key is persistent and readable only by its owner", () => {
  const key = openTokenKey(directory);
  expect(openTokenKey(directory).equals(key)).toBe(true);
  expect(statSync(join(directory, 'token-key')).mode & 0o777).toBe(0o600);
});

test.each(['', '-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n'])(
  'an invalid key file is replaced with a new key: %j',
  (text) => {
    writeFileSync(join(directory, 'token-key'), text);
    const key = openTokenKey(directory);
    expect(key.asymmetricKeyType).toBe('ed25519');
    expect(openTokenKey(directory).equals(key)).toBe(true);
  },
);
