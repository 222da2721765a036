// SPDX-License-Identifier: Apache-2.0
// Adds the entries that the records of external IDs lack, so that the restored cluster can accept new IDs at once
// (docs/spec/external-ids.md). An ID is recorded before its link is written, so an entry is missing only if the link was
// written after the checkpoint of the record's shard. Older links need not be read.
// All functions throw ChunkCorruptError, ObjectMissingError and ObjectStoreError.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { hasFields, isCount, isFlag } from '@shortlink/common/shape.ts';
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { shardOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { readShape } from '../../../core/cluster/map-codec.ts';
import { recordIdOf } from '../../../core/links/rows/id-record.ts';
import { decodeLinkRow, linkIn } from '../../../core/links/rows/link-row.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { decodeRecordRow } from '../../../core/statemachine/rows/record-row.ts';
import type { OpenSource } from './open-source.ts';
import { changedRecord, keyOf } from './row-changes.ts';
import type { Change } from './row-changes.ts';
import { rowsOfState, tableRows } from './state-rows.ts';
import { linkRange, newestRows, RowLookup, sourcesOf } from './stored-rows.ts';
import type { Source, Target } from './stored-rows.ts';

/** Allows for the difference between the clocks of two leaders. */
const clockSkewMs = 60_000;
/** The links are looked up in large rounds, so that each block is read only a few times. */
const roundLinks = 50_000;
/** Bounds the memory. More records differ only if a checkpoint is far older than the others. */
const recordsMax = 200_000;
/** The first and the last digit with which the ID of a record can start. */
const recordDigits = { first: utf8('0'), last: utf8('z') };
const isScanProgress = hasFields<{ rebuilds: number; isComplete: boolean }>({ rebuilds: isCount, isComplete: isFlag });

interface Entry extends Pick<Link, 'code' | 'revision'> {
  readonly untilMs: number;
}

interface Candidate {
  readonly id: string;
  readonly entry: Entry;
}

/** The records that have gained entries, by their ID. */
type Records = Map<string, { readonly before: Uint8Array | undefined; readonly entries: readonly Entry[] }>;

/** Returns the changes of each shard, or undefined if only the cluster's scan of all links can find the missing entries. */
export async function missingIdEntries(
  source: OpenSource,
  copyTo: ClusterId | undefined,
  purged: ReadonlySet<string> = new Set(),
): Promise<ReadonlyMap<ShardId, readonly Change[]> | undefined> {
  const { context, stored, named, damaged } = source;
  const { map, shards } = stored;
  const target = { copyTo, damaged };
  const hasGaps = damaged.size > 0 || shards.some(({ checkpoint }) => checkpoint === undefined);
  if (hasGaps || !(await hadAllRecords(source, target))) return undefined;
  const records: Records = new Map();
  const lookups = new Map(shards.map((shard) => [shard.info.id, new RowLookup(sourcesOf(context, shard, target))]));
  const completeUntilMs = ({ checkpoint }: StoredShard): number =>
    Math.max(checkpoint?.takenAtMs ?? 0, named?.startedAtMs ?? 0) - clockSkewMs;
  const sha256 = (bytes: Uint8Array): Uint8Array => context.from.codec.sha256Of(bytes);
  let candidates: Candidate[] = [];
  for (const shard of shards) {
    const sinceMs = Math.min(
      ...shards.filter((other) => other !== shard && mayHaveRecords(other)).map(completeUntilMs),
    );
    if (sinceMs === Infinity) continue;
    for await (const links of linksIn(await sourcesSince(source, shard, target, sinceMs))) {
      for (const { code, revision, creatorId, externalId, updatedAtMs } of links) {
        if (externalId === undefined || updatedAtMs < sinceMs || purged.has(code)) continue;
        const entry = { code, revision, untilMs: updatedAtMs };
        candidates.push({ id: recordIdOf({ sha256 }, { creatorId, externalId }), entry });
      }
      if (candidates.length < roundLinks) continue;
      await addMissing(records, candidates, { map, lookups, purged });
      candidates = [];
      if (records.size > recordsMax) return undefined;
    }
  }
  await addMissing(records, candidates, { map, lookups, purged });
  const changes = Array.from(records, ([id, { before, entries }]): Change & { readonly id: string } => {
    const content = { value: utf8(JSON.stringify(entries)), expiresAtMs: undefined };
    const place = { table: 'externalId', id, before } as const;
    return { id, listed: [], rows: (revision) => [changedRecord(place, content, revision)] };
  });
  return Map.groupBy(changes, ({ id }) => shardOfRecord(map, id));
}

/** The source may itself be a restored cluster whose scan had not finished. */
async function hadAllRecords({ context, stored }: OpenSource, target: Target): Promise<boolean> {
  const { rebuilt, aliasRecordRebuilds } = stored.map.policy;
  if (rebuilt === undefined || rebuilt.hasIdRecords === true || rebuilt.count === aliasRecordRebuilds) return true;
  for await (const rows of tableRows(rowsOfState(context, stored.shards, target), 'aliasScan')) {
    for (const { value } of rows) {
      const record = decodeRecordRow(value);
      const progress = record && readShape(record.value, isScanProgress);
      if (progress?.rebuilds === rebuilt.count && progress.isComplete) return true;
    }
  }
  return false;
}

function mayHaveRecords({ info: { start, end } }: StoredShard): boolean {
  const startsBefore = compareBytes(start.subarray(0, 1), recordDigits.last) <= 0;
  return startsBefore && (end === undefined || compareBytes(end, recordDigits.first) > 0);
}

/**
 * Returns the objects that may have links which were written since `sinceMs`. A chunk records revisions instead of times, so
 * the links that were created before then show which revisions are too old.
 */
async function sourcesSince(
  { context }: OpenSource,
  shard: StoredShard,
  target: Target,
  sinceMs: number,
): Promise<readonly Source[]> {
  const all = sourcesOf(context, shard, target)
    .filter(mayHaveLinks)
    .toSorted((a, b) => b.object.maxRevision - a.object.maxRevision);
  const recent: Source[] = [];
  let oldRevision = 0;
  for (const one of all) {
    if (one.object.maxRevision <= oldRevision) break;
    recent.push(one);
    if (recent.length === all.length) break;
    for await (const links of linksIn([one]))
      for (const { createdAtMs, createRevision } of links)
        if (createdAtMs < sinceMs) oldRevision = Math.max(oldRevision, createRevision);
  }
  return recent;
}

function mayHaveLinks({ object }: Source): boolean {
  return compareBytes(object.firstKey, linkRange.lt) < 0 && compareBytes(object.lastKey, linkRange.gte) >= 0;
}

/** Yields the live and expired links. */
async function* linksIn(sources: readonly Source[]): AsyncGenerator<readonly Link[]> {
  for await (const rows of newestRows(sources, linkRange))
    yield rows.flatMap(({ key, value }) => linkIn(decodeLinkRow(fromUtf8(key.subarray(1)), value)) ?? []);
}

interface RestoredRecords {
  readonly map: ClusterMap;
  readonly lookups: ReadonlyMap<ShardId, RowLookup>;
  /** The restore removes these codes from the records, so rewriting a record must not bring them back. */
  readonly purged: ReadonlySet<string>;
}

async function addMissing(
  records: Records,
  candidates: readonly Candidate[],
  { map, lookups, purged }: RestoredRecords,
): Promise<void> {
  for (const [shard, some] of Map.groupBy(candidates, ({ id }) => shardOfRecord(map, id))) {
    const keys = some.map(({ id }) => keyOf('externalId', id));
    const values = await defined(lookups.get(shard), 'the rows of a shard').get(keys);
    for (const [i, { id, entry }] of some.entries()) {
      const before = values[i];
      const entries = records.get(id)?.entries ?? entriesIn(before).filter(({ code }) => !purged.has(code));
      if (!entries.some(({ code }) => code === entry.code)) records.set(id, { before, entries: [...entries, entry] });
    }
  }
}

function entriesIn(row: Uint8Array | undefined): readonly Entry[] {
  const record = decodeRecordRow(row);
  return record ? (JSON.parse(fromUtf8(record.value)) as readonly Entry[]) : [];
}

function shardOfRecord(map: ClusterMap, id: string): ShardId {
  return defined(shardOf(map, utf8(id)), 'the shard of a record').id;
}
