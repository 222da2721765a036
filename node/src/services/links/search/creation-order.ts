// SPDX-License-Identifier: Apache-2.0
import { originalCreationMs } from '@shortlink/common/links/link-origin.ts';
import type { IndexedLink } from '../../../ports/search-index.ts';

/** The search index orders an imported link by its original creation time. */
export function withOriginalTimes(links: readonly IndexedLink[]): readonly IndexedLink[] {
  return links.map((link) => (link.origin === undefined ? link : { ...link, createdAtMs: originalCreationMs(link) }));
}
