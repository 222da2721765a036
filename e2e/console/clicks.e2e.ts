// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Api } from '@shortlink/client';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import type { Page } from 'playwright-core';
import { afterAll, expect, test } from 'vitest';
import { countryFile } from '../harness/country-file.ts';
import { findNginx, startNginx } from '../harness/nginx.ts';
import { userAgents } from '../harness/user-agents.ts';
import { adminToken, useSite } from './testing/site.ts';
import {
  choose,
  expectAccessible,
  expectCodes,
  expectText,
  field,
  navigate,
  openTab,
  press,
  selectWorkspace,
  signIn,
} from './testing/steps.ts';

const program = await findNginx();
const folder = mkdtempSync(join(tmpdir(), 'shortlink-countries-'));
const file = join(folder, 'countries.mmdb');
// nginx connects from 127.0.0.1, and the visitor connects from 127.0.0.2.
writeFileSync(file, countryFile({ '127.0.0.1/32': 'US', '127.0.0.2/32': 'DE', '203.0.113.0/24': 'JP' }));
afterAll(() => rmSync(folder, { recursive: true }));

const logo = `data:image/svg+xml;base64,${btoa('<svg xmlns="http://www.w3.org/2000/svg" width="90" height="30"><path d="M0 30 45 0 90 30z"/></svg>')}`;
const site = useSite({
  authentication: true,
  nodes: 3,
  demo: true,
  set: [
    `redirect.countryFile=${file}`,
    'redirect.trustedProxies=127.0.0.1',
    'links.publicUrl=https://go.example.com',
    `redirect.logo=${logo}`,
  ],
});

async function expectRanking(page: Page, name: string, rows: readonly string[]): Promise<void> {
  const items = page.getByRole('region', { name }).getByRole('listitem');
  const texts = async () => (await items.allInnerTexts()).map((text) => text.replaceAll(/\s+/g, ' '));
  await expect.poll(texts, { timeout: 30_000 }).toEqual(rows);
}

async function expectClicks(page: Page, clicks: number): Promise<void> {
  const figure = page.getByRole('region', { name: 'Clicks' }).getByRole('definition').first();
  await expect.poll(async () => (await figure.innerText()).split(' ')[0], { timeout: 30_000 }).toBe(String(clicks));
}

async function select(page: Page, breakdown: string, row: string): Promise<void> {
  await page.getByRole('region', { name: breakdown }).getByRole('link', { name: row }).first().click();
}

async function downloaded(page: Page, start: () => Promise<void>): Promise<{ name: string; text: string }> {
  const [download] = await Promise.all([page.waitForEvent('download'), start()]);
  return { name: download.suggestedFilename(), text: readFileSync(await download.path(), 'utf8') };
}

async function addLink(
  body: Api.NewLink & { code: string },
  visits: readonly Partial<Api.ImportedVisits>[],
): Promise<void> {
  await site.api.createLink({ body });
  const at = new Date(Date.now() - 60_000).toISOString();
  await site.api.importClicks({ body: { code: body.code, visits: visits.map((visit) => ({ at, ...visit })) } });
}

test('dev --demo fills the overview with labelled sample data', async () => {
  await expect.poll(() => site.cluster.output, { timeout: 120_000 }).toMatch(/^ready$/m);
  const page = await site.open('/overview');
  await signIn(page, adminToken);
  await expectText(page, 'These figures include invented clicks');
  await expectText(page, 'United States');
  await expectText(page, 'Sample: Open positions');
  await expectText(page, 'Previous period');

  await page.getByRole('link', { name: 'Open /demo-launch' }).click();
  await expectText(page, 'This is a sample link');
  // The list omits this period, but bookmarks may have it.
  await page.goto('console/#/links/demo-launch?days=yesterday');
  await expect.poll(async () => field(page, 'Period').locator(':checked').innerText()).toBe('Yesterday');
  const chart = page.getByRole('slider', { name: 'Clicks per hour' });
  await chart.press('Home');
  await chart.press('ArrowRight');
  expect(await chart.getAttribute('aria-valuetext')).toMatch(/^\d+ clicks?, previous period \d+ clicks? · .*01:00$/);

  await expectAccessible(page);

  await navigate(page, 'Links');
  await field(page, 'Sort').selectOption('Most clicked');
  await field(page, 'Search links').fill('launch');
  await expectCodes(page, ['demo-launch', 'demo-newsletter']);
});

test('filters analytics by tag and by local date range, and compares links', async () => {
  for (const [code, at, count] of [
    ['poster', '2026-03-02T07:00:00Z', 5],
    ['banner', '2026-03-02T09:00:00Z', 2],
  ] as const) {
    await site.api.createLink({ body: { code, url: 'https://example.com/', tags: ['spring'] } });
    await site.api.importClicks({ body: { code, visits: [{ at, count }] } });
  }
  const page = await site.open('/overview', { timezoneId: 'America/Los_Angeles' });
  await signIn(page, adminToken);
  await field(page, 'Filter by tag').selectOption('spring');
  await field(page, 'Period').selectOption('Custom range');
  await field(page, 'First day').fill('2026-03-02');
  await field(page, 'Last day').fill('2026-03-02');
  await expectRanking(page, 'Links', ['/banner 2 100%']);
  await expectText(page, '-60%');
  await expectRanking(page, 'Sources', ['Direct 2 100%']);
  expect(await page.getByRole('slider').getAttribute('aria-valuetext')).toBe(
    '2 clicks, previous period 0 clicks · Mar 2, 01:00',
  );
  await field(page, 'Time zone').selectOption('UTC');
  await expectRanking(page, 'Links', ['/poster 5 71%', '/banner 2 29%']);
  await field(page, 'First day').fill('2020-01-01');
  await expect.poll(async () => field(page, 'Last day').inputValue()).toBe('2023-01-04');
  await field(page, 'Week').fill('2026-W10');
  await expect.poll(async () => field(page, 'First day').inputValue()).toBe('2026-03-02');
  await expect.poll(async () => field(page, 'Last day').inputValue()).toBe('2026-03-08');

  await field(page, 'Filter by tag').selectOption('sample-data');
  await field(page, 'Period').selectOption('Last 30 days');
  await expectText(page, '/demo-launch');
  await page.getByRole('link', { name: 'Compare the top links' }).click();
  await press(page, 'Remove /demo-docs from the comparison');
  // The comparison has kept the filter, which limits what can be added.
  await page.getByRole('group', { name: 'Filters' }).getByRole('link', { name: 'sample-data' }).click();
  await press(page, 'Add');
  await field(page, 'Search').fill('poster');
  await press(page, '/poster');
  await press(page, 'Remove /demo-jobs from the comparison');
  await press(page, 'Add');
  await field(page, 'Search').fill('product');
  await press(page, 'Tag product');
  await page.getByRole('link', { name: 'Tag product' }).waitFor();
  expect(await page.getByRole('slider').getAttribute('aria-valuetext')).toMatch(
    /Product launch \d+ clicks.*poster 0 clicks, Tag product \d+ clicks/,
  );
  const { text } = await downloaded(page, async () => choose(page, 'Export', 'CSV of chart'));
  expect(text).toMatch(
    /^\uFEFFday \(UTC\),Sample: Product launch \(\/demo-launch\),.*,Tag product\r\n(?:[\d-]{10}(?:,\d+){5}\r\n){30}$/,
  );
});

test('selecting rows filters the screen, its URL, its CSV and its print view', async () => {
  const inApp = `${userAgents.iPhone} Instagram 300.0`;
  const tagged = (source: string) => ({ url: `https://example.com/?utm_source=${source}`, tags: ['fair'] });
  await addLink({ code: 'stand', title: 'Stand', ...tagged('poster') }, [
    { count: 8, country: 'DE', userAgent: userAgents.android, referrer: 'https://l.facebook.com/' },
    { count: 4, country: 'FR', userAgent: userAgents.android, referrer: 'https://m.facebook.com/' },
    { count: 2, country: 'DE', userAgent: inApp },
  ]);
  await addLink({ code: 'invite', ...tagged('mail') }, [{ count: 6, country: 'DE', scan: true }]);
  const page = await site.open('/overview?tag=fair');
  await signIn(page, adminToken);
  await expectRanking(page, 'Sources', ['Facebook 12 60%', 'Direct 6 30%', 'Instagram 2 10%']);
  await select(page, 'Sources', 'Direct');
  await expectClicks(page, 6);
  await page.goBack();
  await select(page, 'Sources', 'Facebook');
  await expectRanking(page, 'Referrers', ['l.facebook.com 8 67%', 'm.facebook.com 4 33%']);
  expect(await page.getByText(/Previous period|Not included/).count()).toBe(0);
  await page.goBack();
  await select(page, 'Countries', 'Germany');
  await expectRanking(page, 'UTM source', ['poster 10 63%', 'mail 6 38%']);
  await select(page, 'UTM source', 'poster');
  await openTab(page, 'Systems');
  await select(page, 'Systems', 'Android');
  await page.reload();
  await expectRanking(page, 'Links', ['Stand /stand 8 100%']);
  await expectText(page, 'Without filters');
  const pictures = '[...document.images].every((image) => image.naturalWidth > 0)';
  await expect.poll(async () => page.evaluate(pictures)).toBe(true);
  const { name, text } = await downloaded(page, async () => choose(page, 'Export', 'CSV of links'));
  expect(name).toContain('fair');
  expect(text).toMatch(
    /^\uFEFFcode,.*,allTimeClicksUnfiltered,.*\r?\nstand,https:\/\/go.example.com\/stand,Stand,.*,8,0,0,0,,.*; country=DE; os=android",\r?\n$/,
  );

  await page.emulateMedia({ media: 'print' });
  await expectRanking(page, 'Browsers', ['Chrome 8 100%']);
  await expectText(page, 'Germany');
  expect(await page.locator('nav, button, select').filter({ visible: true }).count()).toBe(0);
  await page.emulateMedia({ media: 'screen' });
  await page.getByRole('link', { name: 'Clear filters' }).click();
  await expectText(page, 'Clicks on all links');
});

test('after a transfer or deletion, the figures add up or state what they leave out', async () => {
  const link = { url: 'https://example.com/', tags: ['tidy'] };
  await addLink({ ...link, code: 'kept', creatorId: 'kim' }, [{ count: 10 }]);
  await addLink({ ...link, code: 'moved', creatorId: 'lee' }, [{ count: 30 }]);
  await addLink({ ...link, code: 'dropped', creatorId: 'kim' }, [{ count: 5, country: 'IS' }]);
  await site.api.transferLink({ body: { code: 'moved', creatorId: 'kim' } });
  await site.api.deleteLink({ code: 'dropped' });
  const page = await site.open('/overview?creator=kim');
  await signIn(page, adminToken);
  await expectRanking(page, 'Links', ['/moved 30 75%', '/kept 10 25%']);
  await expectClicks(page, 40);
  await field(page, 'Period').selectOption('All time');
  await expectClicks(page, 40);
  await expectText(page, '1 deleted link (5 clicks in this period, 5 in all)');
  await page.goto('console/#/overview?country=IS');
  await expectRanking(page, 'Links', ['Deleted, transferred or reset links 5 100%']);
});

test("a link's page shows the clicks of each destination, in UTC if the browser does not know its zone", async () => {
  const [a, b, c] = ['a', 'b', 'c'].map((name) => `https://example.com/${name}`) as [string, string, string];
  const visits = [{ count: 5 }, { count: 3, rule: b, country: 'FR' }, { count: 2, rule: c }];
  await addLink({ code: 'split', url: a, rules: [{ percent: 50, url: c }] }, visits);
  await site.api.updateLink({ code: 'split', body: { rules: [{ percent: 40, url: b }] } });
  const page = await site.open('/links/split', { timezoneId: 'Asia/Tokyo' });
  await page.addInitScript(`{
    const { resolvedOptions } = Intl.DateTimeFormat.prototype;
    Intl.DateTimeFormat.prototype.resolvedOptions = function () {
      return { ...resolvedOptions.call(this), timeZone: 'Etc/Unknown' };
    };
  }`);
  // The results of the new split start at the next quarter hour.
  await page.clock.setSystemTime(Date.now() + 15 * 60_000);
  await page.reload();
  await signIn(page, adminToken);
  await expectRanking(page, 'Destinations', ['Former example.com/c 2 20%', 'URLs of the A/B test 8 80%']);
  expect(await field(page, 'Time zone').locator(':checked').innerText()).toBe('UTC');
  await select(page, 'A/B test', 'Variant B');
  await expectRanking(page, 'Countries', ['France 3 100%']);
});

test('visits that an expired or used-up link sends to its fallback URL are listed as not included', async () => {
  const link = { url: 'https://example.com/', expiredUrl: 'https://example.com/over', tags: ['over'] };
  const expiresAt = new Date(Date.now() - 60_000).toISOString();
  await site.api.importLinks({ body: { links: [{ ...link, code: 'ended', expiresAt }] } });
  await site.api.createLink({ body: { ...link, code: 'once', maxVisits: 1, confirmVisit: false } });
  for (const code of ['ended', 'ended', 'once', 'once'])
    await fetch(`${site.cluster.node(1).redirect}/${code}?qr`, { redirect: 'manual' });
  const page = await site.open('/overview?tag=over');
  await signIn(page, adminToken);
  await expectText(page, 'Not included: 3 visits sent to the fallback URL after expiry.');
  await expectClicks(page, 1);
});

test("a member shares a tag's statistics with someone who has no account, and revokes them", async () => {
  const link = { url: 'https://example.com/', tags: ['client'] };
  await addLink({ ...link, code: 'mine', creatorId: 'max' }, [{ count: 3, country: 'DE' }, { country: 'FR' }]);
  await addLink({ ...link, code: 'theirs', creatorId: 'zoe' }, [{ count: 50 }]);
  const { token } = await site.api.createApiKey({ body: { name: 'max', role: 'member', creatorId: 'max' } });
  const page = await site.open('/overview?tag=client');
  await signIn(page, token);
  await press(page, 'Share');
  await press(page, 'Create URL');
  const url = await page.getByRole('dialog').getByRole('status').getByRole('code').innerText();

  const reader = await site.open(url.split('#')[1], { baseURL: `${site.cluster.node(1).api}/` });
  await expectRanking(reader, 'Links', ['/mine 4 100%']);
  await expectText(reader, 'except deleted and blocked links');
  await select(reader, 'Countries', 'Germany');
  await expectClicks(reader, 3);
  await expectAccessible(reader);

  page.once('dialog', (dialog) => void dialog.accept());
  await press(page, 'Revoke');
  await page.getByRole('list', { name: 'Shared reports' }).waitFor({ state: 'detached' });
  await reader.reload();
  await expectText(reader, 'This report is not available');
});

test("a contributor sees what a campaign's report covers, and its reader gets the same period, zone and filter", async () => {
  const url = 'https://example.com/?utm_campaign=autumn';
  const at = '2026-03-01T20:00:00Z';
  await site.api.setTeam({ name: 'brand', body: {} });
  await addLink({ url, code: 'leaflet', creatorId: 'team:brand' }, [{ at, count: 7, country: 'DE' }, { at }, {}]);
  await addLink({ url, code: 'rival', creatorId: 'zoe' }, [{ at, count: 50, country: 'DE' }]);
  const { token } = await site.api.inviteUser({
    body: { name: 'cam', email: 'cam@example.com', role: 'contributor', teams: ['brand'] },
  });
  const view = 'utmCampaign=autumn&country=DE&days=custom&from=2026-03-02&to=2026-03-02';
  const page = await site.open(`/join/${token}`, { timezoneId: 'Asia/Tokyo' });
  await press(page, 'Sign in');
  await selectWorkspace(page, 'All links');
  await page.goto(`console/#/overview?${view}`);
  await expectText(page, /^57$/);
  await press(page, 'Share');
  await expectText(page, 'Covers 1 link with 8 clicks. Your screen shows 2 links with 57 clicks.');
  await field(page, 'Links of').selectOption({ index: 1 });
  await expectText(page, 'Covers 0 links');
  await field(page, 'Links of').selectOption('Team brand (1 link)');
  await expectAccessible(page);
  await field(page, 'Title').fill('Autumn <b>sale</b>');
  await field(page, 'Title').press('Enter');
  const shared = await page.getByRole('dialog').getByRole('status').getByRole('code').innerText();

  const reader = await site.open(shared.split('#')[1], { timezoneId: 'America/Los_Angeles' });
  await expectRanking(reader, 'Links', ['/leaflet 7 100%']);
  await reader.getByRole('heading', { name: 'Autumn <b>sale</b>' }).waitFor();
  await expect.poll(async () => reader.evaluate('document.querySelector(".own-logo")?.naturalWidth')).toBe(90);

  const admin = await site.open('/people');
  await signIn(admin, adminToken);
  await choose(admin, 'Actions for cam', 'Delete');
  await expectText(admin, /Autumn <b>sale<\/b>.*Team brand.*It is suspended/);
  await expectAccessible(admin);
});

test('if the console is behind nginx as documented, a member can view and download the clicks of their links', async ({
  skip,
}) => {
  if ('why' in program) return skip(program.why);
  skip(!hasOpenssl(), 'openssl is not installed');
  const { data, basePort } = site.cluster;
  makePair(data, 'shortlink');
  await using nginx = await startNginx(program.path, { folder: data, basePort, prefix: '/apps/links' });
  const { token } = await site.api.createApiKey({ body: { name: 'ann', role: 'member', creatorId: 'ann' } });
  const title = '<img src=x onerror=alert(1)>';
  await site.api.createLink({ body: { code: 'flyer', url: 'https://example.com/', creatorId: 'ann', title } });
  for (const referer of ['https://news.example/a', 'https://news.example/b', `https://${title}/`]) {
    const headers = {
      host: 'go.example.com',
      referer,
      'user-agent': userAgents.android,
      'x-forwarded-for': '203.0.113.1',
    };
    const options = { headers, localAddress: '127.0.0.2', rejectUnauthorized: false };
    const status = await new Promise((resolve, reject) => {
      get(new URL('/flyer', nginx.url), options, (response) => resolve(response.resume().statusCode)).on(
        'error',
        reject,
      );
    });
    expect(status).toBe(302);
  }

  const page = await site.open('/overview', { baseURL: `${nginx.url}/`, ignoreHTTPSErrors: true });
  await signIn(page, token);
  await expectRanking(page, 'Links', [`${title} /flyer 3 100%`]);
  await expectRanking(page, 'Countries', ['Germany 3 100%']);
  await page.getByRole('link', { name: 'Open /flyer' }).click();
  await page.getByRole('button', { name: 'QR code', exact: true }).waitFor();
  await expectRanking(page, 'Sources', ['news.example 2 67%', 'Other 1 33%']);
  const { name, text } = await downloaded(page, async () => choose(page, 'Export', 'CSV of chart and breakdowns'));
  expect(name).toBe('clicks-flyer.csv');
  expect(text).toContain('country,DE,3\r\ndevice,mobile,3\r\n');

  const problem = { type: 'https://shortlink.dev/errors/invalid', detail: 'the period has too many intervals' };
  await page.route(/format=csv/, async (route) => route.fulfill({ status: 400, json: problem }));
  await choose(page, 'Export', 'CSV of chart and breakdowns');
  await expectText(page, 'The period has too many intervals');
});

test('the figures of a tag with thousands of imported links are exact, and its links are listed by date', async () => {
  const link = { url: 'https://example.com/', tags: ['bulk'] };
  const createdAt = '2020-02-03T12:00:00Z';
  for (const batch of ['a', 'b', 'c', 'd'])
    await site.api.importLinks({
      body: {
        links: Array.from({ length: 500 }, (_, i) => ({ ...link, code: `bulk-${batch}${i}`, clicks: 10, createdAt })),
      },
    });
  await addLink({ ...link, code: 'bulk' }, [{ count: 5 }]);
  const page = await site.open('/overview?tag=bulk');
  await signIn(page, adminToken);
  await openTab(page, 'Tags');
  await expectRanking(page, 'Tags', ['bulk 5 100%']);
  await expectText(page, /^20,005$/);
  await expectText(page, 'Includes 20,000 imported');
  await page.evaluate("location.hash = '#/?tag=bulk'");
  const firstRow = async () => page.locator('.link-rows > li').first().innerText();
  await expect.poll(firstRow).toContain('5 clicks');
  await page.getByLabel('Sort').selectOption('Oldest');
  await expect.poll(firstRow).toMatch(/bulk-a0.*2020/s);
});
