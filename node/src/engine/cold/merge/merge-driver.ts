// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { acceptsData, isBeingDivided } from '../../../core/cluster/cluster-map.ts';
import { isRemote } from '../../../core/cluster/regions.ts';
import type { MergePolicy } from '../../../core/lifecycle/choose-merge.ts';
import { runsOf } from '../../../core/lifecycle/chunk-set.ts';
import { verifiedSteps } from '../../../core/lifecycle/merge-rules.ts';
import { planMerges, planSlice } from '../../../core/lifecycle/plan-merges.ts';
import type { MergeInput, MergeWork } from '../../../core/lifecycle/plan-merges.ts';
import type { ChunkFormat, MergeRecord } from '../../../core/lifecycle/types.ts';
import { place } from '../../../core/placement/place.ts';
import { BackgroundWork } from '../base/background-work.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { NodeRole } from '../base/node-role.ts';
import { propose } from '../base/propose.ts';
import type { ShardWatch, WatchedShard } from '../base/shard-watch.ts';
import type { ErasureSchedule } from './erasure-schedule.ts';
import { mergeChunks } from './merge-chunks.ts';
import { MergeStoppedError } from './merged-rows.ts';
import type { MergeSources } from './merged-rows.ts';
import { reportingProgress } from './report-progress.ts';
import { sliceSources } from './slice-sources.ts';
import { verifyMerge } from './verify-merge.ts';

export interface MergeSettings {
  readonly policy: MergePolicy;
  readonly format: ChunkFormat;
  /** How long to skip a shard after a failure. */
  readonly retryAfterMs: number;
}

/**
 * Drives chunk merges. A merge is due when a point lookup could have to read too many chunks (`chunks.maxCandidates`),
 * or when a chunk has held deleted data for too long. This class proposes merges for the shards that this node
 * leads, executes the merges assigned to this node, and verifies the merges that other nodes have executed. It does
 * the same for the slices of a split.
 */
export class MergeDriver {
  readonly #context: ChunkContext;
  readonly #settings: MergeSettings;
  readonly #watch: ShardWatch;
  readonly #erasures: Pick<ErasureSchedule, 'overdue'>;
  readonly #merges: BackgroundWork;
  readonly #verifications: BackgroundWork;
  /** For each shard, the ID of the latest merge that this node has verified. */
  readonly #verified = new Map<ShardId, number>();
  /** Likewise, the latest merge that it has executed. A round may have read the shard before the result. */
  readonly #executed = new Map<ShardId, number>();
  /** The time until which each shard is skipped, on the monotonic clock. */
  readonly #pausedUntilMs = new Map<ShardId, number>();
  /** The lifecycle version at which no merge was due. Planning is skipped until the version changes. */
  readonly #idleAt = new Map<ShardId, number>();
  /**
   * For each shard, the current step of its latest merge (started, result recorded, or verified so far). `sinceMs` is
   * the time at which this process first saw that step, on the monotonic clock.
   */
  readonly #steps = new Map<ShardId, { readonly step: string; readonly sinceMs: number }>();
  /** The node that writes each target's slices, which the shard does not record between two slices. */
  readonly #sliceWriters = new Map<ShardId, NodeId>();
  readonly #verifiers = new WeakMap<MergeRecord, { readonly ringEpoch: number; readonly nodes: readonly NodeId[] }>();
  #stopped = false;

  constructor(
    context: ChunkContext,
    watch: ShardWatch,
    erasures: Pick<ErasureSchedule, 'overdue'>,
    settings: MergeSettings,
  ) {
    this.#context = context;
    this.#erasures = erasures;
    this.#watch = watch;
    this.#settings = settings;
    this.#merges = new BackgroundWork(context.observer);
    this.#verifications = new BackgroundWork(context.observer);
  }

  stop(): void {
    this.#stopped = true;
    this.#merges.stop();
    this.#verifications.stop();
  }

  async round(shards: readonly WatchedShard[], role: NodeRole): Promise<void> {
    for (const watched of shards) {
      if (this.#isPaused(watched.shard) || isBeingDivided(role.map, watched.shard)) continue;
      const work = watched.view.division === undefined ? this.#plan(watched, role) : undefined;
      if (work !== undefined) await this.#start(watched.shard, work, role, { chunks: watched.records.chunks });
    }
  }

  /** Like `round`, for the targets of a split. `shards` must include their source. */
  async divide(shards: readonly WatchedShard[], role: NodeRole): Promise<void> {
    const targets = role.map.succession?.into.map(({ id }) => id) ?? [];
    for (const { shard, view, records } of shards) {
      // A node that restarts cannot learn who wrote a finished pass, and all nodes must agree on the verifiers' order.
      if (view.division?.place === undefined) this.#sliceWriters.delete(shard);
      else if (records.merge !== undefined) this.#sliceWriters.set(shard, records.merge.node);
    }
    const isWriter = (node: NodeId): boolean => targets.some((shard) => this.#sliceWriters.get(shard) === node);
    for (const watched of shards) {
      const sources = sliceSources(watched, { map: role.map, shards }, this.#settings.policy, this.#context.clock);
      if (sources === undefined || this.#isPaused(watched.shard)) continue;
      const input = this.#inputOf(watched, role);
      // A node has one chunk thread, so verifying one target's slice there would delay the other target.
      const verifiers = input.verifiers.toSorted((a, b) => Number(isWriter(a)) - Number(isWriter(b)));
      const work = planSlice({ ...input, verifiers }, sources.inputs);
      if (work !== undefined) await this.#start(watched.shard, work, role, sources);
    }
  }

  #plan(watched: WatchedShard, role: NodeRole): MergeWork | undefined {
    const { shard, view, records } = watched;
    const { merge } = records;
    const erasures = this.#erasures.overdue(shard);
    const isIdle = erasures.length === 0 && this.#idleAt.get(shard) === view.lifecycleVersion;
    const mayBegin = merge === undefined && role.leads.has(shard) && !isIdle;
    if (merge === undefined && !mayBegin) return undefined;
    const work = planMerges({
      ...this.#inputOf(watched, role),
      ...(mayBegin && { runs: runsOf(records.chunks), erasures, availableBytes: this.#context.files.availableBytes() }),
    });
    if (mayBegin && work === undefined) {
      this.#idleAt.set(shard, view.lifecycleVersion);
      // There is not enough disk space for any erasure. Check again after a pause.
      if (erasures.length > 0) this.#pause(shard);
    }
    return work;
  }

  /** Omits the fields that are needed only to choose the inputs of a new merge. */
  #inputOf({ shard, view, records: { merge } }: WatchedShard, role: NodeRole): MergeInput {
    const { self, placement, leads } = role;
    return {
      self,
      isLeader: leads.has(shard),
      chunkSetVersion: view.chunkSetVersion,
      runs: [],
      merge,
      policy: this.#settings.policy,
      availableBytes: 0,
      placement,
      remoteNodes: role.map.nodes
        .filter(acceptsData)
        .map(({ id }) => id)
        .filter((id) => isRemote(role.map, shard, id)),
      // Only nodes in the shard's home region may verify a merge. A verifier counts the outputs' copies in its own
      // region, and only the copies in the home region matter.
      verifiers:
        merge === undefined || isRemote(role.map, shard, role.self) ? [] : this.#verifiersOf(shard, merge, role),
      verified: this.#verified.get(shard),
      nowMs: this.#context.clock.nowMs(),
      stepForMs: merge === undefined ? 0 : this.#stepForMs(shard, merge),
    };
  }

  #verifiersOf(shard: ShardId, merge: MergeRecord, { ring, placement }: NodeRole): readonly NodeId[] {
    const known = this.#verifiers.get(merge);
    if (known?.ringEpoch === ring.epoch) return known.nodes;
    const nodes = place(ring, `merge ${merge.id} of ${shard}`, placement.nodes.length);
    this.#verifiers.set(merge, { ringEpoch: ring.epoch, nodes });
    return nodes;
  }

  #stepForMs(shard: ShardId, merge: MergeRecord): number {
    const step = `${merge.id} ${merge.result === undefined ? 'started' : verifiedSteps(merge)}`;
    const nowMs = this.#context.clock.monotonicMs();
    const known = this.#steps.get(shard);
    if (known?.step === step) return nowMs - known.sinceMs;
    this.#steps.set(shard, { step, sinceMs: nowMs });
    return 0;
  }

  async #start(
    shard: ShardId,
    work: MergeWork,
    role: NodeRole,
    { chunks, slice }: Pick<MergeSources, 'chunks' | 'slice'>,
  ): Promise<void> {
    if (work.kind === 'propose') {
      await propose(this.#context, shard, work.command);
      return;
    }
    const { record } = work;
    const { policy, format } = this.#settings;
    const sources = { record, chunks, slice, isWanted: () => this.#isPending(shard, record.id) };
    const name = `${work.kind === 'merge' ? 'merge' : 'verification of merge'} ${record.id} of shard ${shard}`;
    if (work.kind === 'merge') {
      const job = { ...sources, clusterId: role.clusterId, shard, policy, format };
      if (this.#executed.get(shard) === record.id) return;
      this.#merges.start(name, async () =>
        this.#withBackoff(shard, async () => {
          if (await mergeChunks(this.#context, job)) this.#executed.set(shard, record.id);
        }),
      );
      return;
    }
    this.#verifications.start(name, async () =>
      this.#withBackoff(shard, async () => {
        // Another verifier has made progress while this task was queued, so the next round decides again.
        if (verifiedSteps(this.#latestMerge(shard)) > verifiedSteps(record)) return;
        const context = reportingProgress(this.#context, shard, record.id);
        const flaw = await verifyMerge(context, sources, work.result);
        if (flaw === undefined) {
          this.#verified.set(shard, record.id);
          return this.#context.observer.count('mergeVerified');
        }
        this.#context.observer.count('corrupt');
        this.#context.observer.failed(name, new Error(flaw));
        await propose(this.#context, shard, { type: 'mergeAbandoned', merge: record.id });
      }),
    );
  }

  /** Backs off after a failure, because each attempt costs log entries and reads. */
  async #withBackoff(shard: ShardId, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      // Usually, another verifier has finished first. A pause would delay the shard's next merge or slice.
      if (error instanceof MergeStoppedError) return;
      this.#pause(shard);
      throw error;
    }
  }

  #pause(shard: ShardId): void {
    this.#pausedUntilMs.set(shard, this.#context.clock.monotonicMs() + this.#settings.retryAfterMs);
  }

  #isPaused(shard: ShardId): boolean {
    return (this.#pausedUntilMs.get(shard) ?? 0) > this.#context.clock.monotonicMs();
  }

  #isPending(shard: ShardId, id: number): boolean {
    return !this.#stopped && this.#latestMerge(shard)?.id === id;
  }

  #latestMerge(shard: ShardId): MergeRecord | undefined {
    return this.#watch.latest.find((one) => one.shard === shard)?.records.merge;
  }
}
