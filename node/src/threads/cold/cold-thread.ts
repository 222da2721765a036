// SPDX-License-Identifier: Apache-2.0
// Runs the thread that reads chunks. It does nothing else, so that reads never wait for a chunk to be built.
import { setTimeout as sleep } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { metaShardId } from '@shortlink/common/ids.ts';
import { DiskCacheFiles } from '../../adapters/chunk-files/disk-cache-files.ts';
import { DiskChunkReader } from '../../adapters/chunk-files/disk-chunk-files.ts';
import { attachReader } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import { dataDirPaths } from '../../adapters/system/data-dir.ts';
import { diskSpace } from '../../adapters/system/disk-space.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { zlibChunkCodec } from '../../adapters/system/zlib-chunk-codec.ts';
import { heapCacheBytes } from '../../config/component-limits.ts';
import { serveCalls } from '../../engine/client/calls.ts';
import type { Call, Reply } from '../../engine/client/calls.ts';
import type { Channel } from '../../engine/client/channel.ts';
import { EngineChunkPeers } from '../../engine/client/engine-chunk-peers.ts';
import { RemoteEngine } from '../../engine/client/remote-engine.ts';
import { ChunkLibrary } from '../../engine/cold/read/chunk-library.ts';
import { ColdService } from '../../engine/cold/read/cold-service.ts';
import { DiskCache } from '../../engine/cold/read/disk-cache.ts';
import { readReplicaRecords } from '../../engine/storage/directory.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import { noteSharedGarbage } from '../memory/collector.ts';
import { spaceForStreams } from '../shared/disk-shortage.ts';
import type { ChunkThreadData, ColdReport, ColdThreadCommand, CopyNotice, CorruptCopy } from '../shared/messages.ts';
import { openRetryingStore } from '../shared/open-retrying-store.ts';
import { portChannel, soon } from '../shared/port-channel.ts';
import { ThreadRoot } from '../shared/thread-root.ts';
import { meteredReads } from './cold-metrics.ts';
import type { ColdMeters } from './cold-metrics.ts';

const root = new ThreadRoot<ChunkThreadData, ColdThreadCommand, ColdReport>('cold');
const { config, handle, nodeId, engine: enginePort, copies: copiesPort } = root.data;
const { parts } = root;
const reportIntervalMs = 1000;
const refreshIntervalMs = 5000;

/**
 * Handles the chunk thread's notifications about local chunk copies that were added or removed. The chunk thread owns
 * those copies.
 */
function trackCopies(copies: Channel<CorruptCopy, CopyNotice>, library: ChunkLibrary, files: DiskChunkReader): void {
  copies.onBatch((notices) => {
    for (const { type, name } of notices) {
      // Any open file handle refers to the old copy, which has been replaced or removed.
      void files.forget(name).catch(root.fatal);
      if (type === 'copied') library.trust(name);
      else library.forget(name);
    }
  });
}

/** Opens the disk cache even if its size is 0, because opening it removes files left by an earlier process. */
async function openDiskCache(meters: ColdMeters): Promise<DiskCache> {
  const files = await DiskCacheFiles.open(dataDirPaths(config.data.dir).cache);
  parts.defer(async () => files.close());
  return new DiskCache({
    files,
    maxBytes: config.chunks.diskCacheBytes,
    reservedBytes: () => spaceForStreams(diskSpace(config.data.dir), config.streams),
    clock: systemClock,
    crc32: (bytes) => zlibChunkCodec.crc32(bytes),
    observer: meters.diskCache,
  });
}

async function keepTailsCurrent(cold: ColdService, reader: KvReader): Promise<void> {
  const stopped = new AbortController();
  parts.defer(() => stopped.abort());
  const refresh = async (): Promise<void> => {
    const replicas = readReplicaRecords(reader).filter(({ shard }) => shard !== metaShardId);
    await cold.refreshTails(replicas, stopped.signal);
  };
  try {
    await refresh();
    root.report({ type: 'preloaded' });
    while (!stopped.signal.aborted) {
      await sleep(refreshIntervalMs, undefined, { signal: stopped.signal });
      await refresh();
    }
  } catch (error) {
    // A graceful shutdown interrupts the wait, and closes the files that a load is reading.
    if (!stopped.signal.aborted) root.fatal(error);
  }
}

root.run(async () => {
  const meters = meteredReads(root.metrics, root.logger);
  const objects = await openRetryingStore({ ...config.objectStore, isReader: true });
  parts.defer(async () => objects.close());
  const files = new DiskChunkReader(dataDirPaths(config.data.dir).chunks);
  parts.defer(async () => files.close());
  const diskCache = await openDiskCache(meters);
  const copies: Channel<CorruptCopy, CopyNotice> = portChannel(copiesPort);
  parts.defer(() => copiesPort.close());
  const engine = new RemoteEngine(portChannel(enginePort), soon);
  parts.defer(() => enginePort.close());
  const library = new ChunkLibrary({
    files,
    peers: new EngineChunkPeers(engine, nodeId),
    self: nodeId,
    objects,
    codec: zlibChunkCodec,
    clock: systemClock,
    tailCacheBytes: config.chunks.tailCacheBytes,
    blockCacheBytes: config.chunks.blockCacheBytes,
    blockHeapBytes: heapCacheBytes(getHeapStatistics().heap_size_limit),
    diskCache,
    onRead: meters.onRead,
    onCorruptObject: meters.onCorruptObject,
    onTailReleased: noteSharedGarbage,
    onCorruptCopy: (name, isLocal) => {
      meters.onCorruptCopy(name, isLocal);
      copies.post([{ name }]);
    },
  });
  trackCopies(copies, library, files);
  const reader = attachReader(handle);
  const cold = new ColdService({
    reader,
    library,
    clock: systemClock,
    timers: systemTimers,
    onMissing: meters.onMissing,
    onFatal: root.fatal,
  });
  root.reportMetrics(reportIntervalMs, () => {
    root.metrics.set('shortlink_node_chunk_tail_bytes', library.tailBytes);
    root.metrics.set('shortlink_node_chunk_tail_limit_bytes', config.chunks.tailCacheBytes);
    const needed = library.neededTailBytes;
    for (const part of ['index', 'pages', 'filter'] as const)
      root.metrics.set('shortlink_node_chunk_tail_needed_bytes', needed[part], { part });
    void diskCache.releaseIfDiskLow().catch(root.fatal);
  });
  void keepTailsCurrent(cold, reader);
  return ({ port, received }) =>
    serveCalls(cold, portChannel<Reply, Call>(port, received), soon, { clock: systemClock, onError: root.fatal });
});
