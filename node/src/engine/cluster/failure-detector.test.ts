// SPDX-License-Identifier: Apache-2.0
import { beforeEach, describe, expect, it } from 'vitest';
import type { RingSettings } from '../../core/cluster/liveness.ts';
import { formed, mapOf, nodeInfo, run } from '../../core/cluster/testing/maps.ts';
import { FailureDetector } from './failure-detector.ts';

const settings: RingSettings = { suspectAfterMs: 1000, downAfterMs: 3000, outAfterMs: 9000, brakePercent: 34 };
const facts = {
  chunksHeld: 3,
  chunkBytes: 0,
  diskFreeBytes: undefined,
  chunkProblem: undefined,
  objectStoreProblem: undefined,
  supportedLevel: 1,
};
const state = formed({ nodes: 3, shards: 1 });
const map = mapOf(state);

let nowMs = 0;
let detector: FailureDetector;
beforeEach(() => {
  nowMs = 100_000;
  detector = new FailureDetector({ nowMs: () => 0, monotonicMs: () => nowMs }, settings);
});

const stateOf = (id: string, term = 1) => detector.assess(map, term).nodes.find((node) => node.id === id);

describe('the failure detector', () => {
  it("measures a node's silence from its last heartbeat", () => {
    detector.assess(map, 1);
    for (let i = 0; i < 10; i++) {
      nowMs += 200;
      detector.onHeartbeat('n1', facts);
    }
    expect(stateOf('n1')).toMatchObject({ state: 'ALIVE', silentMs: 0, steadyMs: 1800, hasHeartbeat: true });
    nowMs += 1000;
    expect(stateOf('n1')?.state).toBe('SUSPECT');
    nowMs += 2000;
    expect(stateOf('n1')).toMatchObject({ state: 'DOWN', isSilent: true });
    detector.onHeartbeat('n1', facts);
    expect(stateOf('n1')).toMatchObject({ state: 'ALIVE', steadyMs: 0 });
  });

  it('restarts its timers in every new term', () => {
    stateOf('n1');
    nowMs += 50_000;
    expect(stateOf('n1')?.state).toBe('DOWN');
    expect(stateOf('n1', 2)).toMatchObject({ state: 'ALIVE', silentMs: 0, hasHeartbeat: false });
    nowMs += 2999;
    expect(stateOf('n1', 2)?.state).toBe('SUSPECT');
    nowMs += 1;
    expect(stateOf('n1', 2)?.state).toBe('DOWN');
  });

  it('can include the silence before the term, also for a node that never sent a heartbeat', () => {
    detector.track(map);
    nowMs += 50_000;
    detector.onHeartbeat('n1', facts);
    nowMs += 2000;
    detector.track({ ...map });
    const nodes = detector.assess(map, 2).nodes.map((node) => detector.withEarlierSilence(node));
    expect(nodes.find(({ id }) => id === 'n1')).toMatchObject({ state: 'SUSPECT', silentMs: 2000 });
    expect(nodes.find(({ id }) => id === 'n2')).toMatchObject({ state: 'DOWN', silentMs: 52_000 });
  });

  it('ignores heartbeats that it received as a follower', () => {
    detector.onHeartbeat('n2', facts);
    nowMs += 100;
    expect(stateOf('n2', 7)).toMatchObject({ state: 'ALIVE', hasHeartbeat: false });
    detector.onHeartbeat('n2', facts);
    expect(stateOf('n2', 7)?.hasHeartbeat).toBe(true);
  });

  it('reports a steady time of 0 for a node that has sent no heartbeat in the current term', () => {
    for (let i = 0; i < 10; i++) {
      detector.onHeartbeat('n1', facts);
      nowMs += 200;
    }
    nowMs += 50_000;
    expect(stateOf('n1', 7)).toMatchObject({ steadyMs: 0, hasHeartbeat: false });
  });

  it('does not treat other nodes as silent after its own thread has stalled', () => {
    detector.onHeartbeat('n1', facts);
    stateOf('n1');
    nowMs += 60_000;
    detector.restart();
    expect(stateOf('n1')?.state).toBe('ALIVE');
  });

  it('gives a newly joined node the full timeout', () => {
    stateOf('n1');
    nowMs += 50_000;
    const joined = mapOf(run(state, { type: 'putNode', node: nodeInfo('n9') }));
    expect(detector.assess(joined, 1).nodes.find(({ id }) => id === 'n9')?.state).toBe('ALIVE');
  });

  it("keeps a member's last heartbeat until it is stale, and discards the heartbeats of non-members", () => {
    detector.onHeartbeat('n1', facts);
    detector.onHeartbeat('gone', facts);
    expect(detector.lastHeartbeatOf('n1')?.chunksHeld).toBe(3);
    detector.assess(map, 1);
    expect(detector.lastHeartbeatOf('gone')).toBeUndefined();
    nowMs += 3000;
    expect(detector.lastHeartbeatOf('n1')).toBeUndefined();
  });
});
