// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { withMinimumRate } from './minimum-rate.ts';
import type { Pieces } from './split-parts.ts';

const portsOf = (time: ManualClock) => ({ clock: time, timers: time });

/** Yields 100 pieces of `bytes` bytes, one every `everyMs`. */
async function* writer(time: ManualClock, bytes: number, everyMs: number): Pieces {
  for (let i = 0; i < 100; i++) {
    await time.advance(everyMs);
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
  const time = new ManualClock();
  async function* silent(): Pieces {
    yield new Uint8Array(1);
    await new Promise(() => undefined);
  }
  const work = countOf(withMinimumRate(silent(), portsOf(time)));
  const [outcome] = await Promise.all([work.catch((error: unknown) => error), time.advance(60_000)]);
  expect(outcome).toMatchObject({ kind: 'timeout' });
});

it('times out an upload that trickles data, but accepts one that sends at least 256 KiB per minute', async () => {
  const time = new ManualClock();
  await expect(countOf(withMinimumRate(writer(time, 1000, 10_000), portsOf(time)))).rejects.toMatchObject({
    kind: 'timeout',
  });
  expect(await countOf(withMinimumRate(writer(time, 64 * 1024, 14_000), portsOf(time)))).toBe(100);
});

it('when checking the minimum upload rate, excludes the time spent waiting for the cluster', async () => {
  const time = new ManualClock();
  const advanceTime = (): void => time.block(50_000);
  expect(await countOf(withMinimumRate(writer(time, 64 * 1024, 1000), portsOf(time)), advanceTime)).toBe(100);
});
