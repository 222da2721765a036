// SPDX-License-Identifier: Apache-2.0
// Assembles what a node's chunk thread and cold thread run, on simulated ports.
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { pino } from 'pino';
import type { Config } from '../../src/config/options.ts';
import { pendingJobs } from '../../src/core/backup/backup-state.ts';
import { EngineChunkPeers } from '../../src/engine/client/engine-chunk-peers.ts';
import { ObjectStoreHealth } from '../../src/engine/cold/object-store/object-store-health.ts';
import { openChunkWork } from '../../src/engine/cold/open-chunk-work.ts';
import type { ChunkWork } from '../../src/engine/cold/open-chunk-work.ts';
import { ChunkLibrary } from '../../src/engine/cold/read/chunk-library.ts';
import { ColdService } from '../../src/engine/cold/read/cold-service.ts';
import type { Engine } from '../../src/engine/engine.ts';
import type { BackupObserver, BackupPorts } from '../../src/engine/recovery/backup/jobs/backup-ports.ts';
import { awaitFirstCheck } from '../../src/engine/recovery/history/first-check.ts';
import { readReplicaRecords } from '../../src/engine/storage/directory.ts';
import type { ChunkFiles } from '../../src/ports/chunk-files.ts';
import type { KvReader } from '../../src/ports/kv-engine.ts';
import type { Shards } from '../../src/ports/shards.ts';
import { newBackupRecord } from '../../src/services/admin/cluster/backup-record.ts';
import { noMetrics } from '../../src/telemetry/sink.ts';
import { meteredChunks } from '../../src/threads/chunk/chunk-metrics.ts';
import { chunkWorkSettings } from '../../src/threads/chunk/chunk-settings.ts';
import { openGate } from '../../src/threads/chunk/object-store-gate.ts';
import { BackupStoreCheck } from '../../src/threads/health/backup-store-check.ts';
import { ChunkProblems } from '../../src/threads/health/chunk-problems.ts';
import type { ObjectsUser } from '../process/process-objects.ts';
import { simCodec } from '../process/sim-codec.ts';
import { sha256 } from './store.ts';
import type { Store } from './store.ts';

export interface Stores {
  readonly objects: Store;
  readonly backups: Store;
}

interface ChunkThreadPorts extends ObjectsUser {
  readonly config: Config;
  readonly engine: Engine;
  readonly shards: Shards;
  readonly reader: KvReader;
  readonly files: ChunkFiles;
  readonly stores: Stores;
  readonly log: (message: string) => void;
  readonly onFatal: (error: unknown) => void;
}

export interface ChunkThreads extends ChunkWork {
  readonly cold: ColdService;
  readonly hasBackupJobs: () => boolean;
  readonly hasCheckedHistory: () => boolean;
  readonly problems: () => readonly HealthProblem[];
}

const refreshTailsMs = 5000;
/** A cache of the configured size would take decades to fill, which looks like a leak. */
const blockCacheBytes = 128 * 1024;

export function startChunkThreads(ports: ChunkThreadPorts): ChunkThreads {
  const { config, engine, clock, timers, log, onFatal } = ports;
  const logger = pino(
    { base: null, timestamp: false, serializers: { err: String } },
    { write: (line) => log(line.trim()) },
  );
  const shared = { ...ports, self: engine.nodeId, objects: ports.stores.objects.connect(ports), codec: simCodec };
  const library = new ChunkLibrary({
    ...shared,
    peers: new EngineChunkPeers(engine, engine.nodeId),
    tailCacheBytes: config.chunks.tailCacheBytes,
    blockCacheBytes,
    onRead: () => {},
    onCorruptCopy: (name) => {
      work.driver.unreadable.suspect(name);
      void work.context.dropCopy(name).catch(onFatal);
    },
  });
  const storeHealth = new ObjectStoreHealth(clock);
  const meters = meteredChunks(noMetrics, logger, {
    self: engine.nodeId,
    onFacts: (facts, counts) => engine.setStorageStatus(facts, counts),
    storeHealth,
  });
  const gate = { isSafe: false, isOpen: false };
  const progress = new ChunkProblems(clock, config.chunks.checkpointEveryMs);
  let hasBackupJobs = false;
  const work: ChunkWork = openChunkWork(
    {
      ...shared,
      mayWrite: () => gate.isOpen,
      onRepair: () => void (gate.isOpen = gate.isSafe),
      observer: progress.observe(meters.observer),
      onPause: (message) => log(message ?? 'uploads resume'),
      copied: (name) => library.trust(name),
      dropped: (name) => library.forget(name),
      yieldThread: async () => new Promise((resolve) => void timers.after(0, resolve)),
      backups: backupPorts(ports, (state) => void (hasBackupJobs = pendingJobs(state).length > 0)),
    },
    chunkWorkSettings(config),
  );
  const { context, driver } = work;
  void openGate(gate, storeHealth, context, { logger, isStopping: () => false }).catch(onFatal);
  let hasCheckedHistory = false;
  void awaitFirstCheck(context).then(() => void (hasCheckedHistory = true), onFatal);
  driver.start();
  const problems = (): readonly HealthProblem[] => [
    ...problemIf('Superseded', context.supersession.message),
    ...problemIf('HistoryDiverged', context.history.divergence),
    ...problemIf('ObjectStoreFailing', storeHealth.text),
    ...problemIf('ObjectStoreUnchecked', context.mayWrite() ? undefined : 'the check has not passed yet'),
    ...progress.all,
    ...driver.unreadable.problems,
    ...driver.backupProblems,
  ];
  return {
    ...work,
    cold: startColdService(ports, library),
    problems,
    hasBackupJobs: () => hasBackupJobs,
    hasCheckedHistory: () => hasCheckedHistory,
  };
}

function startColdService(ports: ChunkThreadPorts, library: ChunkLibrary): ColdService {
  const { reader, timers, log, onFatal } = ports;
  const cold = new ColdService({ ...ports, library, onMissing: log });
  const { signal } = new AbortController();
  const refresh = (): void => {
    const replicas = readReplicaRecords(reader).filter(({ shard }) => shard !== metaShardId);
    void cold.refreshTails(replicas, signal).then(() => timers.after(refreshTailsMs, refresh), onFatal);
  };
  refresh();
  return cold;
}

function backupPorts(ports: ChunkThreadPorts, seen: BackupObserver['seen']): BackupPorts {
  const { config, stores, log } = ports;
  const store = stores.backups.connect(ports);
  const openStore: BackupPorts['openStore'] = async () => store;
  return {
    url: config.backup.url,
    policy: config.backup,
    record: newBackupRecord({ ...ports, sha256 }),
    observer: {
      seen,
      damaged: (backup, { name, problem }) => log(`backup ${backup} is damaged: ${name}: ${problem}`),
      ended: ({ kind, backup, state, message }) => log(`backup job: ${kind} ${backup}: ${message ?? state}`),
    },
    openStore,
    storeCheck: new BackupStoreCheck({ ...ports, openStore }),
  };
}
