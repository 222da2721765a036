// SPDX-License-Identifier: Apache-2.0
// Detects a diverged replica by comparing its state hash with the leader's. Each replica records the hash after every
// 64th entry in a ring buffer of rows. The hashes are stored in separate rows because the shard state is rewritten with
// every batch and should stay small. Like the shard state, the hashes survive restarts and are included in snapshots.
import { fromHex, toHex } from '@shortlink/common/bytes.ts';
import { decodeRow, encodeRow, field } from '../rows/fields.ts';
import type { Field, ValueOf } from '../rows/fields.ts';
import { stateHashKey } from '../rows/keys.ts';
import type { ShardScope } from '../rows/keys.ts';
import type { ShardState } from './shard-state.ts';
import { isStateHash } from './state-hash.ts';
import type { StateReader } from './state-reader.ts';
import type { StateTx } from './state-tx.ts';

export const stateHashIntervalEntries = 64;
const ringSize = 64;
const formatVersion = 1;

export const hashField: Field<string> = {
  write: (writer, hash) => writer.raw(fromHex(hash)),
  read: (reader) => toHex(reader.raw(8)),
  problem: (hash) => (isStateHash(hash) ? undefined : 'hash is not 16 hexadecimal digits'),
};

export interface StateHashMark extends ValueOf<typeof markField> {}
const markField = field.struct({ index: field.varint, hash: hashField });

function ringPositionOf(index: number): number {
  return (index / stateHashIntervalEntries) % ringSize;
}

/**
 * Records the state hash if it is due. Call this after every entry. The recorded rows are not part of the state hash.
 */
export function recordStateHash(state: ShardState, tx: StateTx): void {
  const index = state.appliedIndex;
  if (index % stateHashIntervalEntries !== 0) return;
  const row = encodeRow(formatVersion, markField, { index, hash: state.stateHash });
  tx.put(stateHashKey(tx.scope, ringPositionOf(index)), row);
}

function readMark(
  get: (key: Uint8Array) => Uint8Array | undefined,
  scope: ShardScope,
  index: number,
): StateHashMark | undefined {
  if (index === 0 || index % stateHashIntervalEntries !== 0) return undefined;
  const row = get(stateHashKey(scope, ringPositionOf(index)));
  if (row === undefined) return undefined;
  const mark = decodeRow(formatVersion, markField, row, 'state hash row');
  return mark.index === index ? mark : undefined;
}

/** Returns the index of the latest entry whose state hash was recorded, or 0 before the 64th entry. */
export function newestMarkIndex(appliedIndex: number): number {
  return appliedIndex - (appliedIndex % stateHashIntervalEntries);
}

/** Returns the latest recorded hash, which a leader can propose for comparison. Undefined before the 64th entry. */
export function newestStateHash(
  reader: StateReader,
  scope: ShardScope,
  appliedIndex: number,
): StateHashMark | undefined {
  return readMark((key) => reader.get(key), scope, newestMarkIndex(appliedIndex));
}

/** Compares the leader's hash with the recorded one. Returns `unknown` if this replica has no hash for that index. */
export function compareStateHash(tx: StateTx, check: StateHashMark): 'equal' | 'different' | 'unknown' {
  const mark = readMark((key) => tx.get(key), tx.scope, check.index);
  if (mark === undefined) return 'unknown';
  return mark.hash === check.hash ? 'equal' : 'different';
}
