// SPDX-License-Identifier: Apache-2.0
// Shows the elapsed time and the current step of a benchmark. A terminal gets one line that is overwritten, and a pipe
// or file gets a new line at intervals. A timer repeats the step, so that a long one does not look like a hang.

interface Output {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

const refreshMs = 1000;
const logEveryMs = 10_000;
const eraseLine = '\r\u001B[2K';

export class Progress {
  readonly #output: Output;
  readonly #startMs = performance.now();
  readonly #timer = setInterval(() => this.#show(), refreshMs).unref();
  #step: string;
  #loggedMs = -Infinity;

  constructor(output: Output, firstStep: string) {
    this.#output = output;
    this.#step = firstStep;
    this.#show();
  }

  step(text: string): void {
    this.#step = text;
    this.#show();
  }

  /** Prints a line that is never skipped or overwritten. */
  note(text: string): void {
    this.#erase();
    this.#output.write(`bench: ${text}\n`);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#erase();
  }

  #show(): void {
    const elapsedMs = performance.now() - this.#startMs;
    const line = `[${Math.floor(elapsedMs / 1000)} s] ${this.#step}`;
    if (this.#output.isTTY === true) {
      // A line that wraps could not be erased. A terminal of unknown width reports 0 columns.
      this.#output.write(eraseLine + line.slice(0, this.#output.columns || undefined));
    } else if (elapsedMs - this.#loggedMs >= logEveryMs) {
      this.#loggedMs = elapsedMs;
      this.note(line);
    }
  }

  #erase(): void {
    if (this.#output.isTTY === true) this.#output.write(eraseLine);
  }
}
