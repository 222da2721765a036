// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { expectAccessible, expectText } from './testing/steps.ts';

const site = useSite({ authentication: false });

test('the cluster screen shows shard ranges, hot keys and the progress of a shard split', async () => {
  for (let i = 0; i < 20; i++) await site.api.putKey({ key: '<b>visits', body: { value: String(i) } });
  const page = await site.open('/cluster');
  await page.locator('summary', { hasText: 'Details' }).click();
  await expectText(page, '["i0", max)');
  // The node's own records, which it writes when it starts, count as writes too.
  await expectText(page, /"<b>visits" \((9\d|100) %\)/);

  // Mock the progress, because a real split of so few rows would finish before the page displays it.
  const resharding = { id: 3, description: 'split of shard 1 into 3 and 4', isAutomatic: true, percent: 40 };
  const json: Api.ShardListing = { ...(await site.api.listShards()), resharding };
  await page.route('**/admin/shards', async (route) => route.fulfill({ json }));
  // After a slow response, the page waits for up to a minute before it asks again.
  await page.reload();
  await page.locator('summary', { hasText: 'Details' }).click();
  await expectText(page, 'Waiting for the split of shard 1 into 3 and 4');
  expect(await page.getByRole('progressbar', { name: 'Automatic split' }).getAttribute('value')).toBe('40');
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/shards.png', fullPage: true });
});
