// SPDX-License-Identifier: Apache-2.0
// Measures the memory that counts against the limit of the process.
import { anonymousBytes } from '../../adapters/system/process-memory.ts';
import { trimAllocator } from '../../adapters/system/trim-allocator.ts';
import { processCounter } from './process-counter.ts';

/** The kernel's structures for one socket. A cgroup is charged for them, but they are not part of the process. */
const socketBytes = 4096;
const connections = processCounter('connections');
const promisedBytes = processCounter('promisedBytes');
/** Trimming blocks the allocations of other threads, so the pause after it is this many times its duration. */
const trimPause = { factor: 50, maxMs: 5000 };
let nextTrimMs = 0;

/** Reports that the calling thread has accepted or closed a connection. */
export function noteConnection(change: 1n | -1n): void {
  Atomics.add(connections, 0, change);
}

/** Counts memory as used that a client can make the process allocate at any time. A negative value undoes that. */
export function notePromised(bytes: number): void {
  Atomics.add(promisedBytes, 0, BigInt(bytes));
}

export function usedBytes(): number {
  return anonymousBytes() + socketBytes * Number(Atomics.load(connections, 0)) + Number(Atomics.load(promisedBytes, 0));
}

/** Returns how far the process is below `maxBytes`. If it is above, the allocator first returns its free memory. */
export function bytesBelow(maxBytes: number): number {
  const bytes = maxBytes - usedBytes();
  const startMs = performance.now();
  if (bytes > 0 || startMs < nextTrimMs) return bytes;
  trimAllocator();
  const endMs = performance.now();
  nextTrimMs = endMs + Math.min(trimPause.maxMs, trimPause.factor * (endMs - startMs));
  return maxBytes - usedBytes();
}
