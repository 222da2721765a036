// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { namespaces, shardStateKey } from '../rows/keys.ts';
import { encodeShardState } from '../state/shard-state.ts';
import { kvPut } from '../testing/commands.ts';
import { TestShard } from '../testing/test-shard.ts';
import type { ChangeLog } from './base/change-log.ts';
import { executeRead } from './execute-read.ts';

/**
 * Reads all changes since index 0. `meanwhile` runs before each poll of the log, to simulate concurrent writes by the
 * engine thread.
 */
function readWhile(meanwhile: (put: (key: string, value: string) => void, pass: number, shard: TestShard) => void) {
  const shard = new TestShard();
  const written: string[] = [];
  const put = (key: string, value: string): void => void (shard.apply(kvPut(key, value)), written.push(key));
  let passes = 0;
  const log: ChangeLog = {
    checksumAt: () => undefined,
    after: (index) => {
      meanwhile(put, passes++, shard);
      shard.memory.put(shardStateKey(shard.scope), encodeShardState(shard.state));
      const points = written.slice(index).map((key) => ({ namespace: namespaces.kv, suffix: utf8(key) }));
      return { index: written.length, revision: 0, isWhole: true, points };
    },
  };
  const context = { reader: shard.memory, ...shard.scope, state: structuredClone(shard.state), cold: undefined, log };
  const read = executeRead({ type: 'changedRows', after: 0, withOwners: false }, context);
  if (read.kind !== 'changedRows') throw new Error(read.kind);
  const values = read.rows?.map(({ result }) => result.kind === 'kv' && result.row && fromUtf8(result.row.value));
  return values && { index: read.index, values };
}

it('rereads concurrently changed rows until all rows reflect the same log index (W-I1)', () => {
  const read = readWhile((put, pass) => {
    if (pass > 2) return;
    put('counter', `count ${pass}`);
    put(`item ${pass}`, `item ${pass}`);
  });
  expect(read).toEqual({ index: 6, values: ['count 2', 'item 0', 'item 1', 'item 2'] });
});

it('returns no rows if a row changes again during every reread', () => {
  expect(readWhile((put) => put('counter', 'again'))).toBeUndefined();
});

it('returns no rows if they exceed the size limit of one response', () => {
  const read = readWhile((put, pass) => {
    if (pass === 0) for (const key of ['a', 'b']) put(key, 'x'.repeat(600_000));
  });
  expect(read).toBeUndefined();
});

it('returns no rows if a changed row is written to a new generation during the read', () => {
  const read = readWhile((put, pass, shard) => {
    if (pass === 0) put('counter', 'old');
    if (pass !== 1) return;
    shard.seal();
    put('counter', 'new');
  });
  expect(read).toBeUndefined();
});
