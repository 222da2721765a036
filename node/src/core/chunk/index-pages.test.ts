// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { namespaces } from '../statemachine/rows/keys.ts';
import { ChunkReader } from './chunk-reader.ts';
import { ChunkCorruptError } from './format/chunk-corrupt-error.ts';
import { sampleKeys } from './sample-keys.ts';
import { allRows, buildChunk, BytesSource, codec, openBytes, sortedRows } from './testing/chunks.ts';
import { plausibleLinks, rowsOfLinks } from './testing/state-rows.ts';

const rows = sortedRows(rowsOfLinks(plausibleLinks(900)));
const { bytes } = buildChunk(rows);
const { tail } = await openBytes(bytes);
const keyOf = (row: number): Uint8Array => defined(rows[row], 'a row').key;

function withoutPages(stored = bytes): { reader: ChunkReader; source: BytesSource } {
  const source = new BytesSource(stored);
  return { reader: new ChunkReader({ tail: tail.without('pages'), source, codec }), source };
}

it('reads one page and one block for a key, and nothing for most absent keys', async () => {
  const { reader, source } = withoutPages();
  expect(await reader.get(keyOf(500))).toEqual(rows[500]?.value);
  expect(source.reads).toEqual([tail.rangeOfPage(tail.index.pageOf(keyOf(500))), expect.anything()]);
  source.reads.length = 0;
  for (let row = 0; row < 200; row++) expect(await reader.get(Uint8Array.of(...keyOf(row), 0))).toBeUndefined();
  expect(source.reads.length).toBeLessThan(20);
});

it('returns the same rows without its pages, and reads no page twice in one lookup', async () => {
  const { reader, source } = withoutPages();
  expect(tail.index.pageOf(keyOf(rows.length - 1))).toBeGreaterThan(3);
  expect(await reader.getMany(rows.map(({ key }) => key))).toEqual(rows.map(({ value }) => value));
  expect(new Set(source.reads.map(({ offset }) => offset)).size).toBe(source.reads.length);
  expect(await allRows(reader)).toEqual(rows);
  const range = { gte: keyOf(100), lt: keyOf(1000) };
  expect(await reader.scan(range, { limit: 5000 })).toEqual(rows.slice(100, 1000));
  expect(await reader.scan(range, { limit: 600, reverse: true })).toEqual(rows.slice(400, 1000).toReversed());
});

it('detects damage in any byte of a page', async () => {
  const { offset, length } = tail.rangeOfPage(tail.index.pageOf(keyOf(500)));
  const damaged = bytes.slice();
  const { reader } = withoutPages(damaged);
  for (let at = offset; at < offset + length; at++) {
    damaged[at] = (bytes[at] ?? 0) ^ 1;
    await expect(reader.get(keyOf(500))).rejects.toThrow(ChunkCorruptError);
    damaged[at] = bytes[at] ?? 0;
  }
});

it.each([1000, 25_000])('samples a key every %i bytes, and reads only the pages that it needs', async (everyBytes) => {
  const keys: { key: Uint8Array; bytes: number }[] = [];
  let carriedBytes = 100;
  for (let block = 0; tail.namespaceOf(block) === namespaces.link; block++) {
    carriedBytes += tail.index.entry(block).storedBytes;
    if (carriedBytes < everyBytes) continue;
    keys.push({ key: tail.index.separator(block), bytes: carriedBytes });
    carriedBytes = 0;
  }
  const { reader, source } = withoutPages();
  expect(await sampleKeys(reader, namespaces.link, { everyBytes, carriedBytes: 100 })).toEqual({ keys, carriedBytes });
  expect(keys).not.toEqual([]);
  expect(source.reads.length).toBeLessThanOrEqual(keys.length + 1);
});
