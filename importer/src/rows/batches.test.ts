// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test, vi } from 'vitest';
import { sendAll } from './batches.ts';
import type { LinkRow } from './link-rows.ts';

const link = { url: `https://example.com/${'a'.repeat(200)}` };
const rows = Array.from({ length: 6000 }, (_, line): LinkRow => ({ line, link, host: undefined, warnings: [] }));

/** Returns the size of each request, on a simulated connection. */
async function batchSizes(kbitsOfBatch: (index: number) => number): Promise<readonly number[]> {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const batches: (readonly LinkRow[])[] = [];
  async function* parsed() {
    yield rows;
  }
  await sendAll(parsed(), { isStopped: false }, async (batch) => {
    nowMs += (batch.length * JSON.stringify(link).length * 8) / kbitsOfBatch(batches.length);
    batches.push(batch);
  });
  expect(batches.flat().map(({ line }) => line)).toEqual([...rows.keys()]);
  return batches.map(({ length }) => length);
}

test('batches stay small on a slow uplink', async () => {
  expect(Math.max(...(await batchSizes(() => 200)))).toBeLessThan(120);
});

test('batches grow to the limit of the API, and shrink when the connection slows down', async () => {
  const sizes = await batchSizes((index) => (index < 6 ? 100_000 : 200));
  expect(Math.max(...sizes)).toBe(1000);
  expect(sizes.at(-2)).toBeLessThan(120);
});
