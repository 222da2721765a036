// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });

/** Imports clicks on consecutive days, after three proof scans 20 days before the first. */
async function launch(name: string, daysAgo: number, counts: readonly number[]): Promise<void> {
  await site.api.createLink({ body: { code: name, url: `https://example.com/?utm_campaign=${name}` } });
  const at = (day: number) => new Date(Date.now() - (daysAgo - day) * 86_400_000).toISOString();
  const visits = [{ at: at(-20), count: 3 }, ...counts.map((count, day) => ({ at: at(day), count }))];
  await site.api.importClicks({ body: { code: name, visits } });
}

test('a running campaign is compared from its launch over the same days, and can be shared and printed', async () => {
  await launch('advent-old', 367, [400, 300, 200, 150, 100, 50]);
  await launch('advent-new', 2, [450, 350, 210]);
  const page = await site.open('/overview?days=all&align=first&compareCampaign=advent-new', { timezoneId: 'UTC' });
  await signIn(page, adminToken);
  await press(page, 'Add');
  await field(page, 'Search').fill('advent');
  await expectText(page, 'Campaign advent-old');
  await page.screenshot({ path: '.reports/console/comparison-add.png' });
  await page.getByRole('button', { name: 'Campaign advent-old' }).click();
  const column = async (heading: string) => page.locator(`td[data-label="${heading}"]`).allInnerTexts();
  await expect.poll(async () => column('First 3 days')).toEqual(['1,010', '900']);
  expect((await column('Whole period')).map((text) => text.trim())).toEqual(['1,013', '1,203']);
  expect(await page.getByRole('slider').getAttribute('aria-valuetext')).toBe(
    'Campaign advent-new 450 clicks, Campaign advent-old 400 clicks · Day 1',
  );
  await capture(page, 'comparison-running', 'The current day is not over yet');
  await page.pdf({ format: 'A4', path: '.reports/console/comparison.pdf' });

  await press(page, 'Share');
  await capture(page, 'comparison-share', 'Colleagues who can see');
  const url = new URL(await page.getByRole('dialog').getByRole('code').innerText());
  const colleague = await site.open(url.hash.slice(1), { timezoneId: 'Pacific/Auckland' });
  await signIn(colleague, adminToken);
  await expectText(colleague, 'First 3 days');
  expect(await field(colleague, 'Time zone').locator(':checked').innerText()).toBe('UTC');

  await page.getByRole('listitem').filter({ hasText: 'advent-old' }).getByRole('button', { name: 'Share' }).click();
  await expectText(page, 'Covers 1 link with 1,203 clicks');
  await press(page, 'Create URL');
  await expect
    .poll(async () => (await site.api.listSharedReports()).reports)
    .toMatchObject([{ utmCampaign: 'advent-old' }]);
  await page.getByRole('dialog', { name: 'Share statistics' }).getByRole('button', { name: 'Done' }).click();
  await expectText(page, 'Colleagues who can see');
});
