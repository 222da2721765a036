// SPDX-License-Identifier: Apache-2.0
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { followTls } from './tls-files.ts';

describe.skipIf(!hasOpenssl())('certificates that are replaced (needs the openssl program to make some)', () => {
  let folder: string;
  const at = (name: string): string => join(folder, name);

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'tls-files-'));
    for (const name of ['old', 'new']) makePair(folder, name);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('are taken together or not at all', async () => {
    const files = { ca: at('ca'), cert: at('cert'), key: at('key') };
    const troubles: unknown[] = [];
    const events = { onTrouble: (error: unknown) => void troubles.push(error) };
    expect(() => followTls(files, events)).toThrow(`certificates are missing: ${files.ca}`);
    const put = (version: string, ...names: readonly string[]): void => {
      for (const name of names) copyFileSync(at(`${version}.${name === 'key' ? 'key' : 'pem'}`), at(name));
    };
    put('old', 'ca', 'cert', 'key');
    const followed = followTls(files, events, 1);
    try {
      const before = followed.value;
      put('new', 'ca', 'cert');
      await vi.waitUntil(() => troubles.length > 0, { timeout: 15_000 });
      expect(followed.value).toBe(before);
      put('new', 'key');
      await vi.waitUntil(() => followed.value !== before, { timeout: 15_000 });
      expect(followed.value.cert.equals(before.cert)).toBe(false);
    } finally {
      followed.stop();
    }
  });
});
