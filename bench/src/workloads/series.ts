// SPDX-License-Identifier: Apache-2.0
// Counts the writes that many distinct series cause. Three production buffers flush to one shard for one checkpoint
// interval of simulated time, so the result does not depend on the machine.
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { encodeCommand } from '../../../node/src/core/statemachine/command-codec.ts';
import { specOf } from '../../../node/src/core/statemachine/commands/table.ts';
import { pointId } from '../../../node/src/core/statemachine/rows/point-id.ts';
import { touchedMaxRows } from '../../../node/src/engine/cold/backup/touched-rows.ts';
import { CountBuffer } from '../../../node/src/services/counters/count-buffer.ts';
import type { SeriesShape } from '../../../node/src/services/counters/pending-series.ts';
import { fakeDependencies, FakeShards } from '../../../node/src/services/testing/fake-shards.ts';
import { FakeTime } from '../../../node/src/services/watch/testing/fake-time.ts';
import { noMetrics } from '../../../node/src/telemetry/sink.ts';
import { zipfRanks } from '../load/zipf.ts';
import { renderTable } from '../report/text.ts';

const nodes = 3;
const seconds = 60;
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
  const titles = ['buckets', 'distribution', 'commands/s', 'rows/s', 'log kB/s', 'distinct rows/min', 'checkpoint'];
  return { text: `${additionsPerSecond} additions/s over ${seriesCount} series\n${renderTable(titles, rows)}` };
}

async function measure(shape: SeriesShape, nextSeries: () => number): Promise<string[]> {
  const total = { commands: 0, rows: 0, bytes: 0 };
  const distinct = new Set<string>();
  const shards = new FakeShards();
  shards.write = async (_shard, commands) =>
    commands.map((command) => {
      const rows = specOf(command).rows(command);
      for (const row of rows) distinct.add(pointId(row));
      total.commands++;
      total.rows += rows.length;
      total.bytes += encodeCommand(command).length;
      return { kind: 'nothing' };
    });
  const time = new FakeTime();
  const options = { shards, clock: time, timers: time, random: fakeDependencies(shards).random, metrics: noMetrics };
  const buffers = Array.from({ length: nodes }, () => new CountBuffer(options));
  for (let second = 0; second < seconds; second++) {
    const addition = { shape, atMs: shards.nowMs + second * 1000, sums: [['count', 1]] } as const;
    for (let i = 0; i < additionsPerSecond; i++) buffers[i % nodes]?.add({ ...addition, series: `s${nextSeries()}` });
    await time.pass(1000);
  }
  const rates = [total.commands, total.rows, total.bytes / 1000].map((sum) => (sum / seconds).toFixed(1));
  return [...rates, String(distinct.size), distinct.size > touchedMaxRows ? 'full' : 'incremental'];
}
