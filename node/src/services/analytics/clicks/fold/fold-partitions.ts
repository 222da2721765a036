// SPDX-License-Identifier: Apache-2.0
// Folds the segments of a shard's partitions into the rows of their series, and then deletes them. Small partitions are
// folded together, so that they share reads and writes. A fold keeps no state: any node can repeat it at any time, even
// while another node runs it (docs/spec/clicks.md).
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import { isFuture, retentionNowMs } from '../../../../core/cluster/retention-hold.ts';
import { dropCommands } from '../../../../core/links/clicks/commands/drop-clicks.ts';
import type { DropClicks } from '../../../../core/links/clicks/commands/drop-clicks.ts';
import {
  encodeFloor,
  partitionOf,
  partitionOfSegment,
  slotOf,
} from '../../../../core/links/clicks/rows/click-records.ts';
import type { StoredEntry } from '../../../../core/links/clicks/rows/click-records.ts';
import type { Command } from '../../../../core/statemachine/commands/table.ts';
import type { RecordEntry } from '../../../../core/statemachine/reads/base/reads.ts';
import { recordSuffix } from '../../../../core/statemachine/rows/record-row.ts';
import type { Clock } from '../../../../ports/clock.ts';
import { readWithin } from '../../../../ports/deadline.ts';
import type { QueryOptions, ServiceDependencies } from '../../../shared/dependencies.ts';
import { ownDedup } from '../../../shared/idempotency-keys.ts';
import { linkOfSeries } from '../../../shared/link-series.ts';
import { firstKeptDay } from '../../click-storage/click-series.ts';
import { entriesBySeries } from '../../click-storage/segment-entries.ts';
import { rangesPerRead, StoredClicks, unfolded } from '../../click-storage/stored-clicks.ts';
import { batchesOf } from './batches.ts';
import { seriesFolds } from './fold-series.ts';
import type { RowPolicy } from './merge-rows.ts';

export interface FoldTools extends Pick<ServiceDependencies, 'shards' | 'clock' | 'random'> {
  readonly keepDays: number;
  /** Limits the size of the segments that a fold holds in memory. */
  readonly sliceBytes?: number | undefined;
  /** Awaited after each batch, with its number of series and the average number in a partition. */
  readonly pace: (series: number, ofSeries: number) => Promise<void>;
}

/** The segments of one fold. */
interface Cut {
  readonly partitions: readonly number[];
  /** The revision of the newest segment to fold, or 0 if there is none. */
  readonly revision: Revision;
}

const timeoutMs = 30_000;
/** A fold takes no further partitions once their segments have this size. */
const smallBytes = 256 * 1024;
const foldsPerPartitionMax = 16;
const seriesPerBatch = 50;
/** A segment whose slot is this much older than the last fold is late. */
const lateAfterMs = 60_000;

interface Listed extends Pick<RecordEntry, 'id' | 'revision'> {
  readonly bytes: number;
}

/** A forwarded read must fit into one peer frame. */
const readMaxBytes = 2 * 1024 * 1024;
const bytesOf = ({ bytes }: Listed): number => bytes;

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
async function foldCut(tools: FoldTools, stored: StoredClicks, { partitions, revision }: Cut): Promise<boolean> {
  if (revision === 0) return true;
  // The floor and the segments are read after `revision` was committed, so the scan finds every live segment up to that
  // revision. An earlier floor could hide a late segment, and the heads would then advance past its entries.
  const floor = await stored.floor();
  const slices = new SegmentSlices(tools.sliceBytes ?? Infinity);
  const startsMs = floor.startsMs.map((ms, partition) => (partitions.includes(partition) ? floor.lateBeforeMs : ms));
  await stored.scanSegments(floor, partitions, (segment) => {
    const partition = partitionOfSegment(segment.id);
    if (segment.revision <= revision) slices.add(segment);
    else startsMs[partition] = Math.min(defined(startsMs[partition], 'a start'), slotOf(segment.id));
  });
  const nextFloor = (): DropClicks['floor'] => {
    const nowMs = Math.floor(tools.clock.nowMs());
    // A floor that a wrong clock has left in the future would make every segment late.
    const lateBeforeMs = Math.max(isFuture(floor.lateBeforeMs, nowMs) ? 0 : floor.lateBeforeMs, nowMs - lateAfterMs);
    const value = encodeFloor({ lateBeforeMs, startsMs: startsMs.map((ms) => Math.min(ms, lateBeforeMs)) });
    return { ifRevision: floor.revision, value };
  };
  for await (const { segments, isLast } of slices.read(stored))
    if (!(await foldSlice(tools, stored, { partitions, segments }, isLast ? nextFloor : undefined))) return false;
  return true;
}

/** Folds and deletes segments. Returns false if they remain, because another fold interfered. */
async function foldSlice(
  tools: FoldTools,
  stored: StoredClicks,
  { partitions, segments }: Pick<Cut, 'partitions'> & { readonly segments: readonly RecordEntry[] },
  nextFloor: (() => DropClicks['floor']) | undefined,
): Promise<boolean> {
  const { shard } = stored;
  const bySeries = entriesBySeries(segments);
  const entriesOf = (series: string): readonly StoredEntry[] => defined(bySeries.get(series), 'entries of a series');
  const all = [...bySeries.keys()].sort();
  for (let at = 0; at < all.length; at += seriesPerBatch) {
    const batch = all.slice(at, at + seriesPerBatch).map((series) => [series, entriesOf(series)] as const);
    for await (const folds of seriesFolds(stored, batch, rowPolicy(tools)))
      await tools.shards.write(shard, [{ type: 'foldClicks', folds, coldLookups: [] }], foldOptions(tools.clock));
    await tools.pace(batch.length, all.length / partitions.length);
  }

  const heads = await stored.heads(all);
  if (heads.some((head) => unfolded(entriesOf(head.series), head).length > 0)) return false;
  const purged = heads.filter(({ isErased }) => isErased).map(({ series }) => series);
  for (const commands of deletions(tools, segments, purged, nextFloor?.()))
    await tools.shards.write(shard, commands, foldOptions(tools.clock));
  // A purge may have written its marker after the heads were read, and before the deletions.
  const latest = await stored.heads(all);
  for (const series of all.filter((_, i) => latest[i]?.isErased === true && heads[i]?.isErased !== true))
    for (const marker of purgeMarker(tools, series))
      await tools.shards.write(shard, [marker], foldOptions(tools.clock));
  return true;
}

/** Takes the first candidate, and further ones for as long as their segments are small. */
async function chooseCut(stored: StoredClicks, candidates: readonly number[]): Promise<Cut> {
  const floor = await stored.floor();
  const partitions: number[] = [];
  let revision = 0;
  let scannedBytes = 0;
  const add = (segment: RecordEntry): void => {
    revision = Math.max(revision, segment.revision);
    scannedBytes += segment.value.length;
  };
  for (let count = 1; partitions.length < candidates.length; count = rangesPerRead) {
    const next = candidates.slice(partitions.length, partitions.length + count);
    await stored.scanSegments(floor, next, add);
    partitions.push(...next);
    if (scannedBytes >= smallBytes) break;
  }
  return { partitions, revision };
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

function rowPolicy({ shards, clock, keepDays }: FoldTools): RowPolicy {
  const map = shards.map();
  const yesterday = Math.floor(clock.nowMs() / dayMs) - 1;
  return {
    keepDays,
    firstDay: firstKeptDay(keepDays, retentionNowMs(map, clock.nowMs())),
    firstRecentDay: yesterday,
  };
}

function purgeMarker(tools: FoldTools, series: string): Command[] {
  const link = linkOfSeries(series);
  if (link === undefined) return [];
  const marker = { key: recordSuffix('linkPurge', link.code), value: emptyBytes, expiresAtMs: undefined };
  return [{ type: 'writeRecord', dedup: ownDedup(tools), ...marker, ifRevision: undefined }];
}

/**
 * Divides the segments of a fold into slices that fit in memory. A long backlog is not scanned for each slice: one scan
 * keeps the names of its segments, and each slice reads its own by key.
 */
class SegmentSlices {
  readonly #maxBytes: number;
  readonly #listed: Listed[] = [];
  /** Undefined once the segments exceed one slice. */
  #segments: RecordEntry[] | undefined = [];
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  add(segment: RecordEntry): void {
    const { id, revision, value } = segment;
    this.#listed.push({ id, revision, bytes: value.length });
    this.#bytes += value.length;
    if (this.#bytes > this.#maxBytes) this.#segments = undefined;
    this.#segments?.push(segment);
  }

  /** Yields the slices in the order of their revisions, without segments that another fold has deleted meanwhile. */
  async *read(
    stored: StoredClicks,
  ): AsyncGenerator<{ readonly segments: readonly RecordEntry[]; readonly isLast: boolean }> {
    if (this.#segments !== undefined) {
      yield { segments: this.#segments, isLast: true };
      return;
    }
    const slices = batchesOf(
      this.#listed.toSorted((a, b) => a.revision - b.revision),
      this.#maxBytes,
      bytesOf,
    );
    for (const slice of slices) {
      const segments: RecordEntry[] = [];
      for (const part of batchesOf(slice, readMaxBytes, bytesOf))
        for (const segment of await stored.records(part.map(({ id }) => recordSuffix('clickSegment', id))))
          if (segment !== undefined) segments.push(segment);
      yield { segments, isLast: slice === slices.at(-1) };
    }
  }
}
