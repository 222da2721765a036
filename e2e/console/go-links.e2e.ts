// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { expectAccessible, expectText, field, press, signIn } from './testing/steps.ts';

const site = useSite({
  authentication: true,
  set: ['redirect.goLinkDomains=default', 'api.publicUrl=https://links.example.com'],
});

test('an unknown go link leads to a prefilled form that previews the redirect correctly', async () => {
  const { redirect } = site.cluster.node(0);
  const visitor = await (await site.open()).context().newPage();
  await visitor.goto(`${redirect}/Jira`);
  const href = await visitor.getByRole('link', { name: 'Create this link' }).getAttribute('href');
  const page = await site.open(new URL(href ?? '').hash.slice(1));
  await signIn(page, adminToken);
  await expect.poll(async () => field(page, 'Custom code').inputValue()).toBe('jira');
  expect(page.url()).toMatch(/#\/$/);
  expect(await page.locator('link[rel=search]').first().getAttribute('href')).toBe(`${redirect}/~opensearch.xml`);

  await field(page, 'Custom code').fill('JIRA');
  await field(page, 'Long URL').fill('example.com/issues');
  await press(page, 'Options');
  await page.getByText('Paths and templates').click();
  await page.getByRole('checkbox', { name: 'Forward path' }).check();
  await expectText(page, 'https://example.com/issues/ABC-1');
  await field(page, 'URL template').fill('example.com/?q={0}');
  await expectText(page, 'The template contains {0}');
  await field(page, 'URL template').fill('example.com/?q={1}');
  await field(page, 'Try a path').fill('c++');
  await page.keyboard.press('Enter');
  await expectText(page, 'https://example.com/?q=c%2B%2B');
  for (const [name, width] of Object.entries({ phone: 390, desktop: 1280 })) {
    await page.setViewportSize({ width, height: 1100 });
    await page.screenshot({ path: `.reports/console/go-link-${name}-light.png`, caret: 'initial' });
    await expectAccessible(page);
  }
  await press(page, 'Shorten');
  await expectText(page, 'copied');
  expect(await site.visit('Jira/c++')).toBe('https://example.com/?q=c%2B%2B');
  expect(await site.api.getLink({ code: 'jira' })).toMatchObject({ forwardPath: true });
});

test('if the form is prefilled with a domain that has no go links, the code keeps its letter case', async () => {
  await site.api.putDomain({ domain: 'brand.example', body: {} });
  const page = await site.open('/?code=Sale&domain=brand.example&url=https://example.com/');
  await signIn(page, adminToken);
  await press(page, 'Options');
  await expectText(page, 'Access and schedule');
  expect(await page.getByText('Paths and templates').count()).toBe(0);
  await press(page, 'Shorten');
  await expectText(page, 'copied');
  expect(await site.api.getLink({ code: 'Sale@brand.example' })).toMatchObject({ url: 'https://example.com/' });
});

test('changes and removes the template of a link', async () => {
  const url = 'https://example.com/';
  await site.api.createLink({ body: { url, code: 'bug', urlTemplate: `${url}{1}` } });
  const page = await site.open('/links/bug?tab=settings');
  await signIn(page, adminToken);
  await expectText(page, `${url}ABC-1`);
  await field(page, 'URL template').fill(`${url}show/{path}`);
  await press(page, 'Save changes');
  await expect.poll(async () => site.visit('bug/1')).toBe(`${url}show/1`);
  await expectText(page, 'Saved');
  await field(page, 'URL template').fill('');
  await press(page, 'Save changes');
  await expect.poll(async () => site.visit('bug/1')).toBe(404);
});

test('the bookmarklet opens the form with the URL and title of a page', async () => {
  const page = await site.open();
  await signIn(page, adminToken);
  await press(page, 'Shorten from any page');
  const bookmarklet = await page.getByRole('link', { name: 'Shorten this page' }).getAttribute('href');
  const other = await page.context().newPage();
  const url = 'https://news.example/a?b=1&c=%2B#top';
  const body = `<meta charset="utf-8"><title>Thé &amp; 100%</title><a href="${bookmarklet}">Bookmark</a>`;
  await other.route('https://news.example/**', async (route) => route.fulfill({ contentType: 'text/html', body }));
  await other.goto(url);
  const [form] = await Promise.all([page.context().waitForEvent('page'), other.getByText('Bookmark').click()]);
  await expect.poll(async () => field(form, 'Long URL').inputValue(), { timeout: 30_000 }).toBe(url);
  await press(form, 'Options');
  expect(await field(form, 'Title').inputValue()).toBe('Thé & 100%');
});
