// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { beforeEach, expect, test } from 'vitest';
import { initialRanges, initialShardsMax, streamShardsMax } from '../../core/cluster/initial-splits.ts';
import { FakeShards, fakeDependencies } from '../testing/fake-shards.ts';
import { newLinksService } from './links.ts';
import type { LinksService } from './links.ts';
import { encodeListCursor } from './list-cursor.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const options = { deadlineMs: Infinity };
const query = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const url = 'https://example.org/a';

let shards: FakeShards;
let links: LinksService;

beforeEach(() => {
  shards = new FakeShards(['9', 'i']);
  links = newLinksService(fakeDependencies(shards), policy);
});

async function wrongField(promise: Promise<unknown>): Promise<string | undefined> {
  const error: unknown = await promise.catch((thrown: unknown) => thrown);
  return error instanceof ServiceError && error.kind === 'invalid' ? error.field : undefined;
}

async function listAll(limit: number, maxBytes?: number): Promise<string[]> {
  const codes: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await links.list({ creatorId: 'me', limit, cursor, maxBytes }, query);
    expect(page.links.length).toBeLessThanOrEqual(limit);
    codes.push(...page.links.map((link) => link.code));
    cursor = page.cursor;
  } while (cursor !== undefined);
  return codes;
}

async function createSome(count: number): Promise<string[]> {
  const codes: string[] = [];
  for (let i = 0; i < count; i++) {
    const code = `${'1bz'[i % 3] ?? ''}${i}`;
    shards.nowMs += i % 2;
    await links.create({ url, code, creatorId: i % 5 === 4 ? 'other' : 'me' }, options);
    if (i % 5 !== 4) codes.push(code);
  }
  return codes;
}

test.each([1, 7, 40, 1000])(
  "with page size %i, lists each of the creator's links once, in a stable order",
  async (limit) => {
    const created = await createSome(100);
    const listed = await listAll(limit);
    expect([...listed].sort()).toEqual([...created].sort());
    expect(listed).toEqual(await listAll(1000));
  },
);

test('a page ends at maxBytes, and the next page continues directly after it', async () => {
  const long = `${url}?${'a'.repeat(8000)}`;
  const codes = Array.from({ length: 1000 }, (_, i) => `${'1bz'[i % 3] ?? ''}${i}`);
  await links.createBatch(
    codes.map((code) => ({ url: long, code, creatorId: 'me' })),
    options,
  );
  const maxBytes = 4 * 1024 * 1024;
  const first = await links.list({ creatorId: 'me', limit: 1000, maxBytes }, query);
  expect(first.links.length).toBeGreaterThan(500);
  expect(first.links.reduce((sum, link) => sum + link.url.length, 0)).toBeLessThan(maxBytes);
  expect((await links.list({ creatorId: 'me', limit: 1000 }, query)).links).toHaveLength(1000);
  const listed = await listAll(1000, maxBytes);
  expect(listed).toHaveLength(1000);
  expect([...listed].sort()).toEqual([...codes].sort());
});

test('omits deleted links, and continues past a page that contains only deleted links', async () => {
  const created = await createSome(90);
  for (const code of created.slice(0, 60)) await links.delete(code, options);
  expect((await listAll(3)).sort()).toEqual(created.slice(60).sort());
});

test('creating a link between two page requests does not cause other links to be skipped or repeated', async () => {
  await createSome(30);
  const before = await listAll(1000);
  const first = await links.list({ creatorId: 'me', limit: 10 }, query);
  shards.nowMs += 1;
  await links.create({ url, code: '0new', creatorId: 'me' }, options);
  const rest = await links.list({ creatorId: 'me', limit: 1000, cursor: first.cursor }, query);
  expect([...first.links, ...rest.links].map((link) => link.code)).toEqual([...before, '0new']);
});

test('rejects an out-of-range limit, a malformed cursor and the cursor of another creator', async () => {
  await createSome(30);
  const { cursor } = await links.list({ creatorId: 'me', limit: 1 }, query);
  expect(cursor).toMatch(/^[\w-]+$/);
  expect(await wrongField(links.list({ creatorId: 'other', limit: 1, cursor }, query))).toBe('cursor');
  for (const bad of ['', '!', 'AA', `${cursor}A`, 'AQ']) {
    expect(await wrongField(links.list({ creatorId: 'me', limit: 1, cursor: bad }, query))).toBe('cursor');
  }
  expect(await wrongField(links.list({ creatorId: 'me', limit: 1001 }, query))).toBe('limit');
  expect(await wrongField(links.list({ creatorId: 'me', limit: 0 }, query))).toBe('limit');
});

test('rejects a cursor with longer or more positions than a listing can return', async () => {
  const fieldOf = async (shardCount: number, placeBytes: number, lastBytes: number) => {
    const places = new Map(Array.from({ length: shardCount }, (_, shard) => [shard, new Uint8Array(placeBytes)]));
    const cursor = encodeListCursor(fakeDependencies(shards).sha256, 'me', { places, last: new Uint8Array(lastBytes) });
    return wrongField(links.list({ creatorId: 'me', limit: 1, cursor }, query));
  };
  const mostShards = initialRanges({ links: initialShardsMax, streams: streamShardsMax }).length;
  expect(await fieldOf(mostShards, 271, 271)).toBeUndefined();
  expect(await fieldOf(1, 272, 0)).toBe('cursor');
  expect(await fieldOf(1, 0, 272)).toBe('cursor');
  expect(await fieldOf(mostShards + 1, 0, 0)).toBe('cursor');
});
