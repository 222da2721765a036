// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { countedLoops } from './counted-loops.ts';

/** Runs the fuzzer CLI. The fuzzer needs its own process, because it installs module loader hooks. */
async function fuzz(...args: readonly string[]): Promise<string> {
  const options = { cwd: dirname(import.meta.dirname), env: {} };
  const { stdout } = await promisify(execFile)('tools/bin/node24', ['fuzz/main.ts', ...args], options);
  return stdout;
}

it('finds no malformed input that breaks a parser', { tags: ['slow'] }, async () => {
  await expect(fuzz('--runs', '150')).resolves.toContain(' 0 faults');
});

it('finds the faults that were injected into copies of the parsers', { tags: ['slow'] }, async () => {
  await expect(fuzz('--mutants')).resolves.toContain(' 0 missed');
});

it('instruments loops that might not terminate', () => {
  expect(countedLoops('for (let i = 0; i < text(";)"); i++) {}')).toBe(
    'for (let i = 0;fuzzStep()&&( i < text(";)")); i++) {}',
  );
  expect(countedLoops('for (;;) while (a || b);')).toBe('for (;fuzzStep();) while (fuzzStep()&&(a || b));');
  const same = 'for (const x of y) {} // for (;;)\n * while (it waits\n';
  expect(countedLoops(same)).toBe(same);
});
