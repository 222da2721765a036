// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import type { Methods } from './api.gen.ts';
import { blockLinks } from './block-links.ts';

test.each([
  ['host', ' up to code m'],
  ['owner', ''],
] as const)('the scan for a banned %s reports its progress before it finds a link', async (kind, extent) => {
  const blockMatchingLinks = vi.fn<Methods['blockMatchingLinks']>();
  blockMatchingLinks.mockResolvedValueOnce({ codes: [], nextCursor: 'm' }).mockResolvedValueOnce({ codes: ['x'] });
  const onProgress = vi.fn<(count: number, extent: string) => void>();
  await blockLinks({ blockMatchingLinks }, { kind, value: 'a.example', onProgress });
  expect(onProgress.mock.calls).toEqual([
    [0, extent],
    [1, ''],
  ]);
});
