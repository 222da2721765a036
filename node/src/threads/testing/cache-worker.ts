// SPDX-License-Identifier: Apache-2.0
// Fills the block cache with twice as much data as it can hold. Posts a message if the heap was not exhausted.
import { parentPort, workerData } from 'node:worker_threads';
import { heapCacheBytes } from '../../config/component-limits.ts';
import type { Config } from '../../config/options.ts';
import { ByteCache } from '../../engine/cold/read/byte-cache.ts';
import { measureLimits } from '../shared/measure-limits.ts';

const limits = measureLimits();

/**
 * The estimated size of a row. It matches the way that IndexBlock (core/links/chunk) stores rows and computes their
 * size.
 */
const rowBytes = 500;
const rowsOfBlock = 1000;

async function fillBlockCache(maxBytes: number): Promise<void> {
  const blockBytes = rowsOfBlock * rowBytes;
  const heap = { maxBytes: heapCacheBytes(limits.heapBytes), sizeOf: () => blockBytes };
  const cache = new ByteCache<readonly object[]>(maxBytes, () => blockBytes, heap);
  const load = async (): Promise<readonly object[]> =>
    Array.from({ length: rowsOfBlock }, () => ({ key: new Uint8Array(20), value: new Uint8Array(8) }));
  for (let i = 0; i * blockBytes < 2 * Math.min(maxBytes, heap.maxBytes); i++) await cache.get(`${i}`, load);
}

const config = workerData as Config;
await fillBlockCache(config.chunks.blockCacheBytes);
parentPort?.postMessage('filled');
