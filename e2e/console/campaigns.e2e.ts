// SPDX-License-Identifier: Apache-2.0
// Tests UTM values, channels, presets, duplicates and fetched titles in the forms.
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { useSite } from './testing/site.ts';
import { capture, choose, expectAccessible, expectText, field, press } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['links.fetchTitles=true'] });
const url = 'https://example.com/';
const utm = 'utm_source=poster&utm_campaign=spring';

/** The browser supplies the titles, so the node contacts no destination. */
async function open(route = '/', title = async (): Promise<string | undefined> => undefined): Promise<Page> {
  const page = await site.open(route);
  await page.route(/links:fetchTitle/, async (request) => request.fulfill({ json: { title: await title() } }));
  return page;
}

async function destinationsOf(code: string): Promise<readonly (string | undefined)[]> {
  const link = await site.api.getLink({ code });
  return [link.url, link.rules?.[0]?.url, link.expiredUrl];
}

test('UTM values reach every destination, and survive a new destination and a duplicate', async () => {
  const page = await open();
  await press(page, 'Campaign');
  await field(page, 'Source').fill('poster');
  await field(page, 'Campaign').fill('spring');
  await field(page, 'Long URL').fill(`${url}en`);
  await field(page, 'Custom code').fill('poster');
  await press(page, 'Options');
  await page.getByText('Rules and A/B tests').click();
  await press(page, 'Add A/B variant');
  await page.getByRole('textbox', { name: 'Variant B' }).fill('example.com/b');
  await expectText(page, 'Variant A: 50% · Variant B: 50%');
  await page.getByRole('checkbox', { name: 'Tag each variant' }).uncheck();
  await page.getByText('Access and schedule').click();
  await field(page, 'Fallback URL').fill(`${url}over`);
  await expectAccessible(page);
  await press(page, 'Shorten');
  await press(page, 'Edit');
  expect(await destinationsOf('poster')).toEqual(['en', 'b', 'over'].map((path) => `${url}${path}?${utm}`));

  await field(page, 'Destination').fill(`${url}new?utm_campaign=summer`);
  await press(page, 'Save changes');
  await expectText(page, 'Saved /poster');
  const summer = ['new', 'b', 'over'].map((path) => `${url}${path}?utm_campaign=summer&utm_source=poster`);
  expect(await destinationsOf('poster')).toEqual(summer);

  await choose(page, 'More actions', 'Duplicate');
  await field(page, 'Custom code').fill('copy');
  await press(page, 'Shorten');
  await expectText(page, '/copy is copied');
  expect(await destinationsOf('copy')).toEqual(summer);
});

test('an A/B test splits evenly, tags its variants, and keeps their clicks after it ends', async () => {
  const code = 'tested';
  await site.api.createLink({ body: { code, url: `${url}a?${utm}` } });
  const page = await open(`/links/${code}?tab=settings`);
  await page.getByText('Rules and A/B tests').click();
  for (const letter of ['b', 'c']) {
    await press(page, 'Add A/B variant');
    await page.getByRole('textbox', { name: `Variant ${letter}` }).fill(`example.com/${letter}`);
  }
  await expectText(page, 'Variant A: 34% · Variant B: 33% · Variant C: 33%');
  await field(page, 'Share (%)').first().fill('80');
  await press(page, 'Save changes');
  await expectText(page, 'shares total 113%');
  await press(page, 'Split evenly');
  await press(page, 'Save changes');
  await expectText(page, 'Saved /tested');
  await capture(page, 'ab-test-settings', 'Split evenly');
  const tagged = (letter: string): string => `${url}${letter}?${utm}&utm_content=variant-${letter}`;
  const rules = [
    { percent: 33, url: tagged('b') },
    { percent: 49, url: tagged('c') },
  ];
  expect(await site.api.getLink({ code })).toMatchObject({ url: tagged('a'), rules });

  await press(page, 'Pick as winner: Variant C');
  await press(page, 'Save changes');
  await expect.poll(async () => destinationsOf(code)).toEqual([`${url}c?${utm}`, undefined, undefined]);
  await site.api.restoreLink({ body: { code } });

  const at = new Date().toISOString();
  await site.api.importClicks({
    body: {
      code,
      visits: [
        { at, count: 3 },
        { at, rule: tagged('b') },
      ],
    },
  });
  await page.goto(`console/#/links/${code}`);
  await page.reload();
  await expectText(page, 'the 34/33/33 split');
  await press(page, 'End A/B test');
  await field(page, 'Winner').selectOption('Variant B: example.com/b');
  await capture(page, 'ab-test-end', 'The winner becomes');
  await press(page, 'End test');
  await page.getByRole('link', { name: /^Former example.com\/a .*variant-a 3 75%/ }).waitFor();
  expect(await destinationsOf(code)).toEqual([`${url}b?${utm}`, undefined, undefined]);
});

test('the card of an A/B test counts from its start, even if variant A keeps its URL', async () => {
  const code = 'running';
  const [a, b] = ['classic', 'redesign'].map((name) => `https://shop.example.com/spring/${name}?${utm}`) as [
    string,
    string,
  ];
  const visit = async (length: number) =>
    Promise.all(Array.from({ length }, async () => site.visit(code, userAgents.chrome)));
  await site.api.createLink({ body: { code, url: a } });
  await visit(120);
  await site.api.updateLink({ code, body: { rules: [{ percent: 50, url: b }] } });
  const reached = await visit(100);
  await site.api.updateLink({ code, body: { title: 'Spring sale' } });
  const page = await open(`/links/${code}`);
  const card = page.getByRole('region', { name: 'A/B test' });
  const counts = [a, b].map((one) => String(reached.filter((other) => other === one).length));
  await expect.poll(async () => card.locator('.amount').allInnerTexts(), { timeout: 30_000 }).toEqual(counts);
  expect(await card.innerText()).not.toContain('utm_');
  await capture(page, 'ab-test-analytics', 'when the test started. Clicks only reflect the 50/50 split');
  await card.locator('..').screenshot({ path: '.reports/manual/ab-test.png' });

  const { updatedAt } = await site.api.updateLink({ code, body: { rules: [{ percent: 20, url: b }] } });
  await page.clock.setFixedTime(updatedAt);
  await page.reload();
  await capture(page, 'ab-test-waiting', /Results start at .* the 80\/20 split/);
  expect(await card.locator('.amount').count()).toBe(0);
});

test('offers to add the UTM values to a rule that lacks them', async () => {
  const rules = [{ languages: ['de'], url: `${url}de` }];
  await site.api.createLink({ body: { code: 'older', url: `${url}?${utm}`, rules } });
  const page = await open('/links/older?tab=settings');
  for (const name of ['Add to all destinations', 'Save changes']) await press(page, name);
  await expectText(page, 'Saved /older');
  expect(await destinationsOf('older')).toEqual([`${url}?${utm}`, `${url}de?${utm}`, undefined]);
});

test('creates a link for each channel, including a preset of another user, and keeps a channel that failed', async () => {
  const author = await open();
  await press(author, 'Campaign');
  await field(author, 'Source').fill('radio');
  await field(author, 'Medium').fill('audio');
  await press(author, 'Save as preset');
  await field(author, 'Name').fill('Morning show');
  await press(author, 'Save preset');
  await expectText(author, 'Saved the preset “Morning show” for everyone');

  await site.api.createLink({ body: { code: 'fair-facebook', url } });
  const page = await open();
  await field(page, 'Long URL').fill(`${url}fair?utm_campaign=fair`);
  await field(page, 'Custom code').fill('fair');
  for (const name of ['Campaign', 'Facebook', 'Morning show', 'Newsletter', 'Create 3 links']) await press(page, name);
  await expectText(page, '2 links are copied');
  await expectText(page, 'Could not create /fair-facebook');
  await expectAccessible(page);
  await field(page, 'Custom code').fill('fair2');
  await press(page, 'Shorten');
  await expectText(page, '/fair2-facebook is copied');
  for (const [code, values] of Object.entries({
    'fair-morning-show': 'radio&utm_medium=audio',
    'fair-newsletter': 'newsletter&utm_medium=email',
    'fair2-facebook': 'facebook&utm_medium=social',
  }))
    expect(await site.visit(code)).toBe(`${url}fair?utm_campaign=fair&utm_source=${values}`);
});

test('fills in the title of the destination, and adds one that arrives after the link was created', async () => {
  const late = Promise.withResolvers<string>();
  let title = Promise.resolve('Early');
  const page = await open('/', async () => title);
  await field(page, 'Long URL').fill(`${url}early`);
  await press(page, 'Options');
  await expect.poll(async () => field(page, 'Title').inputValue(), { timeout: 30_000 }).toBe('Early');
  title = late.promise;
  await field(page, 'Long URL').fill(`${url}late`);
  await field(page, 'Custom code').fill('late');
  await press(page, 'Shorten');
  await expectText(page, '/late is copied');
  expect(await site.api.getLink({ code: 'late' })).not.toHaveProperty('title');
  late.resolve('Arrived later');
  await page.getByRole('listitem').getByText('Arrived later').waitFor();
});
