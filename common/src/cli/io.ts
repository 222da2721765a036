// SPDX-License-Identifier: Apache-2.0
import { onStdoutPipeClosed } from './closed-pipe.ts';
import { exitCodes } from './exit-codes.ts';

/** The standard output, standard error and environment variables of a command. Tests pass their own. */
export interface Io {
  /** Prints a line to standard output, which is for the result only. */
  readonly out: (line: string) => void;
  /** Prints bytes to standard output as they are, without a line end. */
  readonly outBytes: (bytes: Uint8Array) => void;
  /** Resolves when the reader of standard output has taken enough for more, or has gone; undefined: it always has. */
  readonly outTaken?: () => Promise<void>;
  /** Lets the process end soon, also if the reader of standard output never takes the rest: for Ctrl-C. */
  readonly giveUpOutput?: () => void;
  /** Whether the reader of standard output has gone, as `head` does. Commands that print without end stop then. */
  readonly isOutputGone: () => boolean;
  /** Calls the listener when the reader of standard output exits, even if the command is printing nothing. */
  readonly onOutputGone?: (listener: () => void) => void;
  /** Whether standard input is a pipe or a non-empty file. */
  readonly hasPipedInput?: () => boolean;
  /** Prints a line to standard error, for all other messages. */
  readonly err: (line: string) => void;
  /** Rewrites the last line of the terminal; undefined when standard error is not one. */
  readonly rewrite: ((text: string) => void) | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
}

interface Stream {
  readonly isTTY?: boolean;
  readonly writableNeedDrain?: boolean;
  write(text: string | Uint8Array): unknown;
  once?(event: 'drain', listener: () => void): unknown;
  on(event: 'error', listener: (error: Error & { readonly code?: string }) => void): unknown;
}

interface Process {
  readonly stdout: Stream;
  readonly stderr: Stream;
  readonly env: Io['env'];
  exitCode?: unknown;
  once(event: 'exit', listener: () => void): unknown;
}

/** Creates the Io of a Node.js process. The process goes on when a reader of its output leaves. */
export function ioOf(process: Process): Io {
  const { stdout, stderr, env } = process;
  let isOutputGone = false;
  let taken: Promise<void> | undefined;
  let resolveTaken: (() => void) | undefined;
  const endWait = (): void => {
    taken = undefined;
    resolveTaken?.();
  };
  stdout.on('error', ({ code, message }) => {
    endWait();
    if (isOutputGone) return;
    isOutputGone = true;
    if (code === 'EPIPE') return;
    stderr.write(`cannot write output: ${message}\n`);
    process.once('exit', () => (process.exitCode = exitCodes.failed.code));
  });
  stderr.on('error', () => undefined);
  return {
    out: (line) => void stdout.write(`${line}\n`),
    outBytes: (bytes) => void stdout.write(bytes),
    outTaken: async () => {
      if (stdout.writableNeedDrain !== true || isOutputGone) return;
      taken ??= new Promise<void>((resolve) => {
        resolveTaken = resolve;
        stdout.once?.('drain', endWait);
      });
      await taken;
    },
    isOutputGone: () => isOutputGone,
    onOutputGone: (listener) => {
      stdout.on('error', listener);
      onStdoutPipeClosed(process, listener);
    },
    err: (line) => void stderr.write(`${line}\n`),
    rewrite: stderr.isTTY === true ? (text) => void stderr.write(`\r\u001B[2K${text}`) : undefined,
    env,
  };
}

const barWidth = 24;

/** Shows the progress of long work, on a terminal only. Use 0 for an unknown `total`. */
export function showProgress(io: Io, label: string, done: number, total: number): void {
  if (io.rewrite === undefined) return;
  const filled = total === 0 ? 0 : Math.round((Math.min(done, total) / total) * barWidth);
  const bar = `${'█'.repeat(filled)}${'░'.repeat(barWidth - filled)}`;
  io.rewrite(total === 0 ? `${label} …` : `${label} ${bar} ${done}/${total}`);
}

export function clearProgress(io: Io): void {
  io.rewrite?.('');
}
