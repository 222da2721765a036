// SPDX-License-Identifier: Apache-2.0
import { eventually } from './wait.ts';

/**
 * Resolves when all nodes serve streams. A new cluster reaches the required feature level only after every node has
 * reported its supported level.
 */
export async function streamsReady(liveAddresses: readonly string[]): Promise<void> {
  await eventually('all nodes to serve streams', async () => {
    const creations = liveAddresses.map(async (address) => fetch(`${address}/streams/first`, { method: 'PUT' }));
    return (await Promise.all(creations)).every(({ ok }) => ok);
  });
}
