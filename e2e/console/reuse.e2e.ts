// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { capture, expectText, field, press, shorten } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['links.publicUrl=https://go.example.com'] });
const url = 'https://example.com/pricing';

test('the form offers the existing link of the same owner and options, and can still create another', async () => {
  await site.api.createLink({ body: { url, code: 'foreign', creatorId: 'bob' } });
  await site.api.createLink({ body: { url, code: 'limited', maxVisits: 5 } });
  await site.api.createLink({ body: { url, code: 'pricing' } });
  const page = await site.open();
  const offer = page.getByRole('status').filter({ hasText: 'This URL already has the link go.example.com/pricing' });
  await field(page, 'Long URL').fill('Example.com/pricing');
  await capture(page, 'reuse-offer', 'This URL already has');
  await offer.getByRole('button', { name: 'Copy' }).click();
  await expect.poll(async () => page.evaluate('navigator.clipboard.readText()')).toBe('https://go.example.com/pricing');
  await press(page, 'Options');
  await press(page, 'Expire in 7 days');
  await offer.getByText('with other options').waitFor();
  await page.reload();
  expect(await shorten(page, url)).toMatch(/\/\w{8}$/);
});

test('the import form offers to reuse the links of an edited sheet', async () => {
  await site.api.importLinks({ body: { links: [{ url: `${url}/a`, title: 'Old' }] } });
  const page = await site.open('/transfer');
  const buffer = Buffer.from(`url,title\n${url}/a,Edited\n${url}/b,New\n`);
  await page.locator('input[type=file]').setInputFiles({ name: 'links.csv', mimeType: 'text/csv', buffer });
  await expectText(page, '2 links ready to import');
  await page.getByText('More settings').click();
  await field(page, 'If a row has no code').selectOption({ label: 'Reuse an existing link' });
  await press(page, 'Import 1 link');
  await expectText(page, 'Imported 1 link');
  expect((await site.api.searchLinks({ url: `${url}/a` })).links).toMatchObject([{ title: 'Old' }]);
});
