// SPDX-License-Identifier: Apache-2.0
// Runs a node behind a CDN, whose part the test plays.
import { expect, test } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { startBrowser } from '../harness/browser.ts';
import { TestCluster } from '../harness/test-cluster.ts';

test('a country header selects rules and is counted, and a page can fetch a short link', async ({ skip }) => {
  await using browser = await startBrowser(skip);
  const ranges = Array.from({ length: 999 }, (_, i) => `10.${i >> 8}.${i & 255}.0/24`);
  const set = [
    `redirect.trustedProxies=${ranges.join()},127.0.0.1`,
    'redirect.countryHeader=CF-IPCountry',
    'redirect.corsOrigin=*',
    'redirect.noindex=false',
  ];
  await using cluster = await TestCluster.start({ nodes: 1, shards: 1, set });
  const node = cluster.node(0);
  const { api } = connect({ nodes: [node.api] });
  const url = 'https://example.com/';
  const body = { code: 'a', url, rules: [{ countries: ['CH'], url: `${url}ch` }] };
  expect(await api.createLink({ body })).not.toHaveProperty('warnings');
  const headers = { 'cf-ipcountry': 'CH', 'user-agent': 'curl/8.5.0' };
  const response = await fetch(`${node.redirect}/a`, { headers, redirect: 'manual' });
  expect(response.headers.get('location')).toBe(`${url}ch`);
  expect(response.headers.has('x-robots-tag')).toBe(false);
  await expect
    .poll(async () => api.getClicks({ code: 'a' }), { timeout: 60_000, interval: 500 })
    .toMatchObject({ countries: [{ name: 'CH', clicks: 1 }] });

  const page = await browser.newPage();
  await page.goto(`${node.api}/~ready`);
  const type = await page.evaluate(
    async (link) => (await fetch(link, { redirect: 'manual' })).type,
    `${node.redirect}/a`,
  );
  expect(type).toBe('opaqueredirect');
});
