// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { TagList } from '@shortlink/client/api.gen.ts';
import { expect, test } from 'vitest';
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
