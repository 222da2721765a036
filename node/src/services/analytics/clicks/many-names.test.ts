// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Each link of a campaign can have its own destination, rule and referrer. The click index keeps none of them in memory.
import { dayMs } from '@shortlink/common/durations.ts';
import { expect, test, vi } from 'vitest';
import { newLinksService } from '../../links/links.ts';
import { readLinks } from '../../links/search/read-links.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { ruleIdOf } from '../click-storage/combinations.ts';
import { ClickService } from './clicks.ts';
import type { ClickQuery } from './clicks.ts';
import { newClickReader } from './query/click-reader.ts';
import { clickCluster, nowMs, options, person } from './testing/click-cluster.ts';
import { TestIndex } from './testing/test-index.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const settings = { enabled: 'true', keepDays: 0 } as const;
const urlOf = (i: number): string => `https://example.com/?recipient=${i}`;
const ruleUrlOf = (i: number): string => `https://example.com/de?recipient=${i}`;

test('reports equal those from the rows if the destinations, rules and referrers exceed the memory', async () => {
  const { tools, record, fold } = clickCluster();
  const links = newLinksService(tools, policy);
  const index = new TestIndex({
    ...tools,
    readLinks: async (codes, reading) => readLinks({ ...tools, historyMs: 30 * dayMs }, codes, reading),
    // A table then holds 96 IDs.
    limits: { fileBytes: 2 ** 30, memoryBytes: 7000 },
  });
  const visits = [];
  for (let i = 0; i < 270; i++) {
    const rules = [{ countries: ['DE'], url: ruleUrlOf(i) }];
    const link = await links.create({ code: `c${i}`, url: urlOf(i), rules, creatorId: 'ann', tags: ['red'] }, options);
    const from = (referrerHost: string) => ({ ...person, hasReferrer: true, referrerHost });
    const common = { link, atMs: nowMs, linkUrlId: ruleIdOf(link.url) };
    const ruleId = ruleIdOf(ruleUrlOf(i));
    for (let n = 0; n <= i % 3; n++)
      visits.push({ ...common, visitor: from(`r${i}.example`), destinationId: ruleIdOf(link.url) });
    for (let n = 0; n <= i % 4; n++)
      visits.push({ ...common, visitor: from(`r${i}.facebook.com`), ruleId, destinationId: ruleId });
  }
  await record(visits.slice(0, 600));
  await fold();
  await record(visits.slice(600));
  const dependencies = { ...tools, links, search: memorySearch(tools) };
  const rows = new ClickService({ ...dependencies, reader: newClickReader(tools) }, settings);
  const indexed = new ClickService({ ...dependencies, reader: newClickReader(tools, index), batchLinks: 4 }, settings);
  const served = vi.spyOn(index, 'selection');
  const queries: readonly Partial<ClickQuery>[] = [
    { tag: 'red' },
    {},
    { tag: 'red', source: ['Facebook', 'r7.example'] },
    { tag: 'red', rule: [ruleUrlOf(5), 'none'] },
    { destination: [urlOf(3), ruleUrlOf(260)] },
  ];
  for (const query of queries.map((one) => ({ ...one, interval: 'day', top: 100 }) as const))
    expect(await indexed.stats(query, options)).toEqual(await rows.stats(query, options));
  expect(served.mock.settledResults.filter(({ value }) => value !== undefined)).toHaveLength(queries.length);
  expect(index.discards).toEqual([]);
});
