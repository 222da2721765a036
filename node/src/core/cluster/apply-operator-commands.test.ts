// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { describe, expect, it } from 'vitest';
import { applyMetaCommand } from './apply-meta.ts';
import type { OperatorCommand } from './meta-commands.ts';
import type { MetaState } from './meta-state.ts';
import { formed, mapOf, nodeInfo, run } from './testing/maps.ts';

const minuteMs = 60_000;

function applyCommand(state: MetaState, operatorEpoch: number, what: OperatorCommand, timeMs = 0) {
  return applyMetaCommand(state, { type: 'order', operatorEpoch, order: what }, timeMs);
}

describe('admin commands from the operator (P-I6)', () => {
  it('are accepted only under the latest operator epoch', () => {
    const first = applyMetaCommand(formed({ nodes: 3, shards: 1 }), { type: 'takeOperatorEpoch' });
    expect(first.result).toMatchObject({ ok: true, operatorEpoch: 1 });
    const second = applyMetaCommand(first.state, { type: 'takeOperatorEpoch' });
    expect(second.result).toMatchObject({ ok: true, operatorEpoch: 2 });
    for (const what of ['hold', 'release', 'hasten', 'drain', 'keep'] as const) {
      for (const epoch of [0, 1, 3]) {
        const { result, state } = applyCommand(second.state, epoch, { type: what, nodeId: 'n1', durationMs: 1 });
        expect(result).toEqual({
          ok: false,
          message: `operator epoch ${epoch} does not match the current epoch 2: another operator has taken over`,
        });
        expect(state).toBe(second.state);
      }
    }
    expect(applyCommand(second.state, 2, { type: 'hold', nodeId: 'n1', durationMs: 1 }).result.ok).toBe(true);
  });

  it('are accepted with epoch 0 if no operator has acquired an epoch yet', () => {
    const { result } = applyCommand(formed({ nodes: 3, shards: 1 }), 0, { type: 'hasten', nodeId: 'n2' });
    expect(result.ok).toBe(true);
  });

  it('`hold` prevents a node from being marked OUT until the hold expires', () => {
    const held = applyCommand(
      formed({ nodes: 3, shards: 1 }),
      0,
      { type: 'hold', nodeId: 'n1', durationMs: minuteMs },
      1000,
    );
    const out = { type: 'markOut', nodeId: 'n1', ringEpoch: 1 } as const;
    expect(applyMetaCommand(held.state, out, 1000 + minuteMs - 1).result).toEqual({
      ok: false,
      message: 'node n1 is held',
    });
    expect(applyMetaCommand(held.state, out, 1000 + minuteMs).result.ok).toBe(true);
  });

  it("`hold` replaces the node's earlier hold, and `release` removes the hold", () => {
    let state = applyCommand(formed({ nodes: 3, shards: 1 }), 0, { type: 'hold', nodeId: 'n1', durationMs: 5 }).state;
    state = applyCommand(state, 0, { type: 'hold', nodeId: 'n1', durationMs: minuteMs }, 100).state;
    expect(state.holds).toEqual([{ nodeId: 'n1', untilMs: 100 + minuteMs }]);
    state = applyCommand(state, 0, { type: 'release', nodeId: 'n1' }).state;
    expect(state.holds).toEqual([]);
    expect(state.events.map(({ kind }) => kind).slice(-3)).toEqual(['held', 'held', 'released']);
  });

  it('`hasten` marks a node OUT immediately, even if the node has a hold', () => {
    const held = applyCommand(formed({ nodes: 3, shards: 1 }), 0, {
      type: 'hold',
      nodeId: 'n1',
      durationMs: minuteMs,
    }).state;
    const { state } = applyCommand(held, 0, { type: 'hasten', nodeId: 'n1' });
    expect(mapOf(state).nodes.find(({ id }) => id === 'n1')?.isOut).toBe(true);
    expect(state.holds).toEqual([]);
    expect(state.events.at(-1)).toMatchObject({ kind: 'nodeOut', reason: 'operator 0: gone for good' });
  });

  it('`drain` starts draining a node, and `keep` cancels the drain', () => {
    const drained = applyCommand(formed({ nodes: 3, shards: 1 }), 0, { type: 'drain', nodeId: 'n1' }).state;
    expect(mapOf(drained).nodes.find(({ id }) => id === 'n1')?.state).toBe('draining');
    expect(drained.events.at(-1)).toMatchObject({ kind: 'nodeDraining', reason: 'operator 0: is to leave' });
    const kept = applyCommand(drained, 0, { type: 'keep', nodeId: 'n1' }).state;
    expect(mapOf(kept).nodes.find(({ id }) => id === 'n1')?.state).toBe('active');
  });

  it("`keep` cannot cancel a node's drain after a new node has taken the same name", () => {
    const state = formed({ nodes: 3, shards: 1 });
    const replaced = run(state, { type: 'putNode', node: { ...nodeInfo('fresh'), name: 'n1' } });
    expect(applyCommand(replaced, 0, { type: 'keep', nodeId: 'n1' }).result).toEqual({
      ok: false,
      message: 'cannot cancel the drain of node n1: node fresh has taken its name n1',
    });
  });

  it('are rejected for unknown nodes, for the last node, and for invalid durations', () => {
    const state = formed({ nodes: 1, shards: 1 });
    expect(applyCommand(state, 0, { type: 'hasten', nodeId: 'x' }).result.ok).toBe(false);
    expect(applyCommand(state, 0, { type: 'hasten', nodeId: 'n0' }).result.ok).toBe(false);
    for (const durationMs of [0, -1, 1.5, limits.holdMaxMs + 1, Number.NaN])
      expect(applyCommand(state, 0, { type: 'hold', nodeId: 'n0', durationMs }).result.ok).toBe(false);
  });

  it('`hold` creates a hold that is deleted when the node is removed', () => {
    let state = formed({ nodes: 4, shards: 1 });
    state = applyCommand(state, 0, { type: 'hold', nodeId: 'n3', durationMs: minuteMs }).state;
    for (const { id } of mapOf(state).meta.filter(({ nodeId }) => nodeId === 'n3'))
      state = run(state, { type: 'removeReplica', shard: 0, replicaId: id });
    state = run(state, { type: 'removeNode', nodeId: 'n3' });
    expect(mapOf(state).nodes).toHaveLength(3);
    expect(state.holds).toEqual([]);
  });

  it('use the highest timestamp in the log so far, so that time never moves backwards', () => {
    const state = applyCommand(formed({ nodes: 3, shards: 1 }), 0, { type: 'release', nodeId: 'n1' }, 5000).state;
    const later = applyCommand(state, 0, { type: 'hold', nodeId: 'n1', durationMs: 10 }, 100).state;
    expect(later.timeMs).toBe(5000);
    expect(later.holds).toEqual([{ nodeId: 'n1', untilMs: 5010 }]);
  });
});
