// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { expect, it } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../sim/disk/disk.ts';
import { firstGeneration, generationKey, keyPrefixBytes, namespaces } from '../../core/statemachine/rows/keys.ts';
import { decodePart, encodeRowsPart } from './snapshot-codec.ts';
import { SnapshotReader } from './snapshot-reader.ts';

const scope = { shard: 1, slot: 3 };

/** Builds a snapshot whose values have these sizes, and returns its parts. */
function partsOf(valueSizes: readonly number[]): readonly Uint8Array[] {
  const kv = new FakeDisk(new FakePlatter());
  const batch = kv.batch();
  for (const [i, size] of valueSizes.entries()) {
    const key = generationKey(
      namespaces.kv,
      scope,
      firstGeneration,
      utf8(`${String(i)}`.padStart(limits.kvKeyMaxBytes, '0')),
    );
    batch.put('state', key, new Uint8Array(size).fill(i));
  }
  kv.write(batch, { sync: true });
  const reader = new SnapshotReader(kv, scope);
  const parts: Uint8Array[] = [];
  for (let part = reader.next(); part !== undefined; part = reader.next()) parts.push(part);
  return parts;
}

it('a snapshot is split into parts that fit the transport limit, even if rows have the maximum size', () => {
  // The state machine adds at most a few bytes to a value.
  const largest = limits.kvValueMaxBytes + 1024;
  const sizes = [10, largest, largest, 200_000, largest, 20, 200_000, 200_000, 30];
  const parts = partsOf(sizes);
  for (const { length } of parts) expect(length).toBeLessThanOrEqual(limits.snapshotChunkMaxBytes);
  const rows = parts.map(decodePart).flatMap((part) => (part.kind === 'rows' ? part.rows : []));
  expect(rows.map(({ value }) => value.length)).toEqual(sizes);
  expect(parts.map(decodePart).at(-1)).toEqual({ kind: 'end', rowCount: sizes.length });
});

it('small rows are packed into the same part', () => {
  expect(partsOf(Array.from({ length: 100 }, () => 10)).length).toBeLessThan(5);
});

it('a part that is full of minimum-size rows is accepted, and a part with too many rows is rejected', () => {
  const row = { key: new Uint8Array(keyPrefixBytes), value: new Uint8Array(0) };
  const partWith = (length: number): Uint8Array => encodeRowsPart(Array.from({ length }, () => row));
  expect(decodePart(partWith(Math.floor((256 * 1024) / keyPrefixBytes))).kind).toBe('rows');
  expect(() => decodePart(partWith(32_769))).toThrow(DecodeError);
});
