// SPDX-License-Identifier: Apache-2.0
// Buffers visits and commits them as segments, exactly once. A batch becomes one segment for each partition in it.
import { assert } from '@shortlink/common/assert.ts';
import type { BatchId } from '../../../core/statemachine/commands/series/add-counts.ts';
import { addCell } from '../../../core/statemachine/rows/click-cells.ts';
import type { Cells } from '../../../core/statemachine/rows/click-cells.ts';
import { entriesPerSeriesMax } from '../../../core/statemachine/rows/click-position.ts';
import { encodeSegment, partitionOf } from '../../../core/statemachine/rows/click-records.ts';
import { seriesIdProblem } from '../../../core/statemachine/rows/series-row.ts';
import { bounded, countOfCells } from '../../click-storage/combinations.ts';
import { BatchBuffer } from '../../series/batch-buffer.ts';
import type { BufferOptions } from '../../series/batch-buffer.ts';
import type { Addition, PendingItem } from '../../series/shard-queue.ts';

export interface ClickAddition extends Addition {
  readonly quarter: number;
  /** Visits by combination. */
  readonly counts: ReadonlyMap<string, number>;
}

export type ClickBuffer = BatchBuffer<ClickAddition, PendingClicks>;

/** Estimates of heap usage in V8. */
const itemBytes = 800;
const cellBytes = 150;
const unboundedCellsMax = 16_000;

/** The uncommitted visits of one series in one UTC hour. */
class PendingClicks implements PendingItem<ClickAddition> {
  readonly series: string;
  readonly partition: number;
  readonly waiters = new Set<(isCommitted: boolean) => void>();
  sentAs: readonly BatchId[] = [];
  count = 0;
  bytes = itemBytes;
  readonly rows = 1;
  cells: Cells = new Map();
  readonly #hour: number;

  constructor({ series, quarter }: ClickAddition) {
    this.series = series;
    this.partition = partitionOf(series);
    this.#hour = Math.floor(quarter / 4);
  }

  accepts({ quarter }: ClickAddition): boolean {
    return Math.floor(quarter / 4) === this.#hour;
  }

  add({ quarter, counts, count = 1 }: ClickAddition): void {
    this.count += count;
    for (const [combination, visits] of counts) addCell(this.cells, quarter, combination, visits);
    if (countOfCells(this.cells) > unboundedCellsMax) this.cells = bounded(this.cells);
    this.bytes = itemBytes + cellBytes * countOfCells(this.cells);
  }
}

export function newClickBuffer(options: BufferOptions): ClickBuffer {
  return new BatchBuffer(options, {
    batchMax: { rows: entriesPerSeriesMax, bytes: 2 * 1024 * 1024 },
    check: ({ series }: ClickAddition) =>
      assert(seriesIdProblem(series) === undefined, 'a click series has a valid ID'),
    newItem: (addition: ClickAddition) => new PendingClicks(addition),
    // A large flush needs several batches. In this order, it still writes about one segment per partition.
    order: (a, b) => a.partition - b.partition,
    commandOf: (id, earlier, items) => ({
      type: 'appendClicks',
      ...id,
      earlier,
      slotMs: Math.floor(options.clock.nowMs()),
      segments: [...Map.groupBy(items, (item) => item.partition)].map(([partition, group]) => ({
        partition,
        value: encodeSegment(group.map(({ series, cells }) => ({ series, cells: bounded(cells) }))),
      })),
      coldLookups: [],
    }),
  });
}
