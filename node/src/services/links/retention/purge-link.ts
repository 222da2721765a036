// SPDX-License-Identifier: Apache-2.0
// Erases a link with its history, visit count, clicks and shared reports, and reports how long copies of that data remain.
import { emptyBytes, utf8 } from '@shortlink/common/bytes.ts';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { recordSuffix } from '../../../core/statemachine/rows/record-row.ts';
import { deleteClickEvents, redactEvents, UnfinishedPurge } from '../../admin/audit-log/link-events.ts';
import { eraseEntries } from '../../analytics/attention/storage/attention-records.ts';
import { eraseClicks } from '../../analytics/click-storage/erase-clicks.ts';
import { eraseReports } from '../../analytics/shared-reports/storage/report-records.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { ownDedup, requestDedup } from '../../shared/idempotency-keys.ts';
import { seriesRevision } from '../../shared/link-series.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf, notFound } from '../../shared/result-errors.ts';
import { forgetExternalIds } from '../external-ids/id-claims.ts';
import { knownCode } from '../fields/link-codes.ts';
import type { CreateContext } from '../write/new-links.ts';
import { otherCopies } from './other-copies.ts';

export interface Purged {
  /**
   * The time by which the last object that contains the link's data will be deleted. Undefined if the cluster has no
   * object store.
   */
  readonly objectStoreUntilMs: number | undefined;
  /**
   * The time at which the last backup that contains the link's data expires. Undefined if the cluster has no backup
   * bucket.
   */
  readonly backupsUntilMs: number | undefined;
  /** Describes the copies that these times do not cover. */
  readonly otherCopies: readonly string[];
}

interface PurgeOptions extends WriteOptions {
  /** If set, the link is purged only if it is still kept, and its last state passes this test. */
  readonly onlyIf?: (link: Link) => boolean;
}

/**
 * Erases the link's clicks before the link itself, so that a purge that fails midway can be repeated. Returns false if
 * `onlyIf` kept the link. @throws ServiceError
 */
export async function purgeLink(
  context: CreateContext,
  given: string,
  { onlyIf, ...options }: PurgeOptions,
): Promise<boolean> {
  const { shards } = context;
  const code = knownCode(given);
  const shard = shardOfCode(currentMap(shards), code);
  const [found] = await shards.read(shard, [{ type: 'linkHistory', code }], {
    ...options,
    consistency: 'linearizable',
  });
  if (found?.kind === 'notFound') throw notFound();
  const latest = found?.kind === 'linkHistory' ? found.versions[0]?.link : undefined;
  if (onlyIf !== undefined && (latest === undefined || !onlyIf(latest))) return false;
  try {
    await eraseClicks(context, { code, latest }, options);
    await eraseEntries(context, code, options);
    await eraseReports(context, code, options);
    await deleteClickEvents(context, code, latest ? seriesRevision(latest) : 0, options);
    await redactEvents(context, code, { untilRevision: Infinity, includesClicks: false }, options);
    const dedup = requestDedup(context, undefined, utf8(code));
    const result = await proposeCommand(shards, { type: 'purgeLink', dedup, code }, options);
    if (result.kind !== 'deleted' && result.kind !== 'purged') throw failureOf(result);
    // A concurrent reset, or a new link with this code, may have started another series before the purge.
    const hasNewSeries = result.kind === 'purged' && result.seriesRevision !== (latest && seriesRevision(latest));
    if (hasNewSeries) {
      const last = { code, createRevision: result.seriesRevision };
      await eraseClicks(context, { code, latest: last, includes: (revision) => revision < result.revision }, options);
    }
    // A concurrent change may have recorded another event before the purge.
    const late = { untilRevision: result.revision, includesClicks: hasNewSeries };
    const hasNewEvents = await redactEvents(context, code, late, options);
    if (hasNewSeries || hasNewEvents) await renewMarker(context, code, options);
    const states = found?.kind === 'linkHistory' ? found.versions.map(({ link }) => link) : [];
    await forgetExternalIds(context, states, options);
  } catch (cause) {
    if (!(cause instanceof ServiceError) || cause instanceof UnfinishedPurge) throw cause;
    const message = `the purge may be incomplete, so repeat it: ${cause.message}`;
    const kind = errorKinds[cause.kind].retryable ? 'timeout' : cause.kind;
    throw new ServiceError(kind, message, { retryAfterMs: cause.retryAfterMs, cause });
  }
  return true;
}

/** Returns how long copies remain of the data that was just purged. */
export function remainingCopies({ shards, clock, policy }: CreateContext): Purged {
  const { eraseWithinMs, backupKeepMs } = policy;
  const others = otherCopies(currentMap(shards), clock.nowMs());
  if (eraseWithinMs === undefined)
    return { objectStoreUntilMs: undefined, backupsUntilMs: undefined, otherCopies: others };
  const objectStoreUntilMs = clock.nowMs() + eraseWithinMs;
  // Backups keep copying the old chunks until those chunks are rewritten.
  return {
    objectStoreUntilMs,
    backupsUntilMs: backupKeepMs === undefined ? undefined : objectStoreUntilMs + backupKeepMs,
    otherCopies: others,
  };
}

/** Rewrites the purge marker, because chunks are cleaned only of what was erased before the marker was written. */
async function renewMarker(context: CreateContext, code: string, options: WriteOptions): Promise<void> {
  const marker = { key: recordSuffix('linkPurge', code), value: emptyBytes, expiresAtMs: undefined };
  const command = { type: 'writeRecord', dedup: ownDedup(context), ...marker, ifRevision: undefined } as const;
  const result = await proposeCommand(context.shards, command, options);
  if (result.kind !== 'kv') throw failureOf(result);
}
