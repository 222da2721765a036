// SPDX-License-Identifier: Apache-2.0
// A filler copies one source shard into one target shard while the source keeps serving.
//
// It scans all tiers page by page. Between pages, it finds the changed rows in the source's log, and recopies those
// that the scan has already passed. With each page, it also stores the scan position and log index in the target, so
// any node can resume the copy.
//
// If the target has adopted the source's chunks (`ChunkDivision`), the filler reads only the hot tier, and also copies
// the tombstones that hide rows in those chunks.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, concatBytes, emptyBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import { inheritedPart, namedAfterSource } from '../../core/chunk/rows/divided-rows.ts';
import { RetainedRows } from '../../core/chunk/rows/retained-rows.ts';
import type { ShardInfo } from '../../core/cluster/cluster-map.ts';
import { isOrigin, originKey } from '../../core/links/events/link-origin.ts';
import { historySuffix } from '../../core/links/rows/link-history.ts';
import { earlierPlace } from '../../core/statemachine/commands/events/record-runs.ts';
import { isIndexed, staleIndexRows } from '../../core/statemachine/commands/resharding/inherit-row.ts';
import type { ReadResultOf, WantedRows } from '../../core/statemachine/reads/base/reads.ts';
import { copyMaxRows } from '../../core/statemachine/reads/read-copies.ts';
import { positionAfterNamespace, scanPositionOf, rowAtPosition } from '../../core/statemachine/rows/copied-row.ts';
import type { CopiedRow, IndexTombstone, RowName } from '../../core/statemachine/rows/copied-row.ts';
import { isRun, runKey, runKeys } from '../../core/statemachine/rows/event-run.ts';
import type { RunPlace } from '../../core/statemachine/rows/event-run.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { decodeKvValue } from '../../core/statemachine/rows/kv-row.ts';
import { latin1 } from '../../core/statemachine/rows/point-id.ts';
import { inRange } from '../../core/statemachine/rows/routing-range.ts';
import { routingKeyOfRow, suffixBounds } from '../../core/statemachine/rows/row-owner.ts';
import { streamBatchKey } from '../../core/statemachine/rows/stream-keys.ts';
import type { BatchSpan, FillProgress } from '../../core/statemachine/state/resharding-state.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import type { ShardCalls } from './shard-calls.ts';
import { StepError } from './shard-calls.ts';

/** The outcome of one round. */
export interface Round {
  /** True once the scan is complete, so that only changes remain. */
  readonly isScanned: boolean;
  /** The rows and bytes that had changed since the previous round. */
  readonly changedRows: number;
  readonly changedBytes: number;
  /**
   * The ID of the resharding that closed the source shard. Undefined until the source is closed and the target has all
   * of its data.
   */
  readonly finalFor: ShardId | undefined;
}

/** The rows that the source's log entries up to `index` have changed, and the source's state at or after that index. */
interface Backlog {
  readonly state: ShardState;
  readonly index: number;
  readonly size: number;
  readonly wanted: readonly WantedRows[];
}

/** Bounds the memory of a round. */
const backlogMaxRows = 50_000;
const logReadsMax = 200;
/** Bounds the rows per request, which must fit into one message. */
const wantedMax = copyMaxRows;

export class Filler {
  readonly #calls: ShardCalls;
  readonly #from: ShardId;
  readonly #into: ShardInfo;
  readonly #onProgress: () => void;
  /** True if the target already has the rows of the source's chunks. */
  readonly #isHot: boolean;
  #progress: FillProgress;
  #source: ShardState;
  /** Filters out the rows that a chunk merge would drop. It remembers the head of the stream being scanned. */
  readonly #retained: RetainedRows;

  private constructor(options: FillerOptions, progress: FillProgress, source: ShardState) {
    const { calls, from, into, onProgress, dividesChunks } = options;
    this.#isHot = dividesChunks && source.chunkSetVersion > 0;
    this.#calls = calls;
    this.#from = from;
    this.#into = into;
    this.#onProgress = onProgress;
    this.#progress = progress;
    this.#source = source;
    this.#retained = new RetainedRows(options.retentionMs(source.timeMs));
  }

  /** Resumes from the progress stored in the target, or starts a new copy. After any `StepError`, open a new filler. */
  static async open(options: FillerOptions): Promise<Filler> {
    const { calls, from, into } = options;
    const target = await calls.stateOf(into.id);
    const source = await calls.stateOf(from);
    if (source.fill !== undefined) throw new StepError(`shard ${from} has not opened yet`);
    const stored = target.fill?.find((progress) => progress.from === from);
    const { appliedIndex: index, revision } = source;
    const start = { from, sequence: 0, index, revision, place: emptyBytes, rows: 0, bytes: 0, timeMs: 0 };
    const filler = new Filler(options, stored ?? start, source);
    if (stored === undefined) await filler.#inherit([], revision, { timeMs: filler.#startMs() });
    return filler;
  }

  /**
   * Returns the shard time that the target keeps while it is filled. Chunk merges assume that no hot row is older
   * (`coveredUntilMs`), and would otherwise expire an adopted stream whose head was refreshed in the hot tier.
   */
  #startMs(): number {
    const { generations, timeMs } = this.#source;
    const started = this.#isHot ? generations.filter(({ rows }) => rows > 0).map(({ startedAtMs }) => startedAtMs) : [];
    return Math.max(1, Math.min(timeMs, ...started));
  }

  /** Copies the changes since the previous round, and then continues the scan. */
  async round(): Promise<Round> {
    const { state, index, size, wanted } = await this.#readBacklog();
    this.#source = state;
    const bytesBefore = this.#progress.bytes;
    const isWhole = index >= state.appliedIndex;
    const reached = { index, revision: isWhole ? state.revision : this.#progress.revision };
    const wasScanned = rowAtPosition(this.#progress.place) === undefined;
    await this.#copyChanges(wanted, reached, wasScanned);
    const changedBytes = this.#progress.bytes - bytesBefore;
    // Scan at least as many pages as were needed to copy the changes, so that the scan advances even under a heavy
    // write load.
    for (let pages = 0; pages <= wanted.length / copyMaxRows; pages++) await this.#copyPage(reached);
    const isFinal = wasScanned && isWhole && state.closure?.isClosed === true;
    return {
      isScanned: wasScanned,
      changedRows: isWhole ? size : backlogMaxRows,
      changedBytes,
      finalFor: isFinal ? state.closure?.id : undefined,
    };
  }

  async #readBacklog(): Promise<Backlog> {
    const rows = new Map<string, RowName>();
    const streams = new Set<string>();
    let runsFrom: RunPlace | undefined;
    for (let after = this.#progress.index, reads = 1; ; reads++) {
      const { state, touched } = await this.#calls.read(this.#from, { type: 'copyState', after });
      if (touched === undefined)
        throw new StepError(
          `the log of shard ${this.#from} was compacted before it was copied; raise raft.compactBytes and raft.compactEntries`,
          true,
        );
      for (const row of touched.rows.flatMap(withCompanions)) rows.set(latin1(scanPositionOf(row)), row);
      for (const name of touched.streams) streams.add(name);
      if (touched.runsFrom !== undefined) runsFrom = earlierPlace(runsFrom, touched.runsFrom);
      after = touched.index;
      const size = rows.size + streams.size;
      if (after < state.appliedIndex && size < backlogMaxRows && reads < logReadsMax) continue;
      const changed = [...rows.keys()].sort().map((id) => defined(rows.get(id), 'row'));
      const wanted = [
        ...changed.filter((row) => this.#isCopied(row)).map((row): WantedRows => ({ kind: 'row', ...row })),
        ...[...streams].flatMap((name) => this.#tailOf(name)),
        ...(runsFrom === undefined ? [] : this.#runsFrom(runsFrom)),
      ];
      return { state, index: after, size, wanted };
    }
  }

  /**
   * Returns whether the row belongs to the target and the scan has passed it. A row ahead of the scan must not be
   * copied early, because its later deletion would be missed.
   */
  #isCopied(row: RowName): boolean {
    // The scan reads idempotency rows by epoch, so compare only their namespace with the scan position. These rows are
    // never deleted individually.
    const name = row.namespace === namespaces.idempotency ? { ...row, suffix: emptyBytes } : row;
    return this.#owns(row) && compareBytes(scanPositionOf(name), this.#progress.place) < 0;
  }

  #owns({ namespace, suffix }: RowName): boolean {
    const key = routingKeyOfRow(namespace, suffix);
    return key === undefined || inRange(this.#into, key);
  }

  /** Returns a request for a stream's new messages, limited to the keys that the scan has already passed. */
  #tailOf(name: string): readonly WantedRows[] {
    const first = { namespace: namespaces.stream, suffix: streamBatchKey(name, 0) };
    if (!this.#isCopied(first)) return [];
    const end = { ...first, suffix: streamBatchKey(name, Number.MAX_SAFE_INTEGER) };
    const lt = this.#isCopied(end) ? end.suffix : this.#progress.place.subarray(1);
    return [{ kind: 'tail', ...first, lt, afterRevision: this.#progress.revision }];
  }

  /** Like `#tailOf`, for new event runs. */
  #runsFrom(place: RunPlace): readonly WantedRows[] {
    const first = { namespace: namespaces.record, suffix: runKey(place) };
    if (!this.#isCopied(first)) return [];
    const { place: scanned } = this.#progress;
    const isPassed = compareBytes(scanPositionOf({ ...first, suffix: runKeys.lt }), scanned) <= 0;
    return [{ kind: 'range', ...first, lt: isPassed ? runKeys.lt : scanned.subarray(1) }];
  }

  /**
   * @param mustRecord whether to store `reached` in the target even if there are no rows to copy. This is needed once
   * the scan has finished, because no later page will store `reached`.
   */
  async #copyChanges(all: readonly WantedRows[], reached: Partial<FillProgress>, mustRecord: boolean): Promise<void> {
    if (all.length === 0 && mustRecord && reached.index !== this.#progress.index)
      await this.#inherit([], this.#source.revision, reached);
    for (let left = all; left.length > 0;) {
      const wanted = left.slice(0, wantedMax);
      const { rows, rest, revision } = await this.#read(wanted);
      left = [...rest, ...left.slice(wantedMax)];
      await this.#inherit(rows.map(withoutTombstone), revision, left.length === 0 ? reached : {});
    }
  }

  async #copyPage(reached: Partial<FillProgress>): Promise<void> {
    const next = rowAtPosition(this.#progress.place);
    if (next === undefined) return;
    const { namespace } = next;
    const { gte, lt } = suffixBounds(namespace, this.#into);
    const suffix = compareBytes(next.suffix, gte) > 0 ? next.suffix : gte;
    const { rows, rest, revision } = await this.#read([{ kind: 'range', namespace, suffix, lt }]);
    const owned = rows.filter((row) => this.#owns(row));
    const kept = this.#isHot
      ? owned.map(withoutTombstone)
      : owned.map((row) => withoutTombstone(this.#remainderOf(row))).filter(({ value }) => value !== undefined);
    const place = rest[0] === undefined ? positionAfterNamespace(namespace) : scanPositionOf(rest[0]);
    await this.#inherit(kept, revision, { ...reached, place });
  }

  async #read(rows: readonly WantedRows[]): Promise<ReadResultOf<'copyRows'>> {
    const wanted = this.#isHot ? rows.map((row) => ({ ...row, isHot: true })) : rows;
    return this.#calls.read(this.#from, { type: 'copyRows', wanted });
  }

  /**
   * Returns the tombstones that `rows` need in the target's indexes. The target derives index rows as it applies an
   * entry, and cannot look up the previous versions in its chunks then. Without these tombstones, a purged link would
   * keep its creator's ID in the index.
   */
  async #staleIndexRows(rows: readonly CopiedRow[], revision: Revision): Promise<IndexTombstone[]> {
    const form = { hasTimeIndex: this.#source.hasTimeIndex, revision };
    const stale: IndexTombstone[] = [];
    for (let left = rows.filter(isIndexed); left.length > 0;) {
      const wanted = left.map(({ namespace, suffix }): WantedRows => ({ kind: 'row', namespace, suffix }));
      const { rows: stored } = await this.#calls.read(this.#into.id, { type: 'copyRows', wanted });
      for (const [i, { value }] of stored.entries())
        if (value !== undefined) stale.push(...staleIndexRows(form, defined(left[i], 'row'), value));
      left = left.slice(stored.length);
    }
    return stale;
  }

  #remainderOf(row: CopiedRow): CopiedRow {
    const { namespace, suffix, value } = row;
    if (value === undefined || (namespace !== namespaces.stream && namespace !== namespaces.record)) return row;
    const key = concatBytes(Uint8Array.of(namespace), suffix);
    return { namespace, suffix, value: this.#retained.remainderOf({ key, value })?.value };
  }

  async #inherit(copied: readonly CopiedRow[], revision: Revision, reached: Partial<FillProgress>): Promise<void> {
    const divided = copied
      .flatMap((row) => inheritedPart(row, (key) => inRange(this.#into, key)) ?? [])
      // Runs and origins are deleted only after they have expired, so their absence needs no tombstone.
      .filter((row) => row.value !== undefined || !(isRun(row) || isOrigin(row)));
    // Segments and runs keep their names over adopted chunks, because a tombstone must hide them there.
    const rows = this.#isHot ? divided : divided.map((row) => namedAfterSource(row, this.#from));
    const stale = this.#isHot ? await this.#staleIndexRows(rows, revision) : [];
    const before = this.#progress;
    const progress = {
      ...before,
      ...reached,
      sequence: before.sequence + 1,
      rows: before.rows + rows.filter(({ namespace }) => namespace !== namespaces.idempotency).length,
      bytes: rows.reduce((sum, { suffix, value }) => sum + suffix.length + (value?.length ?? 0), before.bytes),
      timeMs: reached.timeMs ?? Math.max(1, this.#source.timeMs),
    };
    const batchSpan = spanWithin(this.#into, this.#source.batchSpan);
    const result = await this.#calls.write(this.#into.id, {
      type: 'inherit',
      progress,
      revision,
      batchSpan,
      rows: [...stale, ...rows],
    });
    if (result?.kind !== 'nothing') throw new StepError(`another node has advanced shard ${this.#into.id}`);
    this.#progress = progress;
    this.#onProgress();
  }
}

export interface FillerOptions {
  readonly calls: ShardCalls;
  readonly from: ShardId;
  readonly into: ShardInfo;
  /** If true, the `ChunkDivision` must be done. */
  readonly dividesChunks: boolean;
  /** Returns the time at which age limits are evaluated, given the source's shard time. */
  readonly retentionMs: (shardTimeMs: number) => number;
  /** Called after the target has applied each command. */
  readonly onProgress: () => void;
}

/**
 * Returns `span` (the key range that batches have written), or undefined if `span` is entirely outside the target's
 * range. If the target inherited a span outside its range, its own batches would widen that span until harmless splits
 * were rejected.
 */
function spanWithin({ start, end }: ShardInfo, span: BatchSpan | undefined): BatchSpan | undefined {
  if (span === undefined || compareBytes(span.greatest, start) < 0) return undefined;
  return end === undefined || compareBytes(span.least, end) < 0 ? span : undefined;
}

/**
 * Returns the row and, if it is a link, the link's history and origin. The history must not be in an older generation
 * than the link, and the log does not name the origin.
 */
function withCompanions(row: RowName): readonly RowName[] {
  if (row.namespace !== namespaces.link) return [row];
  const code = fromUtf8(row.suffix);
  return [row, ...[historySuffix(code), originKey(code)].map((suffix) => ({ namespace: namespaces.record, suffix }))];
}

/**
 * Turns a tombstone into a removal, for which the target writes its own tombstone if it has older tiers. Link
 * tombstones are kept, because they prevent code reuse.
 */
function withoutTombstone(row: CopiedRow): CopiedRow {
  const { namespace, value } = row;
  if (value === undefined || namespace === namespaces.link || namespace === namespaces.idempotency) return row;
  return decodeKvValue(value).value === undefined ? { ...row, value: undefined } : row;
}
