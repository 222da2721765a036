// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { capture, choose, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, demo: true });
const logo = `data:image/svg+xml;base64,${btoa('<svg xmlns="http://www.w3.org/2000/svg" width="40" height="40"><circle cx="20" cy="20" r="18" fill="#c2185b"/></svg>')}`;

async function open(route: string): Promise<Page> {
  await expect.poll(() => site.cluster.output, { timeout: 120_000 }).toMatch(/^ready$/m);
  const page = await site.open(route);
  await signIn(page, adminToken);
  return page;
}

test('two finished campaigns are compared in four steps, and a quarter with the year before', async () => {
  const page = await open('/overview');
  const sale = page.getByRole('button', { name: /^spring-sale-/ }).first();
  await press(page, 'Campaign');
  await sale.click();
  await capture(page, 'finished-campaign', 'Sample: Spring sale');
  await press(page, 'Compare');
  await sale.click();
  await capture(page, 'campaign-comparison', 'UTM sources');
  await page.getByRole('slider').press('Home');
  expect(await page.getByRole('slider').getAttribute('aria-valuetext')).toMatch(
    /^(?:Campaign spring-sale-\d+ [1-9]\d+ clicks,? ){2}· Day 1$/,
  );
  const [download] = await Promise.all([page.waitForEvent('download'), choose(page, 'Export', 'CSV of chart')]);
  expect(readFileSync(await download.path(), 'utf8')).toMatch(/day from the launch.*\r\n1,[1-9]\d+,[1-9]\d+\r\n/);
  await field(page, 'Alignment').selectOption('By date');
  await page.getByRole('slider', { name: 'Clicks per week' }).waitFor();

  await site.api.createLink({ body: { url: 'https://example.com/?utm_campaign=Winter%20Gala' } });
  await page.goto('console/#/overview');
  await field(page, 'Period').selectOption('Last quarter');
  await field(page, 'Baseline').selectOption('vs. year before');
  await capture(page, 'year-earlier', 'A year earlier');
  await press(page, 'Campaign');
  await field(page, 'Find campaign').fill('Gal');
  await press(page, 'winter gala');
  await expectText(page, 'No clicks yet');
});

test('a chip opens its campaign, whose report has the chosen brand and a URL that can be copied again', async () => {
  const page = await open('/');
  await site.api.putDomain({ domain: 'cafe.example', body: {} });
  await site.api.updateDomainSite({
    domain: 'cafe.example',
    body: { organization: 'Café Rosa', logo, accentColor: '#c2185b' },
  });
  await site.api.createLink({ body: { code: 'menu@cafe.example', url: 'https://example.com/?utm_campaign=Launch' } });
  await site.api.importClicks({
    body: {
      code: 'menu@cafe.example',
      visits: [{ at: new Date(Date.now() - 200 * 86_400_000).toISOString(), count: 1604 }],
    },
  });
  await page.getByRole('link', { name: 'Launch', exact: true }).click();
  await press(page, 'Share');
  await field(page, 'Domain').selectOption('All domains');
  await field(page, 'Brand').selectOption('cafe.example');
  await capture(page, 'report-brand', 'Covers 3 links');
  await press(page, 'Create URL');
  const url = await page.getByRole('dialog').getByRole('status').getByRole('code').innerText();
  await page.reload();
  await press(page, 'Share');
  await press(page, 'Copy');
  await expectText(page, 'Copied');
  expect(await page.evaluate('navigator.clipboard.readText()')).toBe(url);

  const reader = await site.open(new URL(url).hash.slice(1));
  await capture(reader, 'branded-report', 'Café Rosa');
  expect(await reader.title()).toBe('Campaign “launch” · Café Rosa');
  await reader.emulateMedia({ colorScheme: 'dark' });
  const pdf = await reader.pdf({
    format: 'A4',
    displayHeaderFooter: true,
    path: '.reports/console/branded-report.pdf',
  });
  expect(pdf.includes('slr_')).toBe(false);
  expect(pdf.toString('latin1').match(/\/Type \/Page\b/g)?.length).toBeLessThanOrEqual(2);

  await page.goto('console/#/links/menu@cafe.example');
  await page.waitForURL(/days=all/);
  await page.getByRole('button', { name: 'QR code' }).first().click();
  await capture(page, 'qr-domain-logo', 'Use the domain’s logo');
});

test('the dialog does not suggest the name of a team as the title of its report', async () => {
  const page = await open('/');
  await site.api.setTeam({ name: 'events', body: {} });
  await site.api.createLink({ body: { url: 'https://example.com/fair', creatorId: 'team:events' } });
  await page.goto('console/#/overview?creator=team:events');
  await press(page, 'Share');
  await expectText(page, /Covers \d/);
  expect(await field(page, 'Title').inputValue()).toBe('');
  await press(page, 'Create URL');
  await page.getByRole('list', { name: 'Shared reports' }).getByText('Team events').waitFor();
});
