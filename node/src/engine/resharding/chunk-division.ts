// SPDX-License-Identifier: Apache-2.0
// Directs the first part of a split in a cluster with an object store, in which the targets take the source's chunks.
//
// The source is pinned, and the targets divide its chunks in a first pass. Further passes take the generations that the
// source has retired in the meantime. Once few remain, the source holds its hot rows, so that a last pass leaves
// exactly those rows to copy. The chunk threads do the work, and the shards store all progress (docs/spec/splits.md).
import { defined } from '@shortlink/common/assert.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Resharding } from '../../core/cluster/cluster-map.ts';
import { bytesOf } from '../../core/lifecycle/choose-merge.ts';
import { defaultChunkFormat } from '../../core/lifecycle/default-format.ts';
import { inputsOfPass, isDividedExactly } from '../../core/lifecycle/division.ts';
import type { Division, Pass } from '../../core/lifecycle/division.ts';
import { coveredUntilMs, verifiedSteps } from '../../core/lifecycle/merge-rules.ts';
import type { ChunkRecord } from '../../core/lifecycle/types.ts';
import type { LifecycleView } from '../../core/lifecycle/view.ts';
import { waitingGenerationsMax } from '../../core/lifecycle/when-to-seal.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { allAfterSettled, StepError } from './shard-calls.ts';
import type { ShardCalls } from './shard-calls.ts';
import type { TimeLimits } from './time-limits.ts';

export interface ChunkDivisionOptions {
  readonly calls: ShardCalls;
  readonly observer: Pick<EngineObserver, 'log'>;
  readonly resharding: Resharding;
  /** See `FillerOptions`. */
  readonly retentionMs: (shardTimeMs: number) => number;
  readonly limits: Pick<TimeLimits, 'advanced' | 'stalledMs'>;
}

/** `again` means that the next step is due at once. */
type Outcome = 'done' | 'again' | 'waiting';

/** The source holds its hot rows once the undivided chunks are this small. */
const lastPassMaxBytes = 8 * 1024 * 1024;
/**
 * A hot tier above `hotMaxBytes` is uploaded before the last pass, because dividing rows costs much less than copying
 * them. This is only an optimization, so the number of uploads and the wait for each are limited.
 */
export const upload = { hotMaxBytes: 16 * 1024 * 1024, attemptsMax: 2, waitMaxMs: 3 * minuteMs };
/** The source does not hold more sealed generations than this, because it would reject writes until the switch. */
const heldGenerationsMax = waitingGenerationsMax / 2;
/** A backlog that outlasts the retirement of this many generations is being refilled, so waiting might never end. */
const backlogRetirementsMax = 2 * waitingGenerationsMax;

/** How far a target has got. Each pass and each slice raises `chunkSetVersion`. */
interface TargetProgress extends Pick<ShardState, 'lifecycleVersion' | 'chunkSetVersion'> {
  /** The furthest verification of the current slice, so that a slice that fails repeatedly counts only once. */
  readonly steps: number;
}

export class ChunkDivision {
  readonly #options: ChunkDivisionOptions;
  readonly #source: ShardId;
  readonly #progress = new Map<ShardId, TargetProgress>();
  /** The source's chunk set versions when it first and last had too many sealed generations. */
  #backlog: { readonly first: number; readonly last: number } | undefined;
  #uploads = 0;
  #awaitedGeneration: number | undefined;

  constructor(options: ChunkDivisionOptions) {
    this.#options = options;
    this.#source = defined(options.resharding.from[0], 'source');
  }

  /**
   * Takes the steps that are due. Returns true once the source holds its hot rows, and the targets have all other rows.
   * @throws StepError
   */
  async isDone(): Promise<boolean> {
    let outcome: Outcome = 'again';
    while (outcome === 'again') outcome = await this.#step();
    return outcome === 'done';
  }

  async #step(): Promise<Outcome> {
    const { resharding } = this.#options;
    const targets = await allAfterSettled(resharding.into.map(async ({ id }) => this.#observe(id)));
    if (targets.some(({ fill }) => fill?.length !== 0)) return 'done';
    // The first target's log decides each pass, so that concurrent drivers cannot give the targets different ones.
    const pass = targets[0]?.division?.pass;
    const behind = resharding.into.find((_, i) => targets[i]?.division?.pass.lastGeneration !== pass?.lastGeneration);
    if (pass !== undefined && behind !== undefined) return this.#begin(behind.id, pass);
    const divisions = targets.flatMap(({ division }) => division ?? []);
    if (behind !== undefined || divisions.some(({ place }) => place !== undefined)) return 'waiting';
    return this.#betweenPasses(divisions);
  }

  /** Returns the state of a target, and notes whether it has advanced. */
  async #observe(target: ShardId): Promise<ShardState> {
    const { calls, limits } = this.#options;
    const state = await calls.stateOf(target);
    const before = this.#progress.get(target);
    if (before?.lifecycleVersion === state.lifecycleVersion) return state;
    const { view } = await calls.read(target, { type: 'lifecycle', knownVersion: 0 });
    const { lifecycleVersion, chunkSetVersion } = view;
    const isSameSlice = before?.chunkSetVersion === chunkSetVersion;
    const steps = Math.max(isSameSlice ? before.steps : 0, verifiedSteps(view.records?.merge));
    if (before !== undefined && (!isSameSlice || steps > before.steps)) limits.advanced();
    this.#progress.set(target, { lifecycleVersion, chunkSetVersion, steps });
    return state;
  }

  async #betweenPasses(divisions: readonly Division[]): Promise<Outcome> {
    const { calls, resharding, observer } = this.#options;
    const { pin } = await calls.stateOf(this.#source);
    if (pin?.resharding !== resharding.id) return this.#pin(false);
    const { view } = await calls.read(this.#source, { type: 'lifecycle', knownVersion: 0 });
    const chunks = view.records?.chunks ?? [];
    const previous = divisions[0]?.pass;
    const firstGeneration = (previous?.lastGeneration ?? 0) + 1;
    const divided = chunks.filter(({ lastGeneration }) => lastGeneration < firstGeneration);
    if (!isDividedExactly(divided, divisions))
      throw new StepError(`the rows of the new chunks do not add up to those of shard ${this.#source}`, true);
    const rest = chunks.filter(({ lastGeneration }) => lastGeneration >= firstGeneration);
    if (pin.holdsHotRows && rest.length === 0) {
      if (divided.length > 0)
        observer.log('info', `divided the chunks of shard ${this.#source}`, { bytes: bytesOf({ chunks: divided }) });
      return 'done';
    }
    if (!pin.holdsHotRows && isLastPass(rest, previous && inputsOfPass(previous, chunks)))
      return (await this.#awaitsUpload(view)) ? 'waiting' : this.#pin(true);
    const timeMs = this.#options.retentionMs(view.timeMs);
    return this.#begin(resharding.id, {
      firstGeneration,
      lastGeneration: Math.max(...rest.map(({ lastGeneration }) => lastGeneration)),
      sourceVersion: view.chunkSetVersion,
      headsAsOfMs: coveredUntilMs({ inputs: rest.map(({ object }) => object.name) }, { ...view, chunks, timeMs }),
    });
  }

  async #awaitsUpload({ generations, chunkSetVersion }: LifecycleView): Promise<boolean> {
    const { calls, limits } = this.#options;
    if (generations.length - 1 > heldGenerationsMax) {
      // Only retirements raise the version of a pinned shard.
      const { first = chunkSetVersion, last = chunkSetVersion } = this.#backlog ?? {};
      if (chunkSetVersion - first >= backlogRetirementsMax)
        throw new StepError(`writes to shard ${this.#source} arrive faster than they can be uploaded`, true);
      if (chunkSetVersion > last) limits.advanced();
      this.#backlog = { first, last: chunkSetVersion };
      return true;
    }
    if (this.#awaitedGeneration !== undefined) {
      // This includes the time that earlier leaders have waited, so the wait ends before the split would be abandoned.
      if (generations.some(({ id }) => id === this.#awaitedGeneration)) return limits.stalledMs < upload.waitMaxMs;
      this.#awaitedGeneration = undefined;
      limits.advanced();
    }
    const hotBytes = generations.reduce((sum, { bytes }) => sum + bytes, 0);
    const newest = generations.find(({ rows }) => rows > 0);
    if (newest === undefined || hotBytes <= upload.hotMaxBytes || this.#uploads >= upload.attemptsMax) return false;
    await calls.write(this.#source, { type: 'seal', generation: newest.id, format: defaultChunkFormat });
    this.#uploads++;
    this.#awaitedGeneration = newest.id;
    return true;
  }

  async #pin(holdsHotRows: boolean): Promise<Outcome> {
    return this.#propose(this.#source, { type: 'pin', resharding: this.#options.resharding.id, holdsHotRows });
  }

  async #begin(target: ShardId, pass: Pass): Promise<Outcome> {
    return this.#propose(target, { type: 'divide', pass });
  }

  async #propose(shard: ShardId, command: Command): Promise<Outcome> {
    const result = await this.#options.calls.write(shard, command);
    return result?.kind === 'lifecycle' && result.verdict === 'done' ? 'again' : 'waiting';
  }
}

/** Returns whether further passes would gain little: the remaining chunks are small, or do not shrink quickly. */
function isLastPass(rest: readonly ChunkRecord[], previous: readonly ChunkRecord[] | undefined): boolean {
  if (previous === undefined) return rest.length === 0;
  const bytes = bytesOf({ chunks: rest });
  return bytes <= lastPassMaxBytes || 2 * bytes > bytesOf({ chunks: previous });
}
