// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, choose, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, set: ['links.publicUrl=https://go.example.com'] });
const url = 'https://example.com/menu';

/** Returns the response of the short URL to which the alias redirects. */
async function visitAlias(): Promise<Response> {
  const request = { redirect: 'manual', headers: { 'user-agent': userAgents.chrome } } as const;
  const alias = await fetch(`${site.cluster.node(0).redirect}/mneu?table=4`, request);
  return fetch(new URL(String(alias.headers.get('location')), alias.url), request);
}

test("an alias rescues a misprint, within its target's limit and statistics", async () => {
  await site.api.createLink({ body: { code: 'menu', url, maxVisits: 1, confirmVisit: false, forwardQuery: true } });
  const page = await site.open();
  await signIn(page, adminToken);
  await field(page, 'Long URL').fill('https://go.example.com/menu');
  await press(page, 'Shorten');
  await expectText(page, 'create an alias');
  await page.evaluate("location.assign('#/links/menu')");
  await expectText(page, 'Owned by');
  await press(page, 'More actions');
  await page.getByRole('menuitem', { name: 'Add alias' }).click();
  await field(page, 'Code').fill('https://other.example/mneu');
  await press(page, 'Add alias');
  await expectText(page, 'must be on the domain of its link');
  await field(page, 'Code').fill('https://GO.example.com/mneu?qr');
  await press(page, 'Add alias');
  await capture(page, 'link-aliases', 'Aliases:');
  await page.getByRole('link', { name: /mneu/ }).click();
  await capture(page, 'link-alias', 'This link is an alias');

  expect((await visitAlias()).headers.get('location')).toBe(`${url}?table=4`);
  expect((await visitAlias()).status).toBe(410);
  await expect.poll(async () => (await site.api.getClicks({ code: 'menu' })).total, { timeout: 30_000 }).toBe(1);
  expect(await site.api.getClicks({ code: 'mneu' })).toMatchObject({ total: 0 });
});

test('a duplicate becomes an alias, and shows that its target was deleted', async () => {
  for (const code of ['promo', 'pormo']) await site.api.createLink({ body: { code, url } });
  const page = await site.open();
  await signIn(page, adminToken);
  await field(page, 'Long URL').fill('https://go.example.com/promo');
  await field(page, 'Custom code').fill('pormo');
  await press(page, 'Shorten');
  await press(page, 'Add alias');
  await page.getByRole('dialog').getByRole('button', { name: 'Add alias' }).click();
  await expectText(page, 'As an alias, it will lead to');
  await page.screenshot({ path: '.reports/console/alias-conversion.png' });
  await press(page, 'Make it an alias');
  await expectText(page, 'Alias of /promo');
  await choose(page, 'Actions for /promo', 'Delete');
  await expectText(page, 'the aliases of promo: pormo');
  await page.getByRole('listitem').filter({ hasText: 'Target deleted' }).getByText('See target').waitFor();
  await page.screenshot({ path: '.reports/console/alias-target-deleted.png' });
  await choose(page, 'Actions for /pormo', 'QR code');
  await page.getByRole('dialog').getByText('Target deleted').waitFor();
});

test('an earlier expiry warns about aliases, and a later one does not', async () => {
  await site.api.createLink({ body: { code: 'fair', url, expiresAt: '2090-06-01T00:00:00Z' } });
  await site.api.createLink({ body: { code: 'fiar', url: 'alias-of:fair' } });
  const page = await site.open('/links/fair?tab=settings');
  await signIn(page, adminToken);
  const save = async (date: string): Promise<string> => {
    await field(page, 'Expires').fill(date);
    await press(page, 'Save changes');
    await page.getByRole('button', { name: 'Save changes' }).waitFor({ state: 'detached' });
    return page
      .getByText(/^Saved \/fair/)
      .last()
      .innerText();
  };
  expect(await save('2091-06-01')).toBe('Saved /fair');
  expect(await save('2089-06-01')).toContain('the aliases of fair: fiar');
});
