// SPDX-License-Identifier: Apache-2.0
// Checks every screen at two widths in both themes, and saves screenshots to .reports/console. The tests share one demo
// cluster (`dev --demo`), so their order matters. The first test takes the screenshots for the manual before any test
// changes the sample data. The last test stops the nodes.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { startOidcProvider, testClient } from '../harness/oidc-provider.ts';
import { freeBasePort } from '../harness/ports.ts';
import { eventually } from '../harness/wait.ts';
import { startReceiver } from '../harness/webhook-receiver.ts';
import { useSite } from './testing/site.ts';
import {
  accountMenu,
  capture,
  choose,
  chooseInAccount,
  expectText,
  field,
  navigate,
  openTab,
  press,
  shorten,
} from './testing/steps.ts';

const timeout = 300_000;
const accounts = {
  ann: { name: 'Ann Lee', email: 'ann@example.com', groups: ['staff', 'growth'] },
  root: { name: 'Rafael Ortiz', email: 'rafael@example.com', groups: ['admins'] },
};
const basePort = await freeBasePort(3);
const origin = `http://127.0.0.1:${basePort + 100}`;
const provider = await startOidcProvider({ redirectUri: `${origin}/api/v1/session:callback`, accounts });
const folder = mkdtempSync(join(tmpdir(), 'shortlink-screens-'));
writeFileSync(join(folder, 'secret'), testClient.secret);
afterAll(async () => {
  await provider[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const site = useSite({
  authentication: true,
  nodes: 3,
  shards: 3,
  demo: true,
  basePort,
  set: Object.entries({
    'api.publicUrl': origin,
    'links.publicUrl': 'https://go.example.com',
    'events.keepDays': 30,
    'webhooks.allowedNetworks': '127.0.0.1',
    'oidc.issuer': provider.issuer,
    'oidc.clientId': testClient.id,
    'oidc.clientSecretFile': join(folder, 'secret'),
    'oidc.roles': 'staff=member,admins=admin',
  }).map(([name, value]) => `${name}=${value}`),
});
beforeEach(async () => eventually('the sample data', () => /^ready$/m.test(site.cluster.output), timeout), timeout);

/**
 * Uses a second tab to sign in, because the test fails if the first tab requests anything outside the console's origin.
 */
async function openAs(account: keyof typeof accounts, route = '/'): Promise<Page> {
  const page = await site.open(route);
  const tab = await page.context().newPage();
  await tab.goto(`${origin}/api/v1/session:login`);
  await press(tab, account);
  await accountMenu(tab).waitFor();
  await tab.close();
  await page.reload();
  return page;
}

async function saveForManual(page: Page, name: string, height: number): Promise<void> {
  await page.setViewportSize({ width: 1280, height });
  await page.emulateMedia({ colorScheme: name.endsWith('dark') ? 'dark' : 'light' });
  await page.screenshot({ path: `.reports/manual/${name}.png` });
}

test('the link list, analytics and link screens pass the accessibility checks', { timeout }, async () => {
  const page = await openAs('root');
  await capture(page, 'links', '1–37 of 37');
  await saveForManual(page, 'links-desktop-light', 850);
  await navigate(page, 'Analytics');
  await capture(page, 'analytics', 'Sample: Open positions');
  await saveForManual(page, 'overview-desktop-light', 1100);
  const { period, topLinks = [] } = await site.api.getClicks({ top: 37 });
  expect(topLinks.reduce((sum, { clicks }) => sum + clicks, 0)).toBe(period.clicks);
  await page.goto('console/#/overview?tag=marketing&country=DE');
  await capture(page, 'analytics-filtered', 'Without filters');
  await press(page, 'Share');
  await capture(page, 'new-report', 'readers can remove them');
  await press(page, 'Create URL');
  await capture(page, 'share-statistics', 'No expiry');
  const shared = await page.getByRole('dialog').getByRole('status').getByRole('code').innerText();
  await press(page, 'Done');
  await capture(await site.open(shared.split('#')[1]), 'shared-report', 'UTM source');
  await navigate(page, 'Analytics');
  await page.getByRole('link', { name: 'Compare the top links' }).click();
  await field(page, 'Period').selectOption('Custom range');
  await capture(page, 'comparison', 'Top source');
  await page.goto('console/#/links/demo-launch');
  await capture(page, 'link-analytics', 'Sources');
  await openTab(page, 'Settings');
  await field(page, 'Source').fill('newsletter');
  await field(page, 'Campaign').fill('launch');
  await saveForManual(page, 'link-desktop-dark', 1240);
  await page.getByText('Access and schedule').click();
  await page.getByText('Rules and A/B tests').click();
  await field(page, 'Visit limit').fill('500');
  await press(page, 'Add rule');
  await field(page, 'Countries').fill('DE');
  await field(page, 'Redirect to').fill('https://example.com/de');
  await capture(page, 'link-settings', 'Unsaved changes');
  await press(page, 'Save changes');
  await press(page, 'Dismiss');
  await openTab(page, 'History');
  await capture(page, 'link-history', 'by Rafael Ortiz');
  await press(page, 'QR code');
  await capture(page, 'qr-code', 'Error correction');
});

test('the screens that a member sees on their first visit pass the accessibility checks', { timeout }, async () => {
  await capture(await site.open(), 'sign-in', 'Use a key instead');
  await site.api.setTeam({ name: 'growth', body: { groups: ['growth'] } });
  const page = await openAs('ann');
  await capture(page, 'empty', 'No links yet');
  await press(page, 'Campaign');
  await press(page, 'Options');
  await capture(page, 'new-link', 'Access and schedule');
  await shorten(page, 'https://example.com/pricing');
  await capture(page, 'created', '1–1 of 1');
  await field(page, 'Long URL').fill('https://example.com/sale?utm_campaign=spring');
  await field(page, 'Custom code').fill('sale');
  for (const name of ['Campaign', 'Newsletter', 'Facebook']) await press(page, name);
  await capture(page, 'channels', 'sale-facebook');
  await navigate(page, 'Personal keys');
  await press(page, 'New key');
  await field(page, 'Name').fill('laptop');
  await press(page, 'Create key');
  await press(page, 'Done');
  await capture(page, 'personal-keys', 'laptop');
});

test('the administration screens pass the accessibility checks and show no internal IDs', { timeout }, async () => {
  using receiver = await startReceiver();
  const webhook = await site.api.createWebhook({ body: { url: receiver.url } });
  receiver.secret = webhook.secret;
  await site.api.createApiKey({ body: { name: 'reporting', role: 'viewer' } });
  await site.api.putBan({ kind: 'host', value: 'phishing.example' });
  await site.api.putDomain({ domain: 'brand.example', body: { rootUrl: 'https://example.com/' } });
  await site.api.updateLink({ code: 'demo-meetup', body: { disabled: true } });
  const { users } = await site.api.listUsers();
  const id = users.find(({ name }) => name === 'Ann Lee')?.id ?? expect.fail('Ann has not signed in');
  await site.api.updateUser({ id, body: { disabled: true } });
  const page = await openAs('root', '/people');
  await field(page, 'Search people').fill('user');
  await expectText(page, 'Showing 0 of 2');
  await field(page, 'Search people').fill('');
  for (const [label, text] of Object.entries({
    People: 'ann@example.com',
    Teams: 'Amara Okafor (sample)',
    Webhooks: 'HTTP 204',
    'Audit log': 'Disabled the account of Ann Lee',
    'API keys': 'reporting',
  })) {
    await navigate(page, label);
    await capture(page, label.toLowerCase().replace(' ', '-'), text);
    // The audit log labels a webhook with its ID, because several can have one origin.
    const body = await page.locator('body').innerText();
    const shown = label === 'Audit log' ? body.replace(`ID: ${webhook.id}`, '') : body;
    expect(shown, label).not.toMatch(/\b(?:user|session|team):|api\/v1|[0-9a-f]{16}/);
  }
  await press(page, 'New key');
  await capture(page, 'new-key', 'New API key');
  await press(page, 'Cancel');
  await navigate(page, 'Webhooks');
  await page.getByRole('button', { name: /^Actions for/ }).click();
  await page.getByRole('menuitem', { name: 'Rotate secret' }).click();
  await capture(page, 'rotate-secret', 'Rotate the signing secret?');
  await press(page, 'Cancel');
  await navigate(page, 'Bans');
  await capture(page, 'bans', 'phishing.example');
  await navigate(page, 'Domains');
  await capture(page, 'domains', '0 links');
  await choose(page, 'Actions for brand.example', 'DNS records');
  await capture(page, 'dns-records', 'CNAME');
});

test('the import, bulk selection and trash screens pass the accessibility checks', { timeout }, async () => {
  const page = await openAs('root', '/transfer');
  await capture(page, 'import', 'Drop a file here');
  const rows = Array.from({ length: 21 }, (_, i) => `stand-${i},https://example.com/fair/${i},Stand ${i},fair`);
  const buffer = Buffer.from(['code,url,title,tags', 'map,ftp://example.com/map,Map,fair', ...rows].join('\n'));
  await page.locator('input[type=file]').setInputFiles({ name: 'fair.csv', mimeType: 'text/csv', buffer });
  await press(page, 'Import 21 links');
  await capture(page, 'import-report', 'Imported 21 links');
  await page.goto('console/#/?tag=fair');
  await expectText(page, '1–21 of 21');
  await field(page, 'Select all').check();
  await capture(page, 'selection', '21 selected');
  await press(page, 'Delete');
  await press(page, 'Delete 21 links');
  await expectText(page, 'Deleted 21 links');
  await page.goto('console/#/trash?q=stand-1');
  await capture(page, 'trash-and-job', '30 days left');
});

test(
  'during an outage, the cluster screen and the error states pass the accessibility checks',
  { timeout },
  async () => {
    await site.api.uploadShards();
    await eventually('the uploads to finish', async () =>
      (await site.api.listChunks()).shards.every(({ generations }) => generations.length === 1),
    );
    const page = await openAs('root', '/cluster');
    await capture(page, 'cluster', 'Healthy.');
    await saveForManual(page, 'cluster-desktop-light', 1000);
    await page.getByRole('main').locator('summary', { hasText: 'Details' }).click();
    await page.locator('.chunk').first().waitFor();
    await capture(page, 'cluster-details', 'Hash ring');
    await page.getByRole('main').locator('summary', { hasText: 'Details' }).click();
    await site.cluster.node(2).kill();
    await capture(page, 'cluster-degraded', /node2 is (suspect|down)/);
    await site.cluster.node(1).kill();
    await capture(page, 'cluster-without-quorum', 'No quorum');

    await site.cluster.node(0).kill();
    await navigate(page, 'Trash');
    await page.getByRole('progressbar').waitFor();
    await capture(page, 'error', 'Could not load the trash');
    await press(page, 'Try again');
    await page.getByRole('progressbar').waitFor();
    await capture(page, 'loading', 'Trash');

    await chooseInAccount(page, 'Switch theme');
    expect(await page.evaluate('getComputedStyle(document.body).colorScheme')).toBe('dark');
  },
);
