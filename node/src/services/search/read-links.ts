// SPDX-License-Identifier: Apache-2.0
// Reads many links by code, in batches per shard.
import type { Link } from '../../core/statemachine/rows/link.ts';
import type { ReadOptions, Shards } from '../../ports/shards.ts';
import { currentMap, shardOfCode } from '../shared/find-shard.ts';

/** This many links of the maximum size fit in one message between nodes. */
export const linksPerRead = 250;

/** Returns the links that exist, by code. @throws ServiceError */
export async function readLinks(
  shards: Shards,
  codes: readonly string[],
  options: ReadOptions,
): Promise<ReadonlyMap<string, Link>> {
  const map = currentMap(shards);
  const links = new Map<string, Link>();
  const reads = [];
  for (const [shard, own] of Map.groupBy(codes, (code) => shardOfCode(map, code))) {
    const operations = own.map((code) => ({ type: 'link', code }) as const);
    for (let i = 0; i < own.length; i += linksPerRead)
      reads.push(shards.read(shard, operations.slice(i, i + linksPerRead), options));
  }
  for (const result of (await Promise.all(reads)).flat())
    if (result.kind === 'link') links.set(result.link.code, result.link);
  return links;
}
