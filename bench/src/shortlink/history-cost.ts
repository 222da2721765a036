// SPDX-License-Identifier: Apache-2.0
// Measures the CPU time of reading two years of click statistics for one link, from decoding the rows to serializing
// the JSON response. The rows are in memory.
import { setImmediate } from 'node:timers/promises';
import { assert } from '@shortlink/common/assert.ts';
import type { Link } from '../../../node/src/core/links/rows/link.ts';
import { statsJson } from '../../../node/src/servers/http/analytics/click-handlers.ts';
import { dayMs } from '../../../node/src/services/analytics/click-storage/click-series.ts';
import { ClickService } from '../../../node/src/services/analytics/clicks/clicks.ts';
import { newClickReader } from '../../../node/src/services/analytics/clicks/query/click-reader.ts';
import { referrerHost } from '../../../node/src/services/analytics/visitors/referrer.ts';
import { classifyUserAgent } from '../../../node/src/services/analytics/visitors/user-agent.ts';
import { fakeDependencies, FakeShards } from '../../../node/src/services/testing/fake-shards.ts';
import { historyDays, historyVisits } from './click-history.ts';

const options = { deadlineMs: Infinity };
const link = { code: 'history', createRevision: 1, creatorId: 'ann' } as Link;

/**
 * Returns the CPU time of each read in milliseconds, including time spent on the garbage collector and compiler
 * threads.
 */
export async function measureHistoryReads(reads: number): Promise<readonly number[]> {
  const dependencies = fakeDependencies(new FakeShards());
  const clicks = new ClickService(
    {
      ...dependencies,
      reader: newClickReader(dependencies),
      links: { get: async () => link, history: async () => [] },
      search: {
        links: async () => ({ links: [], nextCursor: undefined, complete: true }),
        summarize: async () => ({ summary: { links: 0, imported: 0 }, filter: {}, complete: true }),
        byCodes: async () => new Map(),
      },
    },
    { enabled: 'true', keepDays: 0 },
  );
  const fromMs = dependencies.clock.nowMs() - historyDays * dayMs;
  let expected = 0;
  for (const [userAgent, visits] of Map.groupBy(historyVisits(fromMs), (visit) => visit.userAgent)) {
    const agent = { ...classifyUserAgent(userAgent), hasReferrer: true };
    const entries = visits.map(({ atMs, count, country, referrer }) => {
      expected += count;
      return { atMs, count, visitor: { ...agent, country, referrerHost: referrerHost(referrer) } };
    });
    await clicks.import(link.code, entries, options);
  }

  const costsMs = [];
  while (costsMs.length < reads) {
    await setImmediate();
    const before = process.cpuUsage();
    const stats = await clicks.stats({ code: link.code, from: { ms: fromMs, isDate: true }, interval: 'day' }, options);
    JSON.stringify(statsJson(stats));
    const { user, system } = process.cpuUsage(before);
    assert(stats.period.clicks === expected, 'the read returns every click');
    costsMs.push((user + system) / 1000);
  }
  return costsMs;
}
