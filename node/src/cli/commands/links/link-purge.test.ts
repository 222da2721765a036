// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test, vi } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';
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

test('an administrator must name the owner, and the output names the owners', async () => {
  const { cli } = await start(adminToken);
  for (const owner of ['ann', 'bob'])
    await cli('link', 'create', url, '--code', owner, '--creator-id', owner, '--tag', 'x');
  const purge = async (...args: string[]) => cli('link', 'purge', '--tag', 'x', ...args);
  expect(await purge('--yes')).toMatchObject({ exitCode: 2, err: expect.stringContaining('--all-owners') });
  expect((await purge('--all-owners', '--dry-run')).out).toMatch(/^would purge 2 links of (ann, bob|bob, ann)$/m);
  const { out } = await purge('--creator-id', 'ann', '--yes');
  expect(out).toMatch(/^purged 1 link of ann\n {2}ann\n/);
  expect(out).not.toContain('brings the link back');
});

test('erasing an owner asks first, and shows its progress', async () => {
  const { origin, links, cli } = await start(adminToken);
  for (const code of ['a', 'b']) await cli('link', 'create', url, '--code', code, '--creator-id', 'ann');
  const erase = async (reply: string) =>
    runCli(
      ['link', 'purge', '--creator-id', 'ann', '--everything'],
      { SHORTLINK_API: origin, SHORTLINK_TOKEN: adminToken },
      async () => reply,
    );
  const question = 'This erases 2 links, the statistics and the shared reports of ann';
  expect(await erase('n')).toMatchObject({ exitCode: 1, err: expect.stringContaining(question) });
  // The first request to erase takes long, and leaves the rest to the next one.
  const purge = links.purgeMatching.bind(links);
  const now = performance.now.bind(performance);
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(links, 'purgeMatching').mockImplementation(async (query, options) => {
    const page = await purge(query, options);
    if (query.dryRun === true || query.cursor !== undefined) return page;
    vi.spyOn(performance, 'now').mockImplementation(() => now() + 10_000);
    return { ...page, nextCursor: 'YW5u/statistics.' };
  });
  expect(await erase('y')).toMatchObject({
    exitCode: 0,
    err: expect.stringContaining('purged 2 links so far'),
    out: expect.stringContaining('purged 2 links, the statistics and the shared reports of ann'),
  });
});

test.each([
  ['get'],
  ['get', 'a', '--external-id', 'b'],
  ['get', 'a', '--creator-id', 'b'],
  ['purge'],
  ['purge', 'a', '--dry-run'],
  ['purge', 'a', '--tag', 'b'],
  ['purge', 'a', '--all-owners'],
  ['purge', '--creator-id', 'a', '--yes'],
  ['purge', '--creator-id', 'a', '--everything', '--tag', 'b', '--yes'],
  ['purge', '--tag', 'a', '--external-id', 'b', '--yes'],
])('link %s %s %s is a usage error', async (...args) => {
  expect((await (await start()).cli('link', ...args)).exitCode).toBe(2);
});
