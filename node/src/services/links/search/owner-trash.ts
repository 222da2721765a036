// SPDX-License-Identifier: Apache-2.0
// The trash is ordered by time, so an owner with few removed links would page through those of all other owners. If the
// search index has all of that owner's removed links, it supplies the rest of the page. Otherwise, the cursor continues
// the scan, so the list is the same either way.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { trashPosition } from '../../../core/links/reads/read-history.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { LinkFilter } from '../../../ports/search-index.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { toBase64Url } from '../../shared/base64url.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import type { OwnerRestriction } from '../fields/link-fields.ts';
import { ownerFilter } from '../fields/owner-filter.ts';
import { positionOf } from '../retention/trash.ts';
import type { TrashPage, TrashQuery } from '../retention/trash.ts';
import type { LinkSource, LinkState } from './read-links.ts';

interface Found {
  readonly links: readonly LinkState[];
  readonly nextCursor: string | undefined;
  readonly complete: boolean;
}

interface Dependencies extends Pick<LinkSource, 'clock' | 'historyMs'> {
  readonly search: { links(query: LinkFilter & { readonly limit: number }, options: CallOptions): Promise<Found> };
}

export async function fillTrashPage(
  { search, clock, historyMs }: Dependencies,
  page: TrashPage,
  query: TrashQuery,
  options: CallOptions & OwnerRestriction,
): Promise<TrashPage> {
  const { reason, limit } = query;
  const creatorId = ownerFilter(query.creatorId, options);
  if (!creatorId || page.cursor === undefined || page.removals.length === limit) return page;
  const statuses = reason === undefined ? (['deleted', 'expired'] as const) : [reason];
  const found = await search
    .links({ creatorId, statuses, limit: limits.listMaxLinks }, shortened(clock, options, { share: 1 / 2 }))
    .catch(asServiceError);
  if (found instanceof ServiceError || !found.complete || found.nextCursor !== undefined) return page;
  const before = positionOf(page.cursor);
  const sinceMs = query.includeRetained === false ? clock.nowMs() - historyMs : 0;
  const rest = found.links
    .map(removalOf)
    .filter((removal) => removal.timeMs >= sinceMs && compareBytes(trashPosition(removal), before) < 0)
    .sort((a, b) => compareBytes(trashPosition(b), trashPosition(a)));
  const all = [...page.removals, ...rest];
  const last = all.length > limit ? all[limit - 1] : undefined;
  return { removals: all.slice(0, limit), cursor: last && toBase64Url(trashPosition(last)) };
}

function removalOf({ status, removedAtMs, removedBy, ...link }: LinkState): LinkVersion {
  const timeMs = defined(removedAtMs, 'the time of a removal');
  return { timeMs, revision: link.revision, action: status === 'expired' ? status : 'deleted', actor: removedBy, link };
}
