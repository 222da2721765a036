// SPDX-License-Identifier: Apache-2.0
// Decides by which time the search index orders links. A cursor is valid on every node, so the original creation time
// of an imported link counts only from the feature level at which all indexes use it.
import { creationOrderLevel } from '@shortlink/common/levels.ts';
import { originalCreationMs } from '@shortlink/common/link-origin.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { IndexedLink } from '../../ports/search-index.ts';

export type CreationOrder = 'stored' | 'original';

export function creationOrderOf(map: ClusterMap): CreationOrder {
  return levelOf(map) >= creationOrderLevel ? 'original' : 'stored';
}

export function datedBy(order: CreationOrder, links: readonly IndexedLink[]): readonly IndexedLink[] {
  if (order === 'stored') return links;
  return links.map((link) => (link.origin === undefined ? link : { ...link, createdAtMs: originalCreationMs(link) }));
}
