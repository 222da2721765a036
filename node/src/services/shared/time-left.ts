// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '../../ports/clock.ts';
import type { CallOptions } from '../../ports/shards.ts';

/** For a request that makes one call after the other: returns a function that gives each of them the time that the request has left. */
export function timeLeft<Options extends CallOptions>(clock: Clock, options: Options): () => Options {
  const deadlineMs = clock.monotonicMs() + options.timeoutMs;
  return () => ({ ...options, timeoutMs: Math.max(1, deadlineMs - clock.monotonicMs()) });
}
