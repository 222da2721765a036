// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { kvPut, kvWrites, operation } from '../../testing/commands.ts';
import { TestShard } from '../../testing/test-shard.ts';

it('each write in a kvWrites command succeeds or fails independently, and sees the writes before it', () => {
  const shard = new TestShard();
  shard.apply(kvPut('there', '1'));
  const command = kvWrites(
    operation('new', '1'),
    operation('there', '2', 7),
    operation('there', undefined, 1),
    operation('new', '2', 2),
    operation('missing', undefined),
  );
  const result = {
    kind: 'kvWrites',
    outcomes: [
      { verdict: 'done', existed: false, revision: 2 },
      { verdict: 'refused', existed: true, revision: 1 },
      { verdict: 'done', existed: true, revision: 3 },
      { verdict: 'done', existed: true, revision: 4 },
      { verdict: 'done', existed: false, revision: 4 },
    ],
  };
  expect(shard.apply(command)).toEqual(result);
  // A retry returns the same results and changes nothing.
  expect(shard.apply(command)).toEqual(result);
  expect(shard.state.revision).toBe(4);
});
