// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { sumOf } from '../../../lifecycle/row-balance.ts';
import { chunkFormat } from '../../../lifecycle/testing/chunk-format.ts';
import { decodeCommand, encodeCommand } from '../../command-codec.ts';
import { decodeShardState, encodeShardState, targetShardState } from '../../state/shard-state.ts';
import { kvPut } from '../../testing/commands.ts';
import { TestShard } from '../../testing/test-shard.ts';
import type { Command } from '../table.ts';

function verdicts(shard: TestShard, ...commands: readonly Command[]): string[] {
  return commands.map((command) => {
    expect(decodeCommand(encodeCommand(command))).toEqual(command);
    const result = shard.apply(command);
    expect(decodeShardState(encodeShardState(shard.state))).toEqual({ ...shard.state });
    return result.kind === 'lifecycle' ? result.verdict : result.kind;
  });
}

const pin = (resharding: number, holdsHotRows: boolean): Command => ({ type: 'pin', resharding, holdsHotRows });
const retire: Command = { type: 'retire', generation: 1, object: 'x', chunkSetVersion: 0 };
const merge = (chunkSetVersion: number): Command => ({ type: 'merge', node: 'n1', inputs: ['x'], chunkSetVersion });
const divide = (firstGeneration: number, lastGeneration: number): Command => ({
  type: 'divide',
  pass: { firstGeneration, lastGeneration, sourceVersion: 9, headsAsOfMs: 5 },
});

describe('a pinned source', () => {
  it('holds its hot rows until it is reopened, whatever delayed commands arrive', () => {
    const shard = new TestShard();
    shard.apply(kvPut('k', 'v'));
    expect(verdicts(shard, pin(4, false), merge(1), pin(4, true))).toEqual(['done', 'busy', 'done']);
    const delayed = [pin(4, false), pin(2, false), { type: 'reopen', resharding: 2 } as const];
    expect(verdicts(shard, ...delayed, retire)).toEqual(['late', 'late', 'nothing', 'busy']);
    expect(verdicts(shard, { type: 'reopen', resharding: 4 }, retire)).toEqual(['nothing', 'early']);
  });

  it('seals too few generations to make the leader reject writes', () => {
    const shard = new TestShard();
    shard.apply(pin(2, true));
    const sealed = [1, 2, 3, 4, 5].flatMap((generation) => {
      shard.apply(kvPut('k', 'v'));
      return verdicts(shard, { type: 'seal', generation, format: chunkFormat });
    });
    expect(sealed).toEqual(['done', 'done', 'done', 'done', 'busy']);
  });
});

describe('a target that divides chunks', () => {
  it('takes passes and slices only in order, and only until it opens', () => {
    const shard = new TestShard();
    Object.assign(shard.state, targetShardState);
    const placement = { ringEpoch: 1, nodes: ['n1', 'n2'], redundancy: 2 };
    const slice = (end: string | undefined): string[] => {
      const id = shard.state.appliedIndex + 1;
      const divided = { type: 'divided', merge: id, outputs: [], dropped: sumOf([]) } as const;
      const replace = (node: string): Command => ({ type: 'replace', merge: id, node, placement });
      const steps = [{ ...divided, end: end === undefined ? undefined : utf8(end) }, replace('n1'), replace('n2')];
      return verdicts(shard, merge(shard.state.chunkSetVersion), ...steps, { type: 'mergeAbandoned', merge: id });
    };
    const adopted = ['done', 'done', 'sameNode', 'done', 'late'];
    expect(verdicts(shard, divide(2, 3), divide(1, 3), divide(4, 5))).toEqual(['late', 'done', 'late']);
    expect(slice('m')).toEqual(adopted);
    expect(slice('c')).toEqual(['done', 'outOfRange', 'early', 'early', 'done']);
    expect(slice(undefined)).toEqual(adopted);
    const version = shard.state.chunkSetVersion;
    expect(verdicts(shard, merge(version), divide(1, 3), divide(4, 5))).toEqual(['late', 'late', 'done']);
    expect(slice(undefined)).toEqual(adopted);
    shard.apply({ type: 'open', nowMs: 0 });
    expect(verdicts(shard, divide(1, 3), divide(6, 7))).toEqual(['late', 'late']);
    expect(shard.state.generations).toMatchObject([{ id: 6 }]);
  });
});
