// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';

const shell = '/bin/sh';

/**
 * Exits without waiting for other threads. `process.exit` alone joins them, and so never finishes while a call to a
 * hung mount is pending. execve(2) destroys them instead. Unlike SIGKILL, it keeps the exit code, and also works for
 * PID 1 of a container.
 */
export function exitNow(code: number): never {
  // This listener runs last, after those that flush the log.
  if (existsSync(shell)) process.once('exit', () => process.execve?.(shell, [shell, '-c', `exit ${code}`], {}));
  process.exit(code);
}
