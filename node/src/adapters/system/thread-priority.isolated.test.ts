// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import type * as Files from 'node:fs';
import { setPriority } from 'node:os';
import { expect, it, vi } from 'vitest';
import { lowerPriorityOf } from './thread-priority.ts';

vi.mock('node:os', () => ({ getPriority: () => 2, setPriority: vi.fn<typeof setPriority>() }));
vi.mock('node:fs', async (original) => {
  const files = await original<typeof Files>();
  return { ...files, readdirSync: (path: string) => ['999999999', ...files.readdirSync(path)] };
});

it.runIf(process.platform === 'linux')('finds a thread by name even if another thread exits during the search', () => {
  lowerPriorityOf(readFileSync('/proc/self/comm', 'utf8').trimEnd(), 3);
  expect(setPriority).toHaveBeenCalledWith(process.pid, 5);
});
