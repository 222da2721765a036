// SPDX-License-Identifier: Apache-2.0
// Polls the calling thread's heap, and collects it when `decide` says so. Each thread has its own copy of this module.
import { getHeapStatistics } from 'node:v8';
import { anonymousBytes } from '../../adapters/system/process-memory.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { decide, restart } from './collection-policy.ts';
import type { Policy, Reason, Sample } from './collection-policy.ts';
import { collectGarbage } from './v8-flags.ts';

const shrinkingReasons = new Set<Reason>(['idle', 'at-limit', 'waiting']);
/** Shrinking a heap discards its optimized code. */
const reclaimIntervalMs = 10_000;
let releasedBytes = 0;
let reclaimedAtMs = Number.NEGATIVE_INFINITY;
let check: ((forced?: Reason) => number) | undefined;

/** Returns the calling thread's garbage and free pages to the system, for requests that are waiting for memory. */
export function reclaim(): void {
  if (performance.now() - reclaimedAtMs < reclaimIntervalMs) return;
  reclaimedAtMs = performance.now();
  check?.('waiting');
}

/** Reports that the calling thread has dropped its references to this much shared memory. */
export function noteSharedGarbage(bytes: number): void {
  releasedBytes += bytes;
}

/** Polls at once. A thread can read hundreds of MiB from its sockets before its timers run again. */
export function collectIfDue(): void {
  check?.();
}

/** Call it once per thread. The poll does not keep the thread alive. */
export function startCollector(policy: Policy, metrics: MetricsSink): void {
  let history = restart(measure());
  const collect = (forced?: Reason): number => {
    const decision = decide(policy, history, measure(), anonymousBytes);
    const reason = forced ?? decision.reason;
    history = decision.history;
    if (reason !== undefined) {
      collectGarbage(shrinkingReasons.has(reason) ? 'last-resort' : 'regular');
      metrics.add('shortlink_node_forced_collections_total', 1, { thread: policy.thread, reason });
      releasedBytes = 0;
      history = restart(measure(), history, reason);
    }
    return decision.nextPollMs;
  };
  const poll = (): void => void setTimeout(poll, collect()).unref();
  check = collect;
  poll();
}

function measure(): Sample {
  const heap = getHeapStatistics();
  return {
    atMs: performance.now(),
    activeMs: performance.eventLoopUtilization().active,
    heapBytes: heap.total_physical_size,
    usedHeapBytes: heap.used_heap_size,
    bufferBytes: heap.external_memory,
    releasedBytes,
  };
}
