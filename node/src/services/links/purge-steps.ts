// SPDX-License-Identifier: Apache-2.0
// The steps of a purge by selection. A cursor is `OWNER/STEP.POSITION`, where the position is that within the step. The
// search index only speeds up a purge by tag: if it is disabled or lacks links, the shards' links and trash are read instead.
import { keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import type { OwnedId } from '../../core/links/rows/id-record.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { LinkSieve } from '../../core/statemachine/reads/base/cold-overlay.ts';
import type { Timers } from '../../ports/clock.ts';
import { remainingMs } from '../../ports/deadline.ts';
import type { LinkFilter } from '../../ports/search-index.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { eraseOwnerClicks } from '../analytics/click-storage/erase-clicks.ts';
import { eraseOwnerReports } from '../analytics/shared-reports/storage/report-records.ts';
import { toBase64Url } from '../shared/base64url.ts';
import { linearizable } from '../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfKey } from '../shared/find-shard.ts';
import { readLinkRange } from '../shared/link-range.ts';
import { asServiceError } from '../shared/result-errors.ts';
import type { AliasDependencies } from './aliases/affected-aliases.ts';
import { unscannedError } from './external-ids/id-claims.ts';
import { readIdRecord } from './find-by-id.ts';
import { listAcrossShards } from './link-pages.ts';
import { isSelected } from './purge-selection.ts';
import type { PurgeOptions, PurgeQuery, PurgeSelection } from './purge-selection.ts';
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
const namedOwnersMax = 10;

/** Handles one page. `cursor` repeats it, and `next` is undefined after the last one. @throws ServiceError */
export async function takeStep(
  context: PurgeContext,
  selection: PurgeSelection,
  given: string | undefined,
  options: PurgeOptions,
): Promise<{ readonly links: readonly Link[]; readonly cursor: string; readonly next: string | undefined }> {
  const { creatorId, formerIds } = selection;
  const sourcesOf = (owner: string | undefined): Steps =>
    linkSources(context, { ...selection, creatorId: owner }, options);
  const steps = [
    sourcesOf(creatorId),
    ...formerIds.map((id, i) => mapSteps(`former${i}`, sourcesOf(id))),
    selection.mayMeanOthers
      ? mapSteps('others', sourcesOf(undefined), (result) => rejectOthers(selection, result))
      : {},
    selection.isDryRun ? {} : finalSteps(context, selection, options),
  ].flatMap((some) => Object.entries(some));
  const cursors = steps.map(([name]) => `${cursorPrefix(creatorId)}${name}.`);
  const index = given === undefined ? 0 : cursors.findIndex((prefix) => given.startsWith(prefix));
  const start = cursors[index];
  const step = steps[index]?.[1];
  if (start === undefined || step === undefined) throw invalidCursor();
  const cursor = given ?? start;
  const { links = [], position, skips = 0 } = await step(cursor.slice(start.length) || undefined);
  return { links, cursor, next: position === undefined ? cursors[index + 1 + skips] : start + position };
}

/** Whether an earlier page has selected exactly this creator ID. Once its links are gone, it could name a person instead. */
export function continuesWithOwner({ creatorId, cursor }: PurgeQuery): boolean {
  return cursor?.startsWith(cursorPrefix(creatorId)) === true;
}

function cursorPrefix(creatorId = ''): string {
  return `${toBase64Url(utf8(creatorId))}/`;
}

/** Repeats steps under other names. */
function mapSteps(prefix: string, steps: Steps, check = (result: StepResult): StepResult => result): Steps {
  const entries = Object.entries(steps).map(([name, step]): [string, Step] => [
    `${prefix}-${name}`,
    async (position) => check(await step(position)),
  ]);
  return Object.fromEntries(entries);
}

/** Only an administrator can purge the links that an application has created for others, so their erasure must fail. */
function rejectOthers(selection: PurgeSelection, { links = [], ...rest }: StepResult): StepResult {
  const own = selection.creatorId;
  const left = links.filter(
    (link) => link.creatorId !== own && isSelected({ ...selection, creatorId: undefined }, link),
  );
  const owners = [...new Set(left.map(({ creatorId }) => `"${creatorId}"`))].slice(0, namedOwnersMax);
  if (owners.length === 0) return rest;
  const message = `matching links of other owners remain, including ${owners.join(', ')}, and only an administrator can purge them; to purge only your own, specify "${own}" as creatorId (--creator-id)`;
  throw new ServiceError('forbidden', message, { field: 'creatorId' });
}

function invalidCursor(): ServiceError {
  return new ServiceError('invalid', 'invalid cursor; pass nextCursor from the previous response', { field: 'cursor' });
}

function linkSources(context: PurgeContext, selection: PurgeSelection, options: CallOptions): Steps {
  const { externalId, tag, creatorId } = selection;
  const reading = linearizable(options);
  if (externalId !== undefined && creatorId !== undefined)
    return { search: async () => linksWithId(context, { creatorId, externalId }, options) };
  const scans: Steps = {
    links: async (cursor) => {
      if (creatorId === undefined) return retryMoved(async () => linksAfter(context, cursor ?? '', selection, options));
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
async function linksAfter(
  { shards }: PurgeContext,
  after: string,
  selection: PurgeSelection,
  options: CallOptions,
): Promise<StepResult> {
  const sieve = sieveOf(selection);
  const map = currentMap(shards);
  const first = shardOfKey(map, keyAfter(utf8(after)));
  for (const { id } of map.shards.slice(map.shards.findIndex((shard) => shard.id === first))) {
    const page = await readLinkRange(shards, { shard: id, after, sieve }, linearizable(options));
    const position = page.next ?? page.links.at(-1)?.code;
    if (position !== undefined) return { links: page.links, position };
  }
  return {};
}

function sieveOf({ tag, externalId }: PurgeSelection): LinkSieve | undefined {
  if (tag !== undefined) return { kind: 'tag', values: [tag] };
  return externalId === undefined ? undefined : { kind: 'recorded', values: [] };
}

function finalSteps(context: PurgeContext, selection: PurgeSelection, options: CallOptions): Steps {
  const { externalId, tag, creatorId, formerIds } = selection;
  // A link that has left the trash cannot be selected, so its events must not keep what the purge is meant to erase.
  const discarded: Step = async (position) => ({
    position: await eraseDiscardedEvents(context, { position }, options),
  });
  if (creatorId === undefined || (externalId ?? tag) !== undefined) return { discarded };
  return {
    discarded,
    clicks: async (position) => awaitClicks(context, Number(position ?? 0), options),
    statistics: async () => {
      for (const id of [creatorId, ...formerIds]) {
        await eraseOwnerReports(context, id, options);
        await eraseOwnerClicks(context, id, options);
      }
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
