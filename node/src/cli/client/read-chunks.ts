// SPDX-License-Identifier: Apache-2.0
import type { ChunkPage, Methods, ShardChunks } from '@shortlink/client/api.gen.ts';
import { cursorPagesOf } from '@shortlink/client/pages.ts';

/** Reads all pages, and merges the chunks of a shard that spans several pages. */
export async function readAllChunks(client: Methods, query: Parameters<Methods['listChunks']>[0]): Promise<ChunkPage> {
  const shards = new Map<number, ShardChunks>();
  const pages = cursorPagesOf(async (cursor = query?.cursor) => client.listChunks({ ...query, cursor }));
  for await (const page of pages) {
    for (const next of page.shards) {
      const before = shards.get(next.shard)?.chunks ?? [];
      shards.set(next.shard, { ...next, chunks: [...before, ...next.chunks] });
    }
  }
  return { shards: [...shards.values()], cursor: null };
}
