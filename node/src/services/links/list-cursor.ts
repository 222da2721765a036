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
import { placeMaxBytes } from './creator-places.ts';

const version = 2;
const ownerBytes = 4;

export interface ListCursor {
  /** The index position up to which each shard has been listed; see `creator-places.ts`. */
  readonly places: ReadonlyMap<ShardId, Uint8Array>;
  /** The furthest position listed so far. The listing resumes here for any shard that a later split or merge creates. */
  readonly last: Uint8Array;
}

/** Cursors are opaque to clients, so their format may change in any release. */
export function encodeListCursor(sha256: Sha256, creatorId: string, { places, last }: ListCursor): string {
  const writer = new ByteWriter().uint8(version).raw(owner(sha256, creatorId)).varint(places.size);
  for (const [shard, place] of places) writer.varint(shard).bytes(place);
  return toBase64Url(writer.bytes(last).finish());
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
    expectVersion(reader, version, 'cursor');
    if (!equalBytes(reader.raw(ownerBytes), expectedOwner)) return undefined;
    const places = new Map<ShardId, Uint8Array>();
    const count = reader.varint();
    // A cursor has one place per shard, and a decoded place takes much more memory than its encoding.
    if (count > clusterShardsMax) return undefined;
    for (let i = 0; i < count; i++) places.set(reader.varint(), readPlace(reader));
    const last = readPlace(reader);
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

/**
 * Returns a short hash that binds a cursor to its creator ID. Using the cursor to list another creator's links would
 * silently skip links.
 */
function owner(sha256: Sha256, creatorId: string): Uint8Array {
  return sha256(utf8(creatorId)).subarray(0, ownerBytes);
}
