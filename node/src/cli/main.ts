// SPDX-License-Identifier: Apache-2.0
// Runs the command line `shortlink`.
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { ioOf } from '@shortlink/common/cli/io.ts';
import { runProgram } from '@shortlink/common/cli/run.ts';
import { shortlink } from './commands.ts';
import { reachLoopbackDirectly } from './loopback.ts';
import { hasPipedInput } from './piped-input.ts';
import { unreadableArgument } from './unreadable-argument.ts';

// The npm package runs client commands on the Node.js of its user, and Node.js 20 lacks this function.
if (!('withResolvers' in Promise)) Object.assign(Promise, { withResolvers });
reachLoopbackDirectly(process);
const argv = process.argv.slice(2);
/** Time for a reader that works to take the last lines. Output that waits would keep the process for ever. */
const lastOutputMs = 1000;
const io = {
  ...ioOf(process),
  hasPipedInput,
  giveUpOutput: () => void setTimeout(() => process.exit(), lastOutputMs).unref(),
};
const wrong = unreadableArgument(argv);
if (wrong === undefined) {
  process.exitCode = await runProgram(shortlink, argv, io);
} else {
  io.err(`shortlink: ${wrong}`);
  process.exitCode = exitCodes.usage.code;
}

/** See https://tc39.es/ecma262/#sec-promise.withResolvers */
function withResolvers<T>(): PromiseWithResolvers<T> {
  let resolve: PromiseWithResolvers<T>['resolve'] = () => undefined;
  let reject: PromiseWithResolvers<T>['reject'] = () => undefined;
  const promise = new Promise<T>((resolveIt, rejectIt) => {
    resolve = resolveIt;
    reject = rejectIt;
  });
  return { promise, resolve, reject };
}
