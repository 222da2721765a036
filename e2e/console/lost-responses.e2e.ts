// SPDX-License-Identifier: Apache-2.0
// Loses the response for one link of a bulk action, and the request for another.
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { expectText, field, press } from './testing/steps.ts';

const site = useSite({ authentication: false, nodes: 1 });
/** The client does not retry if the pause exceeds its deadline. */
const gatewayTimeout = { status: 504, headers: { 'retry-after': '60' } };

test.each(['Replace', 'Disable', 'Delete', 'Transfer'])(
  '%s reports unknown outcomes, and Undo covers them',
  async (action) => {
    const name = action.toLowerCase();
    const original = { url: `https://${name}.example/`, creatorId: 'ann' };
    const codes = ['confirmed', 'applied', 'dropped'].map((outcome) => `${name}-${outcome}`);
    for (const code of codes) await site.api.createLink({ body: { code, ...original } });
    const alias = `${name}-alias`;
    await site.api.createLink({ body: { code: alias, url: `alias-of:${name}-applied`, creatorId: 'ann' } });
    const page = await site.open(`/?q=${name}.example`);
    await expectText(page, '1–3 of 3');
    await page.route('**/api/v1/links{:*,/*}', async (route) => {
      const request = route.request();
      const text = `${request.url()} ${request.postData()}`;
      if (request.method() === 'GET' || text.includes('confirmed')) return route.continue();
      if (text.includes('applied')) expect((await route.fetch()).ok()).toBe(true);
      return route.fulfill(gatewayTimeout);
    });
    await field(page, 'Select all').check();
    await press(page, action);
    if (action === 'Delete') await press(page, 'Delete 3 links');
    else if (action === 'Replace') {
      await field(page, 'New address').fill('new.example');
      await press(page, 'Change 3 links');
    } else if (action === 'Transfer') {
      await field(page, 'New owner').selectOption('Another creator ID…');
      await field(page, 'New owner: creator ID').fill('bob');
      await page.keyboard.press('Enter');
    }
    await expectText(page, /2 links, including .* may have changed/);
    await page.unrouteAll();
    await press(page, 'Undo');
    await expectText(page, /(?:Restored|Returned) 3 links/);
    for (const code of codes) expect(await site.api.getLink({ code })).toMatchObject({ ...original, disabled: false });
    expect(await site.api.getLink({ code: alias })).toMatchObject({ creatorId: 'ann' });
    expect((await site.api.linkHistory({ code: `${name}-dropped` })).versions).toHaveLength(1);
  },
);
