// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test, vi } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { startAttention } from '../../../servers/testing/attention-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.com/';

test('every printed fix is a command that removes its entry', async () => {
  const { node, api, visit, expiryIn } = await startAttention();
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: node.origin, SHORTLINK_TOKEN: adminToken });
  const dead = `${url}dead`;
  const links = {
    menu: {},
    off: {},
    gone: {},
    old: { expiresAt: expiryIn(1000) },
    once: { maxVisits: 1, confirmVisit: false },
    soon: { validFrom: '2031-01-01T00:00:00Z' },
    page: { url: dead },
    fallback: { maxVisits: 9, expiredUrl: dead },
    rule: { rules: [{ languages: ['de'], url: dead }] },
  };
  for (const [code, fields] of Object.entries(links)) await api.createLink({ body: { code, url, ...fields } });
  await api.updateLink({ code: 'off', body: { disabled: true } });
  await api.deleteLink({ code: 'gone' });
  await api.reportLinkChecks({ body: { links: Object.keys(links).map((code) => ({ code, deadUrls: [dead] })) } });
  node.shards.nowMs += 2000;
  for (const path of [...Object.keys(links), '-menu', '--help', 'intended']) await visit(path, 3);
  expect((await run('link activity old')).out).toMatch(/2030-03-15 +expired +3/);
  const unused = async (code: string) =>
    (await run(`link search --unused-since 2030-01-01 --omit-new=false ${code}`)).out;
  expect(await unused('page')).toMatch(/last click.*\npage/i);
  // Its misprint has visitors.
  expect(await unused('menu')).not.toContain('menu');
  const unknownKind = await run('attention dismiss other intended');
  expect(unknownKind).toMatchObject({ exitCode: 2, err: expect.stringContaining('but is "other"') });
  await run('attention dismiss unknownCode intended');

  const { out } = await run('attention list --view all');
  expect(out).toMatch(/resembles menu .*link alias .*menu -menu/);
  expect(out).toContain(dead);
  const fixes = out.match(/(?<=shortlink ).*/g) ?? [];
  expect(fixes).toHaveLength(10);
  using _ = vi.spyOn(Date, 'now').mockReturnValue(node.shards.nowMs);
  for (const fix of fixes) {
    const filled = fix.replace('URL', url).replace('RULE', '').replace(' N ', ' 9 ').replace('TIME', '2030-01-01');
    expect(await run(filled), filled).toMatchObject({ exitCode: 0 });
  }
  expect((await run('attention list --view all')).out).toBe('no entries');
});

test('a member can run the fixes of their own view, also for a team, and dismiss a misprint permanently', async () => {
  const { node, api, visit } = await startAttention();
  const { token } = await api.createApiKey({ body: { name: 'ann', role: 'member' } });
  const run = async (line: string, as = token) =>
    runCli(line.split(' '), { SHORTLINK_API: node.origin, SHORTLINK_TOKEN: as });
  await api.setTeam({ name: 'shop', body: { members: ['ann'] } });
  for (const code of ['menu', 'off', 'gone']) await api.createLink({ body: { code, url, creatorId: 'team:shop' } });
  await api.createLink({ body: { code: 'text', url, creatorId: 'ann' } });
  await api.updateLink({ code: 'off', body: { disabled: true } });
  await api.deleteLink({ code: 'gone' });
  for (const path of ['mneu', 'off', 'gone', 'test', 'admin']) await visit(path, 3);
  expect((await run('attention dismiss unknownCode test --permanent')).out).toContain('hidden permanently');
  const fixes = (await run('attention list --view mine')).out.match(/(?<=shortlink ).*/g) ?? [];
  expect(fixes).toHaveLength(3);
  expect((await run('attention list --creator-id ann')).out).toBe('no entries');
  for (const fix of fixes) expect(await run(fix), fix).toMatchObject({ exitCode: 0 });
  expect((await run('attention list --view mine')).out).toBe('no entries');
  expect((await run('attention list --view unknownCodes --domain default', adminToken)).out).toMatch(/\n3 .*admin$/);
  expect(await run('attention list --domain default')).toMatchObject({ exitCode: 2 });
});

test('new links, and those that programs request, are neither listed nor deleted as unused', async () => {
  const { node, api } = await startAttention();
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: node.origin, SHORTLINK_TOKEN: adminToken });
  for (const code of ['idle', 'feed']) await api.createLink({ body: { code, url } });
  node.shards.nowMs += 40 * 86_400_000;
  await api.importClicks({ body: { code: 'feed', visits: [{ at: '2030-04-20', userAgent: 'Feedly/1.0' }] } });
  await api.createLink({ body: { code: 'poster', url } });
  const all = await run('link search --unused-since 2030-04-01 --omit-new=false');
  expect(all.out).toMatch(/poster .* new\nidle .*\nfeed .* requested$/);
  expect((await run('link search --unused-since 2030-04-01')).out).toMatch(/^CODE.*\nidle .*$/);
  expect(await run('link delete feed --if-unused-since 2030-04-01')).toMatchObject({
    exitCode: 4,
    err: expect.stringContaining('it was requested since that time'),
  });
  expect(await run('link delete idle --if-unused-since 2030-04-01')).toMatchObject({ exitCode: 0 });
  expect(await run('link search --omit-new')).toMatchObject({ exitCode: 2 });
});

test.each([1, 2, 3, 9])('the list of a creator ends with its expired links, in pages of %i', async (limit) => {
  const { node, api, expiryIn } = await startAttention();
  const own = { url, creatorId: 'ann' };
  for (const code of ['over1', 'over2']) await api.createLink({ body: { ...own, code, expiresAt: expiryIn(1000) } });
  await api.createLink({ body: { url, code: 'foreign', expiresAt: expiryIn(1000) } });
  for (const code of ['live1', 'live2', 'deleted']) {
    node.shards.nowMs += 1000;
    await api.createLink({ body: { ...own, code } });
  }
  await api.deleteLink({ code: 'deleted' });
  const pages: string[][] = [];
  let cursor: string | undefined;
  do {
    const line = `link list --creator-id ann --output json --limit ${limit}${cursor ? ` --cursor ${cursor}` : ''}`;
    const { out } = await runCli(line.split(' '), { SHORTLINK_API: node.origin, SHORTLINK_TOKEN: adminToken });
    const page = JSON.parse(out) as { links: { code: string }[]; nextCursor?: string };
    pages.push(page.links.map(({ code }) => code));
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  expect(pages.flat()).toEqual(['live1', 'live2', 'over2', 'over1']);
  expect(Math.max(...pages.map(({ length }) => length))).toBeLessThanOrEqual(limit);
});
