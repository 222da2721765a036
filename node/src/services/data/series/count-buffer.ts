// SPDX-License-Identifier: Apache-2.0
// Buffers additions to the sums of series, and commits them with `addCounts`.
import { assert } from '@shortlink/common/assert.ts';
import { seriesEndMs } from '@shortlink/common/data/series.ts';
import { sumsProblem } from '../../../core/statemachine/commands/series/series-delta.ts';
import { commandMaxRows } from '../../../core/statemachine/commands/series/series-rows.ts';
import { seriesIdProblem } from '../../../core/statemachine/rows/series-row.ts';
import { BatchBuffer } from './batch-buffer.ts';
import type { BufferOptions } from './batch-buffer.ts';
import { PendingSeries } from './pending-series.ts';
import type { CountAddition } from './pending-series.ts';

export type CountBuffer = BatchBuffer<CountAddition, PendingSeries>;

export function newCountBuffer(options: BufferOptions): CountBuffer {
  return new BatchBuffer(options, {
    batchMax: { rows: commandMaxRows, bytes: 1024 * 1024 },
    check({ series, atMs, sums, totals = [] }: CountAddition) {
      const problem = seriesIdProblem(series) ?? sumsProblem(sums) ?? sumsProblem(totals);
      assert(problem === undefined, problem ?? '');
      assert(Number.isInteger(atMs) && atMs >= 0 && atMs < seriesEndMs, 'an addition is between 1970 and 9999');
    },
    newItem: (addition) => new PendingSeries(addition),
    commandOf: (id, earlier, items) => {
      return { type: 'addCounts', ...id, earlier, deltas: items.map(({ delta }) => delta), coldLookups: [] };
    },
  });
}
