// SPDX-License-Identifier: Apache-2.0

import { silentLevel } from '../../model/logger.ts';
import type { LogLevel, RaftLogger } from '../../model/logger.ts';

/**
 * The log levels that a script can select. `FATAL` is for invariant violations. `NONE` suppresses all output except
 * script errors.
 */
export const levelNames = ['DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'NONE'] as const;
const quietLevel = levelNames.indexOf('NONE');
const levels: readonly LogLevel[] = [0, 1, 2, 3, silentLevel, silentLevel];

/**
 * Collects the output of a command in a conformance script. The text that the command prints and the log messages of
 * all replicas appear in the order in which they were written.
 */
export class Output implements RaftLogger {
  /** Index in `levelNames`. */
  scriptLevel = 0;
  #text = '';

  get level(): LogLevel {
    return levels[this.scriptLevel] ?? silentLevel;
  }

  get quiet(): boolean {
    return this.scriptLevel === quietLevel;
  }

  log(level: LogLevel, text: string): void {
    this.write(`${levelNames[level]} ${text}\n`);
  }

  write(text: string): void {
    if (!this.quiet) this.#text += text;
  }

  /** Returns the collected text and clears it. */
  take(): string {
    const text = this.#text;
    this.#text = '';
    return text;
  }

  /** Indents the text that `body` prints. */
  indented(body: () => void): void {
    const before = this.take();
    body();
    const lines = this.take().split('\n');
    if (lines.at(-1) === '') lines.pop();
    this.#text = before + lines.map((line) => `  ${line}\n`).join('');
  }
}
