// SPDX-License-Identifier: Apache-2.0
import type { Page } from 'playwright-core';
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

const column = async (page: Page, heading: string) =>
  (await page.locator(`td[data-label="${heading}"]`).allInnerTexts()).map((text) => text.trim().split(/\s/)[0]);
const dateOf = (daysAgo: number) => new Date(Date.now() - daysAgo * 86_400_000).toISOString().slice(0, 10);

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
  await expect.poll(async () => column(page, 'First 3 days')).toEqual(['1,010', '900']);
  expect(await column(page, 'Whole period')).toEqual(['1,013', '1,203']);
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

test('a launch does not depend on the period, is marked as an estimate, and can be corrected', async () => {
  await launch('december', 35, [500, 300, 200, 100, 1, 1, 70]);
  await launch('january', 3, [400, 300, 200, 100]);
  const route = '/overview?days=all&align=first&compareCampaign=december&compareCampaign=january';
  const page = await site.open(route, { timezoneId: 'UTC' });
  await signIn(page, adminToken);
  await field(page, 'Period').selectOption('Last 30 days');
  await expect.poll(async () => column(page, 'Selected period')).toEqual(['70', '1,003']);
  expect(await column(page, 'First 4 days')).toEqual(['1,100', '1,000']);
  expect(await field(page, 'Launch of Campaign december').inputValue()).toBe(dateOf(35));
  expect(await page.getByText('Estimate', { exact: true }).count()).toBe(2);
  await field(page, 'Launch of Campaign december').fill(dateOf(34));
  await page.reload();
  await capture(page, 'comparison-corrected', /^601$/);
  expect(await page.getByText('Estimate', { exact: true }).count()).toBe(1);
  await press(page, 'Estimate the launch of Campaign december');
  await expectText(page, /^1,100$/);
});

test('a comparison keeps the domain, the workspace and the other filters, also for a colleague', async () => {
  const domain = 'go.a-client-with-a-long-name.example';
  await site.api.putDomain({ domain, body: {} });
  await site.api.setTeam({ name: 'agency', body: { members: ['ann'] } });
  const title = 'One title for all channels of the campaign, which is too long for its card';
  const add = async (code: string, campaign: string, count: number, creatorId = 'team:agency') => {
    await site.api.createLink({
      body: { code, title, creatorId, url: `https://example.com/?utm_campaign=${campaign}` },
    });
    const at = new Date().toISOString();
    await site.api.importClicks({ body: { code, visits: [{ at, count, country: 'DE' }, { at }] } });
  };
  await add(`sale-facebook@${domain}`, 'sale', 60);
  await add(`sale-newsletter@${domain}`, 'sale', 7);
  await add(`gala@${domain}`, 'gala', 9);
  await add('other-client', 'sale', 18);
  await add(`other-owner@${domain}`, 'sale', 100, 'bob');
  const openAs = async (name: string, route: string) => {
    const page = await site.open(route);
    await signIn(page, (await site.api.createApiKey({ body: { name, role: 'editor' } })).token);
    return page;
  };
  const page = await openAs('ann', `/overview?domain=${domain}&utmCampaign=sale&country=DE`);
  await capture(page, 'channel-links', 'sale-newsletter');
  const code = page.getByRole('region', { name: 'Links' }).getByText('sale-newsletter');
  const [right = Infinity, limit = 0] = await Promise.all(
    [code, code.locator('..')].map(async (one) =>
      one.boundingBox().then((box) => (box ? box.x + box.width : undefined)),
    ),
  );
  expect(right, 'the code is not cut off').toBeLessThanOrEqual(limit + 1);
  await press(page, 'Compare');
  await page.getByRole('button', { name: /^gala/ }).click();
  await expect.poll(async () => column(page, 'Whole period')).toEqual(['67', '9']);
  await capture(page, 'comparison-filtered', 'cover the matching links of Team agency');
  await press(page, 'Share');
  const colleague = await openAs(
    'cy',
    new URL(await page.getByRole('dialog').getByRole('code').innerText()).hash.slice(1),
  );
  await expect.poll(async () => column(colleague, 'Whole period')).toEqual(['67', '9']);
  await colleague.getByRole('link', { name: 'Campaign sale' }).click();
  await expectText(colleague, /^67$/);
});
