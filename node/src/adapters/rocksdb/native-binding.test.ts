// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemFailure } from '@shortlink/common/cli/exit-codes.ts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadBinding } from './native-binding.ts';

/** The /proc/cpuinfo of QEMU's Nehalem CPU model, which is x86-64-v2. */
const oldCpu = 'processor\t: 0\nflags\t\t: fpu sse sse2 ssse3 cx16 sse4_1 sse4_2 popcnt lahf_lm\nbugs\t\t:\n';
const newCpu = oldCpu.replace('popcnt', 'popcnt abm avx2 bmi1 bmi2 fma movbe');

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'binding-'));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Writes a module that stands in for the binding. */
function moduleOf(name: string, content: string): string {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

function failureOf(path: string, cpuinfo: string): string | undefined {
  try {
    loadBinding(path, cpuinfo);
  } catch (error) {
    return systemFailure(error);
  }
  return undefined;
}

test('if the binding crashes on an old CPU, the error lists the instructions that the CPU lacks', () => {
  const dying = moduleOf('dying.cjs', `process.kill(process.pid, 'SIGILL'); while (true);`);
  expect(failureOf(dying, oldCpu)).toMatch(/^RocksDB .*: the CPU lacks .*: abm, avx2, bmi1, bmi2, fma, movbe; see .*$/);
});

test('loads a working binding on old, new and ARM CPUs', () => {
  const working = moduleOf('working.cjs', 'module.exports = "binding";');
  expect(loadBinding(working, oldCpu)).toBe('binding');
  expect(loadBinding(working, newCpu)).toBe('binding');
  expect(loadBinding(working, 'processor\t: 0\nFeatures\t: fp asimd crc32\n')).toBe('binding');
});

test('if the binding cannot be loaded, the error fits on one line', () => {
  const damaged = moduleOf('damaged.node', 'no library');
  expect(failureOf(damaged, newCpu)).toMatch(/^RocksDB cannot be loaded on this machine: .*damaged\.node: .*; see .*$/);
  const absent = moduleOf(
    'absent.cjs',
    'throw new Error("No native build was found for libc=musl\\n    loaded from: x");',
  );
  expect(failureOf(absent, newCpu)).toMatch(/: No native build was found for libc=musl; see .*$/);
});
