// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, choose, expectAccessible, expectText, field, navigate, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });
const url = 'https://example.com/';

async function destinationSite(): Promise<Server> {
  const server = createServer((_, response) => response.setHeader('connection', 'close').end('Arrived'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

test('sets and removes the options of a link', async () => {
  await site.api.createLink({ body: { url, code: 'a' } });
  const page = await site.open('/links/a?tab=settings', { timezoneId: 'Asia/Kolkata' });
  await signIn(page, adminToken);
  await page.getByText('Access and schedule').click();
  await field(page, 'Password').fill('sésame');
  await field(page, 'Visit limit').fill('5');
  await field(page, 'Starts').fill('2020-01-01');
  await field(page, 'Starts at').fill('12:00');
  await field(page, 'Fallback URL').fill('example.com/over');
  await page.getByRole('checkbox', { name: 'Forward query' }).check();
  await page.getByText('Rules and A/B tests').click();
  await press(page, 'Add rule');
  await field(page, 'Share (%)').fill('30');
  await field(page, 'Device').selectOption('iOS');
  expect(await page.getByText('no country database').count()).toBe(0);
  await field(page, 'Countries').fill('Austria');
  await expectText(page, 'Rules with countries never match, because the server has no country database');
  await field(page, 'Redirect to').fill('example.com/ios');
  await press(page, 'Save changes');
  await expectText(page, 'two-letter country code');
  await field(page, 'Countries').fill('at ch');
  await press(page, 'Save changes');
  await expectText(page, 'Saved /a');
  expect(await site.api.getLink({ code: 'a' })).toMatchObject({
    hasPassword: true,
    maxVisits: 5,
    validFrom: '2020-01-01T06:30:00.000Z',
    expiredUrl: `${url}over`,
    forwardQuery: true,
    rules: [{ devices: ['ios'], countries: ['AT', 'CH'], percent: 30, url: `${url}ios` }],
  });
  await expectAccessible(page);

  await press(page, 'Remove the password');
  await press(page, 'Remove rule 1');
  await field(page, 'Visit limit').fill('');
  await expectText(page, 'Saving removes the password and the visit limit.');
  await press(page, 'Save changes');
  await expect.poll(async () => site.visit('a?b=c')).toBe(`${url}?b=c`);
});

test('creates a link with a password and a visit limit in one step', async () => {
  const page = await site.open();
  await signIn(page, adminToken);
  await field(page, 'Long URL').fill(url);
  await press(page, 'Options');
  await field(page, 'Custom code').fill('invite');
  await page.getByText('Access and schedule').click();
  await field(page, 'Password').fill('sésame');
  await field(page, 'Visit limit').fill('1');
  await expectAccessible(page);
  await press(page, 'Shorten');
  await expectText(page, 'is copied to your clipboard');
  expect(await site.api.getLink({ code: 'invite' })).toMatchObject({
    hasPassword: true,
    maxVisits: 1,
    confirmVisit: true,
  });
});

test('if "Confirm visits" is cleared, creates a link that has a visit limit but needs no confirmation', async () => {
  const code = 'cleared';
  const page = await site.open();
  await signIn(page, adminToken);
  await field(page, 'Long URL').fill(url);
  await press(page, 'Options');
  await field(page, 'Custom code').fill(code);
  await page.getByText('Access and schedule').click();
  await field(page, 'Visit limit').fill('1');
  await page.getByRole('checkbox', { name: 'Confirm visits' }).uncheck();
  await press(page, 'Shorten');
  await expectText(page, 'is copied to your clipboard');
  expect(await site.api.getLink({ code })).not.toHaveProperty('confirmVisit');
});

test('a visitor confirms a one-time link in the browser', async () => {
  await using web = await destinationSite();
  const destination = `http://127.0.0.1:${(web.address() as AddressInfo).port}/`;
  await site.api.createLink({ body: { url: destination, code: 'mailed', maxVisits: 1 } });
  const page = await (await site.open()).context().newPage();
  await page.goto(`${site.cluster.node(0).redirect}/mailed`);
  await page.reload();
  await press(page, 'Continue');
  await page.waitForURL(destination);
  expect(await site.visit('mailed')).toBe(410);
});

test('a social card is previewed without loading its image, and a person who is mistaken for a fetcher arrives', async () => {
  await using web = await destinationSite();
  const destination = `http://127.0.0.1:${(web.address() as AddressInfo).port}/`;
  const requested: unknown[] = [];
  web.on('request', (request) => requested.push(request.url));
  await site.api.createLink({ body: { url: destination, code: 'card' } });
  const page = await site.open('/links/card?tab=settings');
  await signIn(page, adminToken);
  await page.getByText('Social card').click();
  await field(page, 'Card title').fill('Spring menu');
  await field(page, 'Card description').fill('Twelve new dishes, from the first of March.');
  await field(page, 'Card image URL').fill('menu.png');
  await press(page, 'Save changes');
  await expectText(page, '“Card image URL” must be an HTTP or HTTPS URL');
  await field(page, 'Card image URL').fill(`${destination}menu.png`);
  const preview = page.getByRole('figure', { name: 'Card preview' });
  await preview.getByText('Spring menu').waitFor();
  expect(await preview.getByRole('link').getAttribute('href')).toBe(`${destination}menu.png`);
  await press(page, 'Save changes');
  await capture(page, 'social-card', 'Saved /card');

  const visitor = await (await site.open('/', { userAgent: userAgents.slack })).context().newPage();
  await visitor.goto(`${site.cluster.node(0).redirect}/card`);
  expect(await visitor.locator('meta[property="og:title"]').getAttribute('content')).toBe('Spring menu');
  await expectAccessible(visitor);
  expect(requested).toEqual([]);
  await visitor.getByRole('link', { name: 'Continue' }).click();
  await visitor.waitForURL(destination);
});

test('a visitor enters a password in the browser', async () => {
  await using web = await destinationSite();
  const { redirect } = site.cluster.node(0);
  const destination = `http://127.0.0.1:${(web.address() as AddressInfo).port}/`;
  await site.api.createLink({ body: { url: destination, code: 'locked', password: 'sésame', maxVisits: 1 } });
  const page = await (await site.open()).context().newPage();
  await page.goto(`${redirect}/locked`);
  await field(page, 'Password').fill('wrong');
  await press(page, 'Continue');
  await expectText(page, 'The password is incorrect');
  await expectAccessible(page);
  await field(page, 'Password').fill('sésame');
  await press(page, 'Continue');
  await page.waitForURL(destination);
  expect(await site.visit('locked')).toBe(410);
});

test('purges a link from the trash, and sets a rate limit on an API key', async () => {
  await site.api.createLink({ body: { url, code: 'old' } });
  await site.api.deleteLink({ code: 'old' });
  const { id } = await site.api.createApiKey({ body: { name: 'ann', role: 'viewer' } });
  const page = await site.open();
  await signIn(page, adminToken);
  await navigate(page, 'Trash');
  await press(page, 'Purge /old');
  await press(page, 'Purge link');
  await expectText(page, 'The trash is empty');
  await navigate(page, 'API keys');
  await choose(page, 'Actions for ann', 'Set rate limit');
  await field(page, 'Requests per minute').fill('60');
  await press(page, 'Save');
  await expectText(page, '60/min');
  expect(await site.api.getApiKey({ id })).toMatchObject({ requestsPerMinute: 60 });
});
