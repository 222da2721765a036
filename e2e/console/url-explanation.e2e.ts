// SPDX-License-Identifier: Apache-2.0
import { test } from 'vitest';
import { adminToken, useSite } from './testing/site.ts';
import { capture, expectText, signIn } from './testing/steps.ts';

const site = useSite({ authentication: true });

test('explains a short URL that is pasted into the search', async () => {
  await site.api.putDomain({ domain: 'brand.example', body: {} });
  await site.api.createLink({ body: { url: 'https://bad.example/', code: 'sale', domain: 'brand.example' } });
  const page = await site.open('/');
  await signIn(page, adminToken);
  await page.getByRole('searchbox').fill('brand.example/sale).');
  await expectText(page, 'Visitors are sent to https://bad.example/');
  await site.api.putBan({ kind: 'host', value: 'bad.example' });
  await page.getByRole('searchbox').fill('https://brand.example/sale');
  await capture(
    page,
    'url-explanation',
    'Visitors get status 404, because an administrator has banned the host bad.example',
  );
});
