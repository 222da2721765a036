// SPDX-License-Identifier: Apache-2.0
// Steps and checks shared by the console tests. Elements are found by role and label, as users find them.
import axe from 'axe-core';
import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import { screens } from '../../../console/src/shell/screens.ts';

export function field(page: Page, label: string): Locator {
  return page.getByLabel(label, { exact: true });
}

export async function press(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name, exact: true }).click();
}

/** Opens a menu and selects one of its items. */
export async function choose(page: Page, menu: string, name: string): Promise<void> {
  await press(page, menu);
  await page.getByRole('menuitem', { name, exact: true }).click();
}

export async function openTab(page: Page, name: string): Promise<void> {
  await page.getByRole('tab', { name }).click();
}

export function accountMenu(page: Page): Locator {
  return page.getByRole('button', { name: /^Account: / });
}

export async function chooseInAccount(page: Page, name: string): Promise<void> {
  await accountMenu(page).click();
  await page.getByRole('menuitem', { name }).click();
}

export async function selectWorkspace(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name: /^Switch team/ }).click();
  await page.getByRole('menuitemradio', { name }).click();
  await page.getByRole('button', { name: `Switch team: ${name}` }).waitFor();
}

async function followEntry(page: Page, name: string): Promise<void> {
  const navigation = page.getByRole('navigation', { name: 'Main' });
  await navigation.waitFor();
  const more = navigation.getByRole('button', { name: 'More' });
  if (await more.isVisible()) await more.click();
  await navigation.getByRole('link', { name }).click();
}

/** Opens a screen from the navigation, the tabs of System or the account menu. */
export async function navigate(page: Page, name: string): Promise<void> {
  const place = screens.find(({ label }) => label === name)?.place;
  if (place === 'account') {
    await chooseInAccount(page, name);
  } else if (place === 'system') {
    await followEntry(page, 'System');
    await page.getByRole('navigation', { name: 'System' }).getByRole('link', { name }).click();
  } else {
    await followEntry(page, name);
  }
  await page.getByRole('heading', { name, level: 1 }).waitFor();
}

export async function expectText(page: Page, text: string | RegExp): Promise<void> {
  await page.getByText(text).filter({ visible: true }).first().waitFor();
}

export async function signIn(page: Page, token: string): Promise<void> {
  await field(page, 'API key or token').fill(token);
  await press(page, 'Sign in');
  // The consoles of releases before 0.9 have no account menu.
  await accountMenu(page)
    .or(page.getByRole('button', { name: 'Sign out' }))
    .waitFor();
}

/** Creates a link and returns the short URL that the console shows. */
export async function shorten(page: Page, url: string): Promise<string> {
  await field(page, 'Long URL').fill(url);
  await press(page, 'Shorten');
  return page.getByRole('form', { name: 'New link' }).getByRole('strong').innerText();
}

export async function expectCodes(page: Page, codes: readonly string[]): Promise<void> {
  const links = page
    .getByRole('list', { name: /^(?:Links|Trash)$/ })
    .getByRole('link')
    .and(page.locator(':not(.utm-chip)'));
  const listed = async () => (await links.allTextContents()).map((text) => text.slice(text.indexOf('/') + 1));
  await expect.poll(listed, { timeout: 30_000 }).toEqual(codes);
}

/** Runs axe-core with its default rules or only the given ones, and checks that the page does not scroll horizontally. */
export async function expectAccessible(page: Page, runOnly?: readonly string[]): Promise<void> {
  if (await page.evaluate('window.axe === undefined')) await page.evaluate(axe.source);
  const options = JSON.stringify({ resultTypes: ['violations'], runOnly });
  const { violations } = await page.evaluate<axe.AxeResults>(`axe.run(${options})`);
  const found = violations.flatMap(({ id, nodes }) =>
    nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`),
  );
  expect.soft(found, page.url()).toEqual([]);
  expect
    .soft(await page.evaluate('document.documentElement.scrollWidth - innerWidth'), page.url())
    .toBeLessThanOrEqual(0);
}

/** Waits for a text, and saves a screenshot to .reports/console. `capture` also checks the page, which takes much longer. */
export async function photograph(page: Page, name: string, expectedText: string | RegExp): Promise<void> {
  await expectText(page, expectedText);
  await page.screenshot({ path: `.reports/console/${name}.png`, caret: 'initial' });
}

/** The themes differ only in their colours, so the other rules need to run in only one theme. */
const colorRules = ['color-contrast', 'link-in-text-block'];
const viewports = { phone: { width: 390, height: 844 }, desktop: { width: 1280, height: 800 } };

/** Checks the page at two widths in both themes, and saves screenshots to .reports/console. */
export async function capture(page: Page, name: string, expectedText: string | RegExp): Promise<void> {
  await expectText(page, expectedText);
  await page.mouse.move(0, 0);
  for (const [width, viewport] of Object.entries(viewports)) {
    await page.setViewportSize(viewport);
    // Resize the viewport to fit the whole page. A full-page screenshot would draw bars that have a fixed position in
    // the middle of the image.
    await page.setViewportSize({ ...viewport, height: await page.evaluate<number>('document.body.scrollHeight') });
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({
        path: `.reports/console/${name}-${width}-${colorScheme}.png`,
        caret: 'initial',
      });
      await expectAccessible(page, colorScheme === 'dark' ? colorRules : undefined);
    }
  }
}
