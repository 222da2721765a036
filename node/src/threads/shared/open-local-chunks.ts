// SPDX-License-Identifier: Apache-2.0
import { BlockingDiskReader } from '../../adapters/chunk-files/blocking-disk-reader.ts';
import { CpuWait } from '../../adapters/system/cpu-wait.ts';
import { dataDirPaths } from '../../adapters/system/data-dir.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { zlibChunkCodec } from '../../adapters/system/zlib-chunk-codec.ts';
import { LocalChunkReader } from '../../engine/links/cache/local-chunk-reader.ts';
import type { TailSharing } from '../../ports/cold-tier.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { noteSharedGarbage } from '../memory/collector.ts';

export interface LocalChunks extends Disposable {
  readonly chunks: LocalChunkReader;
  /** Publishes metrics, and releases files and memory. Call about once per second. */
  readonly poll: () => void;
}

/** Connects the calling thread to the chunk copies in the data directory. */
export function openLocalChunks(
  dataDir: string,
  reader: KvReader,
  tails: TailSharing,
  metrics: MetricsSink,
): LocalChunks {
  const files = new BlockingDiskReader(dataDirPaths(dataDir).chunks);
  const cpuWait = new CpuWait();
  let reads = 0;
  let bytes = 0;
  const chunks = new LocalChunkReader({
    reader,
    files,
    tails,
    codec: zlibChunkCodec,
    clock: { monotonicMs: () => systemClock.monotonicMs(), cpuWaitMs: () => cpuWait.totalMs() },
    onRead: (length) => {
      reads++;
      bytes += length;
    },
    onSlowRead: () => metrics.add('shortlink_node_chunk_slow_reads_total', 1),
  });
  const poll = (): void => {
    noteSharedGarbage(chunks.sweep());
    if (reads === 0) return;
    metrics.add('shortlink_node_chunk_synchronous_reads_total', reads);
    metrics.add('shortlink_node_chunk_reads_total', reads, { tier: 'local' });
    metrics.add('shortlink_node_chunk_read_bytes_total', bytes, { tier: 'local' });
    reads = 0;
    bytes = 0;
  };
  const close = (): void => {
    files.closeFiles();
    cpuWait[Symbol.dispose]();
  };
  return { chunks, poll, [Symbol.dispose]: close };
}
