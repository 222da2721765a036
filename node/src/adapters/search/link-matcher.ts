// SPDX-License-Identifier: Apache-2.0
// Tests links that are not in the search index against a filter, with the terms that the index would use.
import { splitCode } from '@shortlink/common/links/domains.ts';
import { originalCreationMs } from '@shortlink/common/links/link-origin.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import type { IndexedLink, LinkFilter, LinkMatcher, SummaryFilter } from '../../ports/search-index.ts';
import { codesOfQuery, excludingTerms, linkTerms, queryTerms } from './terms.ts';

/** It ignores `unusedSinceMs`, which only narrows the candidates that the caller checks. */
export function linkMatcher(filter: LinkFilter & SummaryFilter): LinkMatcher {
  const { creatorId, statuses = liveStatuses, tags = [], anyTags = [], createdBeforeMs, changesByMs } = filter;
  // Deriving the terms of a link is slow, so the fields that can be compared directly come first.
  const wanted = queryTerms({ ...filter, creatorId: undefined, statuses: undefined, tags: undefined })?.map(
    ({ term, isPrefix }) => ` ${term}${isPrefix ? '' : ' '}`,
  );
  const excluded = excludingTerms(filter).map((term) => ` ${term} `);
  const hasTerms = (link: IndexedLink): boolean => {
    if (wanted === undefined) return false;
    const terms = wanted.length + excluded.length === 0 ? '' : `${linkTerms(link)} `;
    return wanted.every((term) => terms.includes(term)) && !excluded.some((term) => terms.includes(term));
  };
  const exactCodes = codesOfQuery(filter.text);
  return {
    matches: (link) => {
      const hasTag = (tag: string): boolean => link.tags?.includes(tag) === true;
      return (
        (creatorId === undefined || creatorId === link.creatorId) &&
        statuses.includes(link.status) &&
        tags.every(hasTag) &&
        (anyTags.length === 0 || anyTags.some(hasTag)) &&
        (createdBeforeMs === undefined || originalCreationMs(link) < createdBeforeMs) &&
        (changesByMs === undefined || (link.statusUntilMs ?? Infinity) <= changesByMs) &&
        hasTerms(link)
      );
    },
    isExact: (code) => exactCodes.includes(code) || exactCodes.includes(splitCode(code).path),
  };
}
