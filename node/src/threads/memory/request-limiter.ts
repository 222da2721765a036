// SPDX-License-Identifier: Apache-2.0
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { anonymousBytes } from '../../adapters/system/process-memory.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import type { Config } from '../../config/options.ts';
import { connectionBytes } from '../../servers/memory/http-limits.ts';
import { RequestMemory } from '../../servers/memory/request-memory.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { pollMs, usableShare } from './collection-policy.ts';
import { collectIfDue, reclaim } from './collector.ts';

/** The main thread creates this counter, and the others inherit it. */
const largeBytes =
  (getEnvironmentData('largeBytes') as BigInt64Array | undefined) ??
  new BigInt64Array(new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT));
setEnvironmentData('largeBytes', largeBytes);

/** Returns the limiter for the calling thread's requests, or undefined if the node has no memory limit. */
export function newRequestMemory(
  config: Config,
  metrics: MetricsSink,
  onDropped: OnDropped,
): RequestMemory | undefined {
  const { memoryBytes } = config.node;
  if (memoryBytes === 0) return undefined;
  let sample = { atMs: Number.NEGATIVE_INFINITY, spareBytes: 0 };
  const spareBytes = (): number => {
    if (performance.now() - sample.atMs >= pollMs.growing) {
      collectIfDue();
      sample = { atMs: performance.now(), spareBytes: memoryBytes * usableShare - anonymousBytes() };
    }
    return sample.spareBytes;
  };
  const { requestBytes, largestRequestBytes } = memorySizes(config);
  return new RequestMemory(requestBytes, spareBytes, { largestRequestBytes, largeBytes, reclaim, metrics, onDropped });
}

/** Returns the connection limit of the gRPC port, and of the peer port. It is infinite without a memory limit. */
export function http2Connections(config: Config): number {
  return Math.floor(memorySizes(config).largestRequestBytes / connectionBytes);
}
