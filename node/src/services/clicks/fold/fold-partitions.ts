// SPDX-License-Identifier: Apache-2.0
// Folds the segments of a shard's partitions into the rows of their series, and then deletes them. Small partitions are
// folded together, so that they share reads and writes. A fold keeps no state: any node can repeat it at any time, even
// while another node runs it (docs/spec/clicks.md).
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { levelTooLow } from '@shortlink/common/features.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import { widePositionLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import { isFuture, retentionNowMs } from '../../../core/cluster/retention-hold.ts';
import { dropCommands } from '../../../core/statemachine/commands/clicks/drop-clicks.ts';
import type { DropClicks } from '../../../core/statemachine/commands/clicks/drop-clicks.ts';
import type { SeriesFold } from '../../../core/statemachine/commands/clicks/fold-clicks.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { RecordEntry } from '../../../core/statemachine/reads/reads.ts';
import { clickPosition } from '../../../core/statemachine/rows/click-position.ts';
import { encodeFloor, partitionOf, partitionOfSegment, slotOf } from '../../../core/statemachine/rows/click-records.ts';
import type { StoredEntry } from '../../../core/statemachine/rows/click-records.ts';
import { recordSuffix } from '../../../core/statemachine/rows/record-row.ts';
import type { Clock } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import { firstKeptDay } from '../../click-storage/click-series.ts';
import { entriesBySeries } from '../../click-storage/segment-entries.ts';
import { rangesPerRead, StoredClicks, unfolded } from '../../click-storage/stored-clicks.ts';
import type { QueryOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { ownDedup } from '../../shared/idempotency-keys.ts';
import { linkOfSeries } from '../../shared/link-series.ts';
import { mergeRows } from './merge-rows.ts';
import type { PendingFold } from './merge-rows.ts';

export interface FoldTools extends Pick<ServiceDependencies, 'shards' | 'clock' | 'random'> {
  readonly keepDays: number;
  /** Awaited after each batch, with its number of series and the average number in a partition. */
  readonly pace: (series: number, ofSeries: number) => Promise<void>;
}

/** The segments of one fold. */
interface Cut {
  readonly partitions: readonly number[];
  /** The revision of the newest segment to fold, or 0 if there is none. */
  readonly revision: Revision;
  /** False if newer segments were left out. */
  readonly isWhole: boolean;
}

const widePositions = { level: widePositionLevel, feature: 'folds after the restore of an old backup' };
const timeoutMs = 30_000;
/** A fold takes no further partitions once their segments have this size. */
const smallBytes = 256 * 1024;
const foldsPerPartitionMax = 16;
/** These bound the memory of a fold. A longer backlog takes several folds. */
const backlogMaxBytes = 16 * 1024 * 1024;
const entriesPerStep = 1000;
const seriesPerBatch = 50;
const commandMaxBytes = 1024 * 1024;
/** A segment whose slot is this much older than the last fold is late. */
const lateAfterMs = 60_000;

/** Returns the options of one read or write of a fold. */
export function foldOptions(clock: Clock): QueryOptions {
  return readWithin(clock, timeoutMs);
}

/** Returns false if a backlog remains. @throws ServiceError */
export async function foldPartitions(
  tools: FoldTools,
  shard: ShardId,
  partitions: readonly number[],
): Promise<boolean> {
  const stored = new StoredClicks(tools.shards, shard, () => foldOptions(tools.clock));
  let hasBacklog = false;
  for (let rest = partitions, folds = 0; rest.length > 0;) {
    const cut = await chooseCut(stored, rest);
    const isFolded = await foldCut(tools, stored, cut);
    if (!isFolded && ++folds < foldsPerPartitionMax) continue;
    hasBacklog ||= !isFolded;
    rest = rest.slice(cut.partitions.length);
    folds = 0;
  }
  return !hasBacklog;
}

/** Returns false if a backlog remains in the partitions of the cut. */
async function foldCut(
  tools: FoldTools,
  stored: StoredClicks,
  { partitions, revision, isWhole }: Cut,
): Promise<boolean> {
  const { shard } = stored;
  if (revision === 0) return true;
  const level = levelOf(tools.shards.map());
  if (level < widePositions.level && typeof clickPosition(revision, 0) === 'bigint')
    throw new ServiceError('preconditionFailed', levelTooLow(widePositions, level));
  // The floor and the segments are read after `revision` was committed, so the scan finds every live segment up to that
  // revision. An earlier floor could hide a late segment, and the heads would then advance past its entries.
  const floor = await stored.floor();
  const segments: RecordEntry[] = [];
  const startsMs = floor.startsMs.map((ms, partition) => (partitions.includes(partition) ? floor.lateBeforeMs : ms));
  await stored.scanSegments(floor, partitions, (segment) => {
    const partition = partitionOfSegment(segment.id);
    if (segment.revision <= revision) segments.push(segment);
    else startsMs[partition] = Math.min(defined(startsMs[partition], 'a start'), slotOf(segment.id));
  });
  const bySeries = entriesBySeries(segments);
  const all = [...bySeries.keys()].sort();
  for (let at = 0; at < all.length; at += seriesPerBatch) {
    const batch = all.slice(at, at + seriesPerBatch);
    await foldSeries(tools, stored, batch, bySeries);
    await tools.pace(batch.length, all.length / partitions.length);
  }

  const heads = await stored.heads(all);
  if (heads.some((head) => unfolded(bySeries.get(head.series) ?? [], head).length > 0)) return false;
  const nowMs = Math.floor(tools.clock.nowMs());
  // A floor that a wrong clock has left in the future would make every segment late.
  const lateBeforeMs = Math.max(isFuture(floor.lateBeforeMs, nowMs) ? 0 : floor.lateBeforeMs, nowMs - lateAfterMs);
  const value = encodeFloor({ lateBeforeMs, startsMs: startsMs.map((ms) => Math.min(ms, lateBeforeMs)) });
  const purged = heads.filter(({ isErased }) => isErased).map(({ series }) => series);
  for (const commands of deletions(tools, segments, purged, { ifRevision: floor.revision, value }))
    await tools.shards.write(shard, commands, foldOptions(tools.clock));
  // A purge may have written its marker after the heads were read, and before the deletions.
  const latest = await stored.heads(all);
  for (const series of all.filter((_, i) => latest[i]?.isErased === true && heads[i]?.isErased !== true))
    for (const marker of purgeMarker(tools, series))
      await tools.shards.write(shard, [marker], foldOptions(tools.clock));
  return isWhole;
}

/** Takes the first candidate, and further ones for as long as their segments are small. */
async function chooseCut(stored: StoredClicks, candidates: readonly number[]): Promise<Cut> {
  const floor = await stored.floor();
  const partitions: number[] = [];
  const sizes: (readonly [Revision, number])[] = [];
  let scannedBytes = 0;
  const add = ({ revision, value }: RecordEntry): void => {
    sizes.push([revision, value.length]);
    scannedBytes += value.length;
  };
  for (let count = 1; partitions.length < candidates.length; count = rangesPerRead) {
    const next = candidates.slice(partitions.length, partitions.length + count);
    await stored.scanSegments(floor, next, add);
    partitions.push(...next);
    if (scannedBytes >= smallBytes) break;
  }
  let revision = 0;
  let bytes = 0;
  for (const [next, size] of sizes.sort((a, b) => a[0] - b[0])) {
    if (bytes >= backlogMaxBytes) return { partitions, revision, isWhole: false };
    revision = next;
    bytes += size;
  }
  return { partitions, revision, isWhole: true };
}

/**
 * Returns the proposals that delete the segments and then replace the floor. Chunks are cleaned only of what was erased
 * before a link's purge marker, so the marker must follow each deletion in its partition. Such a partition has its own
 * proposals, which keeps them small after a bulk purge.
 */
function* deletions(
  tools: FoldTools,
  segments: readonly RecordEntry[],
  purged: readonly string[],
  floor: DropClicks['floor'],
): Generator<readonly Command[]> {
  const purgedByPartition = Map.groupBy(purged, partitionOf);
  const groups = [...Map.groupBy(segments, ({ id }) => purgedByPartition.get(partitionOfSegment(id)))];
  for (const [i, [series = [], group]] of groups.entries()) {
    const keys = group.map(({ id }) => recordSuffix('clickSegment', id));
    for (const command of dropCommands(keys, i === groups.length - 1 ? floor : undefined))
      yield [command, ...series.flatMap((one) => purgeMarker(tools, one))];
  }
}

/** Folds all entries of some series. A series with many entries takes several steps. */
async function foldSeries(
  { shards, clock, keepDays }: FoldTools,
  stored: StoredClicks,
  batch: readonly string[],
  bySeries: ReadonlyMap<string, readonly StoredEntry[]>,
): Promise<void> {
  const retention = { keepDays, firstDay: firstKeptDay(keepDays, retentionNowMs(shards.map(), clock.nowMs())) };
  for (let rest = batch, limit = entriesPerStep; rest.length > 0;) {
    const pending = (await stored.heads(rest)).flatMap((head): PendingFold[] => {
      const { series } = head;
      const entries = unfolded(bySeries.get(series) ?? [], head);
      return entries.length === 0 ? [] : [{ series, from: head.position, entries }];
    });
    const step = pending.map((one) => ({ ...one, entries: one.entries.slice(0, limit) }));
    const folds = await mergeRows(stored, step, retention);
    // One entry changes one row, and any row fits into a command.
    if (limit > 1 && folds.some((fold) => bytesOf(fold) > commandMaxBytes)) {
      limit = Math.ceil(limit / 4);
      continue;
    }
    for (const part of withinCommands(folds))
      await shards.write(stored.shard, [{ type: 'foldClicks', folds: part, coldLookups: [] }], foldOptions(clock));
    rest = pending.filter(({ entries }) => entries.length > limit).map(({ series }) => series);
  }
}

function* withinCommands(folds: readonly SeriesFold[]): Generator<readonly SeriesFold[]> {
  let start = 0;
  let bytes = 0;
  for (const [i, fold] of folds.entries()) {
    bytes += bytesOf(fold);
    if (bytes < commandMaxBytes && i < folds.length - 1) continue;
    yield folds.slice(start, i + 1);
    start = i + 1;
    bytes = 0;
  }
}

function bytesOf({ rows }: SeriesFold): number {
  // A row costs more to apply than its size suggests.
  return rows.reduce((sum, { value }) => sum + 2048 + value.length, 0);
}

function purgeMarker(tools: FoldTools, series: string): Command[] {
  const link = linkOfSeries(series);
  if (link === undefined) return [];
  const marker = { key: recordSuffix('linkPurge', link.code), value: emptyBytes, expiresAtMs: undefined };
  return [{ type: 'writeRecord', dedup: ownDedup(tools), ...marker, ifRevision: undefined }];
}
