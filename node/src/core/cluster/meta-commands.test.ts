// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { levelMembers } from './apply-level.ts';
import { applyMetaCommand } from './apply-meta.ts';
import { isMetaCommands } from './meta-commands.ts';
import type { MetaCommand } from './meta-commands.ts';
import { formed, mapOf, run } from './testing/maps.ts';

const state = run(formed({ nodes: 4, shards: 1 }), { type: 'takeOperatorEpoch' });

it.each<MetaCommand>([
  { type: 'takeOperatorEpoch' },
  { type: 'raiseLevel', to: 3, members: levelMembers(mapOf(state)) },
  { type: 'setNodeState', nodeId: 'n1', state: 'draining' },
  { type: 'order', operatorEpoch: 1, order: { type: 'hold', nodeId: 'n1', durationMs: 1000 } },
  { type: 'order', operatorEpoch: 1, order: { type: 'drain', nodeId: 'n1' } },
])('a $type command may name an actor, and the actor does not change the outcome', (command) => {
  const outcome = applyMetaCommand(state, command, 1);
  expect(outcome.result.ok).toBe(true);
  expect(applyMetaCommand(state, { ...command, actor: 'root' }, 1)).toEqual(outcome);
  expect(['root', undefined, 7].map((actor) => isMetaCommands([{ ...command, actor }]))).toEqual([true, true, false]);
});
