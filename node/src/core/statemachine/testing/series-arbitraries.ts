// SPDX-License-Identifier: Apache-2.0
// Generates the state machine commands that operate on series.
import { bucketMs, resolutions } from '@shortlink/common/data/series.ts';
import fc from 'fast-check';
import type { Command } from '../commands/table.ts';
import { recordSuffix } from '../rows/record-row.ts';

const orUndefined = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });
const few = <T>(arbitrary: fc.Arbitrary<T>) => fc.array(arbitrary, { maxLength: 3 });
const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const name = fc.stringMatching(/^[a-zé]{1,8}$/);
const series = fc.oneof(
  name,
  name.map((code) => `${code}\0c1`),
);
const amount = fc.oneof(fc.integer({ min: -200, max: 200 }), fc.maxSafeInteger());
const sums = few(fc.tuple(name, amount)).map((entries) => new Map(entries));
const bucket = fc
  .tuple(fc.constantFrom(...resolutions), fc.nat(2_000_000))
  .map(([resolution, number]) => ({ resolution, startMs: number * bucketMs[resolution] }));
const delta = fc.record({
  series,
  caps: few(fc.record({ prefix: name, max: fc.nat() })),
  defaultRetentionMs: orUndefined(fc.nat()),
  totals: sums,
  buckets: few(fc.tuple(bucket, sums).map(([id, amounts]) => ({ ...id, sums: amounts }))),
});
const fold = fc.record({
  series,
  from: fc.nat(99),
  to: fc.integer({ min: 100 }),
  totals: few(fc.tuple(name, fc.nat())).map((entries) => new Map(entries)),
  rows: few(
    fc.record({
      day: fc.nat(),
      hourOfDay: orUndefined(fc.nat(23)),
      value: bytes(5),
      expiresAtMs: orUndefined(fc.nat()),
    }),
  ),
});
const dedup = fc.record({ key: bytes(16), fingerprint: bytes(8) });
const coldLookups = few(orUndefined(fc.record({ version: fc.nat(), prior: orUndefined(bytes(5)) })));

const clickReports = fc.record({
  keepMs: fc.integer({ min: 1 }),
  reports: few(
    fc.record({
      id: fc.stringMatching(/^v[0-9a-f]{20}$/),
      series,
      creatorId: name,
      externalId: orUndefined(name),
      count: fc.nat(),
      atMs: fc.nat(),
    }),
  ),
});

export const seriesCommand: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    type: fc.constant('addCounts'),
    writer: name,
    sequence: fc.integer({ min: 1 }),
    earlier: few(fc.record({ writer: name, sequence: fc.integer({ min: 1 }) })),
    deltas: fc.array(delta, { minLength: 1, maxLength: 2 }),
    coldLookups,
  }),
  fc.record({ type: fc.constant('addCountsOnce'), dedup, delta, coldLookups }),
  fc
    .record({
      type: fc.constant('appendClicks'),
      writer: name,
      sequence: fc.integer({ min: 1 }),
      earlier: few(fc.record({ writer: name, sequence: fc.integer({ min: 1 }) })),
      slotMs: fc.nat(),
      segments: fc.array(fc.record({ partition: fc.nat(63), value: bytes(5) }), { maxLength: 1 }),
      coldLookups,
    })
    .chain((command) =>
      fc.oneof(
        fc.constant(command),
        clickReports.map((events) => ({ ...command, events })),
      ),
    ),
  fc.record({ type: fc.constant('appendClicksOnce'), dedup, slotMs: fc.nat(), series, value: bytes(5), coldLookups }),
  fc.record({ type: fc.constant('foldClicks'), folds: few(fold), coldLookups }),
  fc.record({
    type: fc.constant('dropClicks'),
    keys: few(name.map((id) => recordSuffix('clickRow', id))),
    floor: orUndefined(fc.record({ ifRevision: fc.nat(), value: bytes(5) })),
    cold: fc.constant(undefined),
  }),
  fc.record({
    type: fc.constant('retainSeries'),
    dedup,
    series,
    retentionMs: orUndefined(fc.nat()),
    buckets: few(bucket),
    coldLookups,
  }),
);
