// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { errorOf } from '@shortlink/client/errors.ts';
import { expect, test, vi } from 'vitest';
import { api } from '../state/api.ts';
import { findAll, findLinks } from './find-links.ts';

// These modules need a page.
vi.mock('../addresses/short-url.ts', () => ({ hasPublicBase: undefined, pastedCode: undefined }));
vi.mock('../state/api.ts', async () => ({
  api: { searchLinks: vi.fn<typeof api.searchLinks>() },
  hasStatus: (await import('@shortlink/client/errors.ts')).hasStatus,
}));

const searchLinks = vi.mocked(api.searchLinks);
const unusedSince = '2030-01-01';
const page = { links: [{ code: 'visited' } as Api.FoundLink], complete: true };

test('a bulk action gets no unused links from a node that ignores the filter, or may lack clicks', async () => {
  const search = { unusedSince, omitNew: true };
  searchLinks.mockResolvedValue({ ...page, unusedSince });
  await expect(findAll(search)).rejects.toThrow('release 0.10');
  searchLinks.mockResolvedValue({ ...page, ...search, complete: false, unusedCaveat: 'a node is unreachable' });
  await expect(findAll(search)).rejects.toThrow('a node is unreachable');
});

test('a search is simplified for an older cluster only if that keeps its order', async () => {
  const tooOld = await errorOf(new Response('', { status: 412 }));
  searchLinks.mockResolvedValue(page).mockRejectedValueOnce(tooOld);
  expect(await findLinks({ status: ['active'], sort: 'clicks' })).toBe(page);
  searchLinks.mockRejectedValueOnce(tooOld);
  await expect(findLinks({ status: ['active'], sort: 'lastClick' })).rejects.toBe(tooOld);
});
