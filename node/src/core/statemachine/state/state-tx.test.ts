// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { MemoryState } from '../testing/memory-state.ts';
import { StateTx } from './state-tx.ts';

const key = utf8('key');
const other = utf8('other');

function open(): { memory: MemoryState; tx: StateTx } {
  const memory = new MemoryState();
  memory.put(key, utf8('stored'));
  return { memory, tx: new StateTx(memory, { shard: 1, slot: 1 }) };
}

describe('a transaction', () => {
  it('reads its own puts and deletes instead of the stored values', () => {
    const { tx } = open();
    expect(tx.get(key)).toEqual(utf8('stored'));
    tx.put(key, utf8('new'));
    expect(tx.get(key)).toEqual(utf8('new'));
    tx.delete(key);
    expect(tx.get(key)).toBeUndefined();
  });

  it('lists its writes in order, without reads or writes that were later overwritten', () => {
    const { memory, tx } = open();
    tx.get(key);
    tx.put(other, utf8('1'));
    tx.delete(key);
    tx.append(other, utf8('2'));
    tx.delete(other);
    tx.append(other, utf8('3'));
    expect(tx.writes.map(({ key: name, value }) => [name, value])).toEqual([
      [key, undefined],
      [other, utf8('2')],
      [other, undefined],
      [other, utf8('3')],
    ]);
    memory.commit(tx);
    expect(memory.rows()).toEqual([{ key: other, value: utf8('3') }]);
  });

  it('rolls back the writes of a failed attempt', () => {
    const { tx } = open();
    tx.put(other, utf8('1'));
    const write = (isKept: boolean): boolean => {
      tx.put(key, utf8('new'));
      tx.delete(other);
      tx.put(other, utf8('2'));
      expect(tx.get(key)).toEqual(utf8('new'));
      return isKept;
    };
    expect(tx.attempt(() => write(false))).toBe(false);
    expect([tx.get(key), tx.get(other), tx.writes.length]).toEqual([utf8('stored'), utf8('1'), 1]);
    expect(tx.attempt(() => write(true))).toBe(true);
    expect([tx.get(key), tx.get(other), tx.writes.length]).toEqual([utf8('new'), utf8('2'), 2]);
  });

  it('does not reread prefetched keys, whether or not they exist', () => {
    const { memory, tx } = open();
    tx.prefetch([key, other, key]);
    expect(memory.pointReads).toBe(2);
    expect([tx.get(key), tx.get(other)]).toEqual([utf8('stored'), undefined]);
    tx.prefetch([key, other]);
    expect(memory.pointReads).toBe(2);
  });

  it('keeps a written value when the same key is prefetched afterwards', () => {
    const { tx } = open();
    tx.put(key, utf8('new'));
    tx.prefetch([key]);
    expect(tx.get(key)).toEqual(utf8('new'));
    expect(tx.writes).toHaveLength(1);
  });
});
