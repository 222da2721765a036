// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { concatBytes, copyBytes, emptyBytes, keyAfter, toHex } from '@shortlink/common/bytes.ts';
import type { ChunkRange } from '../../../core/chunk/chunk-reader.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import { mergeRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { MergeOptions, SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import { RetainedRows } from '../../../core/chunk/rows/retained-rows.ts';
import { RowSum } from '../../../core/chunk/rows/row-sum.ts';
import { accountsFor, partOfTarget, rangesOfTarget } from '../../../core/chunk/rows/target-rows.ts';
import type { Target } from '../../../core/chunk/rows/target-rows.ts';
import { runsOf } from '../../../core/lifecycle/chunk-set.ts';
import { nothingOlder, witnessesOf } from '../../../core/lifecycle/merge-rules.ts';
import type { ChunkRecord, DroppedRows, MergeRecord } from '../../../core/lifecycle/types.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { headKeyOf, parseStreamKey } from '../../../core/statemachine/rows/stream-keys.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { rangesFrom, rowsOfRun } from '../read/rows-of-chunk.ts';

/** The merge has ended or was reassigned to another node, so this node's work on it is obsolete. */
export class MergeStoppedError extends Error {
  override readonly name = 'MergeStoppedError';
}

/** The part of its source's chunks that the target of a split takes in one merge; see `Division`. */
export interface Slice {
  readonly target: Target;
  /** A chunk key. */
  readonly start: Uint8Array;
  readonly endsBefore: NonNullable<MergeOptions['endsBefore']>;
}

export interface MergeSources {
  readonly record: MergeRecord;
  /** The chunk set of the shard or, for a slice, that of the source. */
  readonly chunks: readonly ChunkRecord[];
  readonly slice?: Slice | undefined;
  /** Returns false once the merge has ended. */
  readonly isWanted: () => boolean;
}

type RetainingOptions = MergeOptions & { readonly retention: RetainedRows };

/**
 * Merges the rows of several chunks, and tallies the dropped ones: superseded rows and deleted stream messages. The
 * result is the same on every node.
 */
export class MergedRows {
  /** Ordered from the newest rows to the oldest. */
  readonly inputs: readonly ChunkRecord[];
  readonly #context: ChunkContext;
  readonly #sources: MergeSources;
  readonly #sum: RowSum;
  #dropped = 0;
  #end: Uint8Array | undefined;

  /** @throws MergeStoppedError if an input is no longer in the chunk set. */
  constructor(context: ChunkContext, sources: MergeSources) {
    const names = new Set(sources.record.inputs);
    this.inputs = sources.chunks.filter(({ object }) => names.has(object.name));
    if (this.inputs.length < names.size) throw new MergeStoppedError('a merge input is no longer in the chunk set');
    this.#context = context;
    this.#sources = sources;
    this.#sum = new RowSum(context.codec);
  }

  async *read(): AsyncGenerator<readonly ChunkRow[]> {
    const { isWanted, chunks, record, slice } = this.#sources;
    const retention = new RetainedRows(record.headsAsOfMs);
    const dropped = (row: ChunkRow, remainder: ChunkRow | undefined): void => {
      if (remainder !== undefined) this.#sum.subtract(remainder);
      if (slice !== undefined && !accountsFor(slice.target, row)) return;
      this.#sum.add(row);
      if (remainder === undefined) this.#dropped++;
    };
    const options = { describe: describeStateRow, dropped, nothingOlder: nothingOlder(this.inputs, chunks), retention };
    const merged = slice === undefined ? this.#mergeWhole(options) : this.#mergeSlice(slice, options);
    for await (const rows of merged) {
      await this.#context.yieldThread();
      if (!isWanted()) throw new MergeStoppedError('the merge is no longer active');
      yield rows;
    }
  }

  /** The rows dropped so far. */
  get dropped(): DroppedRows {
    return { rows: this.#dropped, checksum: toHex(this.#sum.value()) };
  }

  /** The first key after a slice that has been read; undefined if it is the last one of its pass. */
  get end(): Uint8Array | undefined {
    return this.#end;
  }

  async *#mergeWhole(options: RetainingOptions): SortedRows {
    const witnesses = witnessesOf(this.#sources.record, this.#sources.chunks);
    if (witnesses.length === 0) return yield* this.#merge(this.inputs, [{ gte: emptyBytes }], options);
    const input = defined(this.inputs[0], 'input of an erasure');
    const chunks = [input, ...witnesses];
    const { firstKey, lastKey } = input.object;
    await this.#readHeadBefore(firstKey, chunks, options.retention);
    const all = [{ gte: firstKey, lt: keyAfter(lastKey) }];
    // Older runs supersede nothing, but may have the newest head of a stream, which a split copies before the messages.
    const streams = rangesFrom(Uint8Array.of(namespaces.stream), all);
    const runs = runsOf(chunks);
    const onlySource = runs.findIndex((run) => run.chunks.includes(input));
    const sources = runs.map((run, i) => rowsOfRun(this.#context, run, i <= onlySource ? all : streams));
    yield* mergeRows(sources, { ...options, onlySource });
  }

  async *#mergeSlice({ target, start, endsBefore }: Slice, options: RetainingOptions): SortedRows {
    const { retention } = options;
    await this.#readHeadBefore(start, this.inputs, retention);
    yield* this.#merge(this.inputs, rangesFrom(start, rangesOfTarget(target)), {
      ...options,
      retention: {
        remainderOf(row) {
          const part = partOfTarget(target, row);
          return part && retention.remainderOf(part);
        },
      },
      endsBefore: (key, readBytes) => {
        if (endsBefore(key, readBytes)) this.#end = copyBytes(key);
        return this.#end !== undefined;
      },
    });
  }

  /** A slice or an erasure can begin within a stream, whose head decides which messages are kept. */
  async #readHeadBefore(start: Uint8Array, chunks: readonly ChunkRecord[], retention: RetainedRows): Promise<void> {
    const stream = start[0] === namespaces.stream ? parseStreamKey(start.subarray(1)) : undefined;
    if (stream === undefined) return;
    const gte = concatBytes(start.subarray(0, 1), headKeyOf(stream));
    const newest = { describe: describeStateRow, dropped: () => {}, nothingOlder: () => false };
    for await (const heads of this.#merge(chunks, [{ gte, lt: keyAfter(gte) }], newest))
      for (const head of heads) retention.remainderOf(head);
  }

  #merge(chunks: readonly ChunkRecord[], ranges: readonly ChunkRange[], options: MergeOptions): SortedRows {
    // The key ranges within a run do not overlap, so one reader per run is enough.
    return mergeRows(
      runsOf(chunks).map((run) => rowsOfRun(this.#context, run, ranges)),
      options,
    );
  }
}
