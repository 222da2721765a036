// SPDX-License-Identifier: Apache-2.0
// Encodes a watch's resume token: the cluster, the watched items and a position for each shard.
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { equalBytes, utf8 } from '@shortlink/common/bytes.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { fromBase64Url, toBase64Url } from '../../shared/base64url.ts';
import type { Sha256 } from '../../shared/dependencies.ts';
import type { Interest } from './interest.ts';
import type { ListingPosition, ShardPosition } from './shard-watch.ts';

export type Positions = ReadonlyMap<ShardId, ShardPosition>;

const version = 1;
export const tokenMaxBytes = 4096;
const tokenMaxRawBytes = (tokenMaxBytes / 4) * 3;
const hashBytes = 8;
/** The number of significant bits kept from each log index when there are too many shards to store full indexes. */
const keptBits = 16;
const packedBits = keptBits + 6;

/** Identifies the cluster and the watched items. A token with a different hash causes a reset. */
export function watchedHash(sha256: Sha256, clusterId: ClusterId, interest: Interest): Uint8Array {
  const { codes, keys, ranges, creators = [], streams = [] } = interest;
  const items = new ByteWriter().text(clusterId);
  const sorted = [
    ...codes.map((code) => new ByteWriter().uint8(1).text(code).finish()),
    ...keys.map((key) => new ByteWriter().uint8(2).bytes(key).finish()),
    ...ranges.map(({ gte, lt }) =>
      new ByteWriter()
        .uint8(3)
        .bytes(gte)
        .bytes(lt ?? new Uint8Array(0))
        .finish(),
    ),
    ...creators.map((creator) => new ByteWriter().uint8(4).text(creator).finish()),
    ...streams.map((name) => new ByteWriter().uint8(5).text(name).finish()),
  ].map(toBase64Url);
  for (const item of sorted.sort()) items.text(item);
  const cluster = sha256(utf8(clusterId)).subarray(0, hashBytes);
  const watched = sha256(items.finish()).subarray(0, hashBytes);
  return Uint8Array.from([...cluster, ...watched]);
}

/** A token that forces a reset. */
export const resetToken = 'none';
/** A token that skips the initial listing and starts with a bookmark. */
export const fromNow = 'now';

/**
 * Encodes a token of at most 4 KiB. If the positions of all shards do not fit, the log indexes are rounded down (a
 * packed token), so a client that resumes receives some changes again.
 */
export function encodeWatchToken(hash: Uint8Array, positions: Positions): string {
  const whole = encode(hash, positions, writeWhole);
  if (whole.length <= tokenMaxRawBytes) return toBase64Url(whole);
  // A packed token omits listing progress, so force a reset if a listing is under way. Restarting the listing without a
  // reset would leave the client with items that have since been deleted.
  const isListing = [...positions.values()].some(({ listing }) => listing !== undefined);
  return isListing ? resetToken : toBase64Url(encode(hash, positions, writePacked));
}

/** Returns undefined if the token is malformed or belongs to another cluster or watch. */
export function decodeWatchToken(hash: Uint8Array, token: string): Positions | undefined {
  const bytes = token.length <= tokenMaxBytes ? fromBase64Url(token) : undefined;
  if (bytes === undefined) return undefined;
  try {
    const reader = new ByteReader(bytes);
    if (reader.uint8() !== version || !equalBytes(reader.raw(hash.length), hash)) return undefined;
    const isPacked = reader.uint8() === 1;
    const shards = readShards(reader);
    const positions = isPacked ? readPacked(reader, shards) : readWhole(reader, shards);
    reader.end();
    return positions;
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

type WritePositions = (writer: ByteWriter, positions: readonly ShardPosition[]) => void;

function encode(hash: Uint8Array, positions: Positions, write: WritePositions): Uint8Array {
  const sorted = [...positions].sort(([a], [b]) => a - b);
  const writer = new ByteWriter()
    .uint8(version)
    .raw(hash)
    .uint8(write === writePacked ? 1 : 0);
  writeShards(
    writer,
    sorted.map(([shard]) => shard),
  );
  write(
    writer,
    sorted.map(([, position]) => position),
  );
  return writer.finish();
}

/** Writes the shard IDs as runs of consecutive numbers. There is usually only one run. */
function writeShards(writer: ByteWriter, shards: readonly ShardId[]): void {
  const runs: { readonly first: ShardId; count: number }[] = [];
  for (const shard of shards) {
    const run = runs.at(-1);
    if (run !== undefined && run.first + run.count === shard) run.count++;
    else runs.push({ first: shard, count: 1 });
  }
  writer.varint(runs.length);
  for (const { first, count } of runs) writer.varint(first).varint(count);
}

function readShards(reader: ByteReader): ShardId[] {
  const shards: ShardId[] = [];
  for (let runs = reader.varint(); runs > 0; runs--) {
    const first = reader.varint();
    const count = reader.varint();
    if (shards.length + count > tokenMaxBytes) throw new DecodeError('too many shards');
    for (let i = 0; i < count; i++) shards.push(first + i);
  }
  return shards;
}

function writeWhole(writer: ByteWriter, positions: readonly ShardPosition[]): void {
  for (const { index, listing } of positions) {
    writer.varint(index).varint(listing === undefined ? 0 : listing.done + 1);
    if (listing !== undefined) writer.bytes(listing.after ?? new Uint8Array(0));
  }
}

function readWhole(reader: ByteReader, shards: readonly ShardId[]): Positions {
  return new Map(
    shards.map((shard): [ShardId, ShardPosition] => {
      const index = reader.varint();
      const done = reader.varint() - 1;
      if (done < 0) return [shard, { index, listing: undefined }];
      const after = reader.bytes();
      const listing: ListingPosition = { done, after: after.length === 0 ? undefined : after };
      return [shard, { index, listing }];
    }),
  );
}

/** Writes each index as its significant bits and a shift. */
function writePacked(writer: ByteWriter, positions: readonly ShardPosition[]): void {
  let bits = 0n;
  for (const { index } of positions) {
    const shift = Math.max(0, index.toString(2).length - keptBits);
    bits = (bits << BigInt(packedBits)) | (BigInt(Math.floor(index / 2 ** shift)) << 6n) | BigInt(shift);
  }
  const length = Math.ceil((positions.length * packedBits) / 8);
  for (let i = length - 1; i >= 0; i--) writer.uint8(Number((bits >> BigInt(8 * i)) & 0xffn));
}

function readPacked(reader: ByteReader, shards: readonly ShardId[]): Positions {
  let bits = 0n;
  for (let i = Math.ceil((shards.length * packedBits) / 8); i > 0; i--) bits = (bits << 8n) | BigInt(reader.uint8());
  const positions = new Map<ShardId, ShardPosition>();
  for (const shard of [...shards].reverse()) {
    const packed = Number(bits & ((1n << BigInt(packedBits)) - 1n));
    bits >>= BigInt(packedBits);
    const index = Math.floor(packed / 64) * 2 ** (packed % 64);
    if (!Number.isSafeInteger(index)) throw new DecodeError('log index out of range');
    positions.set(shard, { index, listing: undefined });
  }
  return positions;
}
