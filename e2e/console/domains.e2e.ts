// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { choose, expectAccessible, expectCodes, expectText, field, navigate, press, shorten } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['links.publicUrl=https://go.example.com'] });

test('an administrator adds a domain, creates a link on it, searches for the link and removes the domain', async () => {
  const page = await site.open();
  await site.api.createLink({ body: { code: 'café', url: 'https://example.com/default' } });
  await navigate(page, 'Domains');
  await press(page, 'New domain');
  await field(page, 'Host').fill('https://Brand.example/');
  await expectText(page, 'Add www.brand.example');
  await field(page, 'Additional hosts').fill('www.brand.example');
  await field(page, 'Home page').fill('example.com/home');
  await page.screenshot({ path: '.reports/console/domain-dialog.png' });
  await press(page, 'Add domain');
  await page.getByRole('row', { name: /^CNAME www.brand.example .* go.example.com/ }).waitFor();
  await expectAccessible(page);
  await press(page, 'Done');
  await page.getByRole('row', { name: /^go.example.com Default .* 1 link/ }).waitFor();
  await expectText(page, 'https://example.com/home');
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/domains.png' });

  await navigate(page, 'Links');
  await page.getByRole('combobox', { name: 'Domain', exact: true }).selectOption({ label: 'brand.example' });
  await field(page, 'Custom code').fill('café');
  expect(await shorten(page, 'https://example.com/brand')).toBe('https://brand.example/café');
  await expectCodes(page, ['café', 'café']);
  await page.screenshot({ path: '.reports/console/domain-links.png' });
  await page.reload();
  expect(await page.getByRole('combobox', { name: 'Domain', exact: true }).inputValue()).toBe('brand.example');
  await page.getByRole('searchbox').fill('https://www.brand.example/caf%C3%A9');
  await expectCodes(page, ['café']);
  await page.getByRole('listitem').getByRole('link').click();
  await page.getByRole('heading', { name: 'brand.example/café', level: 1 }).waitFor();
  await press(page, 'QR code');
  await page.getByRole('img', { name: 'QR code for https://brand.example/caf%C3%A9?qr' }).waitFor();
  await press(page, 'Done');

  await page.setViewportSize({ width: 360, height: 700 });
  await navigate(page, 'Domains');
  await expectText(page, 'www.brand.example');
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/domains-phone.png' });
  await choose(page, 'Actions for brand.example', 'Remove');
  await expectText(page, '1 link will stop working.');
  await press(page, 'Remove domain');
  await expect.poll(async () => (await site.api.listDomains()).domains).toHaveLength(1);

  await page.goto('console/#/links/café@brand.example');
  await expectText(page, 'Domain removed');
  expect(await page.getByRole('link', { name: 'Open', exact: true }).count()).toBe(0);
  await navigate(page, 'Links');
  // A phone shows the short URL only once the form is in use.
  await field(page, 'Long URL').click();
  await page.getByRole('group', { name: 'Short URL' }).getByText('go.example.com').waitFor();
  expect(await shorten(page, 'https://example.com/')).toMatch(/^https:\/\/go\.example\.com\//);
});

test('an administrator renames domains, and releases a former host', async () => {
  await site.api.putDomain({ domain: 'shop.example', body: {} });
  await site.api.createLink({ body: { code: 'menu', domain: 'shop.example', url: 'https://example.com/menu' } });
  await site.api.renameDomain({ domain: 'shop.example', body: { primaryHost: 'typo.example' } });
  const page = await site.open();
  await navigate(page, 'Domains');
  for (const [name, host] of Object.entries({ 'typo.example': 'store.example', default: 'new.example' })) {
    await choose(page, `Actions for ${name}`, 'Rename');
    await field(page, 'New host').fill(`https://${host}/`);
    await page.getByRole('row', { name: `CNAME ${host}` }).waitFor();
    await page.screenshot({ path: '.reports/console/domain-rename.png' });
    await press(page, 'Rename domain');
    await expectText(page, `Serves the links of ${host}`);
  }
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/domains-renamed.png' });
  await press(page, 'Release typo.example');
  await page.getByText('the short URLs of 1 link').waitFor();
  await press(page, 'Release host');
  await page.getByRole('row', { name: /^typo.example/ }).waitFor({ state: 'detached' });

  await navigate(page, 'Links');
  expect(await shorten(page, 'https://example.com/new')).toMatch(/^https:\/\/new\.example\//);
  await page.goto('console/#/links/menu@shop.example');
  await page.reload();
  await press(page, 'QR code');
  await page.getByRole('img', { name: 'QR code for https://store.example/menu?qr' }).waitFor();
});

test('the console asks before a domain takes a retired host', async () => {
  await site.api.putDomain({ domain: 'old.example', body: {} });
  await site.api.createLink({ body: { domain: 'old.example', url: 'https://example.com/' } });
  await site.api.deleteDomain({ domain: 'old.example' });
  const page = await site.open();
  await navigate(page, 'Domains');
  await press(page, 'New domain');
  await field(page, 'Host').fill('next.example');
  await field(page, 'Additional hosts').fill('OLD.example');
  await expectText(page, 'may still be in use');
  expect(await page.getByRole('button', { name: 'Add domain' }).isDisabled()).toBe(true);
  await page.getByRole('checkbox', { name: 'Release old.example' }).check();
  await page.screenshot({ path: '.reports/console/domain-release.png' });
  await press(page, 'Add domain');
  await press(page, 'Done');
  await expectText(page, 'which this change released');
});

test('a host with an umlaut is shown as people write it, also on a phone after a rename', async () => {
  await site.api.putDomain({ domain: 'bakery.example', body: {} });
  await site.api.renameDomain({ domain: 'bakery.example', body: { primaryHost: 'bäckerei.example' } });
  const page = await site.open('/domains', { viewport: { width: 375, height: 800 } });
  await choose(page, 'Actions for bäckerei.example', 'Rename');
  await field(page, 'New host').fill('brötchen.example');
  await expectText(page, 'if it points here');
  await press(page, 'Rename domain');
  const state = page.getByText('Serves the links of brötchen.example');
  expect((await state.boundingBox())?.width).toBeGreaterThan(150);
  await page.screenshot({ path: '.reports/console/former-hosts-phone.png', fullPage: true });

  await page.setViewportSize({ width: 1280, height: 600 });
  await choose(page, 'Actions for brötchen.example', 'Brand');
  await page.locator('.page-preview').waitFor();
  const save = await page.getByRole('button', { name: 'Save' }).boundingBox();
  expect(save && save.y + save.height).toBeLessThan(580);
  await page.screenshot({ path: '.reports/console/brand-low-window.png' });
});
