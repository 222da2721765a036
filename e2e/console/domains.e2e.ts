// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { expectAccessible, expectCodes, expectText, field, navigate, press, shorten } from './testing/steps.ts';

const site = useSite({ authentication: false });

test('an administrator adds a domain, creates and finds a link in it, and removes it', async () => {
  const page = await site.open();
  await site.api.createLink({ body: { code: 'café', url: 'https://example.com/default' } });
  await navigate(page, 'Domains');
  await press(page, 'New domain');
  await field(page, 'Host').fill('https://Brand.example/');
  await field(page, 'Aliases').fill('www.brand.example');
  await field(page, 'Home page').fill('example.com/home');
  await page.screenshot({ path: '.reports/console/domain-dialog.png' });
  await press(page, 'Add domain');
  await expectText(page, 'https://example.com/home');
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/domains.png' });

  await navigate(page, 'Links');
  await press(page, 'Options');
  await field(page, 'Domain').selectOption({ label: 'brand.example' });
  await field(page, 'Custom code').fill('café');
  expect(await shorten(page, 'https://example.com/brand')).toBe('https://brand.example/café');
  await expectCodes(page, ['café', 'café']);
  await page.screenshot({ path: '.reports/console/domain-links.png' });
  await page.getByRole('searchbox').fill('https://www.brand.example/caf%C3%A9');
  await expectCodes(page, ['café']);
  await page.getByRole('listitem').getByRole('link').click();
  await page.getByRole('heading', { name: 'brand.example/café', level: 1 }).waitFor();
  await page.getByRole('img', { name: 'QR code for https://brand.example/caf%C3%A9' }).waitFor();

  await page.setViewportSize({ width: 360, height: 700 });
  await navigate(page, 'Domains');
  await expectText(page, 'www.brand.example');
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/domains-phone.png' });
  await press(page, 'Remove brand.example');
  await press(page, 'Remove domain');
  await expect.poll(async () => (await site.api.listDomains()).domains).toHaveLength(1);
});
