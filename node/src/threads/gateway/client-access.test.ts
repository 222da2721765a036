// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { loadConfig } from '../../config/load.ts';
import { openClientAccess } from './client-access.ts';
import type { ClientAccess } from './client-access.ts';

const logger = pino({ level: 'silent' });
let directory: string;
let opened: ClientAccess | undefined;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'access-'));
});
afterEach(() => {
  opened?.stop();
  rmSync(directory, { recursive: true, force: true });
});

function open(...files: readonly ('tokensFile' | 'adminTokenFile')[]): ClientAccess {
  const argv = ['--node.name=a', '--data.dir=/data', '--cluster.initialNodes=a=127.0.0.1:8083'];
  const flags = files.map((name) => `--auth.${name}=${join(directory, name)}`);
  const loaded = loadConfig({ argv: [...argv, ...flags], env: {}, file: undefined });
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  opened = openClientAccess(loaded.config, logger);
  return opened;
}

function kindOf({ authenticator }: ClientAccess, token: string): string {
  return authenticator.authenticate({ authorization: `Bearer ${token}`, hasClientCertificate: false }, 'admin').kind;
}

const line = (token: string) => `admin ${createHash('sha256').update(token).digest('hex')} somebody\n`;

test('accepts tokens from both files', () => {
  writeFileSync(join(directory, 'tokensFile'), line('one'));
  writeFileSync(join(directory, 'adminTokenFile'), 'two');
  const access = open('tokensFile', 'adminTokenFile');
  expect(['one', 'two', 'three'].map((token) => kindOf(access, token))).toEqual([
    'granted',
    'granted',
    'unauthenticated',
  ]);
});

test('accepts token files in UTF-16, the encoding that PowerShell writes', () => {
  writeFileSync(join(directory, 'tokensFile'), `\uFEFF${line('one')}`, 'utf16le');
  writeFileSync(join(directory, 'adminTokenFile'), '\uFEFFtwo\r\n', 'utf16le');
  const access = open('tokensFile', 'adminTokenFile');
  expect([kindOf(access, 'one'), kindOf(access, 'two')]).toEqual(['granted', 'granted']);
});

test(
  'if an admin token is configured, the tokens file may be missing at startup and is loaded when it appears',
  { tags: ['integration'] },
  async () => {
    writeFileSync(join(directory, 'adminTokenFile'), 'two');
    const access = open('tokensFile', 'adminTokenFile');
    expect([kindOf(access, 'one'), kindOf(access, 'two')]).toEqual(['unauthenticated', 'granted']);
    writeFileSync(join(directory, 'tokensFile'), line('one'));
    await vi.waitUntil(() => kindOf(access, 'one') === 'granted', { timeout: 10_000 });
  },
);

test('startup fails if the admin token file is missing, or if the tokens file is missing and no admin token is set', () => {
  expect(() => open('tokensFile')).toThrow('tokensFile not found');
  writeFileSync(join(directory, 'tokensFile'), '');
  expect(() => open('tokensFile', 'adminTokenFile')).toThrow('adminTokenFile not found');
});

test('accepts every client if no token file is configured', () => {
  expect(kindOf(open(), 'x')).toBe('granted');
});
