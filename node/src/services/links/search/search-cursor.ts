// SPDX-License-Identifier: Apache-2.0
// Encodes the cursors of searches. A cursor reveals nothing about the links of other owners, and is valid on every node.
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { hasFields, isCount, isFlag, isOptional, isText } from '@shortlink/common/shape.ts';
import type { SearchHit } from '../../../ports/search-index.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base64url.ts';
import { decodeIndexMessage, isHit } from './index-messages.ts';
import type { IndexRequest } from './index-messages.ts';
import type { Place } from './owner-batches.ts';
import type { OwnerPosition } from './owner-pages.ts';

/** A position in a scan of all links by code. */
export interface ScanPosition {
  readonly afterCode: string;
  /** The search index has already returned the matches up to this one. */
  readonly floor?: SearchHit | undefined;
}

/** A page from the search index ends with its last hit. The other forms continue a list that is read from the shards. */
export type SearchCursor = SearchHit | OwnerPosition | ScanPosition;

const isPlace = hasFields<Place>({
  createdAtMs: isCount,
  createRevision: isCount,
  code: isText,
  inTrash: isOptional(isFlag),
});

const isOwnerPosition = hasFields<OwnerPosition>({
  anyOrder: isFlag,
  newestFirst: isFlag,
  withTrash: isFlag,
  floor: isOptional(isHit),
  from: isText,
  start: isOptional(isPlace),
  within: isOptional(hasFields<NonNullable<OwnerPosition['within']>>({ after: isHit, until: isOptional(isPlace) })),
});

const isScanPosition = hasFields<ScanPosition>({ afterCode: isText, floor: isOptional(isHit) });

export function encodeSearchCursor(cursor: SearchCursor): string {
  return toBase64Url(utf8(JSON.stringify(cursor)));
}

/** At most one field is set. */
export interface DecodedCursor {
  readonly hit?: SearchHit;
  readonly owner?: OwnerPosition;
  readonly scan?: ScanPosition;
}

/** @throws ServiceError invalid unless the cursor fits the order and the scope of the request */
export function decodeSearchCursor(text: string, request: IndexRequest, anyOrder: boolean): DecodedCursor {
  const { byClicks = false, byLastClick = false, oldestFirst = false, filter } = request;
  const bytes = fromBase64Url(text) ?? new Uint8Array();
  const hit = decodeIndexMessage(bytes, isHit);
  if (hit !== undefined && (hit.clicks !== undefined) === byClicks && (hit.lastClickMs !== undefined) === byLastClick)
    return { hit };
  const owner = filter.creatorId && !byClicks && !byLastClick ? decodeIndexMessage(bytes, isOwnerPosition) : undefined;
  if (owner?.anyOrder === anyOrder && owner.newestFirst === !(anyOrder || oldestFirst)) return { owner };
  const scan = anyOrder && !filter.creatorId ? decodeIndexMessage(bytes, isScanPosition) : undefined;
  if (scan !== undefined) return { scan };
  throw new ServiceError('invalid', 'cursor must be the nextCursor of a previous search with the same sort order', {
    field: 'cursor',
  });
}
