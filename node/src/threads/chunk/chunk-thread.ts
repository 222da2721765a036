// SPDX-License-Identifier: Apache-2.0
// Runs the thread that builds, moves and deletes chunks. Client reads never wait for this thread, because they are
// served by the cold thread.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import { DiskChunkFiles } from '../../adapters/chunk-files/disk-chunk-files.ts';
import { attachReader } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import { AdaptivePause } from '../../adapters/system/adaptive-pause.ts';
import { dataDirPaths } from '../../adapters/system/data-dir.ts';
import { diskSpace } from '../../adapters/system/disk-space.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { lowerThreadPriority } from '../../adapters/system/thread-priority.ts';
import { zlibChunkCodec } from '../../adapters/system/zlib-chunk-codec.ts';
import { heldObjects } from '../../core/lifecycle/plan-holdings.ts';
import { serveCalls } from '../../engine/client/calls.ts';
import type { Channel } from '../../engine/client/channel.ts';
import { RemoteEngine } from '../../engine/client/remote-engine.ts';
import type { ChunkContext, ChunkObserver } from '../../engine/cold/base/chunk-context.ts';
import { ObjectStoreHealth } from '../../engine/cold/object-store/object-store-health.ts';
import { openChunkWork } from '../../engine/cold/open-chunk-work.ts';
import type { ChunkWork, ChunkWorkPorts } from '../../engine/cold/open-chunk-work.ts';
import { awaitFinalCheckpoints } from '../../engine/recovery/backup/final-checkpoints.ts';
import { awaitFirstCheck } from '../../engine/recovery/history/first-check.ts';
import { watchSalvageMarker } from '../../engine/recovery/salvage/watch-marker.ts';
import { ChunkProblems } from '../health/chunk-problems.ts';
import { ProblemReporter } from '../health/problem-reporter.ts';
import { spaceForCopies } from '../shared/disk-shortage.ts';
import type { ChunkBuilderData, ChunkThreadCommand, ChunkReport, CopyNotice, CorruptCopy } from '../shared/messages.ts';
import { portChannel, soon } from '../shared/port-channel.ts';
import { ThreadRoot } from '../shared/thread-root.ts';
import { meteredChunks } from './chunk-metrics.ts';
import { chunkWorkSettings } from './chunk-settings.ts';
import { openGate } from './object-store-gate.ts';
import { openBackups } from './open-backups.ts';
import { openOwnStore } from './open-own-store.ts';

const root = new ThreadRoot<ChunkBuilderData, ChunkThreadCommand, ChunkReport>('chunk');
const { config, handle, nodeId, engine: enginePort, copies: copiesPort, coldTier } = root.data;
const { parts, metrics, logger, fatal } = root;
const reportIntervalMs = 1000;
/** Lowers the thread's priority so that, under load, it gets a third as much CPU as a thread that serves requests. */
const niceIncrement = 5;

/** Has the main thread start the cold thread once the cluster has a chunk, because this node may never get a copy. */
function announcingChunks(observer: ChunkObserver): ChunkObserver {
  let isAnnounced = false;
  return {
    ...observer,
    round: (round) => {
      observer.round(round);
      if (isAnnounced || round.shards.every(({ records }) => heldObjects(records).length === 0)) return;
      isAnnounced = true;
      root.report({ type: 'hasChunks' });
    },
  };
}

function reportProblems(engine: RemoteEngine, context: ChunkContext, storeHealth: ObjectStoreHealth): ProblemReporter {
  const problems = new ProblemReporter('chunk', engine, awaitFirstCheck(context).catch(fatal));
  parts.defer(() => problems.stop());
  problems.watch(() => problemIf('Superseded', context.supersession.message));
  problems.watch(() => problemIf('HistoryDiverged', context.history.divergence));
  problems.watch(() => problemIf('ObjectStoreFailing', storeHealth.text));
  problems.watch(() =>
    problemIf('ObjectStoreUnchecked', context.mayWrite() ? undefined : 'the check has not passed yet'),
  );
  return problems;
}

function execute(command: ChunkThreadCommand, { context, backups, maintenance }: ChunkWork): void {
  const tools = { clock: systemClock, onError: fatal };
  switch (command.type) {
    case 'backups':
      return serveCalls(backups, portChannel(command.port), soon, tools);
    case 'maintenance':
      return serveCalls(maintenance, portChannel(command.port), soon, tools);
    case 'checkpoint':
      void awaitFinalCheckpoints(context, command.timeoutMs).then(
        (failure) => root.report({ type: 'checkpointed', failure }),
        fatal,
      );
  }
}

root.run(async () => {
  const paths = dataDirPaths(config.data.dir);
  const objects = await openOwnStore(config.objectStore, paths.objectStoreFile);
  parts.defer(async () => objects.close());
  const files = await DiskChunkFiles.open(paths.chunks, () => spaceForCopies(diskSpace(config.data.dir), config.data));
  parts.defer(async () => files.close());
  const engine = new RemoteEngine(portChannel(enginePort), soon);
  parts.defer(() => enginePort.close());
  const copies: Channel<CopyNotice, CorruptCopy> = portChannel(copiesPort);
  parts.defer(() => copiesPort.close());
  const storeHealth = new ObjectStoreHealth(systemClock);
  const meters = meteredChunks(metrics, logger, {
    self: nodeId,
    onFacts: (facts, counts) => engine.setStorageStatus(facts, counts),
    storeHealth,
  });
  const gate = { isSafe: false, isOpen: false };
  const progress = new ChunkProblems(systemClock, config.chunks.checkpointEveryMs);
  const pause = new AdaptivePause();
  const ports: ChunkWorkPorts = {
    self: nodeId,
    engine,
    reader: attachReader(handle),
    objects,
    files,
    codec: zlibChunkCodec,
    mayWrite: () => gate.isOpen,
    onRepair: () => void (gate.isOpen = gate.isSafe),
    clock: systemClock,
    timers: systemTimers,
    random: new SystemRandom(),
    observer: announcingChunks(progress.observe(meters.observer)),
    onPause: (message) => {
      meters.onSuperseded(context.supersession.message);
      root.report({ type: 'notice', message });
    },
    copied: (name) => copies.post([{ type: 'copied', name }]),
    dropped: (name) => copies.post([{ type: 'dropped', name }]),
    yieldThread: async () => pause.take(),
    yieldBriefly: async () => nextTurn(),
    onFatal: fatal,
  };
  parts.defer(() => coldTier.close());
  const backupPorts = parts.use(openBackups(config, { ...ports, coldTier, metrics, logger }));
  const settings = chunkWorkSettings(config);
  const work = openChunkWork({ ...ports, backups: backupPorts }, settings);
  const { context, driver } = work;
  copies.onBatch((corrupt) => {
    for (const { name } of corrupt) {
      driver.unreadable.suspect(name);
      void context.dropCopy(name).catch(fatal);
    }
  });
  const problems = reportProblems(engine, context, storeHealth);
  problems.watch(() => [...progress.all, ...driver.unreadable.problems, ...driver.backupProblems]);
  void openGate(gate, storeHealth, context, { logger, isStopping: () => parts.disposed }).catch(fatal);
  parts.defer(await watchSalvageMarker(ports));
  driver.start();
  parts.defer(() => driver.stop());
  // The node is not ready until this thread has started, so the thread keeps its normal priority until it has reported
  // `started`.
  setImmediate(() => lowerThreadPriority(niceIncrement));
  root.reportMetrics(reportIntervalMs);
  return (command) => execute(command, work);
});
