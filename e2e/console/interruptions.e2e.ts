// SPDX-License-Identifier: Apache-2.0
// The console while a receiver hangs, the network is cut, or the node that serves it dies.
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { startReceiver } from '../harness/webhook-receiver.ts';
import { adminToken, useSite } from './testing/site.ts';
import { expectCodes, expectText, field, navigate, photograph, press, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true, set: ['events.keepDays=1', 'webhooks.allowedNetworks=127.0.0.1'] });
const url = 'https://example.com/';

async function open(route: string): Promise<Page> {
  const page = await site.open(route);
  await signIn(page, adminToken);
  return page;
}

test('the test of a receiver that hangs fails, and the audit log says so', async () => {
  using receiver = await startReceiver();
  receiver.respond = () => undefined;
  const { id, secret } = await site.api.createWebhook({ body: { url: receiver.url, types: ['link.purged'] } });
  receiver.secret = secret;
  const page = await open('/webhooks');
  await press(page, `Test ${receiver.url}`);
  await expectText(page, 'Test failed');
  expect(receiver.deliveries).toHaveLength(1);
  await navigate(page, 'Audit log');
  await page.getByRole('row', { name: new RegExp(`Tested the webhook .* Not delivered ID: ${id}`) }).waitFor();
  await photograph(page, 'audit-failed-test', 'Not delivered');
});

test('a save keeps its edits while the network is cut, and is applied once', async () => {
  await site.api.createLink({ body: { url, code: 'cut' } });
  const page = await open('/links/cut?tab=settings');
  await field(page, 'Title').fill('Typed offline');
  // The network fails after the node has received the request.
  await page.route('**/api/v1/links/cut', async (route) => {
    if (route.request().method() !== 'PATCH') return route.continue();
    await route.fetch();
    await page.context().setOffline(true);
    return route.abort();
  });
  await press(page, 'Save changes');
  await page.locator('.save-bar').getByRole('alert').waitFor();
  expect(await field(page, 'Title').inputValue()).toBe('Typed offline');
  await page.unrouteAll();
  await page.context().setOffline(false);
  await press(page, 'Save changes');
  await page.locator('.save-bar').waitFor({ state: 'detached' });
  const { versions } = await site.api.linkHistory({ code: 'cut' });
  expect(versions.filter(({ changed }) => changed.includes('title'))).toHaveLength(1);
  expect(versions[0]?.link.title).toBe('Typed offline');
});

test('the console keeps its session and its form while its node dies and returns', async () => {
  const page = await open('/?q=survivor');
  await expectText(page, 'No matching links');
  await field(page, 'Long URL').fill(url);
  await field(page, 'Custom code').fill('survivor');
  await site.cluster.node(0).kill();
  await press(page, 'Shorten');
  await page.getByRole('form').getByRole('alert').waitFor();
  await expectText(page, 'Could not refresh links');
  site.cluster.node(0).start();
  await page.getByText('Could not refresh links').waitFor({ state: 'detached', timeout: 90_000 });
  await press(page, 'Shorten');
  await expectCodes(page, ['survivor']);
});
