// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { BytePacer } from '@shortlink/common/throttling/byte-pacer.ts';
import { noWindow } from '../../core/backup/retention-window.ts';
import type { RetentionWindow } from '../../core/backup/retention-window.ts';
import type { ChunkCodec } from '../../core/chunk/format/chunk-codec.ts';
import type { Backups } from '../../ports/backups.ts';
import type { ChunkFiles } from '../../ports/chunk-files.ts';
import type { Clock, Timers } from '../../ports/clock.ts';
import { noColdTier } from '../../ports/cold-tier.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import type { ObjectStore } from '../../ports/object-store.ts';
import type { Random } from '../../ports/random.ts';
import { EngineChunkPeers } from '../client/engine-chunk-peers.ts';
import { ShardsClient } from '../client/shards-client.ts';
import type { EngineApi } from '../contract/engine-api.ts';
import type { BackupPorts } from '../recovery/backup/jobs/backup-ports.ts';
import { BackupRequests } from '../recovery/backup/jobs/backup-requests.ts';
import type { ChunkContext, ChunkObserver } from './base/chunk-context.ts';
import { ChunkDriver } from './chunk-driver.ts';
import type { ChunkDriverSettings } from './chunk-driver.ts';
import { MaintenanceJobs } from './maintenance/maintenance-jobs.ts';
import { HistoryGuard } from './object-store/history-guard.ts';
import { StoreClock } from './object-store/store-clock.ts';
import { Supersession } from './object-store/supersession.ts';

/** The node components that background chunk work needs. */
export interface ChunkWorkPorts {
  readonly self: NodeId;
  readonly engine: EngineApi;
  readonly reader: KvReader;
  readonly objects: ObjectStore;
  readonly files: ChunkFiles;
  readonly codec: ChunkCodec;
  /** Returns whether the object store has passed its startup checks. */
  readonly mayWrite: () => boolean;
  /** Called before a repair, which confirms that the store is the right one even if it has lost all of its objects. */
  readonly onRepair?: (() => void) | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly observer: ChunkObserver;
  /** Called with the reason when the cluster must stop changing its objects, and with undefined when it may resume. */
  readonly onPause: (message: string | undefined) => void;
  /** `copied` and `dropped` notify chunk readers that a verified copy was added, or that a copy was removed. */
  readonly copied: (name: string) => void;
  readonly dropped: (name: string) => void;
  /** Yields to other work on the same thread. */
  readonly yieldThread: () => Promise<void>;
  readonly yieldBriefly?: ChunkContext['yieldBriefly'];
  readonly onFatal: (error: unknown) => void;
  /** Undefined without a backup store. */
  readonly backups?: BackupPorts | undefined;
}

export interface ChunkWorkSettings extends ChunkDriverSettings {
  /** The rate limit for the reads and writes of merges and copies. */
  readonly bytesPerSecond: number;
  /** Undefined if there is no retention window. */
  readonly window?: RetentionWindow | undefined;
}

/** The components that upload, merge, copy and delete a node's chunks. */
export interface ChunkWork {
  readonly context: ChunkContext;
  readonly driver: ChunkDriver;
  readonly maintenance: MaintenanceJobs;
  readonly backups: Backups;
}

/**
 * Assembles the background chunk work from the node's ports and settings. Nothing runs until `driver.start` is called.
 */
export function openChunkWork(ports: ChunkWorkPorts, settings: ChunkWorkSettings): ChunkWork {
  const { engine, reader, objects, files, codec, clock, timers, random, observer, dropped } = ports;
  const pacer = new BytePacer(clock, settings.bytesPerSecond);
  // This client needs no cold tier: it reads only lifecycle records, which are never in chunks.
  const shards = new ShardsClient({ engine, clock, timers, random, reader, coldTier: noColdTier });
  const onChange = (): void => ports.onPause(history.pause);
  const supersession = new Supersession(objects, (bytes) => codec.sha256Of(bytes), onChange);
  const history = new HistoryGuard({ objects, codec, shards, clock, random, supersession }, onChange);
  const context: ChunkContext = {
    ...ports,
    shards,
    openBackupStore: ports.backups?.openStore,
    peers: new EngineChunkPeers(engine, ports.self),
    supersession,
    history,
    storeClock: new StoreClock(objects, clock, async (cluster) => ports.mayWrite() && (await history.isOwn(cluster))),
    window: settings.window ?? noWindow,
    pace: async (bytes) => {
      const delayMs = pacer.reserve(bytes);
      if (delayMs > 0) await new Promise<void>((resolve) => void timers.after(delayMs, resolve));
    },
    dropCopy: async (name) => {
      await files.remove(name);
      dropped(name);
      observer.count('dropped');
    },
  };
  const driver = new ChunkDriver(context, settings, ports.backups);
  const maintenance = new MaintenanceJobs(context, driver.collector, driver.unreadable, ports.onRepair);
  return { context, driver, maintenance, backups: new BackupRequests(context, ports.backups, driver.backupInspector) };
}
