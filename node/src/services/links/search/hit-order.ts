// SPDX-License-Identifier: Apache-2.0
// Orders links that were read from the shards as the search index orders its hits.
import { compareUtf8 } from '@shortlink/common/bytes.ts';
import { originalCreationMs } from '@shortlink/common/links/link-origin.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { SearchHit } from '../../../ports/search-index.ts';
import type { IndexRequest } from './index-messages.ts';

/** Returns a negative number if `a` comes first. */
export type HitOrder = (a: SearchHit, b: SearchHit) => number;

export function hitOf(link: Link): SearchHit {
  return { createdAtMs: originalCreationMs(link), createRevision: link.createRevision, code: link.code };
}

export function byAge(a: SearchHit, b: SearchHit): number {
  return a.createdAtMs - b.createdAtMs || a.createRevision - b.createRevision || compareUtf8(a.code, b.code);
}

export function orderOf({ byClicks, byLastClick, oldestFirst }: IndexRequest): HitOrder {
  if (byClicks === true) return byRank(({ clicks = 0 }) => clicks);
  if (byLastClick === true) return byRank(({ lastClickMs = 0 }) => lastClickMs);
  if (oldestFirst === true) return byAge;
  return (a, b) => Number(b.isExact === true) - Number(a.isExact === true) || byAge(b, a);
}

function byRank(rankOf: (hit: SearchHit) => number): HitOrder {
  return (a, b) => rankOf(b) - rankOf(a) || (rankOf(a) > 0 ? compareUtf8(b.code, a.code) : byAge(b, a));
}
