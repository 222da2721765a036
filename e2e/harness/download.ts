// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import type { ExecFileOptions } from 'node:child_process';
import { promisify } from 'node:util';
import { withRetries } from '../../tools/ci/retries.ts';

/**
 * Runs a command that downloads something, and returns its output. CI repeats a failure, because it allows no skipped
 * tests. Elsewhere, a machine without a network should skip them at once.
 */
export async function runDownload(
  program: string,
  args: readonly string[],
  options: ExecFileOptions = {},
): Promise<string> {
  const attempt = async (): Promise<string> =>
    (await promisify(execFile)(program, args, { ...options, encoding: 'utf8' })).stdout;
  return process.env['CI'] === 'true' ? withRetries(`${program} ${args.join(' ')}`, attempt) : attempt();
}
