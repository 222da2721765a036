// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { TagList } from '@shortlink/client/api.gen.ts';
import { expect, onTestFinished, test } from 'vitest';
import { startFakeApi } from '../../testing/fake-api.ts';
import { runCli } from '../../testing/fake-io.ts';
import { start } from '../../testing/import-fixture.ts';

test('link tags lists every tag, unless it has a limit', async () => {
  const { cli, links } = await start();
  for (let i = 0; i < 110; i++) {
    const tags = ['all', ...Array.from({ length: 10 }, (_, j) => `t${i}-${j}`)];
    await links.create({ url: 'https://example.com/', tags }, { deadlineMs: Infinity });
  }
  const list = async (...flags: string[]): Promise<TagList> =>
    JSON.parse((await cli('link', 'tags', '--output=json', ...flags)).out) as TagList;
  const { tags, ...rest } = await list();
  expect([tags.length, new Set(tags.map(({ tag }) => tag)).size]).toEqual([1101, 1101]);
  expect(rest).toEqual({ complete: true });
  expect((await list('--limit=1')).tags).toEqual([{ tag: 'all', count: 110 }]);
});

test.each(['search', 'trash'])('link %s continues past empty pages, and stops at the first link', async (name) => {
  const page = (nextCursor: string, ...links: readonly object[]) => ({
    status: 200,
    body: { links, nextCursor, complete: true },
  });
  const api = await startFakeApi([page('a'), page('b'), page('c', { code: 'rare', url: 'https://example.com/' })]);
  onTestFinished(api.close);
  const { out } = await runCli(['link', name, '--output=json'], { SHORTLINK_API: api.url });
  expect(JSON.parse(out)).toMatchObject({ links: [{ code: 'rare' }], nextCursor: 'c' });
  expect(api.seen.map(({ url }) => /cursor=(\w)/.exec(url)?.[1])).toEqual([undefined, 'a', 'b']);
});
