// SPDX-License-Identifier: Apache-2.0
// Pages through the live, expired and deleted links of several owners, without reading the links of others. Each owner's
// list precedes their trash, so a link that is removed meanwhile is still found. The cursor is `PART POSITION OWNER`.
import type { Link } from '../../../core/links/rows/link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { linearizable } from '../../shared/dependencies.ts';
import { listAcrossShards } from '../link-pages.ts';
import { listTrash } from '../retention/trash.ts';
import type { CreateContext } from '../write/new-links.ts';

interface OwnedQuery {
  readonly owners: readonly string[];
  /** Empty for the first page. */
  readonly cursor: string;
  readonly limit: number;
}

interface OwnedPage {
  readonly links: readonly Link[];
  /** Undefined on the last page. */
  readonly next: string | undefined;
}

const cursorPattern = /^(links|trash) (\S*) (.*)$/s;

/** No code looks like such a cursor, because codes have no spaces. */
export function isOwnedCursor(cursor: string): boolean {
  return cursorPattern.test(cursor);
}

function cursorOf(part: 'links' | 'trash', owner: string, position = ''): string {
  return `${part} ${position} ${owner}`;
}

/** @throws ServiceError */
export async function ownedLinks(
  context: CreateContext,
  { owners, cursor, limit }: OwnedQuery,
  options: CallOptions,
): Promise<OwnedPage> {
  const [, part = 'links', position = '', from = ''] = cursorPattern.exec(cursor) ?? [];
  // Each request determines the owners again, so the cursor names one instead of counting them.
  const [creatorId, nextOwner] = owners.filter((id) => id >= from).toSorted();
  if (creatorId === undefined) return { links: [], next: undefined };
  if (creatorId !== from) return ownedLinks(context, { owners, cursor: cursorOf('links', creatorId), limit }, options);
  const query = { creatorId, limit, cursor: position || undefined };
  if (part === 'links') {
    const page = await listAcrossShards(context, query, linearizable(options));
    return { links: page.links, next: cursorOf(page.cursor === undefined ? 'trash' : 'links', creatorId, page.cursor) };
  }
  const page = await listTrash(context, { ...query, includeRetained: true }, linearizable(options));
  const next =
    page.cursor === undefined ? nextOwner && cursorOf('links', nextOwner) : cursorOf('trash', creatorId, page.cursor);
  return { links: page.removals.map(({ link }) => link), next };
}
