// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

/** Returns V8's inline cache states for the symbol keys in `process.nextTick`, after a full garbage collection. */
function inlineCaches(setup: string) {
  const script = `
    const { keepTicksFast } = await import('${new URL('fast-ticks.ts', import.meta.url).href}');
    ${setup}
    for (let round = 0; round < 2; round++) {
      for (let i = 0; i < 100; i++) process.nextTick(() => {});
      await new Promise((resolve) => setTimeout(resolve));
      gc({ type: 'major', execution: 'sync', flavor: 'last-resort' });
    }
    %DebugPrint(process.nextTick);`;
  const flags = ['--allow-natives-syntax', '--expose-gc', '--input-type=module'];
  const output = execFileSync(process.execPath, [...flags, '--eval', script], { encoding: 'utf8' });
  return new Set(output.match(/(?<=DefineKeyedOwnPropertyInLiteral )[A-Z]+/g));
}

test('keeps the allocation in process.nextTick monomorphic across garbage collections', () => {
  expect(inlineCaches('')).toContain('MEGAMORPHIC');
  expect(inlineCaches('keepTicksFast();')).toEqual(new Set(['MONOMORPHIC']));
});
