// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { CpuWait } from './cpu-wait.ts';

it('returns the current time on the run queue, or 0 if the kernel does not report it', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'cpu-wait-'));
  const path = join(directory.path, 'schedstat');
  using unsupported = new CpuWait(path);
  expect(unsupported.totalMs()).toBe(0);
  writeFileSync(path, '335231 2500000 2\n');
  using wait = new CpuWait(path);
  expect(wait.totalMs()).toBe(2.5);
  writeFileSync(path, '935231 17000000 3\n');
  expect(wait.totalMs()).toBe(17);
});
