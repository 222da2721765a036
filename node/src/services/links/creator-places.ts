// SPDX-License-Identifier: Apache-2.0
// Reads a creator's links from either form of the creator index. A *place* is the index position after which a page
// starts: a `creationPosition` if the index is ordered by time (`hasTimeIndex`), and otherwise a create revision.
import { assert } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { hasTimeIndex } from '../../core/cluster/cluster-map.ts';
import type { ShardInfo } from '../../core/cluster/cluster-map.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { ReadOp, ReadResult } from '../../core/statemachine/reads/base/reads.ts';
import { creationPosition, getUint64, setUint64 } from '../../core/statemachine/rows/keys.ts';

export interface CreatorPage {
  readonly links: readonly Link[];
  /** Undefined on the last page. */
  readonly next: Uint8Array | undefined;
}

type IndexedShard = Pick<ShardInfo, 'predecessors' | 'ancestors'>;

/** From this level, shards can list a creator's links newest first. */
export const newestFirstLevel = 13;

const timeBytes = 8;
const revisionBytes = 8;
export const placeMaxBytes = timeBytes + revisionBytes + limits.codeMaxBytes;

/** An empty `after` starts at the first link. */
export function creatorRead(shard: IndexedShard, creatorId: string, after: Uint8Array, limit: number): ReadOp {
  return hasTimeIndex(shard)
    ? { type: 'linksByTime', creatorId, after, limit }
    : { type: 'links', creatorId, afterRevision: revisionAt(after), limit };
}

export function creatorPageOf(result: ReadResult | undefined): CreatorPage {
  if (result?.kind === 'linksByTime') return result;
  assert(result?.kind === 'links', 'a read of links returns links');
  const { links, nextRevision } = result;
  return { links, next: nextRevision === undefined ? undefined : placeOfRevision(nextRevision) };
}

export function placeOfLink(shard: IndexedShard, link: Link): Uint8Array {
  return hasTimeIndex(shard) ? positionOfLink(link) : placeOfRevision(link.createRevision);
}

/** Returns a sort key that orders links across shards, consistently with both forms of the index. */
export function positionOfLink({ createdAtMs, createRevision, code }: Link): Uint8Array {
  return creationPosition({ createdAtMs, createRevision, code: utf8(code) });
}

function placeOfRevision(revision: Revision): Uint8Array {
  const place = new Uint8Array(revisionBytes);
  setUint64(place, 0, revision);
  return place;
}

/**
 * Decodes a place (an index position) as a revision. Places come from client cursors, so an invalid place is not an
 * error: it decodes as 0, which restarts the listing.
 */
function revisionAt(place: Uint8Array): Revision {
  const revision = place.length === revisionBytes ? getUint64(place, 0) : 0;
  // The listing resumes at the next revision, which must still be a safe integer.
  return revision < Number.MAX_SAFE_INTEGER ? revision : 0;
}
