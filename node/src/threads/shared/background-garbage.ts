// SPDX-License-Identifier: Apache-2.0
// Bounds the garbage of threads that work in bursts. After a checkpoint or a commit of clicks, V8 would keep tens of
// megabytes of dead objects and buffers until a later burst. No redirect or write waits for the additional collections.
import { getHeapStatistics } from 'node:v8';
import { collectGarbage } from './idle-heap.ts';

/** A thread collects once it has grown by this much and by half, which bounds the CPU time for large heaps. */
const growthMinBytes = 12 * 2 ** 20;
const pollMs = 250;

function usedBytes(): number {
  const { used_heap_size: heapBytes, external_memory: bufferBytes } = getHeapStatistics();
  return heapBytes + bufferBytes;
}

export function collectEarly(measure = usedBytes, collect = collectGarbage): void {
  let lowestBytes = measure();
  setInterval(() => {
    const bytes = measure();
    lowestBytes = Math.min(lowestBytes, bytes);
    if (bytes - lowestBytes <= Math.max(growthMinBytes, lowestBytes / 2)) return;
    collect('regular');
    lowestBytes = measure();
  }, pollMs).unref();
}
