// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../harness/program.ts';

test('in a checkout, npx runs the current sources even if a bundle exists', () => {
  const copy = mkdtempSync(join(tmpdir(), 'shortlink-checkout-'));
  try {
    for (const path of ['package.json', 'bin', 'tools/bin', 'node/bin', 'node/src', 'node/package.json'])
      cpSync(join(root, path), join(copy, path), { recursive: true });
    symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
    mkdirSync(join(copy, 'lib/node'), { recursive: true });
    writeFileSync(join(copy, 'lib/node/main.mjs'), `console.log('bundled');`);
    const source = join(copy, 'node/src/cli/program-header.ts');
    writeFileSync(source, readFileSync(source, 'utf8').replace(/(?<=headline: ')[^']+/, 'changed a moment ago'));
    const help = execFileSync('npx', ['shortlink', '--help'], { cwd: copy, encoding: 'utf8' });
    expect(help).toMatch(/^changed a moment ago\n/);
  } finally {
    rmSync(copy, { recursive: true });
  }
});
