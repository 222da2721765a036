// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runDownload } from './download.ts';

/** Runs a command that fails the first time. */
async function flakyDownload(ci: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'download-'));
  vi.stubEnv('CI', ci);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  vi.spyOn(console, 'warn').mockImplementation(() => void vi.runAllTimersAsync());
  onTestFinished(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    rmSync(cwd, { recursive: true });
  });
  return runDownload('sh', ['-c', 'test -e tried && echo done || { touch tried; exit 1; }'], { cwd });
}

test('CI repeats a failed download', async () => {
  expect(await flakyDownload('true')).toBe('done\n');
});

test('elsewhere, the first failure is final', async () => {
  await expect(flakyDownload('')).rejects.toThrow('Command failed');
});
