// SPDX-License-Identifier: Apache-2.0
// Reads a consistent snapshot of all links and keys changed since a log index, without blocking the apply loop.
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { attributeBytes } from '@shortlink/common/links/link-attributes.ts';
import { namespaces } from '../rows/keys.ts';
import type { PointRow } from '../rows/keys.ts';
import { pointId } from '../rows/point-id.ts';
import { nameOfHead } from '../rows/stream-keys.ts';
import type { ChangedPoint, ChangeLog } from './base/change-log.ts';
import type { ChangedRow, ReadOp, ReadResult } from './base/reads.ts';

export interface RowSource {
  readonly log: ChangeLog;
  readonly read: (operation: ReadOp) => ReadResult;
  /** Returns false once the shard writes to a newer generation than those that `read` searches. */
  readonly seesAll: () => boolean;
}

/**
 * The maximum number of catch-up rounds. Each round reads the rows that changed during the previous one. Reading is
 * faster than writing, so the rounds get shorter.
 */
const roundsMax = 5;
const tooMuch = { kind: 'changedRows', index: 0, rows: undefined } as const;

export function readChangedRows(
  { log, read, seesAll }: RowSource,
  { after, withOwners }: Extract<ReadOp, { readonly type: 'changedRows' }>,
): ReadResult {
  const rows = new Map<string, ChangedRow>();
  let bytes = 0;
  for (let round = 0, from = after; round < roundsMax; round++) {
    const { index, isWhole, points } = log.after(from, withOwners);
    if (points === undefined || !isWhole) break;
    if (points.length === 0) return seesAll() ? { kind: 'changedRows', index, rows: [...rows.values()] } : tooMuch;
    for (const point of points.filter(canBeWatched)) {
      const id = pointId(point);
      const result = read(readOf(point));
      bytes += sizeOf(result);
      if (bytes > limits.rangePageMaxBytes) return tooMuch;
      rows.set(id, { point: withOwnersOf(rows.get(id)?.point, point), result });
    }
    from = index;
  }
  return tooMuch;
}

/** Returns the read operation for a link, key or stream head. */
export function readOf({ namespace, suffix }: PointRow): ReadOp {
  if (namespace === namespaces.link) return { type: 'link', code: fromUtf8(suffix) };
  if (namespace === namespaces.kv) return { type: 'kvGet', key: suffix };
  return { type: 'stream', name: defined(nameOfHead(suffix), 'name of a stream'), from: undefined, maxBytes: 1 };
}

/** Watches report only a stream's head, not its other rows. */
function canBeWatched({ namespace, suffix }: PointRow): boolean {
  return namespace !== namespaces.stream || nameOfHead(suffix) !== undefined;
}

function withOwnersOf(earlier: ChangedPoint | undefined, point: ChangedPoint): ChangedPoint {
  if (earlier === undefined) return point;
  return { ...point, owners: earlier.owners && point.owners && [...new Set([...earlier.owners, ...point.owners])] };
}

function sizeOf(result: ReadResult): number {
  if (result.kind === 'kv') return result.row?.value.length ?? 0;
  return result.kind === 'link' ? result.link.url.length + attributeBytes(result.link) : 0;
}
