// SPDX-License-Identifier: Apache-2.0
// Runs two rounds of filling the heap, releasing the data and idling. For each round, reports how much the heap shrank
// and how many polls that took.
import { setTimeout as sleep } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { parentPort } from 'node:worker_threads';
import { IdleHeap } from '../shared/idle-heap.ts';

export interface Collected {
  /** The heap size after collection, as a fraction of its filled size. */
  readonly share: number;
  readonly polls: number;
}

const size = (): number => getHeapStatistics().total_physical_size;
const heap = new IdleHeap();

async function fillAndIdle(): Promise<Collected> {
  const rows = Array.from({ length: 900_000 }, (_, at) => ({ at, code: `code${at}` }));
  const filled = size();
  rows.length = 0;
  let polls = 1;
  for (; !heap.poll(); polls++) await sleep(100);
  return { share: size() / filled, polls };
}

parentPort?.postMessage([await fillAndIdle(), await fillAndIdle()]);
