// SPDX-License-Identifier: Apache-2.0
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { zlibChunkCodec } from '../../adapters/system/zlib-chunk-codec.ts';
import { rebaseKey, shardPrefixRanges, shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../core/statemachine/state/shard-state.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import { readReplicaRecords, readStaging } from '../storage/directory.ts';
import { nextSlotKey } from '../storage/engine-keys.ts';

const scanRows = 1_000_000;
/** Values that are longer than this are represented by their hash. */
const longBytes = 1000;

function rowsOfSlot(kv: KvReader, shard: ShardId, slot: number): string[] {
  return shardPrefixRanges(shard, slot)
    .flatMap((range) => kv.scan('state', range, { limit: scanRows }))
    .map(({ key, value }) => `${toHex(rebaseKey(key, 0))} ${inShort(value)}`);
}

function inShort(value: Uint8Array): string {
  return value.length <= longBytes ? toHex(value) : `SHA-256 ${toHex(zlibChunkCodec.sha256Of(value))}`;
}

/** Returns every row in a shard's active slot. The rows have a form that can be compared between nodes. */
export function liveRows(kv: KvReader, shard: ShardId): readonly string[] {
  const record = readReplicaRecords(kv).find((one) => one.shard === shard);
  return record === undefined ? [] : rowsOfSlot(kv, shard, record.slot);
}

/** Returns the applied index that is stored in a shard's active slot. */
export function appliedIndex(kv: KvReader, shard: ShardId): number {
  const record = readReplicaRecords(kv).find((one) => one.shard === shard);
  const row = record && kv.get('state', shardStateKey(record));
  return row === undefined ? 0 : decodeShardState(row).appliedIndex;
}

/** Returns a shard's rows in slots that are not in use, and the staging markers of those slots. */
export function strayRows(kv: KvReader, shard: ShardId): readonly string[] {
  const live = readReplicaRecords(kv).find((one) => one.shard === shard)?.slot;
  const next = kv.get('meta', nextSlotKey);
  const slots = Array.from({ length: next === undefined ? 0 : new ByteReader(next).uint32() }, (_, slot) => slot);
  const others = slots.filter((slot) => slot !== live);
  const marked = readStaging(kv).filter((mark) => mark.shard === shard);
  const marks = marked.map(({ slot }) => `slot ${slot} is marked`);
  return [...marks, ...others.flatMap((slot) => rowsOfSlot(kv, shard, slot))];
}
