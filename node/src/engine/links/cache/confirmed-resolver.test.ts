// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, it } from 'vitest';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';
import type { ReadOp, ReadResult } from '../../../core/statemachine/reads/base/reads.ts';
import { LinkVersions } from '../../contract/link-versions.ts';
import { ConfirmedResolver } from './confirmed-resolver.ts';
import type { ShardReads } from './confirmed-resolver.ts';
import { LinkCache } from './link-cache.ts';

const shard = 1;
const hot = { slot: 3, timeMs: 1000, revision: 9, generations: [{ id: 1 }], chunkSetVersion: 0 };
const cold = { ...hot, chunkSetVersion: 2 };

function linkOf(code: string): ReadResult {
  const times = { createdAtMs: 1, updatedAtMs: 1, expiresAtMs: undefined, createRevision: 1, revision: 1 };
  return { kind: 'link', link: { code, url: `https://${code}/`, creatorId: '', disabled: false, ...times } };
}

function found(code: string): LinkResolution {
  return { kind: 'found', url: `https://${code}/`, expiresAtMs: undefined, createRevision: 1, creatorId: '' };
}

/** A fake shard whose read results come from the given callback. Each read blocks until the test releases it. */
function shardOf(response: (code: string) => ReadResult | Error | 'outdated') {
  const cache = new LinkCache(new LinkVersions(), 1_000_000);
  const requests: string[] = [];
  const opened = new Map<string, () => void>();
  const read = async (operations: readonly ReadOp[]): Promise<readonly ReadResult[] | undefined> => {
    const codes = operations.map((operation) => (operation.type === 'linkRedirect' ? operation.code : ''));
    requests.push(codes.join(''));
    await new Promise<void>((resolve) => opened.set(codes.join(''), resolve));
    const responses = codes.map(response);
    for (const one of responses) if (one instanceof Error) throw one;
    return responses.includes('outdated') ? undefined : (responses as ReadResult[]);
  };
  const reads: ShardReads = {
    withView: async (_view, operations) => read(operations),
    withNewView: async (codes) => {
      requests.push('new view');
      return codes.map(found);
    },
  };
  const open = (codes: string): void => opened.get(codes)?.();
  return { cache, reads, requests, open };
}

it('if the shard has no chunks, all uncached codes are resolved in one read', async () => {
  const { cache, reads, requests, open } = shardOf(linkOf);
  cache.put('b', cache.stamp(shard, 'b'), { slot: 3, resolution: found('b') });
  const resolved = new ConfirmedResolver(cache, reads, shard, ['a', 'b', 'c']).resolve(hot);
  open('ac');
  expect(await resolved).toEqual([found('a'), found('b'), found('c')]);
  expect(await new ConfirmedResolver(cache, reads, shard, ['c', 'a']).resolve(hot)).toEqual([found('c'), found('a')]);
  expect(requests).toEqual(['ac']);
});

it('if the shard has chunks, each code is resolved independently', async () => {
  const { cache, reads, requests, open } = shardOf(linkOf);
  cache.put('b', cache.stamp(shard, 'b'), { slot: 3, resolution: found('b') });
  const [a, b, c] = (await new ConfirmedResolver(cache, reads, shard, ['a', 'b', 'c']).resolve(cold)) ?? [];
  expect(b).toEqual(found('b'));
  open('c');
  expect(await c).toEqual(found('c'));
  expect(requests).toEqual(['a', 'c']);
  open('a');
  expect(await a).toEqual(found('a'));
  expect(cache.find('a', cold)).toEqual(found('a'));
});

it('if the chunk set changes during a read, the code is read again through a new view and is not cached', async () => {
  const { cache, reads, requests, open } = shardOf(() => 'outdated');
  const [a] = (await new ConfirmedResolver(cache, reads, shard, ['a']).resolve(cold)) ?? [];
  open('a');
  expect(await a).toEqual(found('a'));
  expect(requests).toEqual(['a', 'new view']);
  expect(cache.find('a', cold)).toBeUndefined();
});

it('if the shard has no chunks, an outdated view makes the whole batch fail', async () => {
  const { cache, reads, open } = shardOf(() => 'outdated');
  const resolved = new ConfirmedResolver(cache, reads, shard, ['a']).resolve(hot);
  open('a');
  expect(await resolved).toBeUndefined();
});

it('if a chunk is unavailable, only the codes in that chunk remain unresolved', async () => {
  const { cache, reads, open } = shardOf((code) =>
    code === 'a' ? new ServiceError('unavailable', 'the store is unavailable') : linkOf(code),
  );
  const [a, b] = (await new ConfirmedResolver(cache, reads, shard, ['a', 'b']).resolve(cold)) ?? [];
  open('a');
  open('b');
  expect(await a).toBeUndefined();
  expect(await b).toEqual(found('b'));
});

it('caches a "not found" result only until the chunk set changes', async () => {
  const { cache, reads, open } = shardOf(() => ({ kind: 'notFound' }));
  const resolved = new ConfirmedResolver(cache, reads, shard, ['none']).resolve(hot);
  open('none');
  expect(await resolved).toEqual([{ kind: 'notFound' }]);
  expect(cache.find('none', hot)).toEqual({ kind: 'notFound' });
  expect(cache.find('none', cold)).toBeUndefined();
});
