// SPDX-License-Identifier: Apache-2.0
// Schedules the folds of the shards that this node leads. A round pauses for a fixed time per series. With few visited
// links, rounds are therefore frequent and queries have few segments to read. With many, rounds are rare and many visits
// share each rewritten row. The pauses shrink if a round would otherwise exceed `clicks.foldMs`.
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { clickPartitions, slotOf } from '../../../../core/links/clicks/rows/click-records.ts';
import { recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import type { JobName } from '../../../../telemetry/health-metrics.ts';
import type { MetricsSink } from '../../../../telemetry/sink.ts';
import { recordsOf } from '../../../data/series/stored-series.ts';
import { JobScheduler, ledShards } from '../../../shared/leader-jobs.ts';
import type { JobTools } from '../../../shared/leader-jobs.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { foldOptions, foldPartitions } from './fold-partitions.ts';
import type { FoldTools } from './fold-partitions.ts';
import { oldestSegments } from './oldest-segments.ts';
import { sweepOldClicks } from './sweep-old-clicks.ts';

interface FolderTools extends Omit<FoldTools, 'pace'>, JobTools {
  readonly metrics: Pick<MetricsSink, 'set'>;
  readonly foldMs: number;
}

type ShardTools = Pick<FoldTools, 'shards' | 'clock'>;

export const foldRoundMinMs = 60_000;
const pausePerSeriesMs = 5;
const sweepPauseMs = 100;

export class ClickFolder {
  readonly #tools: FolderTools;
  readonly #jobs: JobScheduler;
  /** When each shard is next searched for days past the retention. */
  readonly #sweepsMs = new Map<ShardId, number>();

  constructor(tools: FolderTools) {
    this.#tools = tools;
    this.#jobs = new JobScheduler(tools);
    const repeat = (job: JobName, round: (led: readonly ShardId[]) => Promise<void>): void =>
      this.#jobs.repeat(job, async () => round(await ledShards(tools)), Math.min(tools.foldMs, foldRoundMinMs));
    repeat('clickFolds', async (led) => this.#foldRound(led));
    repeat('clickFoldLag', async (led) => this.#reportLag(led));
    if (tools.keepDays > 0) repeat('clickRetention', async (led) => this.#sweepRound(led));
  }

  /** A round in progress ends at its next pause. */
  stop(): void {
    this.#jobs.stop();
  }

  async #foldRound(led: readonly ShardId[]): Promise<void> {
    const { clock, foldMs } = this.#tools;
    const partitionMs = foldMs / clickPartitions / led.length;
    let batchStartMs = clock.monotonicMs();
    const pace: FoldTools['pace'] = async (series, ofSeries) => {
      await this.#jobs.pause(
        batchStartMs + series * Math.min(pausePerSeriesMs, partitionMs / ofSeries) - clock.monotonicMs(),
      );
      batchStartMs = clock.monotonicMs();
    };
    for (const shard of led) await this.#foldShard(shard, pace);
  }

  async #foldShard(shard: ShardId, pace: FoldTools['pace']): Promise<void> {
    await this.#jobs.attempt('clickFolds', async () => {
      const oldest = await oldestSegmentsOf(this.#tools, shard);
      await foldPartitions({ ...this.#tools, pace }, shard, [...oldest.keys()]);
    });
  }

  async #reportLag(led: readonly ShardId[]): Promise<void> {
    const { clock, metrics } = this.#tools;
    let oldestMs = Infinity;
    for (const shard of led)
      for (const { id } of (await oldestSegmentsOf(this.#tools, shard)).values())
        oldestMs = Math.min(oldestMs, slotOf(id));
    metrics.set('shortlink_node_click_fold_lag_seconds', Math.max(0, clock.nowMs() - oldestMs) / 1000);
  }

  async #sweepRound(led: readonly ShardId[]): Promise<void> {
    const { clock } = this.#tools;
    for (const shard of led.filter((one) => (this.#sweepsMs.get(one) ?? -Infinity) <= clock.monotonicMs()))
      await this.#jobs.attempt('clickRetention', async () => {
        const isFinal = await sweepOldClicks(this.#tools, shard, async () => this.#jobs.pause(sweepPauseMs));
        this.#sweepsMs.set(shard, isFinal ? Infinity : clock.monotonicMs() + dayMs);
      });
  }
}

/** Returns whether this node leads a shard that may have click records to fold or to delete. */
export async function needsFolder(tools: ShardTools, keepDays: number): Promise<boolean> {
  const { shards, clock } = tools;
  const kinds = keepDays === 0 ? (['clickSegment'] as const) : (['clickSegment', 'seriesHead'] as const);
  const operations = kinds.map((kind) => ({ type: 'records', gte: recordSuffix(kind, ''), limit: 1 }) as const);
  const hasRecords = async (shard: ShardId): Promise<boolean> =>
    (await shards.read(shard, operations, localOptions(clock)))
      .map(recordsOf)
      .some(({ records, next }) => records.length > 0 || next !== undefined);
  const found = await ledShards(tools)
    .then(async (led) => Promise.all(led.map(async (shard) => hasRecords(shard).catch(asServiceError))))
    .catch(asServiceError);
  // A shard that cannot be read needs the folder too, which reports the failure.
  return Array.isArray(found) && found.some((result) => result !== false);
}

/** Checks that find nothing to do must not wake an idle shard. */
function localOptions(clock: Clock): ReadOptions {
  return { ...foldOptions(clock), consistency: 'stale' };
}

async function oldestSegmentsOf({ shards, clock }: ShardTools, shard: ShardId) {
  return oldestSegments(async (operation) =>
    recordsOf(defined((await shards.read(shard, [operation], localOptions(clock)))[0], 'a result')),
  );
}
