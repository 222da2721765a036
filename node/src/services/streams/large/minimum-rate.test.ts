// SPDX-License-Identifier: Apache-2.0
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { withMinimumRate } from './minimum-rate.ts';
import type { Pieces } from './split-parts.ts';

/** A fake clock that the test advances manually. */
class Time {
  nowMs = 0;
  #due: { readonly atMs: number; readonly run: () => void }[] = [];
  readonly clock = { nowMs: () => this.nowMs, monotonicMs: () => this.nowMs };
  readonly timers = {
    after: (delayMs: number, run: () => void) => {
      const timer = { atMs: this.nowMs + delayMs, run };
      this.#due.push(timer);
      return () => void (this.#due = this.#due.filter((one) => one !== timer));
    },
  };

  async pass(ms: number): Promise<void> {
    this.nowMs += ms;
    for (const timer of this.#due.filter(({ atMs }) => atMs <= this.nowMs)) timer.run();
    await turn();
  }
}

/** Yields 100 pieces of `bytes` bytes, one every `everyMs`. */
async function* writer(time: Time, bytes: number, everyMs: number): Pieces {
  for (let i = 0; i < 100; i++) {
    await time.pass(everyMs);
    yield new Uint8Array(bytes);
  }
}

async function countOf(pieces: Pieces, onPiece: () => void = () => undefined): Promise<number> {
  let count = 0;
  for await (const piece of pieces) {
    if (piece.length > 0) count++;
    onPiece();
  }
  return count;
}

it('times out an upload that sends nothing for a minute', async () => {
  const time = new Time();
  async function* silent(): Pieces {
    yield new Uint8Array(1);
    await new Promise(() => undefined);
  }
  const work = countOf(withMinimumRate(silent(), time));
  const [outcome] = await Promise.all([work.catch((error: unknown) => error), turn().then(() => time.pass(60_000))]);
  expect(outcome).toMatchObject({ kind: 'timeout' });
});

it('times out an upload that trickles data, but accepts one that sends at least 256 KiB per minute', async () => {
  const time = new Time();
  await expect(countOf(withMinimumRate(writer(time, 1000, 10_000), time))).rejects.toMatchObject({ kind: 'timeout' });
  expect(await countOf(withMinimumRate(writer(time, 64 * 1024, 14_000), time))).toBe(100);
});

it('when checking the minimum upload rate, excludes the time spent waiting for the cluster', async () => {
  const time = new Time();
  const advanceTime = (): void => void (time.nowMs += 50_000);
  expect(await countOf(withMinimumRate(writer(time, 64 * 1024, 1000), time), advanceTime)).toBe(100);
});
