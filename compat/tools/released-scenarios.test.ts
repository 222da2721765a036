// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { runReleasedScenarios } from './released-scenarios.ts';
import type { ScenarioResult } from './released-scenarios.ts';

const projectRoot = dirname(dirname(import.meta.dirname));
const scenarios = `
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
const shortlink = join(import.meta.dirname, '..', '..', 'node', 'bin', 'shortlink');
const run = (...args) => execFileSync(shortlink, args, { encoding: 'utf8' });
it('starts nodes (all of them)', () => {
  expect(run('dev', '--nodes', '3') + run('node')).toBe('today: dev --nodes 3\\ntoday: node\\n');
});
it('asks them', () => expect(run('link', 'get', 'a')).toBe('released: link get a\\n'));
it('fails', () => expect(run('ping')).toBe('pong'));
`;

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-scenarios-'));
  write('tree/package.json', '{ "type": "module" }');
  write('tree/vitest.config.ts', `export default { test: { name: 'processes', include: ['e2e/**/*.e2e.ts'] } };`);
  write('tree/e2e/scenarios/commands.e2e.ts', scenarios);
  write('tree/e2e/harness/test-node.ts', '');
  write('tree/node/bin/shortlink', '#!/bin/sh\necho "released: $*"\n');
  write('today', '#!/bin/sh\necho "today: $*"\n');
  symlinkSync(join(projectRoot, 'node_modules'), join(directory, 'tree', 'node_modules'));
});

afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

function write(name: string, text: string): void {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o755 });
}

async function run(file: string, ...titles: readonly string[]): Promise<readonly ScenarioResult[]> {
  const place = { tree: join(directory, 'tree'), program: join(directory, 'today'), timeoutMs: 60_000 };
  return runReleasedScenarios({ ...place, scenarios: { [file]: titles } });
}

describe('runReleasedScenarios', () => {
  test('runs nodes with the given program, and all other commands with the released program', async () => {
    expect(await run('commands.e2e.ts', 'starts nodes (all of them)', 'asks them')).toEqual([
      { title: 'starts nodes (all of them)', status: 'passed', failures: [] },
      { title: 'asks them', status: 'passed', failures: [] },
    ]);
  });

  test('reports why a scenario failed', async () => {
    expect(await run('commands.e2e.ts', 'fails')).toEqual([
      { title: 'fails', status: 'failed', failures: [expect.stringContaining("to be 'pong'")] },
    ]);
  });

  test('throws an error with the Vitest output if a scenario file cannot be loaded', { tags: ['slow'] }, async () => {
    write('tree/e2e/scenarios/broken.e2e.ts', `import './absent.ts';`);
    await expect(run('broken.e2e.ts', 'any')).rejects.toThrow('absent.ts');
  });
}, 60_000);
