// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';

interface Place {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Runs a test runner and returns its output, regardless of the exit code. */
export async function outputOf(program: string, args: readonly string[], { cwd, env }: Place): Promise<string> {
  const options = { cwd, env: { ...process.env, ...env }, timeout: 10 * 60_000, maxBuffer: 64 * 1024 * 1024 };
  return new Promise((resolve) => void execFile(program, args, options, (_, out, err) => resolve(out + err)));
}
