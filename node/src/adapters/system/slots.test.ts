// SPDX-License-Identifier: Apache-2.0
import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { Slots } from './slots.ts';

it("admits the next waiting caller when a slot is released, and removes that caller's abort listener", async () => {
  const slots = new Slots(1);
  const { signal } = new AbortController();
  expect(await slots.take(signal)).toBe(true);
  const second = slots.take(signal);
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  slots.release();
  expect(await second).toBe(true);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

it('does not grant a slot to a caller whose signal is aborted', async () => {
  const slots = new Slots(1);
  await slots.take();
  const aborted = new AbortController();
  const second = slots.take(aborted.signal);
  const third = slots.take();
  aborted.abort();
  expect(await second).toBe(false);
  expect(await slots.take(aborted.signal)).toBe(false);
  slots.release();
  expect(await third).toBe(true);
});
