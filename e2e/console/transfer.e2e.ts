// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { expectAccessible, expectText, field, navigate, press } from './testing/steps.ts';

const site = useSite({ authentication: false });

test('a user drops a file, maps its columns, imports it and exports the links', async () => {
  const page = await site.open();
  await navigate(page, 'Import');
  const csv = 'Kürzel;Ziel;Title;Clicks\ntea;https://example.com/tea;<b>Tea</b>;1.234\nbad;ftp://example.com/;;';
  const dataTransfer = await page.evaluateHandle(
    `(() => { const data = new DataTransfer(); data.items.add(new File([${JSON.stringify(csv)}], 'links.csv')); return data; })()`,
  );
  await page.getByText('Drop a file here').dispatchEvent('drop', { dataTransfer });
  await expectText(page, 'Cannot tell which column is the destination');
  await field(page, 'Destination').selectOption({ label: 'Ziel' });
  await field(page, 'Code').selectOption({ label: 'Kürzel' });
  await page.getByRole('region', { name: 'Preview' }).getByRole('cell', { name: 'tea', exact: true }).waitFor();
  await expectText(page, '<b>Tea</b>');

  await press(page, 'Import links');
  await expectText(page, '1 created, 1 invalid.');
  await expectText(page, 'The URL has the scheme ftp');
  expect(await site.visit('tea')).toBe('https://example.com/tea');
  await expectAccessible(page);
  await page.screenshot({ path: '.reports/console/import.png', fullPage: true });

  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'NDJSON')]);
  expect(JSON.parse(readFileSync(await download.path(), 'utf8'))).toMatchObject({ code: 'tea', title: '<b>Tea</b>' });
});
