// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const script = `
  import { anonymousBytes } from './process-memory.ts';
  import { trimAllocator } from './trim-allocator.ts';
  const burst = () => Array.from({ length: 1000 }, () => Buffer.alloc(60_000, 1));
  globalThis.survivors = (() => burst().filter((_, i) => i % 50 === 49))();
  gc();
  const before = anonymousBytes();
  trimAllocator();
  process.stdout.write(String(before - anonymousBytes()));
`;

test.runIf(process.platform === 'linux')('the free memory between live buffers returns to the system', () => {
  const flags = ['--expose-gc', '--no-concurrent-array-buffer-sweeping', '--input-type=module'];
  const releasedBytes = execFileSync(process.execPath, [...flags, '--eval', script], { cwd: import.meta.dirname });
  expect(Number(releasedBytes)).toBeGreaterThan(40_000_000);
});
