// SPDX-License-Identifier: Apache-2.0
// Simulated clients that append to and modify streams, each with a different pattern.
import type { SentBatch } from '../checkers/stream-order.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { StreamClient } from './stream-client.ts';

const second = 1_000_000;
const thinkUs = second;
/** The mean time between takeovers. A replaced writer keeps writing, as if it had been paused. */
const tenureUs = 12 * second;

/** Runs until the client is stopped. */
export type Writer = (client: StreamClient, random: SimRandom) => Promise<void>;

/** Appends unconditionally. */
export const appendPlainly: Writer = async (client, random) => {
  for (;;) {
    await client.sleep(2 * thinkUs, random);
    if (client.isStopped) return;
    await client.appendOnce(client.newBatch(random), random, () => false);
  }
};

/**
 * Appends on condition that the stream still ends at the last known sequence number. Other writers may have appended
 * since.
 */
export const appendAtKnownEnd: Writer = async (client, random) => {
  for (let expected = 1; ;) {
    await client.sleep(2 * thinkUs, random);
    if (client.isStopped) return;
    const tail = client.checker.tail;
    const batch = client.newBatch(random, { expected });
    const { next } = await client.appendOnce(
      batch,
      random,
      (result) => result.verdict === 'expected' && result.next !== batch.expected && result.next >= tail,
    );
    expected = next;
  }
};

/** Repeatedly takes over the stream with a new fence. Former owners keep writing until an append is rejected. */
export const takeOver: Writer = async (client, random) => {
  const owners: Promise<void>[] = [];
  let newest = 0;
  const own = async (fence: number, ownRandom: SimRandom): Promise<void> => {
    for (let isOwner = true; isOwner && !client.isStopped;) {
      const batch: SentBatch = client.newBatch(ownRandom, { fence });
      const { verdict } = await client.appendOnce(
        batch,
        ownRandom,
        (result) => result.verdict === 'fence' && newest > fence,
      );
      isOwner = verdict === 'done';
      await client.sleep(2 * thinkUs, ownRandom);
    }
  };
  for (let fence = 1; !client.isStopped; fence++) {
    newest = fence;
    const result = await client.change({ action: 'fence', text: `f${fence}` }, random);
    client.checker.fenced(fence, result);
    owners.push(own(fence, random.split(`owner ${fence}`)));
    await client.sleep(2 * tenureUs, random);
  }
  await Promise.all(owners);
};

/** Trims old messages and erases individual ones. */
export const cleanUp: Writer = async (client, random) => {
  const { checker } = client;
  for (;;) {
    await client.sleep(6 * second, random);
    if (client.isStopped) return;
    const number = Math.max(1, checker.tail - random.between(1, 40));
    if (random.chance(0.3)) await client.cut(number, random);
    else {
      checker.erasing(number);
      const { verdict } = await client.change({ action: 'erase', number }, random);
      if (verdict === 'done') checker.wasErased(number);
    }
  }
};

/** Repeatedly deletes the stream. The other writers then recreate it. */
export const deleteAll: Writer = async (client, random) => {
  for (;;) {
    await client.sleep(20 * second, random);
    if (client.isStopped) return;
    await client.cut(undefined, random);
  }
};
