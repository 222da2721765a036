// SPDX-License-Identifier: Apache-2.0
import type { Page } from 'playwright-core';
import { expect, test, vi } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { expectCodes, expectText, field, navigate, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });
const dayMs = 86_400_000;

/**
 * Imitates Chrome's translator, which replaces each run of text nodes with two nested `font` elements, also in content
 * that appears later. The words stay the same, so that the page can be compared with one that is not translated.
 */
const translator = `{
  const translate = () => {
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const nodes = [];
    while (walker.nextNode()) nodes.push(walker.currentNode);
    for (const node of nodes) {
      const parent = node.parentElement;
      if (!parent || parent.translate === false || parent.closest('.translated, textarea')) continue;
      let text = node.data;
      while (node.nextSibling instanceof Text) text += parent.removeChild(node.nextSibling).data;
      const outer = Object.assign(document.createElement('font'), { className: 'translated' });
      outer.append(Object.assign(document.createElement('font'), { textContent: text }));
      node.replaceWith(outer);
    }
  };
  new MutationObserver(translate).observe(document.body, { childList: true, subtree: true });
  translate();
}`;

async function addLink(code: string, recent: number, old: number): Promise<void> {
  const visits = [2, 20].map((days, i) => ({
    at: new Date(Date.now() - days * dayMs).toISOString(),
    count: i === 0 ? recent : old,
  }));
  await site.api.createLink({ body: { code, url: `https://example.com/${code}`, tags: [code.slice(0, 6)] } });
  await site.api.importClicks({ body: { code, visits } });
}

async function expectClicks(page: Page, clicks: string): Promise<void> {
  const figure = page.getByRole('region', { name: 'Clicks' }).getByRole('definition').first();
  await expect.poll(async () => (await figure.innerText()).split(/\s/)[0], { timeout: 30_000 }).toBe(clicks);
}

/** Returns a function that takes a step in both pages, and expects them to have the same text afterwards. */
async function compare(plain: Page, translated: Page) {
  await translated.evaluate(translator);
  const textOf = async (page: Page) => page.locator('body').textContent();
  return async (step: (page: Page) => Promise<unknown>): Promise<void> => {
    for (const page of [plain, translated]) await step(page);
    await vi.waitFor(async () => expect(await textOf(translated)).toBe(await textOf(plain)), 30_000);
    const pieces = await translated.locator('.translated').allTextContents();
    expect(pieces.length).toBeGreaterThan(10);
    expect(pieces.filter((piece) => /summer-sale|example\.com/.test(piece))).toEqual([]);
  };
}

test('the main screens keep updating after the browser has translated them', async () => {
  await addLink('summer-sale', 1200, 34_000);
  await addLink('winter', 5, 60);
  const [plain, translated] = [await site.open(), await site.open()];
  for (const page of [plain, translated]) await signIn(page, adminToken);
  const inBoth = await compare(plain, translated);
  await inBoth(async (page) => expectCodes(page, ['winter', 'summer-sale']));
  await inBoth(async (page) => {
    await field(page, 'Long URL').fill('https://example.com/a https://example.com/b');
    await expectText(page, 'Shorten 2 URLs');
    await field(page, 'Search links').fill('summer');
    await expectCodes(page, ['summer-sale']);
  });
  await inBoth(async (page) => {
    await page.goto('console/#/links/summer-sale');
    await expectClicks(page, '35,200');
  });
  await site.api.updateLink({ code: 'summer-sale', body: { url: 'https://example.com/moved', disabled: true } });
  await inBoth(async (page) => expectText(page, 'example.com/moved'));
  await inBoth(async (page) => {
    await navigate(page, 'Analytics');
    await expectClicks(page, '35,265');
    await field(page, 'Period').selectOption('Last 7 days');
    await expectClicks(page, '1,205');
  });
  await inBoth(async (page) => navigate(page, 'Domains'));
});

test('a translated report follows its period, in the formats of a locale that has no translation', async () => {
  await addLink('report', 54_088, 161_202);
  const { token } = await site.api.createSharedReport({ body: { tag: 'report' } });
  const open = async () => site.open(`/shared/${token}`, { locale: 'nl-NL' });
  const [plain, translated] = [await open(), await open()];
  await expectClicks(translated, '215.290');
  const inBoth = await compare(plain, translated);
  await inBoth(async (page) => {
    await field(page, 'Period').selectOption('Last 7 days');
    await expectClicks(page, '54.088');
  });
  expect(await translated.locator('html').getAttribute('lang')).toBe('en');
});

test('a report explains a filter that it no longer covers, and offers to clear it', async () => {
  await addLink('kept', 1, 1);
  const { token } = await site.api.createSharedReport({ body: { tag: 'kept' } });
  const page = await site.open(`/shared/${token}?link=gone`, { locale: 'de' });
  await expectText(page, 'Dieser Bericht enthält den gewählten Link');
  await page.getByRole('link', { name: 'Filter zurücksetzen' }).click();
  await expectText(page, '/kept');
});
