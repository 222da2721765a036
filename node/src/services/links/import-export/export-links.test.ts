// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { expect, test } from 'vitest';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newImportExportService } from './import-export.ts';

const options = { deadlineMs: Infinity };
const policy = {
  destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() },
  codeLength: 8,
  historyMs: 0,
};
const fullIndex = { links: async () => ({ links: [], nextCursor: undefined, complete: false }) };

test.each([{}, { domain: 'default' }])(
  'the export of one creator with %j does not need the search index',
  async (filter) => {
    const shards = new FakeShards();
    const service = newImportExportService(fakeDependencies(shards), policy);
    const codes = Array.from({ length: limits.listMaxLinks + 1 }, (_, i) => `ann-${i}`);
    const links = [...codes, 'bob-0'].map((code) => ({
      code,
      creatorId: code.slice(0, 3),
      url: 'https://example.com/',
    }));
    while (links.length > 0) await service.import(links.splice(0, 500), { ...options, onConflict: 'skip' });
    const page = async (query: object) =>
      service.exportMatches(fullIndex, { creatorId: 'ann', ...filter, ...query }, options);

    const found: string[] = [];
    let cursor: string | undefined;
    do {
      const { entries, next } = await page({ cursor });
      found.push(...entries.map(({ code }) => code));
      cursor = next;
    } while (cursor !== undefined);
    expect(found.toSorted()).toEqual(codes.toSorted());
    await expect(page({ tags: ['a'] })).rejects.toThrow('the search index is incomplete');
  },
);
