// SPDX-License-Identifier: Apache-2.0
import { concatBytes } from '@shortlink/common/bytes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { runProgram } from '@shortlink/common/cli/run.ts';
import { shortlink } from '../commands.ts';

export interface CliResult {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
}

/** Runs the CLI in the test's own process. */
export async function runCli(
  argv: readonly string[],
  env: Io['env'] = {},
  ask?: Io['ask'],
  rewrite?: Io['rewrite'],
): Promise<CliResult & { readonly outBytes: Uint8Array }> {
  const out: string[] = [];
  const err: string[] = [];
  const bytes: Uint8Array[] = [];
  const io: Io = {
    out: (line) => out.push(line),
    outBytes: (more) => bytes.push(more),
    isOutputGone: () => false,
    err: (line) => err.push(line),
    rewrite,
    env,
    ask,
  };
  const exitCode = await runProgram(shortlink, argv, io);
  return { exitCode, out: out.join('\n'), outBytes: concatBytes(...bytes), err: err.join('\n') };
}
