// SPDX-License-Identifier: Apache-2.0
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { languages } from '../../console/src/text/translations/languages.ts';
import { translations } from '../../node/src/services/links/domains/site/page-translations.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });
const iPhone =
  'Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 Version/17.5 Mobile/15E148 Safari/604.1';
const firefox = 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0';

async function addLink(code: string, campaign: string, count: number, title?: string): Promise<void> {
  await site.api.createLink({
    body: { code, title, url: `https://example.com/?utm_campaign=${campaign}&utm_source=${count % 3}` },
  });
  const at = (days: number) => new Date(Date.now() - days * 86_400_000).toISOString();
  const visits = [
    { at: at(0), count, userAgent: iPhone, country: 'AT', referrer: 'https://www.google.com/' },
    { at: at(3), count, userAgent: firefox, country: 'JP' },
    { at: at(35), count, userAgent: firefox },
    { at: at(1), count: 1, userAgent: 'Googlebot/2.1' },
  ];
  await site.api.importClicks({ body: { code, visits } });
}

async function expectLinks(token: string, codes: readonly string[]): Promise<void> {
  const read = async () =>
    (await site.api.readSharedReport({ top: 10, body: { token } })).topLinks?.map(({ code }) => code);
  await expect.poll(read, { timeout: 30_000, interval: 1000 }).toEqual(codes);
}

async function createUrl(page: Page): Promise<string> {
  await press(page, 'Create URL');
  const url = await page.getByRole('dialog').getByRole('status').getByRole('code').innerText();
  await press(page, 'Done');
  return url.slice(url.indexOf('slr_'), url.indexOf('?'));
}

test('a report is limited to the domain of its links or of the screen, and an older one can be limited', async () => {
  await site.api.putDomain({ domain: 'cafe.example', body: {} });
  await addLink('menu@cafe.example', 'advent', 1);
  const older = await site.api.createSharedReport({
    body: { utmCampaign: 'advent', title: 'Older', allDomains: true },
  });
  await expectLinks(older.token, ['menu@cafe.example']);
  const page = await site.open('/overview?utmCampaign=advent');
  await signIn(page, adminToken);
  await press(page, 'Share');
  await capture(page, 'report-domain', 'Covers 1 link');
  const ofLinks = await createUrl(page);

  await addLink('loan', 'advent', 10);
  await expectLinks(older.token, ['loan', 'menu@cafe.example']);
  await expectLinks(ofLinks, ['menu@cafe.example']);
  await press(page, 'Share');
  await capture(page, 'report-choose-domain', 'Covers 2 links');
  expect(await page.getByRole('button', { name: 'Create URL' }).isDisabled()).toBe(true);
  await page.getByLabel('Domain', { exact: true }).selectOption('All domains');
  await expectText(page, 'Readers see the matching links of every domain');
  const row = page.getByRole('listitem').filter({ hasText: 'Older' });
  await row.getByRole('button', { name: 'Domain' }).click();
  await row.getByLabel('Domain', { exact: true }).selectOption('cafe.example');
  await capture(page, 'report-several-domains', 'Its links are on several domains');
  await press(page, 'Save and keep the URL');
  await row.getByText('cafe.example only').waitFor();
  await expectLinks(older.token, ['menu@cafe.example']);

  await page.goto('console/#/overview?utmCampaign=advent&utmSource=unused');
  await page.reload();
  await press(page, 'Share');
  await capture(page, 'report-removable-filter', 'Covers 2 links with 22 clicks. Your screen shows 0 links');

  await page.goto('console/#/overview?domain=default');
  await page.reload();
  await press(page, 'Share');
  await expectText(page, 'Covers 1 link with 20 clicks, as on your screen');
  await expectLinks(await createUrl(page), ['loan']);
});

test('a report is in the language of its reader, who can switch it, also on paper', async () => {
  expect(languages.map(([code]) => code).toSorted()).toEqual(Object.keys(translations).toSorted());
  // The titles wrap, so the list does not fit on the first printed page.
  for (let i = 1; i <= 15; i++) await addLink(`2027-${i}`, '2027', i * 100, '2027 '.repeat(10));
  const { token } = await site.api.createSharedReport({ body: { utmCampaign: '2027', domain: 'default' } });
  const page = await site.open(`/shared/${token}?tz=UTC`, { locale: 'de-DE' });
  await capture(page, 'report-german', '24.000');
  for (const text of ['Kampagne „2027“', 'Österreich', '15 Bot-Aufrufe', 'maschinell']) await expectText(page, text);
  expect(await page.getByRole('heading', { name: /^UTM/ }).allInnerTexts()).toEqual(['UTM-Quelle', 'UTM-Medium']);
  await page.pdf({ format: 'A4', path: '.reports/console/report-german.pdf' });

  await field(page, 'Sprache').selectOption('日本語');
  await page.reload();
  await capture(page, 'report-japanese', 'オーストリア');
  expect(await page.locator('html').getAttribute('lang')).toBe('ja');
  await page.pdf({ format: 'A4', path: '.reports/console/report-japanese.pdf' });
  await page.getByRole('link', { name: /^オーストリア/ }).click();
  await page.getByRole('link', { name: /^モバイル/ }).click();
  // The unfiltered figures stay until the filtered ones have loaded.
  await expect.poll(async () => page.getByRole('main').textContent()).not.toContain('Firefox');
  await page.getByRole('slider').press('End');
  // The data has no words, so any other English word is a text that is not translated.
  const words = await page.evaluate<string[]>(`{
    const main = document.querySelector('main').cloneNode(true);
    main.querySelectorAll('.zone-picker option, .shared-brand option').forEach((one) => one.remove());
    const labels = [...main.querySelectorAll('*')].flatMap((one) => ['title', 'aria-label', 'aria-valuetext'].map((name) => one.getAttribute(name)));
    [main.textContent, document.title, ...labels].join(' ').match(/[A-Z]?[a-z]{2,}/g);
  }`);
  expect(words.filter((word) => !['Shortlink', 'Google', 'google', 'com', 'Safari'].includes(word))).toEqual([]);

  await page.goto('console/#/overview');
  await signIn(page, adminToken);
  await expectText(page, 'QR scans');
  expect(await page.locator('html').getAttribute('lang')).toBe('en');
});
