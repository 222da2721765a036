// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it, vi } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../sim/disk/disk.ts';
import type { Entry } from '../../core/raft/model/types.ts';
import { emptyConfState } from '../../core/statemachine/state/shard-state.ts';
import type { KvEngine, WriteBatch } from '../../ports/kv-engine.ts';
import { GroupLog } from './group-log.ts';

const replica = { shard: 1, replicaId: 7 };

function open(kv: KvEngine, appliedIndex = 0): GroupLog {
  return new GroupLog(kv, replica, {
    appliedIndex,
    confState: () => emptyConfState,
    snapshot: () => 'snapshotTemporarilyUnavailable',
  });
}

function entries(from: number, to: number, term: number): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) => ({
    term,
    index: from + i,
    type: 'normal',
    data: new Uint8Array(3),
  }));
}

function write(kv: KvEngine, fill: (batch: WriteBatch) => void): void {
  const batch = kv.batch();
  fill(batch);
  kv.write(batch, { sync: true });
}

describe('the log of a replica', () => {
  it('does not regain its old entries when it is reset by a snapshot and then reopened', () => {
    const kv = new FakeDisk(new FakePlatter());
    const log = open(kv);
    write(kv, (batch) => log.append(entries(1, 10, 2), batch));
    write(kv, (batch) => log.reset({ index: 6, term: 3 }, batch));
    expect(log.lastIndex()).toBe(6);
    expect(open(kv).lastIndex()).toBe(6);
    expect(open(kv).term(6)).toBe(3);
  });

  it('keeps entries that are appended after a snapshot reset, even within the same write batch', () => {
    const kv = new FakeDisk(new FakePlatter());
    const log = open(kv);
    write(kv, (batch) => log.append(entries(1, 10, 2), batch));
    write(kv, (batch) => {
      log.reset({ index: 6, term: 3 }, batch);
      log.append(entries(7, 8, 3), batch);
    });
    const reopened = open(kv);
    expect(reopened.lastIndex()).toBe(8);
    expect(reopened.entries(7, 9, 1_000)).toEqual(entries(7, 8, 3));
  });

  it('treats applied entries as committed if a crash lost the latest hard state', () => {
    const kv = new FakeDisk(new FakePlatter());
    write(kv, (batch) => open(kv).putHardState({ term: 2, vote: 7, commit: 3 }, batch));
    expect(open(kv, 5).initialState().hardState).toEqual({ term: 2, vote: 7, commit: 5 });
    expect(open(kv, 2).initialState().hardState).toEqual({ term: 2, vote: 7, commit: 3 });
  });

  it('limits the memory used to cache small entries', () => {
    const kv = new FakeDisk(new FakePlatter());
    const log = open(kv);
    for (let index = 1; index <= 20_000; index += 1000)
      write(kv, (batch) => log.append(entries(index, index + 999, 2), batch));
    const scan = vi.spyOn(kv, 'scan');
    expect(log.entries(19_000, 20_001, 1_000_000)).toHaveLength(1001);
    expect(scan).not.toHaveBeenCalled();
    // Caching all entries would take 10 MB, so this older entry is read from disk.
    expect(log.entries(8_000, 8_001, 1_000_000)).toHaveLength(1);
    expect(scan).toHaveBeenCalled();
  });
});

describe('a reopened log with large entries', () => {
  const mib = 1024 * 1024;
  const large = entries(1, 64, 2).map((entry) => ({ ...entry, data: new Uint8Array(mib / 4) }));

  function written(): { readonly kv: KvEngine; readonly takeScannedBytes: () => number } {
    const kv = new FakeDisk(new FakePlatter());
    write(kv, (batch) => open(kv).append(large, batch));
    const scan = kv.scan.bind(kv);
    const sizes: number[] = [];
    vi.spyOn(kv, 'scan').mockImplementation((column, range, options) => {
      const rows = scan(column, range, options);
      sizes.push(...rows.map(({ value }) => value.length));
      return rows;
    });
    return { kv, takeScannedBytes: () => sizes.splice(0).reduce((sum, size) => sum + size, 0) };
  }

  it.each([
    [0, 1],
    [mib, 3],
    [mib + 4 * 16, 4],
    [Number.POSITIVE_INFINITY, 64],
  ])('reads at most one more entry than it returns (limit: %d bytes)', (maxBytes, count) => {
    const { kv, takeScannedBytes } = written();
    const log = open(kv);
    takeScannedBytes();
    const found = log.entries(1, 65, maxBytes);
    const indexes = typeof found === 'string' ? found : found.map(({ index }) => index);
    expect(indexes).toEqual(large.slice(0, count).map(({ index }) => index));
    expect(takeScannedBytes()).toBeLessThan(((count + 1.5) * mib) / 4);
  });

  it('estimates its size without reading all entries', () => {
    const { kv, takeScannedBytes } = written();
    expect(open(kv).sizeBytes / mib).toBeCloseTo(16);
    expect(takeScannedBytes()).toBeLessThan(9 * mib);
  });
});
