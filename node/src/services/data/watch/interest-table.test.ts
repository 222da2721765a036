// SPDX-License-Identifier: Apache-2.0
import { compareBytes, prefixEnd, utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import { pointId } from '../../../core/statemachine/rows/point-id.ts';
import { streamHeadKey, streamPointRow } from '../../../core/statemachine/rows/stream-keys.ts';
import { InterestTable } from './interest-table.ts';
import { isInterested } from './interest.ts';
import type { KeyBounds, ShardInterest } from './interest.ts';

const key = fc.uint8Array({ max: 2, minLength: 1, maxLength: 3 });
const stream = fc
  .array(fc.constantFrom('a', '{a.b}', '', '*', '>'), { minLength: 1, maxLength: 3 })
  .map((segments) => segments.join('.'));
const point: fc.Arbitrary<PointRow> = fc.oneof(
  fc.record({
    namespace: fc.constantFrom(namespaces.link, namespaces.kv),
    suffix: key,
  }),
  stream.map((name) => streamPointRow(streamHeadKey(name))),
);
const range: fc.Arbitrary<KeyBounds> = fc.oneof(
  key.map((gte) => ({ gte, lt: prefixEnd(gte) })),
  fc
    .tuple(key, fc.option(key, { nil: undefined }))
    .filter(([gte, lt]) => lt === undefined || compareBytes(gte, lt) < 0)
    .map(([gte, lt]) => ({ gte, lt })),
);
const interest: fc.Arbitrary<ShardInterest> = fc.record({
  points: fc.array(point, { maxLength: 3 }),
  streams: fc.array(stream, { maxLength: 3 }),
  ranges: fc.array(range, { maxLength: 3 }),
});

it('finds exactly the watchers of a row after any additions and removals', () => {
  fc.assert(
    fc.property(fc.array(interest, { maxLength: 8 }), fc.array(interest, { maxLength: 8 }), point, (stay, go, row) => {
      const table = new InterestTable<ShardInterest>();
      for (const one of [...go, ...stay]) table.add(one, one);
      for (const one of go) table.remove(one, one);
      const found = new Set<ShardInterest>();
      table.each(row, pointId(row), (member) => found.add(member));
      expect(found).toEqual(new Set(stay.filter((one) => isInterested(one, row))));
      expect(table.members).toEqual(new Set(stay));
    }),
    { numRuns: 1000 },
  );
});

function watchersOf(table: InterestTable<number>, row: PointRow): readonly number[] {
  const found: number[] = [];
  table.each(row, pointId(row), (member) => found.push(member));
  return found;
}

it('splits the name of a stream once, however many patterns are watched', () => {
  const table = new InterestTable<number>();
  for (let i = 0; i < 1000; i++) table.add({ points: [], ranges: [], streams: [`user.${i}.>`, `*.*.${i}`] }, i);
  const row = streamPointRow(streamHeadKey('user.7.8'));
  using match = vi.spyOn(String.prototype, 'match');
  const found = watchersOf(table, row);
  expect(match.mock.calls.length).toBe(1);
  expect(found).toEqual([7, 8]);
});

it('compares a key only with ranges that share its prefix', () => {
  const table = new InterestTable<number>();
  const compared = new Set<number>();
  for (let i = 0; i < 1000; i++) {
    const bounds = {
      get gte() {
        compared.add(i);
        return utf8(`user/${i}/a`);
      },
      lt: utf8(`user/${i}/m`),
    };
    table.add({ points: [], ranges: [bounds] }, i);
  }
  compared.clear();
  expect(watchersOf(table, { namespace: namespaces.kv, suffix: utf8('user/7/c') })).toEqual([7]);
  expect(compared.size).toBe(1);
});
