// SPDX-License-Identifier: Apache-2.0
// Defines the requests to a search index and its responses, which travel between threads and nodes as JSON.
import { textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import {
  hasFields,
  isCount,
  isFlag,
  isListOf,
  isOneOf,
  isOptional,
  isText,
  isWithin,
} from '@shortlink/common/shape.ts';
import type { Shape } from '@shortlink/common/shape.ts';
import type {
  CreatorCount,
  LinkFilter,
  LinkSummary,
  SearchHit,
  SummaryFilter,
  TagCount,
} from '../../../ports/search-index.ts';
import { utmFields } from '../../../ports/utm-values.ts';

export interface IndexRequest {
  /** A `tags` or `creators` request ignores everything in the filter except the creator and the statuses. */
  readonly type: 'links' | 'tags' | 'creators';
  readonly filter: LinkFilter;
  /** Runs a `links` request once for each of these, instead of `filter`. The results are in `codes`. */
  readonly each?: readonly LinkFilter[] | undefined;
  /** Requests a summary instead of hits. */
  readonly summarize?: SummaryFilter | undefined;
  /** Requests the `similarCodes` of each of these, instead of hits. The results are in `codes`. */
  readonly similarTo?: readonly string[] | undefined;
  /** Set if only live or expired aliases can match, so that the index need not be current for other links. */
  readonly isForAliases?: boolean | undefined;
  readonly byLastClick?: boolean | undefined;
  readonly oldestFirst?: boolean | undefined;
  readonly byClicks?: boolean | undefined;
  readonly byRelevance?: boolean | undefined;
  /** Requests the number of matches, up to this many. */
  readonly countUpTo?: number | undefined;
  readonly after?: SearchHit | undefined;
  readonly afterTag?: TagCount | undefined;
  readonly limit: number;
}

export interface IndexResponse {
  readonly hits: readonly SearchHit[];
  readonly codes?: readonly (readonly string[])[] | undefined;
  readonly tags: readonly TagCount[];
  readonly creators?: readonly CreatorCount[] | undefined;
  readonly total?: number | undefined;
  readonly summary?: LinkSummary | undefined;
  readonly complete: boolean;
  /** Set if the size limit makes the result incomplete, so that waiting does not help. */
  readonly truncated?: boolean | undefined;
  readonly truncatedAtMs?: number | undefined;
  /** The number of links in the index, if it is being built. */
  readonly indexedLinks?: number | undefined;
  /** Set if an owner's links are being read from the shards, which the same request continues. */
  readonly linksRead?: number | undefined;
}

export const isHit: Shape<SearchHit> = hasFields<SearchHit>({
  createdAtMs: isCount,
  createRevision: isCount,
  code: isText,
  clicks: isOptional(isCount),
  lastClickMs: isOptional(isCount),
  isExact: isOptional(isFlag),
});

export const isTagCount: Shape<TagCount> = hasFields<TagCount>({
  tag: isText,
  count: isCount,
  clicks: isOptional(isCount),
});

const isFilter = hasFields<LinkFilter>({
  text: isOptional(isText),
  tags: isOptional(isListOf(isText)),
  creatorId: isOptional(isText),
  url: isOptional(isText),
  utm: isOptional(isListOf(isText)),
  disabled: isOptional(isFlag),
  domain: isOptional(isText),
  unusedSinceMs: isOptional(isCount),
  createdBeforeMs: isOptional(isCount),
  changesByMs: isOptional(isCount),
  statuses: isOptional(isListOf(isOneOf(...linkStatuses))),
});

export const isIndexRequest: Shape<IndexRequest> = hasFields<IndexRequest>({
  type: isOneOf('links', 'tags', 'creators'),
  filter: isFilter,
  each: isOptional(isListOf(isFilter)),
  summarize: isOptional(
    hasFields<SummaryFilter>({
      anyTags: isOptional(isListOf(isText)),
      absentUtm: isOptional(isListOf(isOneOf(...utmFields))),
      excludeBlocked: isOptional(isFlag),
    }),
  ),
  similarTo: isOptional(isListOf(isText)),
  isForAliases: isOptional(isFlag),
  byLastClick: isOptional(isFlag),
  oldestFirst: isOptional(isFlag),
  byClicks: isOptional(isFlag),
  byRelevance: isOptional(isFlag),
  countUpTo: isOptional(isCount),
  after: isOptional(isHit),
  afterTag: isOptional(isTagCount),
  limit: isWithin(1, limits.listMaxLinks + 1),
});

export const isIndexResponse: Shape<IndexResponse> = hasFields<IndexResponse>({
  hits: isListOf(isHit),
  codes: isOptional(isListOf(isListOf(isText))),
  tags: isListOf(isTagCount),
  creators: isOptional(isListOf(hasFields<CreatorCount>({ creatorId: isText, count: isCount }))),
  total: isOptional(isCount),
  summary: isOptional(hasFields<LinkSummary>({ links: isCount, imported: isCount, clicks: isOptional(isCount) })),
  complete: isFlag,
  truncated: isOptional(isFlag),
  truncatedAtMs: isOptional(isCount),
  indexedLinks: isOptional(isCount),
  linksRead: isOptional(isCount),
});

export function encodeIndexMessage(message: IndexRequest | IndexResponse | TagCount): Uint8Array {
  return utf8(JSON.stringify(message));
}

/** Returns undefined unless the bytes are JSON of the given shape. */
export function decodeIndexMessage<T>(bytes: Uint8Array, hasShape: Shape<T>): T | undefined {
  try {
    const value: unknown = JSON.parse(textOrUndefined(bytes) ?? '');
    return hasShape(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
