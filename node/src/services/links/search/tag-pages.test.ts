// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { readTagPage } from './tag-pages.ts';

test('an index that ignores the cursor causes an error instead of an endless list', async () => {
  const tags = ['a', 'b'].map((tag) => ({ tag, count: 1 }));
  const queryIndex = async () => ({ hits: [], tags, complete: true });
  const { nextCursor: cursor } = await readTagPage(queryIndex, { limit: 1 });
  await expect(readTagPage(queryIndex, { limit: 1, cursor })).rejects.toMatchObject({ kind: 'unavailable' });
});
