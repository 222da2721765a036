// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it, vi } from 'vitest';
import { applyEntry } from '../../apply.ts';
import { planColdCheck } from '../../cold-check.ts';
import { namespaces } from '../../rows/keys.ts';
import { StateTx } from '../../state/state-tx.ts';
import { dedup, kvBatch, kvPut, operation } from '../../testing/commands.ts';
import { TestShard } from '../../testing/test-shard.ts';

const valueBytes = 10_000;
const names = Array.from({ length: 100 }, (_, i) => `k${i}`);
const deleteAll = kvBatch(...names.map((name) => operation(name, undefined)));

function filled(): TestShard {
  const shard = new TestShard();
  for (const name of names) shard.apply(kvPut(name, 'x'.repeat(valueBytes)));
  return shard;
}

function bytesOf(values: readonly (Uint8Array | undefined)[]): number {
  return values.reduce((sum, value) => sum + (value?.length ?? 0), 0);
}

/** Runs `work` and returns the size in bytes of its largest single read from the store. */
function largestRead({ memory }: TestShard, work: () => unknown): number {
  const getMany = vi.spyOn(memory, 'getMany');
  work();
  return Math.max(...getMany.mock.results.map((result) => (result.type === 'return' ? bytesOf(result.value) : 0)));
}

it('when a batch is applied, the old values are read in small groups to limit memory use', () => {
  const shard = filled();
  expect(largestRead(shard, () => shard.apply(deleteAll))).toBeLessThan(33 * valueBytes);
  expect(shard.state.generations).toMatchObject([{ rows: 0, bytes: 0 }]);
});

it('the leader reads values in small groups to find out which keys are hot', () => {
  const shard = filled();
  const tier = { reader: shard.memory, scope: shard.scope, generations: shard.state.generations };
  const plan = () => planColdCheck([deleteAll, kvPut('new', 'x')], tier, true);
  expect(largestRead(shard, plan)).toBeLessThan(33 * valueBytes);
  expect(plan().needs).toEqual([{ kind: 'row', namespace: namespaces.kv, suffix: utf8('new') }]);
});

it('StateTx does not keep the full old values in memory after reading them', () => {
  const shard = filled();
  const tx = new StateTx(shard.memory, shard.scope);
  const rejected = kvBatch(...names.map((name) => operation(name, undefined, 0)));
  expect(applyEntry(shard.state, shard.entry(rejected), tx)).toMatchObject([{ kind: 'kvBatchMismatch', actual: 1 }]);
  const pairs = shard.memory.rows().filter(({ key }) => key[0] === namespaces.kv);
  expect(bytesOf(pairs.map(({ key }) => tx.get(key)))).toBeLessThan(valueBytes);
});

it("a generation's byte count stays correct when a large value is overwritten after a rolled-back transaction", () => {
  const shard = filled();
  const parts = [kvPut('k0', 'taken back'), kvPut('k0', 'refused', { ifRevision: 0 })];
  shard.applyAll({ type: 'atomicChange', dedup: dedup(), parts }, kvPut('k0', 'short'), kvPut('k1', 'short'));
  const pairs = shard.memory.rows().filter(({ key }) => key[0] === namespaces.kv);
  const bytes = bytesOf(pairs.flatMap(({ key, value }) => [key, value]));
  expect(shard.state.generations).toMatchObject([{ rows: names.length, bytes }]);
  expect(shard.read({ type: 'kvGet', key: utf8('k0') })).toMatchObject({ row: { createRevision: 1, version: 2 } });
});
