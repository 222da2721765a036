// SPDX-License-Identifier: Apache-2.0
// Pages through the counts of tags and of creators. A cursor is the last tag of a page with its counts, so it is valid on every node.
import { compareBytes, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { CreatorCount, TagCount, TagFilter } from '../../../ports/search-index.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base64url.ts';
import { decodeIndexMessage, encodeIndexMessage, isTagCount } from './index-messages.ts';
import type { IndexRequest, IndexResponse } from './index-messages.ts';

export interface TagQuery extends TagFilter {
  readonly byClicks?: boolean | undefined;
  readonly cursor?: string | undefined;
  readonly limit: number;
}

export interface TagPage extends Pick<IndexResponse, 'linksRead'> {
  readonly tags: readonly TagCount[];
  readonly nextCursor?: string | undefined;
  readonly complete: boolean;
}

export interface CreatorPage extends Omit<TagPage, 'tags'> {
  readonly creators: readonly CreatorCount[];
}

/** Creators are ordered and paged like tags. @throws ServiceError */
export async function readCreatorPage(
  queryIndex: (request: IndexRequest) => Promise<IndexResponse>,
  query: TagQuery,
): Promise<CreatorPage> {
  const { tags, ...page } = await readTagPage(async (request) => {
    const { creators = [], ...response } = await queryIndex({ ...request, type: 'creators' });
    return { ...response, tags: creators.map(({ creatorId, count }) => ({ tag: creatorId, count })) };
  }, query);
  return { creators: tags.map(({ tag, count }) => ({ creatorId: tag, count })), ...page };
}

/** @throws ServiceError */
export async function readTagPage(
  queryIndex: (request: IndexRequest) => Promise<IndexResponse>,
  { byClicks = false, cursor, limit, ...filter }: TagQuery,
): Promise<TagPage> {
  const afterTag = cursor ? tagOfCursor(cursor, byClicks) : undefined;
  const { tags, complete, linksRead } = await queryIndex({
    type: 'tags',
    filter,
    byClicks,
    afterTag,
    limit: limit + 1,
  });
  // During a rolling upgrade, the index of another node may ignore `afterTag`, and return the first page again.
  if (afterTag !== undefined && tags.some((tag) => compareTags(tag, afterTag) <= 0))
    throw new ServiceError('unavailable', 'the node with the search index cannot continue this list; upgrade it');
  // An unfinished count has no next page, because the finished one will have another order.
  const last = tags.length > limit && linksRead === undefined ? tags[limit - 1] : undefined;
  return { tags: tags.slice(0, limit), nextCursor: last && toBase64Url(encodeIndexMessage(last)), complete, linksRead };
}

export function compareTags(a: TagCount, b: TagCount): number {
  return (b.clicks ?? 0) - (a.clicks ?? 0) || b.count - a.count || compareBytes(utf8(a.tag), utf8(b.tag));
}

function tagOfCursor(cursor: string, byClicks: boolean): TagCount {
  const bytes = fromBase64Url(cursor);
  const tag = bytes && decodeIndexMessage(bytes, isTagCount);
  if (tag !== undefined && (tag.clicks !== undefined) === byClicks) return tag;
  throw new ServiceError('invalid', 'cursor must be the nextCursor of a previous page with the same sort order', {
    field: 'cursor',
  });
}
