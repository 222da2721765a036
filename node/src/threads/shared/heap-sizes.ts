// SPDX-License-Identifier: Apache-2.0
import { setFlagsFromString } from 'node:v8';
import type { MemorySizes } from '../../config/memory-budget.ts';
import type { ThreadName } from '../../telemetry/metrics.ts';

const mib = 2 ** 20;

export interface HeapSizes {
  readonly youngMib: number;
  /** See `startWithHeapHeadroom`. Undefined if V8 decides. */
  readonly headroomMib: number | undefined;
}

/** The engine and live threads hold many buffers for the duration of a write or a read, so they get more memory. */
export function heapSizesOf(thread: ThreadName, sizes: MemorySizes): HeapSizes {
  return thread === 'engine' || thread === 'live'
    ? { youngMib: sizes.largeYoungBytes / mib, headroomMib: sizes.headroomBytes / mib }
    : { youngMib: sizes.smallYoungBytes / mib, headroomMib: undefined };
}

/**
 * The main thread's young generation can be limited only on the command line, which the `shortlink` script does. That
 * flag would also override the sizes of all worker threads, so call this before starting one.
 */
export function allowWorkerHeapSizes(): void {
  setFlagsFromString('--max-semi-space-size=0');
}
