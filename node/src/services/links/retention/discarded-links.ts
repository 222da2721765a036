// SPDX-License-Identifier: Apache-2.0
// Erases the personal fields that a link leaves behind when it is discarded: when it leaves the trash, or its retention
// after an expiry ends. From then on, a purge by owner, ID or tag cannot find the link. Its clicks stay, because they
// name neither an owner nor a destination. Every function can be repeated, on any node, and throws ServiceError.
import { hasFields, isOptional, isText } from '@shortlink/common/shape.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import { isFuture, isRetentionHeld, retentionNowMs } from '../../../core/cluster/retention-hold.ts';
import { decodeFormerDestinations } from '../../../core/links/rows/former-destinations.ts';
import type { AuditEvent } from '../../../core/statemachine/rows/event-row.ts';
import { remainingMs } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { EventService } from '../../admin/audit-log/events.ts';
import { deleteClickEvents, redactEvents, UnfinishedPurge } from '../../admin/audit-log/link-events.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { changeRecords } from '../../records/record-batches.ts';
import { listRecords, newRecordStore } from '../../records/records.ts';
import { readHolders } from '../../shared/code-holders.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfCode } from '../../shared/find-shard.ts';
import type { LinkRetention } from '../fields/link-retention.ts';

/** The first feature level that stores the position of `eraseDiscardedEvents`, and the purge marker of an owner. */
export const erasureLevel = 13;

type Context = ServiceDependencies & { readonly policy: LinkRetention };

/** `after` is a cursor of the audit log. The deletions before it have been handled. */
const positions = jsonRecords('expiredLinkScan', hasFields<{ readonly after?: string }>({ after: isOptional(isText) }));
const positionId = 'deletions';
const deletionsPerPageMax = 25;
const recordsPerPage = 250;

/** What has become of a deleted link. The events up to `untilRevision` belong to the discarded one. */
type Fate = { readonly code: string; readonly untilRevision: number } | 'inTrash' | 'skipped';

/** Below `erasureLevel` the position has no stored form, and during a hold it could pass deletions that are not due yet. */
export function storesPosition({ shards, clock }: ServiceDependencies): boolean {
  const map = currentMap(shards);
  return levelOf(map) >= erasureLevel && !isRetentionHeld(map, clock.nowMs());
}

/**
 * Follows the deletions in the audit log, up to the first whose link is still in the trash or that is more recent than
 * `minAgeMs`. If half of the time has passed before that, it returns the `position` for the next call, which is empty if
 * the stored one applies.
 */
export async function eraseDiscardedEvents(
  context: Context,
  { minAgeMs = 0, position }: { readonly minAgeMs?: number; readonly position?: string | undefined },
  options: CallOptions,
): Promise<string | undefined> {
  const { clock } = context;
  const isStored = storesPosition(context);
  const reserveMs = remainingMs(clock, options) / 2;
  const events = new EventService(context, 0);
  const store = newRecordStore(context, positions);
  // A client's position never becomes the stored one, because it could skip deletions.
  let cursor = (isStored ? undefined : position) ?? (await store.get(positionId, linearizable(options)))?.value.after;
  // Usually the first deletion is still in the trash, so the pages start small.
  for (let limit = 1; ;) {
    const page = await events.list({ types: ['link.deleted'], cursor, limit }, options);
    const fates = await Promise.all(page.events.map(async (event) => fateOf(context, event, minAgeMs, options)));
    const waiting = fates.indexOf('inTrash');
    if (waiting === 0) return undefined;
    if (waiting > 0) {
      limit = waiting;
      continue;
    }
    const discarded = fates.filter((fate) => typeof fate === 'object');
    const results = await Promise.all(discarded.map(async (link) => eraseEvents(context, link, options)));
    if (results.includes(false)) break;
    cursor = page.cursor;
    // An idle cluster writes nothing.
    if (isStored && (page.more || page.events.length > 0))
      await store.put(positionId, { after: cursor }, { deadlineMs: options.deadlineMs });
    if (!page.more) return undefined;
    if (remainingMs(clock, options) < reserveMs) break;
    limit = Math.min(deletionsPerPageMax, 4 * limit);
  }
  return isStored ? '' : (cursor ?? '');
}

async function fateOf(
  { shards, clock, policy }: Context,
  { subject: code, timeMs, revision }: AuditEvent,
  minAgeMs: number,
  options: CallOptions,
): Promise<Fate> {
  // A deletion under a wrong clock would hold up all later ones until its date.
  const isMisdated = isFuture(timeMs, clock.nowMs());
  const ageMs = Math.max(0, retentionNowMs(shards.map(), clock.nowMs()) - timeMs);
  if (ageMs < minAgeMs && !isMisdated) return 'inTrash';
  const [found] = await retryMoved(async () =>
    shards.read(shardOfCode(currentMap(shards), code), [{ type: 'linkHistory', code }], linearizable(options)),
  );
  const latest = found?.kind === 'linkHistory' ? found.versions[0] : undefined;
  if (latest === undefined) return { code, untilRevision: Infinity };
  // Another link has taken the code.
  if (latest.link.createRevision >= revision) return { code, untilRevision: latest.link.createRevision - 1 };
  // The link was restored, and any later deletion has its own event.
  if (latest.action !== 'deleted' || latest.timeMs > timeMs || isMisdated) return 'skipped';
  // A link that was deleted under a longer retention must not hold up the later ones.
  return ageMs < (policy.historyMs ?? Infinity) ? 'inTrash' : { code, untilRevision: Infinity };
}

/** Redacts a link's events as a purge does. Returns false if it has run out of time, and must be repeated. */
export async function eraseEvents(
  dependencies: ServiceDependencies,
  { code, untilRevision }: { readonly code: string; readonly untilRevision: number },
  options: CallOptions,
): Promise<boolean> {
  const hasSuccessor = untilRevision !== Infinity;
  try {
    if (!hasSuccessor) await deleteClickEvents(dependencies, code, 0, options);
  } catch (error) {
    if (error instanceof UnfinishedPurge) return false;
    throw error;
  }
  await redactEvents(dependencies, code, { untilRevision, includesClicks: hasSuccessor }, options);
  return true;
}

/** Deletes the former destinations of discarded links from one page of records. Returns where the next page starts. */
export async function eraseFormerDestinations(
  dependencies: ServiceDependencies,
  after: string,
  options: CallOptions,
): Promise<string | undefined> {
  const query = { after, limit: recordsPerPage };
  const records = await listRecords(dependencies, 'formerDestinations', query, linearizable(options));
  const codes = records.map(({ id }) => id);
  const holders = await readHolders(dependencies, codes, options);
  const deletions = records.flatMap(({ id, value, revision }) => {
    const link = holders.get(id)?.link;
    const isKept = link !== undefined && decodeFormerDestinations(link.createRevision, value).length > 0;
    return isKept ? [] : { id, value: undefined, ifRevision: revision };
  });
  await changeRecords(dependencies, 'formerDestinations', deletions, options);
  return records.length < recordsPerPage ? undefined : codes.at(-1);
}
