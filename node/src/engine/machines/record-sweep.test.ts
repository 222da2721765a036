// SPDX-License-Identifier: Apache-2.0
import { minimumLevel } from '@shortlink/common/levels.ts';
import { expect, it } from 'vitest';
import { withHistory } from '../../core/statemachine/prepare.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { createLink, deleteLink } from '../../core/statemachine/testing/commands.ts';
import { TestShard } from '../../core/statemachine/testing/test-shard.ts';
import { ShardHousekeeping } from './shard-housekeeping.ts';

it('removes expired records and their index entries, page by page', () => {
  const shard = new TestShard();
  shard.state.level = minimumLevel;
  const codes = Array.from({ length: 600 }, (_, i) => `link${i}`);
  shard.applyAll(...codes.flatMap((code, i) => [createLink(code), withHistory(deleteLink(code), i === 0 ? 101 : 100)]));
  shard.timeMs += 100;
  const housekeeping = new ShardHousekeeping({
    reader: shard.memory,
    scope: shard.scope,
    level: () => minimumLevel,
    stateHashIntervalEntries: 64,
    hasObjectStore: false,
  });
  shard.applyAll(...housekeeping.due(shard.state, shard.timeMs, true));
  // The second page is removed without waiting for the next collection interval.
  shard.applyAll(...housekeeping.due(shard.state, shard.timeMs, false));
  for (const namespace of [namespaces.record, namespaces.trash])
    expect(shard.memory.rows().filter(({ key }) => key[0] === namespace)).toHaveLength(1);
  expect(housekeeping.due(shard.state, shard.timeMs, true)).toEqual([]);
});
