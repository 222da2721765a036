// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { choose, expectText, press } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['links.historyDays=0'] });

test('if history is disabled, the console asks for confirmation before deleting a link and offers no Undo', async () => {
  const url = 'https://example.com/';
  for (const code of ['kept', 'deleted']) await site.api.createLink({ body: { url, code } });
  const page = await site.open();
  page.once('dialog', (dialog) => void dialog.dismiss());
  await choose(page, 'Actions for /kept', 'Delete');
  page.once('dialog', (dialog) => void dialog.accept());
  await choose(page, 'Actions for /deleted', 'Delete');
  await expectText(page, 'Deleted /deleted');
  expect(await page.getByRole('button', { name: 'Undo' }).count()).toBe(0);
  expect([await site.visit('kept'), await site.visit('deleted')]).toEqual([url, 410]);

  await page.getByRole('checkbox', { name: '/kept' }).check();
  await press(page, 'Disable');
  await expectText(page, 'Disabled /kept');
  expect(await page.getByRole('button', { name: 'Undo' }).count()).toBe(0);
});
