// SPDX-License-Identifier: Apache-2.0
// Reads the former destinations of links.
import { decodeFormerDestinations, formerDestinationsKey } from '../../../core/links/rows/former-destinations.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { ReadOptions, Shards } from '../../../ports/shards.ts';
import { currentMap, retryMoved, shardOfCode } from '../../shared/find-shard.ts';
import { StoredClicks } from './stored-clicks.ts';

export interface AttributedLink extends Link {
  readonly formerUrls?: readonly string[] | undefined;
}

/** This many records of the maximum size fit in one message between nodes. */
const recordsPerRead = 100;

export function wasEdited({ revision, createRevision }: Link): boolean {
  return revision !== createRevision;
}

/** Adds `formerUrls` to the edited links that lack them. Other links need no read. @throws ServiceError */
export async function withFormerUrls<Given extends AttributedLink>(
  shards: Pick<Shards, 'map' | 'read'>,
  links: readonly Given[],
  options: ReadOptions,
): Promise<readonly (Given & AttributedLink)[]> {
  const edited = links.filter((link) => wasEdited(link) && link.formerUrls === undefined);
  if (edited.length === 0) return links;
  const completed = new Map<Given, Given>();
  await retryMoved(async () => {
    const map = currentMap(shards);
    for (const [shard, own] of Map.groupBy(edited, ({ code }) => shardOfCode(map, code))) {
      const stored = new StoredClicks(shards, shard, () => options);
      while (own.length > 0) {
        const batch = own.splice(0, recordsPerRead);
        const records = await stored.records(batch.map(({ code }) => formerDestinationsKey(code)));
        for (const [i, link] of batch.entries())
          completed.set(link, {
            ...link,
            formerUrls: decodeFormerDestinations(link.createRevision, records[i]?.value),
          });
      }
    }
  });
  return links.map((link) => completed.get(link) ?? link);
}
