// SPDX-License-Identifier: Apache-2.0
import { escapeControls } from '../text/control-characters.ts';
import { onStdoutPipeClosed } from './closed-pipe.ts';
import { exitCodes } from './exit-codes.ts';

/** The standard output, standard error and environment variables of a command. Tests pass their own. */
export interface Io {
  /** Prints a line to standard output, which is reserved for results. */
  readonly out: (line: string) => void;
  /** Writes raw bytes to standard output, without a trailing newline. */
  readonly outBytes: (bytes: Uint8Array) => void;
  /** Resolves when standard output has drained or its reader has exited. If undefined, there is no backpressure. */
  readonly outDrained?: () => Promise<void>;
  /** Makes the process exit soon even if standard output never drains. Used on Ctrl-C. */
  readonly abandonOutput?: () => void;
  /**
   * Whether the reader of standard output, such as `head`, has exited. Commands with unbounded output stop when it has.
   */
  readonly isOutputGone: () => boolean;
  /** Calls the listener when the reader of standard output exits, even if the command is printing nothing. */
  readonly onOutputGone?: (listener: () => void) => void;
  /** Whether standard input is a pipe or a non-empty file. */
  readonly hasPipedInput?: () => boolean;
  /** Asks the user a question, and returns the reply. Undefined unless all three standard streams are a terminal. */
  readonly ask?: ((question: string) => Promise<string>) | undefined;
  /** Reads a line from standard input. A terminal shows the question, but not the reply. */
  readonly readSecret?: (question: string) => Promise<string>;
  /** Prints a line to standard error. Use it for all output that is not a result. */
  readonly err: (line: string) => void;
  /** Rewrites the terminal's last line. Undefined if standard error is not a terminal. */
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

/**
 * Creates the Io of a Node.js process. A closed output pipe does not terminate the process. Control characters in text
 * are escaped, unless the text is a result that goes to a pipe or a file, where a script may expect a stored value.
 */
export function ioOf(process: Process): Io {
  const { stdout, stderr, env } = process;
  let isOutputGone = false;
  let drained: Promise<void> | undefined;
  let resolveDrained: (() => void) | undefined;
  const endWait = (): void => {
    drained = undefined;
    resolveDrained?.();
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
    out: (line) => void stdout.write(`${stdout.isTTY === true ? escapeControls(line) : line}\n`),
    outBytes: (bytes) => void stdout.write(bytes),
    outDrained: async () => {
      if (stdout.writableNeedDrain !== true || isOutputGone) return;
      drained ??= new Promise<void>((resolve) => {
        resolveDrained = resolve;
        stdout.once?.('drain', endWait);
      });
      await drained;
    },
    isOutputGone: () => isOutputGone,
    onOutputGone: (listener) => {
      stdout.on('error', listener);
      onStdoutPipeClosed(process, listener);
    },
    err: (line) => void stderr.write(`${escapeControls(line)}\n`),
    rewrite: stderr.isTTY === true ? (text) => void stderr.write(`\r\u001B[2K${escapeControls(text)}`) : undefined,
    env,
  };
}

const barWidth = 24;

/** Shows a progress bar if standard error is a terminal. Pass 0 if `total` is unknown. */
export function showProgress(io: Io, label: string, done: number, total: number): void {
  if (io.rewrite === undefined) return;
  const filled = total === 0 ? 0 : Math.round((Math.min(done, total) / total) * barWidth);
  const bar = `${'█'.repeat(filled)}${'░'.repeat(barWidth - filled)}`;
  io.rewrite(total === 0 ? `${label} …` : `${label} ${bar} ${done}/${total}`);
}

export function clearProgress(io: Io): void {
  io.rewrite?.('');
}
