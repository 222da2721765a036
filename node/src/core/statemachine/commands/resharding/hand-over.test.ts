// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { decodeCommand, encodeCommand } from '../../command-codec.ts';
import { namespaces } from '../../rows/keys.ts';
import { encodeKvValue } from '../../rows/kv-row.ts';
import { servingStateOf } from '../../state/resharding-state.ts';
import { decodeShardState, encodeShardState, targetShardState } from '../../state/shard-state.ts';
import { createLink, kvPut } from '../../testing/commands.ts';
import { TestShard } from '../../testing/test-shard.ts';
import type { Command } from '../table.ts';
import type { Inherit } from './inherit.ts';

const value = encodeKvValue({ value: utf8('v'), createRevision: 7, revision: 7, version: 1 });

function inherit(sequence: number, key: string): Inherit {
  const progress = { from: 1, sequence, index: 9, revision: 7, place: utf8(key), rows: 1, bytes: 9, timeMs: 5000 };
  const rows = [{ namespace: namespaces.kv, suffix: utf8(key), value }];
  return { type: 'inherit', progress, revision: 7, batchSpan: { least: utf8('a'), greatest: utf8('b') }, rows };
}

function successor(): TestShard {
  const shard = new TestShard();
  Object.assign(shard.state, targetShardState);
  return shard;
}

describe('a new shard created by a split or merge', () => {
  it('applies inherit commands only in sequence order, and only until the shard opens', () => {
    const shard = successor();
    const kinds = [inherit(2, 'early'), inherit(1, 'a'), inherit(1, 'again')].map((one) => shard.apply(one).kind);
    expect(kinds).toEqual(['moved', 'nothing', 'moved']);
    shard.apply({ type: 'open', nowMs: 0 });
    expect(shard.apply(inherit(2, 'late'))).toEqual({ kind: 'moved' });
    const keys = ['early', 'a', 'again', 'late'];
    expect(keys.map((key) => shard.apply(kvPut(key, 'x')))).toMatchObject(
      keys.map((key) => ({ existed: key === 'a' })),
    );
  });

  it('expires data by the new shard time in the entry that opens it', () => {
    const shard = successor();
    shard.apply(inherit(1, 'a'));
    const results = shard.applyAll(
      { type: 'open', nowMs: 9000 },
      createLink('old', { expiresAtMs: 7000 }),
      createLink('old', { reuseDeadCodes: true }),
    );
    expect(results.slice(1)).toMatchObject([{ link: { expiresAtMs: 7000 } }, { link: { expiresAtMs: undefined } }]);
  });

  it('rejects a write before the shard opens, and accepts a retry of that write afterwards', () => {
    const shard = successor();
    const put = kvPut('k', 'v');
    shard.apply(inherit(1, 'a'));
    expect(shard.apply(put)).toEqual({ kind: 'moved' });
    expect(shard.state.timeMs).toBe(5000);
    shard.apply({ type: 'open', nowMs: 0 });
    expect(shard.apply(put)).toEqual({ kind: 'kv', revision: 8, existed: false });
  });

  it('can encode and decode its resharding commands and its state without loss', () => {
    const shard = successor();
    const commands: Command[] = [
      inherit(1, 'a'),
      { type: 'close', resharding: 4 },
      { type: 'reopen', resharding: 4 },
      { type: 'open', nowMs: 9 },
    ];
    for (const command of commands) {
      expect(decodeCommand(encodeCommand(command))).toEqual(command);
      shard.apply(command);
      expect(decodeShardState(encodeShardState(shard.state))).toEqual(shard.state);
    }
  });
});

describe('a closed shard', () => {
  it('returns the original result for a retried command, and rejects new commands', () => {
    const shard = new TestShard();
    const create = createLink('a');
    const first = shard.apply(create);
    shard.apply({ type: 'close', resharding: 2 });
    expect([shard.apply(create), shard.apply(createLink('b'))]).toEqual([first, { kind: 'moved' }]);
  });

  it('ignores a delayed close or reopen command from an earlier resharding', () => {
    const shard = new TestShard();
    const steps = [
      ['close', 2],
      ['reopen', 2],
      ['close', 2],
      ['close', 4],
      ['reopen', 2],
    ] as const;
    const statuses = steps.map(([type, resharding]) => {
      shard.apply({ type, resharding: resharding });
      return servingStateOf(shard.state);
    });
    expect(statuses).toEqual(['closed', 'open', 'open', 'closed', 'closed']);
  });
});
