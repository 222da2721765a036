// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { CountAddition } from '../series/pending-series.ts';
import { FakeTime } from '../watch/testing/fake-time.ts';
import { clickShape, countVisits, dayMs } from './click-series.ts';
import { VisitTally } from './visit-tally.ts';
import type { TallyOptions } from './visit-tally.ts';

const person = { kind: 'person', hasReferrer: false } as const;
const linkOf = (code: number) => ({ code: String(code), createRevision: 1, creatorId: 'ann' });

/** Records every amount by series, day and name. */
function recorder() {
  const amounts: Record<string, number> = {};
  const note = (key: string, amount: number): void => void (amounts[key] = (amounts[key] ?? 0) + amount);
  const add = ({ series, atMs, sums, totals = [], count = 1 }: CountAddition): boolean => {
    for (const [name, amount] of sums) note(`${series} ${Math.floor(atMs / dayMs)} ${name}`, amount);
    for (const [name, amount] of totals) note(`${series} total ${name}`, amount);
    note('visits', count);
    return true;
  };
  return { amounts, add, flush: () => {} };
}

function start(options: Partial<TallyOptions> = {}) {
  const [buffer, time] = [recorder(), new FakeTime()];
  const defaults = { shape: clickShape(0), flushMs: 2000, maxFlushMs: 20_000, maxBytes: 64 * 2 ** 20 };
  const tally = new VisitTally({ buffer, timers: time, ...defaults, ...options });
  return { tally, time, amounts: buffer.amounts };
}

test('yields the same sums as counting each visit separately', () => {
  const maybe = <T>(...values: T[]) => fc.constantFrom(undefined, ...values);
  const visit = fc.record({
    link: fc.record({
      code: fc.constantFrom('a', 'b', 'c'),
      createRevision: fc.constantFrom(1, 2),
      creatorId: fc.constantFrom('ann', 'bob'),
    }),
    visitor: fc.record({
      kind: fc.constantFrom('person', 'person', 'bot', 'preview'),
      country: maybe('DE', 'US'),
      device: maybe('mobile' as const),
      browser: maybe('Safari', 'DE'),
      isScan: fc.boolean(),
      hasReferrer: fc.boolean(),
      referrerHost: maybe('a.example'),
    }),
    atMs: fc.integer({ min: 0, max: 1.2 * dayMs }),
  });
  fc.assert(
    fc.property(fc.array(visit, { maxLength: 40, size: 'max' }), (visits) => {
      const [{ tally, amounts }, expected] = [start(), recorder()];
      for (const { link, visitor, atMs } of visits) {
        tally.add(link, visitor, atMs);
        countVisits(expected, link, { visitor, atMs, count: 1 });
      }
      tally.drain();
      expect(amounts).toEqual(expected.amounts);
    }),
  );
});

test.each([
  [400, 20_000, 2000],
  [1000, 20_000, 6000],
  [9000, 20_000, 20_000],
  [9000, 0, 2000],
])(
  'with %i pending links and maxFlushMs set to %i, the tally commits after %i ms',
  async (links, maxFlushMs, expectedMs) => {
    const { tally, time, amounts } = start({ maxFlushMs });
    for (let i = 0; i < links; i++) tally.add(linkOf(i), person, 0);
    await time.pass(expectedMs - 1);
    expect(amounts['visits']).toBeUndefined();
    await time.pass(1);
    expect(amounts['visits']).toBe(links);
  },
);

test('the tally commits early when it holds too many links or referrers', () => {
  const small = start({ maxBytes: 60 * 1024 });
  for (let i = 0; i < 25; i++) small.tally.add(linkOf(i), person, 0);
  expect(small.amounts['visits']).toBe(20);
  const { tally, amounts } = start();
  for (let i = 0; i < 9000; i++) tally.add(linkOf(0), { ...person, hasReferrer: true, referrerHost: `h${i}` }, 0);
  expect(amounts['visits']).toBeGreaterThan(8000);
});
