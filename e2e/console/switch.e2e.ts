// SPDX-License-Identifier: Apache-2.0
// A team moves its links from another shortener. SWITCH_LINKS sets another size, of at least 100.
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectCodes, expectText, field, navigate, openTab, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, set: ['links.publicUrl=https://go.example.com'] });
const size = Number(process.env['SWITCH_LINKS'] ?? 20_000);
const url = 'https://example.com/';
const staging = 'https://staging.example.com/';
const stepMs = 40_000 + size * 10;
const polling = { timeout: stepMs, interval: 500 };
const counted = (count: number): string => `${count.toLocaleString('en')} links`;
const codeOf = (i: number): string => `p${String(i).padStart(5, '0')}`;
/** The links that get visits have the lowest imported totals, and are neither the newest nor the oldest. */
const visits = new Map([
  [50, 10],
  [51, 6],
  [52, 4],
]);

/** Returns the old service's export, newest first. `recent` clicks were added to the visited links. */
function exportOf(count: number, base: string, recent = 0): string {
  const rows = Array.from({ length: count }, (_, i) => {
    const created = new Date(Date.UTC(2020, 0) + i * 3_600_000).toISOString();
    const [tag, clicks] = visits.has(i) ? ['summer', 1 + recent] : ['archive', 100];
    return `${created},https://go.example.com/${codeOf(i)},${base}${i},${tag},${clicks}`;
  });
  return ['Created,Short URL,Destination,Tags,Clicks', ...rows.toReversed()].join('\n');
}

async function upload(page: Page, text: string): Promise<void> {
  await navigate(page, 'Import');
  await page
    .locator('input[type=file]')
    .setInputFiles({ name: 'links.csv', mimeType: 'text/csv', buffer: Buffer.from(text) });
}

async function chooseUpdate(page: Page): Promise<void> {
  await field(page, 'If a code is in use').selectOption({ label: 'Update, but keep edits' });
  await field(page, 'Who owns the links?').selectOption({ label: 'Team marketing' });
}

async function runImport(page: Page, count: number): Promise<void> {
  await press(page, `Import ${counted(count)}`);
  await expectText(page, `Imported ${counted(count)}`);
}

async function openAs(token: string): Promise<Page> {
  const page = await site.open();
  page.setDefaultTimeout(stepMs);
  await signIn(page, token);
  return page;
}

/** Deletes two links of the trial, purges one of them, and blocks a third. */
async function cleanUp(admin: Page): Promise<void> {
  for (const i of [1, 2]) await site.api.deleteLink({ code: codeOf(i) });
  await site.api.blockLink({ body: { code: codeOf(3) } });
  await navigate(admin, 'Trash');
  await admin.getByRole('button', { name: new RegExp(`^Purge .*${codeOf(2)}`) }).click();
  await expectText(admin, 'The code stays reserved');
  await press(admin, 'Purge link');
  await expectCodes(admin, [codeOf(1)]);
}

async function expectAnalytics(page: Page, imported: number): Promise<void> {
  const rowsOf = (name: string) => async () => {
    const texts = await page.getByRole('region', { name, exact: true }).getByRole('listitem').allInnerTexts();
    return texts.map((text) => text.replaceAll(/\s+/g, ' '));
  };
  await navigate(page, 'Analytics');
  await expect.poll(rowsOf('Links'), polling).toEqual(['/p00050 10 50%', '/p00051 6 30%', '/p00052 4 20%']);
  await openTab(page, 'Tags');
  await expect.poll(rowsOf('Tags'), polling).toEqual(['summer 20 100%']);
  const figures = page.getByRole('region', { name: 'Clicks' }).getByRole('definition');
  await expect.poll(async () => figures.allInnerTexts(), polling).toContain((imported + 20).toLocaleString('en'));
}

test('a team corrects a trial import, catches up, and finds its links and clicks', { timeout: 900_000 }, async () => {
  await site.api.setTeam({ name: 'marketing', body: { members: ['ann'] } });
  const { token } = await site.api.createApiKey({ body: { name: 'ann', role: 'member' } });
  const admin = await openAs(adminToken);

  // The trial has the wrong destinations, and no owner.
  await upload(admin, exportOf(size, staging));
  await runImport(admin, size);
  await cleanUp(admin);

  // The correct file also has a link on a second host.
  const brand = `\n2019-01-01T00:00:00Z,https://brand.example/sale,${url}sale,archive,100`;
  await upload(admin, exportOf(size, url) + brand);
  await chooseUpdate(admin);
  await capture(admin, 'import-keep-edits', 'so it stays in the trash');
  await field(admin, 'If a code is in use').selectOption({ label: 'Overwrite or restore' });
  await expectText(admin, `To update: ${counted(size - 3)}. To restore: 1 link.`);
  await capture(admin, 'import-update', 'the code stays reserved');
  await press(admin, 'Add brand.example');
  await press(admin, 'Add domain');
  await admin.getByRole('group', { name: 'Domains to add' }).waitFor({ state: 'detached' });
  expect(await site.api.getLink({ code: codeOf(0) })).toMatchObject({ url: `${staging}0`, creatorId: 'anonymous' });
  await runImport(admin, size - 1);
  expect(await site.api.getLink({ code: 'sale@brand.example' })).toMatchObject({ creatorId: 'team:marketing' });
  expect(await site.api.getLink({ code: codeOf(1) })).toMatchObject({ url: `${url}1` });
  expect(await site.api.getLink({ code: codeOf(3) })).toMatchObject({ url: `${staging}3`, blocked: true });
  expect(await site.visit(codeOf(2))).toBe(410);

  // After the switch, visitors arrive here, while the old service has two more links and some late clicks.
  for (const [i, count] of visits) {
    for (let visit = 0; visit < count; visit++) {
      const request = { redirect: 'manual', headers: { 'user-agent': userAgents.chrome } } as const;
      const { headers } = await fetch(`${site.cluster.node(0).redirect}/${codeOf(i)}`, request);
      expect(headers.get('location')).toBe(`${url}${i}`);
    }
  }
  await upload(admin, exportOf(size + 2, url, 4) + brand);
  await chooseUpdate(admin);
  await press(admin, 'Use the totals of the file');
  await expectText(admin, `New: 2 links. To update: 3 links. Already present: ${counted(size - 4)}.`);
  await runImport(admin, 5);
  await expect.poll(async () => (await site.api.getClicks({ code: codeOf(50) })).total, polling).toBe(5 + 10);
  const teamLinks = async () => (await site.api.searchLinks({ creatorId: 'team:marketing', limit: 1 })).links[0]?.code;
  await expect.poll(teamLinks, polling).toBe(codeOf(size + 1));

  const ann = await openAs(token);
  const newest = ann.getByRole('list', { name: 'Links', exact: true }).getByRole('link').nth(2);
  await expect.poll(async () => newest.textContent(), polling).toContain(codeOf(size - 1));
  await field(ann, 'Search links').fill(codeOf(1));
  await expectCodes(ann, [codeOf(1)]);
  await expectAnalytics(ann, (size - 2) * 100 + 3 * 5);
});
