// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { browser, startRedirects } from './testing/redirect-fixture.ts';

it.each(['Sec-Purpose: prefetch', 'sec-purpose:prefetch;prerender', 'Sec-Purpose: prefetch;anonymous-client-ip'])(
  'declines a request with "%s", so that the following visit counts once',
  async (field) => {
    const { create, get, visit, counted } = await startRedirects();
    await create('plain');
    await create('once', { maxVisits: 1, confirmVisit: false });
    for (const code of ['plain', 'once']) {
      expect(await get(`/${code}`, ...browser, field)).toMatch(/^HTTP\/1.1 403 .*Cache-Control: private, no-store/s);
      expect(await visit(`/${code}`, ...browser)).toContain(`https://example.org/${code}`);
    }
    expect(counted).toEqual(['plain', 'once']);
  },
);

it.each([
  'X-Purpose: preview',
  'X-Purpose: Preview',
  'Purpose: prefetch',
  'Purpose: preview',
  'X-Moz: prefetch',
  'Sec-Purpose: prefetch;prerender;preview',
])('redirects a request with "%s", but leaves a one-time link unused', async (field) => {
  const { create, visit } = await startRedirects();
  await create('plain');
  await create('once', { maxVisits: 1, confirmVisit: false });
  expect(await visit('/plain', ...browser, field)).toBe('301 https://example.org/plain');
  expect(await visit('/once', ...browser, field)).toBe('200');
  expect(await visit('/once', ...browser)).toBe('302 https://example.org/once');
});
