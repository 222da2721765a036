// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test, vi } from 'vitest';
import { api } from '../state/api.ts';
import { findAll, findLinks } from './find-links.ts';

// These modules need a page.
vi.mock('../addresses/short-url.ts', () => ({ hasPublicBase: undefined, pastedCode: undefined }));
vi.mock('../state/api.ts', () => ({ api: { searchLinks: vi.fn<typeof api.searchLinks>() } }));
vi.mock('../state/workspace.ts', () => ({ ownerIn: undefined }));

const searchLinks = vi.mocked(api.searchLinks);
const unusedSince = '2030-01-01';
const page = { links: [{ code: 'idle' } as Api.FoundLink], complete: true };

test('all unused links can be selected although others were omitted, but not from an incomplete index', async () => {
  searchLinks.mockResolvedValue({ ...page, unusedSince, unusedCaveat: 'some clicks have no date' });
  expect(await findAll({ unusedSince })).toEqual([{ code: 'idle', unusedSince }]);
  searchLinks.mockResolvedValue({ ...page, unusedSince, complete: false });
  await expect(findAll({ unusedSince })).rejects.toThrow('the search index is incomplete');
});

test('a list skips empty pages, and a selection reports how many links it has found', async () => {
  const empty = { links: [], complete: true, nextCursor: 'a' };
  searchLinks.mockResolvedValueOnce(empty).mockResolvedValueOnce({ ...page, nextCursor: 'b' });
  expect(await findLinks({ q: 'idle' })).toMatchObject({ links: [{ code: 'idle' }], nextCursor: 'b' });
  expect(searchLinks).toHaveBeenLastCalledWith({ q: 'idle', cursor: 'a' }, undefined);
  searchLinks.mockResolvedValueOnce({ ...page, nextCursor: 'b' }).mockResolvedValueOnce(page);
  const counts: number[] = [];
  await findAll({}, (count) => counts.push(count));
  expect(counts).toEqual([1, 2]);
});
