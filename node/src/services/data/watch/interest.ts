// SPDX-License-Identifier: Apache-2.0
// Describes the items that a client watches (its interest), and divides them among the shards.
import { compareBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { kvBoundMaxBytes } from '@shortlink/common/limits.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { isLinkCode } from '../../../core/links/codes/link-code.ts';
import type { ChangedPoint } from '../../../core/statemachine/reads/base/change-log.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import {
  nameOfHead,
  streamHeadKey,
  streamNameProblem,
  streamPoint,
  streamPointRow,
} from '../../../core/statemachine/rows/stream-keys.ts';
import { normalizeCode } from '../../links/fields/link-codes.ts';
import { checkCreatorId } from '../../links/fields/link-fields.ts';
import { shardOfCode, shardOfKey } from '../../shared/find-shard.ts';
import { checkKey } from '../kv/kv-operations.ts';
import { shardsOfRange, withinShard } from '../kv/kv-range.ts';
import { pointOfCode, pointOfKey } from './changes.ts';
import { isPattern, matchesPattern, patternProblem } from './stream-pattern.ts';

/** Keys in [gte, lt); unbounded above without `lt`. */
export interface KeyBounds {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array | undefined;
}

/** The items that a client watches. */
export interface Interest {
  readonly codes: readonly string[];
  readonly keys: readonly Uint8Array[];
  readonly ranges: readonly KeyBounds[];
  /** All links of these creators. */
  readonly creators?: readonly string[] | undefined;
  /** Stream names or patterns. */
  readonly streams?: readonly string[] | undefined;
}

/** The part of an interest that belongs to one shard. */
export interface ShardInterest {
  readonly points: readonly PointRow[];
  readonly ranges: readonly KeyBounds[];
  readonly creators?: readonly string[] | undefined;
  readonly streams?: readonly string[] | undefined;
}

/** The maximum number of items per watch. */
export const interestMaxItems = 1000;

/** @throws ServiceError invalid */
export function checkInterest({ codes, keys, ranges, creators = [], streams = [] }: Interest): void {
  const count = codes.length + keys.length + ranges.length + creators.length + streams.length;
  if (count === 0)
    throw new ServiceError('invalid', 'specify at least one code, key, key prefix, creator or stream to watch');
  if (count > interestMaxItems)
    throw new ServiceError(
      'invalid',
      `a watch can have at most ${interestMaxItems} codes, keys, ranges, creators and streams, got ${count}`,
    );
  for (const code of codes)
    if (!isLinkCode(normalizeCode(code)))
      throw new ServiceError('invalid', `"${code.slice(0, 50)}" is not a link code`, { field: 'code' });
  for (const creator of creators) checkCreatorId(creator);
  for (const name of streams) {
    const problem = streamNameProblem(name) ?? patternProblem(name);
    if (problem !== undefined) throw new ServiceError('invalid', problem, { field: 'stream' });
  }
  for (const key of keys) checkKey(key, 'key');
  for (const range of ranges) checkRange(range);
}

function checkRange({ gte, lt }: KeyBounds): void {
  if (Math.max(gte.length, lt?.length ?? 0) > kvBoundMaxBytes)
    throw new ServiceError('invalid', `a prefix or range bound must be at most ${kvBoundMaxBytes} bytes`);
  if (lt !== undefined && compareBytes(gte, lt) >= 0)
    throw new ServiceError('invalid', 'range end must not be before its start', { field: 'lt' });
}

/** Sorts an interest into canonical order, because listing positions refer to items by index. */
export function inOrder({ codes, keys, ranges, creators, streams }: Interest): Interest {
  return {
    codes: codes.map(normalizeCode).toSorted(),
    keys: keys.toSorted(compareBytes),
    ranges: ranges.toSorted((a, b) => compareBytes(a.gte, b.gte)),
    creators: creators?.toSorted(),
    streams: streams?.toSorted(),
  };
}

interface Part {
  readonly points: PointRow[];
  readonly ranges: KeyBounds[];
  creators?: readonly string[];
  streams?: readonly string[];
}

export function interestByShard(map: ClusterMap, interest: Interest): Map<ShardId, ShardInterest> {
  const { codes, keys, ranges, creators = [], streams = [] } = interest;
  const parts = new Map<ShardId, Part>();
  const partOf = (shard: ShardId): Part => {
    const part: Part = parts.get(shard) ?? { points: [], ranges: [] };
    parts.set(shard, part);
    return part;
  };
  for (const code of new Set(codes)) partOf(shardOfCode(map, code)).points.push(pointOfCode(code));
  for (const key of keys) partOf(shardOfKey(map, key)).points.push(pointOfKey(key));
  for (const range of ranges)
    for (const shard of shardsOfRange(map.shards, range)) partOf(shard.id).ranges.push(withinShard(range, shard));
  for (const name of streams.filter((one) => !isPattern(one)))
    partOf(shardOfKey(map, streamPoint(name))).points.push(streamPointRow(streamHeadKey(name)));
  // Links of a creator, and streams whose names match a pattern, may be in every shard.
  const patterns = streams.filter(isPattern);
  for (const { id } of map.shards) {
    if (creators.length > 0) partOf(id).creators = creators;
    if (patterns.length > 0) partOf(id).streams = patterns;
  }
  return parts;
}

export function isInterested(interest: ShardInterest, { namespace, suffix, owners = [] }: ChangedPoint): boolean {
  const { points, ranges, creators = [], streams = [] } = interest;
  const stream = namespace === namespaces.stream && streams.length > 0 ? nameOfHead(suffix) : undefined;
  return (
    (stream !== undefined && streams.some((pattern) => matchesPattern(pattern, stream))) ||
    (namespace === namespaces.link && creators.some((creator) => owners.includes(creator))) ||
    (namespace === namespaces.kv && ranges.some((range) => isWithin(range, suffix))) ||
    points.some((point) => point.namespace === namespace && compareBytes(point.suffix, suffix) === 0)
  );
}

export function isWithin({ gte, lt }: KeyBounds, key: Uint8Array): boolean {
  return compareBytes(gte, key) <= 0 && (lt === undefined || compareBytes(key, lt) < 0);
}
