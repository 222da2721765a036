// SPDX-License-Identifier: Apache-2.0
// The steps of a purge by selection. A cursor is the name of a step, a dot, and the position within that step. The search
// index only speeds up a purge by tag: if it is disabled or lacks links, the shards' links and trash are read instead.
import { assert } from '@shortlink/common/assert.ts';
import { keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import { parseOwner } from '@shortlink/common/people/owner-names.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { Timers } from '../../ports/clock.ts';
import { remainingMs } from '../../ports/deadline.ts';
import type { LinkFilter } from '../../ports/search-index.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { overviewSeries } from '../analytics/click-storage/click-series.ts';
import { eraseOwnerClicks } from '../analytics/click-storage/erase-clicks.ts';
import { eraseOwnerReports } from '../analytics/shared-reports/storage/report-records.ts';
import { getRecords } from '../records/record-batches.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfKey } from '../shared/find-shard.ts';
import { asServiceError } from '../shared/result-errors.ts';
import type { AliasDependencies } from './aliases/affected-aliases.ts';
import { unscannedError } from './external-ids/id-claims.ts';
import type { OwnedId } from './external-ids/id-records.ts';
import { readIdRecord } from './find-by-id.ts';
import { listAcrossShards } from './link-pages.ts';
import type { PurgeSelection } from './purge-selection.ts';
import { eraseDiscardedEvents } from './retention/discarded-links.ts';
import { listTrash } from './retention/trash.ts';
import type { CreateContext } from './write/new-links.ts';

export interface PurgeDependencies {
  /** The part of the search service that selects by tag. */
  readonly search?: { readonly links?: (query: TagQuery, options: CallOptions) => Promise<TagPage> } | undefined;
  /** How long nodes can keep a click in memory. Undefined if they commit it at once. */
  readonly clickDelay?: { readonly maxMs: number; readonly timers: Timers } | undefined;
}

type TagQuery = LinkFilter & { readonly limit: number; readonly cursor: string | undefined };

interface TagPage {
  readonly links: readonly Link[];
  readonly nextCursor: string | undefined;
  readonly complete: boolean;
}

export type PurgeContext = CreateContext & AliasDependencies & PurgeDependencies;

export interface PurgeOptions extends WriteOptions {
  /** Returns whether an API key has the creator ID. Such an owner exists even without links. */
  readonly hasKey?: (creatorId: string) => Promise<boolean>;
}

interface StepResult {
  /** They need not match the selection. */
  readonly links?: readonly Link[];
  /** Where the step continues. Undefined if it is complete. */
  readonly position?: string | undefined;
  /** The number of following steps that this one has made unnecessary. */
  readonly skips?: number;
}

/** The position is undefined at first. */
type Step = (position: string | undefined) => Promise<StepResult>;
type Steps = Readonly<Record<string, Step>>;

const pageLinks = limits.listMaxLinks;
const pauseMaxMs = 1000;

/** Handles one page. `cursor` repeats it, and `next` is undefined after the last one. @throws ServiceError */
export async function takeStep(
  context: PurgeContext,
  selection: PurgeSelection,
  given: string | undefined,
  options: PurgeOptions,
): Promise<{ readonly links: readonly Link[]; readonly cursor: string; readonly next: string | undefined }> {
  const steps = Object.entries({
    ...ownerCheck(context, selection, options),
    ...linkSources(context, selection, options),
    ...(selection.isDryRun ? {} : finalSteps(context, selection, options)),
  });
  const cursors = steps.map(([name]) => `${name}.`);
  const index = given === undefined ? 0 : cursors.findIndex((prefix) => given.startsWith(prefix));
  const [name, step] = steps[index] ?? [];
  if (name === undefined || step === undefined) throw invalidCursor();
  const cursor = given ?? `${name}.`;
  const { links = [], position, skips = 0 } = await step(cursor.slice(name.length + 1) || undefined);
  return { links, cursor, next: position === undefined ? cursors[index + 1 + skips] : `${name}.${position}` };
}

function invalidCursor(): ServiceError {
  return new ServiceError('invalid', 'invalid cursor; pass nextCursor from the previous response', { field: 'cursor' });
}

/** Any text is a valid creator ID, so a mistyped one would otherwise be confirmed as erased. */
function ownerCheck(context: PurgeContext, { creatorId }: PurgeSelection, options: PurgeOptions): Steps {
  if (creatorId === undefined || creatorId === options.actor?.creatorId) return {};
  // The request has already resolved these names.
  if (['user', 'team'].includes(parseOwner(creatorId).kind)) return {};
  const reading = linearizable(options);
  return {
    owner: async (cursor) => {
      const page = await listAcrossShards(context, { creatorId, limit: 1, cursor }, reading);
      if (page.links.length > 0) return { skips: 1 };
      if (page.cursor !== undefined) return { position: page.cursor };
      const heads = await getRecords(context.shards, 'seriesHead', [overviewSeries(creatorId)], reading);
      return { skips: heads.size > 0 || (await options.hasKey?.(creatorId)) === true ? 1 : 0 };
    },
    formerOwner: async (cursor) => {
      const page = await listTrash(context, { creatorId, limit: 1, cursor }, reading);
      if (page.removals.length > 0) return {};
      if (page.cursor !== undefined) return { position: page.cursor };
      const message = `nothing was erased, because no link, key or click has the owner "${creatorId}"; check its spelling`;
      throw new ServiceError('invalid', message, { field: 'creatorId', reason: 'unknownOwner' });
    },
  };
}

function linkSources(context: PurgeContext, selection: PurgeSelection, options: CallOptions): Steps {
  const { externalId, tag, creatorId } = selection;
  const reading = linearizable(options);
  if (externalId !== undefined && creatorId !== undefined)
    return { search: async () => linksWithId(context, { creatorId, externalId }, options) };
  const scans: Steps = {
    links: async (cursor) => {
      if (creatorId === undefined) return retryMoved(async () => linksAfter(context, cursor ?? '', options));
      const page = await listAcrossShards(context, { creatorId, limit: pageLinks, cursor }, reading);
      return { links: page.links, position: page.cursor };
    },
    trash: async (cursor) => {
      const page = await listTrash(context, { creatorId, limit: pageLinks, cursor }, reading);
      return { links: page.removals.map(({ link }) => link), position: page.cursor };
    },
  };
  if (tag === undefined) return scans;
  const search: Step = async (cursor) => {
    const query = { creatorId, tags: [tag], statuses: linkStatuses, limit: pageLinks, cursor };
    const page = await context.search?.links?.(query, { deadlineMs: options.deadlineMs }).catch((error: unknown) => {
      if (asServiceError(error).kind !== 'searchDisabled') throw error;
    });
    if (page?.complete !== true) return {};
    return { links: page.links, position: page.nextCursor, skips: Object.keys(scans).length };
  };
  return { search, ...scans };
}

async function linksWithId(context: PurgeContext, id: OwnedId, options: CallOptions): Promise<StepResult> {
  const unscanned = await unscannedError(context, options);
  if (unscanned !== undefined) throw unscanned;
  return { links: (await readIdRecord(context, id, options)).links().map(({ link }) => link) };
}

/** Reads the live links of all owners. The position is a code, so it stays valid when shards split or merge. */
async function linksAfter({ shards }: PurgeContext, after: string, options: CallOptions): Promise<StepResult> {
  const map = currentMap(shards);
  const first = shardOfKey(map, keyAfter(utf8(after)));
  for (const { id } of map.shards.slice(map.shards.findIndex((shard) => shard.id === first))) {
    const [page] = await shards.read(id, [{ type: 'linkRange', after, limit: pageLinks }], linearizable(options));
    assert(page?.kind === 'linkRange', 'a range read returns a range');
    const position = page.next ?? page.links.at(-1)?.code;
    if (position !== undefined) return { links: page.links, position };
  }
  return {};
}

function finalSteps(context: PurgeContext, selection: PurgeSelection, options: CallOptions): Steps {
  const { externalId, tag, creatorId } = selection;
  // A link that has left the trash cannot be selected, so its events must not keep what the purge is meant to erase.
  const discarded: Step = async () => ((await eraseDiscardedEvents(context, 0, options)) ? {} : { position: '' });
  if (creatorId === undefined || (externalId ?? tag) !== undefined) return { discarded };
  return {
    discarded,
    clicks: async (position) => awaitClicks(context, Number(position ?? 0), options),
    statistics: async () => {
      await eraseOwnerReports(context, creatorId, options);
      await eraseOwnerClicks(context, creatorId, options);
      return {};
    },
  };
}

/** The last clicks on the purged links may still be in the memory of nodes, and would be added to the owner's totals. */
async function awaitClicks(
  { clickDelay, clock }: PurgeContext,
  waitedMs: number,
  options: CallOptions,
): Promise<StepResult> {
  if (!Number.isSafeInteger(waitedMs) || waitedMs < 0) throw invalidCursor();
  if (clickDelay === undefined || waitedMs >= clickDelay.maxMs) return {};
  const pauseMs = Math.max(1, Math.floor(Math.min(pauseMaxMs, remainingMs(clock, options) / 4)));
  await new Promise<void>((resolve) => clickDelay.timers.after(pauseMs, resolve));
  return { position: String(waitedMs + pauseMs) };
}
