// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { startPeople } from '../../../servers/testing/people-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

test('--period selects a year, quarter or month, which can be compared with the year before', async () => {
  const { api, admin } = await startPeople();
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  await admin.createLink({ body: { code: 'a', url: 'https://example.com/?utm_campaign=sale' } });
  const counts = { '2024-02-29': 1, '2024-12-31': 20, '2025-03-31': 300, '2025-04-01': 4000 };
  await admin.importClicks({
    body: { code: 'a', visits: Object.entries(counts).map(([at, count]) => ({ at, count })) },
  });
  for (const [flags, clicks, previous] of [
    ['2025-03 --previous', 300, 0],
    ['2025-q1 --previous-by year', 300, 1],
    ['2025-Q1 --previous-by quarter', 300, 20],
    ['2025 --previous-by year', 4300, 21],
    ['2025-W14 --previous', 4300, 0],
    ['2025-02 --previous-by year --interval hour', 0, 1],
  ] as const) {
    const { out } = await run(`link stats --utm-campaign sale --output json --period ${flags}`);
    expect(JSON.parse(out)).toMatchObject({ period: { clicks }, previous: { clicks: previous } });
  }
  for (const [flags, from] of [
    ['--period 2025 --previous', '2024-01-01'],
    ['--period 2025-q1 --previous', '2024-10-01'],
    ['--from 2025-03-01 --to 2025-03-31 --previous', '2025-02-01'],
    ['--period 2025-03 --previous-by days', '2025-01-29'],
    ['--from 2025-03-02 --to 2025-04-01 --previous', '2025-01-30'],
  ] as const) {
    const { out } = await run(`link stats --output json ${flags}`);
    expect(JSON.parse(out), flags).toMatchObject({ previous: { from: `${from}T00:00:00.000Z` } });
  }
  const { outBytes } = await run('link export-clicks --period 2025-Q1');
  expect(new TextDecoder().decode(outBytes)).toMatch(/300.*2025-01-01.*2025-03-31/);
  expect((await run('link stats --period 2025-Q5')).err).toContain('such as 2026');
  expect((await run('link stats --period 2025 --to 2025-06-01')).err).toContain('not both');
});
