// SPDX-License-Identifier: Apache-2.0
// Needs attention and the filter for unused links, on the untidy sample data. The tests share one cluster, and the
// first ones only read.
import { defined } from '@shortlink/common/assert.ts';
import type { Locator, Page } from 'playwright-core';
import { beforeEach, expect, test } from 'vitest';
import { demoPeople } from '../../node/src/cli/dev/demo-data.ts';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { useSite } from './testing/site.ts';
import { capture, expectCodes, expectText, field, navigate, press, selectWorkspace, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, demo: true, set: ['clicks.ignoreParameter=nocount'] });
const patience = { timeout: 120_000 };
const bakery = 'go.linden-bakery.example';

const problems = {
  misprint: /^34 visits\s+\/demo-meetpu does not exist, but resembles \/demo-meetup/,
  expired: /^21 visits\s+\/demo-flyer expired on/,
  lookAlike: /^14 visits\s+go.linden-bakery.example\/promo1O does not exist, but resembles \S+promo10/,
  disabled: /^9 visits\s+go.linden-bakery.example\/menu is disabled/,
  deleted: /^6 visits\s+\/demo-handbook is deleted/,
  dead: /^\d+ clicks\s+go.harbor-bikes.example\/service leads to a dead page/,
  expiring: /^\d+ clicks\s+\/demo-webinar expires on/,
};
type Problem = keyof typeof problems;

/** Amara and Jonas start in their only team, and Mei, who has two, with her own links. */
const firstScreens: Record<keyof typeof demoPeople, Problem[]> = {
  amara: ['disabled'],
  mei: ['expired', 'misprint'],
  priya: [],
  jonas: ['dead'],
  olivia: ['expiring'],
  tomas: [],
};

beforeEach(async () => {
  await eventually('the sample data', () => /^ready$/m.test(site.cluster.output), patience.timeout);
  // This is the last code that the sample data requests.
  const codes = async () =>
    (await site.api.listAttention({ view: 'all' })).entries.map((one) => `${one.visitors} ${one.code}`);
  await eventually('its requests', async () => (await codes()).includes('8 demo-doc'), patience.timeout);
}, 2 * patience.timeout);

async function openAs(person: keyof typeof demoPeople, route = '/'): Promise<Page> {
  const page = await site.open(route);
  await signIn(page, (await site.api.createApiKey({ body: demoPeople[person] })).token);
  return page;
}

function cardOf(page: Page): Locator {
  return page.getByRole('region', { name: 'Needs attention' });
}

/** An entry that is not one of the problems appears with its text. */
async function expectProblems(page: Page, expected: readonly string[]): Promise<void> {
  const nameOf = (text: string) => Object.entries(problems).find(([, pattern]) => pattern.test(text))?.[0] ?? text;
  const shown = async () => (await cardOf(page).getByRole('listitem').allInnerTexts()).map(nameOf).toSorted();
  await expect.poll(shown, { timeout: 30_000 }).toEqual(expected);
}

async function expectFocus(locator: Locator): Promise<void> {
  await locator.and(locator.page().locator(':focus')).waitFor();
}

test.each(Object.entries(firstScreens))('the first screen of %s shows exactly %j', async (name, expected) => {
  const person = name as keyof typeof demoPeople;
  const page = await openAs(person);
  await page.getByRole('list', { name: 'Links' }).waitFor();
  if (expected.length === 0) {
    const { token } = await site.api.createApiKey({ body: demoPeople[person] });
    const headers = { authorization: `Bearer ${token}` };
    const response = await fetch(`${site.cluster.node(0).api}/api/v1/attention?view=mine`, { headers });
    expect(await response.json()).toMatchObject({ entries: [], complete: true });
  } else await press(page, 'Show');
  await expectProblems(page, expected);
  await page.screenshot({ path: `.reports/console/attention-${person}.png` });
});

test('the card is one line above the filters until it is opened', async () => {
  const page = await openAs('amara');
  await capture(page, 'attention', 'Needs attention');
  await expectProblems(page, []);
  const topOf = async (locator: Locator) => defined(await locator.boundingBox(), 'a visible element').y;
  const rows = page.getByRole('list', { name: 'Links' }).getByRole('listitem');
  await page.setViewportSize({ width: 1280, height: 860 });
  expect(await topOf(cardOf(page))).toBeLessThan(await topOf(field(page, 'Search links')));
  expect(await topOf(rows.nth(6))).toBeLessThan(860);
  await page.setViewportSize({ width: 390, height: 844 });
  expect(await topOf(rows.first())).toBeLessThan(700);
  await press(page, 'Show');
  await capture(page, 'attention-open', 'is disabled');
});

test('an editor reaches the problems of other owners, and the unknown codes of each domain', async () => {
  const page = await openAs('olivia');
  await press(page, 'Show 6 from other owners');
  await expectProblems(page, Object.keys(problems).toSorted());
  await page.screenshot({ path: '.reports/console/attention-others.png' });

  await navigate(page, 'Domains');
  await capture(page, 'domains-of-editor', '7 requested');
  expect(await page.getByRole('main').getByRole('button').count()).toBe(0);
  await page.getByRole('row', { name: bakery }).getByRole('link', { name: '3 requested' }).click();
  await capture(page, 'unknown-codes', 'catering');
  const rows = page.getByRole('region', { name: 'Unknown codes' }).getByRole('listitem');
  await page.getByRole('button', { name: /^Dismiss .*backup/ }).press('Enter');
  await expectText(page, 'backup permanently');
  await expectFocus(rows.filter({ hasText: 'api/v1' }));
  await press(page, 'Undo');
  await rows.filter({ hasText: 'backup' }).waitFor();

  await page.getByRole('link', { name: /^Create link .*catering/ }).click();
  await expectFocus(field(page, 'Long URL'));
  await page.keyboard.type('https://example.com/catering');
  await press(page, 'Shorten');
  const codes = async () => (await site.api.listAttention({ view: 'unknownCodes', domain: bakery })).entries.length;
  await expect.poll(codes, patience).toBe(2);
});

test('a member fixes every entry by keyboard, and the card disappears with the last', async () => {
  const page = await openAs('mei');
  const card = cardOf(page);
  await press(page, 'Show');
  const entry = (text: string) => card.getByRole('listitem').filter({ hasText: text });
  const visit = async (path: string) => site.visit(`${path}?nocount`, userAgents.chrome);
  expect(await visit('demo-meetpu')).toBe(404);
  await card.getByRole('button', { name: 'Add alias' }).press('Enter');
  await page.getByRole('dialog').getByRole('button', { name: 'Add alias' }).press('Enter');
  await expectFocus(entry('demo-flyer'));
  expect(await visit('demo-meetpu')).toMatch(/demo-meetup\b/);

  await card.getByRole('link', { name: /demo-flyer/ }).click();
  await page.getByText('21 visits turned away').click();
  await capture(page, 'link-turned-away', '21 visits turned away');
  await page.goBack();
  await card.getByRole('button', { name: 'Change expiry' }).press('Enter');
  await page.getByRole('button', { name: 'Save expiry' }).press('Enter');
  await card.waitFor({ state: 'detached' });

  await selectWorkspace(page, 'sample-marketing');
  await card.getByRole('button', { name: 'Enable' }).press('Enter');
  await card.waitFor({ state: 'detached' });
  expect(await site.api.getLink({ code: `menu@${bakery}` })).toMatchObject({ disabled: false });
  await selectWorkspace(page, 'sample-product');
  await card.getByRole('button', { name: 'Dismiss' }).press('Enter');
  await expectText(page, 'for 30 days');
  await card.waitFor({ state: 'detached' });
  await expectFocus(page.getByRole('heading', { level: 1 }));
});

test('tidying up offers no new or scheduled link, nor one that programs fetch', async () => {
  const page = await openAs('olivia');
  await field(page, 'Activity').selectOption('Unused 30 days');
  await expectText(page, 'created or changed in this period');
  await expectCodes(page, []);
  await page.screenshot({ path: '.reports/console/unused-none.png' });

  // For a period that starts now, the sample links are old.
  const unused = new Date().toISOString();
  await site.api.createLink({ body: { code: 'at-the-printer', url: 'https://example.com/', tags: ['product'] } });
  // The sample clicks count as recent only until the next quarter of an hour begins.
  for (const code of ['demo-pricing', 'demo-docs']) await site.visit(code, 'Feedly/1.0');
  await page.goto(`console#/?unused=${unused}&tag=product`);
  await capture(page, 'unused', 'demo-podcast');
  await expectCodes(page, ['demo-podcast']);
  await site.visit('demo-podcast', 'Feedly/1.0');
  await expectCodes(page, []);
});
