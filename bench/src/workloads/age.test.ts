// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it, vi } from 'vitest';
import { zlibChunkCodec as codec } from '../../../node/src/adapters/system/zlib-chunk-codec.ts';
import { openTail } from '../../../node/src/core/chunk/chunk-source.ts';
import { ChunkBucket } from '../age/chunk-bucket.ts';
import { periodsOf } from './age.ts';
import type { Period } from './age.ts';

it('seals once a day, counts the outputs of merges as rewritten, and deletes what they replace', async () => {
  const objects = new ChunkBucket();
  const put = vi.spyOn(objects, 'put');
  const life = { createsPerDay: 2, purgeEveryDays: 5, clicksPerDay: 33, chunkBytes: 65_536, periods: 2, periodDays: 9 };
  const periods: Period[] = [];
  for await (const period of periodsOf(life, objects)) periods.push(period);
  const chunks = await Promise.all(
    put.mock.calls
      .filter(([name]) => name.includes('/chunks/'))
      .map(async ([, body]) => {
        const source = { read: async (offset: number, length: number) => body.slice(offset, offset + length) };
        const { properties } = await openTail(source, { codec, chunkBytes: body.length });
        return { bytes: body.length, isMerged: properties.origin.inputs.length > 0 };
      }),
  );
  const bytesOf = (some: typeof chunks): number => some.reduce((sum, { bytes }) => sum + bytes, 0);
  const total = (figure: keyof Period): number => periods.reduce((sum, one) => sum + one[figure], 0);
  expect(chunks.filter(({ isMerged }) => !isMerged)).toHaveLength(18);
  expect(total('uploadedBytes')).toBe(bytesOf(chunks));
  expect(total('rewrittenBytes')).toBe(bytesOf(chunks.filter(({ isMerged }) => isMerged)));
  expect(objects.storedBytes).toBeLessThan(bytesOf(chunks));
  for (const period of periods) {
    for (const figure of Object.values(period)) expect(figure).toBeGreaterThan(0);
    expect(period.residentBytes).toBeLessThan(period.shardBytes);
    expect(period.shardBytes).toBeLessThan(period.storedBytes);
  }
  expect(total('backedUpBytes')).toBeLessThanOrEqual(total('uploadedBytes'));
});
