// SPDX-License-Identifier: Apache-2.0
// Counts the writes caused by additions to many distinct series. Three instances of the production `CountBuffer` flush
// to one shard during one checkpoint interval. Time is simulated, so the result does not depend on the machine.
import { randomBytes, randomInt } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { newestLevel } from '@shortlink/common/levels.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import type { ClusterMap } from '../../../node/src/core/cluster/cluster-map.ts';
import { encodeCommand } from '../../../node/src/core/statemachine/command-codec.ts';
import { specOf } from '../../../node/src/core/statemachine/commands/table.ts';
import { pointId } from '../../../node/src/core/statemachine/rows/point-id.ts';
import { touchedLimits } from '../../../node/src/engine/recovery/backup/touched-rows.ts';
import type { Shards } from '../../../node/src/ports/shards.ts';
import { newCountBuffer } from '../../../node/src/services/data/series/count-buffer.ts';
import type { SeriesShape } from '../../../node/src/services/data/series/pending-series.ts';
import { zipfRanks } from '../load/zipf.ts';
import { renderTable } from '../report/text.ts';

const nodes = 3;
const seconds = 60;
const flushSeconds = 2;
const additionsPerSecond = 4000;
const seriesCount = 1_000_000;

const shapes: Readonly<Record<string, SeriesShape>> = {
  'days only': { resolutions: ['day'], caps: [] },
  'public series': { resolutions: ['minute', 'hour', 'day'], caps: [] },
};

const distributions: Readonly<Record<string, () => () => number>> = {
  'one series': () => () => 0,
  Zipf: () => zipfRanks(seriesCount, 1),
  uniform: () => {
    const random = seededRandom(1);
    return () => Math.floor(random() * seriesCount);
  },
};

export async function benchSeries(): Promise<{ readonly text: string }> {
  const rows: string[][] = [];
  for (const [shapeName, shape] of Object.entries(shapes))
    for (const [name, distribution] of Object.entries(distributions))
      rows.push([shapeName, name, ...(await measure(shape, distribution()))]);
  const titles = ['buckets', 'distribution', 'commands/s', 'rows/s', 'log kB/s', 'distinct rows/min', 'parts/min'];
  return { text: `${additionsPerSecond} additions/s over ${seriesCount} series\n${renderTable(titles, rows)}` };
}

async function measure(shape: SeriesShape, nextSeries: () => number): Promise<string[]> {
  const total = { commands: 0, rows: 0, bytes: 0 };
  const distinct = new Set<string>();
  const write: Shards['write'] = async (_shard, commands) =>
    commands.map((command) => {
      const rows = specOf(command).rows(command);
      for (const row of rows) distinct.add(pointId(row));
      total.commands++;
      total.rows += rows.length;
      total.bytes += encodeCommand(command).length;
      return { kind: 'nothing' };
    });
  const shard = { id: 1, start: new Uint8Array(0), end: undefined, founders: [], replicas: [] };
  const map: Partial<ClusterMap> = { epoch: 1, level: newestLevel, shards: [shard] };
  const flushes: (() => void)[] = [];
  const options = {
    shards: { map: () => map as ClusterMap, write },
    clock: { nowMs: () => 0, monotonicMs: () => 0 },
    timers: {
      after(_delayMs: number, flush: () => void) {
        flushes.push(flush);
        return () => {};
      },
    },
    random: { bytes: randomBytes, int: randomInt },
    metrics: { add() {}, set() {} },
  };
  const buffers = Array.from({ length: nodes }, () => newCountBuffer(options));
  for (let second = 0; second < seconds; second++) {
    const addition = { shape, atMs: second * 1000, sums: [['count', 1]] } as const;
    for (let i = 0; i < additionsPerSecond; i++) buffers[i % nodes]?.add({ ...addition, series: `s${nextSeries()}` });
    if ((second + 1) % flushSeconds !== 0) continue;
    for (const flush of flushes.splice(0)) flush();
    await setImmediate();
  }
  const rates = [total.commands, total.rows, total.bytes / 1000].map((sum) => (sum / seconds).toFixed(1));
  return [...rates, String(distinct.size), String(Math.ceil(distinct.size / touchedLimits.batchRows))];
}
