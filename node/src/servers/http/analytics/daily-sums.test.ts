// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { CountedLink } from '../../../services/analytics/click-storage/click-series.ts';
import { clickCsv } from '../../../services/analytics/clicks/export/click-csv.ts';
import { storeDailySums } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

let api: ApiFixture;
let link: CountedLink;
beforeEach(async () => {
  api = await startApi();
  api.shards.nowMs = Date.parse('2030-03-10T12:00:00Z');
  link = await api.links.create({ code: 'hello', url: 'https://example.com/' }, { deadlineMs: Infinity });
});
afterEach(async () => api.server.close());

const get = async (path: string) => (await api.request('GET', `/api/v1/${path}`)).body as Api.ClickStats;

test('regroups daily sums by time zone, and reports that their breakdowns use UTC days', async () => {
  await storeDailySums(api.shards, link, { '2030-03-09': { n: 7, 'h:7': 5, 'h:8': 2, 'c:US': 5 } });
  const query = 'clicks?code=hello&timeZone=America/Los_Angeles&to=2030-03-09&includePrevious=true';
  expect(await get(`${query}&from=2030-03-09`)).toMatchObject({
    period: { from: '2030-03-09T08:00:00.000Z', to: '2030-03-10T08:00:00.000Z', clicks: 2 },
    previous: { from: '2030-03-08T08:00:00.000Z', clicks: 5 },
    countries: [{ name: 'US' }, { name: 'unknown' }],
    caveats: ['utcBreakdowns'],
  });
  expect(await get(`${query}&from=2030-03-08`)).toMatchObject({ series: [{ clicks: 5 }, { clicks: 2 }], caveats: [] });
  const tokyo = await get('clicks?timeZone=Asia/Tokyo&from=2030-03-09&to=2030-03-09&top=1');
  expect(clickCsv(tokyo)).toMatch(/^day,2030-03-09,7$.*^link,hello,7$/ms);
  expect((await get('clicks?timeZone=Asia/Kolkata')).caveats).toEqual(['roundedOffset']);
});

test('daily sums have up to 50 referrers, and a period lists up to 100; the rest count as "other"', async () => {
  for (const day of [1, 2, 3]) {
    const referrers = Array.from({ length: 100 }, (_, i) => [`r:h${day}-${i}.example`, 1] as const);
    await storeDailySums(api.shards, link, {
      [`2030-03-0${day}`]: { n: 100, 'h:0': 100, ...Object.fromEntries(referrers) },
    });
  }
  const day = await get('clicks?code=hello&from=2030-03-01&to=2030-03-01');
  expect([day.referrers.length, day.referrers[0]]).toEqual([51, { name: 'other', clicks: 50 }]);
  const month = await get('clicks?code=hello');
  expect([month.referrers.length, month.referrers[0]]).toEqual([101, { name: 'other', clicks: 200 }]);
});
