// SPDX-License-Identifier: Apache-2.0
import type { Io } from '@shortlink/common/cli/io.ts';
import { runProgram } from '@shortlink/common/cli/run.ts';
import { shortlink } from '../commands.ts';

/**
 * Starts a long-running command. `leave` simulates a closed output pipe. The command notices the closed pipe when it
 * prints its next line.
 */
export function startCli(args: readonly string[], env: Io['env'], more: Pick<Io, 'outDrained'> = {}) {
  const out: string[] = [];
  const err: string[] = [];
  let isClosed = false;
  const io: Io = {
    out: (line) => out.push(line),
    outBytes: () => undefined,
    isOutputGone: () => isClosed,
    err: (line) => err.push(line),
    rewrite: undefined,
    env,
    ...more,
  };
  return { out, err, ended: runProgram(shortlink, args, io), closeOutput: () => void (isClosed = true) };
}
