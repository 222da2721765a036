// SPDX-License-Identifier: Apache-2.0
// Runs a command until Ctrl-C, and says when it waits for a node.
import type { Io } from '@shortlink/common/cli/io.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';

/** Time for the question which nodes there are. It is asked again for as long as the command runs. */
export const clusterTimeoutMs = 5000;

export interface Running {
  readonly signal: AbortSignal;
  readonly stop: () => void;
  readonly waits: Waits;
  /** Resolves when the reader of the output wants more, or the command is stopped, as it is when that reader has gone. */
  readonly outTaken: () => Promise<void>;
}

/** Says what the command waits for, each reason once. */
export class Waits {
  readonly #io: Io;
  readonly #reasons = new Set<string>();

  constructor(io: Io) {
    this.#io = io;
  }

  add(reason: string): void {
    if (this.#reasons.has(reason)) return;
    this.#reasons.add(reason);
    this.#io.err(`shortlink: ${visibleText(reason)}; going on at the next node that answers`);
  }

  end(): void {
    if (this.#reasons.size > 0) this.#io.err('shortlink: a node answers again');
    this.#reasons.clear();
  }
}

/** Ctrl-C is the usual end of this command, and no failure. */
export async function untilStopped(io: Io, run: (running: Running) => Promise<void>): Promise<void> {
  const stopped = new AbortController();
  const stop = (): void => stopped.abort();
  const { signal } = stopped;
  const onSignal = (): void => {
    stop();
    io.giveUpOutput?.();
  };
  const outTaken = async (): Promise<void> => {
    if (!signal.aborted) await takenOrStopped(io, signal);
    if (io.isOutputGone()) stop();
  };
  const signals = ['SIGINT', 'SIGTERM'] as const;
  for (const name of signals) process.once(name, onSignal);
  try {
    await run({ signal, stop, waits: new Waits(io), outTaken });
  } finally {
    for (const name of signals) process.removeListener(name, onSignal);
  }
}

/** A race with one promise for the whole command would keep something of every wait. */
async function takenOrStopped(io: Io, signal: AbortSignal): Promise<void> {
  const { promise: stopped, resolve } = Promise.withResolvers<void>();
  const onAbort = (): void => resolve();
  signal.addEventListener('abort', onAbort);
  try {
    await Promise.race([io.outTaken?.(), stopped]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}
