// SPDX-License-Identifier: Apache-2.0
import { expect, it, vi } from 'vitest';
import { onStdoutPipeClosed } from './closed-pipe.ts';

/** Returns a fake process whose standard output is a pipe. Reading from that pipe fails with the given error code. */
function processWith(code: string) {
  class Handle {
    open = (): number => 0;
    resume = (): this => this;
    unref = (): this => this;
    on(_: string, listener: (error: object) => void): this {
      listener({ code });
      return this;
    }
  }
  const modules = { constants: {}, fstatSync: () => ({ isFIFO: () => true }), openSync: () => 3, Socket: Handle };
  return { binding: () => ({ TCP: Handle, constants: {} }), getBuiltinModule: () => modules };
}

it.each([
  ['calls the listener when the reading process has exited', processWith('EBADF'), 1],
  ['does not call the listener if Node.js cannot poll the pipe', processWith('ENOTCONN'), 0],
  ['does not call the listener if process.binding is unavailable', { ...processWith('EBADF'), binding: undefined }, 0],
])('onStdoutPipeClosed %s', (_, process, calls) => {
  const listener = vi.fn<() => void>();
  onStdoutPipeClosed(process, listener);
  expect(listener).toHaveBeenCalledTimes(calls);
});
