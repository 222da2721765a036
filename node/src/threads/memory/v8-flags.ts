// SPDX-License-Identifier: Apache-2.0
// Every V8 flag that a node sets at run time. Flags apply to the whole process (ADRs 0030 and 0070).
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Worker } from 'node:worker_threads';
import type { MemorySizes } from '../../config/memory-budget.ts';
import type { ThreadName } from '../../telemetry/metrics.ts';

const mib = 2 ** 20;
const growingMinBytes = 6 * mib;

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

/** Call it before starting a worker thread. */
export function tuneHeaps(
  { smallYoungBytes, youngBufferBytes }: MemorySizes,
  nodeVersion: string = process.versions.node,
  setFlag: (flag: string) => void = setFlagsFromString,
): void {
  // The main thread's size is set on the command line (`main-heap.ts`). That flag would also override the sizes of all
  // worker threads.
  setFlag('--max-semi-space-size=0');
  // With very little memory, even that size is too large, so no young generation grows at all.
  if (smallYoungBytes < growingMinBytes) setFlag('--semi-space-growth-factor=1');
  // Little survives a young collection, so waking helper threads costs more than the work that they take over. On a busy
  // machine, they would also free dead buffers late.
  setFlag('--no-parallel-scavenge');
  setFlag('--no-concurrent-array-buffer-sweeping');
  // A page of rows survives the young collections of a small heap, from which V8 would conclude that all later rows
  // belong in the old generation. Only full collections could then free them and everything that they refer to.
  setFlag('--no-allocation-site-pretenuring');
  // With plenty of memory, V8 would let a heap grow fourfold between collections, and stay at its peak size.
  setFlag('--heap-growing-percent=50');
  // `collectGarbage` would set this flag later, but V8 rejects cached code that was compiled under other flags.
  setFlag('--expose-gc');
  // Node.js 26 does not have the remaining flags.
  if (!nodeVersion.startsWith('24.')) return;
  // Buffers are outside the heap. V8 collects a young generation when its buffers reach four times this value.
  setFlag(`--scavenger-max-new-space-capacity-mb=${Math.floor(youngBufferBytes / mib / 4)}`);
  // V8 would shrink a heap within seconds of a pause in traffic, and discard optimized code. The collector waits longer.
  setFlag('--no-memory-reducer-favors-memory');
}

/**
 * Starts a thread that runs a full garbage collection only after `headroomMib` MiB of garbage has accumulated.
 *
 * V8 normally derives this limit from the memory that survives a collection, and buffers count against the limit. A
 * thread with little live data and many short-lived buffers would therefore collect several times per second.
 *
 * V8 reads the flag when it creates the thread's heap, so the flag stays set for the whole process until the thread is
 * running. Other threads that start meanwhile get the same limit, which is harmless.
 */
export function startWithHeapHeadroom(headroomMib: number, start: () => Worker): Worker {
  setFlagsFromString(`--initial-old-space-size=${headroomMib}`);
  const worker = start();
  const reset = (): void => setFlagsFromString('--initial-old-space-size=0');
  worker.once('online', reset);
  worker.once('exit', reset);
  return worker;
}

let gc: unknown;

/**
 * Runs a full garbage collection. Only `last-resort` returns all free pages to the operating system, but it discards
 * optimized code.
 *
 * V8 exposes `gc` to contexts that are created while `--expose-gc` is set. The flag is never cleared, because all threads
 * share it and another thread may be creating a context at the same time.
 */
export function collectGarbage(flavor: 'regular' | 'last-resort'): void {
  if (gc === undefined) {
    setFlagsFromString('--expose-gc');
    gc = runInNewContext('globalThis.gc');
  }
  if (typeof gc === 'function') gc({ execution: 'sync', type: 'major', flavor });
}
