// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { start } from '../../testing/import-fixture.ts';

const url = 'https://example.com/';

test('a link is created once and found by its external ID, and a purge needs consent', async () => {
  const { cli } = await start();
  const create = async () => cli('link', 'create', url, '--code', 'a', '--external-id', 'Order-1', '--tag', 'ann');
  await create();
  expect((await create()).out).toMatch(/^reused +true$/m);
  expect((await cli('link', 'get', '--external-id', 'Order-1')).out).toMatch(/^code +a$/m);
  const withoutConsent = await cli('link', 'purge', '--tag', 'ann');
  expect(withoutConsent).toMatchObject({ exitCode: 2, err: expect.stringContaining('--yes') });
});

test.each([
  ['get'],
  ['get', 'a', '--external-id', 'b'],
  ['get', 'a', '--creator-id', 'b'],
  ['purge'],
  ['purge', 'a', '--dry-run'],
  ['purge', 'a', '--tag', 'b'],
  ['purge', '--tag', 'a', '--external-id', 'b', '--yes'],
])('link %s %s %s is a usage error', async (...args) => {
  expect((await (await start()).cli('link', ...args)).exitCode).toBe(2);
});
