// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test, vi } from 'vitest';
import { api } from '../state/api.ts';
import { findAll } from './find-links.ts';

// These modules need a page.
vi.mock('../addresses/short-url.ts', () => ({ hasPublicBase: undefined, pastedCode: undefined }));
vi.mock('../state/api.ts', () => ({ api: { searchLinks: vi.fn<typeof api.searchLinks>() } }));

const searchLinks = vi.mocked(api.searchLinks);
const unusedSince = '2030-01-01';
const page = { links: [{ code: 'visited' } as Api.FoundLink], complete: true };

test('a bulk action gets no unused links from a node that may lack clicks', async () => {
  const search = { unusedSince, omitNew: true };
  searchLinks.mockResolvedValue({ ...page, ...search, complete: false, unusedCaveat: 'a node is unreachable' });
  await expect(findAll(search)).rejects.toThrow('a node is unreachable');
});
