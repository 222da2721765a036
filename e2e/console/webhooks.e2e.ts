// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { userAgents } from '../harness/user-agents.ts';
import { eventually } from '../harness/wait.ts';
import { startReceiver } from '../harness/webhook-receiver.ts';
import { useSite } from './testing/site.ts';
import { capture, choose, expectText, field, press } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['events.keepDays=1', 'webhooks.allowedNetworks=127.0.0.1'] });

test('an administrator creates, tests, pauses, edits and deletes a webhook', { timeout: 170_000 }, async () => {
  using receiver = await startReceiver();
  using broken = await startReceiver();
  broken.respond = () => 503;
  broken.secret = (await site.api.createWebhook({ body: { url: broken.url, types: ['link.created'] } })).secret;
  const page = await site.open('/webhooks');
  const menu = `Actions for ${receiver.url}`;
  await press(page, 'New webhook');
  await field(page, 'Receiver URL').fill('receiver');
  await press(page, 'Create webhook');
  await capture(page, 'new-webhook', 'must be an absolute URL');
  await field(page, 'Receiver URL').fill(receiver.url);
  await field(page, 'Authorization header').fill('Bearer token');
  await press(page, 'Create webhook');
  receiver.secret = await page.getByText('whsec_').innerText();
  await capture(page, 'webhook-secret', 'whsec_');
  await press(page, 'Done');
  await press(page, `Test ${receiver.url}`);
  await expectText(page, 'Test event delivered: HTTP 204');

  await choose(page, menu, 'Pause');
  await expectText(page, /^Paused$/);
  await site.api.createLink({ body: { url: 'https://example.com/' } });
  await expectText(page, 'HTTP 503');
  await choose(page, menu, 'Resume');
  await eventually('the event', () => receiver.deliveries.at(-1)?.type === 'link.created');
  await capture(page, 'webhooks', /^Active$/);

  await choose(page, menu, 'Edit');
  await field(page, 'link.imported').check();
  await press(page, 'Save');
  await expect.poll(async () => (await site.api.listWebhooks()).webhooks[1]?.types).toContain('link.imported');
  expect((await site.api.listWebhooks()).webhooks[1]?.hasAuthorization).toBe(true);
  await choose(page, menu, 'Edit');
  await field(page, 'Remove the header').check();
  await press(page, 'Save');
  await expect.poll(async () => (await site.api.listWebhooks()).webhooks[1]?.hasAuthorization).toBeUndefined();
  await choose(page, menu, 'Delete');
  await press(page, 'Delete webhook');
  await expect.poll(async () => (await site.api.listWebhooks()).webhooks).toHaveLength(1);
});

test(
  'a webhook of one owner gets a click, which the audit log shows only on request',
  { timeout: 170_000 },
  async () => {
    using receiver = await startReceiver();
    await site.api.createLink({
      body: { code: 'reported', url: 'https://example.com/', creatorId: 'shop', reportClicks: true },
    });
    const page = await site.open('/webhooks');
    await press(page, 'New webhook');
    await field(page, 'Receiver URL').fill(receiver.url);
    await page.getByRole('combobox', { name: 'Links of' }).selectOption('Another creator ID…');
    await field(page, 'Links of: creator ID').fill('shop');
    await capture(page, 'webhook-owner', 'link.clicked');
    await press(page, 'Create webhook');
    receiver.secret = await page.getByText('whsec_').innerText();
    await press(page, 'Done');
    await expectText(page, 'Links of shop');
    await site.api.createLink({ body: { url: 'https://example.com/', creatorId: 'other' } });
    await fetch(`${site.cluster.node(0).redirect}/reported`, {
      redirect: 'manual',
      headers: { 'user-agent': userAgents.iPhone },
    });
    await eventually('the click', () => receiver.deliveries.length > 0, 60_000);
    expect(receiver.deliveries).toMatchObject([{ type: 'link.clicked' }]);

    await choose(page, `Actions for ${receiver.url}`, 'Edit');
    expect(await field(page, 'Links of').inputValue()).not.toBe('');
    await field(page, 'Links of').selectOption('All owners');
    await press(page, 'Save');
    await expect.poll(async () => (await site.api.listWebhooks()).webhooks.at(-1)).not.toHaveProperty('creatorId');

    await page.goto('console/#/audit?code=reported');
    await page.getByRole('cell', { name: /Created/ }).waitFor();
    expect(await page.getByText('1 click').count()).toBe(0);
    await field(page, 'Event').selectOption('Clicked');
    await capture(page, 'click-events', '1 click');
  },
);
