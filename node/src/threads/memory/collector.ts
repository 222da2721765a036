// SPDX-License-Identifier: Apache-2.0
// Polls the calling thread's heap, and collects it when `decide` says so. Each thread has its own copy of this module.
import { getHeapStatistics } from 'node:v8';
import { trimAllocator } from '../../adapters/system/trim-allocator.ts';
import { decide, restart } from './collection-policy.ts';
import type { Decision, History, Policy, Reason, Sample } from './collection-policy.ts';
import { processCounter } from './process-counter.ts';
import { usedBytes } from './process-usage.ts';
import { collectGarbage } from './v8-flags.ts';

const shrinkingReasons = new Set<Reason | undefined>(['idle', 'at-limit', 'after-peak']);
let releasedBytes = 0;
let nativeGarbageBytes = 0;
let check: (() => number) | undefined;
const shrinkRequests = processCounter('shrinkRequests');

/** Makes the threads return their free pages at their next poll. Redirect threads do not, because it would slow them. */
export function shrinkHeaps(): void {
  Atomics.add(shrinkRequests, 0, 1n);
}

/** Reports that the calling thread has dropped its references to this much shared memory. */
export function noteSharedGarbage(bytes: number): void {
  releasedBytes += bytes;
}

/** Reports memory that V8 does not count, but that only a full collection of the calling thread frees. */
export function noteNativeGarbage(bytes: number): void {
  nativeGarbageBytes += bytes;
}

/** Polls at once. A thread can read hundreds of MiB from its sockets before its timers run again. */
export function collectIfDue(): void {
  check?.();
}

/** Call it once per thread. The poll does not keep the thread alive. */
export function startCollector(policy: Policy): void {
  let history = restart(measure());
  let handledRequests = Atomics.load(shrinkRequests, 0);
  const collect = (): number => {
    const { reason, history: next, nextPollMs } = decideCheaply(policy, history);
    history = next;
    const requests = Atomics.load(shrinkRequests, 0);
    const isRequested = requests !== handledRequests && policy.thread !== 'redirect';
    handledRequests = requests;
    if (reason !== undefined || isRequested) {
      const shouldShrink = isRequested || shrinkingReasons.has(reason);
      collectGarbage(shouldShrink ? 'last-resort' : 'regular');
      if (shouldShrink) trimAllocator();
      releasedBytes = 0;
      nativeGarbageBytes = 0;
      history = restart(measure(), history, reason);
    }
    return nextPollMs;
  };
  const poll = (): void => void setTimeout(poll, collect()).unref();
  check = collect;
  poll();
}

/** Growth often consists of input buffers that are already dead, which a young collection frees much faster. */
function decideCheaply(policy: Policy, history: History): Decision {
  const decision = decide(policy, history, measure(), usedBytes);
  if (decision.reason !== 'near-limit' && decision.reason !== 'at-limit') return decision;
  collectGarbage('young');
  return { ...decide(policy, history, measure(), usedBytes), nextPollMs: decision.nextPollMs };
}

function measure(): Sample {
  const heap = getHeapStatistics();
  return {
    atMs: performance.now(),
    activeMs: performance.eventLoopUtilization().active,
    heapBytes: heap.total_physical_size,
    usedHeapBytes: heap.used_heap_size,
    bufferBytes: heap.external_memory + nativeGarbageBytes,
    releasedBytes,
  };
}
