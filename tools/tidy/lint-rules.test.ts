// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { root } from './tree.ts';

// These tests run the linter on deliberate violations in a temporary project. Without them, a lint rule that never
// fires would go unnoticed.
const directory = mkdtempSync(join(tmpdir(), 'lint-rules-'));
afterAll(() => rmSync(directory, { recursive: true }));

function lint(path: string, text: string): string {
  copyFileSync(join(root, '.oxlintrc.json'), join(directory, '.oxlintrc.json'));
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), `// SPDX-License-Identifier: Apache-2.0\n${text}\n`);
  const oxlint = join(root, 'node_modules', 'oxlint', 'bin', 'oxlint');
  try {
    execFileSync(process.execPath, [oxlint, '--format', 'unix', path], {
      cwd: directory,
      encoding: 'utf8',
      stdio: 'pipe',
    });
    return '';
  } catch (error) {
    return error instanceof Error && 'stdout' in error ? String(error.stdout) : String(error);
  }
}

test.each([
  ['core', 'export const now = () => Date.now();'],
  ['engine', 'export const roll = () => Math.random();'],
  ['services', 'export const wait = (run: () => void) => setTimeout(run, 1);'],
  ['core', `import { readFileSync } from 'node:fs';\nexport const x = readFileSync;`],
  ['services', `import { Server } from '@grpc/grpc-js';\nexport const x = Server;`],
  ['ports', 'export const elapsed = () => performance.now();'],
  ['engine', 'export const id = () => crypto.randomUUID();'],
  ['servers', `import { x } from '../adapters/x.ts';\nexport const y = x;`],
  ['telemetry', 'export const level = () => process.env.LEVEL;'],
  ['config', 'export default 1;'],
])('the linter rejects this code in the %s layer of the node: %s', (layer, text) => {
  expect(lint(`node/src/${layer}/sample.ts`, text)).toMatch(/\[Error\/(?:eslint|node|import)\(/);
});

test.each([
  ['runtime', 'export const wait = (run: () => void) => setTimeout(run, 1);'],
  ['reconcile', 'export const now = () => Date.now();'],
  ['plan', `import { KubeConfig } from '@kubernetes/client-node';\nexport const x = KubeConfig;`],
])('the linter rejects this code in the %s layer of the operator: %s', (layer, text) => {
  expect(lint(`operator/src/${layer}/sample.ts`, text)).toMatch(/\[Error\/(?:eslint|node|import)\(/);
});

test('adapters may use APIs that are forbidden in the inner layers', () => {
  expect(
    lint(
      'node/src/adapters/sample.ts',
      `import { hostname } from 'node:os';\nexport const now = () => [Date.now(), hostname()];`,
    ),
  ).toBe('');
});
