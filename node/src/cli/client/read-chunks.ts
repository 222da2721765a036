// SPDX-License-Identifier: Apache-2.0
import type { ChunkPage, Methods, ShardChunks } from '@shortlink/client/api.gen.ts';

/** Reads all pages, and merges the chunks of a shard that spans several pages. */
export async function readAllChunks(client: Methods, query: Parameters<Methods['listChunks']>[0]): Promise<ChunkPage> {
  const shards = new Map<number, ShardChunks>();
  let cursor = query?.cursor;
  do {
    const page = await client.listChunks({ ...query, cursor });
    for (const next of page.shards) {
      const before = shards.get(next.shard)?.chunks ?? [];
      shards.set(next.shard, { ...next, chunks: [...before, ...next.chunks] });
    }
    cursor = page.cursor ?? undefined;
  } while (cursor !== undefined);
  return { shards: [...shards.values()], cursor: null };
}
