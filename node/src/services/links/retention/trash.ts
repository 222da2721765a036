// SPDX-License-Identifier: Apache-2.0
// Lists the restorable deleted and expired links of all shards, most recently removed first.
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, emptyBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { trashPosition } from '../../../core/links/reads/read-history.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';
import type { ReadOpOf, ReadResultOf } from '../../../core/statemachine/reads/base/reads.ts';
import { expiryIndexSuffix, getUint64 } from '../../../core/statemachine/rows/keys.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base64url.ts';
import type { QueryOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved } from '../../shared/find-shard.ts';
import { checkCreatorId, checkLimit } from '../fields/link-fields.ts';
import type { LinkPolicy, OwnerRestriction } from '../fields/link-fields.ts';
import { ownerFilter } from '../fields/owner-filter.ts';

export interface TrashQuery {
  /** If undefined, the links of all creators are listed. */
  readonly creatorId?: string | undefined;
  /** If undefined, both deleted and expired links are listed. */
  readonly reason?: 'deleted' | 'expired' | undefined;
  /** If false, the expired links that are older than the history period are omitted. */
  readonly includeRetained?: boolean | undefined;
  readonly limit: number;
  readonly cursor?: string | undefined;
}

export interface TrashPage {
  readonly removals: readonly LinkVersion[];
  /** Undefined on the last page. A page can be short, or empty, and still have a cursor. */
  readonly cursor: string | undefined;
}

/** The limit on read rounds per request. It bounds the work of a request that skips many entries. */
const roundsMax = 16;
const readMinLinks = 50;
const timeBytes = 8;

export async function listTrash(
  context: ServiceDependencies & { readonly policy: Pick<LinkPolicy, 'historyMs'> },
  query: TrashQuery,
  options: QueryOptions & OwnerRestriction,
): Promise<TrashPage> {
  const { reason, limit, cursor } = query;
  const creatorId = ownerFilter(query.creatorId, options);
  if (creatorId !== undefined) checkCreatorId(creatorId);
  checkLimit(limit);
  const start = cursor === undefined ? undefined : positionOf(cursor);
  let before = start;
  const periodMs = query.includeRetained === false ? context.policy.historyMs : undefined;
  const sinceMs = Math.max(0, Math.floor(context.clock.nowMs() - (periodMs ?? Infinity)));
  const removals: LinkVersion[] = [];
  for (let round = 0; removals.length <= limit; round++) {
    const operation = { type: 'trash', creatorId, sinceMs, before, limit: Math.max(limit + 1, readMinLinks) } as const;
    const page = await retryMoved(async () => readRound(context, operation, options));
    removals.push(...page.removals.filter(({ action }) => action === (reason ?? action)));
    before = page.next;
    if (before === undefined) break;
    // The position may contain another creator's code, so the cursor includes only the position's timestamp.
    const resume = expiryIndexSuffix(getUint64(before, 0) + 1, emptyBytes);
    if (round < roundsMax || (start !== undefined && compareBytes(resume, start) >= 0)) continue;
    before = resume;
    break;
  }
  const last = removals.slice(0, limit).at(-1);
  const next = last !== undefined && (removals.length > limit || before !== undefined) ? trashPosition(last) : before;
  return { removals: removals.slice(0, limit), cursor: next && toBase64Url(next) };
}

/**
 * Reads one page from each shard and merges the pages, newest removal first. Removals older than the position that
 * every shard's page has reached are left for the next round, so that no removal is skipped.
 */
async function readRound(
  { shards }: ServiceDependencies,
  operation: ReadOpOf<'trash'>,
  options: QueryOptions,
): Promise<Omit<ReadResultOf<'trash'>, 'kind'>> {
  const pages = await Promise.all(
    currentMap(shards).shards.map(async ({ id }) => {
      const [page] = await shards.read(id, [operation], options);
      assert(page?.kind === 'trash', 'a trash read returns removals');
      return page;
    }),
  );
  const next = pages
    .flatMap((page) => page.next ?? [])
    .sort(compareBytes)
    .at(-1);
  const removals = pages
    .flatMap((page) => page.removals)
    .filter((removal) => next === undefined || compareBytes(trashPosition(removal), next) >= 0)
    .sort((a, b) => compareBytes(trashPosition(b), trashPosition(a)));
  return { removals, next };
}

/** @throws ServiceError invalid */
export function positionOf(cursor: string): Uint8Array {
  const position = fromBase64Url(cursor) ?? emptyBytes;
  if (position[0] === 0 && position.length >= timeBytes && position.length <= timeBytes + limits.codeMaxBytes)
    return position;
  throw new ServiceError('invalid', 'invalid cursor; pass the cursor from the previous page of the trash', {
    field: 'cursor',
  });
}
