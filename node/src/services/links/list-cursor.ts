// SPDX-License-Identifier: Apache-2.0
// Encodes and decodes the pagination cursors for listing a creator's links.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { equalBytes, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { clusterShardsMax } from '../../core/cluster/initial-splits.ts';
import { expectVersion } from '../../core/statemachine/rows/wire-fields.ts';
import { fromBase64Url, toBase64Url } from '../shared/base64url.ts';
import type { Sha256 } from '../shared/dependencies.ts';
import { placeMaxBytes, placeOfRevision, revisionAt } from './creator-places.ts';

/**
 * The cursor format versions. Release 0.2 can read only version 1, which stores each shard's position as a revision.
 */
const versions = { revisions: 1, places: 2 };
const ownerBytes = 4;

export interface ListCursor {
  /** The index position up to which each shard has been listed; see `creator-places.ts`. */
  readonly places: ReadonlyMap<ShardId, Uint8Array>;
  /**
   * The highest position listed so far. The listing resumes here for any shard that a later split or merge creates.
   * Undefined if the cursor was issued below feature level `reshardingLevel`.
   */
  readonly last: Uint8Array | undefined;
}

/** Cursors are opaque to clients, so their format may change in any release. */
export function encodeListCursor(sha256: Sha256, creatorId: string, { places, last }: ListCursor): string {
  const version = last === undefined ? versions.revisions : versions.places;
  const writer = new ByteWriter().uint8(version).raw(owner(sha256, creatorId)).varint(places.size);
  for (const [shard, place] of places) {
    if (last === undefined) writer.varint(shard).varint(revisionAt(place));
    else writer.varint(shard).bytes(place);
  }
  if (last !== undefined) writer.bytes(last);
  return toBase64Url(writer.finish());
}

/** @throws ServiceError invalid */
export function decodeListCursor(sha256: Sha256, creatorId: string, text: string): ListCursor {
  const bytes = fromBase64Url(text);
  const cursor = bytes === undefined ? undefined : readCursor(bytes, owner(sha256, creatorId));
  if (cursor === undefined) {
    throw new ServiceError('invalid', 'invalid cursor; pass the cursor from the previous page of the same list', {
      field: 'cursor',
    });
  }
  return cursor;
}

function readCursor(bytes: Uint8Array, expectedOwner: Uint8Array): ListCursor | undefined {
  try {
    const reader = new ByteReader(bytes);
    const hasPlaces = expectVersion(reader, Object.values(versions), 'cursor') === versions.places;
    if (!equalBytes(reader.raw(ownerBytes), expectedOwner)) return undefined;
    const places = new Map<ShardId, Uint8Array>();
    const count = reader.varint();
    // A cursor has one place per shard, and a decoded place takes much more memory than its encoding.
    if (count > clusterShardsMax) return undefined;
    for (let i = 0; i < count; i++) places.set(reader.varint(), hasPlaces ? readPlace(reader) : readRevision(reader));
    const last = hasPlaces ? readPlace(reader) : undefined;
    reader.end();
    return { places, last };
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/** One place can be copied to every shard, and into the next cursor once for each of them. */
function readPlace(reader: ByteReader): Uint8Array {
  const place = reader.bytes();
  if (place.length > placeMaxBytes) throw new DecodeError(`a place has at most ${placeMaxBytes} bytes`);
  return place;
}

function readRevision(reader: ByteReader): Uint8Array {
  const revision = reader.varint();
  if (revision === Number.MAX_SAFE_INTEGER) throw new DecodeError('there is no revision after 2^53 - 1');
  return placeOfRevision(revision);
}

/**
 * Returns a short hash that binds a cursor to its creator ID. Using the cursor to list another creator's links would
 * silently skip links.
 */
function owner(sha256: Sha256, creatorId: string): Uint8Array {
  return sha256(utf8(creatorId)).subarray(0, ownerBytes);
}
