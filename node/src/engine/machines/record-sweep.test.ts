// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { withHistory } from '../../core/statemachine/prepare.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { createLink, deleteLink } from '../../core/statemachine/testing/commands.ts';
import { TestShard } from '../../core/statemachine/testing/test-shard.ts';
import { RecordSweep } from './record-sweep.ts';

it('removes expired records and their index entries, page by page', () => {
  const shard = new TestShard();
  const codes = Array.from({ length: 600 }, (_, i) => `link${i}`);
  shard.applyAll(...codes.flatMap((code, i) => [createLink(code), withHistory(deleteLink(code), i === 0 ? 101 : 100)]));
  shard.timeMs += 100;
  const sweep = new RecordSweep();
  const tier = { reader: shard.memory, scope: shard.scope, generations: shard.state.generations };
  do shard.applyAll(...sweep.step(tier, shard.timeMs));
  while (sweep.isBusy);
  for (const namespace of [namespaces.record, namespaces.trash])
    expect(shard.memory.rows().filter(({ key }) => key[0] === namespace)).toHaveLength(1);
  expect(sweep.step(tier, shard.timeMs)).toEqual([]);
});
