// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import type {
  ChunkMaintenance,
  ChunkSet,
  ShardScrub,
  MaintenanceJob,
  MaintenanceProgress,
  MaintenanceReport,
  MaintenanceRequest,
} from '../../../ports/chunk-maintenance.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { UnreadableChunks } from '../copies/unreadable-chunks.ts';
import { isPauseError } from '../object-store/history-guard.ts';
import { collectShard } from './collect-shard.ts';
import type { GarbageCollector } from './garbage-collector.ts';
import { PublishedManifests } from './published-manifests.ts';
import { scrubShard } from './scrub-shard.ts';

const uncheckedStore = 'this node will not modify the object store until its startup checks pass; see the node’s log';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

interface RunningJob extends Mutable<Pick<MaintenanceJob, 'id' | 'request' | 'startedAtMs' | 'state'>> {
  readonly progress: Mutable<MaintenanceProgress>;
}

/**
 * Runs garbage collection and scrub jobs across all shards, one job at a time. The last report is kept until the next
 * job starts.
 */
export class MaintenanceJobs implements ChunkMaintenance {
  readonly #context: ChunkContext;
  readonly #collector: GarbageCollector;
  readonly #unreadable: UnreadableChunks;
  readonly #onRepair: (() => void) | undefined;
  readonly #manifests: PublishedManifests;
  #latest: RunningJob | undefined;

  constructor(context: ChunkContext, collector: GarbageCollector, unreadable: UnreadableChunks, onRepair?: () => void) {
    this.#context = context;
    this.#collector = collector;
    this.#unreadable = unreadable;
    this.#onRepair = onRepair;
    this.#manifests = new PublishedManifests(context);
  }

  async published(sets: readonly ChunkSet[], epoch: number): Promise<readonly ShardId[]> {
    // The manifests with these names may belong to another history.
    return this.#context.history.pause === undefined ? this.#manifests.of(sets, epoch) : [];
  }

  async start(request: MaintenanceRequest): Promise<MaintenanceJob | undefined> {
    if (this.#latest?.state.kind === 'running') return undefined;
    const job: RunningJob = {
      id: (this.#latest?.id ?? 0) + 1,
      request,
      startedAtMs: this.#context.clock.nowMs(),
      progress: { shards: 0, shardsDone: 0, bytes: 0, bytesDone: 0 },
      state: { kind: 'running' },
    };
    this.#latest = job;
    void this.#run(job).catch(this.#context.onFatal);
    return structuredClone(job);
  }

  async job(): Promise<MaintenanceJob | undefined> {
    return structuredClone(this.#latest);
  }

  async #run(job: RunningJob): Promise<void> {
    try {
      const report = await this.#report(job);
      job.state = { kind: 'done', report, endedAtMs: this.#context.clock.nowMs() };
    } catch (error) {
      const isExpected = error instanceof ServiceError || error instanceof ObjectStoreError || isPauseError(error);
      if (!isExpected) throw error;
      job.state = { kind: 'failed', message: error.message, endedAtMs: this.#context.clock.nowMs() };
    }
  }

  async #report({ request, progress }: RunningJob): Promise<MaintenanceReport> {
    const map = this.#context.shards.map();
    if (map === undefined) throw new ServiceError('unavailable', 'this node is not ready; /readyz names the cause');
    if (request.kind === 'scrub' && request.repair) this.#onRepair?.();
    const writes = request.kind === 'gc' ? !request.dryRun : request.repair;
    if (writes && !this.#context.mayWrite()) throw new ServiceError('unavailable', uncheckedStore);
    const { clusterId } = map;
    if (writes) await this.#context.history.assertOwn(clusterId);
    const ids = map.shards.map(({ id }) => id);
    progress.shards = ids.length;
    if (request.kind === 'gc') {
      const { dryRun } = request;
      const shards = await eachShard(ids, progress, async (shard) =>
        collectShard(this.#context, { collector: this.#collector, clusterId, shard, dryRun }),
      );
      return { kind: 'gc', dryRun, shards };
    }
    const { repair } = request;
    const shards = await eachShard(ids, progress, async (shard) => this.#scrub({ clusterId, shard, repair }, progress));
    this.#context.observer.scrubbed(shards);
    return { kind: 'scrub', repair, shards };
  }

  async #scrub(
    what: { readonly clusterId: ClusterId; readonly shard: ShardId; readonly repair: boolean },
    progress: Mutable<MaintenanceProgress>,
  ): Promise<ShardScrub> {
    const onBytes = ({ all = 0, done = 0 }): void => {
      progress.bytes += all;
      progress.bytesDone += done;
    };
    const scrub = await scrubShard(this.#context, { ...what, collector: this.#collector, onBytes });
    for (const { name, problem, repair } of scrub.findings) {
      if (repair === 'repaired') this.#unreadable.clear(name);
      else if (problem === 'missing' || problem === 'corrupt') this.#unreadable.suspect(name);
    }
    return scrub;
  }
}

async function eachShard<T>(
  ids: readonly ShardId[],
  progress: Mutable<MaintenanceProgress>,
  work: (shard: ShardId) => Promise<T>,
): Promise<T[]> {
  const done: T[] = [];
  for (const shard of ids) {
    done.push(await work(shard));
    progress.shardsDone++;
  }
  return done;
}
