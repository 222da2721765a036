// SPDX-License-Identifier: Apache-2.0
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { expect, onTestFinished, test } from 'vitest';
import { SqliteClickStore } from '../../../../adapters/clicks/sqlite-click-store.ts';
import { encodePart, PartCursor, withoutSeries } from './part-format.ts';

test('deleting a series keeps its earlier days and all other series, whether or not they share its rows', () => {
  const store = new SqliteClickStore(':memory:', 'test');
  onTestFinished(() => store.close());
  const random = seededRandom(1);
  const below = (count: number) => Math.floor(random() * count);
  const ids = [0, 1, 2, 127, 128, 129, 256, 257];
  let expected = Array.from({ length: 300 }, (_, number) => ({ day: below(2), seriesId: ids[below(8)] ?? 0, number }));
  for (const key of expected) {
    const body = Array.from({ length: 1 + below(70) }, () => key.number);
    store.addPart(key, encodePart(key.day, key.seriesId, 0, body));
  }
  const pagesOf = (day: number) =>
    [0, 1].flatMap((block) => Array.from(store.parts(block, { first: day, end: day + 1 }), ([, page]) => page));
  expect(pagesOf(0)).toHaveLength(3);

  for (const [i, seriesId] of ids.entries()) {
    store.deleteParts(seriesId, i % 2, withoutSeries);
    expected = expected.filter((key) => key.seriesId !== seriesId || key.day < i % 2);
    const numbers: number[] = [];
    for (const part of [0, 1].flatMap((day) => pagesOf(day).map((page) => new PartCursor(day, page))))
      while (part.next()) numbers.push(part.words[part.start] ?? -1);
    expect(numbers.sort((a, b) => a - b).join()).toBe(expected.map(({ number }) => number).join());
  }
});

test.each([
  ['series', 1, 2],
  ['length', 2, -3],
])('a part with a damaged %s is reported instead of removed', (_, position, word) => {
  const part = encodePart(5, 2, 0, [7, 8]);
  new Int32Array(part.buffer)[position] = word;
  expect(() => withoutSeries(5, part, 1)).toThrow('a part of day 5 has a wrong checksum');
});
