// SPDX-License-Identifier: Apache-2.0
// Buffers visits and commits them as segments, exactly once. A batch becomes one segment for each partition in it,
// and one event for each link that reports its clicks.
import { assert } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import type { ClickReport } from '../../../../core/links/clicks/commands/click-reports.ts';
import { addCellList, listCells } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { CellList, Cells } from '../../../../core/links/clicks/rows/click-cells.ts';
import { encodeCellLists, partitionOf } from '../../../../core/links/clicks/rows/click-records.ts';
import type { BatchId } from '../../../../core/statemachine/commands/series/add-counts.ts';
import { commandMaxRows } from '../../../../core/statemachine/commands/series/series-rows.ts';
import { entriesPerSeriesMax } from '../../../../core/statemachine/rows/click-position.ts';
import { clickIdPrefix } from '../../../../core/statemachine/rows/event-row.ts';
import { seriesIdProblem } from '../../../../core/statemachine/rows/series-row.ts';
import { BatchBuffer } from '../../../data/series/batch-buffer.ts';
import type { BufferOptions } from '../../../data/series/batch-buffer.ts';
import type { Addition, PendingItem } from '../../../data/series/shard-queue.ts';
import { bounded, boundedList, countOfCells, quarterMs } from '../../click-storage/combinations.ts';

export interface ClickAddition extends Addition {
  readonly quarter: number;
  /** The visits, which are all in that quarter hour. */
  readonly cells: CellList;
  /** The visits among them that need an event. */
  readonly report?: Omit<ClickReport, 'id' | 'series'> | undefined;
}

export interface ClickBufferOptions extends BufferOptions {
  /** The retention of events. Without one, no clicks are reported. */
  readonly eventsKeepMs?: number | undefined;
}

export type ClickBuffer = BatchBuffer<ClickAddition, PendingClicks>;

/** Estimates of heap usage in V8. */
const itemBytes = 800;
const cellBytes = 150;
const unboundedCellsMax = 16_000;
/** An event needs a cold lookup, and a command can have fewer of those than entries. */
const rowsPerReport = Math.ceil(entriesPerSeriesMax / commandMaxRows);
const notSent: readonly BatchId[] = [];

/** The uncommitted visits of one series in one UTC hour. */
class PendingClicks implements PendingItem<ClickAddition> {
  readonly series: string;
  readonly partition: number;
  sentAs = notSent;
  count = 0;
  bytes = itemBytes;
  report: ClickReport | undefined;
  /** Most series get one addition per commit, whose list is kept as it is. Further additions are summed in maps. */
  #cells: CellList | Cells | undefined;
  readonly #hour: number;
  readonly #options: ClickBufferOptions;

  constructor({ series, quarter }: ClickAddition, options: ClickBufferOptions) {
    this.#options = options;
    this.series = series;
    this.partition = partitionOf(series);
    this.#hour = Math.floor(quarter / 4);
  }

  get rows(): number {
    return this.report === undefined ? 1 : rowsPerReport;
  }

  get cells(): CellList {
    return this.#cells instanceof Map ? listCells(this.#cells) : (this.#cells ?? []);
  }

  accepts({ quarter, report }: ClickAddition): boolean {
    if (report === undefined || this.report === undefined) return Math.floor(quarter / 4) === this.#hour;
    const { creatorId, externalId, atMs } = this.report;
    return (
      Math.floor(atMs / quarterMs) === quarter && creatorId === report.creatorId && externalId === report.externalId
    );
  }

  add({ series, cells, count = 1, report }: ClickAddition): void {
    const { eventsKeepMs = 0, random } = this.#options;
    if (report !== undefined && eventsKeepMs > 0) {
      const earlier = this.report ?? { ...report, id: clickIdPrefix + toHex(random.bytes(10)), series, count: 0 };
      this.report = { ...earlier, count: earlier.count + report.count };
    }
    this.count += count;
    if (this.#cells === undefined && cells.length <= unboundedCellsMax) {
      this.#cells = cells;
      this.bytes = itemBytes + cellBytes * cells.length;
      return;
    }
    const sums = addCellList(this.#cells instanceof Map ? this.#cells : addCellList(new Map(), this.cells), cells);
    this.#cells = countOfCells(sums) > unboundedCellsMax ? bounded(sums) : sums;
    this.bytes = itemBytes + cellBytes * countOfCells(this.#cells);
  }
}

export function newClickBuffer(options: ClickBufferOptions): ClickBuffer {
  const { eventsKeepMs: keepMs = 0 } = options;
  const eventsOf = (items: readonly PendingClicks[]) => {
    const reports = items.map(({ report }) => report).filter((report) => report !== undefined);
    return reports.length === 0 ? undefined : { keepMs, reports };
  };
  return new BatchBuffer(options, {
    batchMax: { rows: entriesPerSeriesMax, bytes: 2 * 1024 * 1024 },
    check: ({ series }: ClickAddition) =>
      assert(seriesIdProblem(series) === undefined, 'a click series has a valid ID'),
    newItem: (addition: ClickAddition) => new PendingClicks(addition, options),
    // A large flush needs several batches. In this order, it still writes about one segment per partition.
    order: (a, b) => a.partition - b.partition,
    commandOf: (id, earlier, items) => ({
      type: 'appendClicks',
      ...id,
      earlier,
      slotMs: Math.floor(options.clock.nowMs()),
      segments: [...Map.groupBy(items, (item) => item.partition)].map(([partition, group]) => ({
        partition,
        value: encodeCellLists(group.map(({ series, cells }) => ({ series, cells: boundedList(cells) }))),
      })),
      events: eventsOf(items),
      coldLookups: [],
    }),
  });
}
