// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { Retrier, usualRetryPolicy } from './retrier.ts';

it('names the whole deadline if the last attempt had only the rest of it', async () => {
  const clock = new ManualClock(0);
  const retrier = new Retrier({ clock, timers: clock, random: new SystemRandom() }, usualRetryPolicy);
  const deadline = retrier.deadline(15_000);
  await clock.advance(14_999);
  const call = retrier.run(deadline, 0, async (timeoutMs) => {
    throw new ObjectStoreError('timeout', `timed out after ${timeoutMs} ms`);
  });
  await expect(call).rejects.toThrow(
    "timed out after 1 ms (attempt 1, which had only the rest of the call's 15000 ms)",
  );
});
