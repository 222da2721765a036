// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { workbookOf } from '@shortlink/importer/testing/workbooks.ts';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { capture, choose, expectAccessible, expectText, field, navigate, press } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['redirect.goLinkDomains=default'] });

async function chooseFile(page: Page, name: string, text: string | Buffer): Promise<void> {
  await page.locator('input[type=file]').setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });
}

test('a user imports a file by dropping it and mapping its columns, and then exports the links', async () => {
  const page = await site.open();
  await navigate(page, 'Import');
  const csv =
    'Kürzel;Ziel;Title;Clicks;Abteilung\ntea;https://example.com/tea;<b>Tea</b>;1.234;Einkauf\nbad;ftp://example.com/;;;';
  const dataTransfer = await page.evaluateHandle(
    `(() => { const data = new DataTransfer(); data.items.add(new File([${JSON.stringify(csv)}], 'links.csv')); return data; })()`,
  );
  await page.getByText('Drop a file here').dispatchEvent('drop', { dataTransfer });
  await expectText(page, 'holds the code');
  await page.getByRole('region', { name: 'First rows of the file' }).getByText('Einkauf').waitFor();
  expect(await field(page, 'Separator').isVisible()).toBe(false);
  await capture(page, 'import-doubt', 'holds the code');
  await field(page, 'Code').selectOption({ label: 'Kürzel' });
  await expectText(page, 'Cannot tell what the column "Abteilung" holds');
  await press(page, 'Use "Ziel" as the destination');
  await expectText(page, 'Ignored columns: Abteilung');
  await page.getByRole('region', { name: 'Preview' }).getByRole('cell', { name: 'tea', exact: true }).waitFor();
  await expectText(page, '<b>Tea</b>');

  await expectText(page, 'The URL has the scheme ftp');
  expect(await site.visit('tea')).toBe(404);
  await press(page, 'Import 1 link');
  await expectText(page, 'Imported 1 link');
  expect(await site.visit('tea')).toBe('https://example.com/tea');
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/import.png', fullPage: true });

  const [download] = await Promise.all([
    page.waitForEvent('download'),
    choose(page, 'More formats', 'NDJSON, with history and deleted links'),
  ]);
  expect(JSON.parse(readFileSync(await download.path(), 'utf8'))).toMatchObject({ code: 'tea', title: '<b>Tea</b>' });
});

test('the console shows a file that is not UTF-8 in each encoding, and imports it in the chosen one', async () => {
  const page = await site.open('/transfer');
  const csv = 'code;url;title\n\u00E8aj;https://example.com/caj;P\u00F8ihl\u00E1\u009Aka na veletrh\n';
  await chooseFile(page, 'links.csv', Buffer.from(csv, 'latin1'));
  await capture(page, 'import-encoding', 'Line 2 is not valid UTF-8');
  await page.getByRole('button', { name: 'čaj Přihláška Central European' }).click();
  await page.getByRole('region', { name: 'Preview' }).getByText('Přihláška na veletrh').waitFor();
  await press(page, 'Import 1 link');
  await expectText(page, 'Imported 1 link');
  expect(await site.visit(encodeURIComponent('čaj'))).toBe('https://example.com/caj');
});

test('the console asks what an ambiguous column of a campaign sheet holds', async () => {
  const page = await site.open('/transfer');
  await chooseFile(
    page,
    'sheet.csv',
    'Slug,Base URL,Path,Source,Campaign\nplans,https://example.com,/pricing,mail,spring',
  );
  await capture(page, 'import-question', 'the code or the path of the destination');
  await press(page, 'Use "Path" as the destination path');
  await expectText(page, 'The file was read as a campaign sheet');
  await press(page, 'Import 1 link');
  await expectText(page, 'Imported 1 link');
  expect(await site.visit('plans')).toBe('https://example.com/pricing?utm_source=mail&utm_campaign=spring');
});

test('a campaign workbook imports as one tagged link per row, and the result offers the short URLs', async () => {
  const page = await site.open('/transfer', { timezoneId: 'America/Los_Angeles', locale: 'en-US' });
  await capture(page, 'import-file', 'Drop a file here');
  const headings = [
    'Campaign name',
    'Landing page',
    'Short link',
    'UTM Source',
    'UTM Medium',
    'UTM Campaign',
    'End date',
  ];
  const row = (source: string, code = '') => [
    'Spring sale',
    'https://example.com/sale',
    code,
    source,
    'social',
    'spring',
    new Date('2037-03-31'),
  ];
  const sheets = {
    Fall: [['URL'], ['https://example.com/fall']],
    Spring: [headings, row('facebook'), row('linkedin'), row('poster', 'SpringSale')],
  };
  await chooseFile(page, 'campaigns.xlsx', workbookOf(sheets));
  await expectText(page, '3 links ready to import');
  await field(page, 'Worksheet').selectOption({ label: 'Fall' });
  await expectText(page, '1 link ready to import');
  await field(page, 'Worksheet').selectOption({ label: 'Spring' });
  await expectText(page, /Mar 31, 2037, 11:59.PM/);
  await expectText(page, 'A code with capitals matches only in that spelling');
  await capture(page, 'import-columns', '3 links ready to import');
  await page.getByText('More settings', { exact: true }).click();
  await capture(page, 'import-settings', 'If a code is in use');
  await press(page, 'Import 3 links');
  await capture(page, 'import-result', 'Imported 3 links');
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download short URLs')]);
  const [, ...lines] = readFileSync(await download.path(), 'utf8')
    .trim()
    .split('\r\n');
  const visits = lines.map(async (line) => site.visit(new URL(line.split(',')[0] ?? '').pathname.slice(1)));
  expect(await Promise.all(visits)).toEqual(
    ['facebook', 'linkedin', 'poster'].map(
      (source) => `https://example.com/sale?utm_source=${source}&utm_medium=social&utm_campaign=spring`,
    ),
  );
  expect((await site.api.getLink({ code: 'SpringSale' })).expiresAt).toBe('2037-04-01T06:59:00.000Z');
});

test('the YAML parser is loaded only for a YAML file, and the report says what is missing', async () => {
  const page = await site.open();
  await navigate(page, 'Import');
  // The screen's own script loads on demand.
  await page.locator('input[type=file]').waitFor({ state: 'attached' });
  const scripts: string[] = [];
  page.on('request', (request) => request.url().endsWith('.js') && scripts.push(request.url()));
  await chooseFile(
    page,
    '_redirects',
    '/store https://example.com/nz 302 Country=nz\n/store https://example.com/store',
  );
  await expectText(page, 'rules with countries never match');
  expect(scripts).toEqual([]);
  await chooseFile(page, 'links.yaml', 'total: 3\nlinks:\n  - {from: lunch, to: "https://example.com/lunch"}');
  await expectText(page, 'The file is incomplete: it has 1 of 3 links');
  expect(scripts).not.toEqual([]);
  await press(page, 'Import 1 link');
  await expectText(page, 'Imported 1 link');
  expect(await site.visit('lunch')).toBe('https://example.com/lunch');
  await page.screenshot({ path: '.reports/console/import-yaml.png', fullPage: true });
});

test('the import screen warns about ignored columns and missing passwords, and can import a netlify.toml file', async () => {
  const page = await site.open();
  await navigate(page, 'Import');
  await chooseFile(
    page,
    'dub.csv',
    'Short link,Destination URL,Access\nhttps://dub.test/deck,https://example.com/deck,staff',
  );
  await expectText(page, "Dub's CSV omits passwords");
  await expectText(page, 'add "Access" to the ignored columns');
  await page.getByText('More settings', { exact: true }).click();
  await field(page, 'Ignored columns').fill('Access');
  await expectText(page, 'dub.test is not a configured domain');
  await press(page, 'Merge into the default domain');
  await expectText(page, 'https://example.com/deck');

  // The preview reads only the first rows, and the `color` field appears only in later rows.
  const links = Array.from({ length: 1500 }, (_, i) => ({
    slug: `n${i}`,
    url: 'https://example.com/page',
    ...(i === 1499 && { color: 'red' }),
  }));
  await chooseFile(page, 'links.ndjson', links.map((link) => JSON.stringify(link)).join('\n'));
  await expectText(page, 'n4');
  await expectText(page, 'Ignored columns: color');

  await chooseFile(
    page,
    'netlify.toml',
    '[[redirects]]\nfrom = "/jobs"\nto = "https://example.com/jobs"\n[[redirects]]\nfrom = "/*"\nto = "/"',
  );
  await expectText(page, 'https://example.com/jobs');
  await press(page, 'Import 1 link');
  await expectText(page, 'Imported 1 link');
  expect(await site.visit('jobs?ref=mail')).toBe('https://example.com/jobs?ref=mail');
});

test('a user can download the rejected rows with their original values, correct them and import them again', async () => {
  const page = await site.open('/transfer');
  await chooseFile(
    page,
    'fair.csv',
    'code;url;title\nok;https://example.com/;A\nstand;ftp://example.com/;"=B; ""C"""\n',
  );
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download rejected rows')]);
  const rejected = readFileSync(await download.path(), 'utf8');
  expect(download.suggestedFilename()).toBe('fair-rejected.csv');
  expect(rejected).toMatch(
    /^\uFEFFcode,url,title,Problem\r\nstand,ftp:\/\/example.com\/,"'=B; ""C""",.*Line 3: .*\r\n$/,
  );
  await chooseFile(page, 'fixed.csv', rejected.replace('ftp:', 'https:'));
  await page.getByRole('region', { name: 'Report' }).waitFor({ state: 'detached' });
  await press(page, 'Import 1 link');
  await expectText(page, 'Imported 1 link');
  expect((await site.api.getLink({ code: 'stand' })).title).toBe('=B; "C"');
});

test('an import can be stopped and resumed, and keeps running while the user is on another screen', async () => {
  const page = await site.open('/transfer');
  const rows = Array.from({ length: 2100 }, (_, i) => `long${i},https://example.com/,long`);
  await chooseFile(page, 'long.csv', `code,url,tags\n${rows.join('\n')}\n`);
  await expectText(page, '2,100 links ready to import');
  let gate = Promise.withResolvers<void>();
  await page.route(/links:import/, async (route) => gate.promise.then(async () => route.continue()));
  await press(page, 'Import 2,100 links');
  await press(page, 'Stop');
  gate.resolve();
  const stopped = await page.getByText(/^Stopped after [1-9][\d,]* links$/).innerText();
  const remaining = (2100 - Number(stopped.replaceAll(/\D/g, ''))).toLocaleString('en');
  await expectText(page, `Remaining: ${remaining} rows.`);

  gate = Promise.withResolvers<void>();
  await press(page, 'Resume');
  await navigate(page, 'Links');
  await expectText(page, 'Importing: 0 links so far');
  await expectAccessible(page);
  const question = page.waitForEvent('dialog');
  await page.close({ runBeforeUnload: true });
  await (await question).dismiss();
  gate.resolve();
  await press(page, 'View report');
  await expectText(page, `Imported ${remaining} links`);
  expect((await site.api.searchLinks({ tag: ['long'], includeTotal: true, limit: 1 })).total).toBe(2100);
});

test('the preview matches owners, reports a bad row once, and keeps its rows short on a phone', async () => {
  await site.api.setTeam({ name: 'marketing', body: {} });
  const page = await site.open('/transfer', { viewport: { width: 390, height: 844 } });
  const row = (code: string, owner: string, end = '2037-03-31'): string =>
    `${site.cluster.node(0).redirect}/${code},https://example.com/,mail,email,spring,${end},${owner}\n`;
  const rows = [row('o1', 'Marketing'), row('o2', 'Markting'), row('o3', 'Marketing', 'soon')];
  await chooseFile(
    page,
    'owners.csv',
    `Short URL,URL,UTM Source,UTM Medium,UTM Campaign,End date,Owner\n${rows.join('')}`,
  );
  await expectText(page, '2 links ready to import');
  const box = await page.getByRole('row', { name: 'Team marketing' }).boundingBox();
  expect(box?.height).toBeLessThan(50);
  const overflowing = `[...document.querySelectorAll('.import-preview th')].filter((th) => th.scrollWidth > th.clientWidth)`;
  expect(await page.evaluate(`${overflowing}.map((th) => th.textContent)`)).toEqual([]);
  expect(await page.getByText(/Line 4|attention|not a configured/).count()).toBe(1);
  await capture(page, 'import-owners', '"Markting" matches no person');
  await press(page, 'Import 2 links');
  await expectText(page, 'Imported 2 links');
  expect((await site.api.getLink({ code: 'o1' })).creatorId).toBe('team:marketing');
});
