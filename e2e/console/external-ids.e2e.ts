// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });
const url = 'https://example.com/';

test('sets the external ID and the click reports of a link, but not the ID of another one', async () => {
  await site.api.createLink({ body: { url, code: 'a' } });
  await site.api.createLink({ body: { url, code: 'b', externalId: 'Order-2' } });
  const page = await site.open('/links/a?tab=settings');
  await signIn(page, adminToken);
  await page.getByText('Integration', { exact: true }).click();
  await field(page, 'External ID').fill('Order-2');
  await page.getByRole('checkbox', { name: 'Report clicks' }).check();
  await press(page, 'Save changes');
  await capture(page, 'external-id', 'has the external ID "Order-2"');
  await field(page, 'External ID').fill('Order-1');
  await press(page, 'Save changes');
  await expectText(page, 'Saved /a');
  expect(await site.api.findLink({ externalId: 'Order-1' })).toMatchObject({ code: 'a', reportClicks: true });
});
