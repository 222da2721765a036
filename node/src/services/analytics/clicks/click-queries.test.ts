// SPDX-License-Identifier: Apache-2.0
import { dayMs } from '@shortlink/common/durations.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { linkSeries } from '../../shared/link-series.ts';
import { overviewSeries } from '../click-storage/click-series.ts';
import { ruleIdOf, ruleName } from '../click-storage/combinations.ts';
import { periodOf } from './read/click-period.ts';
import { LocalDays } from './read/local-days.ts';
import { sharesOf } from './read/shares.ts';
import { importVisits } from './record/import-visits.ts';
import { clickCluster, links, nowMs, options } from './testing/click-cluster.ts';

const values = {
  country: ['DE', 'US'],
  device: ['mobile', 'desktop'],
  os: ['ios', 'linux'],
  browser: ['Safari', 'Firefox'],
  referrer: ['a.example', 'b.example'],
  rule: ['https://one.example/', 'https://two.example/'],
} as const;
const maybe = <T>(list: readonly T[]) => fc.constantFrom(undefined, ...list);
const anyVisit = fc.record({
  link: fc.constantFrom(...links),
  // The clocks of North America change on 10 March.
  atMs: fc.integer({ min: nowMs - 5 * dayMs, max: nowMs }),
  kind: fc.constantFrom('person', 'person', 'person', 'bot', 'preview'),
  scan: fc.boolean(),
  country: maybe(values.country),
  device: maybe(values.device),
  os: maybe(values.os),
  browser: maybe(values.browser),
  referrer: maybe(values.referrer),
  rule: maybe(values.rule),
});
const absent = {
  country: 'unknown',
  device: 'unknown',
  os: 'unknown',
  browser: 'unknown',
  referrer: 'direct',
  rule: 'none',
};
const fields = Object.keys(values) as (keyof typeof values)[];
const anyCondition = fc
  .constantFrom(...fields)
  .chain((field) => fc.tuple(fc.constant(field), fc.subarray([...values[field], absent[field]], { minLength: 1 })));
const anyQuery = fc.record({
  conditions: fc.uniqueArray(anyCondition, { maxLength: 2, selector: ([field]) => field }),
  scan: maybe([undefined, true, false]),
  selected: fc.oneof(fc.subarray(links), fc.constantFrom('ann', undefined)),
  timeZone: fc.constantFrom('UTC', 'America/Los_Angeles', 'Asia/Kathmandu', 'America/St_Johns'),
  interval: fc.constantFrom('day', 'hour'),
  daysAgo: fc.nat(4),
  days: fc.nat(2),
});

test(
  'any query agrees with a plain list of visits, however they were committed and folded',
  { tags: ['integration'] },
  async () => {
    const anyStep = fc.record({
      visits: fc.array(anyVisit, { maxLength: 40, size: 'max' }),
      isImport: fc.boolean(),
      isFolded: fc.boolean(),
    });
    const property = fc.asyncProperty(
      fc.array(anyStep, { maxLength: 4 }),
      fc.array(anyQuery, { minLength: 8 }),
      async (steps, queries) => {
        const { tools, record, fold, sum } = clickCluster();
        for (const { visits, isImport, isFolded } of steps) {
          const given = visits.map(({ os, scan, referrer, rule, ...visit }) => {
            const visitor = {
              ...visit,
              system: os,
              isScan: scan,
              hasReferrer: referrer !== undefined,
              referrerHost: referrer,
            };
            return { ...visit, visitor, count: 1, ruleId: rule === undefined ? 0 : ruleIdOf(rule) };
          });
          if (!isImport) await record(given);
          else
            for (const [one, own] of Map.groupBy(given, (visit) => visit.link))
              await importVisits(tools, [{ link: one, visits: own }], options);
          if (isFolded) await fold();
        }
        for (const { conditions, scan, selected, daysAgo, days, ...shape } of queries) {
          const dayAt = (ago: number) => ({
            ms: (new LocalDays(shape.timeZone).dayOf(nowMs) - ago) * dayMs,
            isDate: true,
          });
          const period = periodOf({ ...shape, from: dayAt(daysAgo + days), to: dayAt(daysAgo) }, nowMs);
          const series = Array.isArray(selected) ? selected.map(linkSeries) : [overviewSeries(selected)];
          const { stats, previousSeries, bySeries } = await sum(
            series,
            { ...Object.fromEntries(conditions), scan },
            period,
          );

          const ofLinks = steps
            .flatMap(({ visits }) => visits)
            .filter((one) =>
              Array.isArray(selected)
                ? selected.includes(one.link)
                : (selected ?? one.link.creatorId) === one.link.creatorId,
            );
          const matching = ofLinks.filter(
            (one) =>
              (scan ?? one.scan) === one.scan &&
              conditions.every(([field, names]) => names.includes(one[field] ?? absent[field])),
          );
          const within = (fromMs: number, toMs: number, kind = 'person') =>
            matching.filter((one) => one.kind === kind && one.atMs >= fromMs && one.atMs < toMs);
          const clicks = within(period.fromMs, period.toMs);
          const by = (field: keyof typeof values, nameOf: (value: string) => string = String) =>
            sharesOf(
              clicks.map((one) => ({ name: one[field] === undefined ? absent[field] : nameOf(one[field]), clicks: 1 })),
            );
          expect(stats).toMatchObject({
            clicks: clicks.length,
            scans: clicks.filter((one) => one.scan).length,
            bots: within(period.fromMs, period.toMs, 'bot').length,
            previews: within(period.fromMs, period.toMs, 'preview').length,
            series: period.starts.map((startMs, i) => ({
              startMs,
              clicks: within(startMs, period.starts[i + 1] ?? period.toMs).length,
            })),
            countries: by('country'),
            devices: by('device'),
            operatingSystems: by('os'),
            browsers: by('browser'),
            referrers: by('referrer'),
            rules: by('rule', (url) => ruleName(ruleIdOf(url))),
            omitted: [],
            caveats: [],
          });
          expect(previousSeries.reduce((all, point) => all + point.clicks, 0)).toBe(
            within(period.previous.fromMs, period.previous.toMs).length,
          );
          const totals = [...bySeries.values()];
          expect(totals.reduce((all, one) => all + one.clicks, 0)).toBe(clicks.length);
          expect(totals.reduce((all, one) => all + one.allTime.clicks, 0)).toBe(
            ofLinks.filter(({ kind }) => kind === 'person').length,
          );
        }
      },
    );
    await fc.assert(property, { numRuns: 20 });
  },
);
