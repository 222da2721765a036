// SPDX-License-Identifier: Apache-2.0
// Divides the segments of a fold into slices that fit in memory. A long backlog is not scanned for each slice: one
// scan keeps the names of its segments, and each slice reads its own by key.
import type { RecordEntry } from '../../../../core/statemachine/reads/base/reads.ts';
import { recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import type { StoredClicks } from '../../click-storage/stored-clicks.ts';
import { batchesOf } from './batches.ts';

interface Listed extends Pick<RecordEntry, 'id' | 'revision'> {
  readonly bytes: number;
}

/** A forwarded read must fit into one peer frame. */
const readMaxBytes = 2 * 1024 * 1024;
const bytesOf = ({ bytes }: Listed): number => bytes;

export class SegmentSlices {
  readonly #maxBytes: number;
  readonly #listed: Listed[] = [];
  /** Undefined once the segments exceed one slice. */
  #segments: RecordEntry[] | undefined = [];
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  add(segment: RecordEntry): void {
    const { id, revision, value } = segment;
    this.#listed.push({ id, revision, bytes: value.length });
    this.#bytes += value.length;
    if (this.#bytes > this.#maxBytes) this.#segments = undefined;
    this.#segments?.push(segment);
  }

  /** Yields the slices in the order of their revisions, without segments that another fold has deleted meanwhile. */
  async *read(
    stored: StoredClicks,
  ): AsyncGenerator<{ readonly segments: readonly RecordEntry[]; readonly isLast: boolean }> {
    if (this.#segments !== undefined) {
      yield { segments: this.#segments, isLast: true };
      return;
    }
    const slices = batchesOf(
      this.#listed.toSorted((a, b) => a.revision - b.revision),
      this.#maxBytes,
      bytesOf,
    );
    for (const slice of slices) {
      const segments: RecordEntry[] = [];
      for (const part of batchesOf(slice, readMaxBytes, bytesOf))
        for (const segment of await stored.records(part.map(({ id }) => recordSuffix('clickSegment', id))))
          if (segment !== undefined) segments.push(segment);
      yield { segments, isLast: slice === slices.at(-1) };
    }
  }
}
