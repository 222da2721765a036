// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseClosingLine, parseFailedLines, parseSkippedLines } from './report.ts';

const files = {
  'fails.test.js': "describe('a thing', () => it('works', () => { throw new Error('it does not'); }));",
  'hook.test.js': `describe('a server', () => {
    beforeAll(() => { throw new Error('Command failed: up\\nthe port is taken'); });
    it('answers', () => {});
  });`,
  'loads-not.test.js': "throw new Error('cannot be loaded');",
  'passes.test.js': "it('works', () => {}); it('runs in another tier', { tags: ['slow'] }, () => {});",
  'uncaught.test.js':
    "it('leaks', async () => { Promise.reject(new Error('lost')); await new Promise(setImmediate); });",
};

test('reports errors from tests, hooks and imports, as well as uncaught errors', { timeout: 120_000 }, () => {
  const root = mkdtempSync(join(tmpdir(), 'summary-reporter-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, 'vitest.config.mjs'), "export default { test: { tags: [{ name: 'slow' }] } };");
  mkdirSync(join(root, 'e2e'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, 'e2e', name), text);

  const vitest = join(import.meta.dirname, '..', '..', 'node_modules', '.bin', 'vitest');
  const args = [
    vitest,
    'run',
    '--globals',
    '--no-isolate',
    '--tagsFilter=!slow',
    `--reporter=${join(import.meta.dirname, 'summary-reporter.ts')}`,
  ];
  const { stdout } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' });

  expect(parseClosingLine(stdout)).toEqual({ passed: 2, failed: 1, skipped: 1 });
  expect(parseSkippedLines(stdout)).toEqual(['e2e/hook.test.js: a server > answers']);
  expect(parseFailedLines(stdout).toSorted()).toEqual([
    'e2e/fails.test.js: a thing > works: it does not',
    'e2e/hook.test.js: a server: Command failed: up the port is taken',
    'e2e/loads-not.test.js: cannot be loaded',
    'uncaught: lost',
  ]);
});
